// @module-tag own-process
// Every export of a client file that the reference names has a row here, which shows that it has an effect.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Node } from '../../src/control/cluster.js';
import type { ClusterProvider } from '../../src/control/provider.js';
import { reachOfFile } from '../../src/fence/reach.js';
import { adminCallsOf, defineAdmin } from '../../src/plugin/admin.js';
import type { System } from '../../src/plugin/system.js';
import { realClock } from '../../src/time/clock.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { workloads } from '../../runner/registry/built-ins.js';
import { scratchFolder } from '../../tests/support/command.js';
import { adapterTarget } from '../adapter-target.js';
import { readExports } from './exports.js';
import { loadClientFile, partsOf } from './load.js';
import { identifierOf, type Exports, type UserFunction } from './members.js';
import type { FileNode } from './nodes.js';
import { startStore } from './testing/store.js';

type Subject = Awaited<ReturnType<typeof subjectOf>>;

interface Row {
  readonly value: unknown;
  /** What a run sees. It must be `expected` with the export, and something else without it. */
  readonly observe: (subject: Subject) => unknown;
  readonly expected: unknown;
  /** The further exports that it needs. */
  readonly beside?: Exports;
}

const REFERENCE = readFileSync(join(import.meta.dirname, '../../docs/reference/exports.md'), 'utf8');
const { signal } = new AbortController();
const { file } = scratchFolder();

const url = ({ host, port }: FileNode, key: string): string => `http://${host}:${port}/${key}`;
const nothing = (): null => null;
const BASICS = {
  start: () => ['mydb'],
  read: async (db: FileNode, key: string) => (await fetch(url(db, key))).text(),
  write: (db: FileNode, key: string, value: unknown) => fetch(url(db, key), { method: 'PUT', body: String(value) }),
};
const MEMBERS = { remove: nothing, add: nothing };

/** The file as a run with its own nodes sees it. A store stands for the one node. */
async function subjectOf(exports: Exports, workload = 'register') {
  const code = { ...partsOf(readExports('client.mjs', exports)), path: 'client.mjs' };
  const provider = { name: 'local' } as ClusterProvider;
  const { system } = adapterTarget(code.ownNodes?.name ?? 'none', provider, code, undefined);
  const store = await startStore();
  const node = { name: 'n1', endpoint: () => store, start: async () => undefined } as unknown as Node;
  const run = testRun({
    ...{ id: 'run1', seed: 1, system, workload, operations: workloads[workload]?.operations, nemeses: [] },
    ...{ cluster: { nodes: [node], provider: 'local' }, clock: realClock(), log: () => undefined },
  });
  const end = async () => system.client.teardown?.(run);
  onTestFinished(end);
  const invoke = async (f: string, value: unknown = null) => {
    await using client = await system.client.open({ process: 0, thread: 0, node }, run, signal);
    return await client.invoke({ f, key: 'k', value }, signal);
  };
  return { exports, code, system, store, node, run, invoke, end, tryOut: () => code.tryOut(run, 'copy', signal) };
}

/** The system has the setting in the field of the same name. */
function field(name: keyof System, value: unknown, beside: Exports = {}): Row {
  return { value, observe: ({ system }) => system[name], expected: value, beside };
}

/** The system has the function in the field of the same name, which passes on its arguments in their order. */
function method(name: keyof System, result: unknown): Row {
  const args = ['first', 'second'];
  return {
    value: (...given: unknown[]) => (given.slice(0, 2).join() === args.join() ? result : undefined),
    observe: ({ system }) => (system[name] as UserFunction | undefined)?.(...args),
    expected: result,
  };
}

/** The setting goes into the choice of the services. */
function choice(name: string, value: unknown): Row {
  return { value, observe: ({ code }) => ({ ...code.choice })[name], expected: value };
}

