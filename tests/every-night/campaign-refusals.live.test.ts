// @module-tag long
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, it } from 'vitest';
import { SECRET, serverObstacle } from '../../commands/batch/testing/queue-server.js';
import { EXIT } from '../../src/internal.js';
import { Drill, sumsOf } from '../fixtures/campaign/drill.js';

const ENTRIES = '\n  - { name: careful, seed: 0, runs: 520 }';
const times = (log: string, text: string): number => log.split(text).length - 1;

describe.concurrent('a campaign on Redis', { timeout: 600_000 }, () => {
  const obstacle = serverObstacle('Redis');
  beforeEach(({ skip }) => skip(obstacle !== undefined, obstacle));

  it('gives nothing to a worker with another build or a changed suite, and both say why once', async ({ expect }) => {
    await using drill = await Drill.create(ENTRIES);
    await drill.server.startEmpty();
    drill.order({ holdFrom: 0 });
    const bin = drill.otherInstallation();
    appendFileSync(join(bin, '../../dist/bundle/faultline.js'), '\n// patched\n');
    const [campaign, patched] = [drill.campaign('campaign'), drill.worker('patched', { bin })];
    await drill.reaches(campaign, 0);
    await drill.says(campaign, /1 worker waits, with another build .* Install the same faultline/);
    await drill.says(patched, /A campaign runs with another build .* Install the same faultline/);
    const cwd = drill.checkout('edited', ENTRIES.replace('runs', 'option: { careless: true }, runs'));
    const edited = drill.worker('edited', { cwd });
    await drill.says(campaign, /A worker refuses careful, because .*suite/);
    await drill.says(edited, /This worker refuses drill.suite.yaml: careful, because .*suite/);
    drill.order({});

    expect(sumsOf(await campaign.ended), drill.story()).toMatchObject({ code: EXIT.valid, entries: [{ runs: 520 }] });
    expect(drill.visits().map(({ name }) => name)).toEqual(['campaign', 'campaign']);
    expect([campaign, patched].map(({ log }) => times(log(), 'another build'))).toEqual([1, 1]);
    expect([campaign, edited].map(({ log }) => times(log(), 'refuses'))).toEqual([1, 1]);
    expect(drill.leaks()).toEqual([]);
  });

  it('names a chunk that kills every process that takes it, and does not pass', async ({ expect }) => {
    await using drill = await Drill.create(ENTRIES);
    await drill.server.startEmpty();
    drill.order({ holdFrom: 0, deadly: 1 });
    const campaign = drill.campaign('campaign');
    await drill.reaches(campaign, 0);
    const worker = drill.worker('worker');
    await drill.says(worker, /seeds 256 to 511: crashed/);
    drill.order({ deadly: 1 });

    const entries = [{ verdict: 'crashed' }];
    expect(sumsOf(await campaign.ended), drill.story()).toMatchObject({ code: EXIT.crash, entries });
    expect(campaign.log()).toMatch(/no worker could do seeds 256 to 511: .*SIGKILL.* --seed 256 .* --runs 256/);
    expect(new Set(drill.visitorsOf(1))).toEqual(new Set(['worker', 'campaign']));
    expect(drill.leaks()).toEqual([]);
  });
});

describe.concurrent('a campaign and a worker that cannot start', () => {
  it.for(['Redis', 'PostgreSQL'] as const)('name a %s that cannot be reached', async (kind, { expect }) => {
    await using drill = await Drill.create(ENTRIES, kind);
    for (const { ended, log } of [drill.campaign('campaign'), drill.worker('worker')]) {
      expect((await ended).code, drill.story()).toBe(EXIT.crash);
      expect(log()).toMatch(/cannot use the queue at \w+:\/\/127\.0\.0\.1:\d+.*ECONNREFUSED.* Check the URL/);
      expect(times(log(), 'ECONNREFUSED')).toBe(1);
    }
    expect(drill.leaks()).toEqual([]);
  });

  it.for(['Redis', 'PostgreSQL'] as const)('say that %s rejects the password', async (kind, { expect, skip }) => {
    skip(serverObstacle(kind) !== undefined, serverObstacle(kind));
    await using drill = await Drill.create(ENTRIES, kind);
    await drill.server.startEmpty();
    const queue = `--queue ${drill.server.url.replace(SECRET, `${SECRET}-old`)}`;
    for (const { ended, log } of [drill.test('campaign', queue), drill.start('worker', `worker ${queue}`)]) {
      expect((await ended).code, drill.story()).toBe(EXIT.crash);
      expect(log()).toContain('Check the user and the password in the URL.');
    }
    expect(drill.leaks()).toEqual([]);
  });

  it('say what to install if BullMQ is missing, which nothing else needs', async ({ expect }) => {
    await using drill = await Drill.create('\n  - { name: careful, seed: 0, runs: 8 }');
    const place = { bin: drill.otherInstallation('bullmq', 'ioredis') };
    for (const { ended, log } of [drill.campaign('campaign', '', place), drill.worker('worker', place)]) {
      expect((await ended).code, drill.story()).toBe(EXIT.usage);
      expect(log()).toContain('npm install bullmq ioredis');
    }
    expect((await drill.test('alone', '', place).ended).code, drill.story()).toBe(EXIT.valid);
  });
});
