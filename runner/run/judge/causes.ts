/** All that may explain a violation of safety, in one ordered list. */
import { until, type Deadline } from '../../../src/time/deadline.js';
import { abandonmentWords } from '../../analysis/abandoned-writes.js';
import { defined } from '../../shared/defined.js';
import { briefOf, titleOf } from '../../shared/findings.js';
import type { Diagnosis, Violation } from './evidence.js';
import { BEFORE_FAULTS } from './fault-before.js';
import { exclusionAdvice, faultAdvice, suspectFaults } from './fault-need.js';
import { findingAdvice, promiseAdvice } from './finding-advice.js';
import { lateEndCause } from './late-cause.js';
import { isFromLogs } from './log-findings.js';
import { observedCause } from './observed-cause.js';
import { pointStory } from './point-cause.js';
import { failedStartStory } from './power-outage.js';
import { lossStory } from './power-story.js';
import { repeatCause } from './repeat-cause.js';
import { shardCause } from './shard-cause.js';
import { ownerCause, strayValueOf } from './stray-value.js';
import { isAboutTerms } from './term-findings.js';

/** Undefined if the run does not show this cause. */
type Found = Partial<Diagnosis> | undefined;
type Cause = (violation: Violation) => Found;

const AFTER_ADMIN_CALLS = 'This needs no fault: only administrative calls came before it.';
const BETWEEN_FAULTS =
  'This may need no fault: none was active while its key was in use. An earlier one may have left damage, though.';

/** A diagnosis has the sentences of all causes in this order, the first advice, and a word on `unbearable`. */
const CAUSES: readonly Cause[] = [
  ownFailure,
  repeatCause,
  spannedShards,
  noNeedForFaults,
  // The others tell what changed in more detail than the last can.
  firstOf(strayValue, lateEndCause, abandonedWrites, powerLoss, otherChanges),
  crashPoints,
  alsoFound(isAboutTerms),
  alsoFound(isFromLogs),
  advising((violation) => pointStory(violation)?.advice),
  advising(findingAdvice),
  advising(promiseAdvice),
  advising(faultAdvice),
];

/** The causes for which there is no time left are omitted. */
export function violationDiagnosis(violation: Violation, deadline: Deadline | undefined): Partial<Diagnosis> {
  const found = CAUSES.flatMap((cause) => until(deadline, () => cause(violation)) ?? []);
  const sentences = found.flatMap(({ cause }) => cause || []);
  const advice = found.find((diagnosis) => diagnosis.advice !== undefined)?.advice;
  const steps = [advice, until(deadline, () => exclusionAdvice(violation))].filter(Boolean);
  return defined({ cause: sentences.join(' ') || undefined, advice: steps.join(' ') || undefined });
}

function firstOf(...causes: readonly Cause[]): Cause {
  return (violation) => causes.reduce<Found>((found, cause) => found ?? cause(violation), undefined);
}

function advising(adviceFor: (violation: Violation) => string | undefined): Cause {
  return (violation) => defined({ advice: adviceFor(violation) });
}

/** The headline is about a crash or a line of a log, whose checker knows the faults before it. */
function ownFailure(violation: Violation): Found {
  const { plan, results, lead } = violation;
  const details = results.checkers.find(({ anomalies }) => anomalies[0] === lead)?.details;
  if (!isFromLogs(lead) || details === undefined) return undefined;
  const cause = String(details['cause']);
  const ofPower = failedStartStory(plan, violation, details);
  if (ofPower === undefined) return { cause };
  return details['isAtPoint'] === true ? { ...ofPower, cause: `${cause} ${ofPower.cause}` } : ofPower;
}

function spannedShards({ lead, history }: Violation): Found {
  return defined({ cause: shardCause(lead, history) });
}

function noNeedForFaults({ faultFree, lead }: Violation): Found {
  if (faultFree === undefined || isFromLogs(lead)) return undefined;
  if (faultFree.when === 'before') return { cause: faultFree.followsAdminCalls ? AFTER_ADMIN_CALLS : BEFORE_FAULTS };
  if (faultFree.when === 'between') return { cause: BETWEEN_FAULTS };
  const other = titleOf(faultFree.other);
  return { cause: `This may need no fault: before any was injected, the run already had another finding (${other}).` };
}

/** No delay, partition or pause makes up a value, so only faults that reach the data are told of. */
function strayValue(violation: Violation): Found {
  if (strayValueOf(violation) === undefined) return undefined;
  const owner = ownerCause(violation);
  const changes = suspectFaults(violation).length > 0 ? otherChanges(violation) : undefined;
  return { ...changes, ...owner, cause: [owner?.cause, changes?.cause].filter(Boolean).join(' ') };
}

/** The run shows only that nothing else happened, so the sentence claims no more. */
function abandonedWrites({ abandonment }: Violation): Found {
  if (abandonment?.isOnlyFault !== true) return undefined;
  const [good, bad] = abandonment.between?.map(({ invoke }) => `#${invoke.index}`) ?? [];
  const when =
    good === undefined
      ? 'during the operations of this finding'
      : `between the last good answer (${good}) and the first wrong one (${bad})`;
  return { cause: `${abandonmentWords(abandonment)}. No other fault was in force ${when}.` };
}

function powerLoss(violation: Violation): Found {
  const { plan, lead, faultFree } = violation;
  const isAboutData = !isAboutTerms(lead) && !isFromLogs(lead);
  return isAboutData && faultFree?.when !== 'before' ? lossStory(plan, violation) : undefined;
}

/** If nodes were only crashed at points, a list of their restarts would add nothing. */
function otherChanges(violation: Violation): Found {
  return pointStory(violation)?.isWhole === true ? undefined : observedCause(violation);
}

function crashPoints(violation: Violation): Found {
  return defined({ cause: pointStory(violation)?.cause });
}

/** Mentions a finding of another sort than the headline's. The run does not show whether one led to the other. */
function alsoFound(isOfSort: (finding: Violation['lead']) => boolean): Cause {
  return ({ findings, lead }) => {
    const finding = isOfSort(lead) ? undefined : findings.find(isOfSort);
    // The message of a failure has a cause of its own, which would pass for that of the headline.
    return finding && { cause: `Also, ${isFromLogs(finding) ? briefOf(finding) : finding.message}` };
  };
}
