// Shows the loss without faultline: node reproduce.mjs [valkey-server | redis-server] [pause in ms]
// It needs the package ioredis, and starts four servers on 127.0.0.1, with the default timeouts.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis';

const [program = 'valkey-server', pauseMs = 11_000] = process.argv.slice(2);
const SETTINGS =
  '--bind 127.0.0.1 --cluster-enabled yes --cluster-replica-no-failover yes --repl-diskless-sync-delay 0';

async function start(port) {
  const cwd = mkdtempSync(join(tmpdir(), 'failover-'));
  const server = spawn(program, ['--port', port, ...SETTINGS.split(' ')], { cwd });
  process.on('exit', () => server.kill('SIGKILL') && rmSync(cwd, { recursive: true }));
  await once(server.stdout, 'data');
  return { server, db: new Redis({ port }).on('error', () => {}) };
}

async function until(condition) {
  while (!(await condition().catch(() => false))) await sleep(20);
}

const isLinked = async ({ db }) => (await db.info('replication')).includes('master_link_status:up');

const nodes = await Promise.all([7701, 7702, 7703, 7704].map(start));
const [primary, replica, ...voters] = nodes;
await primary.db.cluster('ADDSLOTSRANGE', 0, 16381);
await voters[0].db.cluster('ADDSLOTS', 16382);
await voters[1].db.cluster('ADDSLOTS', 16383);
for (const { db } of nodes.slice(1)) await db.cluster('MEET', '127.0.0.1', 7701);
for (const { db } of nodes) await until(async () => (await db.cluster('INFO')).includes('state:ok'));
await replica.db.cluster('REPLICATE', await primary.db.cluster('MYID'));
await until(() => isLinked(replica));
await sleep(3000); // The voters must have heard of the replica.

// The voters are stopped for a moment, so that the primary is sure to be stopped before the election ends.
for (const { server } of voters) server.kill('SIGSTOP');
await replica.db.cluster('FAILOVER');
await sleep(300);
const writing = primary.db.set('b', 1).catch((error) => error.message);
await sleep(300);
primary.server.kill('SIGSTOP');
for (const { server } of voters) server.kill('SIGCONT');
await sleep(Number(pauseMs));
primary.server.kill('SIGCONT');

const answer = await writing;
await until(() => isLinked(primary));
const value = await replica.db.get('b');
console.log(`SET b 1 returned ${answer}. Now GET b returns ${value}.`);
process.exit(answer === 'OK' && value === null ? 1 : 0);
