import { defineClient, isRecord, messageOf, type ClientAdapter, type Node, type Run } from '../../src/index.js';
import { Session, type Login } from './session.js';

const SETUP_MS = 90_000;
const TABLES = [
  'registers (name VARCHAR(100) PRIMARY KEY, value INT NOT NULL)',
  'elements (name VARCHAR(100), value INT, PRIMARY KEY (name, value))',
];

/**
 * The errors after which a statement has not taken effect and never will. ER_ERROR_DURING_COMMIT is not among them: a
 * node that is cut off reports it for writes that the others may commit.
 */
const REFUSALS: ReadonlySet<unknown> = new Set([
  // Galera refuses statements on a node that is not ready.
  'ER_UNKNOWN_COM_ERROR',
  // The statement gave up waiting for a lock, or for its node to catch up.
  'ER_LOCK_WAIT_TIMEOUT',
  // The statement lost a conflict and was rolled back.
  'ER_LOCK_DEADLOCK',
]);

/** Clients for the servers that `loginAt` names. Each operation is one statement, sent once to the client's node. */
export function sqlClients(loginAt: (node: Node, run: Run) => Login): ClientAdapter {
  return defineClient({
    setup: async (run, signal) => {
      const logins = run.cluster.nodes.map((node) => loginAt(node, run));
      const inTime = run.clock.within(SETUP_MS, signal);
      for (const login of logins) await untilServing(login, run, inTime);
      using session = new Session(logins[0] as Login);
      for (const table of TABLES) await session.change(`CREATE TABLE ${table} ENGINE = InnoDB`, [], inTime);
    },
    connect: ({ node }, run) => ({ session: new Session(loginAt(node, run)), sets: run.workload === 'set' }),
    operations: {
      read: async ({ session, sets }, { key }, signal) => {
        const sql = `SELECT value FROM ${sets ? 'elements' : 'registers'} WHERE name = ?`;
        const values = (await session.rows(sql, [key], signal)).map(({ value }) => value);
        return sets ? values : (values[0] ?? null);
      },
      write: ({ session }, { key, value }, signal) =>
        session.change(
          'INSERT INTO registers VALUES (?, ?) ON DUPLICATE KEY UPDATE value = ?',
          [key, value, value],
          signal,
        ),
      cas: async ({ session }, { key, value: [from, to] }, signal) =>
        (await session.change(
          'UPDATE registers SET value = ? WHERE name = ? AND value = ?',
          [to, key, from],
          signal,
        )) === 1,
      add: async ({ session }, { key, value }, signal) =>
        void (await session.change('INSERT INTO elements VALUES (?, ?)', [key, value], signal)),
    },
    isDefinite: (error) => isRecord(error) && REFUSALS.has(error['code']),
    close: ({ session }) => session[Symbol.dispose](),
  });
}

async function untilServing(login: Login, { clock }: Run, signal: AbortSignal): Promise<void> {
  using session = new Session(login);
  for (;;) {
    try {
      // Galera answers a SELECT without tables even on a node that is not ready.
      return void (await session.change('DO 1', [], signal));
    } catch (error) {
      await clock.sleep(100, signal).catch(() => {
        throw new Error(`${login.host} did not serve within ${SETUP_MS / 1000} s: ${messageOf(error)}`);
      });
    }
  }
}
