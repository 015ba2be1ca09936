/**
 * Calls the functions of a client file in bare loops, and prints what that cost as JSON. The calls are those of the
 * register workload: reads, writes and compare-and-set, on keys that several clients share.
 */
import { pathToFileURL } from 'node:url';

interface ClientFile {
  connect(node: object): Promise<{ close(): void }>;
  read(db: unknown, key: string): Promise<unknown>;
  write(db: unknown, key: string, value: number): Promise<unknown>;
  cas(db: unknown, key: string, from: number, to: number): Promise<unknown>;
}

const [, , path = '', port, clients, seconds] = process.argv;
const file = (await import(pathToFileURL(path).href)) as ClientFile;
const endMs = performance.now() + Number(seconds) * 1000;
let operations = 0;

function call(db: unknown, key: string, n: number): Promise<unknown> {
  if (n % 6 < 3) return file.read(db, key);
  return n % 6 < 5 ? file.write(db, key, n) : file.cas(db, key, n - 1, n);
}

async function loop(client: number): Promise<void> {
  const db = await file.connect({ host: '127.0.0.1', port: Number(port), env: {}, argv: [] });
  while (performance.now() < endMs) await call(db, `bare-${client % 4}`, operations++);
  db.close();
}

const before = process.cpuUsage();
await Promise.all(Array.from({ length: Number(clients) }, (_, client) => loop(client)));
const { user, system } = process.cpuUsage(before);
process.stdout.write(JSON.stringify({ operations, processorSeconds: (user + system) / 1e6 }));
