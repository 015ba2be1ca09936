/** The rounds that show what a sequence of actions should leave: one call at a time, and no fault. */
import { groupBy } from '../../src/history/group-by.js';
import { jsonOf } from '../../src/history/json.js';
import type { Operation } from '../../src/history/op.js';
import { READ, type Test } from '../file.js';
import type { Course } from '../judge/unreadable.js';
import { endOf, hasSucceeded, isHeldKey, racesIn, readsOf, requestsOf, statusOf } from '../round.js';
import { outlineOf } from './fields.js';
import { isInDoubt, nameOf, orderedCallsOf, sequenceOf, type Order, type Sequence } from './orders.js';
import { fieldOf, isObject, Variation, type Hidden } from './variation.js';

type Round = readonly Operation[];

/** Without faults, chance makes ever more rounds serial. Of those that are alike, this many early and late ones do. */
const SAMPLES = 50;

export interface Reference {
  readonly round: Round;
  readonly calls: Order;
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

export function earlierReadsOf({ round, read }: Reference): readonly Operation[] {
  return lateReadsOf(round).filter(({ invoke }) => invoke.index < read.invoke.index);
}

/** When the last call ended that may have changed the round's data. */
export function changedNsOf(round: Round): number {
  const changes = round.filter(({ invoke }) => invoke.f !== READ);
  return Math.max(0, ...changes.map(({ invoke, completion = invoke }) => completion.time));
}

export function stateOf({ completion }: Operation): unknown {
  return completion?.value;
}

/** The id that a call has returned, as JSON. */
export function idOf({ completion }: Operation): string | undefined {
  const id = isObject(completion?.value) ? fieldOf(completion.value, 'id') : undefined;
  return id === undefined || id === null ? undefined : jsonOf(id);
}

export function isAfterLoad([first]: Round, { finalNs }: Course): boolean {
  return first !== undefined && first.invoke.time >= finalNs;
}

/** Whether the calls were made one at a time, and each action was sent once and got a response. */
export function isSerial(round: Round): boolean {
  const isPlain = (call: Operation): boolean =>
    !requestsOf(call).some(({ isRepeat }) => isRepeat) && (!isInDoubt(call) || statusOf(call) !== undefined);
  return racesIn(round).length === 0 && orderedCallsOf(round).every(isPlain);
}

/** Undefined unless the round was serial and not stepped, and was read before the first fault or after the last. */
export function referenceIn(round: Round, course: Course): Reference | undefined {
  const isUntouched = course.firstFault === Infinity || isAfterLoad(round, course);
  const read = lateReadsOf(round).findLast((one) => isUntouched || endOf(one) < course.firstFault);
  if (read === undefined || isHeldKey(read.invoke.key) || !isSerial(round)) return undefined;
  const calls = orderedCallsOf(round);
  if (calls.some((call) => isInDoubt(call) && course.stepping.mayHaveDisturbed(call))) return undefined;
  return { round, calls, name: nameOf(sequenceOf(calls)), read, isUntouched };
}

/** It is the same for two references if the same calls had the same outcomes in both. */
export function courseNameOf({ name, calls }: Reference): string {
  return name + jsonOf(calls.map(hasSucceeded));
}

/** Pairs each reference with the earliest one in which the same calls had the same outcomes. */
export function repeatsIn(references: readonly Reference[]): readonly (readonly [Reference, Reference])[] {
  const firsts = new Map<string, Reference>();
  // A call that ended with an error may be half done, which must not make a field look as if it varied.
  const whole = references.filter(({ calls }) => !calls.some(isInDoubt));
  return whole.flatMap((reference) => {
    const course = courseNameOf(reference);
    const first = firsts.get(course);
    if (first !== undefined) return [[first, reference] as const];
    firsts.set(course, reference);
    return [];
  });
}

interface Masked {
  readonly mask: unknown;
  outline?: ReadonlyMap<string, string>;
}

/** What the references of a test say. */
export class References {
  readonly variation: Variation;
  readonly #bySequence = new Map<string, Reference[]>();
  readonly #samples = new Map<string, readonly Reference[]>();
  readonly #byRead = new WeakMap<Operation, Masked>();
  readonly #hidden = new WeakMap<Operation, Hidden>();
  readonly #byText = new Map<string, Masked>();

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

  /** The references of a sequence, without most of those that only repeat what others show. */
  samplesOf(sequence: Sequence): readonly Reference[] {
    const name = nameOf(sequence);
    const samples = this.#samples.get(name) ?? this.#sampled(this.of(sequence));
    this.#samples.set(name, samples);
    return samples;
  }

  maskOf(read: Operation): unknown {
    return this.#maskedOf(read).mask;
  }

  /** By path, the values of a read that vary. */
  hiddenIn(read: Operation): ReadonlyMap<string, readonly unknown[]> {
    this.#maskedOf(read);
    return this.#hidden.get(read) as Hidden;
  }

  /** A short text for what a read has at a path. Undefined if nothing is set there. */
  valueAt(read: Operation, path: string): string | undefined {
    const masked = this.#maskedOf(read);
    masked.outline ??= outlineOf(masked.mask);
    return masked.outline.get(path);
  }

  /** Whether two reads differ in nothing that is compared. */
  areAlike(a: Operation, b: Operation): boolean {
    return this.#maskedOf(a) === this.#maskedOf(b);
  }

  /** Whether its state was another at an earlier read. */
  hasChanged(reference: Reference): boolean {
    return earlierReadsOf(reference).some((one) => !this.areAlike(one, reference.read));
  }

  #sampled(references: readonly Reference[]): readonly Reference[] {
    const groups = groupBy(references, (reference) => this.#likenessOf(reference));
    const surplus = new Set([...groups.values()].flatMap((alike) => alike.slice(SAMPLES, -SAMPLES)));
    return references.filter((reference) => !surplus.has(reference));
  }

  /** Whatever a reference can explain. The only one that shows something must never be left out of the samples. */
  #likenessOf(reference: Reference): string {
    const { calls, read } = reference;
    const states = new Set([read, ...earlierReadsOf(reference)].map((one) => this.maskOf(one)));
    const statuses = [...calls, read].map((call) => requestsOf(call).map(({ status }) => status));
    const ids = calls.map(idOf);
    const sameIds = ids.map((id) => (id === undefined ? null : ids.indexOf(id)));
    return jsonOf([[...states], statuses, calls.map(hasSucceeded), sameIds]);
  }

  /** Reads that are alike get the same object. */
  #maskedOf(read: Operation): Masked {
    const known = this.#byRead.get(read);
    if (known !== undefined) return known;
    const hidden: Hidden = new Map();
    const mask = this.variation.mask(stateOf(read), hidden);
    this.#hidden.set(read, hidden);
    const text = jsonOf(mask);
    const masked = this.#byText.get(text) ?? { mask };
    this.#byText.set(text, masked);
    this.#byRead.set(read, masked);
    return masked;
  }
}
