import { mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { scratchFolder } from '../../../tests/support/command.js';
import { CachedFolder } from './cached-folder.js';
import { PAGE } from './dirty-file.js';
import type { Entry } from './tree.js';

const scratch = scratchFolder().folder;

it.each([
  ['a write', false, 7],
  ['the page of a mapping, which arrives long after it was changed', true, undefined],
])('dates a lost change only if it knows its time: %s', (_, isMapped, changedAgoMs) => {
  let nowMs = 0;
  const folder = new CachedFolder(mkdtempSync(join(scratch, 'data-')), () => nowMs);
  const file = folder.create({ folder: folder.tree.root, name: 'data' }, (path) => writeFileSync(path, 'old'));
  folder.flush();
  folder.write(file, Buffer.from('new'), 0, isMapped);
  nowMs = 7;
  expect(folder.cut({}).loss.files).toMatchObject([{ path: 'data', changedAgoMs }]);
});

it('tells for how long each damaged path had been left alone', () => {
  let nowMs = 0;
  const folder = new CachedFolder(mkdtempSync(join(scratch, 'data-')), () => nowMs);
  const log = createEmpty(folder, 'wal');
  folder.write(createEmpty(folder, 'owner'), Buffer.from('4711'), 0);
  for (nowMs of [1, 5]) folder.write(log, Buffer.from('record'), 0);
  nowMs = 7;
  expect(folder.cut({}).loss.idleMs).toEqual({ owner: 7, wal: 2 });
});

/** Changes the data and then the root, cuts in a held sync, and returns the first letter of each page that is left. */
function afterHeldSync(seed: number, [rootFile, rootPage]: readonly [string, number]): string {
  const path = mkdtempSync(join(scratch, 'data-'));
  const folder = new CachedFolder(path, () => 0);
  const create = (name: string) =>
    folder.create({ folder: folder.tree.root, name }, (file) => writeFileSync(file, 'o'.repeat(2 * PAGE)));
  const [data, manifest] = [create('data'), create('manifest')];
  folder.flush();
  folder.write(data, Buffer.from('d'), PAGE);
  folder.write(rootFile === 'data' ? data : manifest, Buffer.from('r'), rootPage * PAGE);
  const { keptLastWrite } = folder.cut({ seed }, 'held-sync').loss;
  const letter = (name: string, page: number): string => readFileSync(join(path, name), 'utf8')[page * PAGE] ?? 'o';
  if (rootFile === 'manifest') expect(keptLastWrite).toBe(letter(rootFile, rootPage) === 'r' ? rootFile : undefined);
  return letter('data', 1) + letter(rootFile, rootPage);
}

it.each([
  ['overwritten in the same file', ['data', 0]],
  ['appended to another file', ['manifest', 2]],
] as const)('a cut in a held sync can leave any of the writes, and often only a root that is %s', (_, root) => {
  const outcomes = Array.from({ length: 100 }, (_, seed) => afterHeldSync(seed, root));
  expect(new Set(outcomes)).toEqual(new Set(['oo', 'do', 'or', 'dr']));
  expect(outcomes.filter((outcome) => outcome === 'or').length).toBeGreaterThan(30);
});

/** Lets a program work on a folder with an empty, durable log, and cuts the power in a held sync with 100 seeds. */
function cutsInHeldSync(work: (folder: CachedFolder, log: Entry) => void) {
  return Array.from({ length: 100 }, (_, seed) => {
    const path = mkdtempSync(join(scratch, 'data-'));
    const folder = new CachedFolder(path, () => 0);
    const log = createEmpty(folder, 'wal');
    folder.flush();
    work(folder, log);
    const { loss } = folder.cut({ seed }, 'held-sync');
    return { loss, hasRecord: readFileSync(join(path, 'wal')).length > 0, names: readdirSync(path) };
  });
}

function createEmpty(folder: CachedFolder, name: string): Entry {
  return folder.create({ folder: folder.tree.root, name }, (file) => writeFileSync(file, ''));
}

/** The sizes that cuts leave of an empty, durable log. Each step appends that many bytes, or truncates the log. */
function sizesAfter(steps: readonly (number | 'truncate')[], sectors = false): readonly number[] {
  const sizes = Array.from({ length: 150 }, (_, seed) => {
    const path = mkdtempSync(join(scratch, 'data-'));
    const folder = new CachedFolder(path, () => 0);
    const log = createEmpty(folder, 'wal');
    const size = (): number => statSync(join(path, 'wal')).size;
    folder.flush();
    for (const step of steps) {
      if (step === 'truncate') folder.resize(log, 0);
      else folder.write(log, Buffer.alloc(step, 'x'), size());
    }
    folder.cut({ seed, sectors }, 'held-sync');
    folder.tree.close(log);
    return size();
  });
  return [...new Set(sizes)].sort((a, b) => a - b);
}

it.each([
  { steps: [3 * PAGE], sizes: [0, PAGE, 2 * PAGE, 3 * PAGE] },
  { steps: [3000, 3000], sizes: [0, 3000, PAGE, 6000] },
  { steps: [1000, 'truncate', 3000], sizes: [0, 3000] },
] as const)('a cut after $steps ends a file only where a page or a write has ended', ({ steps, sizes }) => {
  expect(sizesAfter(steps)).toEqual(sizes);
});

it('a cut ends a file at a sector if it is asked to', () => {
  expect(sizesAfter([2048], true)).toEqual([512, 1024, 1536]);
});

it('a cut in a held sync usually loses a lone append', () => {
  const cuts = cutsInHeldSync((folder, log) => folder.write(log, Buffer.from('record'), 0));
  expect(cuts.filter(({ hasRecord }) => !hasRecord).length).toBeGreaterThan(75);
});

it('an append that survives a held sync does not overtake the creation of a file', () => {
  const cuts = cutsInHeldSync((folder, log) => {
    folder.write(createEmpty(folder, 'segment'), Buffer.from('data'), 0);
    folder.write(log, Buffer.from('record'), 0);
  });
  const kept = cuts.filter(({ hasRecord }) => hasRecord);
  expect(kept.length).toBeGreaterThan(50);
  expect(kept.filter(({ names }) => !names.includes('segment'))).toEqual([]);
});

it('an ordinary cut keeps no record without the names that were made before it', () => {
  const counts = Array.from({ length: 200 }, (_, seed) => {
    const path = mkdtempSync(join(scratch, 'data-'));
    const folder = new CachedFolder(path, () => 0);
    const log = createEmpty(folder, 'wal');
    folder.flush();
    for (let i = 0; i < 10; i++) {
      createEmpty(folder, `version-${i}`);
      folder.write(log, Buffer.from('r'), i);
    }
    folder.cut({ seed });
    const names = readdirSync(path).filter((name) => name.startsWith('version-'));
    return { records: statSync(join(path, 'wal')).size, names: names.length };
  });
  expect(counts.filter(({ records, names }) => records > names)).toEqual([]);
  expect(counts.some(({ records, names }) => records > 0 && names < 10)).toBe(true);
});

it('does not say that a write has overtaken mapped pages, whose age is unknown', () => {
  const cuts = cutsInHeldSync((folder, log) => {
    const index = createEmpty(folder, 'index');
    folder.write(log, Buffer.from('record'), 0);
    folder.write(index, Buffer.from('entry'), 0, true);
  });
  const overtaken = cuts.filter(({ hasRecord, loss }) => hasRecord && loss.files.length > 0);
  expect(overtaken.length).toBeGreaterThan(50);
  expect(overtaken.flatMap(({ loss }) => loss.keptLastWrite ?? [])).toEqual([]);
});

/** Shrinks a file of three pages to one, extends it to two, overwrites its header, and cuts in the sync of that. */
function afterResize(seed: number, isOvertaken: boolean): string {
  const path = mkdtempSync(join(scratch, 'data-'));
  const folder = new CachedFolder(path, () => 0);
  const file = folder.create({ folder: folder.tree.root, name: 'db' }, (db) => writeFileSync(db, 'o'.repeat(3 * PAGE)));
  folder.flush();
  folder.resize(file, PAGE);
  folder.resize(file, 2 * PAGE);
  folder.write(file, Buffer.from('n'), 0);
  expect([folder.lastUnsyncedStep(file), folder.mayOvertakeJournal(file)]).toEqual(['extend', true]);
  folder.cut({ seed }, 'held-sync', isOvertaken ? file : undefined);
  const text = readFileSync(join(path, 'db'), 'utf8');
  return `${text[0]}${text.length / PAGE}`;
}

it('a cut in a held sync can keep an overwritten page without the new size, and does so on request', () => {
  const outcomes = (isOvertaken: boolean) => Array.from({ length: 50 }, (_, seed) => afterResize(seed, isOvertaken));
  expect(new Set(outcomes(true))).toEqual(new Set(['n1']));
  expect(new Set(outcomes(false))).toEqual(new Set(['o2', 'n2', 'n3']));
});

it.each([
  ['loses the page that was not written again, although a later sync has succeeded', true, true, 'ow'],
  ['keeps its pages if the program has given up on the file', false, true, 'nw'],
  ['keeps its pages while they stay in the cache', true, false, 'nw'],
])('a failed sync %s', (_, syncsAgain, evicts, pages) => {
  const path = mkdtempSync(join(scratch, 'data-'));
  const folder = new CachedFolder(path, () => 0);
  const file = folder.create({ folder: folder.tree.root, name: 'db' }, (db) => writeFileSync(db, 'o'.repeat(2 * PAGE)));
  folder.flush();
  folder.write(file, Buffer.alloc(2 * PAGE, 'n'), 0);
  folder.failSync(file);
  folder.write(file, Buffer.from('w'), PAGE);
  if (syncsAgain) folder.syncFile(file, true);
  expect(folder.endFailedSync(evicts)).toBe(pages === 'ow' ? file : undefined);
  const text = readFileSync(join(path, 'db'), 'utf8');
  expect(`${text[0]}${text[PAGE]}`).toBe(pages);
});
