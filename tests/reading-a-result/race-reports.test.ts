import { describe, expect, it } from 'vitest';
import { AnalyzedHistory } from '../../runner/analysis/analyzed-history.js';
import { doctorText } from '../../commands/cli/doctor-text.js';
import { ok } from '../../commands/doctor/finding.js';
import { racesFinding } from '../../commands/doctor/races.js';
import { systems } from '../../runner/registry/built-ins.js';
import { summaryText } from '../../runner/report/console/summary.js';
import { faultsAt, faultsDuring } from '../../runner/report/html/circumstances.js';
import { roundsPointer, roundsSection } from '../../runner/report/html/rounds.js';
import { stateUnder } from '../../runner/analysis/spans.js';
import { LogExcuses } from '../../runner/run/judge/log-excuses.js';
import { lookUp } from '../../runner/shared/suggest.js';
import type { PlayedRounds, Round } from '../../runner/store/rounds.js';
import type { StoredPlan, StoredResults } from '../../runner/store/schema.js';
import { lossesOf } from '../../checkers/lost/losses.js';
import type { HostReport, Support } from '../../src/control/host-report.js';
import { isRecord } from '../../src/history/is-record.js';
import { raceIn, type RaceRecord, type RaceScene } from '../../src/history/race.js';
import { faultsOf, History, type Op, type Operation } from '../../src/internal.js';
import { judgeRun, planRun, runInMemory, subjectOf } from '../support/implied-target.js';

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const planned = planRun({ cluster: 'sim', schedule: ['unheard-winner'], nodes: 5, time: 8000, rate: 20 }, 1, 0);
// The probe and one race.
const plan: StoredPlan = {
  ...planned,
  rounds: planned.rounds?.slice(0, 2).map((round, i) => ({ ...round, calm: i === 0 ? round.calm : 100 })) ?? [],
};
const { ops, results } = await runInMemory(plan, new AbortController().signal);
const race = ops.flatMap(({ value }) => raceIn(value) ?? [])[0] as RaceRecord;
const spans = AnalyzedHistory.from(ops, plan.nemesisTraits).spans;
const circumstances = { spans, nodes: NODES };
const restart = race.scenes.find(({ text }) => text.includes('restarted')) as RaceScene;
const finale = race.scenes.at(-1) as RaceScene;

const judged = (events: readonly Op[], changes: Partial<StoredPlan> = {}): Promise<StoredResults> =>
  judgeRun({ ...plan, ...changes }, History.from(events), {
    runId: 'sim',
    durationMs: 0,
    nodes: [],
    troubles: [],
    interrupted: false,
  });
const printed = (of: StoredResults): string => summaryText(of, [], { columns: 100, color: false }).replace(/\s+/g, ' ');

function operationAt(time: number, node: string): Operation {
  const invoke: Op = { index: 0, time, process: 0, type: 'invoke', f: 'add', value: 1, node };
  return { invoke, completion: { ...invoke, index: 1, type: 'ok' } };
}

describe('a steered round', () => {
  it('is described scene by scene, and counted', () => {
    expect(race.scenes.length).toBeGreaterThan(5);
    const text = results.rounds?.list[1]?.text.toLowerCase();
    expect(text).toContain(race.scenes.map((scene) => `${scene.text}.`).join(' '));
    expect(text).toContain(results.faults[1]?.story?.toLowerCase());
    expect(results.rounds?.races).toEqual({ rounds: 1, steered: 1, elections: 2, won: 2 });
    expect(printed(results)).toMatch(
      /races Messages were held back to steer leader elections. That worked in 1 of 1 round. ✓ VALID/,
    );
    expect(results.rounds?.summary).toContain('The intended candidate won 2 of 2 steered elections.');
  });

  it('shows the nodes that were down, and does not call those cut off that hear the winner', () => {
    const states = (scene: RaceScene, nodes: readonly string[]) =>
      spans.faults
        .filter(({ from }) => from === scene.timeNs)
        .flatMap((span) => nodes.map((node) => stateUnder(span, node, NODES)));
    expect(states(restart, restart.down ?? [])).toEqual(['killed', 'killed', 'killed']);
    expect(states(finale, race.roles['voters'] ?? [])).toEqual(['partly cut', 'partly cut']);
  });

  it('is drawn with the wrong answer in its scene, also in a run without rounds', () => {
    const symptom = { what: 'wrong answer', time: finale.timeNs + 1 } as const;
    for (const rounds of [results.rounds, undefined]) {
      const rows = roundsPointer(rounds, symptom, circumstances)?.text.split('<li ').slice(1) ?? [];
      expect(rows.findIndex((row) => row.includes('✗ wrong answer'))).toBe(race.scenes.length - 1);
      expect(rows[race.scenes.indexOf(restart)]?.match(/class="down"/g)).toHaveLength(3);
    }
    expect(roundsPointer(results.rounds, { ...symptom, time: 1.5e9 }, circumstances)?.text).not.toContain('<figure');
  });

  it('is folded and unnamed at the top of the report, unless the finding is about elections', () => {
    const pointer = (what: 'wrong answer' | 'second claim') =>
      roundsPointer(results.rounds, { what, time: finale.timeNs + 1 }, circumstances)?.text;
    expect(pointer('wrong answer')).toContain('<details>');
    expect(pointer('wrong answer')).not.toContain('unheard-winner');
    expect(pointer('second claim')).not.toContain('<details>');
  });

  it('is printed if a failure has been shrunk to it', () => {
    expect(printed({ ...results, verdict: 'invalid' })).toContain(`unheard-winner: ${results.faults[1]?.story}`);
  });

  it('explains an operation and a lost write by their scene', () => {
    const add = operationAt(finale.timeNs + 1, race.roles['voters']?.[0] ?? '');
    expect(faultsAt(add, circumstances).map(({ words }) => words)).toContain(`steered election: ${finale.text}`);
    const earlier = operationAt(restart.timeNs, 'n1');
    expect(faultsDuring([earlier, add], add, circumstances)[0]?.note.scene).toBe(finale);
    const history = History.from(ops);
    const lost = { add, read: add, key: undefined, wasRead: false };
    expect(lossesOf([lost], faultsOf(history, plan.nemesisTraits).faults, history)[0]?.fault?.from).toBe(finale.timeNs);
  });

  it('excuses the repair of a torn write only at the nodes that it killed', () => {
    const excuses = new LogExcuses(plan, AnalyzedHistory.from(ops, plan.nemesisTraits));
    const excused = NODES.filter(
      (node) => excuses.excuseFor(node, 'discarded a torn record', restart.timeNs + 1) === 'repair',
    );
    expect(excused).toEqual(restart.down?.toSorted());
  });

  it('has no story if the run ended before it was recorded', async () => {
    const stop = ops.findIndex(({ process, f }) => process === 'nemesis/race' && f === 'stop');
    const { verdict, rounds } = await judged(ops.slice(0, stop));
    expect([verdict, rounds?.races?.steered]).toEqual(['unknown', 0]);
    expect(rounds?.list[1]?.text).toContain('interrupted');
  });
});

