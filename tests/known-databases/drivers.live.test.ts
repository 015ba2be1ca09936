// @module-tag long
// The drivers of examples/drivers/, in default runs. Their servers are correct.
import { cpSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { composeImages, composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';
import { longerRuns } from '../support/long-runs.js';

const EXAMPLES = join(import.meta.dirname, '../../examples');
const { folder } = scratchFolder();

function projectOf(language: string, driver: string): string {
  const cwd = mkdtempSync(join(folder, driver));
  for (const source of [`programs/${language}`, `drivers/${driver}`])
    cpSync(join(EXAMPLES, source), cwd, { recursive: true });
  return cwd;
}

async function goRedis(retries: string) {
  const cwd = projectOf('go', 'go-redis');
  await execa('go', ['get', 'github.com/redis/go-redis/v9@v9.24.1'], { cwd });
  return testIn(cwd, 'client.go', { RETRIES: retries });
}

async function jetcd(version: string) {
  const cwd = projectOf('java', 'jetcd');
  cpSync(join(EXAMPLES, 'compose/etcd'), cwd, { recursive: true });
  const pom = join(cwd, 'pom.xml');
  writeFileSync(pom, readFileSync(pom, 'utf8').replace('0.8.2', version));
  return testIn(cwd, 'Client.java');
}

async function testIn(cwd: string, client: string, variables = {}) {
  const env = { ...(await composeImages()), ...variables };
  const words = [BIN, 'test', '--compose', 'compose.yaml', '--client', client];
  const { exitCode, all } = await execa(process.execPath, words, { cwd, env, reject: false, all: true });
  return { exitCode, output: all.replaceAll(/\s+/g, ' ') };
}

longerRuns(await composeObstacle(), () => {
  it.each([
    ['go-redis', () => goRedis('on')],
    ['jetcd 0.8.2', () => jetcd('0.8.2')],
  ])('%s is suspected of sending a write twice', async (_, run) => {
    const { exitCode, output } = await run();
    expect(exitCode, output).toBe(EXIT.invalid);
    expect(output).toMatch(/points to the driver|driver (may have )?sent it twice/);
  });

  it.each([
    ['go-redis without retries', () => goRedis('off')],
    ['jetcd 0.8.5', () => jetcd('0.8.5')],
  ])('%s is VALID', async (_, run) => {
    const { exitCode, output } = await run();
    expect(exitCode, output).toBe(EXIT.valid);
  });
});
