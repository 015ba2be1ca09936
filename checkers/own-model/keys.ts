/**
 * Gives the keys of operations to a user's model that reads them. Such a model may have one state for all keys, which
 * must then be checked together. Unless it says so by `spansKeys`, both ways must lead to the same verdict.
 */
import {
  defineModel,
  hasExactKey,
  statesIn,
  until,
  type CheckResult,
  type Key,
  type ModelByAnswers,
  type Op,
  type Operation,
  type OpTable,
} from '../../src/internal.js';
import type { CheckOptions } from '../linearizable/judge.js';
import type { AnyModel, ModelOp } from '../linearizable/model.js';
import { builtInName } from '../meaning/index.js';
import { revised, type Meaning } from '../meaning/revision.js';
import type { MaybePacked } from '../shared/brief.js';
import { awaited, type Stages } from '../shared/stages.js';
import { madePure } from './purity.js';
import { attempt, withStep } from './watch.js';

type Check = (table: OpTable, model: AnyModel) => CheckResult | Promise<CheckResult>;
type Applying = AnyModel & Partial<Pick<ModelByAnswers<unknown>, 'apply'>>;

/** A model is watched for this many operations of each name, among the first rows. */
const PROBES = 3;
const PROBED_ROWS = 2000;

/** Checks a table against a model, with its keys apart or together. */
export function* checkedByKeys(
  table: OpTable,
  model: AnyModel,
  { initial, deadline }: CheckOptions,
  check: Check,
): Stages<CheckResult> {
  const looksAtKeys = (): boolean => until(deadline, () => readsKeys(model, table, initial)) === true;
  const needsKeys = builtInName(model) === '' && (model.spansKeys !== undefined || looksAtKeys());
  if (!needsKeys) return yield* awaited(check(table, model));

  const keyed = withKeysInArguments(table);
  const unpacking = withUnpacking(model);
  if (model.spansKeys === true) return yield* awaited(check(asOneObject(keyed), unpacking));
  const apart = yield* awaited(check(keyed, unpacking));
  if (model.spansKeys === false || table.keys.length < 2) return apart;
  const together = yield* awaited(check(asOneObject(keyed), unpacking));
  return together.valid === apart.valid ? together : unclear(model);
}

/** Tries some operations on the initial state, and sees whether the model looks at their keys. */
function readsKeys(model: Applying, table: OpTable, initial: unknown): boolean {
  let isRead = false;
  const counts = new Map<number | undefined, number>();
  for (let row = 0; row < Math.min(table.size, PROBED_ROWS) && !isRead; row++) {
    const count = counts.get(table.f[row]) ?? 0;
    if (count === PROBES || table.keys[table.key[row] as number] === undefined) continue;
    counts.set(table.f[row], count + 1);
    const { f, key, value } = table.operation(row).invoke;
    const get = (): Key | undefined => {
      isRead = true;
      return key;
    };
    const watched = (op: ModelOp): ModelOp => Object.defineProperty({ ...op }, 'key', { get });
    const step = (state: unknown, op: ModelOp): unknown =>
      model.apply === undefined ? model.step(state, watched(op)) : model.apply(state, watched(op));
    const op = { f, argument: value, known: false, result: undefined };
    attempt(() => madePure(withStep(model, step)).step(statesIn(model.init(initial))[0], op));
  }
  return isRead;
}

/** The search knows an operation only by its name, argument and result. So each argument becomes [key, argument]. */
function withKeysInArguments(table: OpTable): OpTable {
  const meanings = new Map<number, Meaning>();
  for (let row = 0; row < table.size; row++) {
    const { key = null, value = null } = table.operation(row).invoke;
    meanings.set(row, { argument: [key, value] });
  }
  const packed = revised(table, meanings);
  return { ...packed, operation: (row): MaybePacked => ({ ...packed.operation(row), isPacked: true }) };
}

function withUnpacking(model: Applying): AnyModel {
  const unpacked = <O extends Pick<ModelOp, 'argument'>>(op: O): O => {
    const [key, argument] = op.argument as readonly [Key | null, unknown];
    return { ...op, key: key ?? undefined, argument };
  };
  const parts: AnyModel = {
    ...withStep(model, (state, op) => model.step(state, unpacked(op))),
    ...(hasExactKey(model) && { key: Reflect.get(model, 'key') }),
    ...(model.complaint && { complaint: (op) => model.complaint?.(unpacked(op)) }),
    ...(model.observes && { observes: (op) => model.observes?.(unpacked(op)) === true }),
    ...(model.overwrites && { overwrites: (op) => model.overwrites?.(unpacked(op)) === true }),
    ...(model.leadsTo && { leadsTo: (state, op) => model.leadsTo?.(state, unpacked(op)) !== false }),
    ...(model.representatives && {
      representatives: (ops, initial) => model.representatives?.(ops.map(unpacked), initial),
    }),
  };
  if (model.apply === undefined) return parts;
  return defineModel<unknown>({ ...parts, apply: (state, op) => model.apply?.(state, unpacked(op)) });
}

function asOneObject(table: OpTable): OpTable {
  const withoutKey = ({ key: _key, ...event }: Op): Op => event;
  const operation = (row: number): Operation => {
    const { invoke, completion, ...rest } = table.operation(row);
    return { ...rest, invoke: withoutKey(invoke), ...(completion && { completion: withoutKey(completion) }) };
  };
  return { ...table, keys: [undefined], key: new Int32Array(table.size), operation };
}

function unclear({ name }: AnyModel): CheckResult {
  const brief = 'The verdict depends on whether the keys are checked separately or together.';
  const message = `the model ${name} reads the key of an operation, but each key is checked as a separate object`;
  const advice =
    'If one state holds all keys, add `spansKeys: true` to the model, which checks them together. If each key has a ' +
    'state of its own, add `spansKeys: false`.';
  const reason = { kind: 'too-little-evidence', brief, message: `${message}.`, advice } as const;
  return { valid: 'unknown', summary: `${message}. ${advice}`, anomalies: [], reason };
}
