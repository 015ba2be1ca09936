/** Compares all rounds of a test with its references, and says which misfits are beyond doubt. */
import { isDeepStrictEqual } from 'node:util';
import type { Trace } from '../../runner/index.js';
import type { Key, Operation } from '../../src/history/op.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import type { Test } from '../file.js';
import { dueNsAfter, WAITED_SHARE, type Course } from '../judge/unreadable.js';
import { endOf, isPartlyDone, isWrite, overlapping, racesIn, requestsOf, sizeOf } from '../round.js';
import { keyOfRound, type Rounds } from '../rounds.js';
import { rankOfKind } from '../stepping/notes.js';
import { Ages } from './ages.js';
import { fitOf, type Fit, type Misfit } from './fit.js';
import { laggardsIn } from './lag.js';
import { isInDoubt, nameOf, orderedCallsOf, type Sequence } from './orders.js';
import { PromisedJobs } from './promised-jobs.js';
import { changedNsOf, isAfterLoad, lateReadsOf, referenceIn, References, type Reference } from './references.js';
import { ordersNameOf, Repeats } from './repeats.js';

type Round = readonly Operation[];

/** The misfits that differ in the same fields. */
export interface Finding {
  /** The simplest one that is confirmed. */
  readonly shown: Misfit;
  readonly misfits: readonly Misfit[];
  /** Whether its calls should each be one step. Otherwise the finding is only a warning. */
  readonly isAtomic: boolean;
}

export class Comparison {
  readonly references: References;
  readonly ages: Ages;
  readonly jobs: PromisedJobs;
  /** The references that wait for a job, and may be read again. */
  readonly lagging: readonly Reference[];
  /** The rounds that lack an order. */
  readonly open: readonly Fit[];
  /** The number of rounds that simply fit, by the name of their orders. Nothing else is kept of them. */
  readonly resolved: Map<string, number>;
  /** All other rounds, including the references and the stepped ones. */
  readonly unresolved: Round[] = [];
  /** The simplest come first. */
  readonly findings: readonly Finding[];
  /** The misfits that are neither confirmed nor like one that is, the simplest first. */
  readonly suspects: readonly Misfit[];
  /** The keys of the references that are not judged themselves. */
  readonly #models: ReadonlySet<Key>;
  /** The fits of the unresolved rounds. */
  readonly #kept: Fit[] = [];
  readonly #played = new Map<string, readonly Reference[]>();
  readonly #repeats: Repeats;
  readonly #lateMisfits: readonly Misfit[];

  /** `resolved` counts rounds that have been left out of `rounds`. */
  constructor(
    readonly test: Test,
    readonly rounds: Rounds,
    readonly course: Course,
    resolved: ReadonlyMap<string, number> = new Map(),
  ) {
    const serial = rounds.collect((round) => referenceIn(round, course));
    const laggards = laggardsIn(serial, test, course);
    const settled = serial.filter((reference) => !laggards.has(reference));
    this.references = new References(test, settled);
    this.jobs = new PromisedJobs(serial, this.references, course);
    this.lagging = [...laggards].filter(({ isUntouched }) => isUntouched);
    // A fault may have damaged a reference after its read, so that is judged like any other round.
    this.#models = new Set(serial.filter(({ isUntouched }) => isUntouched).map(({ round }) => keyOfRound(round)));
    this.resolved = new Map(resolved);
    const ofSerial = new Map(serial.map(({ round }) => [keyOfRound(round), round]));
    for (const round of rounds) this.#sort(round, ofSerial.get(keyOfRound(round)));
    this.open = this.#kept.filter(({ verdict }) => verdict === 'open');
    this.#repeats = new Repeats(this.#kept, this.resolved, this.references);
    this.ages = new Ages(this.#kept, this.references);
    const misfits = this.#simplestFirst(this.#kept.filter((fit) => fit.verdict === 'misfit'));
    this.#lateMisfits = misfits.filter(({ round }) => isAfterLoad(round, course));
    this.findings = [true, false].flatMap((atomic) => {
      const ofKind = misfits.filter(({ round }) => isAtomic(round) === atomic);
      return this.#findingsIn(ofKind, atomic);
    });
    const explained = new Set(this.findings.flatMap((finding) => finding.misfits));
    this.suspects = misfits.filter((misfit) => !explained.has(misfit));
  }

  /** The rounds that could be compared. Each pass compares them again. */
  *compared(): Generator<Fit> {
    for (const round of this.rounds) {
      const fit = this.#fitOf(round);
      if (fit !== undefined && fit.verdict !== 'open') yield fit;
    }
  }

  /** The serial rounds to play next for a misfit. There are none once it has had enough. */
  repeatsFor(misfit: Misfit): readonly Sequence[] {
    return this.#lackingRepeats(misfit, (sequence) => this.playedOf(sequence));
  }

  /** The orders of an open round that have not been played. */
  unplayedOf({ sequences }: Fit): readonly Sequence[] {
    return sequences.filter((sequence) => this.playedOf(sequence).length === 0);
  }

  /** The references of a sequence, including those that lag. */
  playedOf(sequence: Sequence): readonly Reference[] {
    const name = nameOf(sequence);
    const played = this.#played.get(name) ?? [
      ...this.references.of(sequence),
      ...this.lagging.filter((one) => one.name === name),
    ];
    this.#played.set(name, played);
    return played;
  }

