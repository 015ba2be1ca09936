import { cpSync, existsSync, lstatSync, mkdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { FILES, isRunFolder } from './run-folder.js';
import { appendLines, indexLines, runFolders, type IndexLine } from './run-index.js';

/** Merges results folders into one. Existing runs and index lines are never changed or duplicated. */
export class ResultsMerger {
  readonly #root: string;
  /** The lines of the merged index by their keys, and the key of the row that names each folder. */
  readonly #lines = new Map<string, IndexLine>();
  readonly #owners = new Map<unknown, string>();

  constructor(root: string) {
    this.#root = root;
    for (const line of indexLines(root)) this.#remember(line);
  }

  /** Copies the runs and the index of `source`. Returns the new name of each run's folder by its old one. */
  add(source: string): ReadonlyMap<string, string> {
    const lines = indexLines(source);
    const rows = new Map(lines.map((line) => [line.dir, line]));
    const places = new Map<string, string>();
    for (const dir of runFolders(source)) {
      if (isRunFolder(join(source, dir))) places.set(dir, this.#copy(join(source, dir), dir, rows.get(dir)));
    }
    const added: IndexLine[] = [];
    for (const line of lines) {
      if (this.#lines.has(keyOf(line))) continue;
      const { dir } = line;
      const isFree = (name: string): boolean => !this.#owners.has(name);
      const merged = typeof dir === 'string' ? { ...line, dir: places.get(dir) ?? firstName(dir, isFree) } : line;
      this.#remember(merged);
      added.push(merged);
    }
    appendLines(this.#root, added);
    return places;
  }

  /** Adds the lines that the index does not have yet. */
  addLines(lines: readonly IndexLine[]): void {
    appendLines(
      this.#root,
      lines.filter((line) => !this.#lines.has(keyOf(line))),
    );
  }

  #remember(line: IndexLine): void {
    const key = keyOf(line);
    this.#lines.set(key, line);
    this.#owners.set(line.dir, key);
  }

  /** Two machines can start the same seed in the same millisecond. The second folder then gets a suffix. */
  #copy(from: string, dir: string, row: IndexLine | undefined): string {
    const place = firstName(dir, (name) => {
      const path = join(this.#root, name);
      if (existsSync(path)) return isCopyOf(path, from);
      return row === undefined || [undefined, keyOf(row)].includes(this.#owners.get(name));
    });
    const target = join(this.#root, place);
    if (existsSync(target)) return place;
    const temporary = join(this.#root, `.collect-${process.pid}`);
    mkdirSync(dirname(target), { recursive: true });
    rmSync(temporary, { recursive: true, force: true });
    cpSync(from, temporary, { recursive: true, verbatimSymlinks: true, preserveTimestamps: true, filter: canCopy });
    renameSync(temporary, target);
    return place;
  }
}

/** A row stays the same when its folder is renamed. */
function keyOf(line: IndexLine): string {
  return JSON.stringify({ ...line, dir: undefined });
}

function firstName(name: string, fits: (name: string) => boolean): string {
  for (let suffix = 0; ; suffix++) {
    const candidate = suffix === 0 ? name : `${name}-${suffix}`;
    if (fits(candidate)) return candidate;
  }
}

/** Whether `stored` holds all of the run in `source`. It may hold more, since `faultline check` adds results. */
function isCopyOf(stored: string, source: string): boolean {
  const isJudged = (dir: string): boolean => existsSync(join(dir, FILES.results));
  return fingerprint(stored) === fingerprint(source) && (isJudged(stored) || !isJudged(source));
}

function fingerprint(dir: string): string {
  const run = join(dir, FILES.run);
  const size = statSync(join(dir, FILES.history), { throwIfNoEntry: false })?.size ?? 0;
  return `${size} ${existsSync(run) ? readFileSync(run, 'utf8') : ''}`;
}

/** A killed node may leave sockets and pipes in its data folder. */
function canCopy(path: string): boolean {
  const stats = lstatSync(path);
  return stats.isFile() || stats.isDirectory() || stats.isSymbolicLink();
}
