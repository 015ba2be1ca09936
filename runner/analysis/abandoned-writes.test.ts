import { expect, it } from 'vitest';
import { lossesOf } from '../../checkers/lost/losses.js';
import { disappearanceOf } from '../../src/history/abandoned-damage.js';
import { faultsOf, History, type Op, type Operation } from '../../src/internal.js';
import { judgeRun } from '../../tests/support/implied-target.js';
import { findingsOf } from '../report/html/finding.js';
import { renderHtml } from '../report/testing/render-html.js';
import { syntheticRun } from '../report/testing/synthetic-run.js';
import { AnalyzedHistory } from './analyzed-history.js';

type Event = Omit<Op, 'index'>;

const SAMPLE = syntheticRun({ seed: 1, operations: 10 });
const PLAN = { ...SAMPLE.plan, nemeses: ['partition', 'abandon'] };
const NODES = ['n1', 'n2'].map((name) => ({ name, unexpectedExits: [] }));
const FACTS = { runId: 'r', nodes: NODES, troubles: [], interrupted: false, durationMs: 1, zeroWallMs: 0 };
const SEEN = { observed: true, evidence: 'seen' };

let processes = 0;

/** A call that begins at second `s` and takes 10 ms. */
function call(s: number, node: string, f: string, value: unknown, end: Partial<Event> = {}): Event[] {
  const common = { process: processes++, f, key: 'k', node, value };
  return [
    { ...common, time: s * 1e9, type: 'invoke', ...(f === 'read' && { value: null }) },
    { ...common, time: s * 1e9 + 1e7, type: 'ok', ...end },
  ];
}

function abandoned(s: number, value: number, key = 'k'): Event[] {
  const events = call(s, 'n2', 'write', value, { type: 'info', error: { code: 'abandoned' } });
  return events.map((event) => ({ ...event, key }));
}

function fault(nemesis: string, from: number, to: number): Event[] {
  const process = `nemesis/${nemesis}`;
  const value = nemesis === 'abandon' ? { kind: 'writes', targets: [] } : { kind: 'one-node', targets: ['n1'] };
  return [
    { process, time: from * 1e9, type: 'invoke', f: 'start', value },
    { process, time: from * 1e9, type: 'info', f: 'start', value },
    { process, time: to * 1e9, type: 'invoke', f: 'stop', value: null },
    { process, time: to * 1e9, type: 'info', f: 'stop', value: { ...value, effect: SEEN, healed: SEEN } },
  ];
}

function historyOf(...events: Event[][]): Op[] {
  const sorted = events.flat().sort((a, b) => a.time - b.time);
  return sorted.map((event, index) => ({ ...event, index }));
}

/** The write of 1 is acknowledged during a partition, and is gone at both nodes after 12 s. */
const BEGINNING = [fault('partition', 1, 3), call(2, 'n1', 'write', 1), fault('abandon', 9, 11)];
const GONE = [call(12, 'n1', 'read', null), call(13, 'n2', 'read', null)];
const GOOD = call(8, 'n2', 'read', 1);

it('blames the abandoned write, and not the partition under which the lost one was acknowledged', async () => {
  const ops = historyOf(...BEGINNING, GOOD, abandoned(10, 2), ...GONE);
  const results = await judgeRun(PLAN, History.from(ops), FACTS);
  expect(results.cause).toBe(
    'A client abandoned a write to k: write 2 at n2 (#10). ' +
      'No other fault was in force between the last good answer (#6) and the first wrong one (#14).',
  );
  expect(results.advice).toContain('--nemesis abandon');
  const page = renderHtml({ ...SAMPLE, plan: PLAN, ops, results });
  const proof = /<figure class="lanes proof.*?<\/figure>/s.exec(page)?.[0];
  expect(proof).toMatch(/write 2<\/code> <span class="mark unknown">abandoned.*at the time: abandon writes/s);
  expect(proof).not.toContain('partition');
});

it('marks a lost write that is shown only because the damage was done after it', async () => {
  const damage = [fault('abandon', 4, 6), abandoned(5, 2), call(7, 'n1', 'read', null)];
  const ops = historyOf(call(2, 'n1', 'write', 1), ...damage, GOOD, ...GONE);
  const judged = await judgeRun(PLAN, History.from(ops), FACTS);
  const [seen = 0, missed = 0] = [8e9, 12e9].map((begin) => ops.findIndex(({ time }) => time === begin));
  const stale = { kind: 'stale-read', message: 'a stale read', ops: [seen, missed], culprit: missed };
  const results = { ...judged, checkers: judged.checkers.slice(0, 1).map((one) => ({ ...one, anomalies: [stale] })) };
  const finding = findingsOf(results, AnalyzedHistory.from(ops), {}).get(stale);
  expect(finding?.lost?.invoke.index).toBe(0);
  expect(finding?.operations[0]).toBe(finding?.lost);
});

it('blames a write that was abandoned just before the last good answer', async () => {
  const ops = historyOf(...BEGINNING, abandoned(10, 2), call(10.1, 'n1', 'read', 1), ...GONE);
  expect((await judgeRun(PLAN, History.from(ops), FACTS)).cause).toContain('abandoned a write to k');
});

it.each<[string, Event[][]]>([
  ['nothing shows that the write survived the partition', GONE],
  ['another fault had only just ended', [fault('partition', 7, 7.5), GOOD, ...GONE]],
  ['another fault came after the last good answer', [GOOD, fault('partition', 11.2, 11.5), ...GONE]],
  ['the only wrong node may have lagged since the partition', [GOOD, call(12, 'n1', 'read', null)]],
])('only mentions the abandoned write if %s', async (_, events) => {
  const { cause = '', calls } = await judgeRun(
    PLAN,
    History.from(historyOf(...BEGINNING, abandoned(10, 2), ...events)),
    FACTS,
  );
  expect(cause).not.toContain('abandon');
  expect(calls).toMatch(/^A client abandoned a write to k: write 2 at n2 \(#\d+\)\.$/);
});

it.each<[string, Event[][]]>([
  ['is about another key', [abandoned(10, 2, 'other')]],
  ['came after the first wrong answer', [call(9.5, 'n1', 'read', null), abandoned(10, 2)]],
])('does not blame an abandoned write that %s', async (_, events) => {
  const { verdict, cause = '' } = await judgeRun(
    PLAN,
    History.from(historyOf(...BEGINNING, GOOD, ...events, ...GONE)),
    FACTS,
  );
  expect(verdict).toBe('invalid');
  expect(cause).not.toContain('abandon');
});

it('does not count the good answer of another node for a node that was wrong before it', () => {
  const ops = historyOf(...BEGINNING, call(5, 'n1', 'read', null), GOOD, abandoned(10, 2), ...GONE);
  const calls = History.from(ops).clientOperations();
  const at = (s: number) => calls.find(({ invoke }) => invoke.time === s * 1e9) as Operation;
  expect(disappearanceOf(at(2), at(12), calls)).toEqual({ good: at(2), bad: at(5), abandoned: [] });
});

it.each<[string, Event[][]]>([
  ['abandon', [GOOD, abandoned(10, 2)]],
  ['partition', [abandoned(10, 2)]],
  ['partition', [GOOD]],
])('lets the checker of losses blame %s (%#)', (nemesis, events) => {
  const history = History.from(historyOf(...BEGINNING, ...events, ...GONE));
  const calls = history.clientOperations();
  const lost = { add: calls[0] as Operation, read: calls.at(-1) as Operation, key: 'k', wasRead: false };
  expect(lossesOf([lost], faultsOf(history).faults, history)[0]?.fault?.nemesis).toBe(nemesis);
});
