/** The rounds that show what a sequence of actions should leave: one call at a time, and no fault. */
import { jsonOf } from '../../../../src/history/json.js';
import type { Operation } from '../../../../src/history/op.js';
import { READ, type Test } from '../file.js';
import type { Course } from '../judge/unreadable.js';
import { endOf, hasSucceeded, racesIn, readsOf, requestsOf, statusOf } from '../round.js';
import { actionsOf, isInDoubt, nameOf, sequenceOf, type Order, type Sequence } from './orders.js';
import { Variation } from './variation.js';

type Round = readonly Operation[];

export interface Reference {
  readonly round: Round;
  readonly actions: Order;
  /** The name of its sequence. */
  readonly name: string;
  /** Its latest read that no fault has preceded. That gives its state. */
  readonly read: Operation;
  /** Whether no fault has followed, so that it can be read again. */
  readonly isUntouched: boolean;
}

/** The answered reads that began after all other calls of the round had ended. */
export function lateReadsOf(round: Round): readonly Operation[] {
  const ended = round.filter(({ invoke, completion }) => invoke.f !== READ && completion !== undefined);
  const end = Math.max(-1, ...ended.map(endOf));
  return readsOf(round).filter(({ invoke }) => invoke.index > end);
}

/** When the last call ended that may have changed the round's data. */
export function changedNsOf(round: Round): number {
  const changes = round.filter(({ invoke }) => invoke.f !== READ);
  return Math.max(0, ...changes.map(({ invoke, completion = invoke }) => completion.time));
}

export function stateOf({ completion }: Operation): unknown {
  return completion?.value;
}

export function isAfterLoad([first]: Round, { finalNs }: Course): boolean {
  return first !== undefined && first.invoke.time >= finalNs;
}

/** Whether the calls were made one at a time, and each action was sent once and got a response. */
export function isSerial(round: Round): boolean {
  const isPlain = (call: Operation): boolean =>
    !requestsOf(call).some(({ isRepeat }) => isRepeat) && (!isInDoubt(call) || statusOf(call) !== undefined);
  return racesIn(round).length === 0 && actionsOf(round).every(isPlain);
}

/** Undefined unless the round was serial, and was played and read before the first fault or after the last. */
export function referenceIn(round: Round, course: Course): Reference | undefined {
  const isUntouched = course.firstFault === Infinity || isAfterLoad(round, course);
  const read = lateReadsOf(round).findLast((one) => isUntouched || endOf(one) < course.firstFault);
  if (read === undefined || !isSerial(round)) return undefined;
  const actions = actionsOf(round);
  return { round, actions, name: nameOf(sequenceOf(actions)), read, isUntouched };
}

/** Pairs each reference with the earliest one in which the same calls had the same outcomes. */
export function repeatsIn(references: readonly Reference[]): readonly (readonly [Reference, Reference])[] {
  const firsts = new Map<string, Reference>();
  // A call that ended with an error may be half done, which must not make a field look as if it varied.
  const whole = references.filter(({ actions }) => !actions.some(isInDoubt));
  return whole.flatMap((reference) => {
    const course = reference.name + jsonOf(reference.actions.map(hasSucceeded));
    const first = firsts.get(course);
    if (first !== undefined) return [[first, reference] as const];
    firsts.set(course, reference);
    return [];
  });
}

/** What the references of a test say. */
export class References {
  readonly variation: Variation;
  readonly #bySequence = new Map<string, Reference[]>();
  readonly #texts = new Map<Operation, string>();

  constructor(
    readonly test: Test,
    readonly all: readonly Reference[],
  ) {
    this.variation = new Variation(test.ignore?.filter((path) => !path.endsWith('()')));
    for (const [first, repeat] of repeatsIn(all)) this.variation.learn(stateOf(first.read), stateOf(repeat.read));
    for (const reference of all) {
      const same = this.#bySequence.get(reference.name) ?? [];
      same.push(reference);
      this.#bySequence.set(reference.name, same);
    }
  }

  of(sequence: Sequence): readonly Reference[] {
    return this.#bySequence.get(nameOf(sequence)) ?? [];
  }

  maskOf(read: Operation): unknown {
    return this.variation.mask(stateOf(read));
  }

  /** Whether two reads differ in nothing that is compared. */
  areAlike(a: Operation, b: Operation): boolean {
    return this.#textOf(a) === this.#textOf(b);
  }

  /** Whether its state was another at an earlier read. */
  hasChanged({ round, read }: Reference): boolean {
    return lateReadsOf(round).some((one) => one.invoke.index < read.invoke.index && !this.areAlike(one, read));
  }

  #textOf(read: Operation): string {
    const text = this.#texts.get(read) ?? jsonOf(this.maskOf(read));
    this.#texts.set(read, text);
    return text;
  }
}
