/** Runs random programs, with many power failures each, on the layer and on its model. */
import * as fs from 'node:fs';
import fc from 'fast-check';
import { messageOf, type PowerLoss } from '../../../../src/internal.js';
import { DiskModel, isSame, isWithin, SYMLINK_TARGET } from './disk-model.js';
import type { Action, Chance, Kind, Listing, ModelCut } from './disk-model.js';

/** The layer over an empty folder. */
export interface Subject {
  /** Whether it follows `wait` and `keepsNames`. */
  readonly isSimulated: boolean;
  perform(action: Action): unknown;
  list(): Listing;
  cut(request: ModelCut): PowerLoss | Promise<PowerLoss>;
  /** Called after each program, also if it has failed. */
  end(): unknown;
}

/** Few names make collisions likely. The last is not UTF-8. */
const NAMES = ['a', 'b', 'c', '\xff\xfe'];
const WEIGHTS = {
  ...{ file: 5, folder: 2, symlink: 1, link: 2, rename: 5, remove: 3, open: 2, close: 1 },
  ...{ write: 8, append: 6, resize: 5, fsync: 2, fdatasync: 3, syncFolder: 1, wait: 1, flush: 1, cut: 6 },
};
type Verb = keyof typeof WEIGHTS;

const offset = fc.oneof(
  fc.nat(20_000),
  fc.tuple(fc.nat(4), fc.constantFrom(0, 0, 1, 512, 4095)).map(([page, rest]) => page * 4096 + rest),
);
/** A step picks among what exists when its turn comes, so it still makes sense after others were shrunk away. */
const step = fc.record({
  verb: fc.oneof(
    ...Object.entries(WEIGHTS).map(([verb, weight]) => ({ arbitrary: fc.constant(verb as Verb), weight })),
  ),
  first: fc.noBias(fc.nat(9999)),
  second: fc.noBias(fc.nat(9999)),
  at: offset,
  length: offset,
});
type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

/** Throws with the shortest program for which the two differ. Returns how often each chance outcome occurred. */
export async function compareWithModel(
  start: () => Subject,
  parameters: Pick<fc.Parameters, 'numRuns' | 'seed' | 'endOnFailure'>,
): Promise<Partial<Record<Chance, number>>> {
  const counts: Partial<Record<Chance, number>> = {};
  const property = fc.asyncProperty(fc.noBias(fc.array(step, { maxLength: 200, size: 'max' })), async (steps) => {
    const [subject, log] = [start(), [] as unknown[]];
    try {
      for (const chance of await run(subject, steps, log)) counts[chance] = (counts[chance] ?? 0) + 1;
    } catch (error) {
      throw new Error([...log.map((line) => JSON.stringify(line)), messageOf(error)].join('\n'), { cause: error });
    } finally {
      await subject.end();
    }
  });
  const { failed, errorInstance, seed } = await fc.check(property, parameters);
  if (failed) throw new Error(`The layer differs from its model (seed ${seed}):\n${messageOf(errorInstance)}`);
  return counts;
}

async function run(subject: Subject, steps: readonly Step[], log: unknown[]): Promise<readonly Chance[]> {
  const chances: Chance[] = [];
  let model = new DiskModel(new Map());
  const perform = async (action: Action): Promise<void> => {
    log.push(action);
    await subject.perform(action);
    model.perform(action);
  };
  for (const each of [...steps, { verb: 'cut', first: 0, second: 0, at: 0, length: 0 } as const]) {
    const action = actionOf(each, model, log.length);
    if (action !== undefined && (action.is !== 'wait' || subject.isSimulated)) await perform(action);
    if (each.verb !== 'cut') continue;
    // On a real mount, this also fills the kernel's caches with what the cut is about to take back.
    if (!isSame(subject.list(), model.names)) throw new Error('the files are wrong even before the cut');
    for (const file of [...model.open.keys()]) await perform({ is: 'close', file });
    const request = {
      seed: each.first % 3 === 0 ? undefined : each.first,
      strict: each.second % 6 === 1,
      keepsNames: each.second % 6 === 2 && subject.isSimulated,
    };
    log.push({ is: 'cut', ...request });
    const { fileCount, nameCount } = await subject.cut(request);
    const found = subject.list();
    const byChance = model.judge(found, request);
    if (request.seed !== undefined) chances.push(...byChance);
    if (fileCount + nameCount === 0 && !isSame(found, model.names)) throw new Error('it reports no loss');
    model = new DiskModel(found);
  }
  return chances;
}

