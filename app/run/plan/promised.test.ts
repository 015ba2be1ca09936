import { describe, expect, it } from 'vitest';
import { workloads } from '../../registry/built-ins.js';
import { TEST_OPTIONS } from '../../../src/options/test-options.js';
import { parseFlags } from '../../shared/load-options.js';
import { planRun } from './plan.js';
import { promisedCheckers } from './promised.js';

const plan = (flags: Record<string, unknown>) => planRun(parseFlags(TEST_OPTIONS, flags), 1, 0);
const named = (name: string) => workloads[name] ?? fail(name);

function fail(name: string): never {
  throw new Error(`no workload ${name}`);
}

describe('checking a run', () => {
  it('uses the checkers of its workload', () => {
    expect(promisedCheckers(named('register'), undefined).map(({ name }) => name)).toEqual(['linearizable']);
  });

  it('uses the weaker promise that the system makes for its options', () => {
    expect(promisedCheckers(named('register'), 'sequential').map(({ name }) => name)).toEqual([
      'consistency/sequential',
    ]);
    expect(plan({ option: ['reads=stale'] }).promise).toBe('sequential');
    expect(plan({ option: ['reads=lease'] }).promise).toBeUndefined();
  });

  it('rejects a promise that cannot be checked for the workload or during the run', () => {
    expect(() => plan({ option: ['reads=stale'], workload: 'append' })).toThrow(
      /--workload append: .* only sequential consistency/,
    );
    expect(() => plan({ option: ['reads=stale'], failFast: true })).toThrow(
      /--fail-fast cannot detect violations of sequential consistency/,
    );
  });

  it('uses the recovery time of the system unless the run overrides it', () => {
    const boundOf = (flags: Record<string, unknown>): number => plan(flags).livenessBoundMs;
    expect([boundOf({}), boundOf({ system: 'nats' }), boundOf({ system: 'nats', livenessBound: '20s' })]).toEqual([
      15_000, 60_000, 20_000,
    ]);
  });
});
