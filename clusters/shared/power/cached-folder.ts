import * as fs from 'node:fs';
import {
  holdsData,
  Random,
  type FileOperation,
  type FileStep,
  type LostFile,
  type PowerCut,
  type PowerLoss,
  type UpdateStep,
} from '../../../src/internal.js';
import { DirtyFile, type Luck, type Restored, type Tail } from './dirty-file.js';
import { DurableLog } from './durable-log.js';
import { FailedSync } from './failed-sync.js';
import { refusal, shown, Tree, type Entry, type Place } from './tree.js';

/** Changes of this age have reached the disk without a sync, as on Linux. */
export const WRITE_BACK_MS = 30_000;
/** With more overwritten data than this, everything is written back, as under memory pressure. */
export const MOST_KEPT_BYTES = 256 * 2 ** 20;
const MOST_LISTED = 8;
/** The last sync is remembered for this many paths. A program may make up a new one for every write. */
const MOST_SYNCED_PATHS = 10_000;
/** The steps of an update that concern only a file's data. The others go through the journal, as a held sync may. */
const DATA_STEPS: readonly Interrupted[] = ['overwrite', 'write', 'sync'];
/** How often the last write before a held sync is sure to survive. It is usually the one that commits the others. */
const LAST_WRITE_SHARE = 0.75;
/** How often overwritten pages overtake the journal in a held sync, if they can and the cut does not ask for that. */
const OVERTAKING_SHARE = 0.25;
/** Every overwritten page has reached the disk, but no appended one. */
const ONLY_OVERWRITES: Luck = { size: () => 0, page: () => 1 };

/** Where a cut meets an update: right after one of its steps, or in a sync that was held back. */
export type Interrupted = UpdateStep | 'held-sync';

/** A change of a name or a size that is not durable yet. */
interface Change {
  /** Absent if a file grew. */
  readonly step?: FileStep | undefined;
  readonly entries: readonly Entry[];
  readonly places: readonly Place[];
  /** Whether it renames a file that was synced. */
  readonly isCareful?: boolean;
  /** Whether it truncates a file to nothing. */
  readonly empties?: boolean;
  readonly commit?: () => void;
  readonly undo: () => void;
}

interface DatedChange extends Change {
  readonly atMs: number;
  /** The files that writes have made longer between this change and the next, with their sizes before that. */
  grown?: Map<DirtyFile, number>;
}

/** What a cut does to the changes in the journal. */
interface CutJournal {
  readonly undone: readonly DatedChange[];
  /** The truncations to nothing that have reached the disk. */
  readonly truncated: readonly Change[];
  /** The renames that survive only because the cut is not strict, and whose folder the program seems never to sync. */
  readonly spared: readonly Change[];
}

/** How a cut treats unsynced data. */
interface Losing {
  readonly tail: Tail;
  /** Whether the last write survives, whatever its luck. */
  readonly favorsLast: boolean;
}

interface SeenFile {
  /** Undefined if the file has been removed. */
  readonly path: string | undefined;
  readonly size: number;
}

/** What a cut took back, with the entries and names that the kernel must forget. */
export interface Cut {
  readonly loss: PowerLoss;
  /** The moment from which the ages in `loss` are counted. */
  readonly atMs: number;
  readonly entries: ReadonlySet<Entry>;
  readonly places: readonly Place[];
}

/**
 * A folder whose unsynced changes can be taken back. Every change goes straight to the real files, and what it destroys
 * is kept until it is durable. Names and sizes follow a journal, as on ext4 and XFS: they reach the disk in order, and
 * a sync that needs one of them commits them all.
 */
export class CachedFolder {
  readonly tree: Tree;
  /** Receives each step of an update, once it is done. */
  onStep: (step: FileStep) => void = () => undefined;
  readonly #nowMs: () => number;
  readonly #dirty = new Map<Entry, DirtyFile>();
  #journal: DatedChange[] = [];
  readonly #journaled = new Set<Entry>();
  #syncedMs = new WeakMap<Entry, number>();
  /** The same by path, for a file that was removed and created again. */
  #pathSyncedMs = new Map<string, number>();
  /** For each folder, how often a synced file was renamed to each name since the folder itself was synced. */
  #renames = new WeakMap<Entry, Map<string, number>>();
  /** How far each file has ever had data. A log may be preallocated, and cut back to its data at every start. */
  readonly #dataEnds = new WeakMap<Entry, number>();
  readonly #durable: DurableLog;
  /** Mapped pages do not count, because they arrive long after the program changed them. */
  #lastWritten: Entry | undefined;
  #failedSync: FailedSync | undefined;
  #keptBytes = 0;
  #hasData = false;

