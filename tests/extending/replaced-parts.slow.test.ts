import { describe, expect, it } from 'vitest';
import { faultline, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const SHORT_RUN = ['--cluster', 'sim', '--nemesis', 'none', '--time', '1s', '--seed', '1', '--results', folder];
const STATS = `import { defineChecker } from 'faultline';
  export default defineChecker({ name: 'stats', description: 'Never sure.', judges: 'coverage',
    check: async () => ({ valid: 'unknown', summary: 'the plug-in has doubts', anomalies: [] }) });`;
const checker = file('stats.mjs', STATS);

describe('a plug-in with the name of a built-in part', () => {
  it('replaces it, and the header of the run says so', async () => {
    const { exitCode, stdout, stderr } = await faultline('test', '--plugin', checker, ...SHORT_RUN, '--json');
    expect(stderr).toContain(`the checker stats of ${checker} replaces the built-in one`);
    expect(stdout).toContain('the plug-in has doubts');
    expect(exitCode).toBe(2);
  });

  it('replaces a system in a dry run and in the list of bugs', async () => {
    const system = file(
      'etcd.mjs',
      `import { defineSystem } from 'faultline';
      export default defineSystem({ name: 'etcd', workloads: ['set'], start: () => ['true'],
        client: { connect: () => 1, operations: { add: () => true, read: () => [] } } });`,
    );
    const { stdout, stderr } = await faultline('plan', '--plugin', system, '--system', 'etcd');
    expect(stdout + stderr).toContain(`the system etcd of ${system} replaces the built-in one`);
    const bugs = await faultline('bugs', '--plugin', system);
    expect(bugs.stdout).toContain('--system nats');
    expect(bugs.stdout).not.toContain('--system etcd');
  });

  it('is refused if another plug-in has taken the name', async () => {
    const { exitCode, stderr } = await faultline('plan', '--plugin', checker, '--plugin', file('second.mjs', STATS));
    expect(exitCode).toBe(254);
    expect(stderr).toContain(`It comes from ${checker}`);
  });
});
