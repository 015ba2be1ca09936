// @module-tag long
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { DISK_MODEL, SimDisk } from '../../../clusters/sim/disk/index.js';
import { TestMachine } from '../../../clusters/sim/disk/testing/machine.js';
import { messageOf, Random, type FileSystem } from '../../../src/internal.js';
import { initDataFolder, openDataFolder } from '../../shared/disk/data-folder.js';
import { Storage } from './storage.js';
import { Fuse } from './testing/fuse.js';
import type { Event } from './testing/simulated-life.js';
import { trial, type TrialOptions, type Verdict } from './testing/trial.js';

/** Runs many seeds. None may produce a forbidden verdict, and together they must cover the expected events. */
async function holds(
  options: TrialOptions,
  forbidden: readonly Verdict['kind'][],
  expected: readonly Event[],
): Promise<void> {
  const seen = new Set<Event>();
  await fc.assert(
    fc.asyncProperty(fc.nat(), async (seed) => {
      const verdict = await trial(seed, options);
      for (const event of verdict.seen) seen.add(event);
      expect(forbidden.includes(verdict.kind) ? verdict.why : '').toBe('');
    }),
    { numRuns: 120 },
  );
  expect([...seen]).toEqual(expect.arrayContaining([...expected]));
}

describe("a node's storage, crashing at any point", () => {
  it.each<[string, TrialOptions, readonly Event[]]>([
    ['killed', {}, ['a snapshot', 'a torn write']],
    ['killed without fsync', { sync: false }, ['a snapshot', 'a torn write']],
    [
      'when the power fails, in the middle of a start as well',
      { power: true },
      ['a snapshot', 'a torn write', 'a start cut short', 'bytes lost', 'names lost'],
    ],
    [
      'on a disk that is full, slow or failing',
      { power: true, strains: true },
      ['a snapshot', 'a full disk', 'a disk that failed', 'bytes lost'],
    ],
  ])('%s, loses nothing that was acknowledged, and starts again', async (_, options, expected) => {
    await holds(options, ['lost', 'refused', 'crashed'], expected);
  });

  it('when corrupted, either keeps all data or refuses to start', async () => {
    await holds({ damage: true }, ['lost', 'crashed'], ['damage']);
  });

  it.each([
    ['a mark that was torn when it was new', 35],
    ['a data folder that was made, and made again before it was there to stay', 193],
  ])('starts in a case that it used to reject: %s (seed %i)', async (_, seed) => {
    expect(await trial(seed, { power: true })).toMatchObject({ kind: 'kept' });
  });
});

describe('bugs that disk faults expose', () => {
  it.each<[string, TrialOptions, readonly Verdict['kind'][]]>([
    ['skip-fsync', { sync: false, power: true }, ['lost', 'refused']],
    ['skip-folder-sync', { bugs: ['skip-folder-sync'], power: true }, ['lost', 'refused']],
    ['compact-before-snapshot-durable', { bugs: ['compact-before-snapshot-durable'] }, ['lost', 'refused']],
    ['wal-truncate-on-bad-crc', { bugs: ['wal-truncate-on-bad-crc'], damage: true }, ['lost']],
    ['wal-no-crc', { bugs: ['wal-no-crc'], damage: true }, ['lost', 'crashed']],
  ])('%s', async (_, options, kinds) => {
    const found = async (seed: number): Promise<boolean> =>
      seed < 100 && (kinds.includes((await trial(seed, options)).kind) || (await found(seed + 1)));
    expect(await found(0)).toBe(true);
  });
});

const FOLDER = '/there/not/yet';
const lock = (): (() => void) => () => undefined;
const nothing = (): void => undefined;

function init(files: FileSystem): void {
  try {
    initDataFolder({ files, lock }, FOLDER, 'c', 1);
  } catch (error) {
    // An earlier attempt already completed the initialization.
    if (!/is already initialized/.test(messageOf(error))) throw error;
  }
}

function start(files: FileSystem): void {
  openDataFolder({ files, lock }, FOLDER, 'c', 1);
  Storage.open(FOLDER, {
    files,
    sleep: () => new Promise(nothing),
    sync: true,
    copy: undefined,
    bugs: [],
    onDurable: nothing,
    onSnapshot: nothing,
    onFull: nothing,
    onFailure: nothing,
    onWarning: nothing,
  });
}

/** Initializes and starts a node until the fuse blows. Returns whether it finished. */
function begin(files: FileSystem, fuse: Fuse): boolean {
  try {
    init(fuse.on(files));
    start(fuse.on(files));
    return true;
  } catch (error) {
    if (!fuse.blown) throw error;
    return false;
  }
}

it.each(['a kill', 'a power cut'])(
  'a node whose init or first start is interrupted at any call by %s still starts, durably',
  (end) => {
    let [calls, whole] = [0, false];
    for (; !whole; calls++) {
      for (let seed = 0; seed < 30; seed++) {
        const [machine, random] = [new TestMachine(), Random.fromSeed(seed)];
        const disk = new SimDisk({ node: 'n1', folder: FOLDER, model: DISK_MODEL, random: random.fork('disk') });
        whole = begin(disk.mount(machine.begin()), new Fuse(calls));
        if (end === 'a power cut') disk.powerCut(random.fork('first'));
        expect(begin(disk.mount(machine.begin()), new Fuse(Infinity))).toBe(true);
        disk.powerCut(random.fork('second'));
        expect(() => start(disk.mount(machine.begin()))).not.toThrow();
      }
    }
    expect(calls).toBeGreaterThan(20);
  },
);
