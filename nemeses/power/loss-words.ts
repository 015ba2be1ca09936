import { andList, holdsData, nameStep, plural, type PowerRecord } from '../../src/internal.js';
import type { ZeroedFile } from './zero-tail.js';

/** Describes what a cut took back, such as "lost unsynced data of aof (14 writes, last synced 0.8 s before)". */
export function lossWords(record: PowerRecord): string {
  const { files, fileCount, names, nameCount } = record;
  const file = files.find(({ path }) => holdsData(path)) ?? files[0];
  const lost: string[] = [];
  if (file !== undefined) {
    const { path, writes, syncedAgoMs } = file;
    const sync = syncedAgoMs === undefined ? 'never synced' : `last synced ${Math.round(syncedAgoMs)} ms before`;
    lost.push(
      `unsynced data of ${path} (${writes} ${writes === 1 ? 'write' : 'writes'}, ${sync})${more(fileCount, 'file')}`,
    );
  }
  const name = names.at(-1);
  if (name !== undefined) lost.push(`${nameStep(name)}${more(nameCount, 'name change')}`);
  return `${momentWords(record)}lost ${lost.join(', and ') || 'nothing'}`;
}

function momentWords({ after, heldSync }: PowerRecord): string {
  if (heldSync !== undefined) return `cut during a sync of ${heldSync}, `;
  return after === undefined ? '' : `cut right after ${nameStep(after)}, `;
}

/** Describes the zeros that a cut left, to follow the words for its loss. */
export function zeroWords(files: readonly ZeroedFile[]): string {
  if (files.length === 0) return ', so no data file ends in zeros';
  const tails = files.map(({ path, zeros = 0 }) => `${plural(zeros, 'zero byte')} at the end of ${path}`);
  return `, which left ${andList(tails)}`;
}

function more(count: number, noun: string): string {
  return count < 2 ? '' : ` and ${count - 1} other ${noun}${count === 2 ? '' : 's'}`;
}
