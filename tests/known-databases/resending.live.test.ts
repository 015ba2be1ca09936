// @module-tag waiting
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { composeImages, composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import type { StoredResults } from '../../runner/store/schema.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';
import { longIf } from '../support/long-runs.js';

const obstacle = await composeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const { folder } = scratchFolder();

/** A fault holds eight requests of this many clients. With the usual two, both held requests could be reads. */
const LOAD = '--concurrency 12 --time 4s --seed 1';

/** Tests a single Redis through a driver that sends a command again this many times. */
async function testDriver(retries: number, nemesis: string) {
  const flags = `--compose compose.yaml --client client.mjs --nemesis ${nemesis} ${LOAD} --json`;
  const { exitCode, stdout, stderr } = await execa(
    process.execPath,
    [BIN, 'test', ...flags.split(' '), '--results', folder],
    {
      cwd: join(import.meta.dirname, '../fixtures/resending'),
      env: { ...(await composeImages()), RETRIES: String(retries) },
      reject: false,
    },
  );
  return { exitCode, stdout, stderr };
}

describe.skipIf(obstacle !== undefined)(`a driver for Redis${skipped}`, { timeout: 120_000 }, () => {
  describe.each([
    ['is invalid if it resends', 'lost-reply', 3, EXIT.invalid],
    ['is invalid if it resends', 'held-request', 3, EXIT.invalid],
    ['is valid if it never resends', 'lost-reply', 0, EXIT.valid],
  ])('%s', (_, kind, retries, expected) => {
    it(`after the fault ${kind}`, longIf(kind === 'held-request'), async () => {
      const { exitCode, stdout, stderr } = await testDriver(retries, `connection/${kind}`);
      expect(exitCode, stderr).toBe(expected);
      const { results } = JSON.parse(stdout) as { results: StoredResults };
      expect(results.faults[0]).toMatchObject({ nemesis: 'connection', kind, effect: { observed: true } });
    });
  });
});
