import { expect, it } from 'vitest';
import { ownershipOn } from '../../runner/registry/cluster-facts.js';
import { promiseOf, type Setup } from './isolation.js';
import { hasAsyncCommits, setupOf, transactionParts, usualSetup } from './known-transactions.js';

type Server = Parameters<typeof usualSetup>[0][number];

const NODE: Server = { product: 'MariaDB', isolation: 'serializable', isPrimary: true, snapshotIsolation: true };
const of = (...servers: readonly Partial<Server>[]) => servers.map((server) => ({ ...NODE, ...server }));
const REPLICATED = of({ isPrimary: false, isolation: 'repeatable-read' }, {});

it.each<[string, readonly Server[], Partial<Setup>, string]>([
  ['a replica with another default', REPLICATED, { layout: 'replicas', reads: 'own' }, 'serializable'],
  ['one Galera node', of({ syncWait: 0 }), { layout: 'single' }, 'serializable'],
  ['Galera', of({ syncWait: 1 }, { syncWait: 7 }), { layout: 'writers' }, 'strong-snapshot-isolation'],
  ['Galera with a node that lags', of({ syncWait: 7 }, { syncWait: 0 }), { syncWait: 0 }, 'snapshot-isolation'],
  ['one careless writer', of({}, { snapshotIsolation: false }), { snapshotIsolation: false }, 'snapshot-isolation'],
])('the setup of %s', (_, servers, setup, promise) => {
  expect(usualSetup(servers)).toMatchObject(setup);
  expect(promiseOf(usualSetup(servers))).toBe(promise);
});

it('reads at the primary if a failover can take back what a node has shown', () => {
  const usual = usualSetup(REPLICATED, true);
  expect(usual.reads).toBe('primary');
  const advice = transactionParts(usual, { failover: true }).advice?.('list-append', {
    isolation: 'read-committed',
    reads: 'own',
  });
  expect(advice?.['incompatible-order']).toContain('-o reads=primary');
});

it('blames lost writes on a failover that does not wait', () => {
  const adviceWith = (failover: boolean) =>
    transactionParts(usualSetup(REPLICATED), { failover, lossCure: 'Wait.' }).advice?.('list-append', {});
  expect(adviceWith(true)).toMatchObject({ 'lost-acknowledged': 'Wait.', 'incompatible-order': 'Wait.' });
  expect(adviceWith(false)).not.toHaveProperty('lost-acknowledged');
});

it.each([
  [true, 'compose', [], false, {}],
  ['flushed', 'compose', ['kill'], false, {}],
  ['flushed', 'compose', [], true, {}],
  [false, 'at', [], false, {}],
  [false, 'attach', [], false, {}],
  [false, 'compose', [], false, { reads: 'primary' }],
  [false, 'compose', [], false, { asyncCommits: false }],
  [true, 'at', [], false, { asyncCommits: true }],
])(
  'commits skip the flush (%s) with --%s, faults %j, failover %s and %j',
  (skips, provider, nemeses, failover, options) => {
    const usual: Setup = { product: 'PostgreSQL', isolation: 'repeatable-read', reads: 'own', layout: 'replicas' };
    const setup = setupOf(usual, 'list-append', options);
    expect(
      hasAsyncCommits(
        setup,
        failover,
        { workload: 'list-append', systemOptions: options, nemeses },
        { ownership: ownershipOn(provider) },
      ),
    ).toBe(skips);
  },
);

it('has no primary to read at if several nodes accept writes', () => {
  expect(() => setupOf(usualSetup(of({}, {})), 'bank', { reads: 'primary' })).toThrow('there is no primary');
});
