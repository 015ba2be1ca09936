import { describe, expect, it } from 'vitest';
import { CAPABILITIES, type Capability } from '../../../src/control/capability.js';
import type { HostReport, Support } from '../../../src/control/host-report.js';
import { defineSystem } from '../../../src/plugin/define-system.js';
import { subjectOf } from '../../../tests/support/implied-target.js';
import { sparedFaults, sparedKinds, unsparedFaults } from '../../../targets/spared.js';
import { nemeses } from '../../registry/built-ins.js';
import type { RunFacts } from './fault-rules.js';
import { FaultTable } from './fault-table.js';

/** A system that no rule applies to. */
const STURDY = defineSystem({
  name: 'mydb',
  workloads: ['register'],
  ports: ['client', 'peer'],
  start: () => ['mydb'],
  status: async () => ({}),
  client: { connect: () => ({}), operations: { read: () => null, write: () => undefined } },
});

const YES: Support = { ok: true, by: 'a test', holds: true, hitsMessages: true };
const NO: Support = { ok: false, why: 'it is not installed', remedy: 'Install it.' };
const LIBC_ONLY: Support = { ...YES, libcOnly: 'only the C library is reached' };

interface Changes {
  readonly system?: object;
  readonly run?: Partial<RunFacts>;
  readonly host?: Partial<Record<Capability, Support>>;
}

function hostWith(changes: Changes['host'] = {}): HostReport {
  const names = Object.keys(CAPABILITIES) as Capability[];
  return { provider: 'docker', facts: [], capabilities: new Map(names.map((name) => [name, changes[name] ?? YES])) };
}

function tableWith({ system, run, host }: Changes = {}): FaultTable {
  const facts = { cluster: 'docker', nodes: 5, survivesPower: true as const, ...run };
  return new FaultTable(subjectOf({ ...STURDY, ...system }), facts, hostWith(host));
}

/** A row as `use (cause): why`. */
function rowText(table: FaultTable, fault: string): string {
  const row = table.row(fault);
  return row.use === 'default' ? 'default' : `${row.use} (${row.cause}): ${row.why}`;
}

it('uses everything by default for a sturdy system on a capable host, except the kinds that a nemesis reserves', () => {
  const table = tableWith();
  for (const { name, kinds, kindsIfNamed = [] } of Object.values(nemeses)) {
    expect(table.row(name).use, name).toBe(name === 'connection' ? 'if named' : 'default');
    for (const kind of Object.keys(kinds).filter((each) => table.rule(`${name}/${each}`, 'pods') === undefined))
      expect(table.row(`${name}/${kind}`).use).toBe(kindsIfNamed.includes(kind) ? 'if named' : 'default');
  }
});

it('hits the connections of clients by default only if their driver may resend', () => {
  const subject = subjectOf(STURDY);
  const resending = { ...subject, traits: { ...subject.traits, mayResend: true } };
  expect(rowText(new FaultTable(resending, { cluster: 'docker', nodes: 1 }, hostWith()), 'connection')).toBe('default');
  expect(rowText(tableWith(), 'connection')).toContain('without operations from a client file');
});

it.each(['attach', 'kube', 'at'])('never hits the connections of clients with --%s', (cluster) => {
  const table = tableWith({ run: { cluster } });
  expect(rowText(table, 'connection')).toBe('never (capability): the nodes may have other clients');
});