  constructor(folder: string, nowMs: () => number) {
    this.tree = new Tree(folder);
    this.#durable = new DurableLog(this.tree);
    this.#nowMs = nowMs;
  }

  /** Adds a name. `make` creates the file, folder or link at the given path. */
  create(place: Place, make: (path: Buffer) => void): Entry {
    const { tree } = this;
    make(tree.pathAt(place));
    const entry = this.#existing(place);
    const undo = (): void => tree.erase(entry, tree.hide(entry, place));
    this.#note({ step: { step: 'create', path: shown(place) }, entries: [entry], places: [place], undo });
    return entry;
  }

  remove(place: Place): void {
    this.#note({ step: { step: 'remove', path: shown(place) }, places: [place], ...this.#hide(place) });
  }

  rename(from: Place, to: Place): void {
    const { tree } = this;
    const entry = this.#existing(from);
    const there = tree.find(to);
    if (entry === there) return;
    const step = { step: 'rename', path: shown(from), to: shown(to) } as const;
    const replaced = there === undefined ? undefined : this.#hide(to);
    try {
      tree.move(entry, from, to);
    } catch (error) {
      replaced?.undo();
      throw error;
    }
    this.#hasData ||= holdsData(step.to);
    const dirty = this.#dirty.get(entry);
    if (dirty !== undefined && replaced !== undefined) dirty.replacement = step;
    const isCareful = dirty === undefined;
    const counts = this.#renames.get(to.folder) ?? new Map<string, number>();
    if (isCareful) this.#renames.set(to.folder, counts.set(to.name, (counts.get(to.name) ?? 0) + 1));
    const undo = (): void => {
      tree.move(entry, to, from);
      replaced?.undo();
    };
    const entries = [entry, ...(replaced?.entries ?? [])];
    this.#note({ ...replaced, step, entries, places: [to, from], isCareful, undo });
  }

