// @module-tag long
import { execa, execaSync } from 'execa';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { everythingLabelled } from '../../clusters/docker/clean.js';
import { connectEngine } from '../../clusters/docker/engine/connect.js';
import { LABEL } from '../../clusters/docker/labels.js';
import { engineObstacle } from '../../clusters/docker/testing/engine.js';
import { OWN_USER } from '../../clusters/shared/links/testing/obstacle.js';

const BIN = fileURLToPath(new URL('../../bin/faultline.js', import.meta.url));
/** Like a container with a mounted socket, it has another name, and neither the engine's bridges nor its ports. */
const APART = [...OWN_USER, '--net', '--uts', 'sh', '-c', 'ip link set lo up && hostname apart && exec "$@"', 'sh'];

async function obstacleOf(): Promise<string | undefined> {
  if (!/^(unix:|$)/.test(process.env['DOCKER_HOST'] ?? '')) return 'the engine has no socket on this machine';
  if (execaSync('unshare', [...APART, 'true'], { reject: false }).failed) return 'it takes a network of its own';
  return engineObstacle();
}
const obstacle = await obstacleOf();

/** One register that listens late. Without `ready`, setup succeeds only if faultline waits for the node's own port. */
const ADAPTER = `
import { defineSystem } from 'faultline';

const SERVER = \`
const values = {};
const server = http.createServer((request, response) => {
  const [, key, value] = request.url.split('/');
  if (value) values[key] = Number(value);
  response.end(JSON.stringify(values[key] ?? null));
});
setTimeout(() => server.listen(process.argv[1]), 1500);\`;
const ask = async ({ host, port }, path) => (await fetch(\`http://\${host}:\${port}/\${path}\`)).json();

export default defineSystem({
  name: 'late',
  workloads: ['register'],
  start: (node) => ['node', '-e', SERVER, String(node.listen('client').port)],
  client: {
    connect: ({ node }) => node.endpoint('client'),
    setup: (run) => ask(run.cluster.nodes[0].endpoint('client'), 'first'),
    operations: { read: (db, { key }) => ask(db, key), write: (db, { key, value }) => ask(db, key + '/' + value) },
  },
});`;

it.skipIf(obstacle !== undefined)(
  `reaches a node through the engine's socket alone${obstacle === undefined ? '' : ` (skipped: ${obstacle})`}`,
  async () => {
    const cwd = mkdtempSync(join(tmpdir(), 'fl-tunnel-'));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    writeFileSync(join(cwd, 'late.mjs'), ADAPTER);
    const line = 'test --plugin late.mjs --system late --cluster docker --nodes 1 --nemesis none --rate 50 --time';
    const options = { cwd, reject: false, all: true, timeout: 280_000 } as const;
    const run = (time: string) =>
      execa('unshare', [...APART, process.execPath, BIN, ...line.split(' '), time], options);
    const first = await run('1s');
    // A starved machine may complete too few operations for a verdict.
    const { exitCode, all } = first.exitCode === 2 ? await run('15s') : first;
    expect(exitCode, all).toBe(0);
    const { id } = JSON.parse(readFileSync(join(cwd, 'results/latest/run.json'), 'utf8')) as { readonly id: string };
    const left = await everythingLabelled((await connectEngine()).docker);
    expect(left.filter(({ labels }) => labels[LABEL.run] === id)).toEqual([]);
  },
  600_000,
);
