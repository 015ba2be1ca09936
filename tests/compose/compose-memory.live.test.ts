// @module-tag waiting
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { findBase, SERVERS } from '../../clusters/docker/testing/stand-in.js';
import { EXIT } from '../../src/internal.js';
import { faultline, scratchFolder } from '../support/command.js';

const obstacle = await composeObstacle();
const { folder, file } = scratchFolder();

/** Correct registers. Each write keeps as many bytes in memory as the argument says. */
const SERVER = `const { existsSync, readFileSync, writeFileSync } = require('node:fs');
const kept = [];
require('node:http').createServer((request, response) => {
  const [, key, value] = request.url.split('/');
  if (value) kept.push(Buffer.alloc(Number(process.argv[1]), 1)), writeFileSync('/data/' + key, value);
  response.end(existsSync('/data/' + key) ? readFileSync('/data/' + key) : 'null');
}).listen(7000);`;

const CLIENT = file(
  'client.mjs',
  `const ask = async ({ host, port }, path) => (await fetch(\`http://\${host}:\${port}/\${path}\`)).json();
  export const read = (node, key) => ask(node, key);
  export const write = async (node, key, value) => void (await ask(node, key + '/' + value));`,
);

const testStore = (leakedBytes: number) => testService(['node', '-e', SERVER, String(leakedBytes)]);

async function testService(entrypoint: readonly string[]) {
  const store = {
    image: await findBase(SERVERS),
    entrypoint,
    expose: [7000],
    volumes: ['/data'],
    mem_limit: '128m',
    memswap_limit: '128m',
  };
  const compose = file('compose.yaml', JSON.stringify({ services: { store } }));
  const options = `--nemesis none --time 8s --seed 1 --results ${join(folder, 'results')}`.split(' ');
  return faultline('test', '--compose', compose, '--client', CLIENT, ...options);
}

describe.skipIf(obstacle !== undefined)('a service with a memory limit', { timeout: 180_000 }, () => {
  it('is INVALID if it exceeds that', async () => {
    const { exitCode, stderr } = await testStore(2 << 20);
    expect(stderr).toContain('store ran out of its memory limit');
    expect(exitCode).toBe(EXIT.invalid);
  });

  it('is VALID if it stays below', { tags: 'long' }, async () => {
    const { exitCode, stderr } = await testStore(0);
    expect(exitCode, stderr).toBe(EXIT.valid);
  });
});

describe.skipIf(obstacle !== undefined)('a service whose entrypoint restarts its server', { timeout: 180_000 }, () => {
  it('is INVALID if that exceeds the memory limit', { tags: 'long' }, async () => {
    const { exitCode, stderr } = await testService(['sh', '-c', 'while true; do node -e "$$0" 2000000; done', SERVER]);
    expect(stderr).toContain('store ran out of its memory limit');
    expect(exitCode).toBe(EXIT.invalid);
  });

  it('is INVALID if that dies in silence', { tags: 'long' }, async () => {
    const dying = `${SERVER} setInterval(() => kept.length > 50 && process.exit(3), 50);`;
    const { exitCode, stderr } = await testService(['sh', '-c', 'while true; do node -e "$$0" 0; done', dying]);
    expect(stderr).toContain('The process node of store exited with exit code 3');
    expect(exitCode).toBe(EXIT.invalid);
  });
});
