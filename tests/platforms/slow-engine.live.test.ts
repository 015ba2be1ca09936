import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { delaying, engineProxy, type Forward } from '../../clusters/docker/testing/engine-proxy.js';
import { engineObstacle } from '../../clusters/docker/testing/engine.js';
import { BIN, scratchFolder } from '../support/command.js';

const obstacle = await engineObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const { folder } = scratchFolder();
const HINT = 'If the host is slow or far away, set FAULTLINE_TIMEOUT_FACTOR=4 to wait longer.';

async function through(forward: Forward, command: string, variables = {}) {
  await using proxy = await engineProxy(forward);
  const options = { cwd: folder, env: { DOCKER_HOST: proxy.address, ...variables }, reject: false, all: true } as const;
  const { exitCode, all } = await execa(process.execPath, [BIN, ...command.split(' ')], options);
  return { exitCode, text: all.replace(/\s+/g, ' ') };
}

describe.skipIf(obstacle !== undefined).concurrent(`a slow engine${skipped}`, { timeout: 900_000 }, () => {
  const wakingUp = delaying(/^GET \/version/, 6000);

  it('is reported as slow, and nothing else is blamed', async () => {
    const { exitCode, text } = await through(wakingUp, 'image list');
    expect(text).toContain(`no answer within 5 s ${HINT}`);
    expect(exitCode).toBe(255);
  });

  it('gets more time from the variable that the message names', async () => {
    expect(await through(wakingUp, 'image list', { FAULTLINE_TIMEOUT_FACTOR: '4' })).toMatchObject({ exitCode: 0 });
  });

  it('does not get its image blamed if a container starts late', { tags: 'long' }, async () => {
    const { text } = await through(delaying(/^POST \S+\/start/, 35_000), 'doctor --cluster docker');
    expect(text).toContain('starting the container: the engine did not finish within 30 s');
    expect(text).toContain(HINT);
    expect(text).not.toContain('rebuild');
  });

  it('runs a test with --timeout-factor, and replays it without the option', { tags: 'long' }, async () => {
    const options = '--cluster docker --nodes 3 --nemesis kill --time 20s --seed 1 --timeout-factor 4 --results slow';
    const tested = await through(wakingUp, `test ${options}`);
    expect(tested.exitCode, tested.text).toBe(0);
    expect(tested.text).toContain('--timeout-factor 4');
    const plan: unknown = JSON.parse(readFileSync(join(folder, 'slow/latest/plan.json'), 'utf8'));
    expect(plan).toMatchObject({ timeoutFactor: 4, callTimeoutMs: 8000 });
    const replayed = await through(wakingUp, 'replay slow/latest');
    expect(replayed.exitCode, replayed.text).toBe(0);
  });
});