/** The function is called if the run does this. */
function called(act: (subject: Subject) => unknown, result?: unknown, beside: Exports = {}): Row {
  // The trial demands that a function looks at the address of its node.
  const hosts: unknown[] = [];
  const value = (...[server]: Partial<FileNode>[]): unknown => {
    hosts.push(server?.host);
    return result;
  };
  const observe = async (subject: Subject): Promise<boolean> => {
    hosts.length = 0;
    await act(subject);
    return hosts.length > 0;
  };
  return { value, observe, expected: true, beside };
}

/** The field of `members` reaches the calls that change the members. */
function member(row: Row): Row {
  return { ...row, beside: { members: MEMBERS } };
}

const ROWS: Readonly<Record<string, Row>> = {
  promise: { value: 'sequential', observe: ({ system }) => system.promise?.({}, 'register'), expected: 'sequential' },
  ready: called(({ tryOut }) => tryOut()),
  primary: { value: 'n1', observe: ({ system, run }) => system.primaries?.(run, signal), expected: ['n1'] },
  handledStatuses: {
    value: { write: [409] },
    observe: async ({ store, invoke }) => {
      store.refuse = () => 409;
      return (await invoke('write', 1)).type;
    },
    expected: 'ok',
    beside: { write: async (db: FileNode, key: string, value: unknown) => void (await BASICS.write(db, key, value)) },
  },
  trustClient: {
    value: true,
    observe: ({ system, run }) => system.client.isUntried?.({ ...run, workload: 'one without a trial' }),
    expected: false,
  },
  valueBytes: {
    value: 10_000,
    observe: async ({ store, invoke }) => {
      for (let value = 1; value <= 20; value++) await invoke('write', value);
      return [...store.data.values()].join().length > 2;
    },
    expected: true,
  },
  extraSteps: {
    value: ['pause'],
    observe: ({ system, run }) => system.client.pauses?.({ ...run, operations: { txn: { meaning: '' } } }),
    expected: true,
  },
  nodes: choice('nodes', ['db1']),
  withoutClients: choice('withoutClients', ['sentinel']),
  tiers: choice('tiers', { gateway: ['s3a'] }),
  port: choice('port', 5432),
  leaveOut: choice('leaveOut', ['web']),
  alsoStart: choice('alsoStart', ['vault']),
  internet: choice('internet', true),
  mayReach: {
    value: ['auth.example.com:443'],
    // The fence takes it when the file is imported.
    observe: async ({ exports }) => {
      const { mayReach } = exports;
      const path = file(
        `reach-${mayReach === undefined}.mjs`,
        `export default ${JSON.stringify({ port: 1, mayReach })};`,
      );
      await loadClientFile(path);
      return [...reachOfFile(path).entries];
    },
    expected: ['auth.example.com:443'],
  },
  detectionMs: field('detectionMs', 10_000, { nodes: 3 }),
  recoveryMs: field('recoveryMs', 300_000),
  leaseMs: field('leaseMs', 10_000),
  restartDelayMs: field('restartDelayMs', 20_000),
  compactsAfter: field('compactsAfter', 100),
  failover: field('failover', false),
  appointsLeaders: field('appointsLeaders', true),
  oneLeaderPerTerm: field('oneLeaderPerTerm', true, { status: nothing }),
  survivesPower: { value: true, observe: ({ system }) => system.survivesPower?.({}), expected: true },
  durable: field('durable', false),
  survivesOneLoss: field('survivesOneLoss', true, { ready: nothing }),
  unbearable: field('unbearable', { partition: 'both sides take writes' }),
  onlyIfNamed: field('onlyIfNamed', { clock: 'its leases need good clocks' }),
  logPatterns: field('logPatterns', [/^panic: /]),
  ignoredLogPatterns: field('ignoredLogPatterns', ['lost the quorum']),

  connect: called(({ system, node, run }) => system.client.open({ process: 0, thread: 0, node }, run, signal), {}),
  close: called(({ invoke }) => invoke('read')),
  setup: called(({ tryOut }) => tryOut()),
  create: called(
    ({ code, run }) => code.tryOut({ ...run, workload: 'queue' }, 'copy', signal),
    undefined,
    queueIn(new Map()),
  ),
  remove: called(({ invoke, end }) => invoke('write', 1).then(end)),
  status: called(({ system, node, run }) => system.status?.(node, run, signal)),
  compact: called(({ system, node, run }) => system.compact?.(node, run, signal)),
  transfer: called(({ system, run }) => system.transfer?.('n1', undefined, run, signal), true, { primary: 'n1' }),
  members: { value: MEMBERS, observe: ({ system }) => system.capabilities, expected: ['membership'] },
  admin: {
    value: defineAdmin({ reshard: () => 'moved' }),
    observe: ({ system }) => Object.keys(adminCallsOf(system)),
    expected: ['reshard'],
  },

  'members.remove': member(called(({ code, node, run }) => code.controls?.members?.remove(node, node, run, signal))),
  'members.add': member(called(({ code, node, run }) => code.controls?.members?.add(node, node, run, signal))),
  'members.list': member(called(({ code, node, run }) => code.controls?.members?.list?.(node, run, signal), [])),
  'members.addsBeforeStart': member({
    value: true,
    observe: ({ code }) => code.controls?.members?.addsBeforeStart,
    expected: true,
  }),
  'members.shrinksToOne': member({
    value: true,
    observe: ({ code }) => code.controls?.members?.shrinksToOne,
    expected: true,
  }),

  start: called(({ system, node, run }) => system.start(node, run)),
  name: field('name', 'mydb'),
  install: called(({ system, node, run }) => system.install?.(node, run)),
  ports: field('ports', ['client', 'peer']),
  peerPorts: field('peerPorts', ['client']),
  links: field('links', 'packets'),
  needs: field('needs', ['addresses']),
  privateFolders: field('privateFolders', ['/var/lib/mydb']),
  image: field('image', 'mydb:1'),
  packages: field('packages', ['redis-server']),
  stopSignal: {
    value: 'SIGINT',
    observe: async ({ system, node, run }) => {
      const start = vi.spyOn(node, 'start');
      await system.start(node, run);
      return JSON.stringify(start.mock.lastCall).includes('SIGINT');
    },
    expected: true,
  },
  description: field('description', 'A store'),
  tier: method('tier', 'gateway'),
  powerLoss: method('powerLoss', 'dropped 3 writes'),
  capabilities: field('capabilities', ['power-loss']),
  bugs: field('bugs', [{ name: 'no-fsync' }]),
  controls: field('controls', [{ name: 'calm' }]),
  startMs: field('startMs', 60_000),
  ...Object.fromEntries(
    (
      [
        'readsClockFile',
        'bugsMayCrash',
        'detectsDataLoss',
        'countsOnRestarts',
        'mayHaveLeases',
        'hasUnlinkedNodes',
      ] as const
    ).map((name) => [name, field(name, true)]),
  ),

  options: {
    value: { fsync: true, reads: ['quorum', 'local'] },
    observe: ({ system }) => system.options.safeParse({ reads: 'local' }).data,
    expected: { fsync: true, reads: 'local' },
  },
  workloads: field('workloads', ['queue'], queueIn(new Map())),
  workloadsIfNamed: {
    value: ['queue'],
    observe: ({ system }) => [system.workloads, system.workloadsIfNamed],
    expected: [['register'], ['queue']],
    beside: queueIn(new Map()),
  },
  compactKeepsLog: field('compactKeepsLog', true, { compact: nothing }),
  statusMs: field('statusMs', 2000),
  minKeys: field('minKeys', 16),
  readsClock: field('readsClock', 'vdso'),
  primaries: method('primaries', ['n1']),
  settled: method('settled', 'awaited'),
  shardOf: method('shardOf', 'shard1'),
  appendOnlyFiles: method('appendOnlyFiles', ['wal']),
  quorum: method('quorum', 2),
  advice: method('advice', { invalid: 'Set sync=always.' }),
  sqlBegin: method('sqlBegin', 'BEGIN'),
  electionTimeoutMs: method('electionTimeoutMs', 2000),
  leaseFor: method('leaseFor', 5000),
};

