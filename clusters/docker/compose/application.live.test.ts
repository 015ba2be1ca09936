// @module-tag long
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { databaseHints } from '../../../runner/registry/built-ins.js';
import { Random, realClock, type Deployment, type Node } from '../../../src/internal.js';
import { connectEngine } from '../engine/connect.js';
import { ensureImage } from '../image/ensure.js';
import { composeImages, composeObstacle } from '../testing/compose-images.js';
import { loadProject } from './choose/source.js';
import { composeProvider } from './index.js';
import { imageOf } from './read/project.js';

const obstacle = await composeObstacle();
const PATIENT = { timeout: 90_000, interval: 300 };
const common = { log: () => undefined, signal: new AbortController().signal };
let projects = 0;

/** A project whose image has been built. Its database has no named volume. */
async function builtProject() {
  const engine = await connectEngine();
  const { tag: base } = await ensureImage({ ...common, engine, mode: 'auto', packages: [] });
  const name = `app-${process.pid}-${++projects}`;
  const folder = mkdtempSync(join(tmpdir(), 'fl-application-'));
  const images = new Set<string>();
  onTestFinished(async () => {
    for (const image of images) await engine.docker.getImage(image).remove();
    rmSync(folder, { recursive: true });
  });
  mkdirSync(join(folder, 'api'));
  const write = (path: string, text: string): void => writeFileSync(join(folder, path), text);
  const answerWith = (text: string): void =>
    write('api/server.cjs', `require('http').createServer((_, out) => out.end('${text}')).listen(3000);`);
  const services = {
    api: { build: 'api', entrypoint: ['node', '/server.cjs'], depends_on: ['db'] },
    db: { image: (await composeImages())['POSTGRES_IMAGE'], environment: { POSTGRES_PASSWORD: 'open-sesame' } },
  };
  write('compose.yaml', JSON.stringify({ name, services }));
  write('api/Dockerfile', `FROM ${base}\nCOPY server.cjs /\nEXPOSE 3000\n`);
  answerWith('old');
  const deployment: Deployment = { compose: [folder], isApplication: true, databases: databaseHints() };
  images.add(imageOf((await loadProject({ ...deployment, pull: 'never' }, common.signal)).project, 'api'));
  const start = () =>
    composeProvider.provision({
      ...common,
      runId: name,
      runDir: folder,
      nodeCount: 2,
      ports: ['client'],
      peerPorts: [],
      needs: ['kill'],
      clock: realClock(),
      random: Random.fromSeed(name),
      deployment: { ...deployment, pull: 'never' },
    });
  return { answerWith, start };
}

async function answerOf(node: Node): Promise<string> {
  const { host, port } = node.endpoint('client');
  return (await fetch(`http://${host}:${port}`)).text();
}

describe.skipIf(obstacle !== undefined)('the copy of an application', { timeout: 500_000 }, () => {
  it('runs the changed code, and keeps the data of a killed database', async () => {
    const project = await builtProject();
    project.answerWith('new');
    await using cluster = await project.start();
    const [api, db] = cluster.nodes as [Node, Node];
    expect(await answerOf(api)).toBe('new');

    const query = async (sql: string) => (await db.exec(['psql', '-U', 'postgres', '-Atc', sql])).stdout.trim();
    const overTcp = async () => (await db.exec(['sh', '-c', 'pg_isready -h 127.0.0.1 || true'])).stdout;
    await expect.poll(overTcp, PATIENT).toMatch(/accepting/);
    await query('create table orders as select 42');
    await db.signal('SIGKILL');
    await db.lastEnd();
    await db.restart();
    await expect.poll(() => query('table orders'), PATIENT).toBe('42');
  });
});
