import { expect, it } from 'vitest';
import { History } from '../../../../src/history/history.js';
import { planRun, runInMemory } from '../../../../tests/support/implied-target.js';
import type { Round } from '../../../../runner/store/rounds.js';
import type { StoredResults } from '../../../../runner/store/schema.js';
import { scriptRound, timedStep } from '../../../../runner/store/script.js';
import { endingAt, firstProof, headlineName, shows } from './finding.js';
import { scheduleOf } from './schedule.js';

const { signal } = new AbortController();
const rounds: Round[] = [
  { sequence: 'short', steps: [{ fault: 'kill/one', at: 'follower', to: { ms: 100 } }], calm: 0 },
  { sequence: 'long', steps: [{ fault: 'pause/one', at: 'follower', to: { ms: 22_000 } }], calm: 0 },
];
const drawn = planRun({ cluster: 'sim', schedule: ['depose'], nodes: 3, time: 6000, rate: 20 }, 1, 0);
const plan = { ...drawn, nemeses: ['kill', 'pause'], rounds };
const { ops, results } = await runInMemory(plan, signal);

function withCrashes(...crashes: readonly (readonly [quote: string, event: number])[]): StoredResults {
  const anomalies = crashes.map(([quote, event]) => ({ kind: 'crash', message: quote, quote, ops: [event] }));
  const checker = { name: 'crashes', judges: 'safety', valid: false, summary: '', anomalies } as const;
  return { ...results, verdict: 'invalid', kind: 'safety', checkers: [checker] };
}

it('plays a round once and to its end, although the original cut it short', async () => {
  const candidate = scheduleOf(plan, History.from(ops)).keeping([1]);
  expect(candidate.text).toBe('the round long (pause/one)');
  const again = await runInMemory({ ...candidate.plan, core: false }, signal);
  expect(again.results.faults.map(({ fromMs, toMs }) => Math.round(((toMs ?? 0) - fromMs) / 1000))).toEqual([22]);
  expect(scheduleOf(candidate.plan, History.from(again.ops)).keeping([0]).id).toBe(candidate.id);
});

it('keeps the whole load when it drops every fault', () => {
  const { timeMs, nemeses, playsOnce } = scheduleOf({ ...plan, playsOnce: true }, History.from(ops)).keeping([]).plan;
  expect([timeMs > plan.timeMs, nemeses, playsOnce]).toEqual([true, [], undefined]);
});

it('moves a timed fault to where the first one began', () => {
  const fault = (nemesis: string, atMs: number) => timedStep(nemesis, null, atMs, atMs + 500);
  const script = { round: scriptRound([fault('kill', 1000), fault('pause', 5000)]) };
  const smaller = scheduleOf({ ...plan, script }, History.from(ops)).keeping([1]).plan;
  expect(smaller).toMatchObject({ nemeses: ['pause'], script: { round: { steps: [fault('pause', 1000)] } } });
});

it('keeps to the line of a crash, whatever its node and numbers', () => {
  const original = withCrashes(['panic: n1 lacks entry 7', 50]);
  const name = headlineName(original);
  expect(endingAt(original, plan)).toMatchObject({ checksDuringLoad: true, finding: name });
  expect(shows(withCrashes(['panic: bad term', 10]), name)).toBe(false);
  const both = withCrashes(['panic: bad term', 10], ['panic: n3 lacks entry 9', 90], ['panic: n2 lacks entry 12', 60]);
  expect(shows(both, name)).toBe(true);
  expect(firstProof(both, History.from(ops), name).toNs).toBe(ops[60]?.time);
});
