/** Reads the text formats that record only the order of transactions within each session. */
import { exactNumber } from '../../../src/history/exact-number.js';
import { identity } from '../../../src/history/table/values.js';
import { ZERO } from '../ascii.js';
import { readLines, type Line } from '../lines.js';
import type { ImportOptions } from './assemble.js';
import { SessionList } from './session-list.js';
import { formatError } from './text-error.js';

/** How a line with a step is written. It begins with r or w. */
interface StepSyntax {
  /** Its groups are the integers. */
  readonly pattern: RegExp;
  /** The usual line without its first letter and its digits, which is read without the pattern. */
  readonly punctuation: string;
  readonly integers: number;
}

/** w(key,value,session,transaction) */
const PLUME: StepSyntax = {
  pattern: /^[rw]\s*\(\s*(-?\d+)\s*,\s*(-?\d+)\s*,\s*(\d{1,15})\s*,\s*(-1|\d+)\s*\)$/,
  punctuation: '(,,,)',
  integers: 4,
};
const PLUME_HINT = 'A line has four integers, as in w(7,1,0,3): key, value, session and transaction (-1 if aborted).';
const ABORTED = -1;
/** w key value */
const AWDIT: StepSyntax = { pattern: /^[rw]\s+(-?\d+)\s+(-?\d+)$/, punctuation: '  ', integers: 2 };
const AWDIT_SEPARATOR = /^(-+|=+)$/;
const AWDIT_HINT = 'A step has two integers, as in "w 7 1". Dashes end a transaction, and equals signs a session.';
/** Integers of up to this many digits are exact as doubles. */
const EXACT_DIGITS = 15;

/** The text format of Plume, PolySI and IsoVista. Throws FaultlineError `history-format` (usage). */
export async function readPlume(chunks: AsyncIterable<Uint8Array>, { source }: ImportOptions): Promise<SessionList> {
  const list = new SessionList();
  /** For each session, its committed transactions by their IDs in the file. */
  const committed = new Map<number, Map<unknown, number>>();
  const transactionOf = (process: number, id: number): number => {
    const session = committed.get(process) ?? new Map<unknown, number>();
    if (session.size === 0) committed.set(process, session);
    const transaction = session.get(identity(id)) ?? list.begin(process, true);
    session.set(identity(id), transaction);
    return transaction;
  };
  /** The steps of a transaction usually follow each other. */
  let last = { process: -1, id: ABORTED, transaction: -1 };
  await eachLine(chunks, source, (text, line) => {
    const integers = integersIn(text, PLUME);
    if (integers === undefined) throw formatError(source, { line }, unexpected('r(…) or w(…)', text), PLUME_HINT);
    const { 0: key = 0, 1: value = 0, 2: process = 0, 3: id = 0 } = integers;
    const isWrite = text[0] === 'w';
    if (id === ABORTED) {
      // Aborted steps do not say which of them belong together.
      list.add(list.begin(process, false), isWrite, key, value);
      return;
    }
    if (isWrite && value === 0) {
      // Some files begin by writing the initial state.
      if (!committed.has(process)) return;
      const hint = 'Write only other values, each once per key. Only the first steps of a session may write 0.';
      throw formatError(source, { line }, `${text} writes 0, which stands for the initial value`, hint);
    }
    if (process !== last.process || id !== last.id) last = { process, id, transaction: transactionOf(process, id) };
    list.add(last.transaction, isWrite, key, value);
  });
  return list;
}

/** The format of AWDIT's tests. Throws FaultlineError `history-format` (usage). */
export async function readAwdit(chunks: AsyncIterable<Uint8Array>, { source }: ImportOptions): Promise<SessionList> {
  const list = new SessionList();
  let process = 0;
  let open: number | undefined;
  await eachLine(chunks, source, (text, line) => {
    const integers = integersIn(text, AWDIT);
    if (integers !== undefined) {
      open ??= list.begin(process, true);
      list.add(open, text[0] === 'w', integers[0] as number, integers[1] as number);
    } else if (AWDIT_SEPARATOR.test(text)) {
      open = undefined;
      if (text.startsWith('=')) process++;
    } else throw formatError(source, { line }, unexpected('a step, "-----" or "====="', text), AWDIT_HINT);
  });
  return list;
}

async function eachLine(
  chunks: AsyncIterable<Uint8Array>,
  source: string,
  read: (text: string, line: number) => void,
): Promise<void> {
  const readAll = (lines: readonly Line[]): void => {
    for (const { text, number } of lines) {
      const trimmed = text.trim();
      if (trimmed !== '') read(trimmed, number);
    }
  };
  for await (const lines of readLines(chunks, source)) readAll(lines);
}

/** The integers of a step, or undefined if the line is none. */
function integersIn(text: string, syntax: StepSyntax): readonly number[] | undefined {
  if (text[0] !== 'r' && text[0] !== 'w') return undefined;
  return usualIntegersIn(text, syntax) ?? syntax.pattern.exec(text)?.slice(1).map(exactNumber);
}

/** Reads a line that has only short natural numbers, and no extra blanks. */
function usualIntegersIn(text: string, { punctuation, integers }: StepSyntax): readonly number[] | undefined {
  const numbers = new Array<number>(integers);
  let at = 1;
  for (let n = 0; n < integers; n++) {
    if (text.charCodeAt(at++) !== punctuation.charCodeAt(n)) return undefined;
    const from = at;
    let number = 0;
    for (; at < text.length; at++) {
      const digit = text.charCodeAt(at) - ZERO;
      if (digit < 0 || digit > 9) break;
      number = 10 * number + digit;
    }
    if (at === from || at - from > EXACT_DIGITS) return undefined;
    numbers[n] = number;
  }
  const isWhole = text.length - at === punctuation.length - integers && (at === text.length || text[at] === ')');
  return isWhole ? numbers : undefined;
}

function unexpected(expected: string, text: string): string {
  return `expected ${expected}, found ${JSON.stringify(text.slice(0, 60))}`;
}
