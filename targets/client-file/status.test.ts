import { describe, expect, it, onTestFinished } from 'vitest';
import { EXIT, within, type Node, type System } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { readExports } from './exports.js';
import type { FileNode } from './nodes.js';
import { FileStatus } from './status.js';

type Exports = Record<string, unknown>;
const operations = { read: async (_db: unknown, _key: string) => null, write: () => undefined };
const soon = (): AbortSignal => within(20_000);

const nodes = [1, 2, 3].map((n) => {
  const service = `db${n}`;
  const instance = { service, label: service, env: {}, argv: [], hosts: () => [service] };
  const endpoint = () => ({ host: '127.0.0.1', port: 7000 + n });
  return {
    name: `n${n}`,
    endpoint,
    state: async () => 'running' as const,
    instance: { ...instance, hasClients: true },
  };
}) as unknown as readonly [Node, Node, Node];

/** Adds the status of a file to a system that has these parts. */
function runOf(exports: Exports, parts: Partial<System> = {}, more: object = {}) {
  const file = readExports('client.mjs', exports);
  if (file.status === undefined) throw new Error('the file has no status');
  const status = new FileStatus(file.path, file.status, file.primary !== undefined);
  const system = status.addTo({ name: 'db', ports: ['client'], recoveryMs: 1, client: {}, ...parts } as System);
  const run = testRun({ system, cluster: { nodes }, ...more });
  onTestFinished(async () => system.client.teardown?.(run));
  return {
    system,
    setup: async () => system.client.setup?.(run, soon()),
    ask: async (node = nodes[0], signal = soon()) => system.status?.(node, run, signal),
    leaders: async () => system.primaries?.(run, soon()),
  };
}

const answering = (answer: unknown): Exports => ({ ...operations, status: (_node: FileNode) => answer });
const status = ({ port }: FileNode) => ({ role: port === 7002 ? 'leader' : 'follower', term: 4 });
const shards = ({ port }: Pick<FileNode, 'port'>) => ({
  role: 'leader',
  groups: Object.fromEntries([1, 2, 3].map((n) => [`s${n}`, { leader: `db${n}`, term: port === 7000 + n ? 1 : null }])),
});

describe('the answer of status', () => {
  it.each<[unknown, unknown]>([
    [undefined, undefined],
    [
      { role: 'Leader', term: 7n, gauges: { commit: '12', applied: null }, uptime: 5 },
      { role: 'Leader', term: '7', gauges: { commit: 12 }, leader: 'n1' },
    ],
    [{ leader: true }, { leader: 'n1' }],
    [{ leader: '', term: null }, {}],
    [{ leader: 'n3' }, { leader: 'n3' }],
    [{ leader: 'db2' }, { leader: 'n2' }],
    [{ leader: 'http://db3:2380' }, { leader: 'n3' }],
    [{ leader: '127.0.0.1:7002' }, { leader: 'n2' }],
    [{ leader: '127.0.0.1' }, {}],
    [
      { groups: { a: { role: 'leader', term: 2n, gauges: { keys: '5' } }, b: { leader: 'db3:2380' }, c: null } },
      { groups: { a: { role: 'leader', leader: 'n1', term: '2', gauges: { keys: 5 } }, b: { leader: 'n3' } } },
    ],
    [{ groups: {} }, {}],
    [{ term: 1, groups: ['admins'] }, { term: '1' }],
    [{ term: 1, groups: { admins: { size: 3 } } }, { term: '1' }],
    [
      { role: 'leader', leader: 8812 },
      { role: 'leader', leader: 'n1' },
    ],
  ])('takes %o for %o', async (answer, expected) => {
    expect(await runOf(answering(answer)).ask()).toEqual(expected);
  });

  it('names the leader, unless the file has a primary', async () => {
    const parts = { primaries: async () => ['n3'] };
    expect(await runOf({ ...operations, status }, parts).leaders()).toEqual(['n2']);
    expect(await runOf({ ...operations, status, primary: 'db3' }, parts).leaders()).toEqual(['n3']);
  });

  it("does not inherit a system's oneLeaderPerTerm", () => {
    expect(runOf({ ...operations, status }, { oneLeaderPerTerm: true }).system.oneLeaderPerTerm).toBe(false);
    expect(runOf({ ...operations, status, oneLeaderPerTerm: true }).system.oneLeaderPerTerm).toBe(true);
  });
});

