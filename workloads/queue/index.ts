import { gen, type Generator, type Run, type Workload } from '../../src/internal.js';
import { probeUntilOk, perClient } from '../shared/final-phase.js';
import { A, B, writeOperation } from '../shared/trial.js';
import { drainAfterLeases, withAcks } from './acks.js';
import { examineAcks } from './examine.js';
import { backlogAfter, enqueueOrDequeue } from './mix.js';

const TAKES = 'It must remove what it takes from the queue named by key, and return it.';
const RETURNS = 'nack must put the message back at once, and dequeue must leave acknowledging to ack.';

/** Passes unique elements through one queue, which must deliver each acknowledged element at least once. */
export const queueWorkload: Workload = {
  name: 'queue',
  description:
    'Enqueues unique elements in one queue, dequeues some, and drains the rest after healing. ' +
    'Detects elements that were lost or never enqueued. Redelivery and any order are allowed, unless --promise ' +
    'forbids them.',
  operations: {
    enqueue: writeOperation('an element (a 32-bit integer) -> anything'),
    dequeue: {
      meaning:
        'null -> the element taken, or null if none is available; if the client defines ack, dequeue must not ' +
        'acknowledge the element',
      parameters: ['key'],
      result: 'number',
      statuses: { 404: 'nothing' },
    },
    drain: {
      meaning: 'null -> a list of elements taken; [] only if the queue is empty and no element awaits redelivery',
      parameters: ['key'],
      result: 'list',
      statuses: { 404: 'nothing' },
    },
    ack: {
      ...writeOperation('the element that this client has just dequeued -> anything; removes it for good'),
      optional: true,
      follows: 'dequeue',
      mayNotWait: 'if-unanswered',
    },
    nack: {
      ...writeOperation('the element that this client has just dequeued -> anything; asks for another delivery'),
      optional: true,
      follows: 'dequeue',
      mayNotWait: true,
    },
  },
  generator: (run) =>
    has(run, 'ack')
      ? withAcks(run, has(run, 'nack'))
      : gen.withState<number>(0, (backlog, event) => backlogAfter(backlog, event, 'dequeue'), enqueueOrDequeue),
  // Every client drains after its own last enqueue, so none has to wait for another that may be stuck.
  final: (run, _keys, round = 0) =>
    has(run, 'ack')
      ? drainAfterLeases(run, round)
      : perClient(run, (thread) => gen.concat(probeUntilOk(run, thread, round, enqueue), drainUntilEmpty())),
  audits: true,
  checkers: [{ checker: 'queue' }],
  // Calls without a key get the name of the workload.
  fixedKeys: ['queue'],
  examine: examineAcks,
  trial: [
    enqueue(A),
    { f: 'dequeue', value: null, expected: [A], when: 'after enqueue', hint: TAKES },
    { f: 'nack', value: A, needs: ['ack', 'nack'] },
    { f: 'dequeue', value: null, expected: [A], when: 'after nack', hint: RETURNS, needs: ['ack', 'nack'] },
    { f: 'ack', value: A, needs: ['ack'] },
    enqueue(B),
    { f: 'drain', value: null, expected: [[B], [A, B], [B, A]], when: 'after enqueue', hint: TAKES },
    { f: 'drain', value: null, expected: [[]], when: 'for an empty queue', hint: TAKES },
    { f: 'dequeue', value: null, expected: [null], when: 'for an empty queue', hint: TAKES },
  ],
  missesDuplicates: 'a queue may deliver a message more than once',
};

/** A client that does not list its operations acknowledges in `dequeue`. */
function has({ system }: Run, f: string): boolean {
  return system.client.operations?.includes(f) === true;
}

function enqueue(value: number): { readonly f: string; readonly value: number } {
  return { f: 'enqueue', value };
}

function drainUntilEmpty(): Generator {
  return gen.withState(
    false,
    (_, { type, f, value }) => type === 'ok' && f === 'drain' && Array.isArray(value) && value.length === 0,
    (isEmpty) => (isEmpty ? undefined : { f: 'drain', value: null }),
  );
}
