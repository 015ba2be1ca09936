import { expect, it } from 'vitest';
import type { Node } from '../../src/internal.js';
import { POSTGRES } from '../postgres/known.js';
import { knownSqlDatabase } from './known.js';

const SERVER = { product: 'PostgreSQL', follows: true, commit: 'on', fsync: true, fullPages: true };

/** Two pods without a command. The first is the primary. */
function pods(more: object): readonly Node[] {
  return [0, 1].map((port) => ({
    endpoint: () => ({ host: '127.0.0.1', port }),
    instance: { env: {}, argv: [], isContainer: true, label: `db-${port}`, ...more },
  })) as unknown as Node[];
}

async function inspect(nodes: readonly Node[], waits: boolean) {
  const answerAt = (port: number) => async () => ({ rows: [{ ...SERVER, waits, isPrimary: port === 0 }], matched: 0 });
  const connect = async (_: unknown, { port }: { readonly port: number }) => answerAt(port);
  const known = knownSqlDatabase({ ...POSTGRES, dialect: { ...POSTGRES.dialect, driver: async () => connect } });
  const facts = await known.inspect(nodes, new AbortController().signal);
  const system = known.system(facts, (workload, promise) => (workload === 'register') !== (promise === 'eventual'));
  const [workload = ''] = system.workloads;
  return { failover: system.failover, workload, promise: system.promise?.(workload) };
}

it("logs in to a pod without a command with its image's variables", async () => {
  const [account] = await POSTGRES.accounts(pods({ env: { PGPASSWORD_SUPERUSER: 'of-spilo' } }));
  expect(account).toMatchObject({ user: 'postgres', password: 'of-spilo' });
});

it.each([
  [undefined, false, { failover: false, workload: 'register', promise: 'monotonic-reads' }],
  ['Cluster/db', false, { failover: true, workload: 'append' }],
  ['Cluster/db', true, { failover: true, workload: 'append', promise: 'eventual' }],
])('looks for lost writes only under an operator (%s, synchronous: %s)', async (operator, waits, expected) => {
  expect(await inspect(pods({ operator }), waits)).toEqual(expected);
});
