// @module-tag waiting
// The maintainers keep the released versions, and a program that compares a build with them, beside the clone.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { titled } from '../../clusters/shared/links/testing/obstacle.js';
import { ROOT } from '../support/source-files.js';

const PROGRAM = '../shared/released/keeps-working';
const obstacle = existsSync(join(ROOT, PROGRAM)) ? undefined : `missing: ${PROGRAM}`;
const title = titled('the types, options, examples and stored runs of released versions still work', obstacle);

it.skipIf(obstacle)(title, { timeout: 900_000 }, async () => {
  const { exitCode, all } = await execa(process.execPath, [PROGRAM, '.'], { cwd: ROOT, reject: false, all: true });
  expect(exitCode, all).toBe(0);
});
