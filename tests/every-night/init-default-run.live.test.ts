import { cpSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { composeImages, composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { BIN, scratchFolder } from '../support/command.js';
import { put, textOf } from '../fixtures/nightly/machine.js';

const { folder } = scratchFolder();
const obstacle = await composeObstacle();
const EXAMPLES = join(import.meta.dirname, '../../examples/adapter');
const THREE_NODES = "nodes: 3, ports: ['client', 'peer']";

const FILES = {
  'plugin.mjs': textOf(join(EXAMPLES, 'kv.mjs')).replace('nodes: 1', THREE_NODES),
  'own.mjs': textOf(join(EXAMPLES, 'kv-client.mjs')).replace('nodes = 1', "nodes = 3, ports = ['client', 'peer']"),
  'db.mjs': "export const read = () => null, write = () => {}, nodes = ['a', 'b', 'c'], port = 80;",
  'shop.mjs': 'export const tests = { t: { actions: { a: (api) => 1 }, read: (api) => 1, always: (n) => n > 0 } };',
};

/** Checks that the suite for these options starts with the plan of `faultline test`, even on its second night. */
async function expectDefaultRun(options: string, faults: readonly string[], files = {}): Promise<void> {
  const cwd = mkdtempSync(join(folder, 'project-'));
  cpSync(join(EXAMPLES, 'kv-server.mjs'), join(cwd, 'kv-server.mjs'));
  for (const [name, text] of Object.entries({ ...FILES, ...files })) put(join(cwd, name), text);
  const faultline = (line: string) => execa(process.execPath, [BIN, ...line.trim().split(/ +/)], { cwd });
  const firstPlan = async (line: string) => {
    const { stdout } = await faultline(`plan --json --seed 1 ${line}`);
    const { workload, nemeses, schedule, rounds, families, timeMs, stepping } = JSON.parse(
      stdout.split('\n')[0] ?? '',
    ) as StoredPlan;
    return { workload, nemeses, schedule, rounds, families, timeMs, stepping };
  };
  await faultline(`init ${options}`);
  const alone = await firstPlan(options);
  expect(alone.nemeses).toEqual(expect.arrayContaining([...faults]));
  expect(await firstPlan('--suite faultline.suite.yaml --turn 2')).toEqual(alone);
}

describe('a generated suite has the faults and sequences of a default run', () => {
  it.each([
    ['', ['partition', 'clock']],
    ['--plugin ./plugin.mjs', ['partition', 'pause']],
    ['--client own.mjs', ['partition', 'pause']],
    ['--app shop.mjs --start serve --at http://127.0.0.1:1', ['kill', 'pause']],
  ])('with %j', (options, faults) => expectDefaultRun(options, faults));

  describe.skipIf(obstacle !== undefined)(`in containers${obstacle ? ` (skipped: ${obstacle})` : ''}`, () => {
    it('of the Docker cluster', { tags: 'long' }, () =>
      expectDefaultRun('--client own.mjs --cluster docker', ['pause']),
    );

    it('of a compose project', { timeout: 300_000 }, async () => {
      const { REDIS_IMAGE: image } = await composeImages();
      const project = JSON.stringify({ services: { a: { image }, b: { image }, c: { image } } });
      await expectDefaultRun('--client db.mjs --compose db.yaml', ['pause'], { 'db.yaml': project });
    });
  });
});
