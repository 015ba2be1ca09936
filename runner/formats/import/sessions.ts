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
/** The line of a step is seldom shorter. */
const STEP_BYTES = 8;
const MAX_EXPECTED_STEPS = 2 ** 24;

/** The text format of Plume, PolySI and IsoVista. Throws FaultlineError `history-format` (usage). */
export async function readPlume(chunks: AsyncIterable<Uint8Array>, options: ImportOptions): Promise<SessionList> {
  const { source } = options;
  const list = listFor(options);
  const committed = new Map<number, TransactionIds>();
  const transactionOf = (process: number, id: number): number => {
    if (!committed.has(process)) committed.set(process, new TransactionIds());
    const ids = committed.get(process) as TransactionIds;
    return ids.find(id) ?? ids.add(id, list.begin(process, true));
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
  await readSteps(chunks, options, PLUME, { step, other });
  return list;
}

/** The committed transactions of a session, by their IDs in the file. Mostly, each new ID is the highest so far. */
class TransactionIds {
  readonly #ids: number[] = [];
  readonly #transactions: number[] = [];
  #highest = -1;
  /** It is brought up to date only when an ID is not the highest. */
  readonly #byId = new Map<unknown, number>();

  find(id: number): number | undefined {
    if (id > this.#highest) return undefined;
    for (let n = this.#byId.size; n < this.#ids.length; n++)
      this.#byId.set(identity(this.#ids[n]), this.#transactions[n] as number);
    return this.#byId.get(identity(id));
  }

  /** Adds a new ID, and returns its transaction. */
  add(id: number, transaction: number): number {
    this.#highest = Math.max(this.#highest, id);
    this.#ids.push(id);
    this.#transactions.push(transaction);
    return transaction;
  }
}

/** The format of AWDIT's tests. Throws FaultlineError `history-format` (usage). */
export async function readAwdit(chunks: AsyncIterable<Uint8Array>, options: ImportOptions): Promise<SessionList> {
  const { source } = options;
  const list = listFor(options);
  let process = 0;
  let open: number | undefined;
  await readSteps(chunks, options, AWDIT, {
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

/** Room that is never used costs nothing, whereas growing copies every column. */
function listFor({ timer }: ImportOptions): SessionList {
  return new SessionList(Math.min(MAX_EXPECTED_STEPS, Math.ceil((timer?.total ?? 0) / STEP_BYTES)));
}

function unexpected(expected: string, text: string): string {
  return `expected ${expected}, found ${JSON.stringify(text.slice(0, 60))}`;
}
