import { createReadStream, existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { rangesToRead, type ByteRange, type Distance } from './log-blocks.js';
import { FILES, type RunFolder } from './run-folder.js';

/** The number of lines kept from the start of each file, from its end, and from around a finding in between. */
const FIRST = 2000;
const LAST = 6000;
const AROUND = 6000;
/** Of a larger file, only some blocks are decoded. */
const LARGE_BYTES = 2 * 1024 * 1024;
/** Blocks are dated only roughly, so those around a finding have lines to spare. */
const WANTED = { first: FIRST, last: LAST, around: 1.5 * AROUND };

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
export async function readLogs(
  folder: RunFolder,
  distanceOf?: Distance,
  mayRead: (path: string) => boolean = () => true,
): Promise<readonly LogFile[]> {
  const all = logFilesOf(folder.dir);
  const files = all.map(({ node, name, path }) => ({
    source: all.some((other) => other.node === node && other.name !== name) ? `${node} ${name}` : node,
    node,
    path,
  }));
  const runner = folder.has(FILES.log) ? [{ source: 'runner', path: FILES.log }] : [];
  const logs: LogFile[] = [];
  for (const { path, ...of } of [...files, ...runner]) {
    const read = mayRead(path) ? await readLines(folder.path(path), distanceOf) : undefined;
    if (read !== undefined) logs.push({ ...of, ...read });
  }
  return logs;
}

/** The log files of the nodes, with their paths in the run's folder. */
export function logFilesOf(dir: string): readonly Readonly<Record<'node' | 'name' | 'path', string>>[] {
  const nodes = join(dir, 'nodes');
  return (existsSync(nodes) ? readdirSync(nodes).sort() : []).flatMap((node) =>
    filesIn(join(nodes, node, 'log')).map((name) => ({ node, name, path: `nodes/${node}/log/${name}` })),
  );
}

/** The paths of all logs in a run's folder: the runner's, the nodes', and those of the other services. */
export function allLogsOf(dir: string): readonly string[] {
  const services = filesIn(join(dir, 'services')).map((name) => `services/${name}`);
  return [FILES.log, ...logFilesOf(dir).map(({ path }) => path), ...services];
}

function filesIn(path: string): readonly string[] {
  return existsSync(path)
    ? readdirSync(path, { withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map(({ name }) => name)
        .sort()
    : [];
}

async function readLines(path: string, distanceOf?: Distance): Promise<Pick<LogFile, 'lines' | 'omitted'> | undefined> {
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
    const input = parts ? Readable.from(bytesIn(path, parts.ranges)) : createReadStream(path, 'utf8');
    for await (const line of createInterface({ input, crlfDelay: Infinity })) {
      if (line === '') continue;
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

async function* bytesIn(path: string, ranges: readonly ByteRange[]): AsyncGenerator<Buffer> {
  for (const { start, end } of ranges) yield* createReadStream(path, { start, end: end - 1 });
}
