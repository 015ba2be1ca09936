// Simulated runs in which a round misses what it is for.
import { expect, it } from 'vitest';
import { coverageOf } from '../../runner/report/coverage.js';
import { untestedText } from '../../runner/report/rounds.js';
import type { RunParts } from '../../runner/run/record/provision.js';
import { recordRun } from '../../runner/run/record/record.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { roundEndNote } from '../../src/history/notes.js';
import { History, type Nemesis, type Op, type System } from '../../src/internal.js';
import { judgeRun, partsOf, planRun } from '../support/implied-target.js';

/** Plays the probe and one owed round of a sequence. */
async function play(sequence: string, change: (parts: RunParts) => Partial<RunParts> = () => ({})) {
  const whole = planRun({ cluster: 'sim', schedule: [sequence], time: 60_000, rate: 100 }, 1, 0);
  const plan: StoredPlan = { ...whole, rounds: whole.rounds?.filter(({ owed }) => owed) ?? [], playsOnce: true };
  const parts = partsOf(plan);
  const ops: Op[] = [];
  const sinks = { runId: 'sim', runDir: '/run', event: (op: Op) => ops.push(op) };
  const outcome = await recordRun(plan, { ...parts, ...change(parts) }, sinks, new AbortController().signal);
  const results = await judgeRun(plan, History.from(ops), { ...outcome, runId: 'sim', durationMs: 0 });
  const ends = ops.flatMap((op) => roundEndNote(op) ?? []).slice(1);
  return { plan, results, ends, note: results.rounds && untestedText(results.rounds) };
}

/** Lets the first skews arrive three seconds late. */
const delayingSkews = (count: number) => (parts: RunParts) => {
  const delayed = (nemesis: Nemesis): Nemesis => ({
    ...nemesis,
    create(run) {
      const running = nemesis.create(run);
      const invoke = running.invoke.bind(running);
      running.invoke = async (call, signal) => {
        if (call.f === 'start' && count-- > 0) await run.clock.sleep(3000);
        return invoke(call, signal);
      };
      return running;
    },
  });
  return { nemeses: parts.nemeses.map((nemesis) => (nemesis.name === 'clock' ? delayed(nemesis) : nemesis)) };
};

const withSystem = (change: object) => (parts: RunParts) => ({ system: { ...parts.system, ...change } as System });

it('plays a round again if its skew came late, and keeps the cut in force for it meanwhile', async () => {
  const { results, ends, note } = await play('depose', delayingSkews(1));
  expect(ends.map(({ missed }) => missed)).toEqual([['overlap'], undefined]);
  const [skew, ...later] = results.faults.filter(({ nemesis }) => nemesis === 'clock');
  const cut = results.faults.filter(({ nemesis }) => nemesis === 'partition')[1];
  expect(skew?.fromMs).toBeLessThan(cut?.toMs ?? 0);
  expect([skew?.uncounted, later[0]?.uncounted]).toEqual([expect.stringContaining('too late'), undefined]);
  expect(note).toBeUndefined();
});

it('does not call clock skews tested if all of them came late', async () => {
  const { plan, results, ends, note } = await play('depose', delayingSkews(Infinity));
  expect(ends).toHaveLength(3);
  expect(note).toContain('The sequence depose did not count, because a fault came too late');
  const { tested, untested } = coverageOf(plan, results);
  expect(tested.map(({ what }) => what)).not.toContain('wrong clocks');
  expect(untested.map(({ what }) => what)).toEqual(expect.arrayContaining(['wrong clocks', 'the sequence depose']));
});

it.each([
  [100, undefined],
  [100_000, ['snapshot']],
  [undefined, ['known-log-limit']],
])('judges a snapshot round in a system that compacts after %s writes to have missed %j', async (writes, missed) => {
  const { ends } = await play('catch-up', withSystem({ compactsAfter: writes, compact: undefined }));
  expect(ends.map((end) => end.missed)).toEqual([missed]);
});

it('sees the other nodes take over during the longest pause', async () => {
  expect((await play('longest-pause')).ends).toMatchObject([{ reached: ['lease'] }]);
});