  /** Returns how many bytes were written. */
  write(file: Entry, bytes: Buffer, at: number, isMapped = false): number {
    const dirty = this.#keep(file, at, at + bytes.length, true);
    dirty.hasMappedWrites ||= isMapped;
    dirty.hasOverwrites ||= at < dirty.size;
    if (!isMapped) this.#lastWritten = file;
    this.#failedSyncOf(file)?.noteChange(at, at + bytes.length);
    const { size } = dirty;
    this.#noteAppend(dirty, at + bytes.length);
    const written = fs.writeSync(this.tree.open(file), bytes, 0, bytes.length, at);
    dirty.noteWrite(at + written);
    const place = this.tree.placeOf(file);
    if (place !== undefined) {
      this.#hasData ||= holdsData(shown(place));
      if (at === 0 && size > 0 && written > size) this.onStep({ step: 'overwrite', path: shown(place) });
      this.onStep({ step: 'write', path: shown(place) });
    }
    if (this.#keptBytes > MOST_KEPT_BYTES) this.writeBack(0);
    return written;
  }

  resize(file: Entry, to: number): void {
    const descriptor = this.tree.open(file);
    const from = fs.fstatSync(descriptor).size;
    if (to === from) return;
    if (to < from) this.#failedSyncOf(file)?.noteChange(to, from);
    if (to < from) file.reserved = 0;
    if (this.#keptBytes + from - to > MOST_KEPT_BYTES) {
      fs.ftruncateSync(descriptor, to);
      return this.writeBack(0);
    }
    const dirty = this.#keep(file, to, from, false);
    fs.ftruncateSync(descriptor, to);
    dirty.noteResize(to);
    const place = this.tree.placeOf(file);
    this.#note({
      step: to < from && place !== undefined ? { step: 'truncate', path: shown(place) } : undefined,
      entries: [file],
      places: [],
      empties: to === 0,
      commit: () => dirty.commitResize(from, to),
      undo: () => dirty.loseResize(from, to),
    });
  }

  /** The path of a file, if it has one and has changed since its last sync. */
  unsyncedPath(file: Entry): string | undefined {
    const place = this.#dirty.has(file) ? this.tree.placeOf(file) : undefined;
    return place && shown(place);
  }

  /** The last change that is not durable yet of the size or the name of a file, or of a name in a folder. */
  lastUnsyncedStep(entry: Entry): FileOperation['follows'] {
    const change = this.#journal.findLast((each) => concerns(each, entry));
    return change && ((change.step?.step ?? 'extend') as FileOperation['follows']);
  }

  /** Whether a sync of the entry could store overwritten pages, and be cut before it has stored names and sizes. */
  mayOvertakeJournal(entry?: Entry): boolean {
    const kept = Math.max(this.#keptIfOvertaken(entry), this.#keptByLenience);
    if (kept === this.#journal.length) return false;
    return [...this.#dirty.values()].some(({ hasOverwrites }) => hasOverwrites);
  }

  /** An fsync of a file, or with `isDataOnly` an fdatasync. */
  syncFile(file: Entry, isDataOnly: boolean): void {
    const dirty = this.#dirty.get(file);
    if (this.#journal.length > 0 && this.#needsJournal(file, isDataOnly)) this.#commit();
    this.#syncedMs.set(file, this.#nowMs());
    this.#failedSyncOf(file)?.passOver();
    this.#makeDurable(file);
    const place = this.tree.placeOf(file);
    if (place === undefined) return;
    const path = shown(place);
    this.#notePathSynced(path);
    // Whatever its name, a file that the program syncs matters to it.
    this.#hasData ||= dirty !== undefined && !/\.(pid|lock)$/.test(place.name);
    this.onStep({ step: 'sync', path });
  }

  /** A sync that fails makes nothing durable. */
  failSync(entry: Entry): void {
    const dirty = this.#dirty.get(entry);
    this.#failedSync = dirty && new FailedSync(entry, dirty.durablePages);
  }

  /** Forgets the last failed sync. With `evicts`, its pages may be lost, and their file is then returned. */
  endFailedSync(evicts: boolean): Entry | undefined {
    const failed = this.#failedSync;
    this.#failedSync = undefined;
    if (failed === undefined || !evicts || this.tree.placeOf(failed.file) === undefined) return undefined;
    const hasLost = failed.evict(this.tree.open(failed.file));
    this.tree.close(failed.file);
    return hasLost ? failed.file : undefined;
  }

  syncFolder(folder: Entry): void {
    this.#commit();
    this.#renames.delete(folder);
    this.onStep({ step: 'sync', path: shown(folder.places[0]) });
  }

  /** Makes the changes durable that have waited for at least `ageMs`. A file is written back as a whole. */
  writeBack(ageMs = WRITE_BACK_MS): void {
    const dueMs = this.#nowMs() - ageMs;
    const due = [...this.#dirty].filter(([, { sinceMs }]) => sinceMs <= dueMs);
    if (due.length > 0 || (this.#journal[0]?.atMs ?? Infinity) <= dueMs) this.#commit();
    for (const [file] of due) this.#makeDurable(file);
  }

  /** Makes everything durable, and starts a new account of syncs and data. */
  flush(): void {
    this.writeBack(0);
    this.#syncedMs = new WeakMap();
    this.#pathSyncedMs.clear();
    this.#durable.clear();
    this.#renames = new WeakMap();
    this.#hasData = false;
  }

  /**
   * Takes back what is not durable. `interrupted` is the last step of an update, which gets its worst case: the new
   * pages of an overwrite without the new size, the journal without the data, or the last write without earlier ones.
   * With `overtaken`, all overwritten pages survive, but not the last change of that entry's name or size.
   */
  cut(request: PowerCut, interrupted?: Interrupted, overtaken?: Entry): Cut {
    const { seed, strict = false } = request;
    const tail = tailOf(request);
    const atMs = this.#nowMs();
    const random = seed === undefined ? undefined : Random.fromSeed(seed);
    const interruptsJournal = interrupted !== undefined && !DATA_STEPS.includes(interrupted);
    const mayOvertake = interrupted === 'held-sync' && tail === 'usual' && this.mayOvertakeJournal();
    const overtakesByLuck = mayOvertake && (random?.fork('overtaking').float() ?? 1) < OVERTAKING_SHARE;
    const overtakes = overtaken !== undefined || overtakesByLuck;
    // These cuts are about the fate of appended data, which could not survive without the journal.
    const whole = interruptsJournal || tail !== 'usual' ? this.#journal.length : undefined;
    const changedMs = this.#lastChanges();
    const { undone, truncated, spared } = this.#cutJournal(
      random,
      strict,
      overtakes ? this.#keptIfOvertaken(overtaken) : whole,
    );
    const changed = [...this.#dirty.keys(), ...this.#journaled];
    const before = this.#dirtyFilesAsSeen();

    for (const { undo, grown = [] } of undone.toReversed()) {
      for (const [dirty, size] of grown) dirty.loseGrowth(size);
      undo();
    }
    this.#commit();
    const luck = overtakes ? ONLY_OVERWRITES : luckOf(random, interrupted, tail);
    const mayFavorLast = interrupted === 'held-sync' && !overtakes && this.#canOvertake();
    const favorsLast = mayFavorLast && (random?.float() ?? 1) < LAST_WRITE_SHARE;
    const files = this.#loseWrites(before, luck, { tail, favorsLast }, atMs);
    this.#renames = new WeakMap();

    const names = undone.filter(({ places }) => places.length > 0);
    const listed = {
      files: files.toSorted(byImportance).slice(0, MOST_LISTED),
      names: latestSteps(names),
      truncated: latestSteps(truncated),
    };
    const paths = Object.values(listed).flatMap((list) => list.map(({ path }) => path));
    const loss = {
      ...listed,
      idleMs: Object.fromEntries(paths.map((path) => [path, atMs - (changedMs.get(path) ?? atMs)])),
      fileCount: files.length,
      nameCount: names.length,
      namesAgoMs: names[0] && atMs - names[0].atMs,
      durable: this.#durable.list(atMs),
      spared: latestSteps(spared),
      keptLastWrite: interrupted === 'held-sync' ? this.#keptLastWrite(before, files) : undefined,
      hasData: this.#hasData,
    };
    const places = distinctPlaces(undone);
    return { loss, atMs, places, entries: new Set([...changed, ...places.map(({ folder }) => folder)]) };
  }

  #failedSyncOf(file: Entry): FailedSync | undefined {
    return this.#failedSync?.file === file ? this.#failedSync : undefined;
  }

  /** A file's new size reaches the disk only after all that precedes it in the journal. */
  #noteAppend(dirty: DirtyFile, end: number): void {
    const last = this.#journal.at(-1);
    if (last === undefined || end <= dirty.latestSize || last.grown?.has(dirty) === true) return;
    (last.grown ??= new Map()).set(dirty, dirty.latestSize);
  }

  #notePathSynced(path: string): void {
    const times = this.#pathSyncedMs;
    times.delete(path);
    times.set(path, this.#nowMs());
    if (times.size > MOST_SYNCED_PATHS) this.#pathSyncedMs = new Map([...times].slice(-MOST_SYNCED_PATHS / 2));
  }

  /** Whether a sync of the file commits the journal. */
  #needsJournal(file: Entry, isDataOnly: boolean): boolean {
    if (this.#journaled.has(file)) return true;
    const dirty = this.#dirty.get(file);
    return dirty !== undefined && (!isDataOnly || dirty.size !== fs.fstatSync(this.tree.open(file)).size);
  }

  /** The earlier changes survive, because undoing a truncation too would hide the loss of the extension after it. */
  #keptIfOvertaken(entry: Entry | undefined): number {
    const last = this.#journal.findLastIndex((change) => entry !== undefined && concerns(change, entry));
    return Math.max(0, last);
  }

  /** Unless a cut is strict, the rename of a synced file survives without a sync of its folder. */
  get #keptByLenience(): number {
    return this.#journal.findLastIndex(({ isCareful }) => isCareful === true) + 1;
  }

  /** Decides how many changes of the journal have reached the disk, unless `wanted` says so, and removes the rest. */
  #cutJournal(random: Random | undefined, isStrict: boolean, wanted: number | undefined): CutJournal {
    const journal = this.#journal;
    // Always drawn, so that the later draws do not depend on the other arguments.
    const keptByLuck = random?.pick([0, journal.length, random.int(journal.length + 1)]) ?? 0;
    const keptByLenience = isStrict ? 0 : this.#keptByLenience;
    let kept = Math.max(keptByLenience, wanted ?? (isStrict ? 0 : keptByLuck));
    if (this.#lacksRoom()) kept = journal.length;
    this.#journal = journal.slice(0, kept);
    return {
      undone: journal.slice(kept),
      truncated: this.#journal.filter(({ empties }) => empties === true),
      spared: journal.slice(0, keptByLenience).filter((change) => this.#lacksFolderSync(change)),
    };
  }

  /** By path, when it was last changed without a sync. */
  #lastChanges(): ReadonlyMap<string, number> {
    const ofNames = this.#journal.flatMap(({ step, atMs }) => [step?.path, step?.to].map((path) => ({ path, atMs })));
    const ofData = [...this.#dirty].map(([file, dirty]) => ({
      path: this.unsyncedPath(file),
      atMs: dirty.lastChangeMs,
    }));
    const inOrder = [...ofNames, ...ofData].sort((a, b) => a.atMs - b.atMs);
    return new Map(inOrder.flatMap(({ path, atMs }) => (path === undefined ? [] : [[path, atMs] as const])));
  }

  /** The report describes files as the program last saw them, before their names and sizes are taken back. */
  #dirtyFilesAsSeen(): ReadonlyMap<Entry, SeenFile> {
    const files = new Map<Entry, SeenFile>();
    for (const file of this.#dirty.keys()) {
      const place = this.tree.placeOf(file);
      files.set(file, { path: place && shown(place), size: fs.statSync(this.tree.pathOf(file)).size });
    }
    return files;
  }

  /** Takes back the unsynced data of every file, and returns the files that lost some. */
  #loseWrites(
    before: ReadonlyMap<Entry, SeenFile>,
    luck: Luck,
    { tail, favorsLast }: Losing,
    atMs: number,
  ): LostFile[] {
    const lost: LostFile[] = [];
    for (const [file, dirty] of [...this.#dirty]) {
      const seen = before.get(file);
      const place = this.tree.placeOf(file);
      const ownLuck = favorsLast && file === this.#lastWritten ? dirty.favorLastWrite(luck) : luck;
      const { sinceMs, ...restored } =
        place === undefined ? lostAsWhole(dirty, seen?.size ?? 0) : dirty.restore(this.tree.open(file), ownLuck, tail);
      this.tree.close(file);
      this.#clean(file);
      const pathNow = place && shown(place);
      const path = seen?.path ?? pathNow;
      if (path === undefined || restored.bytes === 0) continue;
      const { writes, replacement } = dirty;
      const syncedMs = this.#syncedMs.get(file) ?? this.#pathSyncedMs.get(path);
      lost.push({
        path,
        writes,
        ...restored,
        syncedAgoMs: syncedMs === undefined ? undefined : atMs - syncedMs,
        changedAgoMs: dirty.hasMappedWrites ? undefined : atMs - sinceMs,
        renamedFrom: replacement?.to === pathNow ? replacement?.path : undefined,
      });
    }
    return lost;
  }

  /** Whether the last write can survive without an earlier one. Appends to a single file stay in order. */
  #canOvertake(): boolean {
    const last = this.#lastWritten && this.#dirty.get(this.#lastWritten);
    if (last === undefined) return false;
    if (!last.endsWithAppend) return true;
    return [...this.#dirty.keys()].some((file) => {
      const path = this.unsyncedPath(file);
      return file !== this.#lastWritten && path !== undefined && holdsData(path);
    });
  }

  /** The data file that was written last, if it has lost nothing and all lost writes are known to be earlier. */
  #keptLastWrite(before: ReadonlyMap<Entry, SeenFile>, lost: readonly LostFile[]): string | undefined {
    const path = this.#lastWritten && before.get(this.#lastWritten)?.path;
    if (path === undefined || !holdsData(path)) return undefined;
    return lost.some((file) => file.path === path || file.changedAgoMs === undefined) ? undefined : path;
  }

  /** Whether the program has replaced the file twice without syncing its folder in between. */
  #lacksFolderSync({ isCareful, places: [to] }: Change): boolean {
    return isCareful === true && to !== undefined && (this.#renames.get(to.folder)?.get(to.name) ?? 0) > 1;
  }

  /** On a full disk, truncated data could not be put back. */
  #lacksRoom(): boolean {
    const { bavail, bsize } = fs.statfsSync(this.tree.pathOf(this.tree.root));
    return bavail * bsize < this.#keptBytes;
  }

  #existing(place: Place): Entry {
    const entry = this.tree.find(place);
    if (entry === undefined) throw refusal('ENOENT');
    return entry;
  }

  #hide(place: Place): Required<Pick<Change, 'entries' | 'commit' | 'undo'>> {
    const { tree } = this;
    const entry = this.#existing(place);
    if (fs.lstatSync(tree.pathAt(place)).isDirectory() && tree.list(entry).length > 0) throw refusal('ENOTEMPTY');
    const hidden = tree.hide(entry, place);
    return { entries: [entry], commit: () => tree.erase(entry, hidden), undo: () => tree.move(entry, hidden, place) };
  }

  #keep(file: Entry, from: number, to: number, isWrite: boolean): DirtyFile {
    const descriptor = this.tree.open(file);
    const dirty = this.#dirty.get(file) ?? new DirtyFile(descriptor, this.#nowMs());
    this.#dirty.set(file, dirty);
    const dataEnd = Math.max(this.#dataEnds.get(file) ?? dirty.size, isWrite ? to : 0);
    this.#dataEnds.set(file, dataEnd);
    this.#keptBytes -= dirty.keptBytes;
    dirty.keep(descriptor, from, to, this.#nowMs(), dataEnd);
    this.#keptBytes += dirty.keptBytes;
    return dirty;
  }

  #makeDurable(file: Entry): void {
    this.#durable.note(file, this.#nowMs(), this.#syncedMs.has(file), this.#dirty.get(file)?.lastEnd);
    this.#clean(file);
  }

  #clean(file: Entry): void {
    this.#keptBytes -= this.#dirty.get(file)?.keptBytes ?? 0;
    this.#dirty.delete(file);
  }

  #note(change: Change): void {
    this.#journal.push({ ...change, atMs: this.#nowMs() });
    for (const entry of change.entries) this.#journaled.add(entry);
    if (change.step !== undefined) this.onStep(change.step);
  }

  #commit(): void {
    const journal = this.#journal;
    this.#journal = [];
    this.#journaled.clear();
    for (const { commit } of journal) commit?.();
  }
}

