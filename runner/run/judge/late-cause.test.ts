import { describe, expect, it } from 'vitest';
import { History } from '../../../src/history/history.js';
import { nemesis, phase, type Event } from '../../../checkers/testing/run-events.js';
import { judgeRun } from '../../../tests/support/implied-target.js';
import { syntheticRun } from '../../report/testing/synthetic-run.js';

const { plan } = syntheticRun({ seed: 1, operations: 10 });
const PLAN = { ...plan, nodes: 1, nemeses: ['connection'], progress: false, workload: 'log' };
const FACTS = { runId: 'r', nodes: [{ name: 'n1', unexpectedExits: [] }], troubles: [], interrupted: false };
const HELD = { timeNs: 1100e6, from: 'a client', to: 'n1', isReply: false, holdMs: 6000, label: 'EndTxn' };

/** A transaction that sends one record between two times in milliseconds. Its offset is its value. */
function transaction(from: number, to: number, type: 'ok' | 'fail', value: number, process = 0): readonly Event[] {
  const common = { process, f: 'txn', node: 'n1' };
  const error = type === 'fail' ? { error: { code: 'aborted' } } : {};
  return [
    { ...common, time: from * 1e6, type: 'invoke', value: [['send', 'p0', value]] },
    { ...common, time: to * 1e6, type, value: [['send', 'p0', [value, value]]], ...error },
  ];
}

/** The second transaction is aborted, and yet its record is read. */
function judged(hit: object, firstProcess = 0) {
  const value = { kind: 'held-request', targets: ['n1'] };
  const poll = { process: 2, f: 'poll', key: 'p0', node: 'n1' };
  const events: readonly Event[] = [
    ...[phase(0, 'load'), phase(9000, 'heal'), phase(9100, 'final'), phase(9900, 'done')],
    ...nemesis(900, 'start', value, 'connection'),
    ...nemesis(7500, 'stop', { ...value, hits: [hit] }, 'connection'),
    ...transaction(1000, 4200, 'ok', 0, firstProcess),
    ...transaction(7000, 7200, 'fail', 1),
    { ...poll, time: 8000e6, type: 'invoke', value: 1 },
    { ...poll, time: 8001e6, type: 'ok', value: [[1, 1]] },
  ];
  const history = History.from(events.toSorted((a, b) => a.time - b.time).map((event, index) => ({ ...event, index })));
  return judgeRun(PLAN, history, { ...FACTS, durationMs: 1 });
}

describe('the cause of a transaction with the wrong end', () => {
  it('is a commit that was held during an earlier transaction of its client', async () => {
    const { cause, advice } = await judged(HELD);
    expect(cause).toMatch(/\(EndTxn\) was held at 1\.10 s, during a transaction of process 0 .* arrived at 7\.10 s/);
    expect(advice).toContain('KAFKA-17754');
  });

  it.each([
    ['another sort of request', { ...HELD, label: 'Fetch' }, 0],
    ['a request that arrived before it began', { ...HELD, holdMs: 5000 }, 0],
    ['a request that its client cannot have sent', HELD, 1],
  ])('is not %s', async (_, hit, process) => {
    const { headline, advice } = await judged(hit, process);
    expect(headline).toContain('whose transaction was aborted');
    expect(advice).not.toContain('KAFKA-17754');
  });
});
