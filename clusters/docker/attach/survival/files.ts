/** Lists the files of a running container through `/proc`. It reads none of them, and needs nothing from the image. */
import { lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { posix } from 'node:path';
import { readOrEmpty, tryOr } from '../../../shared/fallback.js';

export interface SeenFile {
  /** The path in the container, without symbolic links. */
  readonly path: string;
  readonly bytes: number;
  readonly modifiedMs: number;
}

export interface SeenMount {
  readonly target: string;
  readonly isInMemory: boolean;
  /** Whether what was mounted has since been removed or replaced on the host. */
  readonly isDeleted: boolean;
  /** Its regular files, without those of the mounts inside it. Empty if it is read-only. */
  readonly files: readonly SeenFile[];
  /** False if a folder could not be read, or if there are too many entries. */
  readonly isComplete: boolean;
}

export interface SeenFiles {
  readonly mounts: readonly SeenMount[];
  /** The paths that the container's processes have open for writing, except as their standard output and error. */
  readonly open: readonly string[];
}

/** The limit for one mount. */
const MAX_ENTRIES = 50_000;
const OF_KERNEL = /^\/(proc|sys|dev\/(pts|mqueue))(\/|$)/;
/** The large folders of programs and libraries. */
const PROGRAMS = /^(\/usr(\/local)?)?\/(s?bin|lib\d*|share|include)$|\/(node_modules|site-packages|\.git)$/;
const STANDARD_ERROR = 2;
/** The mode of a link in /proc/PID/fd tells how its file was opened. */
const OWNER_WRITES = 0o200;

/** `pid` is any process of the container. */
export function filesOf(pid: string): SeenFiles {
  const lines = readFileSync(`/proc/${pid}/mountinfo`, 'utf8').trim().split('\n');
  // A later mount hides an earlier one at the same place.
  const byTarget = new Map(lines.map(parseMount).map((mount) => [mount.target, mount]));
  const mounts = [...byTarget.values()]
    .filter(({ target }) => !OF_KERNEL.test(target))
    .map(({ isWritable, ...mount }) => {
      if (!isWritable) return { ...mount, files: [], isComplete: true };
      const skips = (path: string): boolean => byTarget.has(path) || (!mount.isInMemory && PROGRAMS.test(path));
      return { ...mount, ...walk(`/proc/${pid}/root`, mount.target, skips) };
    });
  const members = processes().filter((other) => mountNamespaceOf(other) === mountNamespaceOf(pid));
  return { mounts, open: [...new Set(members.flatMap(openForWriting))] };
}

/** Finds a process of a container that shares its process namespace with others. */
export function processOf(containerId: string): string {
  const pid = processes().find((each) => readOrEmpty(`/proc/${each}/cgroup`).includes(containerId));
  if (pid === undefined) throw new Error('none of its processes is visible');
  return pid;
}

/** Parses a line such as `36 35 0:52 / /data rw,nosuid - tmpfs tmpfs rw`. */
function parseMount(line: string) {
  const fields = line.split(' ');
  const [, , , source = '', target = '', options = ''] = fields;
  const type = fields[fields.indexOf('-') + 1];
  return {
    target: target.replaceAll(/\\([0-7]{3})/g, (_, octal: string) => String.fromCodePoint(Number.parseInt(octal, 8))),
    isInMemory: type === 'tmpfs' || type === 'ramfs',
    isDeleted: source.endsWith('//deleted'),
    isWritable: options.startsWith('rw'),
  };
}

function walk(root: string, top: string, skips: (path: string) => boolean): Pick<SeenMount, 'files' | 'isComplete'> {
  const files: SeenFile[] = [];
  const queue = [top];
  let isComplete = true;
  for (const path of queue) {
    const stats = lstatSync(root + path, { throwIfNoEntry: false });
    if (stats?.isFile() === true) files.push({ path, bytes: stats.size, modifiedMs: stats.mtimeMs });
    if (stats?.isDirectory() !== true) continue;
    const names = tryOr(() => readdirSync(root + path), undefined);
    const room = MAX_ENTRIES - queue.length;
    if (names === undefined || names.length > room) isComplete = false;
    const children = (names ?? []).slice(0, room).map((name) => posix.join(path, name));
    queue.push(...children.filter((child) => !skips(child)));
  }
  return { files, isComplete };
}

function processes(): readonly string[] {
  return readdirSync('/proc').filter((name) => /^\d+$/.test(name));
}

function mountNamespaceOf(pid: string): string {
  return tryOr(() => readlinkSync(`/proc/${pid}/ns/mnt`), '');
}

function openForWriting(pid: string): readonly string[] {
  return tryOr(() => readdirSync(`/proc/${pid}/fd`), [])
    .filter((descriptor) => Number(descriptor) > STANDARD_ERROR)
    .map((descriptor) => `/proc/${pid}/fd/${descriptor}`)
    .filter((link) => tryOr(() => (lstatSync(link).mode & OWNER_WRITES) !== 0, false))
    .map((link) => tryOr(() => readlinkSync(link), ''))
    .filter((path) => path.startsWith('/'));
}
