import type { Document } from 'mongodb';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { isUsageError } from '../../../src/errors.js';
import { adminCallsOf, type Node } from '../../../src/internal.js';
import { Connections, type Hello } from '../connections.js';
import { knownMongodb } from '../known.js';

/** The replies of each node to `hello`, by its name. */
type Hellos = Readonly<Record<string, Partial<Hello>>>;

interface Cluster {
  readonly hellos: Hellos;
  /** The `host` of each shard, by its name. */
  readonly shards?: (router: string) => Readonly<Record<string, string>>;
  /** The configuration of a set differs from the usual one, or is undefined if the account may not read it. */
  readonly config?: (set: string) => Document | undefined;
  readonly deniedCommand?: string;
  readonly draining?: string;
}

const ROUTER = { ismaster: true, msg: 'isdbgrid' };
const BOTH = { east: 'east/east1,east2,east3', west: 'west/west1,west2,west3' };
const { signal } = new AbortController();

function set(name: string, size: number, more: Partial<Hello> = {}): Hellos {
  const hosts = Array.from({ length: size }, (_, i) => `${name}${i + 1}`);
  const common = { setName: name, hosts, primary: `${name}1`, ...more };
  return Object.fromEntries(hosts.map((me, i) => [me, { ...common, me, ismaster: i === 0, secondary: i > 0 }]));
}

const ROUTERS = { router1: ROUTER, router2: ROUTER };
const FULL = { ...ROUTERS, ...set('cfg', 3, { configsvr: 2 }), ...set('east', 3), ...set('west', 3) };
const changed = (name: string, change: Partial<Hello>): Hellos => ({
  ...FULL,
  [name]: { ...(FULL as Hellos)[name], ...change },
});

function inspect({ hellos, shards = () => BOTH, config = () => ({}), deniedCommand, draining }: Cluster) {
  const helloAt = ({ name }: Node) =>
    ({ ismaster: false, secondary: false, hosts: [], passives: [], arbiters: [], ...hellos[name] }) as Hello;
  const replyTo = (command: string, node: Node): Document | undefined => {
    if (command === 'buildInfo') return { version: '8.0.1' };
    if (command === 'listShards')
      return {
        shards: Object.entries(shards(node.name)).map(([_id, host]) => ({ _id, host, draining: _id === draining })),
      };
    if (command !== 'replSetGetConfig') return {};
    const { setName = '', hosts, arbiters } = helloAt(node);
    const members = [...hosts, ...arbiters].map((host) => ({ votes: 1, arbiterOnly: arbiters.includes(host) }));
    const usual = { members, writeConcernMajorityJournalDefault: true, settings: { electionTimeoutMillis: 2000 } };
    return config(setName) && { config: { ...usual, ...config(setName) } };
  };
  vi.spyOn(Connections.prototype, 'hello').mockImplementation(async (node) => helloAt(node));
  vi.spyOn(Connections.prototype, 'buildInfo').mockResolvedValue({});
  vi.spyOn(Connections.prototype, 'at').mockImplementation((node) => async (command) => {
    const [name = ''] = Object.keys(command);
    const reply = name === deniedCommand ? undefined : replyTo(name, node);
    if (reply === undefined) throw new Error('not authorized');
    return reply;
  });
  const nodes = Object.keys(hellos).map((name) => ({ name, endpoint: () => ({ host: name, port: 1 }) }));
  return knownMongodb.inspect(nodes as unknown as Node[], signal);
}

const systemOf = async (cluster: Cluster) => knownMongodb.system(await inspect(cluster), () => true);

afterEach(() => vi.restoreAllMocks());