  /** Whether a round's last two reads agree. */
  isSteady({ round, read }: Misfit): boolean {
    const previous = lateReadsOf(round).at(-2);
    return previous !== undefined && this.references.areAlike(previous, read);
  }

  /** The hold of a misfit, if it was stepped and nothing has changed its state since. */
  traceOf(misfit: Misfit): Trace | undefined {
    const [firstRead = misfit.read] = lateReadsOf(misfit.round);
    return this.references.areAlike(firstRead, misfit.read) ? this.course.stepping.of(misfit.round)?.trace : undefined;
  }

  /**
   * The round in which its hold has left this state after the faults, which may be the misfit itself. No kill can have
   * caused that state by delaying a job.
   */
  echoOf(misfit: Misfit): Misfit | undefined {
    const hold = this.#calmHoldOf(misfit);
    if (hold === undefined || this.course.firstFault === Infinity) return undefined;
    if (isAfterLoad(misfit.round, this.course)) return misfit;
    const isEcho = (late: Misfit): boolean =>
      isDeepStrictEqual(this.#calmHoldOf(late), hold) && this.references.areAlike(late.read, misfit.read);
    return this.#lateMisfits.find(isEcho);
  }

  /** Since when nothing has kept the jobs of a round from being done. */
  calmSinceNsOf(misfit: Misfit): number {
    const { firstFault, firstFaultNs, finalNs } = this.course;
    const changedNs = changedNsOf(misfit.round);
    const echo = this.echoOf(misfit);
    if (firstFault === Infinity) return changedNs;
    if (echo === undefined) return Math.max(finalNs, changedNs);
    return firstFaultNs >= this.#dueNsAfter(changedNs, misfit) ? changedNs : changedNsOf(echo.round);
  }

  /** The time from which a misfit can no longer be waiting for a job. */
  dueNsOf(misfit: Misfit): number {
    return this.#dueNsAfter(this.calmSinceNsOf(misfit), misfit);
  }

  #fitOf(round: Round): Fit | undefined {
    return this.#models.has(keyOfRound(round)) ? undefined : fitOf(round, this.references);
  }

