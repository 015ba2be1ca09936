// @module-tag waiting
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { composeImages, composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { findBase, SERVERS } from '../../clusters/docker/testing/stand-in.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';

const obstacle = await composeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const { folder } = scratchFolder();

/** It counts its starts in its sources. With STRICT, it exits unless its table and the files of PREPARE are there. */
const SERVER = `const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const count = () => execFileSync('psql', ['-Atc', 'select count(*) from votes'], { stdio: 'pipe' });
fs.appendFileSync('starts', '+');
if (process.env.STRICT) [count(), fs.readFileSync('/tmp/own/key'), fs.readFileSync('installed/1')];
require('node:http').createServer((request, response) => {
  try {
    response.end(process.env.STRICT ? fs.readFileSync('starts') : count());
  } catch (error) {
    console.error(error);
    response.writeHead(500).end();
  }
}).listen(3000);`;

const TESTS = `export const port = 3000;
export const tests = {
  votes: { actions: { vote: (api) => api.post('/') }, read: (api) => api.get('/'), always: () => true },
};`;

/** Each fails if it runs twice, too early or out of order. */
const PREPARE = [
  `docker compose run --rm app psql -c 'create table votes ()'`,
  'mkdir /tmp/own && mv vendor installed',
  `docker compose exec db psql -c 'table votes'`,
  'touch /tmp/own/key',
];
let projects = 0;

/** A dev container with over 1,000 files in its sources, and a database without a health check. */
async function project(exports: Record<string, unknown>, changes: object = {}, others: object = {}) {
  const cwd = join(folder, `project-${++projects}`);
  mkdirSync(join(cwd, 'src/vendor'), { recursive: true });
  for (let i = 1; i <= 1100; i++) writeFileSync(join(cwd, 'src/vendor', `${i}`), '');
  const images = await composeImages();
  const app = {
    // Its user does not own the sources.
    image: await findBase(SERVERS),
    user: 'nobody',
    entrypoint: ['sleep', 'infinity'],
    environment: { PGHOST: 'db', PGUSER: 'postgres', PGPASSWORD: 'open-sesame' },
    volumes: ['./src:/app'],
    working_dir: '/app',
    ...changes,
  };
  const db = { image: images['POSTGRES_IMAGE'], environment: { POSTGRES_PASSWORD: 'open-sesame' } };
  const lines = Object.entries(exports).map(([name, value]) => `export const ${name} = ${JSON.stringify(value)};`);
  writeFileSync(join(cwd, 'compose.yaml'), JSON.stringify({ services: { app, db, ...others } }));
  writeFileSync(join(cwd, 'src/server.cjs'), SERVER);
  writeFileSync(join(cwd, 'app.mjs'), [TESTS, ...lines].join('\n'));
  const options = { cwd, env: { FAULTLINE_PULL: 'never' }, reject: false, all: true } as const;
  const run = (words: string) => execa(options)`node ${BIN} ${words.split(' ')}`;
  return { cwd, run, test: (more = '--nemesis none') => run(`test --compose compose.yaml --app app.mjs ${more}`) };
}

describe.skipIf(obstacle !== undefined)(`a project as people keep it${skipped}`, { timeout: 300_000 }, () => {
  const strict = { prepare: PREPARE, command: 'STRICT=1 exec node server.cjs' };

  it('is prepared, started and killed, and its sources stay untouched', async () => {
    const { cwd, test } = await project(strict);
    const { exitCode, all } = await test('--nemesis kill --time 8s --rate 50 --seed 1');
    expect(exitCode, all).toBe(EXIT.valid);
    expect(readdirSync(join(cwd, 'src')).sort()).toEqual(['server.cjs', 'vendor']);
    expect(readFileSync(join(cwd, 'results/latest/history.ndjson'), 'utf8')).toContain('"++');
  });

  it('shows the error behind a 500, and the remedy for a missing table', { tags: 'long' }, async () => {
    const { exitCode, all } = await (await project({ command: 'node server.cjs' })).test();
    expect(exitCode, all).not.toBe(EXIT.valid);
    expect(all).toMatch(/app logged: ERROR: +relation "votes" does not exist\n.*starts empty.*export const prepare/);
  });

  describe('in other shapes', { tags: 'long' }, () => {
    it('is prepared again by a replay, although it lives in the network of its database', async () => {
      const environment = { PGHOST: '127.0.0.1', PGUSER: 'postgres', PGPASSWORD: 'open-sesame' };
      const { test, run } = await project(strict, { network_mode: 'service:db', environment });
      const first = await test('--nemesis none --time 3s');
      expect(first.exitCode, first.all).toBe(EXIT.valid);
      const replay = await run('replay results/latest');
      expect(replay.exitCode, replay.all).toBe(EXIT.valid);
    });

    it('shows why the server has exited', async () => {
      const { all } = await (await project({ command: strict.command })).test();
      expect(all).toMatch(/app did not start.*\n +ERROR: +relation "votes" does not exist\n[^]*export const prepare/);
    });

    it('shows the output of a command that fails, without its password', async () => {
      const { all } = await (await project({ ...strict, prepare: 'echo "no entry for $PGPASSWORD"; exit 3' })).test();
      expect(all).toMatch(/in app exited with code 3\. Its last output:\n +no entry for \*+/);
    });
  });
});
