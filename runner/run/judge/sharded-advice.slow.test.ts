// @module-tag own-process
import { describe, expect, it, vi } from 'vitest';
import { History } from '../../../src/history/history.js';
import type { Op } from '../../../src/history/op.js';
import { judgeRun, planRun } from '../../../tests/support/implied-target.js';
import type * as Registry from '../../registry/built-ins.js';
import { syntheticRun } from '../../report/testing/synthetic-run.js';
import type { StoredPlan } from '../../store/schema.js';

vi.mock('../../registry/built-ins.js', async (original) => {
  const registry = await original<typeof Registry>();
  const { defineAdmin } = await import('../../../src/plugin/admin.js');
  const store = { ...registry.systems['paxos'], name: 'store', admin: defineAdmin({ move: async () => 'moved' }) };
  return { ...registry, systems: { ...registry.systems, store } };
});

type Event = Omit<Op, 'index'>;

const USUAL = syntheticRun({ seed: 1, operations: 10 }).plan;
const PLAN = { ...USUAL, system: 'store', plugins: ['store.mjs'], nodes: 5, nemeses: [], livenessBoundMs: 10_000 };
const FACTS = { runId: 'r', nodes: [], troubles: [], interrupted: false, durationMs: 1, zeroWallMs: 0 };

function note(s: number, process: string, f: string, value: unknown): Event {
  return { time: s * 1e9, process, type: 'info', f, value };
}

function call(s: number, f: 'read' | 'write', type: 'ok' | 'fail'): Event[] {
  const common = { time: s * 1e9, process: 0, f, key: 'k', node: 'n1', value: 1 };
  return [
    { ...common, type: 'invoke' },
    { ...common, type },
  ];
}

function judged(events: readonly Event[], plan: Partial<StoredPlan> = {}) {
  const ops = events.map((event, index) => ({ ...event, index }));
  return judgeRun({ ...PLAN, ...plan }, History.from(ops), FACTS);
}

it('says that a valid simulation has made none of the administrative calls', async () => {
  const { world } = planRun({ cluster: 'sim' }, 1, 0);
  const events = [...call(1, 'write', 'ok'), note(2, 'runner', 'phase', 'final'), ...call(3, 'read', 'ok')];
  const adviceOf = async (plan: Partial<StoredPlan>) =>
    (await judged(events, { progress: false, ...plan })).advice ?? '';
  expect(await adviceOf({ world })).toContain('A simulation makes no administrative calls.');
  expect(await adviceOf({ world, system: 'paxos' })).not.toContain('administrative');
  expect(await adviceOf({ world: undefined })).not.toContain('administrative');
});

describe('a named administrative call that never succeeded', () => {
  const move = { process: 'nemesis/admin', f: 'start', value: { kind: 'move', isAdminCall: true, seed: 1 } };
  const FAILED: Event[] = [
    { ...move, time: 1e9, type: 'invoke' },
    { ...move, time: 2e9, type: 'info', error: { code: 'exception', message: 'not done within 1000 ms' } },
  ];

  it.each<[string, Event[], RegExp]>([
    ['a longer timeout if it failed', FAILED, /raise --admin-timeout/],
    ['a longer run if it was never made', [], /--time \d/],
  ])('needs %s', async (_, calls, expected) => {
    const events = [...call(1, 'write', 'ok'), ...calls, note(2, 'runner', 'phase', 'final'), ...call(3, 'read', 'ok')];
    const { headline, advice } = await judged(events, { progress: false, admin: { calls: ['move'], named: 'all' } });
    expect(headline).toContain('No call of admin succeeded');
    expect(advice).toMatch(expected);
  });
});
