/** Mixes the operations on shaped keys into a load: see src/history/shaped-keys.ts. */
import {
  ask,
  BATCH,
  changedKeysOf,
  changesData,
  DELETE_KEY,
  familyOf,
  FIRST_SHAPED_VALUE,
  isShaped,
  NS_PER_S,
  Random,
  SCAN,
  tell,
  withRest,
  type Generator,
  type GeneratorContext,
  type KeyFamily,
  type KeyRun,
  type Next,
  type Op,
  type OpDraft,
  type Run,
} from '../../../src/internal.js';
import type { Family } from './family.js';
import { allowedAfter, hasShapedKeys, scaleOf, type Scale, type Volume } from './scale.js';
import { drawShape, type Shape } from './shape.js';
import { nextTurn, stepBytesOf } from './turn.js';

/** Only this many of the latest families are used. */
const FAMILIES = 64;
/** The numbers of keys that are read again after a disruption, and of all that wait for such a read. */
const KEYS = { latest: 4, doubtful: 24 };
/** The limit of batches grows by this factor with each that succeeds, because a failure may have had another cause. */
const REGROWTH = 1.02;
/** More than one turn needs. */
const DRAWS_PER_TURN = 16;

interface Setting {
  readonly scale: Scale;
  readonly seed: number;
  readonly disruptions: Run['disruptions'];
}

interface State {
  readonly turns: number;
  readonly startNs: number | undefined;
  readonly shapes: number;
  readonly shape: Shape | undefined;
  /** The calls that the shape has left, and those in progress. */
  readonly calls: number;
  readonly open: number;
  readonly families: readonly Family[];
  readonly nextValue: number;
  readonly used: Volume;
  /** The sizes of the largest batch that has succeeded, and of the largest that may be tried. */
  readonly provenBytes: number;
  readonly batchBytes: number;
  /** The keys of the last acknowledged changes, and those that are read next. */
  readonly latest: readonly string[];
  readonly doubtful: readonly string[];
  readonly disruptions: number;
}

interface Step {
  readonly op: OpDraft;
  readonly state: State;
}

/** Adds shaped keys to a load if the run has them. `write` is the operation that creates a key with one value. */
export function withShapes(run: Run, write: string, load: Generator): Generator {
  if (!hasShapedKeys(run)) return load;
  const scale = scaleOf(run, write);
  return new Shaping({ scale, seed: run.seed, disruptions: run.disruptions }, load, {
    turns: 0,
    startNs: undefined,
    shapes: 0,
    shape: undefined,
    calls: 0,
    open: 0,
    families: [],
    nextValue: FIRST_SHAPED_VALUE,
    used: { keys: 0, bytes: 0 },
    provenBytes: 0,
    batchBytes: scale.requestBytes,
    latest: [],
    doubtful: [],
    disruptions: 0,
  });
}

class Shaping implements Generator {
  constructor(
    private readonly setting: Setting,
    private readonly load: Generator,
    private readonly state: State,
  ) {}

