import { setTimeout as sleep } from 'node:timers/promises';
import { beforeEach, describe, it, type ExpectStatic } from 'vitest';
import { serverObstacle, type ServerKind } from '../../commands/batch/testing/queue-server.js';
import { EXIT } from '../../src/internal.js';
import { Drill, sumsOf, type Started } from '../fixtures/campaign/drill.js';
import { longerRuns } from '../support/long-runs.js';

/** Chunk 0 is correct. Chunks 1 to 8 and a short ninth have failures. The last entry gets its seed from --seed. */
const ENTRIES = `
  - { name: careful, seed: 0, runs: 256 }
  - { name: careless, seed: 256, runs: 2080, option: { careless: true } }
  - { name: drawn, runs: 260 }
`;
const OUTAGE_MS = 3000;

let alone: Promise<ReturnType<typeof sumsOf>> | undefined;

/** The sums of one machine without a queue. They are computed once. */
function sumsAlone(): NonNullable<typeof alone> {
  return (alone ??= (async () => {
    await using drill = await Drill.create(ENTRIES);
    return sumsOf(await drill.test('alone', '--keep-going').ended);
  })());
}

async function expectWhole(expect: ExpectStatic, drill: Drill, campaign: Started): Promise<void> {
  expect(sumsOf(await campaign.ended), drill.story()).toEqual(await sumsAlone());
  expect(drill.leaks()).toEqual([]);
}

/** Starts a server, a campaign and its workers, and waits until each of them is held in the middle of a chunk. */
async function startHeld(drill: Drill, workerCount: number, flags = '--keep-going') {
  await drill.server.startEmpty();
  drill.order({ holdFrom: 2 });
  const workers = Array.from({ length: workerCount }, (_, i) => drill.worker(`worker-${i}`));
  const campaign = drill.campaign('first', flags);
  const held = await Promise.all([campaign, ...workers].map((command) => drill.reaches(command, 2)));
  return { campaign, workers, held };
}

async function survivesAll(expect: ExpectStatic, kind: ServerKind): Promise<void> {
  await using drill = await Drill.create(ENTRIES, kind);
  const { campaign, workers, held } = await startHeld(drill, 3);
  const [killed, survivors] = [[campaign, ...workers.slice(0, 1)], workers.slice(1)];
  for (const { kill } of killed) kill('SIGKILL');
  await Promise.all(killed.map(({ ended }) => ended));

  // Workers go on without a campaign. A process takes a chunk only after it has answered the one before.
  drill.order({ holdFrom: 6 });
  for (const worker of survivors) await drill.reaches(worker, 6);
  const finished = [0, 1, ...held.slice(2)];
  const visitors = finished.map((chunk) => drill.visitorsOf(chunk));
  const again = drill.campaign('again', '--keep-going');
  await drill.reaches(again, 6);

  // All three finish their chunks while the server is away.
  await drill.server.crash();
  drill.order({});
  for (const command of [again, ...survivors]) await drill.says(command, /Waiting up to .* for the queue/);
  await sleep(OUTAGE_MS);
  await drill.server.start();

  await expectWhole(expect, drill, again);
  expect(again.log()).toContain('3 of 9 chunks already done');
  expect(finished.map((chunk) => drill.visitorsOf(chunk))).toEqual(visitors);
  for (const chunk of held.slice(0, 2)) expect(drill.visitorsOf(chunk).length).toBeGreaterThan(1);
  for (const { kill, ended } of survivors) {
    kill('SIGTERM');
    expect((await ended).code, drill.story()).toBe(0);
  }
}

function needs(kind: ServerKind): void {
  beforeEach(({ skip }) => skip(serverObstacle(kind) !== undefined, serverObstacle(kind)));
}

it('a small campaign on Redis has the sums of one machine', { tags: 'long' }, async ({ expect, skip }) => {
  skip(serverObstacle('Redis') !== undefined, serverObstacle('Redis'));
  await using drill = await Drill.create('\n  - { name: careful, seed: 0, runs: 260 }');
  await drill.server.startEmpty();
  const sums = sumsOf(await drill.campaign('campaign').ended);
  expect(sums, drill.story()).toMatchObject({ code: EXIT.valid, entries: [{ verdict: 'valid', runs: 260 }] });
  expect(sums).toEqual(sumsOf(await drill.test('alone').ended));
  expect(drill.leaks()).toEqual([]);
});

describe.concurrent('a campaign', { tags: 'long', timeout: 600_000 }, () => {
  describe.each(['Redis', 'PostgreSQL'] as const)('on %s', (kind) => {
    needs(kind);
    it('has the sums of one machine, though a worker, the campaign and the server are killed', ({ expect }) =>
      survivesAll(expect, kind));
  });

  it('is compared with a run on one machine that passes and fails', async ({ expect }) => {
    const whole = await sumsAlone();
    const operations = expect.toSatisfy((count: number) => count > 1000) as number;
    const groups = expect.toSatisfy((all: unknown[]) => all.length > 1) as unknown[];
    expect(whole).toMatchObject({
      code: EXIT.invalid,
      entries: [
        { verdict: 'valid', runs: 256, operations, groups: [] },
        { verdict: 'invalid', runs: 2080, faults: 2080, groups },
        { verdict: 'valid', runs: 260, operations, groups: [] },
      ],
    });
  });
});

