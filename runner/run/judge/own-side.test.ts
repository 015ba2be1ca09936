import { describe, expect, it } from 'vitest';
import { History } from '../../../src/history/history.js';
import type { Op } from '../../../src/history/op.js';
import type { CheckContext, Checker } from '../../../src/plugin/checker.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import { planRun } from '../../../tests/support/implied-target.js';
import { withOwnSideChecked } from './own-side.js';
import { replicasChecker } from './replicas.js';

const MACHINE = { plan: planRun({ cluster: 'sim' }, 1, 0), interrupted: false, wasBusyWithoutNodes: true } as const;
const example = { key: 'k1', copies: { n1: 1, n2: 2 } };
const DIFFERING = { nodes: ['n1', 'n2'], silent: [], agreeing: 0, differing: 1, waitedMs: 120_000, example };

const wrongAnswer: Checker = {
  ...replicasChecker,
  check: async () => ({ valid: false, summary: 'stale', anomalies: [{ kind: 'stale-read', message: '', ops: [] }] }),
};

async function judged(checker: Checker, { overloadedMs = 110_000, isStated = false }) {
  const notes = [
    ...(isStated ? [] : [{ process: 'runner', f: 'patience', value: { ms: 120_000 }, time: 0 }]),
    { process: 'runner', f: 'phase', value: 'final', time: 0 },
    { process: 'monitor', f: 'overload', value: { ms: overloadedMs, parallel: 1 }, time: 120 * NS_PER_S },
    { process: 'runner', f: 'replicas', value: DIFFERING, time: 120 * NS_PER_S },
  ];
  const history = History.from(notes.map((note, index): Op => ({ ...note, type: 'info', index })));
  const [fair] = withOwnSideChecked([checker], history, MACHINE);
  return await fair?.check(history, { livenessBoundMs: 120_000 } as CheckContext);
}

describe("replicas that still differ after faultline's own limit", () => {
  it('are no finding on a starved machine, and the advice names the setting', async () => {
    expect(await judged(replicasChecker, {})).toMatchObject({
      valid: 'unknown',
      anomalies: [],
      reason: { advice: expect.stringContaining('raise --liveness-bound') as string },
    });
  });

  it('are one if the machine had time to spare', async () => {
    expect((await judged(replicasChecker, { overloadedMs: 30_000 }))?.valid).toBe(false);
  });
});

it('holds replicas to a limit that was stated', async () => {
  expect((await judged(replicasChecker, { isStated: true }))?.valid).toBe(false);
});

it('never excuses a wrong answer', async () => {
  expect((await judged(wrongAnswer, {}))?.valid).toBe(false);
});

describe('a violation in a run whose client may hide the errors of its writes', () => {
  const call = (f: string) => ['invoke', 'ok'].map((type) => ({ process: 0, type, f, key: 'k', value: 1 }));
  const KILL = ['invoke', 'ok'].map((type) => ({ process: 'nemesis/kill', type, f: 'start', value: null }));
  const NOTE = { process: 'runner', type: 'info', f: 'unchecked-operations', value: ['write'] };

  /** The finding ends with the first read. */
  async function verdictOf(events: readonly object[], isOfAnswers = true) {
    const ops = [...events, NOTE].map((event, index) => ({ ...event, index, time: index }) as Op);
    const finding = { kind: 'stale-read', message: '', ops: [ops.findIndex(({ f }) => f === 'read')] };
    const checker: Checker = {
      ...wrongAnswer,
      check: async () => ({ valid: false, summary: '', anomalies: [finding] }),
    };
    const history = History.from(ops);
    const [fair] = withOwnSideChecked([checker], history, MACHINE, isOfAnswers ? [checker] : []);
    return (await fair?.check(history, {} as CheckContext))?.valid;
  }

  it('is withheld if a write has followed a fault', async () => {
    expect(await verdictOf([...KILL, ...call('write'), ...call('read')])).toBe('unknown');
  });

  it.each([
    ['the run has no fault', [...call('write'), ...call('read')]],
    ['it comes before the first fault', [...call('write'), ...call('read'), ...KILL, ...call('write')]],
    ['no write lies between the fault and it', [...call('write'), ...KILL, ...call('read'), ...call('write')]],
  ])('counts if %s', async (_, events) => {
    expect(await verdictOf(events)).toBe(false);
  });

  it("counts if it does not rest on the client's answers", async () => {
    expect(await verdictOf([...KILL, ...call('write'), ...call('read')], false)).toBe(false);
  });
});
