/** Mixes the operations on doomed keys into a load: see src/history/deletes.ts. */
import {
  ask,
  changesData,
  DELETE_KEY,
  doomedKey,
  FIRST_DOOMED_VALUE,
  isDoomed,
  NS_PER_MS,
  tell,
  withRest,
  type Generator,
  type GeneratorContext,
  type Key,
  type Next,
  type Op,
  type OpDraft,
  type Run,
  type TrialStep,
  type WorkloadOperation,
} from '../../src/internal.js';

export const DELETE_OPERATION: WorkloadOperation = {
  meaning: 'null -> anything; afterward, the key reads as if never written',
  optional: true,
  parameters: ['key'],
  result: 'ignored',
};

/** At most this share of the operations goes to doomed keys, however low the rate is. */
const SHARE = 0.25;
/** The least times between two new keys, between two reads, and before a failed delete is repeated. */
const GAP_MS = { key: 250, read: 30, retry: 100 };
/** By then, a store has usually moved a key from its log to its other files. The first keys live less long. */
const LIFE_MS = 3000;
/** The reads go to this many of the latest deleted keys, which covers about half a minute. */
const WATCHED_KEYS = 100;
/** After this many keys, new ones come more slowly, so that the final reads of a long run stay few. */
const LONG_RUN = { keys: 2000, gapMs: 3000 };

interface State {
  readonly draws: number;
  readonly keys: number;
  /** When the next key may be written and the next read may begin, in milliseconds on the run's clock. */
  readonly keyDueMs: number;
  readonly readDueMs: number;
  /** The keys whose write was acknowledged. Any other write could still land after the delete. */
  readonly living: readonly { readonly key: Key; readonly dueMs: number }[];
  readonly deleted: readonly Key[];
}

interface Step {
  readonly op: OpDraft;
  readonly state: State;
}

/** Adds deletes to a load if the run has them. `write` is the operation that creates a key with one value. */
export function withDeletes(run: Run, write: string, load: Generator): Generator {
  if (run.deletes !== true) return load;
  return new Deleting(write, load, { draws: 0, keys: 0, keyDueMs: 0, readDueMs: 0, living: [], deleted: [] });
}

/** The steps that try a client's delete. A read must then return `nothing`, and `restore` creates the key again. */
export function deleteTrial(nothing: unknown, ...restore: readonly TrialStep[]): readonly TrialStep[] {
  const needs = [DELETE_KEY];
  const hint = `Check that ${DELETE_KEY} deletes the whole key, and that no await is missing.`;
  return [
    { f: DELETE_KEY, value: null, needs },
    { f: 'read', value: null, expected: [nothing], when: `after ${DELETE_KEY}`, hint, needs },
    ...restore.map((step) => ({ ...step, needs })),
  ];
}

class Deleting implements Generator {
  constructor(
    private readonly write: string,
    private readonly load: Generator,
    private readonly state: State,
  ) {}

  next(context: GeneratorContext): Next {
    const next = ask(this.load, context.at(0));
    if (next.kind === 'done') return next;
    if (next.kind === 'pending') return withRest(next, this.#with(next.rest, this.state));
    const state = { ...this.state, draws: this.state.draws + 1 };
    const step = this.#stepBefore(next.op, state, context);
    if (step === undefined) return withRest(next, this.#with(next.rest, state));
    return { kind: 'op', op: { ...next.op, ...step.op }, rest: this.#with(this.load, step.state) };
  }

  update(context: GeneratorContext, event: Op): Generator {
    if (isDoomed(event.key)) return this.#with(this.load, learning(this.state, event));
    const load = tell(this.load, context.at(0), event);
    return load === this.load ? this : this.#with(load, this.state);
  }

  /** A change takes the turn and the thread of a write, so that clients which only read never hang in one. */
  #stepBefore(usual: OpDraft, state: State, context: GeneratorContext): Step | undefined {
    if (context.draw(2 * state.draws) >= SHARE) return undefined;
    const nowMs = context.time / NS_PER_MS;
    if (changesData(usual)) return dueDelete(state, nowMs) ?? dueWrite(state, nowMs, this.write);
    return dueRead(state, nowMs, context.draw(2 * state.draws + 1));
  }

  #with(load: Generator, state: State): Deleting {
    return new Deleting(this.write, load, state);
  }
}

function dueDelete(state: State, nowMs: number): Step | undefined {
  const due = state.living.find(({ dueMs }) => dueMs <= nowMs);
  if (due === undefined) return undefined;
  const living = state.living.filter((other) => other !== due);
  return { op: { f: DELETE_KEY, key: due.key, value: null }, state: { ...state, living } };
}

function dueWrite(state: State, nowMs: number, f: string): Step | undefined {
  const { keys, keyDueMs } = state;
  if (nowMs < keyDueMs) return undefined;
  const gapMs = keys < LONG_RUN.keys ? GAP_MS.key : LONG_RUN.gapMs;
  const op = { f, key: doomedKey(keys), value: FIRST_DOOMED_VALUE + keys };
  return { op, state: { ...state, keys: keys + 1, keyDueMs: nowMs + gapMs } };
}

function dueRead(state: State, nowMs: number, drawn: number): Step | undefined {
  const key = state.deleted[Math.floor(drawn * state.deleted.length)];
  if (key === undefined || nowMs < state.readDueMs) return undefined;
  return { op: { f: 'read', key, value: null }, state: { ...state, readDueMs: nowMs + GAP_MS.read } };
}

function learning(state: State, { type, f, key = '', time }: Op): State {
  if (type === 'invoke' || f === 'read') return state;
  const livingFor = (ms: number): State => ({
    ...state,
    living: [...state.living, { key, dueMs: time / NS_PER_MS + ms }],
  });
  if (f !== DELETE_KEY) return type === 'ok' ? livingFor(Math.min(LIFE_MS, state.keys * GAP_MS.key)) : state;
  if (type === 'ok') return { ...state, deleted: [...state.deleted, key].slice(-WATCHED_KEYS) };
  // A delete with an unknown outcome is not repeated, because some stores refuse to delete a missing key.
  return type === 'fail' ? livingFor(GAP_MS.retry) : state;
}
