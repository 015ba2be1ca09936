/** A proxy looks like one server, although it may send reads to replicas that lag behind. */
import { refusal } from '../deployed.js';
import type { SqlSession } from './session.js';

/** A proxy may choose a server for each connection or for each statement, and at random. */
const CONNECTIONS = 8;
const READS = 4;

interface Probe {
  /** The name of the node. */
  readonly label: string;
  readonly table: string;
  /** An expression whose value differs between servers, and which no proxy takes for a write. */
  readonly identity: string;
  connect(): SqlSession;
}

/** Throws a usage error if a read of the table reaches another server than its writes do. */
export async function refuseSplitReads(probe: Probe, signal: AbortSignal): Promise<void> {
  const { label, table, identity } = probe;
  const ask = `SELECT ${identity} AS server, count(*) FROM ${table}`;
  using writer = probe.connect();
  const primary = await writer.transaction(signal, async (sql) => {
    await sql(`DELETE FROM ${table} WHERE name IS NULL`);
    return (await sql(ask)).rows[0]?.['server'];
  });
  for (let connection = 0; connection < CONNECTIONS; connection++) {
    using reader = probe.connect();
    for (let read = 0; read < READS; read++) {
      const { rows } = await reader.until(signal)(ask);
      if (rows[0]?.['server'] === primary) continue;
      throw refusal(
        `${label} sends reads to another server than writes, so they may lag behind`,
        'Name the promise that its reads keep, such as --promise eventual, or test the servers behind it directly.',
      );
    }
  }
}
