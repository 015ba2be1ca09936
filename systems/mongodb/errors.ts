/** Which errors prove that a command, sent once, had no effect. */
import type { Document } from 'mongodb';
import { failed, isRecord, messageOf } from '../../src/internal.js';

type Fields = Readonly<Record<string, unknown>>;

/** Returns the code of the failure that an error of the server proves, or undefined if the outcome is unknown. */
export type Refusal = (error: Fields, command: Document) => string | undefined;

const ANY_SERVER: Readonly<Record<number, string>> = {
  13: 'unauthorized',
  18: 'authentication-failed',
  112: 'write-conflict',
  251: 'transaction-aborted',
  11_000: 'duplicate-key',
};
const MEMBER: Readonly<Record<number, string>> = { ...ANY_SERVER, 10_107: 'not-primary' };

export const refusalByMember: Refusal = ({ code }) => MEMBER[Number(code)];

/**
 * A router repeats commands by itself, and reports only its last attempt. Errors about finding the right server, such
 * as NotWritablePrimary and StaleConfig, therefore prove nothing.
 */
export const refusalByRouter: Refusal = (error, command) => {
  if (!('commitTransaction' in command)) return ANY_SERVER[Number(error['code'])];
  return isAbortedForGood(error, command) ? 'transaction-aborted' : undefined;
};

/**
 * The label is MongoDB's word that the transaction may be run again. Without a majority, it may come from a new primary
 * that has not seen the first attempt to commit, and that is deposed in turn.
 */
function isAbortedForGood({ errorLabels }: Fields, { writeConcern }: Document): boolean {
  const mayRunAgain = Array.isArray(errorLabels) && errorLabels.includes('TransientTransactionError');
  return mayRunAgain && isRecord(writeConcern) && writeConcern['w'] === 'majority';
}

/** Throws the error of a command, as a definite failure if it proves one. */
export function rethrow(error: unknown, command: Document, refusalOf: Refusal): never {
  const code = isRecord(error) ? failureCodeOf(error, command, refusalOf) : undefined;
  throw code === undefined ? error : failed(code, messageOf(error));
}

function failureCodeOf(error: Fields, command: Document, refusalOf: Refusal): string | undefined {
  if (error['name'] === 'MongoServerSelectionError') return 'not-connected';
  // An error of the write concern comes after the write, whatever its code. The driver's own errors prove nothing.
  return error['name'] === 'MongoServerError' ? refusalOf(error, command) : undefined;
}

export function isDenied(error: unknown): boolean {
  return /authentication|not authorized/i.test(messageOf(error));
}
