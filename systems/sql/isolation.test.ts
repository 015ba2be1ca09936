import { expect, it } from 'vitest';
import { adviceOf } from './advice.js';
import { isolationOption, promiseOf, readsAtReplicas, type Setup } from './isolation.js';

const POSTGRES: Setup = { product: 'PostgreSQL', isolation: 'repeatable-read', reads: 'own', layout: 'single' };
const STANDBY: Setup = { ...POSTGRES, layout: 'replicas' };
const MYSQL: Setup = { ...POSTGRES, product: 'MySQL' };
const MARIADB: Setup = { ...POSTGRES, product: 'MariaDB', snapshotIsolation: false };
const GALERA: Setup = { ...MARIADB, layout: 'writers', syncWait: 0 };

it.each(['read-committed', 'READ COMMITTED', 'read_committed', ' Read  committed'])('accepts the level %j', (name) => {
  expect(isolationOption.parse(name)).toBe('read-committed');
});

it.each<[Setup, string, boolean]>([
  [{ ...POSTGRES, isolation: 'read-uncommitted' }, 'read-committed', false],
  [{ ...MYSQL, isolation: 'read-uncommitted' }, 'read-uncommitted', false],
  [{ ...GALERA, isolation: 'read-committed', syncWait: 7 }, 'read-committed', false],
  [MYSQL, 'snapshot-isolation', false],
  [STANDBY, 'snapshot-isolation', true],
  [{ ...STANDBY, reads: 'primary' }, 'snapshot-isolation', false],
  [{ ...STANDBY, isolation: 'serializable' }, 'serializable', false],
  [{ ...GALERA, syncWait: 6 }, 'snapshot-isolation', false],
  [{ ...GALERA, syncWait: 7 }, 'strong-snapshot-isolation', false],
  [{ ...GALERA, isolation: 'serializable' }, 'snapshot-isolation', false],
  [{ ...GALERA, isolation: 'serializable', layout: 'single' }, 'serializable', false],
])('%j promises %s, with reads at replicas: %s', (setup, promise, atReplicas) => {
  expect([promiseOf(setup), readsAtReplicas(setup)]).toEqual([promise, atReplicas]);
});

it.each<[string, Setup, string]>([
  ['lost-update', MYSQL, '-o isolation=serializable'],
  ['lost-update', MARIADB, 'Set innodb_snapshot_isolation=ON'],
  ['wrong-total', GALERA, 'Set innodb_snapshot_isolation=ON, which makes such a transaction fail.'],
  ['lost-update', { ...POSTGRES, isolation: 'read-committed' }, '-o isolation=repeatable-read'],
  ['lost-update', { ...MYSQL, isolation: 'read-committed' }, '-o isolation=serializable'],
  ['valid', { ...POSTGRES, isolation: 'read-committed' }, 'READ COMMITTED allows lost updates'],
  ['long-fork', STANDBY, '-o reads=primary'],
  ['stale-read', STANDBY, '-o reads=primary'],
  ['stale-read', GALERA, 'Set wsrep_sync_wait=7'],
  ['write-skew', POSTGRES, '-o isolation=serializable'],
  ['write-skew', GALERA, 'to one node'],
])('the cure for %s with %j is %j', (kind, setup, cure) => {
  expect(adviceOf(setup, 'known')[kind]).toContain(cure);
});

it.each<[string, Setup]>([
  ['lost-update', POSTGRES],
  ['lost-update', { ...MARIADB, snapshotIsolation: true }],
  ['lost-update', { ...MYSQL, isolation: 'serializable' }],
  ['long-fork', { ...STANDBY, reads: 'primary' }],
  ['stale-read', { ...GALERA, syncWait: 7 }],
  ['aborted-read', MYSQL],
  ['long-fork', MARIADB],
  ['stale-read', { ...GALERA, layout: 'single' }],
])('no setting is blamed for %s with %j', (kind, setup) => {
  expect(adviceOf(setup, 'known')[kind]).toBeUndefined();
});

it('names the options of a bundled system', () => {
  expect(adviceOf(GALERA, 'bundled')['lost-update']).toContain('-o snapshotIsolation=true');
});
