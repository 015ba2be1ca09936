/** Sums up the review of a queue: what breaks the promise, what it allows, and what remains in doubt. */
import { plural, showCount, type CheckResult } from '../../src/internal.js';
import { delayFigures } from '../delivery/scene.js';
import { tooLittleEvidence, type StatedReason } from '../shared/reasons.js';
import { NONE, type Messages } from './messages.js';
import type { Review } from './review.js';

/** A phrase for each way in which the promise is broken. */
export function violationsOf({ promise, fates, totals, reordered }: Review): readonly string[] {
  const { lost, notRedelivered, duplicates, unexpected, excused } = fates;
  const phrases: string[] = [];
  if (promise.losesNothing) {
    const missing = lost.length + notRedelivered.length;
    if (lost.length > 0)
      phrases.push(`the queue lost ${showCount(lost.length)} of ${plural(totals.acknowledged, 'confirmed message')}`);
    phrases.push(...counted(notRedelivered.length, 'got no ack and did not come again'));
    if (excused > 0) {
      const certain = showCount(missing - excused);
      phrases.push(`at least ${certain} of these ${showCount(missing)} did not go to a dequeue in doubt`);
    }
  }
  if (unexpected.length > 0) phrases.push(`the queue delivered ${plural(unexpected.length, 'unexpected message')}`);
  if (promise.repeatsNothing) phrases.push(...counted(duplicates.length, 'came more than once'));
  phrases.push(...counted(reordered.length, 'came out of order'));
  return phrases;
}

/** The summary of a history that keeps the promise. */
export function keptSummary({ promise, totals }: Review): string {
  const confirmed = plural(totals.acknowledged, 'confirmed message');
  const kept = promise.losesNothing ? `lost none of ${confirmed}` : `kept ${promise.name} for ${confirmed}`;
  return `the queue ${kept} (${showCount(totals.redelivered)} redelivered)`;
}

/** The numbers that accompany every verdict. */
export function factsOf(review: Review): Pick<CheckResult, 'extent' | 'figures' | 'details'> {
  const { promise, fates, totals, overtaken, reordered } = review;
  const { acknowledged, redelivered } = totals;
  const lost = fates.lost.length;
  const unexpected = fates.unexpected.length;
  const remarks = allowedIn(review).map((phrase) => `${phrase}, which ${promise.name} allows`);
  const countsByKind = {
    'lost-acknowledged': lost,
    'unexpected-element': unexpected,
    'not-redelivered': fates.notRedelivered.length,
    duplicate: fates.duplicates.length,
    reordered: reordered.length || overtaken.length,
  };
  const counts = Object.fromEntries(Object.entries(countsByKind).filter(([, count]) => count > 0));
  return {
    extent: {
      unit: 'confirmed message',
      total: acknowledged,
      affected: promise.losesNothing ? lost : 0,
      state: fates.excused > 0 ? 'missing' : 'lost',
      ...(remarks.length > 0 && { remarks }),
    },
    figures: [
      { label: 'confirmed messages', value: acknowledged },
      { label: 'redeliveries', value: redelivered },
      { label: 'unexpected', value: unexpected },
      ...delayFigures(totals.delays),
    ],
    details: { promise: promise.name, acknowledged, lost, unexpected, redelivered, counts },
  };
}

/** A phrase for each kind of mishap that the promise allows. */
function allowedIn({ promise, messages, fates, totals, overtaken, reordered }: Review): readonly string[] {
  const phrases: string[] = [];
  if (!promise.losesNothing) {
    const missing = fates.lost.length + fates.notRedelivered.length + fates.maybeTaken + fates.postponed + fates.unseen;
    phrases.push(...counted(missing, 'did not come'));
  }
  if (promise.repeatsNothing) {
    const shared = sharedIn(messages);
    phrases.push(...counted(shared, 'went to two consumers at once and got an ack from both'));
    phrases.push(...counted(totals.repeated - shared - fates.duplicates.length, `came again ${whyAgain(messages)}`));
  } else {
    phrases.push(...counted(totals.repeated, 'came again'));
  }
  phrases.push(...counted(Math.max(0, overtaken.length - reordered.length), 'came out of order'));
  return phrases;
}