describe('the row of', () => {
  const UNPROMISED = { survivesPower: undefined };
  const EVENTUAL = { promise: 'eventual' };
  const LEADERLESS = { primaries: undefined };

  it.each<[string, Changes, string]>([
    ['kill', { system: { onlyIfNamed: { kill: 'it forgets' } } }, 'if named (system): it forgets'],
    ['kill', { system: { durable: false } }, 'never (capability): mydb loses its data'],
    ['kill', { host: { kill: NO } }, 'never (capability): it is not installed'],
    ['kill', { host: { kill: NO }, system: { capabilities: ['kill'] } }, 'default'],
    ['kill/all', { system: { unbearable: { 'kill/all': 'it cannot restart' } } }, 'never (system): it cannot restart'],
    ['kill/all', { system: { onlyIfNamed: { kill: 'it forgets' } } }, 'default'],

    ['partition', { run: { nodes: 1 } }, 'never (nodes): it needs 2 nodes, but the run has 1'],
    ['partition', { system: { peerPorts: [] } }, 'never (capability): the nodes of mydb do not talk'],
    ['partition/majority-minority', { run: { nodes: 3 } }, 'never (nodes): it needs 5 nodes'],
    ['partition/majority-minority', { run: { nodes: undefined } }, 'default'],
    ['partition/split', {}, 'if named (nemesis)'],

    ['power', { run: UNPROMISED }, 'if named (power): it runs only if --nemesis names it: mydb does not set'],
    ['power', { run: { survivesPower: 'lazy' } }, 'if named (power): it runs only if --nemesis names it: lazy'],
    ['power', { run: UNPROMISED, system: { capabilities: ['power-loss'] } }, 'default'],
    ['power', { run: { ...UNPROMISED, cluster: 'sim' } }, 'default'],
    ['power', { run: UNPROMISED, system: { onlyIfNamed: { power: 'it burns' } } }, 'if named (system): it burns'],
    ['power/mid-update', { run: { cluster: 'sim' } }, "never (layer): it needs faultline's own file system"],

    ['disk', { run: EVENTUAL, system: LEADERLESS }, 'if named (eventual)'],
    ['disk', { run: EVENTUAL }, 'default'],
    ['disk', { run: EVENTUAL, system: { ...LEADERLESS, unbearable: { 'disk/lost-directory': 'no' } } }, 'default'],
    ['disk/slow-fsync', { host: { 'slow-disk': NO } }, 'never (capability): it is not installed'],
    ['disk/full-disk', { run: { cluster: 'local', links: 'packets' } }, 'if named (small-disk)'],
    ['disk/full-disk', { run: { cluster: 'local', links: 'relays' } }, 'default'],

    ['clock', { host: { clock: LIBC_ONLY } }, 'if named (clock): only the C library is reached, so'],
    ['clock', { host: { clock: LIBC_ONLY }, system: { readsClock: 'libc' } }, 'default'],
    ['clock', { host: { clock: LIBC_ONLY }, system: { readsClock: 'vdso' } }, 'never (capability)'],

    ['race', { system: { status: undefined } }, 'never (steering): mydb does not report the roles'],
    ['race', { run: EVENTUAL, system: LEADERLESS }, 'never (steering): mydb has no elections'],
    ['race', { host: { links: { ok: true, by: 'a plug-in' } } }, 'never (steering): the links of the docker cluster'],
    ['race', { system: { onlyIfNamed: { race: 'it is slow' } } }, 'if named (system): it is slow'],
  ])('%s with %j is %s', (fault, changes, text) => {
    expect(rowText(tableWith(changes), fault).slice(0, text.length)).toBe(text);
  });
});

it('gives the strictest rule as the row, and keeps the others', () => {
  const table = tableWith({ run: { survivesPower: undefined }, host: { kill: NO, 'power-loss': NO } });
  expect(table.row('power')).toMatchObject({ use: 'never', remedy: 'Install it.' });
  expect(table.rules('power').map(({ cause }) => cause)).toEqual(['capability', 'power']);
  expect(table.obstacles('power').map(({ capability }) => capability)).toEqual(['kill', 'power-loss']);
});

it('assumes every capability until the host has been examined', () => {
  expect(new FaultTable(subjectOf(STURDY), { cluster: 'docker', nodes: 3 }).row('members').use).toBe('default');
});

it('applies the number of nodes once it is known', () => {
  const open = tableWith({ run: { nodes: undefined } });
  expect([open.row('members').use, open.onNodes(2).row('members').use]).toEqual(['default', 'never']);
});

describe('a deployment', () => {
  const database = { kindsIfNamed: { 'kill/all': 'it needs an operator' } };

  function tableFor(nemesis: readonly string[], unbearable = {}): FaultTable {
    const spared = sparedFaults('compose', nemesis);
    const deployed = {
      name: 'shop',
      deployment: {},
      instances: [],
      spared,
      unspared: unsparedFaults(nemesis, database),
    };
    const subject = { ...subjectOf({ ...STURDY, unbearable }), spared: sparedKinds(deployed, database) };
    return new FaultTable(subject, { cluster: 'compose', nodes: 3 });
  }

  it.each(['disk/bit-flip', 'disk/full-disk', 'kill/all'])('gets %s only if the kind is named', (fault) => {
    expect(tableFor(['disk', 'kill']).row(fault)).toMatchObject({ use: 'if named', cause: 'deployment' });
    expect(tableFor([fault]).row(fault).use).toBe('default');
  });

  it('never gets a torn tail, or what its database calls unbearable', () => {
    const table = tableFor(['disk/torn-tail'], { 'disk/bit-flip': 'it trusts its files' });
    expect(rowText(table, 'disk/torn-tail')).toBe('never (deployment): faultline does not know which files are logs');
    expect(rowText(table, 'disk/bit-flip')).toBe('never (system): it trusts its files');
  });
});

it.each(['at', 'attach'])('abandons writes with --%s only if that is named', (cluster) => {
  expect(tableWith({ run: { cluster } }).row('abandon').use).toBe('if named');
});
