import { execa } from 'execa';
import { expect, it } from 'vitest';
import type { DoctorFinding } from '../../commands/doctor/finding.js';
import { BIN, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();

/** Both nodes keep their registers in the folder of the first. */
file(
  'server.mjs',
  `import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
const [host, port, data] = process.argv.slice(2);
createServer(async (request, response) => {
  const path = data + request.url;
  const body = await text(request).catch(() => '');
  if (body !== '') {
    writeFileSync(path + port, body);
    renameSync(path + port, path);
  }
  response.end(existsSync(path) ? readFileSync(path) : 'null');
}).listen(Number(port), host);`,
);

file(
  'adapter.mjs',
  `import { fileURLToPath } from 'node:url';
import { defineSystem, neverConnected } from 'faultline';
const SERVER = fileURLToPath(new URL('server.mjs', import.meta.url));
const ask = async ({ host, port }, key, body, signal) =>
  (await fetch('http://' + host + ':' + port + '/' + key, { method: 'POST', body, signal })).json();
let leader = 'n1';
let isBroken;
const refuseIfBroken = () => {
  if (isBroken) throw new Error('no such command');
};
export default defineSystem({
  name: 'shared',
  workloads: ['register'],
  nodes: 2,
  links: 'relays',
  recoveryMs: 2000,
  capabilities: ['transfer'],
  options: { broken: false },
  start(node, { cluster, systemOptions }) {
    isBroken = systemOptions.broken;
    const { host, port } = node.listen('client');
    return [process.execPath, SERVER, host, String(port), cluster.nodes[0].dataDir];
  },
  trustClient: true,
  primaries: () => [leader],
  compact: refuseIfBroken,
  transfer(_, to) {
    refuseIfBroken();
    leader = to.name;
    return 'done';
  },
  client: {
    connect: ({ node }) => node.endpoint('client'),
    operations: {
      read: (db, { key }, signal) => ask(db, key, '', signal),
      readReplica: (db, { key }, signal) => ask(db, key, '', signal),
      write: (db, { key, value }, signal) => ask(db, key, String(value), signal),
      deleteKey: (db, { key }, signal) => ask(db, key, isBroken ? '' : 'null', signal),
    },
    isDefinite: neverConnected,
  },
});`,
);

/** The results of the checks that need more than the usual operations. */
async function extras(broken: boolean): Promise<readonly string[]> {
  const argv = [BIN, 'doctor', '--json', '--plugin', './adapter.mjs', '-o', `broken=${broken}`];
  const { stdout, stderr } = await execa(process.execPath, argv, {
    cwd: folder,
    env: { TMPDIR: folder },
    reject: false,
  });
  expect(stdout, stderr).not.toBe('');
  const findings = stdout.split('\n').map((line) => JSON.parse(line) as DoctorFinding);
  const wanted = findings.filter(({ check }) => ['optional', 'compact', 'transfer'].includes(check));
  return wanted.map(({ status, detail }) => `${status}: ${detail}`);
}

it.concurrent('doctor tries deleteKey, readReplica, compact and transfer', async () => {
  expect(await extras(false)).toEqual([
    'ok: deleteKey and readReplica worked at every node',
    'ok: every node has agreed to compact its log',
    'ok: n1 has handed over to n2',
  ]);
});

it.concurrent('doctor says which of them are broken', async () => {
  expect(await extras(true)).toEqual([
    expect.stringMatching(/^failed: read at n1 returned -?\d+ instead of null after deleteKey$/),
    expect.stringMatching(/^failed: compact failed at n\d: no such command$/),
    'failed: transfer failed at n1: no such command',
  ]);
});
