import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { CAPABILITIES } from '../../../src/control/capability.js';
import type { HostReport } from '../../../src/control/host-report.js';
import { partsOf, planRun, useCode } from '../../../tests/support/implied-target.js';
import { standInsFor } from '../../../targets/client-file/program/stand-ins.js';
import type { Program } from '../../../targets/client-file/program/program.js';
import { readExports } from '../../../targets/client-file/exports.js';
import type { TargetOptions } from '../../../targets/resolve.js';
import { sparedOwnFaults } from '../../../targets/spared.js';
import { warningsAbout } from '../../../targets/warnings.js';
import { expectedLoadMs } from '../../store/round-length.js';
import type { StoredPlan } from '../../store/schema.js';

const folder = mkdtempSync(join(tmpdir(), 'faultline-borne-'));
afterAll(() => rmSync(folder, { recursive: true }));

const OPERATIONS = 'export const read = (db, key) => 1, write = (db, key, value) => 1, status = (node) => ({});';
const START = "export const start = () => ['mydb'], nodes = 3, ports = ['client', 'peer'];";

async function clientWith(source: string): Promise<string> {
  const client = join(mkdtempSync(join(folder, 'client-')), 'mydb.mjs');
  writeFileSync(client, source);
  await useCode({ client });
  return client;
}

function hostOf(provider: string): HostReport {
  const offered = Object.keys(CAPABILITIES).filter((name) => !/membership|transfer/.test(name));
  const support = { ok: true, by: 'a test', holds: true, hitsMessages: true };
  return { provider, facts: [], capabilities: new Map(offered.map((name) => [name, support])) } as HostReport;
}

async function onOwnNodes(source: string, more: TargetOptions = {}, seed = 1): Promise<StoredPlan> {
  const client = await clientWith(OPERATIONS + START + source);
  const options = { client, system: 'mydb', cluster: 'docker', ownNodes: { spared: sparedOwnFaults(more.nemesis) } };
  return planRun({ ...options, ...more }, seed, 0, hostOf('docker'));
}

async function inCopy(source: string, database?: { name: string; summary: string; settings: { electionMs: number } }) {
  const client = await clientWith((database === undefined ? OPERATIONS : '') + source);
  const deployment = { compose: ['compose.yaml'] };
  const instances = [1, 2, 3].map((i) => ({ service: 'db', label: `db-${i}`, hasClients: true }));
  const deployed = { name: 'db', deployment, instances, spared: [], ...(database && { database }) };
  return planRun({ cluster: 'compose', ...deployment, nodes: 3, deployed, client }, 1, 0, hostOf('compose'));
}

const faultsIn = ({ rounds = [] }: StoredPlan) => rounds.flatMap(({ steps }) => steps.map(({ fault }) => fault));

it.each([
  ['kill/all', 'power/all'],
  ['kill', 'race/second-winner'],
  ['disk/fsync-error', 'disk/file-error'],
])('leaves out with %s also %s, which includes it', async (unbearable, included) => {
  const source = 'export const survivesPower = true;';
  const named = { nemesis: [included] };
  expect((await onOwnNodes(source, named)).nemeses).toContain(included.split('/')[0]);
  const planning = onOwnNodes(`${source} export const unbearable = { '${unbearable}': 'it forgets' };`, named);
  await expect(planning).rejects.toThrow('it forgets');
});