function concerns({ entries, places }: Change, entry: Entry): boolean {
  return entries.includes(entry) || places.some(({ folder }) => folder === entry);
}

function tailOf({ zeros = false, sectors = false }: PowerCut): Tail {
  if (zeros) return 'zeros';
  return sectors ? 'sector' : 'usual';
}

/** In half of the seeded cuts, and in all that hold a sync or end at a sector, some of the unsynced data survives. */
function luckOf(random: Random | undefined, interrupted: Interrupted | undefined, tail: Tail): Luck {
  if (interrupted === 'overwrite') return ONLY_OVERWRITES;
  const isAlwaysPartial = interrupted === 'held-sync' || tail === 'sector';
  const isPartial = random !== undefined && (isAlwaysPartial || random.float() < 0.5);
  const chance = isPartial ? () => random.float() : () => 0;
  return { size: chance, page: tail === 'zeros' ? () => 0 : chance };
}

/** A file that has no name any more is lost as a whole. */
function lostAsWhole({ sinceMs }: DirtyFile, bytes: number): Restored {
  return { bytes, size: 0, sinceMs, numbers: [], isTorn: false, zeros: 0 };
}

function byImportance(a: LostFile, b: LostFile): number {
  return Number(holdsData(b.path)) - Number(holdsData(a.path)) || b.writes - a.writes;
}

function distinctPlaces(changes: readonly Change[]): readonly Place[] {
  const places = changes.flatMap((change) => change.places);
  const byName = new Map(places.map((place) => [`${place.folder.id}/${place.name}`, place]));
  return [...byName.values()];
}

function latestSteps(changes: readonly Change[]): readonly FileStep[] {
  const steps = changes.flatMap(({ step }) => step ?? []);
  return [...new Map(steps.map((step) => [JSON.stringify(step), step])).values()].slice(-MOST_LISTED);
}
