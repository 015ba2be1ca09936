import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf, realClock, type Node, type WriteCache } from '../../../src/internal.js';
import { HOLDER_VARIABLE } from '../../shared/programs/ledger.js';
import { environmentOf, killMarked, listProcesses } from '../../shared/programs/process-table.js';
import { withBootIds } from '../namespaces/boot-id.js';
import { startHolder } from '../namespaces/holder.js';
import { MemoryDisk } from '../namespaces/memory-disk.js';
import { logOf, nodeAt, provisionTest } from './cluster.js';
import { eventually } from './sockets.js';

/** A controller to be started in fresh namespaces. It uses two nodes, and prints what it saw as JSON. */
const [runDir = '', backoff, ...privateFolders] = process.argv.slice(2);

const SERVER = `require('http').createServer((q, a) => a.end(q.socket.remoteAddress)).listen(80, '0.0.0.0', () =>
  console.log(process.env['cluster.name'], process.cwd()))`;

const request = {
  links: 'packets',
  portNumbers: { client: 80 },
  privateFolders,
  needs: ['clock', 'full-disk'],
  tcpBackoff: backoff === 'kernel' ? 'kernel' : 'short',
} as const;
const cluster = await provisionTest(runDir, 2, request);
const [n1, n2] = [nodeAt(cluster, 0), nodeAt(cluster, 1)];

async function sh(node: Node, script: string, ...args: readonly string[]): Promise<string> {
  const { stdout, stderr } = await node.exec(['sh', '-c', script, 'sh', ...args]);
  return stdout + stderr;
}

async function network() {
  await n1.start({ argv: [process.execPath, '-e', SERVER], env: { 'cluster.name': 'a b' }, logFile: 'node.log' });
  return {
    greeting: await eventually('the server', async () => (await logOf(n1)) || undefined),
    endpoints: [n1.listen('client'), n1.endpoint('client'), n1.peer('n1', 'peer'), n1.peer('n2', 'peer')],
    client: await (await fetch('http://n1')).text(),
    peer: await sh(
      n2,
      '"$@"',
      process.execPath,
      '-e',
      `require('http').get('http://n1', (a) => a.pipe(process.stdout))`,
    ),
    hostname: await sh(n2, 'hostname'),
    ipv6: await sh(n2, 'grep -s eth0 /proc/net/if_inet6'),
    backoff: await sh(n2, 'cat /proc/sys/net/ipv4/tcp_rto_max_ms'),
    capabilities: await sh(n2, 'grep CapEff /proc/self/status'),
  };
}

async function folders() {
  const all = ['/dev/shm', ...privateFolders];
  for (const node of [n1, n2]) await sh(node, 'for f; do hostname >> "$f/whose"; done', ...all);
  await n1.download('/dev/shm/whose', join(runDir, 'whose'));
  const project = await sh(n1, 'LC_ALL=C touch "$1/new"', process.cwd());
  return { project, owners: await sh(n2, 'for f; do cat "$f/whose"; done', ...all) };
}

async function disk() {
  if (!cluster.supports('full-disk')) return undefined;
  const write = (node: Node): Promise<string> => sh(node, 'echo kept | LC_ALL=C cat > file');
  await sh(n1, 'echo data > earlier');
  const fault = await n1.disk.fill();
  return { full: await write(n1), other: await write(n2), end: await fault.end(), healed: await write(n1) };
}

async function clock() {
  if (!cluster.supports('clock')) return undefined;
  await n1.setClock({ offsetMs: 3_600_000 });
  return Math.round((Number(await sh(n1, 'date +%s')) - Number(await sh(n2, 'date +%s'))) / 3600);
}

/** The cache is a stand-in, because an ordinary user may not be allowed to open /dev/fuse. */
async function bootIds() {
  const path = '/proc/sys/kernel/random/boot_id';
  const isHolder = (pid: number): boolean =>
    environmentOf(pid, HOLDER_VARIABLE) === runDir && environmentOf(pid, 'FAULTLINE_NODE') === 'n1';
  const pid = listProcesses().find((info) => isHolder(info.pid))?.pid ?? 0;
  const standIn = { cut: async () => ({}) } as unknown as WriteCache;
  const cache = await withBootIds(standIn, { name: 'n1', pid }, { clock: realClock() });
  const before = await sh(n1, `cat ${path}`);
  const again = await sh(n1, `cat ${path}`);
  await cache.cut({});
  return {
    before,
    again,
    after: await sh(n1, `cat ${path}`),
    fileSystem: await sh(n1, `stat -f -c %T ${path}`),
    others: [await sh(n2, `cat ${path}`), readFileSync(path, 'utf8').trim()],
  };
}

async function failures() {
  const ignore = (): void => undefined;
  const [run, context] = [
    { runId: 'other', runDir, log: ignore },
    { defer: ignore, onLost: ignore },
  ];
  let outgrown: string | undefined;
  await new MemoryDisk('small', runDir, 1).mount(run, { ...context, onLost: ({ message }) => (outgrown = message) });
  writeFileSync(join(runDir, 'nodes/small/file'), Buffer.alloc(2 ** 20));
  writeFileSync(join(runDir, 'broken.sh'), 'echo no veth >&2; false');
  return {
    start: await n2.start({ argv: ['no-such-program'], logFile: 'node.log' }).catch(messageOf),
    exec: await n2.exec(['no-such-program']).catch(messageOf),
    second: await provisionTest(runDir, 1, request).catch(messageOf),
    holder: await startHolder('n3', join(runDir, 'broken.sh'), run, context).catch(messageOf),
    outgrown: await eventually('the alarm', () => outgrown),
  };
}

async function loss() {
  killMarked({ [HOLDER_VARIABLE]: runDir, FAULTLINE_NODE: 'n2' });
  await eventually('the loss', () => cluster.lost?.aborted);
  return messageOf(cluster.lost?.reason);
}

const seen = {
  ...(await network()),
  ...(await folders()),
  disk: await disk(),
  hoursAhead: await clock(),
  bootIds: await bootIds(),
  ...(await failures()),
  lost: await loss(),
};
export type Seen = typeof seen;
await cluster[Symbol.asyncDispose]();
process.stdout.write(JSON.stringify(seen));
