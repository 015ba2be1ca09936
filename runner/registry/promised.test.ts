import { describe, expect, it } from 'vitest';
import { planRun } from '../../tests/support/implied-target.js';
import { workloads } from './built-ins.js';
import { CONTEXT, script } from '../../checkers/testing/script.js';
import { History } from '../../src/history/history.js';
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { run, scratchFolder } from '../../tests/support/command.js';
import { parseFlags } from '../shared/load-options.js';
import { askedPromise, promisedCheckers } from './promised.js';

const { file } = scratchFolder();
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

  it('uses the promise of a queue, in either order of its parts', async () => {
    const history = History.from(script('1 enqueue 1', '1 ok 1', '1 drain', '1 ok [1,1]', '1 drain', '1 ok []'));
    const verdict = async (promise?: string) =>
      (await promisedCheckers(named('queue'), promise)[0]?.check(history, { ...CONTEXT, nodes: ['n1'] }))?.valid;
    expect([await verdict(), await verdict('fifo+exactly-once')]).toEqual([true, false]);
    expect(askedPromise('fifo+exactly-once', 'queue')).toBe('exactly-once+fifo');
  });

  it('rejects a promise that cannot be checked for the workload', () => {
    expect(() => plan({ option: ['reads=stale'], workload: 'append' })).toThrow(
      /--workload append: .* only sequential consistency/,
    );
  });

  it('uses the recovery time of the system unless the run overrides it', () => {
    const boundOf = (flags: Record<string, unknown>): number => plan(flags).livenessBoundMs;
    expect([boundOf({}), boundOf({ system: 'nats' }), boundOf({ system: 'nats', livenessBound: '20s' })]).toEqual([
      15_000, 60_000, 20_000,
    ]);
  });

  it('waits for a lost member to be noticed only if there are others', () => {
    const flags = { system: 'rabbitmq', cluster: 'docker', nemesis: 'pause', schedule: 'independent' };
    const plans = ['2', '1'].map((nodes) => plan({ ...flags, nodes }));
    expect(plans.map(({ faultLengthMs }) => faultLengthMs)).toEqual([8500, undefined]);
    expect(plans.map(({ timeMs }) => timeMs)).toEqual([34_000, 68_000]);
  });
});

describe('--promise of a test', () => {
  it.each([
    [{ promise: 'Monotonic Reads' }, 'monotonic-reads', '--promise monotonic-reads'],
    [{ promise: 'cache', option: ['reads=stale'] }, 'cache', '--promise cache'],
    [{ promise: 'linearizable', option: ['reads=stale'] }, undefined, '--promise linearizable'],
    [{ promise: 'cache', cluster: 'sim' }, 'cache', '--promise cache'],
  ])('%j replaces the promise of the system, also in the command', (flags, promise, words) => {
    expect(plan(flags)).toMatchObject({ command: expect.stringContaining(words) as string });
    expect(plan(flags).promise).toBe(promise);
  });

  it('applies only to the workloads that know it', () => {
    const options = parseFlags(TEST_OPTIONS, { promise: 'cache', workload: 'append,register' });
    const [append, register] = [0, 1].map((number) => planRun(options, 1, number));
    expect([append?.promise, register?.promise]).toEqual([undefined, 'cache']);
    expect(append?.command).not.toContain('--promise');
  });

  it('applies to those entries of a suite that know it, unless an entry names it itself', async () => {
    const dryRun = (entry: string) => {
      const head = 'name: n\ndefaults: { promise: cache, cluster: sim }\nentries:\n';
      const suite = file('suite.yaml', `${head}  - { name: a, workload: register }\n  - { name: b, ${entry} }\n`);
      return run(['test', '--suite', suite, '--dry-run']);
    };
    const { code, out } = await dryRun('workload: append');
    expect([code, out.match(/--promise/g)?.length]).toEqual([0, 1]);
    expect((await dryRun('workload: append, promise: cache')).err).toMatch(/suite.yaml:5.*--promise cache/);
  });

  it.each([
    [{ promise: 'cache', workload: 'append' }, /--promise cache: it does not apply to the workload append/],
    [{ promise: 'strict-serializable' }, /--promise strict-serializable: it does not apply to the workload /],
    [{ promise: 'serializable,bogus' }, /unknown promise "bogus"/],
    [{ promise: 'cahce' }, /unknown promise "cahce". Did you mean cache\?/],
  ])('refuses %j', (flags, message) => {
    expect(() => plan(flags)).toThrow(message);
  });
});