/** A queue in memory. It looks at the address of its node, as the trial demands. */
function queueIn(queues: Map<string, unknown[]>): Exports {
  const queueOf = ({ port }: FileNode, key: string): unknown[] => queues.getOrInsert(`${port} ${key}`, []);
  return {
    enqueue: (db: FileNode, key: string, value: unknown) => queueOf(db, key).push(value),
    dequeue: (db: FileNode, key: string) => queueOf(db, key).shift(),
    drain: (db: FileNode, key: string) => queueOf(db, key).splice(0),
  };
}

function section(title: string): string {
  return REFERENCE.split(`\n### ${title}\n\n`)[1]?.split('\n##')[0] ?? '';
}

/** The rows of the first table in a section, as their cells. */
function rowsIn(title: string): readonly (readonly string[])[] {
  const table =
    section(title)
      .split('\n\n')
      .find((block) => block.startsWith('|')) ?? '';
  return table
    .trim()
    .split('\n')
    .slice(2)
    .map((row) => row.slice(2).split(' | '));
}

/** The names at the start of each piece of code. */
function namesIn(text = ''): string[] {
  return [...text.matchAll(/`(\w+)[^`]*`/g)].map(([, name]) => name as string);
}

it('has a row for every name of the reference, and no other', () => {
  const documented = [
    ...[...rowsIn('Settings'), ...rowsIn('Other exports')].flatMap(([first]) => namesIn(first)),
    ...rowsIn('Members').map(([first]) => `members.${namesIn(first)[0]}`),
    ...namesIn(section('Fields of a system').split('\n\n')[0]).filter((name) => name !== 'defineSystem'),
    ...namesIn(section('Starting nodes')),
  ];
  expect(new Set(documented)).toEqual(new Set(Object.keys(ROWS)));
  const titles = REFERENCE.split('\n## ')[1]?.match(/(?<=^### ).*/gm);
  expect(titles).toEqual([
    'Operations',
    'Settings',
    'Other exports',
    'Members',
    'Fields of a system',
    'Starting nodes',
    'Time limits',
  ]);
});

describe.each(Object.entries(ROWS))('%s', (name, { value, observe, expected, beside }) => {
  const exportsWith = (given: unknown): Exports => {
    const [group = '', inner] = name.split('.');
    return { ...BASICS, ...beside, [group]: inner === undefined ? given : { ...MEMBERS, [inner]: given } };
  };

  it('has an effect', async () => {
    const subject = await subjectOf(exportsWith(value));
    expect(subject.code.warnings).toEqual([]);
    expect(await observe(subject)).toEqual(expected);
    expect(await observe(await subjectOf({ ...BASICS, ...beside }))).not.toEqual(expected);
  });

  it('is refused with the wrong shape', async () => {
    await expect(subjectOf(exportsWith(Symbol.for('wrong')))).rejects.toMatchObject({
      message: expect.stringContaining(name) as unknown,
      exitCode: 254,
    });
  });
});

describe.each(rowsIn('Operations'))('the group %s', (group, required, optional) => {
  const VALUES: Exports = {
    cas: [1, 2],
    scan: { from: 'a', to: 'b', limit: 1, backward: false },
    batch: [['write', 'a', 1]],
    txn: [],
    rangeTxn: [],
    transfer: { from: 0, to: 1, amount: 1 },
    join: { keys: ['p0'], group: 'g' },
  };
  const [identifier = ''] = namesIn(group);
  const names = [...namesIn(required), ...namesIn(optional)];

  it.each(names)('has its %s called', async (f) => {
    const workload = Object.values(workloads).find((each) => identifierOf(each) === identifier)?.name;
    const refusing =
      (name: string) =>
      (db: FileNode, ..._args: unknown[]) =>
        Promise.reject(new Error(name + db.name));
    const functions = Object.fromEntries(names.map((name) => [name, refusing(name)]));
    const { system, invoke } = await subjectOf({ start: BASICS.start, [identifier]: functions }, workload);
    expect(system.workloads).toEqual([workload]);
    expect(system.client.operations).toContain(f);
    expect(await invoke(f, VALUES[f] ?? 1)).toMatchObject({ error: { message: `${f}n1` } });
  });
});
