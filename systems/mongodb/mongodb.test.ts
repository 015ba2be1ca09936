import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { Failed, realClock, type Node } from '../../src/internal.js';
import { adviceOf, concernsOf, conditionsOf, lossOf } from './concerns.js';
import type { Send } from './connections.js';
import { refusalByMember, refusalByRouter, rethrow } from './errors.js';
import { primaryOf, type Member } from './members.js';
import { transaction } from './operations.js';
import { Roles } from './roles.js';
import type { Settings } from './settings.js';
import { settingsOf } from './sharded/inspect.js';

const SET: Settings = { account: 0, database: 'd', isReplicaSet: true, copies: 3, failover: true, w: 'majority' };
const ALONE: Settings = { ...SET, isReplicaSet: false, copies: 1, failover: false, w: 1 };
const EAST = { name: 'east', set: 'east', copies: 3 };
const ONE_SHARD: Settings = { ...SET, sharding: { routers: ['n1'], shards: [EAST] } };
const SHARDED: Settings = {
  ...SET,
  sharding: { routers: ['n1'], shards: [EAST, { name: 'west', set: 'w', copies: 1 }] },
};

const member = (name: string, more: Partial<Member> = {}): Member => ({
  ...{ node: { name } as Node, me: name, setName: 'rs', primary: 'a', hosts: ['a', 'b'], passives: [], arbiters: [] },
  ...{ ismaster: name === 'a', secondary: name !== 'a', arbiterOnly: false, hidden: false, isreplicaset: false },
  ...{ electionId: '', ...more },
});

describe('the concerns', () => {
  it.each([
    ['set', {}, 'eventual'],
    ['set', { w: 1, readConcern: 'linearizable' }, 'linearizable'],
    ['register', {}, 'linearizable'],
    ['set', { readPreference: 'secondary' }, 'eventual'],
    ['register', { readPreference: 'nearest' }, 'sequential'],
    ['bank', {}, 'snapshot-isolation'],
    ['list-append', { readConcern: 'local' }, 'read-committed'],
  ])('of %s with %j promise %s', (workload, options, promise) => {
    expect(concernsOf(SET, workload, options).promise).toBe(promise);
  });

  it("are MongoDB's own for plain reads", () => {
    expect(concernsOf(SET, 'set', {}, 'eventual')).toMatchObject({ readConcern: 'local', readPreference: 'primary' });
  });

  it.each([
    [SET, 'set', { w: 4 }, 'with data is 3'],
    [SET, 'set', { readPreference: 'secondary', readConcern: 'linearizable' }, 'only the primary'],
    [SET, 'bank', { readPreference: 'nearest' }, 'only the primary serves transactions'],
    [SET, 'bank', { readConcern: 'linearizable' }, 'does not apply'],
    [ALONE, 'set', { readPreference: 'secondary' }, 'no secondary'],
    [SHARDED, 'set', { w: 2 }, 'with data in the shard west is 1'],
    [SHARDED, 'set', { readPreference: 'secondary' }, 'no secondary in the shard west'],
  ])('are refused if no operation could succeed (%#)', (settings, workload, options, why) => {
    expect(() => concernsOf(settings, workload, options)).toThrow(why);
  });

  it.each([
    [SET, {}, undefined],
    [{ ...SET, w: 1 }, {}, '-o w=majority'],
    [{ ...SET, writeConcernMajorityJournalDefault: false }, {}, '-o journal=true'],
    [ALONE, {}, undefined],
    [ALONE, { journal: false }, '-o journal=true'],
  ])('have a cure only if they can lose writes (%#)', (settings, options, cure) => {
    const concerns = concernsOf(settings, 'set', options);
    const expected: unknown = cure && expect.stringContaining(cure);
    expect([lossOf(settings, concerns.write), adviceOf(settings, concerns)['lost-acknowledged']]).toEqual([
      expected,
      expected,
    ]);
  });

  it.each([
    ['stale-read', 'set', { w: 1, readConcern: 'linearizable' }, 'w=majority'],
    ['stale-read', 'set', { w: 1 }, 'readConcern=linearizable'],
    ['read-your-writes', 'register', { w: 1, readConcern: 'majority' }, 'w=majority'],
    ['write-skew', 'list-append', {}, 'at most snapshot isolation'],
    ['dependency-cycle', 'list-append', {}, 'at most snapshot isolation'],
    ['lost-add', 'counter', { w: 1, readConcern: 'local' }, undefined],
    ['phantom-value', 'register', { w: 1 }, undefined],
    ['invalid', 'set', { w: 1 }, undefined],
  ])('after %s in %s with %j name the cure %s', (kind, workload, options, cure) => {
    const expected: unknown = cure && expect.stringContaining(cure);
    expect(adviceOf(SET, concernsOf(SET, workload, options))[kind]).toEqual(expected);
  });
});

