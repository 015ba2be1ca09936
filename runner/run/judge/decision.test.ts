import { describe, expect, it } from 'vitest';
import { KEY_CAME_BACK } from '../../../src/history/shaped-keys.js';
import type { Anomaly } from '../../../src/plugin/checker.js';
import { planRun } from '../../../tests/support/implied-target.js';
import { decide } from './decision.js';

const PLAN = planRun({ cluster: 'sim' }, 1, 0);
const finding = (kind: string, title: string): Anomaly => ({ kind, title, message: title, ops: [] });
const STALE = finding('stale-read', 'stale read');
const CRASH = finding('crash', 'crash');

it('goes on without a finding, and ends at any', () => {
  expect(decide([], PLAN)).toEqual({ action: 'go-on', news: [] });
  expect(decide([STALE, CRASH], PLAN)).toEqual({ action: 'end', news: [STALE, CRASH] });
});

describe.each([false, true])('with failFast: %s', (failFast) => {
  it('a known finding neither ends the load nor hides a new one', () => {
    const plan = { ...PLAN, failFast, known: ['crash'] };
    expect(decide([CRASH], plan)).toEqual({ action: 'go-on', news: [] });
    expect(decide([CRASH, STALE], plan)).toEqual({ action: 'end', news: [STALE] });
  });

  it('a run waits for the finding that it expects', () => {
    const plan = { ...PLAN, failFast, finding: 'crash' };
    expect(decide([STALE], plan)).toEqual({ action: 'go-on', news: [STALE] });
    expect(decide([STALE, CRASH], plan)).toEqual({ action: 'end', news: [CRASH] });
  });
});

it.each([
  [STALE, 'lost write', 'go-on'],
  [CRASH, 'lost write', 'end'],
  [finding(KEY_CAME_BACK, 'deleted key came back'), 'stale read', 'go-on'],
])('counts a finding as known if it may turn out to be a known one (%#)', (found, known, action) => {
  expect(decide([found], { ...PLAN, known: [known] }).action).toBe(action);
});

describe('a workload with parts', () => {
  const PARTS = ['read', 'list'];
  const [inRead, inList] = PARTS.map((part) => ({ ...STALE, part })) as [Anomaly, Anomaly];

  it('gives up the broken ones, and ends when none is left', () => {
    expect(decide([inRead], PLAN, PARTS)).toEqual({ action: 'give-up', news: [inRead], parts: { read: 'stale read' } });
    expect(decide([inRead, inList], PLAN, PARTS).action).toBe('end');
  });

  it('ends at a finding that belongs to no part', () => {
    expect(decide([inRead, CRASH], PLAN, PARTS).action).toBe('end');
  });

  it('ends at its first finding with --fail-fast', () => {
    expect(decide([inRead], { ...PLAN, failFast: true }, PARTS).action).toBe('end');
  });
});