describe.each([
  ['its own nodes', (source: string) => onOwnNodes(source)],
  ['a copy', (source: string) => inCopy(source)],
])('a client file on %s', (_, planWith) => {
  it('does not get an unbearable kind', async () => {
    expect(faultsIn(await planWith(''))).toContain('kill/all');
    const plan = await planWith("export const unbearable = { 'kill/all': 'it forgets' };");
    expect(faultsIn(plan)).toContain('kill/one');
    expect(faultsIn(plan)).not.toContain('kill/all');
    expect(partsOf(plan).system.unbearable).toHaveProperty('kill/all');
  });

  it.each(['unbearable', 'onlyIfNamed'])('gets nothing like a partition if that is in %s', async (setting) => {
    const silencing = ['partition', 'pause', 'slow', 'packet', 'race', 'jam', 'request'];
    expect((await planWith('')).nemeses).toEqual(expect.arrayContaining(silencing));
    const plan = await planWith(`export const ${setting} = { partition: 'it splits' };`);
    expect(plan.nemeses.filter((name) => silencing.includes(name))).toEqual([]);
    expect(faultsIn(plan).filter((fault) => silencing.some((name) => fault.startsWith(name)))).toEqual([]);
    expect(plan.rounds?.[0]).toMatchObject({ sequence: 'probe', steps: [{ fault: 'kill/one' }] });
  });

  it('gets no fault that kills if kills are unbearable', async () => {
    const { nemeses } = await planWith("export const unbearable = { kill: 'it forgets' }, survivesPower = true;");
    expect(nemeses.filter((name) => /kill|power|disk|memory|terminate/.test(name))).toEqual(['terminate']);
  });

  it('is not stopped if it is not durable', async () => {
    expect((await planWith('export const durable = false;')).nemeses).not.toContain('kill');
  });
});

it('refuses an unbearable nemesis, but plays one that only has to be named', async () => {
  const options = { nemesis: ['partition'] };
  await expect(onOwnNodes("export const unbearable = { partition: 'it splits' };", options)).rejects.toThrow(
    '--nemesis partition: mydb is not designed to survive this fault: it splits',
  );
  const { nemeses } = await onOwnNodes("export const onlyIfNamed = { partition: 'it splits' };", options);
  expect(nemeses).toEqual(['partition']);
});

describe('the faults that destroy the files of its own nodes', () => {
  const skippedIn = (plan: StoredPlan): string[] => Object.keys(partsOf(plan).system.unbearable ?? {});

  it('are in no default run, whether it has rounds or not', async () => {
    const plan = await onOwnNodes('');
    expect(plan.nemeses).toContain('disk');
    expect(faultsIn(plan).join()).not.toMatch(/bit-flip|truncate|lost-directory/);
    expect(skippedIn(plan)).toEqual(['disk/bit-flip', 'disk/truncate', 'disk/lost-directory']);
  });

  it('run if their kind is named, also when the run is repeated', async () => {
    const plan = await onOwnNodes('', { nemesis: ['disk', 'disk/truncate'], schedule: ['independent'] });
    expect(skippedIn(plan)).toEqual(['disk/bit-flip', 'disk/lost-directory']);
    expect(plan.command).toContain('--nemesis disk,disk/truncate ');
  });

  it('stay in the replay of an older run', async () => {
    const { ownNodes: _, ...older } = await onOwnNodes('');
    expect(skippedIn(older)).toEqual([]);
  });
});

it('changes the members of its own nodes, and judges that as in a copy', async () => {
  const plan = await onOwnNodes('export const members = { remove(node) {}, add(node) {} };');
  expect(plan.rounds?.map(({ sequence }) => sequence)).toEqual(expect.arrayContaining(['secession', 'failed-join']));
  expect(partsOf(plan).traits.confirmsRemovals).toBe(true);
  expect(warningsAbout(await useCode(plan), undefined, true)).toEqual([]);
});