describe('the concerns of a sharded cluster', () => {
  it.each([
    ['list-append', {}, 'snapshot-isolation'],
    ['list-append', { readConcern: 'local' }, 'read-committed'],
    ['list-append', { readConcern: 'majority' }, 'read-committed'],
    ['register', {}, 'linearizable'],
    ['register', { readConcern: 'majority' }, 'cache'],
  ])('for %s with %j promise %s', (workload, options, promise) => {
    expect(concernsOf(SHARDED, workload, options).promise).toBe(promise);
  });

  it.each([
    [SHARDED, 'local', true],
    [SHARDED, 'majority', true],
    [SHARDED, 'snapshot', false],
    [ONE_SHARD, 'local', false],
    [SET, 'local', false],
  ])('explain a fractured read only if no snapshot spans the shards (%#)', (settings, readConcern, explains) => {
    const concerns = concernsOf(settings, 'list-append', { readConcern }, 'snapshot-isolation');
    expect(adviceOf(settings, concerns)['fractured-read']?.includes('-o readConcern=snapshot') ?? false).toBe(explains);
    expect(conditionsOf(settings, concerns).includes('no snapshot across shards')).toBe(explains);
  });

  it.each([
    [undefined, {}, true],
    ['the shard east has an arbiter', {}, false],
    [undefined, { readPreference: 'nearest' }, false],
  ])('suggest transactions only if they can run (%#)', (transactionObstacle, options, suggests) => {
    const settings = { ...SET, sharding: { routers: ['n1'], shards: [EAST, EAST], transactionObstacle } };
    const { valid = '' } = adviceOf(settings, concernsOf(settings, 'set', options));
    expect(valid.includes('list-append')).toBe(suggests);
  });
});

it.each([
  ['a is part of a sharded MongoDB', [member('a', { configsvr: 2 })]],
  ['b has not joined', [member('a'), member('b', { isreplicaset: true })]],
  ['b is still starting', [member('a'), member('b', { secondary: false })]],
  ['not in the same replica set', [member('a'), member('b', { setName: 'other' })]],
  ['sets of their own', [member('a'), member('c', { ismaster: true })]],
  ['b does not follow a', [member('a'), member('b', { ismaster: true, primary: 'b' })]],
  ['none of the nodes is the primary', [member('b')]],
  ['b can become the primary', [member('a')]],
])('does not test members of which it says "%s"', (why, members) => {
  expect(() => primaryOf(members)).toThrow(why);
});

it.each([{ secondaryDelaySecs: 60 }, { slaveDelay: 60 }, { hidden: true }])(
  'sends a client to its own primary or else the newest, and no reads to a member with %j',
  async (unfit) => {
    const members = [
      member('a', { electionId: '09' }),
      member('b', { electionId: '0a', ismaster: true, secondary: false }),
      member('c', unfit),
      member('d', { slaveDelay: 0 }),
    ];
    const nodes = members.map(({ node }) => node);
    const roles = new Roles(nodes, { hello: async (node) => members[nodes.indexOf(node)] as Member }, realClock());
    expect(() => roles.select('primary')).toThrow(Failed);
    await setImmediate();
    const chosen = (['primary', 'secondary', 'nearest'] as const).map((preference) =>
      nodes.map((home) => roles.select(preference, home).name).join(''),
    );
    expect(chosen).toEqual(['abbb', 'dddd', 'abbd']);
  },
);

