import { describe, expect, it } from 'vitest';
import { OWN_NODES } from '../../../src/control/ownership.js';
import { USUAL_TRAITS } from '../../../src/history/harm.js';
import { History } from '../../../src/history/history.js';
import { EXIT } from '../../../src/errors.js';
import { VIOLATED } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import { judgeRun } from '../../../tests/support/implied-target.js';
import { answerOf } from '../../report/answer.js';
import type { StoredPlan, StoredResults } from '../../store/schema.js';
import { exitCodeOf } from './judge.js';

const PLAN: StoredPlan = {
  format: 1,
  seed: 1,
  suite: 's',
  system: 'paxos',
  systemOptions: {},
  bugs: [],
  cluster: 'local',
  ownership: OWN_NODES,
  nodes: 1,
  workload: 'register',
  nemeses: [],
  nemesisTraits: USUAL_TRAITS,
  timeMs: 1000,
  concurrency: 1,
  rate: 10,
  callTimeoutMs: 1000,
  livenessBoundMs: 1000,
  keepData: false,
  command: '',
};

/** Checks a history that writes and reads a register. With `failFast`, the runner then notes a violation. */
async function judged(
  seen: number,
  over: Partial<StoredPlan> = {},
  faults: readonly Omit<Op, 'index' | 'time'>[] = [],
): Promise<StoredResults> {
  const client = { process: 0, key: 'k' };
  const events: readonly Omit<Op, 'index' | 'time'>[] = [
    { ...client, type: 'invoke', f: 'write', value: 1 },
    { ...client, type: 'ok', f: 'write', value: 1 },
    ...faults,
    { ...client, type: 'invoke', f: 'read', value: null },
    { ...client, type: 'ok', f: 'read', value: seen },
    ...(over.failFast === true ? [{ process: 'runner', type: 'info', f: VIOLATED, value: 'read 2' } as const] : []),
  ];
  const ops = events.map((op, index): Op => ({ ...op, index, time: index }));
  const outcome = { nodes: [], troubles: [], interrupted: false };
  return judgeRun(
    { ...PLAN, ...over },
    History.from(ops),
    { runId: 'r', ...outcome, durationMs: 1 },
    { timeLimitMs: 60_000, memoryLimitBytes: 2 ** 28 },
  );
}

describe('a system that need not make progress', () => {
  it('is not checked for liveness', async () => {
    expect((await judged(1)).checkers.map(({ name }) => name)).toContain('liveness');
    const { checkers } = await judged(1, { progress: false });
    expect(checkers.map(({ name }) => name)).not.toContain('liveness');
    expect(checkers.some(({ judges }) => judges === 'safety')).toBe(true);
  });
});

describe('the headline of a valid run', () => {
  it('says how many faults took effect, if there were any', async () => {
    const value = { kind: 'one', targets: ['n1'], effect: { observed: true, evidence: 'it stood still' } };
    const pause = ['start', 'stop'].flatMap((f) =>
      (['invoke', 'info'] as const).map((type) => ({ process: 'nemesis/pause', type, f, value })),
    );
    expect((await judged(1, { progress: false })).headline).toBe(
      'No stale or lost data in 2 operations without faults.',
    );
    expect((await judged(1, { progress: false }, pause)).headline).toMatch(/ 2 operations under 1 fault\.$/);
  });

  it('comes with the number of acknowledged writes, and the application that was not started', async () => {
    const deployed = { name: 'shop', deployment: {}, instances: [], spared: [], unstartedUsers: ['api', 'worker'] };
    const results = await judged(1, { progress: false, deployed });
    expect(answerOf(results).extent).toEqual([
      'application not started or tested: api and worker (see faultline init app)',
      '2 operations ok',
      '1 write acknowledged',
    ]);
  });

  it.each(['sequential', 'cache'])('does not deny stale data if %s consistency is promised', async (promise) => {
    const { headline } = await judged(1, { progress: false, promise });
    expect(headline).toContain(`No violation of ${promise} consistency in `);
  });
});

describe('a run that ended early', () => {
  it('is invalid if the final check agrees', async () => {
    const results = await judged(2, { failFast: true });
    expect(results).toMatchObject({ verdict: 'invalid', kind: 'safety', shortenedToMs: 0, troubles: [] });
    expect(exitCodeOf(results)).toBe(EXIT.invalid);
  });

  it('is unknown if the final check finds nothing', async () => {
    const results = await judged(1, { failFast: true, progress: false });
    expect(results.troubles).toEqual([expect.stringContaining('a violation that this check does not confirm')]);
    expect(exitCodeOf(results)).toBe(EXIT.unknown);
  });
});