  next(context: GeneratorContext): Next {
    const next = ask(this.load, context.at(0));
    if (next.kind === 'done') return next;
    if (next.kind === 'pending') return withRest(next, this.#with(next.rest, this.state));
    const state = { ...this.state, turns: this.state.turns + 1, startNs: this.state.startNs ?? context.time };
    const step = this.#stepInsteadOf(next.op, state, context);
    if (step === undefined) return withRest(next, this.#with(next.rest, state));
    return { kind: 'op', op: { ...next.op, ...step.op }, rest: this.#with(this.load, step.state) };
  }

  update(context: GeneratorContext, event: Op): Generator {
    if (isShaped(event.key)) return this.#with(this.load, learning(this.#afterDisruptions(this.state), event));
    const load = tell(this.load, context.at(0), event);
    return load === this.load ? this : this.#with(load, this.state);
  }

  /** On a cluster, a change takes the turn and the thread of a write. */
  #stepInsteadOf(usual: OpDraft, before: State, context: GeneratorContext): Step | undefined {
    const { scale } = this.setting;
    let draws = before.turns * DRAWS_PER_TURN;
    const draw = (): number => context.draw(draws++);
    if (context.isContended === true || (context.isShaping !== true && draw() >= scale.share)) return undefined;
    const state = this.#withShape(this.#afterDisruptions(before));
    const shape = state.shape as Shape;
    if (state.open >= shape.clients) return undefined;
    const [key, ...doubtful] = state.doubtful;
    const mayChange = scale.allWrite || changesData(usual);
    if (key !== undefined && draw() < 0.5)
      return { op: { f: 'read', key, value: null }, state: { ...state, doubtful } };

    const { families, used, batchBytes, nextValue } = state;
    const allowed = allowedAfter((context.time - (state.startNs ?? 0)) / NS_PER_S, scale);
    const left = { keys: allowed.keys - used.keys, bytes: allowed.bytes - used.bytes };
    const current = { ...shape, family: families.find(({ name }) => name === shape.family.name) ?? shape.family };
    const turn = nextTurn({ scale, shape: current, families, mayChange, left, batchBytes, nextValue, draw });
    return {
      op: turn.op,
      state: {
        ...state,
        calls: state.calls - 1,
        families: turn.family === undefined ? families : replacing(families, turn.family),
        nextValue: nextValue + (turn.values ?? 0),
        used: { keys: used.keys + turn.volume.keys, bytes: used.bytes + turn.volume.bytes },
      },
    };
  }

  #withShape(state: State): State {
    if (state.calls > 0) return state;
    const { scale, seed } = this.setting;
    const shape = drawShape(state.shapes, state.families, scale, Random.fromSeed(seed).fork(`shape ${state.shapes}`));
    const isNew = !state.families.includes(shape.family);
    const families = isNew ? [...state.families, shape.family].slice(-FAMILIES) : state.families;
    return { ...state, shapes: state.shapes + 1, shape, calls: shape.calls, families };
  }

  /** A crash or a failover is most likely to lose the last changes before it. */
  #afterDisruptions(state: State): State {
    const count = this.setting.disruptions?.().count ?? 0;
    return count === state.disruptions ? state : { ...doubting(state, state.latest), latest: [], disruptions: count };
  }

  #with(load: Generator, state: State): Shaping {
    return new Shaping(this.setting, load, state);
  }
}

function replacing(families: readonly Family[], family: Family): readonly Family[] {
  return families.map((other) => (other.name === family.name ? family : other));
}

function doubting(state: State, keys: readonly string[]): State {
  return { ...state, doubtful: [...state.doubtful, ...keys].slice(0, KEYS.doubtful) };
}

function learning(before: State, event: Op): State {
  if (event.type === 'invoke') return { ...before, open: before.open + 1 };
  const state = { ...before, open: before.open - 1 };
  const isOk = event.type === 'ok';
  if (event.f === 'read') return isOk ? state : doubting(state, [String(event.key)]);
  if (event.f === SCAN) return state;
  const keys = changedKeysOf(event);
  const learned = withOutcomeOfWrites(event.f === BATCH ? withLimitOfBatches(state, event) : state, event);
  if (isOk) return { ...learned, latest: [...learned.latest, ...keys].slice(-KEYS.latest) };
  // Half a batch shows only if its missing key is read after one that is there.
  return event.type === 'info' ? doubting(learned, [...keys, ...keys.slice(0, -1)]) : learned;
}

function withOutcomeOfWrites(state: State, { type, f, key, value }: Op): State {
  const writes = f === BATCH ? (value as readonly KeyRun[]).some((run) => run.value !== null) : f !== DELETE_KEY;
  const { name } = familyOf(key) as KeyFamily;
  const family = state.families.find((each) => each.name === name);
  if (!writes || family === undefined) return state;
  const openWrites = family.openWrites - 1;
  const isSealed = family.isSealed || type !== 'ok';
  const acknowledged = openWrites === 0 && !isSealed ? family.written : family.acknowledged;
  const families = replacing(state.families, { ...family, openWrites, isSealed, acknowledged });
  const endsShape = isSealed !== family.isSealed && state.shape?.family.name === name;
  return { ...state, families, calls: endsShape ? 0 : state.calls };
}

/** Many systems limit the size of a batch, and do not say how. */
function withLimitOfBatches(state: State, { type, key, value }: Op): State {
  const keys = (value as readonly KeyRun[]).reduce((sum, { count }) => sum + count, 0);
  const bytes = keys * stepBytesOf(familyOf(key) as KeyFamily);
  const { provenBytes, batchBytes } = state;
  if (type === 'ok') return { ...state, provenBytes: Math.max(provenBytes, bytes), batchBytes: REGROWTH * batchBytes };
  return bytes > provenBytes ? { ...state, batchBytes: Math.min(batchBytes, Math.max(provenBytes, bytes / 2)) } : state;
}
