// @module-tag own-process
import { describe, expect, it } from 'vitest';
import { run, scratchFolder } from '../../../tests/support/command.js';
import { refuseSharing } from './isolation.js';

const { folder, file } = scratchFolder();
const API = new URL('../../../dist/src/index.js', import.meta.url).href;

function clusterFile(name: string, fields: string): string {
  return file(
    `${name}.mjs`,
    `import { defineCluster } from '${API}';
    export default defineCluster({
      name: '${name}', description: '', ${fields}
      examine: async () => ({ provider: '${name}', facts: [], capabilities: new Map() }),
      provision: async () => { throw new Error('only planned'); },
    });`,
  );
}

const plan = (flags: readonly string[], environment = {}) =>
  run(['test', '--dry-run', '--results', folder, ...flags], '', environment);
const suite = (defaults: string, ...entries: readonly string[]): string[] => {
  const list = entries.map((keys, i) => `  - { name: e${i}, ${keys} }\n`).join('');
  return ['--suite', file('suite.yaml', `name: s\ndefaults: { ${defaults} }\nentries:\n${list}`)];
};

describe('--parallel', () => {
  // Each is refused before anything is contacted.
  it.each([
    [['--attach', 'shop'], /--attach cannot .* same containers\n {2}Test private copies with --compose/],
    [['--at', '127.0.0.1:1'], /--at cannot .* same servers/],
    [['--cluster', 'ssh', '--hosts', '127.0.0.1:1'], /--cluster ssh cannot .* same hosts/],
    [['--base-port', '20000'], /--base-port cannot .* same ports\n {2}Remove --base-port/],
    [['--keep-running'], /--keep-running cannot be combined with --parallel/],
    [['--cluster', 'sim'], /only to real nodes.*\n.*--jobs/],
    [['--runs', '1', '--nemesis', 'none'], /there is only one run, and it cannot be divided/],
    [['--runs', '1', '--base-port', '20000'], /--base-port cannot .* same ports/],
    [['--runs', '1', '--part', '1/2'], /--part cannot be combined with --parallel/],
    [['--plugin', clusterFile('shy', ''), '--cluster', 'shy'], /does not promise.*\n.*isolatesRuns: true/],
  ])('is refused with %j', async (flags, message) => {
    const { code, err } = await plan(['--parallel', '2', '--runs', '2', ...flags]);
    expect(err).toMatch(message);
    expect(code).toBe(254);
  });

  it.each([
    [['--parallel', '1', '--base-port', '20000']],
    [['--plugin', clusterFile('apart', 'isolatesRuns: true,'), '--cluster', 'apart', '--nemesis', 'none']],
    [['--shard', '1/2']],
  ])('is accepted with %j', async (flags) => {
    const { code, err } = await plan(['--parallel', '2', '--runs', '2', ...flags]);
    expect(code, err).toBe(0);
  });

  it.each([[['--base-port', '20000']], [['--cluster', 'sim', '--runs', '2']]])(
    'in a variable does not get in the way of %j',
    async (flags) => {
      const { code, err } = await plan(flags, { FAULTLINE_PARALLEL: '4' });
      expect(code, err).toBe(0);
    },
  );

  it('is refused for a project with fixed addresses', () => {
    const options = { compose: ['compose.yaml'], runs: 2, parallel: 2 };
    const layout = { name: 'shop', instances: [], lines: [] };
    expect(() => refuseSharing(options, false, layout)).not.toThrow();
    expect(() => refuseSharing(options, false, { ...layout, fixedNetwork: 'back' })).toThrow(
      'the network back has fixed addresses',
    );
  });
});

describe('parallel in a suite', () => {
  it('names the line of an entry that must run alone, and accepts it once it does', async () => {
    const refused = await plan(suite('parallel: 2', 'seeds: 2', 'basePort: 20000'));
    expect(refused.err).toMatch(/suite\.yaml:5.*--base-port cannot be combined[^]*parallel: 1 in this entry/);
    expect(refused.code).toBe(254);
    const accepted = await plan(suite('parallel: 2', 'seeds: 2', 'basePort: 20000, parallel: 1', 'cluster: sim'));
    expect(accepted.code, accepted.err).toBe(0);
  });

  it.each([
    ['cluster: sim, parallel: 2', [], /suite\.yaml:4.*applies only to real nodes/],
    ['cluster: sim', ['--parallel', '2'], /these runs are simulated/],
    ['seeds: 2, parallel: 2', ['--queue', 'redis://127.0.0.1:1'], /--queue cannot be combined with --parallel/],
  ])('is refused for %s with %j', async (keys, flags, message) => {
    const { code, err } = await plan([...suite('', keys), ...flags]);
    expect(err).toMatch(message);
    expect(code).toBe(254);
  });
});
