import type { Node, Run } from '../../../src/internal.js';
import { FILES, pieceName, piecesAmong } from './files.js';

/** Folder of the durable copy, in the data folder. */
export const COPY = '.durable';

/** The probability that an unsynced write is torn instead of lost entirely. */
const TORN_PROBABILITY = 0.5;

/**
 * Simulates a power failure on a stopped node by replacing its data folder with the durable copy. An arbitrary prefix
 * of the unsynced log bytes may survive. Returns a description of the loss.
 */
export async function powerLoss({ name, disk }: Node, run: Run): Promise<string> {
  const sizes = new Map((await disk.list()).map(({ path, bytes }) => [path, bytes]));
  const copied = piecesAmong(
    [...sizes.keys()].flatMap((path) => (path.startsWith(`${COPY}/`) ? [path.slice(COPY.length + 1)] : [])),
  );
  const last = copied.at(-1);
  if (last === undefined || !sizes.has(`${COPY}/${FILES.identity}`)) return 'lost nothing: it had written nothing yet';
  const durableOf = (piece: number): number => sizes.get(`${COPY}/${pieceName(piece)}`) ?? 0;
  const lostOf = (piece: number): number => Math.max(0, (sizes.get(pieceName(piece)) ?? 0) - durableOf(piece));
  const written = piecesAmong([...sizes.keys()]).filter((piece) => piece >= last);
  const durable = durableOf(last);
  const lost = written.reduce((sum, piece) => sum + lostOf(piece), 0);
  const random = run.random.fork(`power loss of ${name}, log of ${durable + lost}`);
  const torn = lostOf(last);
  const left = torn > 0 && random.float() < TORN_PROBABILITY ? random.int(torn) : 0;
  const tail = left === 0 ? undefined : (await disk.read(pieceName(last))).subarray(durable, durable + left);
  await disk.replace(COPY, '.', [COPY]);
  if (tail !== undefined) await disk.patch(pieceName(last), durable, tail);
  if (lost === 0) return 'lost nothing: its whole log was durable';
  return (
    `lost ${lost - left} of the ${durable + lost} bytes at the end of its log, which were not ` +
    `durable${left > 0 ? `; a torn write of ${left} bytes is left` : ''}`
  );
}
