/** Mixes the loads of several parts, each on keys of its own. */
import {
  ask,
  CONDITION_REFUSED,
  objectPartOf,
  shapeOf,
  tell,
  withKey,
  withRest,
  writtenValue,
  type Generator,
  type GeneratorContext,
  type Next,
  type ObjectPart,
  type Op,
  type Run,
} from '../../src/internal.js';
import { rotatingKeys } from '../shared/rotating-keys.js';
import { keysOfPart, PARTS } from './parts.js';

/** This many operations in a row belong to one part, so that those that start together meet on one key. */
export const STREAK = 3;

interface Lane {
  readonly part: ObjectPart;
  readonly load: Generator;
  /** Set once the store has refused the part's condition as not implemented. */
  readonly isRefused?: true;
}

export function mixedLoad(parts: readonly ObjectPart[], run: Run): Generator {
  const lanes = parts.map((part) => ({ part, load: rotatingKeys(keysOfPart(part, run)) }));
  return new MixedLoad(lanes, run.endedParts ?? new Set(), 0);
}

class MixedLoad implements Generator {
  constructor(
    private readonly lanes: readonly Lane[],
    private readonly ended: ReadonlySet<string>,
    private readonly count: number,
  ) {}

  next(context: GeneratorContext): Next {
    const { lanes, ended, count } = this;
    const lane = this.#laneInTurn(context);
    const at = lanes.indexOf(lane);
    const next = ask(lane.load, context.at(at));
    if (next.kind === 'done') return next;
    const after = lanes.with(at, { ...lane, load: next.rest });
    if (next.kind === 'pending') return withRest(next, new MixedLoad(after, ended, count));
    const op = withKey(next.op, `${lane.part}/${next.op.key}`);
    return { kind: 'op', op, rest: new MixedLoad(after, ended, count + 1) };
  }

  update(context: GeneratorContext, event: Op): Generator {
    const at = this.lanes.findIndex(({ part }) => part === objectPartOf(event.key));
    const lane = this.lanes[at];
    if (lane === undefined || event.type === 'invoke') return this;
    const key = String(event.key).slice(lane.part.length + 1);
    const load = tell(lane.load, context.at(at), { ...event, key });
    const lanes = this.lanes.with(at, { ...lane, load, ...(refusesCondition(event) && { isRefused: true }) });
    return new MixedLoad(lanes, this.ended, this.count);
  }

  #laneInTurn(context: GeneratorContext): Lane {
    const open = this.lanes.filter(({ part, isRefused }) => isRefused !== true && !this.ended.has(part));
    const weightOf = ({ part }: Lane): number => PARTS[part].weights[context.isWide === true ? 1 : 0];
    const tickets = (open.length > 0 ? open : this.lanes).flatMap((lane) => Array<Lane>(weightOf(lane)).fill(lane));
    return tickets[Math.floor(context.draw(Math.floor(this.count / STREAK)) * tickets.length)] as Lane;
  }
}

/** A store may refuse conditions only in multipart uploads. */
function refusesCondition(event: Op): boolean {
  return event.error?.code === CONDITION_REFUSED && shapeOf(Number(writtenValue(event))).partBytes === undefined;
}
