import { createReadStream, existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { FILES, type RunFolder } from './run-folder.js';

/** The number of lines kept from the start and from the end of each file. */
const FIRST = 2000;
const LAST = 6000;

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

/** Reads the logs of the nodes and the runner, skipping unreadable files. */
export async function readLogs(folder: RunFolder): Promise<readonly LogFile[]> {
  const nodes = folder.path('nodes');
  const files = (existsSync(nodes) ? readdirSync(nodes).sort() : []).flatMap((node) => {
    const names = filesIn(join(nodes, node, 'log'));
    return names.map((name) => ({
      source: names.length === 1 ? node : `${node} ${name}`,
      node,
      path: join(nodes, node, 'log', name),
    }));
  });
  const runner = folder.has(FILES.log) ? [{ source: 'runner', path: folder.path(FILES.log) }] : [];
  const logs: LogFile[] = [];
  for (const { path, ...of } of [...files, ...runner]) {
    const read = await readLines(path);
    if (read !== undefined) logs.push({ ...of, ...read });
  }
  return logs;
}

function filesIn(path: string): readonly string[] {
  return existsSync(path)
    ? readdirSync(path, { withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map(({ name }) => name)
        .sort()
    : [];
}

async function readLines(path: string): Promise<Pick<LogFile, 'lines' | 'omitted'> | undefined> {
  const first: string[] = [];
  const last: string[] = [];
  let at = 0;
  try {
    for await (const line of createInterface({ input: createReadStream(path, 'utf8'), crlfDelay: Infinity })) {
      if (line === '') continue;
      if (first.length < FIRST) first.push(line);
      else last[at++ % LAST] = line;
    }
  } catch {
    return undefined;
  }
  const from = at > LAST ? at % LAST : 0;
  return { lines: [...first, ...last.slice(from), ...last.slice(0, from)], omitted: Math.max(0, at - LAST) };
}
