// Shows without faultline that MySQL cannot repair a torn page 5 of ibdata1: node reproduce.mjs [PATH_OF_MYSQLD]
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const PAGE = 5;
const PAGE_BYTES = 16_384;
const BLOCK_BYTES = 4096;
const mysqld = process.argv[2] ?? '/usr/sbin/mysqld';
const mysql = process.argv[2] ? join(dirname(mysqld), 'mysql') : 'mysql';
const folder = mkdtempSync(join(tmpdir(), 'mysql-torn-'));
const original = join(folder, 'original');
const COMMON = ['--no-defaults', `--socket=${join(folder, 'socket')}`];
let server;

function flagsFor(data) {
  const files = [`--datadir=${data}`, `--log-error=${data}.log`, `--user=${userInfo().username}`];
  return [...COMMON, ...files, '--skip-networking', '--mysqlx=OFF', '--innodb-flush-method=fsync'];
}

const isRunning = () => server.exitCode === null && server.signalCode === null;
const ask = (input) => spawnSync(mysql, [...COMMON, '--user=root'], { input }).status === 0;
const pageIn = (data) => readFileSync(join(data, 'ibdata1')).subarray(PAGE * PAGE_BYTES, (PAGE + 1) * PAGE_BYTES);

/** Returns whether the server came up. */
async function start(data) {
  server = spawn(mysqld, flagsFor(data), { stdio: 'ignore' });
  while (isRunning() && !ask('SELECT 1')) await sleep(200);
  return isRunning();
}

async function stop(signal) {
  if (server?.kill(signal)) await once(server, 'exit');
}

/** Commits rows until the server has written the page, and kills it before it can sync that write. */
async function killBeforeSync() {
  const path = join(original, 'ibdata1');
  const words = ['-f', '-o', '/dev/null', '-P', path, '-e', 'inject=fsync,fdatasync:signal=KILL', '-p', server.pid];
  const strace = spawn('strace', words, { stdio: ['ignore', 'ignore', 'pipe'] });
  await once(strace.stderr, 'data');
  const before = pageIn(original);
  for (let second = 0; second < 120 && isRunning(); second++) {
    ask('INSERT INTO test.t VALUES ();'.repeat(300));
    await sleep(1000);
  }
  if (isRunning() || before.equals(pageIn(original))) throw new Error(`The server has not written page ${PAGE}.`);
  return before;
}

/** Starts the server on a copy of its files, with this content of the page. */
async function startWith(name, page) {
  const data = join(folder, name);
  cpSync(original, data, { recursive: true });
  const system = readFileSync(join(data, 'ibdata1'));
  page.copy(system, PAGE * PAGE_BYTES);
  writeFileSync(join(data, 'ibdata1'), system);
  const hasStarted = await start(data);
  await stop('SIGKILL');
  const error = /\[ERROR\] .*\] (.*)/.exec(readFileSync(`${data}.log`, 'utf8'))?.[1];
  console.log(`  ${name}: ${hasStarted ? 'starts' : `does not start: ${error}`}`);
}

try {
  execFileSync(mysqld, [...flagsFor(original), '--initialize-insecure']);
  await start(original);
  ask('CREATE DATABASE test; CREATE TABLE test.t (id SERIAL)');
  const before = await killBeforeSync();
  const after = pageIn(original);
  const copies = readdirSync(original).filter((name) => name.endsWith('.dblwr'));
  const copy = copies.find((name) => readFileSync(join(original, name)).includes(after));
  console.log(`Page ${PAGE} is written, but not synced. An intact copy is in ${copy ?? 'no doublewrite file'}.`);
  console.log('The server is started after a power failure. Of that write, the disk has:');
  await startWith('the first 4 KB', Buffer.concat([after.subarray(0, BLOCK_BYTES), before.subarray(BLOCK_BYTES)]));
  await startWith('nothing (control)', before);
  await startWith('everything (control)', after);
} finally {
  await stop('SIGKILL');
  rmSync(folder, { recursive: true });
}
