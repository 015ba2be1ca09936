import * as fs from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { bulkTmpdir, scratchFolder } from '../../../tests/support/command.js';
import { CachedFolder } from './cached-folder.js';
import { DirtyFile, PAGE } from './dirty-file.js';
import { bytesOf, CHANCES, type Action, type Listing, type ModelCut } from './testing/disk-model.js';
import { compareWithModel, listFolder, MAKERS, type Subject } from './testing/random-programs.js';
import type { Entry, Place } from './tree.js';

const scratch = scratchFolder(bulkTmpdir()).folder;
const RUNS = Number(process.env['PROPERTY_RUNS'] ?? 200);

/** Calls the folder as the kernel would. */
class Unmounted implements Subject {
  readonly isSimulated = true;
  readonly root = fs.mkdtempSync(join(scratch, 'data-'));
  readonly folder = new CachedFolder(this.root, () => this.#nowMs);
  readonly #open = new Map<string, Entry>();
  #nowMs = 0;

  perform(action: Action): unknown {
    const { folder } = this;
    switch (action.is) {
      case 'create':
        return folder.create(this.#place(action.path), MAKERS[action.kind]);
      case 'link': {
        const source = folder.tree.pathOf(this.#entry(action.path));
        return folder.create(this.#place(action.to), (path) => fs.linkSync(source, path));
      }
      case 'rename':
        return folder.rename(this.#place(action.path), this.#place(action.to));
      case 'remove':
        return folder.remove(this.#place(action.path));
      case 'open':
        this.#open.set(action.file, this.#entry(action.path));
        return this.#entry(action.file).lookups++;
      case 'close':
        folder.tree.forget(this.#entry(action.file).id, 1);
        return this.#open.delete(action.file);
      case 'write':
        return this.#using(action.file, (file) => folder.write(file, bytesOf(action), action.at));
      case 'resize':
        return this.#using(action.file, (file) => folder.resize(file, action.size));
      case 'fsync':
      case 'fdatasync':
        return this.#using(action.file, (file) => folder.syncFile(file, action.is === 'fdatasync'));
      case 'syncFolder':
        return folder.syncFolder(this.#entry(action.path));
      case 'wait':
        this.#nowMs += action.ms;
        return folder.writeBack();
      case 'flush':
        return folder.flush();
    }
  }

  list(): Listing {
    return listFolder(this.root, (path) => !path.startsWith('.'));
  }

  cut({ keepsNames, ...request }: ModelCut) {
    const { loss } = this.folder.cut(request, keepsNames ? 'truncate' : undefined);
    const hidden = fs.readdirSync(this.root).filter((name) => name.startsWith('.'));
    expect(
      hidden.flatMap((name) => fs.readdirSync(join(this.root, name))),
      'removed files',
    ).toEqual([]);
    return loss;
  }

  end(): void {
    fs.rmSync(this.root, { recursive: true });
  }

  #using(name: string, use: (file: Entry) => unknown): void {
    const file = this.#entry(name);
    use(file);
    this.folder.tree.close(file);
  }

  #place(path: string): Place {
    const slash = path.lastIndexOf('/');
    return { folder: this.#entry(path.slice(0, Math.max(0, slash))), name: path.slice(slash + 1) };
  }

  #entry(path: string): Entry {
    const entry =
      path === '' ? this.folder.tree.root : (this.#open.get(path) ?? this.folder.tree.find(this.#place(path)));
    if (entry === undefined) throw new Error(`the layer has no ${path}`);
    return entry;
  }
}

/** A folder with the file `log`, whose first contents are synced. */
function withLog(text: string) {
  const subject = new Unmounted();
  const { folder } = subject;
  const log = folder.create({ folder: folder.tree.root, name: 'log' }, MAKERS.file);
  const read = (): string => fs.readFileSync(folder.tree.pathOf(log), 'latin1');
  const append = (more: string): number => folder.write(log, Buffer.from(more), read().length);
  append(text);
  folder.syncFile(log, false);
  return { subject, folder, log, append, read };
}

// Other systems refuse names that are not UTF-8.
describe.runIf(process.platform === 'linux')('the folder with a write cache, against a model', () => {
  afterEach(() => vi.restoreAllMocks());

  it('leaves only what a disk could, and does everything that a disk might', async () => {
    const counts = await compareWithModel(() => new Unmounted(), { numRuns: RUNS });
    expect(Object.keys(counts).sort()).toEqual(CHANCES.toSorted());
  });

  it('reports the last sync of a name whose file was removed and created again', () => {
    const subject = new Unmounted();
    const save: Action[] = [
      { is: 'create', path: 'state', kind: 'file' },
      { is: 'write', file: 'state', at: 0, length: 10, tag: 1 },
    ];
    const between: Action[] = [
      { is: 'fsync', file: 'state' },
      { is: 'wait', ms: 5 },
      { is: 'remove', path: 'state' },
    ];
    for (const action of [...save, ...between, ...save]) subject.perform(action);
    expect(subject.cut({ keepsNames: true }).files).toMatchObject([{ path: 'state', syncedAgoMs: 5 }]);
    subject.end();
  });

  it('gives an interrupted overwrite its new page and its old size', () => {
    const subject = new Unmounted();
    const { folder } = subject;
    const steps: string[] = [];
    const state = folder.create({ folder: folder.tree.root, name: 'state' }, (path) => fs.writeFileSync(path, '[9]'));
    folder.flush();
    folder.onStep = ({ step }) => steps.push(step);
    folder.write(state, Buffer.from('[10]'), 0);
    folder.cut({ seed: 1 }, 'overwrite');
    expect([steps, fs.readFileSync(folder.tree.pathOf(state), 'utf8')]).toEqual([['overwrite', 'write'], '[10']);
    subject.end();
  });

  it.each([
    [1, false, 0],
    [2, true, 0],
    [2, false, 1],
  ])('after %i renames with a sync of the folder between them (%s) reports %i as spared', (count, syncs, spared) => {
    const subject = new Unmounted();
    const { folder } = subject;
    const at = (name: string) => ({ folder: folder.tree.root, name });
    for (let i = 0; i < count; i++) {
      if (syncs) folder.syncFolder(folder.tree.root);
      folder.create(at('new'), (path) => fs.writeFileSync(path, ''));
      folder.rename(at('new'), at('state'));
    }
    expect(folder.cut({}).loss.spared).toHaveLength(spared);
    subject.end();
  });

  it('leaves zeros only in place of unsynced bytes, whatever the seed', () => {
    for (let seed = 0; seed < 40; seed++) {
      const { folder, log, append, read } = withLog('synced 101\n');
      append('unsynced 102\n'.repeat(200));
      const seen = read();
      const [{ zeros = 0 } = {}] = folder.cut({ seed, zeros: true }).loss.files;
      const kept = seen.length - zeros;
      expect([zeros > 0, kept >= 'synced 101\n'.length]).toEqual([true, true]);
      expect(read()).toBe(seen.slice(0, kept) + '\0'.repeat(zeros));
      folder.tree.close(log);
    }
  });

  it('leaves no zeros in a file that was synced, and counts those in one that was preallocated', () => {
    const { folder, log, read } = withLog('synced\0\0\0\0\0\0');
    expect(folder.cut({ seed: 1, zeros: true }).loss.files).toEqual([]);
    folder.write(log, Buffer.from('more'), 6);
    expect(folder.cut({ seed: 1, zeros: true }).loss.files).toMatchObject([{ zeros: 4 }]);
    expect(read()).toBe('synced\0\0\0\0\0\0');
  });

  it('takes back the truncation of a preallocated file, and keeps only the pages that have had data', () => {
    const { folder, log, read } = withLog('synced');
    folder.resize(log, 100 * PAGE);
    folder.write(log, Buffer.from('too'), 2 * PAGE);
    folder.syncFile(log, false);
    const before = read();
    const keep = vi.spyOn(DirtyFile.prototype, 'keep');
    folder.resize(log, 3);
    expect(keep.mock.lastCall?.at(-1)).toBe(2 * PAGE + 3);
    folder.write(log, Buffer.from('unsynced'), 50 * PAGE);
    folder.cut({ strict: true });
    expect(read()).toBe(before);
  });

  it('reports the numbers that were lost and those that were durable, with their ages', () => {
    const { subject, folder, append } = withLog('k1=101 t=0.250 7\n');
    subject.perform({ is: 'wait', ms: 5 });
    append('k1=102\n');
    subject.perform({ is: 'wait', ms: 2 });
    expect(folder.cut({}).loss).toMatchObject({
      files: [{ numbers: [102], changedAgoMs: 2, syncedAgoMs: 7, isTorn: false, zeros: 0 }],
      durable: [{ path: 'log', numbers: [101], agoMs: 7, wasSynced: true }],
    });
  });

  it('does not take a write-back for a sync', () => {
    const { folder, append } = withLog('k1=101\n');
    folder.flush();
    append('k1=102\n');
    folder.writeBack(0);
    expect(folder.cut({}).loss.durable).toMatchObject([{ path: 'log', wasSynced: false }]);
  });

  it.each([
    ['survives', 'rename', 'log', { renamedFrom: 'new', size: 0 }],
    ['is taken back', undefined, 'log', { renamedFrom: undefined }],
    ['replaces nothing', 'rename', 'other', { renamedFrom: undefined }],
  ] as const)('says whether an unsynced file replaced another if the rename %s', (_, interrupted, to, expected) => {
    const { subject, folder } = withLog('old');
    subject.perform({ is: 'create', path: 'new', kind: 'file' });
    subject.perform({ is: 'write', file: 'new', at: 0, length: 10, tag: 1 });
    subject.perform({ is: 'rename', path: 'new', to });
    expect(folder.cut({}, interrupted).loss.files).toMatchObject([expected]);
  });

  const [file, folder] = [DirtyFile.prototype, CachedFolder.prototype];
  const real = { ...Object.getOwnPropertyDescriptors(file), ...Object.getOwnPropertyDescriptors(folder) };
  const MUTANTS = {
    'forgets a page': () =>
      vi.spyOn(file, 'keep').mockImplementation(function (this: DirtyFile, descriptor, from, to, ...rest) {
        real.keep.value?.call(this, descriptor, from, to - from > 2 * PAGE ? to - PAGE : to, ...rest);
      }),
    'never makes a truncation durable': () => vi.spyOn(file, 'commitResize').mockReturnValue(),
    'keeps data that depends on a lost truncation': () => vi.spyOn(file, 'loseResize').mockReturnValue(),
    'lets an append overtake a name': () => vi.spyOn(file, 'loseGrowth').mockReturnValue(),
    'ignores the sync of a folder': () => vi.spyOn(folder, 'syncFolder').mockReturnValue(),
    'treats fdatasync as fsync': () =>
      vi.spyOn(folder, 'syncFile').mockImplementation(function (this: CachedFolder, entry) {
        real.syncFile.value?.call(this, entry, false);
      }),
    'writes back too late': () =>
      vi.spyOn(folder, 'writeBack').mockImplementation(function (this: CachedFolder, ageMs = 30_001) {
        real.writeBack.value?.call(this, ageMs);
      }),
  };

  it.each(Object.entries(MUTANTS))('differs from a mutant that %s', async (_, mutate) => {
    mutate();
    const comparison = compareWithModel(() => new Unmounted(), { numRuns: 10_000, endOnFailure: true });
    await expect(comparison).rejects.toThrow(/wrong bytes|the names are/);
  });
});
