// @module-tag long
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { composeImages, composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { BIN, scratchFolder } from '../support/command.js';

const obstacle = await composeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const cwd = scratchFolder().folder;

/** The job turns on the login that clients are given, so no request succeeds before its end. */
const PROJECT = `
x-image: &image
  image: \${REDIS_IMAGE}
  environment: { REDIS_PASSWORD: walnut-7f3a }
services:
  left: &server
    <<: *image
    command: [redis-server, --protected-mode, 'no', --repl-diskless-sync-delay, '0']
  right: *server
  carol:
    <<: *image
    depends_on: [left, right]
    command:
      - sh
      - -c
      - |
        until redis-cli -e -h left ping && redis-cli -e -h right ping; do sleep 0.2; done
        sleep 3
        redis-cli -h right replicaof left 6379
        for host in left right; do
          redis-cli -h $$host config set masterauth $$REDIS_PASSWORD requirepass $$REDIS_PASSWORD
        done
        echo joined
        sleep infinity
  app:
    image: faultline-test/absent:none
    network_mode: host
    healthcheck: { test: [CMD, 'false'], interval: 1s, retries: 1 }
  front:
    image: faultline-test/absent:none
    depends_on: { app: { condition: service_healthy } }
`;

describe.skipIf(obstacle !== undefined)(`the start of a copy${skipped}`, { timeout: 300_000 }, () => {
  it('waits for the job that joins the nodes, and leaves out the application', async () => {
    writeFileSync(join(cwd, 'compose.yaml'), PROJECT);
    const env = { ...process.env, ...(await composeImages()) };
    const args = 'test --compose compose.yaml --pull never --nemesis none --time 1s --rate 50'.split(' ');
    const { exitCode, all } = await execa(process.execPath, [BIN, ...args], { cwd, env, reject: false, all: true });
    expect(exitCode, all).toBe(0);
    const output = all.replace(/\s+/g, ' ');
    expect(output).toContain('Not started, because no node needs them: app, front');
    expect(output).toContain('1 primary, 1 asynchronous replica');
    expect(output).not.toContain('had not finished');
    const logs = join(cwd, 'results/latest/services');
    expect(readdirSync(logs)).toEqual(['carol-1.log']);
    expect(readFileSync(join(logs, 'carol-1.log'), 'utf8')).toContain('joined');
  });
});