longerRuns(undefined, () => {
  it('in shards, a campaign has the sums of one machine', async ({ expect }) => {
    await using drill = await Drill.create(ENTRIES);
    for (const i of [2, 1]) await drill.test(`shard-${i}`, `--keep-going --shard ${i}/2 --results parts/${i}`).ended;
    expect(drill.visits()).toHaveLength(9);
    await expectWhole(expect, drill, drill.start('collect', 'collect parts/1 parts/2 --json'));
  });
});

longerRuns(serverObstacle('Valkey'), () => {
  it('on Valkey, a campaign survives the death of a worker, of itself and of the server', ({ expect }) =>
    survivesAll(expect, 'Valkey'));
});

describe.each(['Redis', 'PostgreSQL'] as const)('a campaign on %s', (kind) => {
  longerRuns(serverObstacle(kind), () => {
    it('has the same sums if the server comes back empty', async ({ expect }) => {
      await using drill = await Drill.create(ENTRIES, kind);
      const { campaign, workers } = await startHeld(drill, 1);
      await drill.server.crash();
      await drill.server.startEmpty();
      drill.order({ holdFrom: 5 });
      for (const worker of workers) await drill.reaches(worker, 5);
      drill.order({});
      await expectWhole(expect, drill, campaign);
    });

    it('does not pass if the server is gone for good, and its workers end', async ({ expect }) => {
      await using drill = await Drill.create('\n  - { name: careful, seed: 0, runs: 2048 }', kind);
      const { campaign, workers } = await startHeld(drill, 1);
      await drill.server.crash();
      drill.order({});
      for (const { ended, log } of [campaign, ...workers]) {
        expect((await ended).code, drill.story()).toBe(EXIT.crash);
        expect(log()).toMatch(/the queue at \S+ did not come back/);
      }
      expect(drill.leaks()).toEqual([]);
    });
  });
});

longerRuns(serverObstacle('Redis'), () => {
  it('two campaigns of the same command both get the whole sums', async ({ expect }) => {
    await using drill = await Drill.create(ENTRIES);
    const { campaign } = await startHeld(drill, 1);
    const twin = drill.campaign('twin', '--keep-going', { cwd: drill.checkout('twin', ENTRIES) });
    await drill.reaches(twin, 2);
    drill.order({});
    for (const each of [campaign, twin]) await expectWhole(expect, drill, each);
  });

  it('two campaigns with the same seeds and other options do not mix', async ({ expect }) => {
    await using drill = await Drill.create(ENTRIES);
    const { campaign } = await startHeld(drill, 1);
    const cwd = drill.checkout('fixed', ENTRIES.replace('careless: true', 'careless: false'));
    const fixed = drill.campaign('fixed', '--keep-going', { cwd });
    await drill.reaches(fixed, 2);
    drill.order({});
    await expectWhole(expect, drill, campaign);
    const entries = [{ runs: 256 }, { runs: 2080 }, { runs: 260 }];
    expect(sumsOf(await fixed.ended), drill.story()).toMatchObject({ code: EXIT.valid, entries });
  });

  it('a campaign continues after Ctrl-C', async ({ expect }) => {
    await using drill = await Drill.create(ENTRIES);
    const { campaign } = await startHeld(drill, 1);
    campaign.kill('SIGINT');
    expect((await campaign.ended).code, drill.story()).toBe(EXIT.interrupted);
    expect(campaign.log()).toMatch(/To continue, run this with the same queue: .* --seed 70000/);
    drill.order({});
    // In the same folder it would also repeat the failures found so far, unlike the run that it is compared with.
    await expectWhole(expect, drill, drill.campaign('again', '--keep-going --results continued'));
    expect([0, 1].flatMap((chunk) => drill.visitorsOf(chunk))).toHaveLength(2);
  });

  it.for([
    // On a slow machine, the budget may allow only one run, which may test too little to pass.
    ['its budget', 'budget: 3s', [EXIT.valid, EXIT.unknown]],
    ['its first failure', 'option: { careless: true }', [EXIT.invalid]],
  ] as const)('a campaign of a million runs ends with %s', async ([, option, codes], { expect }) => {
    await using drill = await Drill.create(`\n  - { name: long, seed: 0, runs: 1000000, ${option} }`);
    await drill.server.startEmpty();
    const worker = drill.start('worker', `worker --jobs 1 --idle 10s --queue ${drill.server.url}`);
    const runs = expect.toSatisfy((count: number) => count > 0 && count < 1e6) as number;
    const sums = sumsOf(await drill.campaign('campaign').ended);
    expect(codes, drill.story()).toContain(sums.code);
    expect(sums, drill.story()).toMatchObject({ entries: [{ runs, planned: 1e6 }] });
    expect((await worker.ended).code, drill.story()).toBe(0);
  });
});
