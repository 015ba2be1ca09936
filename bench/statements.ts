import { fork } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import * as pg from '../clusters/shared/statements/testing/postgres.js';
import { aggregate, command, lines } from '../clusters/shared/statements/testing/redis.js';
import type { Protocol } from '../src/internal.js';
import { median } from './median.js';

const PROGRAM = fileURLToPath(new URL('statements-program.js', import.meta.url));
const HOST = '127.0.0.1';
const WARM_UP = 5000;
const ROUNDS = 11;
const STATEMENTS = 500;
const WAYS = { relay: 'plain TCP relay', proxy: 'proxy', gate: 'proxy with a gate' };

interface RoundTrip {
  readonly request: Buffer;
  readonly reply: Buffer;
}

const SQL = 'SELECT id, name, price, stock FROM products WHERE shop = $1 AND name = $2 ORDER BY id LIMIT 5';
const ROWS = Array.from({ length: 5 }, (_, i) => pg.row(`${i}`, 'a product with a name', '1299', '17'));

/** The first round trip opens the connection, and the second is repeated. */
const TRAFFIC: readonly (readonly [Protocol, RoundTrip, RoundTrip])[] = [
  [
    'postgres',
    { request: pg.STARTUP, reply: Buffer.concat([pg.LOGGED_IN, pg.ready()]) },
    {
      request: Buffer.concat([pg.parse('', SQL), pg.bind('', ['7', 'tea']), pg.DESCRIBE_PORTAL, pg.EXECUTE, pg.SYNC]),
      reply: Buffer.concat([
        pg.PARSED,
        pg.BOUND,
        pg.columns(23, 25, 23, 23),
        ...ROWS,
        pg.complete('SELECT 5'),
        pg.ready(),
      ]),
    },
  ],
  [
    'redis',
    { request: command('PING'), reply: lines('+PONG') },
    { request: command('HMGET', 'product:7', 'name', 'price'), reply: aggregate('*', 'a product with a name', '1299') },
  ],
];

/** Microseconds per statement. */
interface Cost {
  readonly time: number;
  readonly cpu: number;
}

/**
 * Measures what the proxy adds to a statement, beside a relay that only copies bytes. Each runs in a process of its
 * own, in front of a database with a canned reply. They take turns, so that other load affects all alike.
 */
export async function benchStatements(): Promise<void> {
  process.stdout.write(`statements: added to each, one at a time, median of ${ROUNDS} rounds of ${STATEMENTS}\n`);
  for (const [protocol, opening, statement] of TRAFFIC) {
    const [direct, relay, ...proxies] = await measure(protocol, opening, statement);
    if (direct === undefined || relay === undefined) throw new Error('a measurement is missing');
    for (const [index, { time, cpu }] of [relay, ...proxies].entries()) {
      const label = `${protocol}, ${Object.values(WAYS)[index]}`.padEnd(28);
      const delay = figure(time - direct.time, relay.time - direct.time);
      process.stdout.write(`  ${label} delay ${delay}   CPU ${figure(cpu, relay.cpu)}\n`);
    }
  }
}

const figure = (us: number, relay: number): string => `${us.toFixed(1).padStart(6)} µs ${(us / relay).toFixed(2)} x`;

/** Returns the cost of a direct connection, and then that of each way. */
async function measure(protocol: Protocol, opening: RoundTrip, statement: RoundTrip): Promise<readonly Cost[]> {
  const database = createServer({ noDelay: true }, (socket) => {
    socket.on('data', (chunk: Buffer) => socket.write(chunk.equals(opening.request) ? opening.reply : statement.reply));
  });
  await once(database.listen(0, HOST), 'listening');
  const { port } = database.address() as AddressInfo;
  const middles = await Promise.all(Object.keys(WAYS).map((way) => startMiddle(way, protocol, port)));
  const paths = [{ port, cpu: async () => 0 }, ...middles].map(({ port, cpu }) => ({
    socket: connect({ host: HOST, port, noDelay: true }),
    cpu,
    costs: [] as Cost[],
  }));
  for (const { socket } of paths) {
    await repeat(socket, opening, 1);
    await repeat(socket, statement, WARM_UP);
  }
  for (let round = 0; round < ROUNDS; round++) {
    for (const { socket, cpu, costs } of paths) {
      const before = await cpu();
      const time = await repeat(socket, statement, STATEMENTS);
      costs.push({ time, cpu: ((await cpu()) - before) / STATEMENTS });
    }
  }
  for (const { socket } of paths) socket.destroy();
  for (const { stop } of middles) stop();
  database.close();
  return paths.map(({ costs }) => ({
    time: median(costs.map(({ time }) => time)),
    cpu: median(costs.map(({ cpu }) => cpu)),
  }));
}

async function startMiddle(way: string, protocol: Protocol, target: number) {
  const child = fork(PROGRAM, [way, protocol, `${target}`]);
  const answer = async (): Promise<number> => Number((await once(child, 'message'))[0]);
  const cpu = (): Promise<number> => {
    child.send('cpu');
    return answer();
  };
  return { port: await answer(), cpu, stop: () => child.disconnect() };
}

/** Returns the median time of a round trip, in microseconds. */
async function repeat(socket: Socket, { request, reply }: RoundTrip, count: number): Promise<number> {
  const times: number[] = [];
  for (let i = 0; i < count; i++) {
    const start = performance.now();
    const expected = socket.bytesRead + reply.length;
    socket.write(request);
    while (socket.bytesRead < expected) await once(socket, 'data');
    times.push(1000 * (performance.now() - start));
  }
  return median(times);
}
