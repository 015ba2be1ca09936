import type { Op } from '../../../src/history/op.js';
import { NS_PER_MS, NS_PER_S } from '../../../src/time/clock.js';
import type { RecordedRun } from './render-html.js';
import { syntheticRun } from './synthetic-run.js';

type Event = Omit<Op, 'index'>;

const ZERO_MS = Date.parse('2026-01-02T03:00:00.000Z');

/**
 * A run of 40 s in which n1 is cut off at 10 s, n2 is promoted at 15 s, and n1 answers a stale read at 20 s before it
 * steps down at 22 s. n3 gives no answer from 12 s to 18 s. Each node logs ten lines a second. `name` is what the
 * system calls a leader, and is also in the line of the promotion.
 */
export function twoLeaders(name = 'primary'): RecordedRun {
  const base = syntheticRun({ seed: 1, operations: 0, verdict: 'invalid' });
  const events = [
    note(0, 'phase', 'load', 'runner'),
    note(0.2, 'leader', { node: 'n1', term: '1' }),
    role(0.2, 'n1', { leads: true, role: name, term: '1' }),
    ...['n2', 'n3'].map((node) => role(0.2, node, { leads: false, role: 'replica', term: '1' })),
    ...cut(10, 'start'),
    role(12.2, 'n3', {}),
    role(15.1, 'n2', { leads: true, role: name, term: '2' }),
    note(15.1, 'leader', { node: 'n2', term: '2' }),
    role(18, 'n3', { leads: false, role: 'replica', term: '2' }),
    ...call(19, 'n2', 'write', 22),
    ...call(20, 'n1', 'read', null),
    ...cut(21, 'stop'),
    role(22, 'n1', { leads: false, role: 'replica', term: '2' }),
    note(40, 'phase', 'done', 'runner'),
  ];
  const ops = events.map((event, index) => ({ ...event, index }));
  const proof = ops.filter(({ key }) => key !== undefined).map(({ index }) => index);
  const anomalies = [{ kind: 'stale-read', message: 'n1 returned null for k1.', ops: proof }];
  const checkers = [{ name: 'custom', judges: 'safety' as const, valid: false, summary: 'wrong', anomalies }];
  const logs = ['n1', 'n2', 'n3'].map((node) => ({ source: node, node, lines: logOf(node, name), omitted: 0 }));
  return { ...base, ops, logs, results: { ...base.results, checkers, zeroWallMs: ZERO_MS } };
}

function note(second: number, f: string, value: unknown, process = 'monitor'): Event {
  return { time: second * NS_PER_S, process, type: 'info', f, value };
}

function role(second: number, node: string, fields: object): Event {
  return note(second, 'roles', [{ node, after: (second - 0.2) * NS_PER_S, seen: second * NS_PER_S, ...fields }]);
}

function cut(second: number, f: string): readonly Event[] {
  const value = { kind: 'one-node', targets: ['n1'], grudge: { n1: ['n2', 'n3', 'n4', 'n5'] } };
  const event = note(second, f, value, 'nemesis/partition');
  return [{ ...event, type: 'invoke' }, event];
}

function call(second: number, node: string, f: string, value: unknown): readonly Event[] {
  const common = { process: second, f, key: 'k1', node, value };
  const time = second * NS_PER_S;
  return [
    { ...common, type: 'invoke', time },
    { ...common, type: 'ok', time: time + 5 * NS_PER_MS },
  ];
}

function logOf(node: string, name: string): readonly string[] {
  return Array.from({ length: 400 }, (_, tenth) => {
    const text = node === 'n2' && tenth === 150 ? `promoted to ${name}` : `tick ${tenth}`;
    return `${new Date(ZERO_MS + tenth * 100).toISOString()} ${text}`;
  });
}