  /** `asReference` is the same round as the references have it, if they do. */
  #sort(round: Round, asReference: Round | undefined): void {
    const fit = this.#fitOf(asReference ?? round);
    const isPlain = asReference === undefined && this.course.stepping.of(round) === undefined;
    if (fit?.verdict === 'fits' && isPlain) {
      const name = ordersNameOf(fit);
      this.resolved.set(name, (this.resolved.get(name) ?? 0) + 1);
      return;
    }
    this.unresolved.push(asReference ?? round);
    if (fit !== undefined) this.#kept.push(fit);
  }

  #dueNsAfter(fromNs: number, misfit: Misfit): number {
    if (this.echoOf(misfit) === undefined) return dueNsAfter(this.course, fromNs);
    const { settleNs, stepping, surroundings } = this.course;
    const withoutKillsNs = Math.min(settleNs, (stepping.summary?.settleMs ?? Infinity) * NS_PER_MS);
    return surroundings.after(fromNs, WAITED_SHARE * withoutKillsNs);
  }

  /** A crash delays jobs as a kill does. */
  #calmHoldOf(misfit: Misfit): Trace['hold'] | undefined {
    return this.course.stepping.of(misfit.round)?.crashed === undefined ? this.traceOf(misfit)?.hold : undefined;
  }

  /**
   * One repeat comes after the load, so that a field which only follows the clock has had time to vary. It also comes
   * after an echo, which then cannot just be waiting behind other jobs.
   */
  #lackingRepeats(misfit: Misfit, playedOf: (sequence: Sequence) => readonly Reference[]): readonly Sequence[] {
    const needed = this.#repeats.neededFor(misfit);
    const echo = this.echoOf(misfit);
    const lateNs = echo === undefined ? this.course.finalNs : changedNsOf(echo.round);
    return misfit.sequences.flatMap((sequence) => {
      const played = playedOf(sequence);
      const hasLate =
        played.findLast(({ round: [first] }) => first !== undefined && first.invoke.time >= lateNs) !== undefined;
      // Most fields that vary show it early, so the number grows in steps.
      const lacking = Math.min(needed - played.length, Math.max(1, played.length) ** 2);
      return Array.from({ length: Math.max(lacking, hasLate ? 0 : 1) }, () => sequence);
    });
  }

  #isConfirmed(misfit: Misfit): boolean {
    const { read, candidates } = misfit;
    if (read.invoke.time < this.dueNsOf(misfit) || !this.isSteady(misfit)) return false;
    if (this.ages.mayHaveExpired(misfit)) return false;
    // Data that the rounds share may have changed between the reads.
    const earliest = Math.min(read.invoke.index, this.echoOf(misfit)?.read.invoke.index ?? Infinity);
    if (candidates.some(({ reference }) => reference.read.invoke.index > earliest)) return false;
    return this.#lackingRepeats(misfit, (sequence) => this.references.of(sequence)).length === 0;
  }

  /** Each field is reported once. */
  #findingsIn(misfits: readonly Misfit[], isAtomic: boolean): readonly Finding[] {
    const shown: Misfit[] = [];
    const reported = new Set<string>();
    const isReported = ({ fields }: Misfit): boolean => fields.every((field) => reported.has(field));
    for (const misfit of misfits) {
      if (isReported(misfit) || !this.#isConfirmed(misfit)) continue;
      shown.push(misfit);
      for (const field of misfit.fields) reported.add(field);
    }
    const leaderOf = (misfit: Misfit): Misfit | undefined =>
      shown.includes(misfit) ? misfit : shown.find(({ fields }) => fields.some((one) => misfit.fields.includes(one)));
    const alike = misfits.filter(isReported);
    return shown.map((one) => ({ shown: one, isAtomic, misfits: alike.filter((misfit) => leaderOf(misfit) === one) }));
  }

  /** A misfit without faults says more, even if it has more calls. So does one that was wrong from its first read. */
  #simplestFirst(misfits: readonly Misfit[]): readonly Misfit[] {
    const measured = misfits.map((misfit) => {
      const { round, read, fields } = misfit;
      const calls = orderedCallsOf(round);
      const [firstRead = read] = lateReadsOf(round);
      const needsFault = Number(endOf(firstRead) > this.course.firstFault);
      const isLate = Number(!this.references.areAlike(firstRead, read));
      const kind = rankOfKind(this.course.stepping.of(round)?.trace);
      // The younger a misfit is, the sooner a serial round is as old.
      const age = this.ages.mayHaveExpired(misfit)
        ? Math.floor(this.ages.firstSeenNs(misfit) / this.course.settleNs)
        : 0;
      return { misfit, age, needsFault, isLate, kind, fields: fields.length, size: sizeOf(overlapping(calls)) };
    });
    measured.sort(
      (a, b) =>
        a.age - b.age ||
        a.isLate - b.isLate ||
        a.needsFault - b.needsFault ||
        a.kind - b.kind ||
        a.fields - b.fields ||
        a.size - b.size,
    );
    return measured.map(({ misfit }) => misfit);
  }
}

/** The calls that overlapped another, or that did not run to their end. */
export function disturbedIn(round: Round): readonly Operation[] {
  const together = racesIn(round).flat();
  const isDisturbed = (call: Operation): boolean => isInDoubt(call) || isPartlyDone(call) || together.includes(call);
  return orderedCallsOf(round).filter(isDisturbed);
}

/** No application promises that nothing comes between the writes of an action that has several. */
export function hasSeveralWrites(call: Operation): boolean {
  return requestsOf(call).filter((request) => isWrite(request) && request.isRepeat !== true).length > 1;
}

export function isAtomic(round: Round): boolean {
  return !disturbedIn(round).some(hasSeveralWrites);
}
