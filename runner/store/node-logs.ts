import { createReadStream, existsSync, readdirSync, statSync, type PathLike } from 'node:fs';
import { join, sep } from 'node:path';
import { lineStarts } from './line-starts.js';
import { rangesToRead, type ByteRange, type Distance } from './log-blocks.js';
import { portableName } from './portable-name.js';
import { FILES, type RunFolder } from './run-folder.js';

/** The number of lines kept from the start of each file, from its end, and from around a finding in between. */
const FIRST = 2000;
const LAST = 6000;
const AROUND = 6000;
/** Of a larger file, only some blocks are decoded. */
const LARGE_BYTES = 2 * 1024 * 1024;
/** Blocks are dated only roughly, so those around a finding have lines to spare. */
const WANTED = { first: FIRST, last: LAST, around: 1.5 * AROUND };

/** Secrets cannot be found in these. */
const COMPRESSED = /\.(gz|tgz|bz2|xz|zst|lz4|br|zip|7z)$/i;

/** The logs are read from the run's folder in the results, or from its private folder, where they are written. */
export type Side = 'stored' | 'private';

/** Where a log is. */
export interface LogPlace {
  /** Its name in the results, and its path from the run's folder there. */
  readonly name: string;
  readonly path: string;
  readonly file: PathLike;
}

/** A file that a node or the runner has logged to. */
export interface LogFile {
  /** `runner` or the node's name, followed by the file name if the node has several logs. */
  readonly source: string;
  /** Absent for the runner's log. */
  readonly node?: string;
  readonly lines: readonly string[];
  /** The number of lines dropped from the middle. */
  readonly omitted: number;
}

/** Reads the logs of the nodes and the runner, skipping unreadable files. `mayRead` gets paths in the run's folder. */
export function readLogs(
  folder: RunFolder,
  distanceOf?: Distance,
  mayRead: (path: string) => boolean = () => true,
): Promise<readonly LogFile[]> {
  const logs = withRunnerLog(logFilesOf(folder.dir), folder).filter(({ path }) => mayRead(path));
  return readAll(logs, distanceOf);
}

/** The same before the logs of the nodes are filtered and stored. */
export function readPrivateLogs(folder: RunFolder, privateDir: string): Promise<readonly LogFile[]> {
  return readAll(withRunnerLog(logFilesOf(privateDir, 'private'), folder));
}

/** The log files of the nodes. */
export function logFilesOf(dir: string, side: Side = 'stored'): readonly (LogPlace & { readonly node: string })[] {
  const nodes = join(dir, 'nodes');
  return (existsSync(nodes) ? readdirSync(nodes).sort() : []).flatMap((node) =>
    logsIn(dir, `nodes/${node}/log`, side).map((log) => ({ node, ...log })),
  );
}

/** The logs of the services that are not nodes. */
export function serviceLogsOf(dir: string, side: Side = 'stored'): readonly LogPlace[] {
  return logsIn(dir, 'services', side);
}

/** The paths of all logs in a run's folder: the runner's, the nodes', and those of the other services. */
export function allLogsOf(dir: string): readonly string[] {
  return [FILES.log, ...[...logFilesOf(dir), ...serviceLogsOf(dir)].map(({ path }) => path)];
}

function logsIn(dir: string, below: string, side: Side): readonly LogPlace[] {
  const folder = join(dir, below);
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { withFileTypes: true, encoding: 'buffer' })
    .filter((entry) => entry.isFile() && !COMPRESSED.test(String(entry.name)))
    .map((entry) => {
      const name = side === 'private' ? portableName(entry.name) : String(entry.name);
      return { name, path: `${below}/${name}`, file: Buffer.concat([Buffer.from(folder + sep), entry.name]) };
    })
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

type Source = Pick<LogFile, 'source' | 'node'> & Pick<LogPlace, 'path' | 'file'>;

function withRunnerLog(all: ReturnType<typeof logFilesOf>, folder: RunFolder): readonly Source[] {
  const ofNodes = all.map(({ node, name, path, file }) => ({
    source: all.some((other) => other.node === node && other.name !== name) ? `${node} ${name}` : node,
    node,
    path,
    file,
  }));
  return [...ofNodes, { source: 'runner', path: FILES.log, file: folder.path(FILES.log) }];
}

async function readAll(sources: readonly Source[], distanceOf?: Distance): Promise<readonly LogFile[]> {
  const logs: LogFile[] = [];
  for (const { path: _, file, ...of } of sources) {
    const read = await readLines(file, distanceOf);
    if (read !== undefined) logs.push({ ...of, ...read });
  }
  return logs;
}

async function readLines(
  path: PathLike,
  distanceOf?: Distance,
): Promise<Pick<LogFile, 'lines' | 'omitted'> | undefined> {
  const first: string[] = [];
  const last: string[] = [];
  let at = 0;
  let around: { readonly at: number; readonly line: string; readonly distance: number }[] = [];
  let distance = Infinity;
  const nearest = (): typeof around => around.sort((a, b) => a.distance - b.distance || a.at - b.at).slice(0, AROUND);
  let skipped: number;
  try {
    const parts = statSync(path).size > LARGE_BYTES ? await rangesToRead(path, WANTED, distanceOf) : undefined;
    skipped = parts?.skipped ?? 0;
    for await (const line of lineStarts(parts ? bytesIn(path, parts.ranges) : createReadStream(path))) {
      if (first.length < FIRST) {
        first.push(line);
        continue;
      }
      const dropped = last[at % LAST];
      last[at++ % LAST] = line;
      if (dropped === undefined || distanceOf === undefined) continue;
      distance = distanceOf(dropped) ?? distance;
      if (distance < Infinity) around.push({ at, line: dropped, distance });
      if (around.length > 2 * AROUND) around = nearest();
    }
  } catch {
    return undefined;
  }
  const from = at > LAST ? at % LAST : 0;
  const middle = nearest().sort((a, b) => a.at - b.at);
  return {
    lines: [...first, ...middle.map(({ line }) => line), ...last.slice(from), ...last.slice(0, from)],
    omitted: skipped + Math.max(0, at - LAST) - middle.length,
  };
}

async function* bytesIn(path: PathLike, ranges: readonly ByteRange[]): AsyncGenerator<Buffer> {
  for (const { start, end } of ranges) yield* createReadStream(path, { start, end: end - 1 });
}
