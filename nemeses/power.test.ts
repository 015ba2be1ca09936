import { describe, expect, it } from 'vitest';
import {
  FaultlineError,
  realClock,
  type FileStep,
  type Node,
  type PowerCut,
  type PowerLoss,
  type PowerRecord,
  type System,
  type UpdateStep,
  type ProgramState,
} from '../src/internal.js';
import { testRun } from '../src/plugin/testing/run.js';
import { powerNemesis } from './power/index.js';
import { lossWords } from './power/loss-words.js';
import { recordOf } from './power/record.js';
import { zeroLostTails } from './power/zero-tail.js';
import { AtWork } from './testing/run.js';

const NOTHING: PowerLoss = {
  files: [],
  fileCount: 0,
  names: [],
  nameCount: 0,
  truncated: [],
  spared: [],
  hasData: true,
};
const LOG = { path: 'log', writes: 14, bytes: 900, syncedAgoMs: 830 };
const RENAME: FileStep = { step: 'rename', path: 'new', to: 'state' };
const WRITE: FileStep = { step: 'write', path: 'log' };
const SYNC: FileStep = { step: 'sync', path: 'log' };

interface Fate {
  /** The steps that its program takes. */
  readonly steps?: readonly FileStep[];
  readonly loss?: PowerLoss | Error;
  readonly hasCache?: boolean;
  readonly isImmortal?: boolean;
}

/** Nodes that note what is done to them. On their clock, a kill takes 30 ms and a restart none. */
function fakeRun(...fates: readonly Fate[]) {
  let nowMs = 0;
  const cuts: PowerCut[] = [];
  const nodes = fates.map(({ steps = [WRITE], loss = NOTHING, hasCache = true, isImmortal = false }, index) => {
    const calls: string[] = [];
    let state = 'running' as ProgramState;
    const cache = {
      freezeAfter: async (awaited: readonly UpdateStep[]) => {
        calls.push(`await ${awaited.join('|')}`);
        return steps.find(({ step }) => awaited.includes(step));
      },
      freezeBeforeSync: async (skipped: number) => {
        calls.push(`hold the sync after ${skipped}`);
        return steps.some(({ step }) => step === 'sync');
      },
      cut: async (request: PowerCut) => {
        calls.push('cut');
        cuts[index] = request;
        if (loss instanceof Error) throw loss;
        return loss;
      },
    };
    return {
      ...{ name: `n${index + 1}`, index, calls, disk: hasCache ? { cache } : {} },
      state: async () => state,
      signal: async (signal: string) => {
        calls.push(signal);
        nowMs += 30;
        if (!isImmortal) state = 'stopped';
      },
      restart: async () => {
        calls.push('restart');
        state = 'running';
      },
    };
  });
  const real = realClock();
  const clock = {
    now: () => nowMs * 1e6,
    sleep: async (ms: number, signal?: AbortSignal) => (signal ? real.sleep(ms, signal) : void (nowMs += ms)),
    within: real.within.bind(real),
  };
  const cluster = { nodes, unexpectedExits: () => [] };
  const run = testRun({ clock, cluster, system: { name: 'fake', ready: async () => undefined } });
  const power = new AtWork(powerNemesis, run);
  const start = (kind: string, more = {}) => power.start({ kind, order: nodes.map(({ name }) => name), ...more });
  return { power, start, cuts, calls: (i = 0) => nodes[i]?.calls.join(', ') };
}

