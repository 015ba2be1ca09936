// Replaces faultline's own resharding, which moves keys one by one, by the atomic migration of Redis 8.4 and later.
import { setTimeout as sleep } from 'node:timers/promises';
import { defineAdmin } from 'faultline';
import Redis from 'ioredis';

const BUSY_MS = 2000;
const PATIENCE_MS = 10_000;

async function ask({ host, port }, ...command) {
  const db = new Redis({ host, port, lazyConnect: true, retryStrategy: null, commandTimeout: 3000 });
  db.on('error', () => {}); // The command rejects too.
  return db.call(...command).finally(() => db.disconnect());
}

/** The ranges of slots that a node has. */
async function rangesOf(node) {
  const [line] = (await ask(node, 'CLUSTER', 'NODES')).match(/.*myself.*/);
  return [...line.matchAll(/ (\d+)-(\d+)/g)].map(([, first, last]) => ({ node, first: +first, last: +last }));
}

async function moveLargestRange(nodes, random, signal) {
  const ranges = (await Promise.all(nodes.map(rangesOf))).flat();
  const [{ node: source, first, last }] = ranges.sort((a, b) => b.last - b.first - (a.last - a.first));
  const target = random.pick(nodes.filter((node) => node !== source));
  // A primary that loses its last slot becomes a replica, so the source keeps one.
  const task = await ask(target, 'CLUSTER', 'MIGRATION', 'IMPORT', first + 1, last);
  const isDone = async () => (await ask(target, 'CLUSTER', 'MIGRATION', 'STATUS', 'ID', task))[0].includes('completed');
  const deadline = Date.now() + PATIENCE_MS;
  try {
    while (!(await isDone())) {
      if (Date.now() > deadline) throw new Error('the migration did not finish');
      await sleep(5, undefined, { signal });
    }
  } catch (error) {
    // Redis retries an import forever, and two imports of the same slots can block each other.
    await ask(target, 'CLUSTER', 'MIGRATION', 'CANCEL', 'ID', task);
    throw error;
  }
}

export const admin = defineAdmin({
  /** One migration takes only milliseconds, so a fault would rarely meet it. */
  async reshard(nodes, random, signal) {
    const end = Date.now() + BUSY_MS;
    let count = 0;
    for (; Date.now() < end; count++) await moveLargestRange(nodes, random, signal);
    return `made ${count} atomic migrations`;
  },
});
