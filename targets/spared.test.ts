import { expect, it } from 'vitest';
import { OWN_NODES } from '../src/control/ownership.js';
import type { Node } from '../src/internal.js';
import { usageError } from '../src/options/option-spec.js';
import { partsOf, planRun } from '../tests/support/implied-target.js';
import { nemeses } from '../runner/registry/built-ins.js';
import { clusterNeeds } from '../runner/run/record/provision.js';
import { requireData, sparedFaults, sparedKinds, unsparedFaults, withSmallDisk } from './spared.js';
import { describedSystem } from './system.js';

const canFill = (spared: readonly string[]): boolean =>
  clusterNeeds(
    {},
    {
      nemeses: Object.values(nemeses),
      spared: sparedKinds({ name: 'shop', deployment: {}, instances: [], spared }, {}),
    },
  ).includes('full-disk');

it.each([
  [undefined, false],
  [['all'], false],
  [['kill', 'disk'], false],
  [['kill', 'disk/full-disk'], true],
  [['disk', 'disk/full-disk'], true],
])('with --nemesis %j, a copy gets a small disk: %s', (nemesis, expected) => {
  expect(canFill(sparedFaults('compose', nemesis))).toBe(expected);
});

it('gives a small disk to a stored plan that did not spare it', () => {
  expect(canFill(['disk/bit-flip', 'disk/truncate', 'disk/lost-directory'])).toBe(true);
});

it('mentions the small disk if the setup fails on it', () => {
  const error = usageError('the broker has a disk alarm', 'Free some space.');
  expect(withSmallDisk(error, { ownership: OWN_NODES, supports: () => false })).toBe(error);
  expect(withSmallDisk(error, { ownership: OWN_NODES, supports: () => true })).toMatchObject({
    message: error.message,
    exitCode: error.exitCode,
    hint: expect.stringMatching(/^Free some space\.\n.*tmpfs of at most 1 GiB/) as string,
  });
});

it('refuses a named fault on files only if every volume is empty', async () => {
  const check = (nemesis: string[], ...files: string[][]) => {
    const nodes = files.map((list, i) => ({ name: `n${i + 1}`, disk: { list: async () => list } }) as unknown as Node);
    return requireData({ ownership: OWN_NODES, nodes }, unsparedFaults(nemesis));
  };
  await expect(check(['disk/full-disk'], [], [])).rejects.toThrow(/unavailable \(disk\/full-disk\).*n1 and n2/);
  await expect(check(['disk/full-disk'], [], ['wal'])).resolves.toBeUndefined();
  await expect(check(['all'], [], [])).resolves.toBeUndefined();
});

it('names a kind again in the command that repeats a run', () => {
  const nemesis = ['disk', 'disk/full-disk'];
  const deployed = {
    name: 'shop',
    deployment: { compose: ['compose.yaml'] },
    instances: [{ service: 'db', label: 'db', hasClients: true }],
    database: { name: 'etcd', summary: '', settings: { electionMs: 1000 } },
    spared: sparedFaults('compose', nemesis),
    unspared: unsparedFaults(nemesis),
  };
  const { command } = planRun({ cluster: 'compose', nodes: 1, nemesis, deployed }, 1, 0);
  expect(command).toContain('--nemesis disk,disk/full-disk ');
});

it('kills a whole Galera cluster only if --nemesis names that kind', () => {
  const galera = {
    name: 'shop',
    deployment: { compose: ['compose.yaml'] },
    instances: ['a', 'b', 'c'].map((service) => ({ service, label: service, hasClients: true })),
    database: { name: 'mariadb', summary: '', settings: { needsBootstrap: true, durable: true, lagging: 'none' } },
    spared: [],
  };
  const sparedKills = (...nemesis: string[]) => {
    const deployed = { ...galera, unspared: unsparedFaults(nemesis, describedSystem(galera, undefined)) };
    const { system } = partsOf(planRun({ cluster: 'compose', nodes: 3, nemesis, deployed }, 1, 0));
    return Object.keys(system.unbearable ?? {}).filter((fault) => fault.startsWith('kill'));
  };
  expect(sparedKills('kill')).toEqual(['kill/all', 'kill/majority']);
  expect(sparedKills('kill/all')).toEqual(['kill/majority']);
});
