import {
  canonical,
  FaultlineError,
  type Anomaly,
  type CheckContext,
  type Checker,
  type CheckResult,
  type OpTable,
  type UnknownReason,
} from '../../src/index.js';
import { isRunnerNote, plural, showCount } from '../../src/internal.js';
import { parseDelivery, type Delivery } from '../delivery/promises.js';
import { clockOf, delayFigures, fullTable } from '../delivery/scene.js';
import { explainedInTime } from '../shared/budget.js';
import { fatesOf, type Fates } from './fates.js';
import { Findings } from './findings.js';
import { Messages, NONE } from './messages.js';
import { reorderedIn } from './reordered.js';

/** These findings are about messages that came. One that is missing may still come. */
const STANDING = ['unexpected-element', 'duplicate', 'reordered'];

export interface QueueOptions extends Pick<CheckContext, 'initial' | 'nemesisTraits'> {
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
      checkQueue(fullTable(history), promise, { ...context, acks: options.acks, isRun: context.nodes.length > 0 }),
  };
}

/** Whether a file was written by a run, in which a drain takes a batch. Elsewhere it takes all that is left. */
export function drainsInBatches({ names, notes = [] }: OpTable): boolean {
  return names.includes('drain') && notes.some((op) => isRunnerNote(op));
}

/** Checks the queue of each key, in linear time. Throws FaultlineError (usage) if the history is malformed. */
export function checkQueue(table: OpTable, promise: Delivery, options: QueueOptions = {}): CheckResult {
  if (canonical(options.initial ?? []) !== '[]')
    throw new FaultlineError('bad-option', '--init: the checker queue needs a queue that starts empty', {
      kind: 'usage',
      hint: 'Begin the history with an enqueue of each initial message.',
    });
  const messages = new Messages(table);
  for (const each of messages.queues) each.hasAcks ||= options.acks === true;
  const inBatches = options.isRun === true || drainsInBatches(table);
  const fates = fatesOf(table, messages, inBatches);
  const overtaken = reorderedIn(table, messages, 'fifo', inBatches);
  const { name, losesNothing, repeatsNothing, order } = promise;
  const isNarrower = order === 'fifo-per-producer' && overtaken.length > 0;
  const reordered = isNarrower ? reorderedIn(table, messages, order, inBatches) : order === 'any' ? [] : overtaken;
  const totals = totalsOf(table, messages);
  const { acknowledged, redelivered, repeated } = totals;
  const { lost, notRedelivered, duplicates, unexpected, excused } = fates;

  const confirmed = plural(acknowledged, 'confirmed message');
  const gone = lost.length + notRedelivered.length;
  const violations = [
    ...(losesNothing && lost.length > 0 ? [`the queue lost ${showCount(lost.length)} of ${confirmed}`] : []),
    ...counted(losesNothing ? notRedelivered.length : 0, 'got no ack and did not come again'),
    ...(losesNothing && excused > 0
      ? [`at least ${showCount(gone - excused)} of these ${showCount(gone)} did not go to a dequeue in doubt`]
      : []),
    ...(unexpected.length > 0 ? [`the queue delivered ${plural(unexpected.length, 'unexpected message')}`] : []),
    ...counted(repeatsNothing ? duplicates.length : 0, 'came more than once'),
    ...counted(reordered.length, 'came out of order'),
  ];
  const explain = (): readonly Anomaly[] => {
    const findings = new Findings(table, messages, name, options.nemesisTraits);
    return [
      ...(losesNothing ? findings.lost(fates) : []),
      ...findings.unexpected(unexpected),
      ...(losesNothing ? findings.notRedelivered(notRedelivered) : []),
      ...(repeatsNothing ? findings.duplicates(duplicates) : []),
      ...findings.reordered(reordered),
    ];
  };
  const anomalies = violations.length === 0 ? [] : explainedInTime(`The queue breaks ${name}.`, explain);
  const shared = repeatsNothing ? sharedIn(messages) : 0;
  const allowed = [
    ...counted(losesNothing ? 0 : gone + fates.hidden + fates.postponed + fates.unseen, 'did not come'),
    ...counted(shared, 'went to two consumers at once and got an ack from both'),
    ...counted(
      repeated - shared - (repeatsNothing ? duplicates.length : 0),
      repeatsNothing ? `came again ${whyAgain(messages)}` : 'came again',
    ),
    ...counted(Math.max(0, overtaken.length - reordered.length), 'came out of order'),
  ];
  const doubt = anomalies.length > 0 ? undefined : doubtOf(table, fates, totals, promise, inBatches);
  const counts = {
    'lost-acknowledged': lost.length,
    'unexpected-element': unexpected.length,
    'not-redelivered': notRedelivered.length,
    duplicate: duplicates.length,
    reordered: reordered.length || overtaken.length,
  };
  const kept = losesNothing ? `lost none of ${confirmed}` : `kept ${name} for ${confirmed}`;
  return {
    valid: anomalies.length > 0 ? false : doubt === undefined ? true : 'unknown',
    summary: violations.join('; ') || (doubt?.message ?? `the queue ${kept} (${showCount(redelivered)} redelivered)`),
    anomalies,
    ...(doubt && { reason: doubt }),
    extent: {
      ...{ unit: 'confirmed message', total: acknowledged, affected: losesNothing ? lost.length : 0 },
      state: excused > 0 ? 'missing' : 'lost',
      ...(allowed.length > 0 && { remarks: allowed.map((what) => `${what}, which ${name} allows`) }),
    },
    figures: [
      { label: 'confirmed messages', value: acknowledged },
      { label: 'redeliveries', value: redelivered },
      { label: 'unexpected', value: unexpected.length },
      ...delayFigures(totals.delays),
    ],
    details: {
      ...{ promise: name, acknowledged, lost: lost.length, unexpected: unexpected.length, redelivered },
      counts: Object.fromEntries(Object.entries(counts).filter(([, count]) => count > 0)),
    },
  };
}

