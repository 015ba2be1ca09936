// An application behind TLS, with a second entrance and an outside service.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { findBase, SERVERS } from '../../clusters/docker/testing/stand-in.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';

const NEW_KEY = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -keyout -';

const obstacle = await composeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const { folder } = scratchFolder();
let runs = 0;

async function test(options: string, more: Record<string, string> = {}) {
  const results = join(folder, `${++runs}`);
  const { stdout: PEM } = await execa('openssl', NEW_KEY.split(' '));
  const env = { IMAGE: await findBase(SERVERS), PEM, FAULTLINE_PULL: 'never', ...more };
  const argv = `test --compose compose.yaml --app billing.faultline.mjs --seed 1 ${options}`.trim().split(' ');
  const cwd = join(import.meta.dirname, '../fixtures/billing');
  const { exitCode, all } = await execa({
    cwd,
    env,
    reject: false,
    all: true,
  })`node ${BIN} ${argv} --results ${results}`;
  expect([EXIT.valid, EXIT.invalid], all).toContain(exitCode);
  const stored = JSON.parse(readFileSync(join(results, 'latest/results.json'), 'utf8')) as StoredResults;
  return { exitCode, all, stored };
}

describe.skipIf(obstacle !== undefined)(
  `an application with a mock of its bank${skipped}`,
  { timeout: 600_000 },
  () => {
    it('debits twice when a reply of the bank is lost', async () => {
      const { exitCode, all, stored } = await test('--nemesis request/cut');
      expect(exitCode, all).toBe(EXIT.invalid);
      expect(stored.tests?.[0]?.cause).toMatch(/a reply from bank to orders .*was cut/);
    });

    it('passes a default run once it is fixed', { tags: 'long' }, async () => {
      const { exitCode, all } = await test('', { FIXED: '1' });
      expect(exitCode, all).toBe(EXIT.valid);
      expect(all).toContain('Outside, and never killed or paused: bank (port 4000)');
    });
  },
);
