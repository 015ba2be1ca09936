// @module-tag long
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'vitest';
import { namespaces } from '../../clusters/local/namespaces/enclosure.js';
import { powerSupport } from '../../clusters/local/namespaces/power-layer.js';
import { EXIT } from '../../src/internal.js';
import { canSyncAlways } from '../../systems/nats/power.js';
import { faultline, scratchFolder } from '../support/command.js';
import { repeatIfUnknown } from '../support/repeat.js';

const { folder } = scratchFolder();
const PROGRAMS = { redis: 'redis-server', nats: 'nats-server', etcd: 'etcd' };

const versionOf = (program: string) => spawnSync(program, ['--version'], { encoding: 'utf8' });

/** Returns a function that runs a test with further flags. Skips the test if this machine cannot run it. */
function runner({ skip }: TestContext, system: keyof typeof PROGRAMS, flags: string) {
  const support = namespaces.support().ok ? powerSupport() : namespaces.support();
  if (!support.ok) skip(support.why);
  skip(versionOf(PROGRAMS[system]).status !== 0, `there is no ${PROGRAMS[system]} on the PATH`);
  return (more: string) =>
    faultline(...`test --system ${system} --seed 1 ${flags} ${more}`.split(' '), '--results', folder);
}

/** Runs a test, checks its exit code, and returns its output on one line. */
async function test(context: TestContext, system: keyof typeof PROGRAMS, flags: string, code: number) {
  const run = runner(context, system, flags);
  // The first cuts lose writes and end the run. The rest of the time is a margin for a starved machine.
  const { exitCode, stdout, stderr } =
    code === EXIT.invalid
      ? await run('--fail-fast --time 200s')
      : await repeatIfUnknown(5, (time) => run(`--time ${time}`));
  context.expect(exitCode, stdout + stderr).toBe(code);
  return (stdout + stderr).replaceAll(/\s+/g, ' ');
}

describe.concurrent('a power failure', { timeout: 300_000 }, () => {
  it('costs Redis the last second of writes by default', async (context) => {
    const output = await test(context, 'redis', '--nodes 1 --nemesis power', EXIT.invalid);
    context.expect(output).toContain('with appendfsync everysec, Redis may lose the last second of writes; use -o');
  });

  it('costs Redis nothing with appendfsync always', async (context) => {
    await test(context, 'redis', '--nodes 1 --nemesis power -o fsync=always', EXIT.valid);
  });

  it('keeps Redis from starting if it leaves zeros', async (context) => {
    // A crash ends only a run without --time.
    const run = runner(context, 'redis', '--nodes 1 -o fsync=always');
    const { exitCode, stdout, stderr } = await run('--nemesis power/zero-tail');
    const output = (stdout + stderr).replaceAll(/\s+/g, ' ');
    context.expect(exitCode, output).toBe(EXIT.invalid);
    context.expect(output).toMatch(/Bad file format.* did not start .* zero bytes at the end of \S+\.aof/);
    context.expect(output).toContain('aof-load-corrupt-tail-max-size');
  });

  it('costs etcd nothing if it leaves zeros', async (context) => {
    await test(context, 'etcd', '--nodes 3 --nemesis power/zero-tail --workload register', EXIT.valid);
  });

  it('costs NATS confirmed records of a log by default', async (context) => {
    const run = runner(context, 'nats', '--nodes 1 --workload log --nemesis power --name log');
    const results = () => readFileSync(join(folder, 'log/latest/results.json'), 'utf8');
    await repeatIfUnknown(8, (time) => run(`--fault-length 200ms --time ${time}`));
    context.expect(results()).toContain('"lost-acknowledged"');
    context.expect(JSON.parse(results())).toMatchObject({
      verdict: 'invalid',
      advice: context.expect.stringContaining('only every two minutes; use -o sync=always') as string,
    });
  });

  it('costs NATS nothing if it syncs always, and neither does a kill in versions that cannot', async (context) => {
    const version = /v(\d\S*)/.exec(versionOf(PROGRAMS.nats).output?.join() ?? '')?.[1] ?? '0';
    const faults = canSyncAlways(version) ? '--nemesis power -o sync=always' : '--nemesis kill';
    await test(context, 'nats', `--nodes 1 --workload log ${faults}`, EXIT.valid);
  });

  it('costs etcd nothing, even if it hits all members', async (context) => {
    await test(context, 'etcd', '--nodes 3 --nemesis power/all --workload register', EXIT.valid);
  });
});
