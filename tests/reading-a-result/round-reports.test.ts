import { describe, expect, it } from 'vitest';
import { History } from '../../src/history/history.js';
import { AnalyzedHistory } from '../../runner/analysis/analyzed-history.js';
import { Progress } from '../../runner/report/console/progress.js';
import { summaryText } from '../../runner/report/console/summary.js';
import { roundsPointer, roundsSection } from '../../runner/report/html/rounds.js';
import { faultPhrase } from '../../runner/run/judge/fault-phrase.js';
import type { Coverage } from '../../runner/run/judge/figures.js';
import { playedRounds } from '../../runner/run/judge/rounds.js';
import { nemeses } from '../../runner/registry/built-ins.js';
import { scriptOf } from '../../runner/run/record/script.js';
import { fewerRounds } from '../../commands/search/shrink/rounds.js';
import type { PlayedRounds, Round } from '../../runner/store/rounds.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { harmByName } from '../../src/history/harm.js';
import { isClientOp, type Op, type RecordedFault } from '../../src/internal.js';
import { judgeRun, planRun, runInMemory, targetOf } from '../support/implied-target.js';

const CUT = { fault: 'partition/one-node', at: 'leader', to: { after: 'replaced', plus: 1 } } as const;
const KILL = { fault: 'kill/one', at: 'follower', from: { after: 'ended', step: 0 }, to: { plus: 0.5 } } as const;
const rounds: Round[] = [
  { sequence: 'probe', steps: [CUT], calm: 0.2 },
  { sequence: 'depose', steps: [CUT, KILL], calm: 100 },
];
const plan: StoredPlan = {
  ...planRun({ cluster: 'sim', schedule: ['depose'], nodes: 3, time: 8000, rate: 50 }, 1, 0),
  nemeses: ['partition', 'kill', 'clock'],
  rounds,
};
const { signal } = new AbortController();
const { ops, results } = await runInMemory(plan, signal);

async function summaryOf(events: readonly Op[], changes: Partial<StoredPlan> = {}): Promise<string> {
  const facts = { runId: 'sim', durationMs: 0, nodes: [], troubles: [], interrupted: false };
  return summaryText(await judgeRun({ ...plan, ...changes }, History.from(events), facts), [], {
    columns: 100,
    color: false,
  });
}

function changed(matches: (op: Op) => boolean, fields: object, events = ops): readonly Op[] {
  return events.map((op) => (matches(op) ? { ...op, value: { ...(op.value as object), ...fields } } : op));
}

const withoutEffect = (nemesis: RegExp): readonly Op[] =>
  changed((op) => op.f === 'stop' && nemesis.test(String(op.process)), { effect: { observed: false, evidence: '' } });

describe('the report of a run with rounds', () => {
  it('tells each round', () => {
    expect(results.rounds?.list[1]?.text).toMatch(
      /^Leader (n\d) cut off for .* s; n\d led after .*; writes acknowledged: 0 of \d+ at \1, .*Then n\d killed/,
    );
  });

  it.each<[string, (op: Op) => Partial<Op>]>([
    ['transactions', ({ f }) => ({ f: 'txn', value: [[f === 'read' ? 'r' : 'append', 'x', 1]] })],
    ['proposals', ({ f }) => (f === 'read' ? {} : { f: 'propose' })],
    ["a plug-in's operations", ({ f }) => (f === 'read' ? { f: 'balance', readOnly: true } : { f: 'transfer' })],
  ])('counts the writes among %s', (_, rename) => {
    const renamed = ops.map((op) => (isClientOp(op) ? { ...op, ...rename(op) } : op));
    const history = AnalyzedHistory.from(renamed, plan.nemesisTraits);
    expect(playedRounds(plan, targetOf(plan).test, history, { unreached: [] } as unknown as Coverage)?.list).toEqual(
      results.rounds?.list,
    );
  });

  it('marks the round of the wrong answer', () => {
    const played = results.rounds as PlayedRounds;
    const symptom = { what: 'wrong answer', time: 7e9 } as const;
    const run = { spans: AnalyzedHistory.from(ops).spans, nodes: [] };
    expect(roundsSection(played, symptom, run).text).toMatch(/^[^✗]*id="round-2".*✗ wrong answer at 7.0 s/s);
    expect(roundsPointer(played, symptom, run)?.text).toContain('href="#round-2"');
    expect(roundsPointer(played, { ...symptom, time: 0 }, run)?.text).toContain('before the first round');
  });

  it('has words for every built-in fault', () => {
    for (const [nemesis, { kinds }] of Object.entries(nemeses))
      for (const kind of Object.keys(kinds)) {
        const targets = nemesis === 'abandon' ? [] : ['n1'];
        const fault: Partial<RecordedFault> = { nemesis, kind, targets, harm: harmByName(nemesis), details: {} };
        expect(faultPhrase(fault as RecordedFault, { leader: 'n1', nodes: 5 }, '')).toMatch(/^[A-Z][^/@]+$/);
      }
  });

  it('states what was not reached without a warning', async () => {
    const text = await summaryOf(withoutEffect(/kill/));
    expect(text).toMatch(/2 of 2 rounds of faults caused.*✓ VALID.*Not tested: kill and clock faults\./s);
    expect(text).not.toContain('warning');
  });

  it('is no pass if nothing took effect, or a named nemesis never acted', async () => {
    expect(await summaryOf(withoutEffect(/./))).toContain('UNKNOWN');
    expect(await summaryOf(ops, { namesNemeses: true })).toMatch(/UNKNOWN +No clock fault/);
  });

  it('does not mention leaders if the system has none', async () => {
    const notes = changed(({ f }) => /^(round|leader)/.test(f), { leader: null, node: null, elections: [] });
    expect(await summaryOf(notes)).toMatch(
      /^\s+rounds +The run had 2 rounds of faults in .*VALID.*; no failover was seen/s,
    );
    expect(await summaryOf(notes)).not.toMatch(/leader|elections|warning/);
  });

  it('corrects the expected length of the load', () => {
    let text = '';
    const screen = { write: (more: string) => void (text += more), terminal: true, columns: () => 80, color: false };
    const progress = new Progress({ ...screen, totalMs: 60_000, isOpenEnded: true });
    progress.phase('load');
    for (const op of changed(({ f }) => f === 'round', { loadMs: 40_000 })) progress.event(op);
    progress.phase('load');
    progress.end();
    expect(text).toMatch(/of about 60 s.*of about 40 s/s);
  });
});

describe('shrinking a run with rounds', () => {
  it('drops rounds and steps, and keeps the aim of the rest', async () => {
    const fewer = await fewerRounds(plan, History.from(ops), async (plans) =>
      plans.findIndex((each) => each.nemeses.includes('kill')),
    );
    expect(fewer?.rounds?.map(({ steps }) => steps)).toEqual([[{ ...KILL, from: { plus: 0 } }]]);
    expect(fewer).toMatchObject({ nemeses: ['kill'], faultLengthMs: results.rounds?.unitMs });
  });

  it('starts from a script that takes the same course', async () => {
    const again = await runInMemory({ ...plan, rounds: [], script: scriptOf(plan, ops) }, signal);
    const load = (events: readonly Op[]) =>
      events
        .filter((op) => isClientOp(op) && op.time < 7e9)
        .map(({ time, process, type }) => `${time} ${process} ${type}`);
    expect(load(again.ops).sort()).toEqual(load(ops).sort());
  });
});
