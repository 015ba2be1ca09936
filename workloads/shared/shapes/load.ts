/** Mixes the operations on shaped keys into a load: see src/history/shaped-keys.ts. */
import {
  ask,
  BATCH,
  changedKeysOf,
  changesData,
  familyOf,
  FIRST_SHAPED_VALUE,
  hasShapedKeys,
  isShaped,
  keysIn,
  NS_PER_S,
  Random,
  runsOf,
  SCAN,
  tell,
  withRest,
  type Generator,
  type GeneratorContext,
  type KeyFamily,
  type Next,
  type Op,
  type OpDraft,
  type Run,
} from '../../../src/internal.js';
import { afterBatch, type BatchLimits } from './batch-limits.js';
import { afterChange, type Family } from './family.js';
import { allowedAfter, scaleOf, type Scale, type Volume } from './scale.js';
import { drawShape, type Shape } from './shape.js';
import { nextTurn } from './turn.js';

/** Only this many of the latest families are used. */
const FAMILIES = 64;
/** The numbers of keys that are read again after a disruption, and of all that wait for such a read. */
const KEYS = { latest: 4, doubtful: 24 };
/** More than one turn needs. */
const DRAWS_PER_TURN = 16;

interface Setting {
  readonly scale: Scale;
  readonly random: Random;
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
  readonly limits: BatchLimits;
  /** Whether the latest change did not succeed. */
  readonly isFailing: boolean;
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
  return new Shaping(
    { scale, random: Random.fromSeed(run.seed).fork(`life ${run.life ?? 1}`), disruptions: run.disruptions },
    load,
    {
      turns: 0,
      startNs: undefined,
      shapes: 0,
      shape: undefined,
      calls: 0,
      open: 0,
      families: [],
      nextValue: FIRST_SHAPED_VALUE,
      used: { keys: 0, bytes: 0 },
      limits: {},
      isFailing: false,
      latest: [],
      doubtful: [],
      disruptions: 0,
    },
  );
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

    const { families, used, limits, isFailing, nextValue } = state;
    const allowed = allowedAfter((context.time - (state.startNs ?? 0)) / NS_PER_S, scale);
    const left = { keys: allowed.keys - used.keys, bytes: allowed.bytes - used.bytes };
    const current = { ...shape, family: families.find(({ name }) => name === shape.family.name) ?? shape.family };
    const turn = nextTurn({ scale, shape: current, families, mayChange, left, limits, isFailing, nextValue, draw });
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
    const { scale, random } = this.setting;
    const shape = drawShape(state.shapes, state.families, scale, random.fork(`shape ${state.shapes}`));
    const isNew = !state.families.includes(shape.family);
    // An outage leaves many families without data, which must not crowd out the others.
    const kept = state.families.filter(({ acknowledged, openWrites }) => acknowledged > 0 || openWrites > 0);
    const families = isNew ? [...kept, shape.family].slice(-FAMILIES) : state.families;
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
  const { type, f, key } = event;
  const state = { ...before, open: before.open + (type === 'invoke' ? 1 : -1) };
  if (type === 'invoke' || f === SCAN) return state;
  if (f === 'read') return type === 'ok' ? state : doubting(state, [String(key)]);
  const { name } = familyOf(key) as KeyFamily;
  const family = state.families.find((each) => each.name === name);
  if (family === undefined) return state;
  const runs = runsOf(event, family);
  const keys = changedKeysOf(event, family);
  const learned = {
    ...state,
    families: replacing(state.families, afterChange(family, runs, type)),
    isFailing: type !== 'ok',
    limits: f === BATCH ? afterBatch(state.limits, family, keysIn(runs), type === 'ok') : state.limits,
  };
  if (type === 'ok') return { ...learned, latest: [...state.latest, ...keys].slice(-KEYS.latest) };
  if (type === 'fail') return learned;
  // Half a batch shows only if its missing key is read after one that is there.
  const doubtful = doubting(learned, [...keys, ...keys.slice(0, -1)]);
  return state.shape?.family.name === name ? { ...doubtful, calls: 0 } : doubtful;
}