describe('a system that survives one loss at a time', () => {
  const ONE_LOSS = 'export const survivesOneLoss = true, ready = (nodes) => true;';
  const stopsIn = ({ rounds = [] }: StoredPlan) =>
    rounds.filter(({ steps }) => steps.some(({ fault }) => /^(kill|terminate|power|memory|disk)/.test(fault)));

  it.each([{}, { schedule: ['complete'] }, { nodes: 5 }, { nemesis: ['kill', 'pause'], time: 5000 }])(
    'loses only one node in a round, and nothing else, with %j',
    async (options) => {
      const rounds = stopsIn(await onOwnNodes(ONE_LOSS, options));
      expect(rounds.map(({ sequence }) => sequence)).toContain('interrupted-rejoin');
      for (const [first, ...later] of rounds.map(({ steps }) => steps)) {
        expect(first?.fault).toMatch(/^(kill|terminate)\/(one|leader)$/);
        for (const step of later) expect(step).toMatchObject({ fault: 'kill/one', at: 'same' });
      }
    },
  );

  it('gets no race that kills', async () => {
    const races = faultsIn(await onOwnNodes(ONE_LOSS, { schedule: ['races'] })).filter((f) => f.startsWith('race'));
    expect(new Set(races)).toEqual(new Set(['race/stale-votes', 'race/half-repaired', 'race/seesaw']));
  });

  it('is stopped in a copy too', async () => {
    const plan = await inCopy(ONE_LOSS);
    expect(stopsIn(plan)).not.toEqual([]);
    expect(partsOf(plan).system).toHaveProperty('settled');
  });

  it.each([
    [{ nemesis: ['kill/majority'] }, 'one node at a time'],
    [{ nemesis: ['memory'] }, 'one node at a time'],
    [{ nemesis: ['kill'], nodes: 1 }, 'the only copy'],
    [{ schedule: ['independent'] }, '--nemesis kill plays only in rounds'],
    [{ schedule: ['blackout'] }, 'faults that this run does not have'],
  ])('refuses %j', async (options, message) => {
    await expect(onOwnNodes(ONE_LOSS, options)).rejects.toThrow(message);
  });

  it('must say when it has recovered', async () => {
    await expect(onOwnNodes('export const survivesOneLoss = true;')).rejects.toThrow('survivesOneLoss needs ready');
  });
});

it('does not wait for a timeout of minutes without partitions, but allows it for the recovery', async () => {
  const slow = 'export const detectionMs = 300_000;';
  expect(expectedLoadMs(await onOwnNodes(slow))).toBeGreaterThan(1_000_000);
  const plan = await onOwnNodes(`${slow} export const unbearable = { partition: 'it splits' };`);
  expect(expectedLoadMs(plan)).toBeLessThan(300_000);
  expect(plan.livenessBoundMs).toBeGreaterThan(300_000);
});

it('adds to what a known database does not bear', async () => {
  const etcd = { name: 'etcd', summary: '', settings: { electionMs: 1000 } };
  const { system } = partsOf(await inCopy("export const unbearable = { 'kill/all': 'no' };", etcd));
  expect(Object.keys(system.unbearable ?? {})).toEqual(expect.arrayContaining(['disk/lost-directory', 'kill/all']));
});

it('takes the faults of a program, whose helper may have flattened them', () => {
  const settings = { 'unbearable.disk/truncate': 'no checksums', only_if_named: { clock: 'leases' } };
  const exports = standInsFor({} as Program, { functions: { read: 2, write: 3 }, settings });
  expect(readExports('client.py', exports).traits).toEqual({
    unbearable: { 'disk/truncate': 'no checksums' },
    onlyIfNamed: { clock: 'leases' },
  });
});

it.each([
  ["unbearable = { partitions: 'no' }", 'unknown fault in unbearable "partitions". Did you mean partition?'],
  ["unbearable = { 'disk/truncat': 'no' }", 'Did you mean disk/truncate?'],
  ["unbearable = { 'disk truncate': 'no' }", 'Did you mean disk/truncate?'],
  ["unbearable = { 'bit-flip': 'no' }", 'Did you mean disk/bit-flip?'],
  ["unbearable = ['partition']", 'unbearable cannot be'],
  ["onlyIfNamed = { 'kill/all': 'no' }", '"kill/all" is a kind'],
  ['quorum = 2', 'quorum cannot be 2'],
  ["workloads = ['bank']", 'unknown workload in workloads "bank"'],
  ['startMs = 300_000', 'startMs needs start(node)'],
])('refuses %s', async (source, message) => {
  await expect(clientWith(`${OPERATIONS} export const ${source};`)).rejects.toThrow(message);
});

it.each([
  [
    `${START} export const client = {}, simulate = {};`,
    ['ignoring client and simulate, which only defineSystem takes'],
  ],
  ["export const needs = ['addresses'];", ['ignoring needs, because the file exports no start(node)']],
  [`${START} export const name = 'mydb', helper = () => 1;`, []],
])('warns about the fields of defineSystem that it ignores (%#)', async (source, warnings) => {
  expect((await useCode({ client: await clientWith(OPERATIONS + source) })).warnings).toEqual(warnings);
});