describe('a sharded cluster', () => {
  it.each<[Cluster, string]>([
    [
      { hellos: FULL },
      '2 routers, 3 config servers and 2 shards (east with 3 members, west with 3 members). The longest election',
    ],
    [{ hellos: ROUTERS }, 'The nodes do not include the config servers, the shard east and the shard west.'],
    [
      { hellos: FULL, config: (name) => (name === 'cfg' ? {} : undefined) },
      'may not read the settings of east and west',
    ],
    [{ hellos: FULL, shards: () => ({ ...BOTH, config: 'cfg/cfg1' }) }, '3 shards (config with 3 members, east'],
    [{ hellos: FULL, shards: () => ({ s0: BOTH.east, s1: BOTH.west }) }, '(s0 with 3 members, s1 with 3 members)'],
  ])('is described (%#)', async (cluster, words) => {
    expect((await inspect(cluster)).summary).toContain(words);
  });

  it.each<[string, Cluster]>([
    ['the replica set west has not been added as a shard', { hellos: FULL, shards: () => ({ east: BOTH.east }) }],
    ['the replica sets east and west have not been added', { hellos: FULL, shards: () => ({}) }],
    ['the cluster has no shards', { hellos: ROUTERS, shards: () => ({}) }],
    ['the replica set west has no primary', { hellos: { ...ROUTERS, west2: { setName: 'west', secondary: true } } }],
    ['east3 does not follow east1, the primary of east', { hellos: changed('east3', { primary: undefined }) }],
    ['east1 is not yet the primary of east', { hellos: changed('east1', { ismaster: false, secondary: true }) }],
    ['cfg2 is still starting', { hellos: changed('cfg2', { secondary: false }) }],
    ['west2 has not joined', { hellos: changed('west2', { isreplicaset: true, setName: undefined }) }],
  ])('is waited for while %s', async (why, cluster) => {
    const error = await inspect(cluster).catch((thrown: unknown) => thrown);
    expect(String(error)).toContain(why);
    expect(isUsageError(error)).toBe(false);
  });

  it.each<[string, Cluster]>([
    ['no router is among the nodes', { hellos: set('cfg', 3, { configsvr: 2 }) }],
    ['other is neither a router nor a member', { hellos: { ...FULL, other: { ismaster: true } } }],
    ['they list different shards', { hellos: ROUTERS, shards: (router) => (router === 'router1' ? BOTH : {}) }],
    ['the shard old is no replica set', { hellos: ROUTERS, shards: () => ({ old: 'old:27017' }) }],
    ['may not list the shards', { hellos: FULL, deniedCommand: 'listShards' }],
    ['router1 requires a password', { hellos: FULL, deniedCommand: 'find' }],
  ])('is refused if %s', async (why, cluster) => {
    const error = await inspect(cluster).catch((thrown: unknown) => thrown);
    expect(String(error)).toContain(why);
    expect(isUsageError(error)).toBe(true);
  });

  it('gets the time to fail over of its slowest set, and none if a set hides its own', async () => {
    const slow = { settings: { electionTimeoutMillis: 10_000 } };
    const withWest = async (config?: Document) =>
      (await systemOf({ hellos: FULL, config: (name) => (name === 'west' ? config : {}) })).detectionMs;
    expect([await withWest({}), await withWest(slow), await withWest()]).toEqual([4300, 13_500, undefined]);
  });

  it('survives a power failure only if every set waits for its journal', async () => {
    const lazy = { writeConcernMajorityJournalDefault: false };
    const careless = await systemOf({ hellos: FULL, config: (name) => (name === 'west' ? lazy : {}) });
    expect((await systemOf({ hellos: FULL })).survivesPower?.({})).toBe(true);
    expect(careless.survivesPower?.({})).toContain('-o journal=true');
    expect(careless.durable).toBe(false);
  });

  it('runs no transactions if a shard has an arbiter', async () => {
    const system = await systemOf({ hellos: { ...FULL, ...set('west', 3, { arbiters: ['west4'] }) } });
    expect(() => system.promise?.('list-append', {})).toThrow('the shard west has an arbiter');
    expect(system.promise?.('set', {})).toBe('eventual');
  });

  it('puts no keys on a shard that is being removed', async () => {
    const { settings } = await inspect({ hellos: FULL, draining: 'east' });
    expect(settings).toMatchObject({ sharding: { shards: [{ name: 'west' }] } });
  });

  it('says what its setup changes', async () => {
    expect((await systemOf({ hellos: FULL })).footprint?.('x')).toMatch(/enableSharding.*config\.collections.*chunks/);
  });

  it('moves chunks only if it has several shards', async () => {
    const single = await systemOf({ hellos: ROUTERS, shards: () => ({ east: BOTH.east }) });
    expect(Object.keys(adminCallsOf(await systemOf({ hellos: FULL })))).toEqual(['move-chunk']);
    expect(adminCallsOf(single)).toEqual({});
  });
});