/**
 * The number of messages that two consumers held at once. These are no duplicates, because the first consumer's lease
 * may have ended. Many of them show a missing lock.
 */
function sharedIn({ ackedAgain, deliveries, copies, afterAck }: Messages): number {
  const isShared = (message: number): boolean =>
    (deliveries[message] as number) > 1 && copies[message] === 1 && afterAck[message] === NONE;
  return [...ackedAgain].filter(isShared).length;
}

function whyAgain({ copies, queues }: Messages): string {
  const reasons: string[] = [];
  if (queues.some(({ hasAcks }) => hasAcks)) reasons.push('for lack of an ack');
  if (copies.some((count) => count > 1)) reasons.push('after a second enqueue');
  return reasons.join(' or ');
}

function counted(count: number, predicate: string): readonly string[] {
  return count === 0 ? [] : [`${plural(count, 'message')} ${predicate}`];
}

/** Why a history without a violation does not show that the promise was kept. Undefined if it does. */
export function doubtOf(review: Review): StatedReason | undefined {
  const { promise, totals, inBatches } = review;
  if (totals.acknowledged === 0) {
    const brief = 'Nothing was enqueued, so nothing could be lost.';
    return tooLittleEvidence(brief, 'no enqueue succeeded', 'Check that the client can enqueue.');
  }
  if (inBatches && !totals.isUnique)
    return { kind: 'repeated-values', message: 'the enqueued messages are not unique' };
  const aboutLosses = promise.losesNothing ? doubtAboutLosses(review) : undefined;
  if (aboutLosses !== undefined) return aboutLosses;
  if (totals.delivered === 0) {
    const message = 'no dequeue or drain returned a message';
    return tooLittleEvidence('Nothing was delivered.', message, 'Check that the client can dequeue.');
  }
  return undefined;
}

function doubtAboutLosses({ table, fates, inBatches }: Review): StatedReason | undefined {
  const { unseen, isUndrained, maybeTaken, takers, postponed, strayAck } = fates;
  if (isUndrained || unseen > 0) {
    return tooLittleEvidence(
      'The queue was not drained, so no loss could be detected.',
      `the history does not end with ${inBatches ? 'an empty drain at every node' : 'a drain or an empty dequeue'} ` +
        `(${plural(unseen, 'confirmed message')} not delivered)`,
      inBatches
        ? 'If drain failed, the history has its errors. Otherwise let it take more at once, or raise --liveness-bound.'
        : 'End the history by draining the queue at every node, until a drain returns [].',
    );
  }
  if (maybeTaken > 0) {
    return tooLittleEvidence(
      'Messages are missing, but operations with an unknown outcome may have taken them.',
      `${plural(maybeTaken, 'message is', 'messages are')} missing, but ` +
        `${plural(takers, 'dequeue or drain', 'dequeues or drains')} with an unknown outcome may have taken that many`,
      'Record the history again with a longer timeout for dequeue and drain, or with ack as an operation of its own.',
    );
  }
  if (postponed > 0) {
    return tooLittleEvidence(
      'Messages are missing, but a clock that was ahead may only have postponed them.',
      `${plural(postponed, 'message')} did not come; the broker may hide what it handled while its clock was ahead ` +
        'until that time has come',
      'Repeat the run with a --nemesis that leaves out clock.',
    );
  }
  if (strayAck !== NONE) {
    return tooLittleEvidence(
      'It is not clear which messages were acknowledged.',
      `the argument of event ${table.invoked[strayAck]} is no message that had been delivered`,
      'Give ack and nack the message itself as their argument, not a delivery tag.',
    );
  }
  return undefined;
}
