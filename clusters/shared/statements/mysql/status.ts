/** The packets that end an answer, and what they say about the transaction. */
import { clipValue } from '../clip.js';
import { Fields } from './fields.js';
import type { Packet } from './packets.js';

/** The first bytes of the server's packets. */
export const HEADER = { ok: 0x00, wantsFile: 0xfb, eof: 0xfe, error: 0xff } as const;
export const STATUS = { inTransaction: 1, autocommit: 2, moreResults: 8, cursorExists: 0x40 } as const;

/** MariaDB sends its progress as errors with this number. */
const PROGRESS = 0xff_ff;
const GENERAL_ERROR = 'HY000';
/** A changed row under MariaDB's snapshot isolation, and a failed commit. */
const ROLLBACKS: ReadonlySet<number> = new Set([1020, 1180]);

export interface ServerError {
  readonly number: number;
  /** The SQLSTATE. */
  readonly code: string;
  readonly message: string;
}

export function isProgress({ head }: Packet): boolean {
  return head[0] === HEADER.error && head.readUInt16LE(1) === PROGRESS;
}

/** A row begins with the same byte if its first column has 16 MB or more. */
export function isEof({ head, isLarge }: Packet): boolean {
  return head[0] === HEADER.eof && !isLarge;
}

export function readOk(payload: Buffer): { readonly changed: number; readonly status: number } {
  const fields = new Fields(payload, 1);
  const changed = fields.count();
  // The last inserted id.
  fields.count();
  return { changed, status: fields.integer(2) };
}

export function statusOfEof(payload: Buffer, omitsEof: boolean): number {
  return omitsEof ? readOk(payload).status : payload.readUInt16LE(3);
}

export function readError(payload: Buffer): ServerError {
  const number = payload.readUInt16LE(1);
  const hasState = payload.toString('latin1', 3, 4) === '#';
  if (!hasState) return { number, code: GENERAL_ERROR, message: clipValue(payload, 3) };
  return { number, code: payload.toString('latin1', 4, 9), message: clipValue(payload, 9) };
}

/** An error has no status, so this infers it from the one before. */
export function statusAfter({ number, code }: ServerError, before: number): number {
  const hasRolledBack = code.startsWith('40') || ROLLBACKS.has(number);
  if (hasRolledBack) return before & ~STATUS.inTransaction;
  // Without autocommit, even a statement that fails begins a transaction, unless it was refused before it ran.
  const hasBegun = !(before & STATUS.autocommit) && !code.startsWith('42');
  return hasBegun ? before | STATUS.inTransaction : before;
}