it.each([
  ['MongoServerError', 10_107, true],
  ['MongoServerSelectionError', undefined, true],
  ['MongoWriteConcernError', 10_107, false],
  ['MongoServerError', 11_602, false],
  ['MongoNetworkError', undefined, false],
])('takes a %s with code %s for a definite failure: %s', async (name, code, isDefinite) => {
  const failing = Promise.reject(Object.assign(new Error('no'), { name, code })).catch((error: unknown) =>
    rethrow(error, {}, refusalByMember),
  );
  expect(await failing.catch((error: unknown) => error instanceof Failed)).toBe(isDefinite);
});

const UPDATE = { update: 'c' };
const commit = (w: number | string) => ({ commitTransaction: 1, writeConcern: { w } });
const NO_SUCH_TRANSACTION = { code: 251, errorLabels: ['TransientTransactionError'] };

it.each([
  ['a write conflict', UPDATE, { code: 112 }, true],
  ['no connection', UPDATE, { name: 'MongoServerSelectionError' }, true],
  ['NotWritablePrimary', UPDATE, { code: 10_107 }, false],
  ['HostUnreachable', UPDATE, { code: 6 }, false],
  ['StaleConfig', UPDATE, { code: 13_388 }, false],
  ['NoSuchTransaction at a majority', commit('majority'), NO_SUCH_TRANSACTION, true],
  ['NoSuchTransaction at one member', commit(1), NO_SUCH_TRANSACTION, false],
  ['NoSuchTransaction without the label', commit('majority'), { code: 251 }, false],
  ['an unmet write concern', commit('majority'), { ...NO_SUCH_TRANSACTION, name: 'MongoWriteConcernError' }, false],
  ['a label of the driver', commit('majority'), { ...NO_SUCH_TRANSACTION, name: 'MongoNetworkError' }, false],
  ['an unknown result', commit('majority'), { code: 50, errorLabels: ['UnknownTransactionCommitResult'] }, false],
  ['a commit at a deposed primary', commit('majority'), { code: 10_107, errorLabels: ['RetryableWriteError'] }, false],
])('knows whether %s at a router is a definite failure', (_, command, fields, isDefinite) => {
  const error = Object.assign(new Error('no'), { name: 'MongoServerError' }, fields);
  expect(() => rethrow(error, command, refusalByRouter)).toThrow(isDefinite ? Failed : error);
});

it.each([
  ['update', ['update', 'abortTransaction'], true],
  ['commitTransaction', ['update', 'commitTransaction'], false],
])('repeats nothing if the connection breaks at the %s of a transaction', async (broken, commands, isDefinite) => {
  const sent: unknown[] = [];
  const send: Send = async (command) => {
    sent.push(Object.keys(command)[0]);
    if (broken in command) throw new Error('connection closed');
    return {};
  };
  const { signal } = new AbortController();
  const ended = transaction(
    { until: () => send, nextNumber: () => 1n },
    { signal, clock: realClock() },
    concernsOf(SET, 'bank', {}),
    (inside) => inside({ update: 'c' }),
  );
  expect(await ended.catch((error: unknown) => error instanceof Failed)).toBe(isDefinite);
  expect(sent).toEqual(commands);
});

it.each([
  ['8.0.17', 'secondary', 2, true],
  ['6.0.1', 'primaryPreferred', 2, true],
  ['8.0.17', 'primary', 2, false],
  ['8.0.17', 'secondary', 1, false],
  ['8.2.0', 'secondary', 2, false],
  ['10.0.0', 'nearest', 2, false],
])('on %s with %s and %i shards, a missed document may be due to a move: %s', (version, readPreference, count, may) => {
  const shards = [EAST, { ...EAST, name: 'west' }].slice(0, count);
  const settings = { ...SET, ...settingsOf({ version, routers: ['n1'], shards, sets: [] }) };
  const advice = adviceOf(settings, concernsOf(settings, 'register', { readPreference }));
  for (const kind of ['stale-read', 'monotonic-reads', 'read-your-writes', 'invalid'])
    expect(advice[kind]?.includes('_waitForDelete') ?? false).toBe(may);
});
