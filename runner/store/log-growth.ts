/*
 * Many lines have no timestamp, and those that do may come from a wrong clock. So a run notes how long each log was at
 * its events, which tells for every line which faults had begun.
 */
import { appendFileSync, createReadStream, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isMonitorNote } from '../../src/history/notes.js';
import { isClientOp, type Op } from '../../src/history/op.js';
import { NS_PER_MS, realClock } from '../../src/time/clock.js';
import { logFilesOf, type Side } from './node-logs.js';

export const SIZES_FILE = 'log-sizes.jsonl';
const STRACE_OUTPUT = /^strace-\d+\.txt$/;
/** The least time between two looks at the logs, unless a fault or a phase begins or ends. */
const PERIOD_NS = 250 * NS_PER_MS;

/** At this event, and no later than this time of the run, a log had reached this length. */
export type LogSize = readonly [event: number, ms: number, bytes: number];

/** A whole log of a node. */
export interface NodeLog {
  readonly node: string;
  /** Relative to the run's folder. */
  readonly path: string;
  /** In order. Empty if the log was copied from its node only after the run. */
  readonly sizes: readonly LogSize[];
  content(): AsyncIterable<Buffer> | Iterable<Buffer>;
}

/** Returns a function that takes every event of a run, and stores the sizes of the logs in its private folder. */
export function watchLogs(dir: string, isVirtual: boolean): (op: Op) => void {
  const known = new Map<string, number>();
  return sampling(isVirtual, (event, ms) => {
    try {
      for (const { node, name, path, file } of logFilesOf(dir, 'private')) {
        const { size } = statSync(file);
        if (known.get(path) === size) continue;
        appendFileSync(join(dir, 'nodes', node, SIZES_FILE), `${JSON.stringify([name, event, ms, size])}\n`);
        known.set(path, size);
      }
    } catch {
      // A program may be rotating its logs. The next look makes up for this one.
    }
  });
}

/** The logs in a run's folder, with the sizes that `watchLogs` stored. */
export function storedLogs(dir: string, side?: Side): readonly NodeLog[] {
  return logFilesOf(dir, side)
    .filter(({ name }) => !STRACE_OUTPUT.test(name))
    .map(({ node, name, path, file }) => ({
      node,
      path,
      sizes: sizesOf(join(dir, 'nodes', node, SIZES_FILE), name),
      content: () => createReadStream(file),
    }));
}

/** When a node last wrote to its logs, by the wall clock. Undefined if they are not in the private folder yet. */
export function lastLoggedMs(dir: string, node: string): number | undefined {
  const files = logFilesOf(dir, 'private').filter((log) => log.node === node);
  const times = files.flatMap(({ file }) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? []);
  return times.length === 0 ? undefined : Math.max(...times);
}

/** The same as `storedLogs` for a simulation that has no folder. */
export function logsInMemory() {
  const logs = new Map<string, { text: string[]; bytes: number; readonly sizes: LogSize[] }>();
  return {
    record: (node: string, text: string): void => {
      const log = logs.get(node) ?? { text: [], bytes: 0, sizes: [] };
      log.text.push(text);
      log.bytes += Buffer.byteLength(text);
      logs.set(node, log);
    },
    watch: sampling(true, (event, ms) => {
      for (const { bytes, sizes } of logs.values()) if (sizes.at(-1)?.[2] !== bytes) sizes.push([event, ms, bytes]);
    }),
    all: (): readonly NodeLog[] =>
      [...logs].map(([node, { text, sizes }]) => ({
        node,
        path: `nodes/${node}/log/program.log`,
        sizes,
        content: () => [Buffer.from(text.join(''))],
      })),
  };
}

function sampling(isVirtual: boolean, look: (event: number, ms: number) => void): (op: Op) => void {
  const clock = realClock();
  let last = -Infinity;
  let zero = Infinity;
  return (op) => {
    // An event from the controller arrives late, and the logs go on growing meanwhile.
    zero = Math.min(zero, clock.now() - op.time);
    if (op.time < last + PERIOD_NS && (isClientOp(op) || isMonitorNote(op))) return;
    last = op.time;
    look(op.index, Math.ceil((isVirtual ? op.time : clock.now() - zero) / NS_PER_MS));
  };
}

function sizesOf(file: string, name: string): readonly LogSize[] {
  try {
    // The last line is empty, or was cut short.
    const lines = readFileSync(file, 'utf8').split('\n').slice(0, -1);
    const rows = lines.map((line) => JSON.parse(line) as readonly [string, ...LogSize]);
    return rows.flatMap(([of, ...size]) => (of === name ? [size] : []));
  } catch {
    return [];
  }
}