describe('the trial of status', () => {
  it('passes, also in a file that keeps the client of a known database', async () => {
    expect(readExports('client.mjs', { status, oneLeaderPerTerm: true }).workloads).toEqual({});
    await runOf({ status, oneLeaderPerTerm: true }).setup();
  });

  it('passes if every node leads some group', async () => {
    const { setup, leaders } = runOf({ status: shards, oneLeaderPerTerm: true });
    await setup();
    expect(await leaders()).toEqual(['n1', 'n2', 'n3']);
  });

  it.each<[(node: FileNode) => unknown, string]>([
    [() => undefined, 'status returned nothing at db1'],
    [() => new Response(), 'a Response instead of its body'],
    [() => ({ state: 'leader' }), 'which has no role, leader, term or groups'],
    [() => ({ term: 'four' }), 'term cannot be'],
    [() => ({ role: 'boss' }), 'shows no node as the leader'],
    [() => ({ role: 'leader', term: 1 }), 'shows every node as the leader'],
    [({ port }) => ({ leader: port === 7001 }), 'gives no term'],
    [() => ({ groups: [{ role: 'leader' }] }), 'groups must be a plain object'],
    [() => ({ groups: new Map([['a', { role: 'leader' }]]) }), 'groups must be a plain object'],
    [() => ({ groups: { a: 'leader' } }), 'groups.a must be an object'],
    [() => ({ groups: { a: { state: 'leader' } } }), 'which has no role, leader or term'],
    [() => ({ role: 'store', groups: { a: { term: 'four' } } }), 'groups.a.term cannot be'],
    [() => ({ groups: { a: { role: 'boss' } } }), 'shows no node as the leader'],
    [() => ({ groups: { a: { role: 'leader', term: 1 } } }), 'shows every node as the leader of group a'],
    [({ port }) => ({ groups: { a: { leader: port === 7001 } } }), 'gives no term for the leader of group a'],
    [({ port }) => (port === 7003 ? Promise.reject(new Error('404')) : shards({ port })), 'status failed at db3: 404'],
    [() => Promise.reject(new Error('wrong password')), 'status failed at db1: wrong password'],
  ])('refuses %s', async (ask, text) => {
    await expect(
      runOf({ ...operations, status: ask, ...(text.includes('no term') && { oneLeaderPerTerm: true }) }).setup(),
    ).rejects.toMatchObject({
      exitCode: EXIT.usage,
      message: expect.stringContaining(text) as unknown,
    });
  });
});

describe('a gateway in front of nodes without clients', () => {
  const [gateway, ...others] = nodes;
  const stores = others.map((node) => ({ ...node, instance: { ...node.instance, hasClients: false } }) as Node);
  const tiers = [
    { name: 'gateway', nodes: ['n1'] },
    { name: 'store', nodes: ['n2', 'n3'] },
  ];
  const TIERS = { tiers: { store: ['db2', 'db3'] } };
  const fail = (): never => {
    throw new Error('not found');
  };

  function behind(atGateway: () => unknown, exports: Exports = {}, atStore: (node: FileNode) => unknown = status) {
    const asked: string[] = [];
    const ask = (node: FileNode): unknown => {
      asked.push(node.name);
      return node.name === 'n1' ? atGateway() : atStore(node);
    };
    const file = { ...operations, ...exports, status: ask };
    return { asked, ...runOf(file, {}, { cluster: { nodes: [gateway, ...stores] }, tiers }) };
  }

  it.each<[string, () => unknown, Exports]>([
    ['it returns groups', () => ({ groups: {} }), {}],
    ['it returns nothing, and the file has tiers', () => undefined, TIERS],
    ['it fails, and the file has tiers', fail, TIERS],
  ])('lets them be asked if %s', async (_, atGateway, exports) => {
    const { setup, leaders } = behind(atGateway, exports);
    await setup();
    expect(await leaders()).toEqual(['n2']);
  });

  it.each<Exports>([{}, { tiers: { gold: ['elsewhere'] } }])('is asked alone with %j', async (exports) => {
    const { setup, leaders, asked } = behind(() => ({ role: 'leader', groups: 4 }), exports);
    await setup();
    expect(await leaders()).toEqual(['n1']);
    expect(asked).toEqual(['n1', 'n1']);
  });

  it('gets a hint how to have them asked', async () => {
    await expect(behind(() => undefined).setup()).rejects.toMatchObject({
      hint: expect.stringContaining('return { groups: {} }') as unknown,
    });
  });

  it('takes an error at one of them for no answer, and does not ask it again at once', async () => {
    const { setup, ask, asked } = behind(fail, TIERS, (node) => (node.name === 'n3' ? fail() : status(node)));
    await setup();
    asked.length = 0;
    expect([await ask(stores[1]), await ask(stores[1])]).toEqual([undefined, undefined]);
    expect(asked).toEqual(['n3']);
  });

  it('shows the error of each tier if no leader is found', async () => {
    await expect(behind(fail, TIERS, () => ({ term: 'x' })).setup()).rejects.toThrow(
      /no node as the leader: status failed at db1: not found; status failed at db3: term cannot be/,
    );
  });
});

describe('the export', () => {
  it('is called whatever its parameter is named', async () => {
    expect(await runOf({ ...operations, status: (server: FileNode) => status(server) }).leaders()).toEqual(['n2']);
  });

  it('is suggested for a similar name', () => {
    const file = readExports('client.mjs', { ...operations, getStatus: status });
    expect([file.status, file.warnings]).toEqual([undefined, ['unknown export "getStatus". Did you mean status?']]);
  });

  it.each<[Exports, string]>([
    [{ oneLeaderPerTerm: true }, 'oneLeaderPerTerm needs status'],
    [{ oneLeaderPerTerm: true, staus: status }, 'Did you mean status?'],
    [{ oneLeaderPerTerm: true, status: '/status' }, 'not a function'],
    [{ oneLeaderPerTerm: 'yes', status }, 'oneLeaderPerTerm cannot be'],
    [{ oneLeaderPerterm: true, status }, 'Did you mean oneLeaderPerTerm?'],
  ])('is refused beside oneLeaderPerTerm: %o', (exports, text) => {
    expect(() => readExports('client.mjs', { ...operations, ...exports })).toThrow(text);
  });
});