describe('a power failure of nodes with write caches', () => {
  it('freezes, kills, cuts and restarts, and dates the last sync from the kill', async () => {
    const { power, start, calls } = fakeRun({ loss: { ...NOTHING, files: [LOG], fileCount: 1 } }, {});
    expect(await start('one')).toMatchObject({
      unpowered: ['n1'],
      power: { n1: { cutAfterMs: 10, after: undefined, files: [{ path: 'log', syncedAgoMs: 800 }] } },
    });
    expect(await power.stop()).toMatchObject({
      effect: { observed: true, evidence: 'n1: lost unsynced data of log (14 writes, last synced 800 ms before)' },
      healed: { observed: true },
    });
    expect([calls(0), calls(1)]).toEqual(['await write, SIGKILL, cut, restart', '']);
  });

  it.each([
    ['the step that was drawn', [WRITE, RENAME], RENAME, ''],
    ['any write if that step does not come', [WRITE], WRITE, 'await write, '],
    ['nothing if the node is idle', [], undefined, 'await write, '],
  ])('in mid-update follows %s', async (_, steps, after, more) => {
    const { power, start, calls } = fakeRun({ steps });
    expect(await start('mid-update', { steps: ['truncate', 'rename'] })).toMatchObject({ power: { n1: { after } } });
    expect(calls()).toBe(`await truncate|rename, ${more}SIGKILL, cut`);
    expect((await power.stop()).effect.observed).toBe(true);
  });

  it.each([
    ['holds a sync back', [WRITE, SYNC], 'hold the sync after 2'],
    ['prefers the step that was drawn to a sync', [RENAME, SYNC], undefined],
    ['follows any write if no sync comes', [WRITE], 'hold the sync after 2, await write'],
  ])('%s', async (_, steps, more) => {
    const { start, calls } = fakeRun({ steps });
    await start('mid-update', { steps: ['rename'], skippedSyncs: 2 });
    expect(calls()).toBe(['await rename', more, 'SIGKILL, cut'].filter(Boolean).join(', '));
  });

  it('waits for no write and leaves nothing to luck if it is abrupt', async () => {
    const { start, cuts, calls } = fakeRun({});
    await start('one', { luck: 7, skippedSyncs: 0, abrupt: true });
    expect(calls()).toBe('SIGKILL, cut');
    expect(cuts).toMatchObject([{ seed: undefined }]);
  });

  it('gives each node its own luck, which the plan determines', async () => {
    const seedsOf = async (luck?: number) => {
      const { start, cuts } = fakeRun({}, {});
      await start('all', { luck });
      return cuts.map(({ seed }) => seed);
    };
    expect(await seedsOf(7)).toEqual(await seedsOf(7));
    expect(new Set([...(await seedsOf(7)), ...(await seedsOf(8))]).size).toBe(4);
    expect(await seedsOf()).toEqual([undefined, undefined]);
  });

  it.each([
    ['all', false],
    ['unsynced-rename', true],
  ])('of the kind %s has strict: %s', async (kind, strict) => {
    const { start, cuts } = fakeRun({}, {});
    await start(kind);
    expect(cuts).toMatchObject([{ strict }, { strict }]);
  });

  it.each([
    ['in a log', { ...LOG, zeros: 31 }, true, ', which left 31 zero bytes at the end of log'],
    [
      'in a log of messages',
      { path: 'server.log', writes: 1, bytes: 9, zeros: 9 },
      false,
      'no data file ends in zeros',
    ],
    ['nowhere', LOG, false, 'no data file ends in zeros'],
  ])('of the kind zero-tail counts only if data was hit: zeros %s', async (_, file, observed, words) => {
    const { power, start, cuts } = fakeRun({ loss: { ...NOTHING, files: [file], fileCount: 1 } });
    await start('zero-tail');
    const { effect, obstacle } = await power.stop();
    expect([cuts[0]?.zeros, effect.observed, obstacle]).toEqual([true, observed, undefined]);
    expect(effect.evidence).toContain(words);
  });

  const FUTILE = [
    ['has written nothing to its data folder', { loss: { ...NOTHING, hasData: false } }],
    ['kept its unsynced data, as it is in use', { loss: new FaultlineError('still-open', 'it is in use') }],
    ['has no volume for its data', { hasCache: false }],
  ] as const;

  it.each(FUTILE)('has no effect on a node that %s, but counts if it hits another', async (why, fate) => {
    const { power, start, calls } = fakeRun(fate, {});
    await start('one');
    expect(await power.stop()).toMatchObject({
      effect: { observed: false },
      healed: { observed: true },
      obstacle: expect.stringContaining(`n1 ${why}`) as unknown,
    });
    expect(calls()).toMatch(/SIGKILL.*restart$/);
    await start('all');
    const end = await power.stop();
    expect([end.effect.observed, end.obstacle]).toEqual([true, undefined]);
  });

  it('never cuts under a program that is still running', async () => {
    const { start, cuts } = fakeRun({ isImmortal: true });
    await expect(start('one')).rejects.toMatchObject({ code: 'still-running' });
    expect(cuts).toEqual([]);
  });

  it('passes on a failure of the layer, and still restarts the node', async () => {
    const { power, start, calls } = fakeRun({ loss: new FaultlineError('agent-gone', 'gone') });
    await expect(start('one')).rejects.toMatchObject({ code: 'agent-gone' });
    await power.heal();
    expect(calls()).toMatch(/cut, restart$/);
  });

  it('does not repeat the record of the run that it replays', async () => {
    const { start } = fakeRun({ hasCache: false }, {});
    expect(await start('one', { power: { n1: NOTHING } })).not.toHaveProperty('power');
  });
});

it('counts ages from the kill, and says how precise they are', () => {
  const delays = { beforeMs: 20, afterMs: 3 };
  const loss = { ...NOTHING, files: [{ ...LOG, changedAgoMs: 100 }], delays };
  expect(recordOf(loss, { beganNs: 0, cutNs: 10e6, askedNs: 40e6, answeredNs: 64e6 })).toMatchObject({
    files: [{ syncedAgoMs: 779, changedAgoMs: 49 }],
    cutAtNs: 10e6,
    errorMs: 1,
  });
});

it('puts zeros only where a simulated cut has shortened an append-only file', async () => {
  let sizes = { log: 50, state: 50, intact: 50 };
  const patches: unknown[] = [];
  const disk = {
    list: async () => Object.entries(sizes).map(([path, bytes]) => ({ path, bytes })),
    patch: async (...patch: unknown[]) => void patches.push(patch),
  };
  const system = { appendOnlyFiles: () => ['log', 'intact'] } as unknown as System;
  const result = await zeroLostTails({ disk } as unknown as Node, system, async () => {
    sizes = { log: 30, state: 30, intact: 50 };
    return 'lost some';
  });
  expect(result).toEqual({ words: 'lost some', files: [{ path: 'log', zeros: 20 }] });
  expect(patches).toEqual([['log', 30, Buffer.alloc(20)]]);
});

it.each<[Partial<PowerRecord>, string]>([
  [{}, 'lost nothing'],
  [{ heldSync: 'log' }, 'cut during a sync of log, lost nothing'],
  [{ after: WRITE }, 'cut right after a write to log, lost nothing'],
  [
    { files: [{ path: 'log', writes: 1, bytes: 9 }], fileCount: 2 },
    'lost unsynced data of log (1 write, never synced) and 1 other file',
  ],
  [{ names: [WRITE, RENAME], nameCount: 12 }, 'lost the rename of new to state and 11 other name changes'],
])('describes the loss %j', (record, words) => {
  expect(lossWords({ ...NOTHING, cutAfterMs: 0, ...record })).toBe(words);
});
