/** Reads parts of a stored history that is too long to be read whole. Its lines are in order of time. */
import { stat } from 'node:fs/promises';
import { isClientOp, type Op, type ProcessId } from '../../../src/history/op.js';
import type { Stretch } from '../../../runner/report/charts/shares.js';
import { parseEvent } from '../live/run-tracker.js';
import { Tail } from '../live/tail.js';

const NEWLINE = 0x0a;
/** Only the process of a client is a number. */
const NAMED_PROCESS = '"process":"';
/** The search for a time reads this much at each step, and ends when it is this close. */
const PROBE_BYTES = 64 * 1024;
/** A stretch ends after this many characters. As many again are read in search of its completions. */
const MOST_CHARS = 32 * 1024 * 1024;

/** The events of the nemeses, the monitor and the runner. The lines of the clients are not even decoded. */
export async function notesIn(path: string): Promise<readonly Op[]> {
  const tail = new Tail(path);
  const notes: Op[] = [];
  for (;;) {
    const { bytes, more } = await tail.readBytes();
    for (let at = bytes.indexOf(NAMED_PROCESS); at >= 0;) {
      const end = bytes.indexOf(NEWLINE, at);
      const op = parseEvent(bytes.toString('utf8', bytes.lastIndexOf(NEWLINE, at) + 1, end));
      if (op !== undefined && !isClientOp(op)) notes.push(op);
      at = bytes.indexOf(NAMED_PROCESS, end);
    }
    if (!more) return notes;
  }
}

/**
 * The events of the clients' operations that were invoked in a stretch of time, in nanoseconds. If they are more than
 * `most` or have large values, the stretch that it returns ends earlier.
 */
export async function clientEventsIn(path: string, asked: Stretch, most: number) {
  const events: Op[] = [];
  const open = new Map<ProcessId, Op>();
  let { to } = asked;
  let invoked = 0;
  let chars = 0;
  for await (const line of linesFrom(path, await offsetBefore(path, asked.from))) {
    const op = parseEvent(line);
    if (op === undefined || !isClientOp(op) || op.time < asked.from) continue;
    chars += line.length;
    if (op.type !== 'invoke') {
      if (open.delete(op.process)) events.push(op);
    } else if (invoked >= most || chars > MOST_CHARS) {
      to = Math.min(to, op.time - 1);
    } else if (op.time <= to) {
      invoked++;
      open.set(op.process, op);
      events.push(op);
    }
    if (op.time <= to || (open.size > 0 && chars <= 2 * MOST_CHARS)) continue;
    // What is still open would look as if it had never completed.
    return { events: events.filter((event) => open.get(event.process) !== event), stretch: { from: asked.from, to } };
  }
  return { events, stretch: { from: asked.from, to } };
}

/** An offset shortly before the first event at or after a time. */
async function offsetBefore(path: string, time: number): Promise<number> {
  let low = 0;
  let high = (await stat(path)).size;
  while (high - low > PROBE_BYTES) {
    const middle = Math.floor((low + high) / 2);
    if ((await timeAfter(path, middle)) < time) low = middle;
    else high = middle;
  }
  return low;
}

async function timeAfter(path: string, offset: number): Promise<number> {
  for await (const line of linesFrom(path, offset)) {
    const op = parseEvent(line);
    if (op !== undefined) return op.time;
  }
  return Infinity;
}

/** An offset other than zero may lie within a line, which is skipped. */
async function* linesFrom(path: string, offset: number): AsyncGenerator<string> {
  const tail = new Tail(path, offset, PROBE_BYTES);
  let skips = offset > 0;
  for (;;) {
    const { lines, more } = await tail.read();
    yield* lines.slice(Number(skips));
    if (lines.length > 0) skips = false;
    if (!more) return;
  }
}
