import { createReadStream, existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { FILES, type RunFolder } from './run-folder.js';

/** Of a file so many lines are kept: the first, which tell how it began, and the last. */
const FIRST = 2000;
const LAST = 6000;

/** A file that a node or the runner has logged to. */
export interface LogFile {
  /** The node, with the file's name if it has several; `runner`. */
  readonly source: string;
  /** The node, if it is one's. */
  readonly node?: string;
  readonly lines: readonly string[];
  /** Lines between the first and the last that were not kept. */
  readonly omitted: number;
}

/** Reads what the nodes and the runner logged. Files that cannot be read are passed over. */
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