/** These are no duplicates, because the first consumer's lease may have ended. Many of them show a missing lock. */
function sharedIn({ ackedAgain, deliveries, copies, afterAck }: Messages): number {
  return [...ackedAgain].filter((m) => (deliveries[m] as number) > 1 && copies[m] === 1 && afterAck[m] === NONE).length;
}

function whyAgain({ copies, queues }: Messages): string {
  const reasons = [
    ...(queues.some(({ hasAcks }) => hasAcks) ? ['for lack of an ack'] : []),
    ...(copies.some((count) => count > 1) ? ['after a second enqueue'] : []),
  ];
  return reasons.join(' or ');
}

function counted(count: number, what: string): readonly string[] {
  return count === 0 ? [] : [`${plural(count, 'message')} ${what}`];
}

interface Totals {
  acknowledged: number;
  delivered: number;
  /** The deliveries after the first of a message, and the messages that had any. */
  redelivered: number;
  repeated: number;
  isUnique: boolean;
  /** From confirmation to first delivery, in nanoseconds. */
  readonly delays: number[];
}

function totalsOf(table: OpTable, { size, confirmations, deliveries, confirm, first }: Messages): Totals {
  const totals: Totals = { acknowledged: 0, delivered: 0, redelivered: 0, repeated: 0, isUnique: true, delays: [] };
  const clock = clockOf(table);
  const endOf = (row = 0): number => clock?.[table.completed[row] as number] ?? 0;
  for (let message = 0; message < size; message++) {
    const [confirmed, came] = [confirmations[message] as number, deliveries[message] as number];
    totals.acknowledged += confirmed;
    totals.isUnique &&= confirmed < 2;
    if (came === 0) continue;
    totals.delivered++;
    totals.redelivered += came - 1;
    if (came > 1) totals.repeated++;
    if (clock !== undefined && confirmed === 1) totals.delays.push(endOf(first[message]) - endOf(confirm[message]));
  }
  return totals;
}

/** Why a history without a violation does not show that the promise was kept. */
function doubtOf(
  { invoked }: OpTable,
  { unseen, isUndrained, hidden, doubts, postponed, strayAck }: Fates,
  { acknowledged, delivered, isUnique }: Totals,
  { losesNothing }: Delivery,
  inBatches: boolean,
): UnknownReason | undefined {
  const tooLittle = (brief: string, message: string, advice: string): UnknownReason => ({
    ...{ kind: 'too-little-evidence', brief, message, advice },
  });
  if (acknowledged === 0)
    return tooLittle(
      'Nothing was enqueued, so nothing could be lost.',
      'no enqueue succeeded',
      'Check that the client can enqueue.',
    );
  if (inBatches && !isUnique) return { kind: 'repeated-values', message: 'the enqueued messages are not unique' };
  if (losesNothing && (isUndrained || unseen > 0))
    return tooLittle(
      'The queue was not drained, so no loss could be detected.',
      `the history does not end with ${inBatches ? 'an empty drain at every node' : 'a drain or an empty dequeue'} ` +
        `(${plural(unseen, 'confirmed message')} not delivered)`,
      inBatches
        ? 'If drain failed, the history has its errors. Otherwise let it take more at once, or raise --liveness-bound.'
        : 'End the history by draining the queue at every node, until a drain returns [].',
    );
  if (losesNothing && hidden > 0)
    return tooLittle(
      'Messages are missing, but operations with an unknown outcome may have taken them.',
      `${plural(hidden, 'message is', 'messages are')} missing, but ` +
        `${plural(doubts, 'dequeue or drain', 'dequeues or drains')} with an unknown outcome may have taken that many`,
      'Record the history again with a longer timeout for dequeue and drain, or with ack as an operation of its own.',
    );
  if (losesNothing && postponed > 0)
    return tooLittle(
      'Messages are missing, but a clock that was ahead may only have postponed them.',
      `${plural(postponed, 'message')} did not come; the broker may hide what it handled while its clock was ahead ` +
        'until that time has come',
      'Repeat the run with a --nemesis that leaves out clock.',
    );
  if (losesNothing && strayAck !== NONE)
    return tooLittle(
      'It is not clear which messages were acknowledged.',
      `the argument of event ${invoked[strayAck]} is no message that had been delivered`,
      'Give ack and nack the message itself as their argument, not a delivery tag.',
    );
  if (delivered > 0) return undefined;
  return tooLittle(
    'Nothing was delivered.',
    'no dequeue or drain returned a message',
    'Check that the client can dequeue.',
  );
}
