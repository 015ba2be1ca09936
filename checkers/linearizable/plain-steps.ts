import { OUTCOME, valueOf, type OpTable } from '../../src/internal.js';
import type { AnyModel, ModelOp } from './model.js';
import type { Objects } from './object-history.js';
import { StateIds } from './state-ids.js';
import { IMPOSSIBLE } from './states.js';

/** The roles of operations. `REFUSED` marks one that is malformed or that the model does not have. */
export const OBSERVES = 0;
const CHANGES = 1;
const SWAPS = 2;
export const REFUSED = 3;

/** A model as the plain search sees it. States are integers, and operations are rows of the table. */
export interface Steps {
  /** Turns to the key with these events, and returns the initial state. */
  begin(from: number, to: number): number;
  role(row: number): number;
  /** The state after an operation, or IMPOSSIBLE. */
  step(state: number, row: number): number;
}

const ROLES = { read: OBSERVES, write: CHANGES, cas: SWAPS } as const;

/** The steps of a register, whose state is the ID of its value. They need nothing but the table's columns. */
export class RegisterSteps implements Steps {
  readonly #table: OpTable;
  readonly #events: Int32Array;
  readonly #roles: Uint8Array;
  readonly #initial: number;
  /** For each value, the last key that wrote it. A key is identified by the end of its events. */
  #writtenIn = new Int32Array(64);

  constructor({ table, events }: Objects, model: AnyModel, initial: unknown) {
    this.#table = table;
    this.#events = events;
    this.#roles = Uint8Array.from(table.names, (name) => {
      const role = Object.hasOwn(model.operations, name) ? model.register?.[name] : undefined;
      return role === undefined ? REFUSED : ROLES[role];
    });
    this.#initial = table.values.id(model.init(initial));
  }

  begin(): number {
    return this.#initial;
  }

  role(row: number): number {
    const role = this.#roles[this.#table.f[row] as number] as number;
    return role === SWAPS && this.#table.argument2[row] === -1 ? REFUSED : role;
  }

  step(state: number, row: number): number {
    const table = this.#table;
    const role = this.#roles[table.f[row] as number];
    if (role === OBSERVES) return this.#id(table.result, table.result2, row) === state ? state : IMPOSSIBLE;
    if (role === CHANGES) return this.#id(table.argument, table.argument2, row);
    return table.argument[row] === state ? (table.argument2[row] as number) : IMPOSSIBLE;
  }

  /** Whether these events write the initial value, or any value twice. Ask only once for each key. */
  repeats(from: number, to: number): boolean {
    const { outcome, argument, argument2 } = this.#table;
    for (let at = from; at < to; at++) {
      const event = this.#events[at] as number;
      const row = event >> 1;
      const role = (event & 1) === 1 || outcome[row] === OUTCOME.fail ? OBSERVES : this.role(row);
      if (role === OBSERVES) continue;
      const value = role === SWAPS ? (argument2[row] as number) : this.#id(argument, argument2, row);
      if (value === this.#initial) return true;
      if (value >= this.#writtenIn.length) this.#widen(value);
      if (this.#writtenIn[value] === to) return true;
      this.#writtenIn[value] = to;
    }
    return false;
  }

  #widen(value: number): void {
    const wider = new Int32Array(2 * value);
    wider.set(this.#writtenIn);
    this.#writtenIn = wider;
  }

  #id(first: Int32Array, second: Int32Array, row: number): number {
    if (second[row] === -1) return first[row] as number;
    const { values } = this.#table;
    return values.id(valueOf(values, first[row] as number, second[row] as number));
  }
}

/** Stands for all states that no observer sees. Only an overwrite leads out of it. */
const LOST = 0;
/** A state counts as lost if no observer among this many operations before and after its cause can follow it. */
const NEAR = 24;

/** The steps of any other model. States and operations are kept only while their key is searched. */
export class ModelSteps implements Steps {
  readonly #objects: Objects;
  readonly #model: AnyModel;
  readonly #initial: unknown;
  /** The index in `ops` of each row. */
  readonly #numbers: Int32Array;
  #ops: ModelOp[] = [];
  #ids: StateIds;

  constructor(objects: Objects, model: AnyModel, initial: unknown) {
    this.#objects = objects;
    this.#model = model;
    this.#initial = model.init(initial);
    this.#ids = new StateIds(model);
    this.#numbers = new Int32Array(objects.table.size);
  }

  begin(from: number, to: number): number {
    const { table, events, silent } = this.#objects;
    const { values, names, f, outcome, argument, argument2, result, result2 } = table;
    this.#ops = [];
    for (let at = from; at < to; at++) {
      const row = (events[at] as number) >> 1;
      if (((events[at] as number) & 1) === 1 || outcome[row] === OUTCOME.fail) continue;
      const known = outcome[row] === OUTCOME.ok;
      const isJudged = known && silent[f[row] as number] === 0 && result[row] !== -1;
      this.#numbers[row] = this.#ops.length;
      this.#ops.push({
        f: names[f[row] as number] as string,
        argument: valueOf(values, argument[row] as number, argument2[row] as number),
        known,
        result: isJudged ? valueOf(values, result[row] as number, result2[row] as number) : undefined,
      });
    }
    this.#ids = new StateIds(this.#model);
    // The number of LOST is taken.
    this.#ids.states.push(undefined);
    return this.#ids.id(this.#initial);
  }

  role(row: number): number {
    const op = this.#ops[this.#numbers[row] as number] as ModelOp;
    if (!Object.hasOwn(this.#model.operations, op.f) || this.#model.complaint?.(op) !== undefined) return REFUSED;
    return this.#model.observes?.(op) === true ? OBSERVES : CHANGES;
  }

  step(state: number, row: number): number {
    const model = this.#model;
    const number = this.#numbers[row] as number;
    const op = this.#ops[number] as ModelOp;
    if (state === LOST && model.overwrites?.(op) !== true) return model.isBlind?.(op) === true ? LOST : IMPOSSIBLE;
    const before = state === LOST ? this.#initial : this.#ids.states[state];
    const after = model.step(before, op);
    if (after === undefined) return IMPOSSIBLE;
    if (after === before && state !== LOST) return state;
    return model.isBlind === undefined || this.#maySee(after, number) ? this.#ids.id(after) : LOST;
  }

  /** Without this test, every wrong order of appends would be a state of its own. */
  #maySee(state: unknown, number: number): boolean {
    const model = this.#model;
    for (let i = Math.max(0, number - NEAR); i < Math.min(this.#ops.length, number + NEAR); i++) {
      const op = this.#ops[i] as ModelOp;
      if (op.known && model.isBlind?.(op) === false && model.leadsTo?.(state, op) !== false) return true;
    }
    return false;
  }
}
