import { readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import type { StoredRun } from '../../runner/store/schema.js';
import { everythingLabelled } from '../../clusters/docker/clean.js';
import { connectEngine } from '../../clusters/docker/engine/connect.js';
import { LABEL } from '../../clusters/docker/labels.js';
import { composeImages, composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';

const obstacle = await composeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const { folder, file } = scratchFolder();
const cwd = realpathSync(folder);

/** The engine would run this health check only after an hour. */
const PROJECT = `
services:
  db:
    image: \${REDIS_IMAGE}
    command: redis-server --protected-mode no --appendonly yes --appendfsync always
    healthcheck: { test: [CMD, redis-cli, ping], interval: 1h }
`;

interface Creation {
  readonly Actor: { readonly Attributes: Readonly<Record<string, string>> };
}

/** Runs `test`, and returns the labels and names of the containers that it has created, and of what it has left. */
async function test(flags: string) {
  file('compose.yaml', PROJECT);
  const { docker } = await connectEngine();
  const env = await composeImages();
  const filters = { event: ['create'], type: ['container' as const], label: [`${LABEL.folder}=${cwd}`] };
  const events = await docker.getEvents({ filters });
  let lines = '';
  events.on('data', (chunk: Buffer) => (lines += chunk.toString()));
  const args = `test --compose compose.yaml --pull never --rate 50 ${flags}`.split(' ');
  const { exitCode, all } = await execa(process.execPath, [BIN, ...args], { cwd, env, reject: false, all: true });
  const left = (await everythingLabelled(docker)).filter(({ labels }) => labels[LABEL.folder] === cwd);
  (events as Readable).destroy();
  const complete = lines.split('\n').slice(0, -1);
  const created = complete.map((line) => (JSON.parse(line) as Creation).Actor.Attributes);
  return {
    exitCode,
    all,
    left,
    copies: created.filter((labels) => labels[LABEL.role] === 'program').map((labels) => labels[LABEL.run]),
    kernelProbes: created.filter(({ name }) => name?.includes('-kernel-')),
  };
}

describe.skipIf(obstacle !== undefined)(`the first copy of a project${skipped}`, { timeout: 300_000 }, () => {
  it('serves the run, after a single probe of the kernel', async () => {
    const { exitCode, all, left, copies, kernelProbes } = await test('--nemesis pause --time 2s');
    // So short a run may not be enough for VALID.
    expect([EXIT.valid, EXIT.unknown], all).toContain(exitCode);
    const stored = (path: string): string => readFileSync(join(cwd, 'results/latest', path), 'utf8');
    expect(copies).toEqual([(JSON.parse(stored('run.json')) as StoredRun).id]);
    expect(kernelProbes).toHaveLength(1);
    expect(stored('nodes/n1/log/db.log').match(/Ready to accept connections/g)).toHaveLength(1);
    expect(left).toEqual([]);
  });

  it('is removed if the options do not suit its settings', { tags: 'long' }, async () => {
    const { exitCode, all, left, copies } = await test('--nemesis kill --workload bank');
    expect(exitCode, all).toBe(EXIT.usage);
    expect(copies).toHaveLength(1);
    expect(left).toEqual([]);
  });
});
