/** The fault in which one file operation of a node fails, once. */
import type { FileError, FileOperation } from './crash-points.js';

export const FILE_ERROR_KIND = 'file-error';
export const FILE_ERROR = `disk/${FILE_ERROR_KIND}`;

/** The operations that may need a new block. The file layer knows whether a write does. */
const NEED_ROOM: readonly FileOperation['step'][] = ['write', 'overwrite', 'create', 'extend', 'rename'];

export function errorOf(step: FileOperation['step']): FileError {
  return NEED_ROOM.includes(step) ? 'ENOSPC' : 'EIO';
}

/** Whether some words of `--nemesis` name this kind. */
export function namesFileError(words: readonly string[] = []): boolean {
  return words.some((word) => word.split(':')[0] === FILE_ERROR);
}

export function isFileError({ nemesis, kind }: { readonly nemesis: string; readonly kind: string }): boolean {
  return `${nemesis}/${kind}` === FILE_ERROR;
}