/** Undefined if the step is impossible now. */
function actionOf({ verb, first, second, at, length }: Step, model: DiskModel, tag: number): Action | undefined {
  const paths = [...model.names.keys()].sort();
  const ofKind = (kind: Kind): string[] => paths.filter((path) => model.inode(path).kind === kind);
  const isEmpty = (folder: string): boolean => !paths.some((path) => path.startsWith(`${folder}/`));
  const places = ['', ...ofKind('folder').map((path) => `${path}/`)].flatMap((base) => NAMES.map((n) => base + n));
  const free = places.filter((path) => !model.names.has(path));
  const files = [...ofKind('file'), ...model.open.keys()];
  const among = (choices: readonly string[], act: (one: string) => Action | undefined, number = first) => {
    const one = choices[number % choices.length];
    return one === undefined ? undefined : act(one);
  };
  const targetsOf = (path: string): readonly string[] => {
    const isFolder = (other: string): boolean => model.inode(other).kind === 'folder';
    const taken = paths.filter((other) => isFolder(other) === isFolder(path) && isEmpty(other));
    return [...taken, ...taken, ...free].filter((to) => !isWithin(to, path));
  };
  const actions: Record<Verb, () => Action | undefined> = {
    file: () => among(free, (path) => ({ is: 'create', path, kind: 'file' })),
    folder: () => among(free, (path) => ({ is: 'create', path, kind: 'folder' })),
    symlink: () => among(free, (path) => ({ is: 'create', path, kind: 'symlink' })),
    link: () => among(ofKind('file'), (path) => among(free, (to) => ({ is: 'link', path, to }), second)),
    rename: () => among(paths, (path) => among(targetsOf(path), (to) => ({ is: 'rename', path, to }), second)),
    remove: () => among(paths.filter(isEmpty), (path) => ({ is: 'remove', path })),
    open: () => among(ofKind('file'), (path) => ({ is: 'open', path, file: `#${tag}` })),
    close: () => among([...model.open.keys()], (file) => ({ is: 'close', file })),
    write: () => among(files, (file) => ({ is: 'write', file, at, length: length || 1, tag })),
    append: () =>
      among(files, (file) => ({ is: 'write', file, at: model.inode(file).bytes.length, length: length || 1, tag })),
    resize: () => among(files, (file) => ({ is: 'resize', file, size: second % 3 === 0 ? 0 : at })),
    fsync: () => among(files, (file) => ({ is: 'fsync', file })),
    fdatasync: () => among(files, (file) => ({ is: 'fdatasync', file })),
    syncFolder: () => among(['', ...ofKind('folder')], (path) => ({ is: 'syncFolder', path })),
    wait: () => ({ is: 'wait', ms: 10_000 * (1 + (first % 3)) }),
    flush: () => ({ is: 'flush' }),
    cut: () => undefined,
  };
  return actions[verb]();
}

/** Reads a real folder. `visit` may check each entry, or leave it out by returning false. */
export function listFolder(root: string, visit: (path: string, stats: fs.BigIntStats) => boolean): Listing {
  const listing = new Map<string, { kind: Kind; bytes: Buffer }>();
  const inodes = new Map<bigint, { kind: Kind; bytes: Buffer }>();
  const walk = (base: string): void => {
    for (const name of fs.readdirSync(realPath(root, base), 'latin1')) {
      const real = realPath(root, base + name);
      const stats = fs.lstatSync(real, { bigint: true });
      if (!visit(base + name, stats)) continue;
      const kind = stats.isFile() ? 'file' : stats.isDirectory() ? 'folder' : 'symlink';
      const read = { file: () => fs.readFileSync(real), symlink: () => fs.readlinkSync(real, 'buffer') };
      const inode = inodes.get(stats.ino) ?? { kind, bytes: kind === 'folder' ? Buffer.alloc(0) : read[kind]() };
      inodes.set(stats.ino, inode);
      listing.set(base + name, inode);
      if (kind === 'folder') walk(`${base}${name}/`);
    }
  };
  walk('');
  return listing;
}

export function realPath(root: string, path: string): Buffer {
  return Buffer.concat([Buffer.from(`${root}/`), Buffer.from(path, 'latin1')]);
}

export const MAKERS: Readonly<Record<Kind, (path: Buffer) => void>> = {
  file: (path) => fs.writeFileSync(path, '', { flag: 'wx' }),
  folder: (path) => fs.mkdirSync(path),
  symlink: (path) => fs.symlinkSync(SYMLINK_TARGET, path),
};
