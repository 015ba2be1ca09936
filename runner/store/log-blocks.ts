/** Finds the parts of a large log that are worth reading. Counting its lines is much faster than dating them. */
import { createReadStream, type PathLike } from 'node:fs';

const NEWLINE = 0x0a;
const CHUNK_BYTES = 1024 * 1024;
const BLOCK_BYTES = 32 * 1024;
/** A block is dated by one of this many lines at its start. */
const DATED_LINES = 4;

/** How far a line is from the moments of interest, in any unit. Undefined for a line without a time. */
export type Distance = (line: string) => number | undefined;

/** How many lines are wanted from the start of a log, from its end, and from around the moments of interest. */
export type Wanted = Readonly<Record<'first' | 'last' | 'around', number>>;

/** Whole lines, from the byte at `start` up to the one before `end`. */
export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

interface Block {
  readonly start: number;
  end: number;
  /** Empty lines do not count. */
  lines: number;
  /** The distance of its start. */
  readonly distance: number;
}

/** The ranges that have the wanted lines, in order, and the number of lines outside them. */
export async function rangesToRead(path: PathLike, wanted: Wanted, distanceOf?: Distance) {
  const blocks = await blocksOf(path, distanceOf);
  const nearestFirst = blocks
    .map((block, n) => ({ block, distance: Math.min(block.distance, blocks[n + 1]?.distance ?? Infinity) }))
    .filter(({ distance }) => distance < Infinity)
    .sort((a, b) => a.distance - b.distance)
    .map(({ block }) => block);
  const ends = new Set([...enough(blocks, wanted.first), ...enough(blocks.toReversed(), wanted.last)]);
  const middle = nearestFirst.filter((block) => !ends.has(block));
  const chosen = new Set([...ends, ...enough(middle, wanted.around)]);

  const ranges: { start: number; end: number }[] = [];
  let skipped = 0;
  for (const block of blocks) {
    const last = ranges.at(-1);
    if (!chosen.has(block)) skipped += block.lines;
    else if (last?.end === block.start) last.end = block.end;
    else ranges.push({ start: block.start, end: block.end });
  }
  return { ranges, skipped };
}

/** The first blocks that have this many lines together. */
function enough(blocks: readonly Block[], lines: number): readonly Block[] {
  let count = 0;
  const last = blocks.findIndex((block) => (count += block.lines) >= lines);
  return last < 0 ? blocks : blocks.slice(0, last + 1);
}

async function blocksOf(path: PathLike, distanceOf: Distance | undefined): Promise<readonly Block[]> {
  let block: Block = { start: 0, end: 0, lines: 0, distance: Infinity };
  const blocks = [block];
  let offset = 0;
  for await (const chunk of createReadStream(path, { highWaterMark: CHUNK_BYTES }) as AsyncIterable<Buffer>) {
    for (let at = chunk.indexOf(NEWLINE); at >= 0; at = chunk.indexOf(NEWLINE, at + 1)) {
      if (offset + at > block.end) block.lines++;
      block.end = offset + at + 1;
      if (block.end - block.start < BLOCK_BYTES) continue;
      const distance = (distanceOf && distanceAt(chunk, at + 1, distanceOf)) ?? block.distance;
      block = { start: block.end, end: block.end, lines: 0, distance };
      blocks.push(block);
    }
    offset += chunk.length;
  }
  if (offset > block.end) block.lines++;
  block.end = offset;
  return blocks.filter(({ start, end }) => end > start);
}

function distanceAt(chunk: Buffer, first: number, distanceOf: Distance): number | undefined {
  let start = first;
  for (let line = 0; line < DATED_LINES; line++) {
    const end = chunk.indexOf(NEWLINE, start);
    if (end < 0) return undefined;
    const distance = distanceOf(chunk.toString('utf8', start, end));
    if (distance !== undefined) return distance;
    start = end + 1;
  }
  return undefined;
}
