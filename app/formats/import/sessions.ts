/** Reads the text formats that record only the order of transactions within each session. */
import { identity } from '../../../src/history/table/values.js';
import type { ImportOptions } from './assemble.js';
import { SessionList } from './session-list.js';
import { readSteps, type StepSyntax } from './step-lines.js';
import { formatError } from './text-error.js';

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
  const step = (isWrite: boolean, integers: readonly number[], line: number): void => {
    const { 0: key = 0, 1: value = 0, 2: process = 0, 3: id = 0 } = integers;
    if (id === ABORTED) {
      // Aborted steps do not say which of them belong together.
      list.add(list.begin(process, false), isWrite, key, value);
      return;
    }
    if (isWrite && value === 0) {
      // Some files begin by writing the initial state.
      if (!committed.has(process)) return;
      const hint = 'Write only other values, each once per key. Only the first steps of a session may write 0.';
      throw formatError(
        source,
        { line },
        `w(${integers.join(',')}) writes 0, which stands for the initial value`,
        hint,
      );
    }
    if (process !== last.process || id !== last.id) last = { process, id, transaction: transactionOf(process, id) };
    list.add(last.transaction, isWrite, key, value);
  };
  const other = (text: string, line: number): never => {
    throw formatError(source, { line }, unexpected('r(…) or w(…)', text), PLUME_HINT);
  };
  await readSteps(chunks, source, PLUME, { step, other });
  return list;
}

/** The format of AWDIT's tests. Throws FaultlineError `history-format` (usage). */
export async function readAwdit(chunks: AsyncIterable<Uint8Array>, { source }: ImportOptions): Promise<SessionList> {
  const list = new SessionList();
  let process = 0;
  let open: number | undefined;
  await readSteps(chunks, source, AWDIT, {
    step(isWrite, integers) {
      open ??= list.begin(process, true);
      list.add(open, isWrite, integers[0] as number, integers[1] as number);
    },
    other(text, line) {
      if (!AWDIT_SEPARATOR.test(text))
        throw formatError(source, { line }, unexpected('a step, "-----" or "====="', text), AWDIT_HINT);
      open = undefined;
      if (text.startsWith('=')) process++;
    },
  });
  return list;
}

function unexpected(expected: string, text: string): string {
  return `expected ${expected}, found ${JSON.stringify(text.slice(0, 60))}`;
}
