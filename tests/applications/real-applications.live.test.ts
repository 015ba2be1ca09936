// @module-tag long
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { imageVariables, type StandIn } from '../../clusters/docker/testing/stand-in.js';
import { standIn as postgres } from '../../clusters/docker/testing/stand-ins/postgres.js';
import { standIn as redmine } from '../../clusters/docker/testing/stand-ins/redmine.js';
import { standIn as vendure } from '../../clusters/docker/testing/stand-ins/vendure.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';
import { ROOT } from '../support/doc-commands.js';

const TIMEOUT = { timeout: 1_200_000 };

const obstacle = await composeObstacle();
const { folder } = scratchFolder();

const skipped = (reason: string | undefined): string => (reason === undefined ? '' : ` (skipped: ${reason})`);

async function testExample(name: string, ...standIns: readonly StandIn[]) {
  const env = { ...(await imageVariables(...standIns)), FAULTLINE_PULL: 'never' };
  const node = execa({ cwd: join(ROOT, 'examples', name), env, reject: false, all: true });
  return node`node ${BIN} test --compose compose.yaml --app ${name}.faultline.mjs --results ${folder} --seed 1`;
}

describe.skipIf(obstacle !== undefined)(`Vendure${skipped(obstacle)}`, TIMEOUT, () => {
  it('keeps every confirmed note under faults, and loses an item of a cart', async () => {
    const { exitCode, all } = await testExample('vendure', postgres, vendure);
    expect(exitCode, all).toBe(EXIT.invalid);
    expect(all).toContain('✓ notes');
    expect(all).toContain('✗ cart');
    expect(all).toMatch(/\d+ faults took effect/);
    expect(all).not.toMatch(/stuck/i);
  });
});

describe.skipIf(obstacle !== undefined)(`Redmine${skipped(obstacle)}`, TIMEOUT, () => {
  it('keeps every confirmed note under faults, and gives one login to two users', async () => {
    const { exitCode, all } = await testExample('redmine', postgres, redmine);
    expect(exitCode, all).toBe(EXIT.invalid);
    expect(all).toContain('✓ notes');
    expect(all).toContain('✗ logins');
    expect(all).toMatch(/\d+ faults took effect/);
    expect(all).not.toMatch(/stuck/i);
  });
});
