/** Makes a failure of a finding, and says what to do about it. */
import { defined, formatDuration, type StateTable, type Trace } from '../../../runner/index.js';
import type { Operation } from '../../../src/history/op.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { READ } from '../../file.js';
import { hasOtherStatus, tableOf, wordsOfMisfit } from '../../proof/states.js';
import { isAction, requestsOf } from '../../round.js';
import { disturbedIn, type Comparison, type Finding } from '../../serial/comparison.js';
import { awaitsJob, type Misfit } from '../../serial/fit.js';
import { orderedCallsOf } from '../../serial/orders.js';
import { isAfterLoad, lateReadsOf, stateOf } from '../../serial/references.js';
import { scenarioNamesIn } from '../../serial/scenarios.js';
import { isWhole } from '../../serial/variation.js';
import type { Failure } from '../failure.js';

const MAX_FIELDS = 6;
const UNSEEN = 'faultline does not see the requests of your client, and takes each action for a single write.';

type Round = readonly Operation[];

/** The simplest round that is wrong in some fields. */
export interface WrongState extends Failure {
  readonly states: StateTable;
  readonly trace?: Trace;
  /** All rounds that are wrong in those fields, and the number of their scenarios. */
  readonly rounds: readonly Round[];
  readonly scenarios: number;
}

export function wrongStateOf(finding: Finding, comparison: Comparison): WrongState {
  const { references } = comparison;
  const { misfits } = finding;
  const isStalled = awaitsJob(finding.shown, references);
  const shown = isStalled ? finding.shown : (steppedIn(finding, comparison) ?? finding.shown);
  const { round, read, candidates } = shown;
  const reads = lateReadsOf(round);
  const lastOther = reads.findLastIndex((one) => !references.areAlike(one, read));
  const wrong = isStalled ? read : (reads[lastOther + 1] as Operation);
  const waitedNs = read.invoke.time - comparison.calmSinceNsOf(shown);
  const waited = formatDuration(1000 * Math.floor(waitedNs / NS_PER_MS / 1000));
  const brief = wordsOfMisfit(shown);
  // A fault may have lost a job that was only slow, unless the same hold has lost it again.
  const hasMetFault = comparison.course.firstFault < Infinity && !isAfterLoad(round, comparison.course);
  const mayBeFault = isStalled && hasMetFault && comparison.echoOf(shown) === undefined;
  const telling = [...orderedCallsOf(round), reads[lastOther], wrong];
  const rounds = misfits.map((misfit) => misfit.round);
  return {
    broken: isStalled ? 'eventually' : 'serial',
    wrong,
    calls: round.filter((call) => call.invoke.f !== READ || telling.includes(call)),
    text: isStalled ? `${brief}, and no job had changed that after ${waited}` : brief,
    brief,
    contrasts: candidates.slice(0, 1).map(({ reference }) => stateOf(reference.read)),
    states: tableOf(shown, references),
    ...defined({ trace: mayBeFault ? undefined : comparison.traceOf(shown) }),
    rounds,
    scenarios: scenarioNamesIn(rounds).size,
  };
}

/** The round of a finding that has statements to show. One that was stepped later must have left the same state. */
export function steppedIn({ shown, misfits }: Finding, comparison: Comparison): Misfit | undefined {
  const isAlike = (other: Misfit): boolean =>
    other.objection?.kind === shown.objection?.kind &&
    other.isAboutEquality === shown.isAboutEquality &&
    comparison.references.areAlike(other.read, shown.read);
  return [shown, ...misfits.filter(isAlike)].find((misfit) => comparison.traceOf(misfit) !== undefined);
}

/** A race that has a well-known cure is hardly intended. */
export function adviceAboutStates(findings: readonly Finding[], mayBeIntended: boolean): string | undefined {
  const ignorable = findings.filter(({ shown }) => !hasOtherStatus(shown));
  const fields = [...new Set(ignorable.flatMap(({ shown }) => shown.fields))].filter((field) => !isWhole(field));
  const names = fields.slice(0, MAX_FIELDS).map((field) => JSON.stringify(field));
  const requests = findings.flatMap(({ shown }) => disturbedIn(shown.round).filter(isAction).map(requestsOf));
  const sentences = [
    requests.some((ofCall) => ofCall.length === 0) && UNSEEN,
    mayBeIntended && fields.length > 0 && `If this is intended, add ignore: [${names.join(', ')}] to the test.`,
  ];
  return sentences.filter(Boolean).join(' ') || undefined;
}
