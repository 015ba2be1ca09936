import { expect, it } from 'vitest';
import type { RecordedHit } from '../../src/history/hits.js';
import type { Op } from '../../src/history/op.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { AnalyzedHistory } from './analyzed-history.js';
import { hitCalls, hitsText } from './hits.js';

const FINDING = { kind: 'duplicate', message: 'twice', ops: [8, 9], key: 'a' };

function hit(atMs: number, more: Partial<RecordedHit> = {}): RecordedHit {
  return { timeNs: atMs * NS_PER_MS, from: 'n2', to: 'n3', ...more };
}

function call(atMs: number, op: object, result: object = {}): readonly object[] {
  return [
    { time: atMs * NS_PER_MS, type: 'invoke', process: 0, node: 'n1', ...op },
    { time: (atMs + 10) * NS_PER_MS, type: 'ok', process: 0, node: 'n1', ...op, ...result },
  ];
}

/** Puts calls inside a fault that has these hits. */
function historyOf(calls: readonly object[], hits: readonly RecordedHit[]): AnalyzedHistory {
  const fault = { process: 'nemesis/request', value: { kind: 'cut' } };
  const events = [
    ...call(0, { ...fault, f: 'start' }, { type: 'info' }),
    ...calls,
    ...call(90, { ...fault, f: 'stop' }, { type: 'info', value: { kind: 'cut', hits } }),
  ];
  return AnalyzedHistory.from(events.map((event, index) => ({ index, ...event }) as Op));
}

/** Three appends from 10, 30 and 50 ms on, each for 10 ms. A read from 70 to 80 ms shows the first twice. */
function historyWith(...hits: readonly RecordedHit[]): AnalyzedHistory {
  const calls = [
    ...call(10, { f: 'append', key: 'a', value: 1 }),
    ...call(30, { f: 'append', key: 'b', value: 2 }),
    ...call(50, { f: 'append', key: 'a', value: 3 }),
    ...call(70, { f: 'read', key: 'a', value: null }, { value: [1, 1] }),
  ];
  return historyOf(calls, hits);
}

it('lists the write that the proof shows, then the proof, then other writes to its key', () => {
  const { clients, clientsByKey, spans } = historyWith(hit(15), hit(35), hit(55), hit(65, { holdMs: 10 }), hit(85));
  const calls = hitCalls(FINDING, [...clients.slice(-1)], clientsByKey, spans.hits);
  expect(calls.map(({ operation, hits }) => [operation.invoke.index, hits.length])).toEqual([
    [2, 1],
    [8, 1],
    [6, 1],
  ]);
});

it("names a hit at the call's own node first, and does not claim that it belonged to the call", () => {
  const reply = hit(16, { to: 'n1', isReply: true, label: 'COMMIT' });
  expect(hitsText(FINDING, historyWith(hit(15), reply))).toBe(
    'While append 1 (#2) was open, a reply from n2 to n1 (COMMIT) was cut, and 1 other was cut or held too. ' +
      'They may have belonged to other calls.',
  );
});

it('has no sentence if only operations that the proof does not involve were open', () => {
  expect(hitsText(FINDING, historyWith(hit(35), hit(55), hit(85)))).toBeUndefined();
});

it('lists only the transactions that the proof shows, since they have no key in common with it', () => {
  const transactions = [
    ...call(10, { f: 'txn', value: [['append', 'a', 1]] }),
    ...call(30, { f: 'txn', value: [['append', 'b', 2]] }),
    ...call(50, { f: 'txn', value: [['r', 'a', null]] }, { value: [['r', 'a', [1, 1]]] }),
  ];
  const { clients, clientsByKey, spans } = historyOf(transactions, [hit(15), hit(35)]);
  const finding = { kind: 'duplicate', message: 'twice', ops: [6, 7] };
  const calls = hitCalls(finding, [...clients.slice(-1)], clientsByKey, spans.hits);
  expect(calls.map(({ operation }) => operation.invoke.value)).toEqual([[['append', 'a', 1]]]);
});
