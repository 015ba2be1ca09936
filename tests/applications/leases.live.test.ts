// @module-tag waiting
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { imageVariables } from '../../clusters/docker/testing/stand-in.js';
import { standIn as redis } from '../../clusters/docker/testing/stand-ins/redis.js';
import { standIn as redlock } from '../../clusters/docker/testing/stand-ins/redlock.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';
import { ROOT, textOf } from '../support/doc-commands.js';

const CASE = 'examples/cases/redlock-lost-update';
/** It outlasts the pause of Redis, so that only the pause of a replica can end a lease. */
const LEASE_MS = '4000';

const obstacle = await composeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const { folder, file } = scratchFolder();
const app = file('cart.mjs', `${textOf(`${CASE}/cart.faultline.mjs`)}export const leaseMs = ${LEASE_MS};`);

const ONLY_PAUSE = '--stepping off --schedule longest-pause';

async function test(compose: string, flags: string) {
  const env = { ...(await imageVariables(redis, redlock)), LEASE_MS, FAULTLINE_PULL: 'never' };
  const node = execa({ cwd: join(ROOT, CASE), env, reject: false, all: true });
  const options = ['--compose', compose, '--app', app, '--results', folder, ...flags.split(' ')];
  return node`node ${BIN} test ${options} --seed 1`;
}

describe.skipIf(obstacle !== undefined)(`two replicas under Redlock${skipped}`, { timeout: 300_000 }, () => {
  it('lose an update when a pause outlasts the lease', { tags: 'long' }, async () => {
    const { exitCode, all } = await test('compose.yaml', ONLY_PAUSE);
    expect(exitCode, all).toBe(EXIT.invalid);
    expect(all).toMatch(/During the first call of add, api-\d was paused for/);
  });

  it('lose an update when a write is held past the lease, although they check the lock before it', async () => {
    const { exitCode, all } = await test('compose.yaml,checked.yaml', '--nemesis request/cut');
    expect(exitCode, all).toBe(EXIT.invalid);
    expect(all).toContain('faultline holds A past its lease of 4 s');
  });

  it('lose none if their writes are fenced', { tags: 'long' }, async () => {
    const { exitCode, all } = await test('compose.yaml,safe.yaml', ONLY_PAUSE);
    expect(exitCode, all).toBe(EXIT.valid);
  });
});
