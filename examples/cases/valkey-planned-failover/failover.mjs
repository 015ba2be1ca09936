// Starts planned failovers during the load.
import { setTimeout as sleep } from 'node:timers/promises';
import { defineAdmin } from 'faultline';
import Redis from 'ioredis';

const BUSY_MS = 2000;
const INTERVAL_MS = 50;

async function ask({ host, port }, ...command) {
  const db = new Redis({ host, port, lazyConnect: true, retryStrategy: null, commandTimeout: 3000 });
  db.on('error', () => {}); // The command rejects too.
  return db.call(...command).finally(() => db.disconnect());
}

/** Starts a failover if the node is a replica with a working link to its primary. Returns true if it started one. */
async function promote(node) {
  const info = await ask(node, 'INFO', 'replication');
  return info.includes('master_link_status:up') && (await ask(node, 'CLUSTER', 'FAILOVER')) === 'OK';
}

export const admin = defineAdmin({
  /** One failover takes only milliseconds, so a fault would rarely meet it. */
  async failover(nodes, random, signal) {
    const end = Date.now() + BUSY_MS;
    let count = 0;
    while (Date.now() < end) {
      if (await promote(random.pick(nodes))) count++;
      await sleep(INTERVAL_MS, undefined, { signal });
    }
    return `asked for ${count} planned failovers`;
  },
});
