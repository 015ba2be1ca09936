import {
  canonical,
  FaultlineError,
  isRunnerNote,
  type Anomaly,
  type CheckContext,
  type Checker,
  type CheckResult,
  type OpTable,
} from '../../src/internal.js';
import { parseDelivery, type Delivery } from '../delivery/promises.js';
import { explainedInTime } from '../shared/budget.js';
import { Findings } from './findings.js';
import { Messages } from './messages.js';
import { reviewOf, type Review } from './review.js';
import { doubtOf, factsOf, keptSummary, violationsOf } from './summary.js';

/** These findings are about messages that came. One that is missing may still come. */
const STANDING = ['unexpected-element', 'duplicate', 'reordered'];

export interface QueueOptions extends Pick<CheckContext, 'initial' | 'nemesisTraits' | 'tiers'> {
  /** Consumers acknowledge by an operation of its own, even if the history is too short to have one. */
  readonly acks?: boolean | undefined;
  /** The history is that of a run, whose drains take batches, even if it ended before the first. */
  readonly isRun?: boolean;
}

/** The checker of a promise, which defaults to at-least-once. */
export function queue(options: { readonly promise?: string | undefined } & Pick<QueueOptions, 'acks'> = {}): Checker {
  const promise = parseDelivery(options.promise);
  return {
    name: 'queue',
    description:
      'A queue keeps its promise about losses, duplicates and order, and delivers nothing that was not enqueued. ' +
      'What the promise allows is counted. The default is at-least-once.',
    judges: 'safety',
    stands: ({ kind }) => STANDING.includes(kind),
    needsFinal: promise.losesNothing,
    check: async (history, context) =>
      checkQueue(history.table, promise, { ...context, acks: options.acks, isRun: context.nodes.length > 0 }),
  };
}

/** Whether a file was written by a run, in which a drain takes a batch. Elsewhere it takes all that is left. */
export function drainsInBatches({ names, notes = [] }: OpTable): boolean {
  return names.includes('drain') && notes.some((op) => isRunnerNote(op));
}

/** Checks the queue of each key, in linear time. Throws FaultlineError (usage) if the history is malformed. */
export function checkQueue(table: OpTable, promise: Delivery, options: QueueOptions = {}): CheckResult {
  assertStartsEmpty(options.initial);
  const messages = new Messages(table);
  if (options.acks === true) {
    for (const queueLog of messages.queues) queueLog.hasAcks = true;
  }
  const inBatches = options.isRun === true || drainsInBatches(table);
  const review = reviewOf(table, messages, promise, inBatches);

  const violations = violationsOf(review);
  if (violations.length > 0) {
    const anomalies = explainedInTime(`The queue breaks ${promise.name}.`, () => findingsOf(review, options));
    return { valid: false, summary: violations.join('; '), anomalies, ...factsOf(review) };
  }
  const reason = doubtOf(review);
  if (reason !== undefined)
    return { valid: 'unknown', summary: reason.message, anomalies: [], reason, ...factsOf(review) };
  return { valid: true, summary: keptSummary(review), anomalies: [], ...factsOf(review) };
}

function assertStartsEmpty(initial: unknown): void {
  if (canonical(initial ?? []) === '[]') return;
  throw new FaultlineError('bad-option', '--init: the checker queue needs a queue that starts empty', {
    kind: 'usage',
    hint: 'Begin the history with an enqueue of each initial message.',
  });
}

function findingsOf({ table, messages, promise, fates, reordered }: Review, options: QueueOptions): readonly Anomaly[] {
  const { name, losesNothing, repeatsNothing } = promise;
  const findings = new Findings(table, messages, name, options);
  return [
    ...(losesNothing ? findings.lost(fates) : []),
    ...findings.unexpected(fates.unexpected),
    ...(losesNothing ? findings.notRedelivered(fates.notRedelivered) : []),
    ...(repeatsNothing ? findings.duplicates(fates.duplicates) : []),
    ...findings.reordered(reordered),
  ];
}