describe('a round that could not be steered', () => {
  const failed = { race: { ...race, failure: 'n2 was not elected' }, effect: { observed: false, evidence: '' } };
  const failing = (events: readonly Op[]): readonly Op[] =>
    events.map((op) => (raceIn(op.value) ? { ...op, value: { ...(op.value as object), ...failed } } : op));
  const unsteered = failing(ops);

  it('says why, and is no fault and no failover', async () => {
    const { rounds, failoverEvidence } = await judged(unsteered);
    expect(rounds?.list[1]?.text).toMatch(/^Not steered, so it does not count: n2 was not elected\./);
    expect([results.rounds?.failovers, results.failoverEvidence]).toEqual([2, '2 failovers']);
    expect([rounds?.failovers, failoverEvidence]).toEqual([1, '1 failover']);
  });

  it('is no pass if the run had only races', async () => {
    expect(printed(await judged(unsteered))).toMatch(/UNKNOWN No election could be steered.*n2 was not elected/);
  });

  it('is only mentioned among other rounds, however often it happens', async () => {
    const [probe, steered] = (planned.rounds ?? []).map(({ family: _, ...round }) => round) as [Round, Round];
    // A second probe stands for the other rounds.
    const rounds = [probe, probe, steered, { ...steered }, { ...steered, calm: 100 }];
    const run = await runInMemory({ ...plan, rounds, timeMs: 18_000 }, new AbortController().signal);
    const again = await judged(failing(run.ops), { rounds: [...rounds, { ...probe, sequence: 'depose' }] });
    expect(again.rounds?.races?.rounds).toBeGreaterThanOrEqual(3);
    expect(printed(again)).toMatch(/✓ VALID.*Not tested: .*race/);
    expect(printed(again)).not.toContain('warning');
  });
});

describe('a setup that does not allow steering', () => {
  const paxos = lookUp('system', 'paxos', systems);
  const hostWith = (links: Support): HostReport => ({
    provider: 'x',
    facts: [],
    capabilities: new Map([['links', links]]),
  });
  const able = hostWith({ ok: true, by: 'relays', holds: true });
  const unable = hostWith({ ok: true, by: 'rules', holds: { why: 'no queue', remedy: 'Load one.' } });

  it('gets the reason on the console, and the remedy in the report', async () => {
    const noted = await judged(ops, { racesNote: 'nothing is held without queues: iptables is missing. Load one.' });
    expect(printed(noted)).toContain('Races in elections were not tested, because iptables is missing. To try');
    expect(roundsSection(noted.rounds as PlayedRounds, undefined, circumstances).text).toContain('missing. Load one.');
  });

  it('is named by doctor', () => {
    expect(doctorText([able], paxos, 200, false)).toContain('steered elections: available');
    expect(doctorText([unable], paxos, 200, false)).toContain('steered elections: not available: no queue. Load one.');
    const leader = ok('leader', '');
    const detail = (host: HostReport, finding = leader) =>
      racesFinding(subjectOf(paxos), { nodes: 3 }, host, [finding])?.detail;
    expect(detail(able, { ...leader, term: '2' })).toBe('Elections can be steered.');
    expect(detail(able)).toContain('need a term');
    expect(detail(unable)).toContain('no queue. Load one.');
  });
});

it('does not take the fault of a plug-in named race for a steered election', async () => {
  const asPlugIn = ops.map((op) =>
    op.process === 'nemesis/race' && isRecord(op.value)
      ? { ...op, value: { ...op.value, kind: 'mine', race: undefined } }
      : op,
  );
  const { rounds, faults } = await judged(asPlugIn);
  expect([rounds?.races, faults.filter(({ story }) => story !== undefined)]).toEqual([undefined, []]);
});
