/** Reads the formats that record only the order of transactions within each session. */
import { TRANSACTION } from '../../../src/history/changes.js';
import { exactNumber } from '../../../src/history/exact-number.js';
import type { Op } from '../../../src/history/op.js';
import { readLines } from '../lines.js';
import { step } from '../read-timer.js';
import type { ImportOptions } from './assemble.js';
import { formatError } from './text-error.js';

export type Step = readonly [f: string, key: number, value: number | null];

export interface Transaction {
  readonly process: number;
  readonly type: 'ok' | 'fail';
  readonly steps: Step[];
}

type Sessions = Map<number, Transaction[]>;

/** w(key,value,session,transaction) */
const PLUME = /^([rw])\s*\(\s*(-?\d+)\s*,\s*(-?\d+)\s*,\s*(\d{1,15})\s*,\s*(-1|\d+)\s*\)$/;
const PLUME_HINT = 'A line has four integers, as in w(7,1,0,3): key, value, session and transaction (-1 if aborted).';
/** w key value */
const AWDIT = /^([rw])\s+(-?\d+)\s+(-?\d+)$/;
const AWDIT_SEPARATOR = /^(-+|=+)$/;
const AWDIT_HINT = 'A step has two integers, as in "w 7 1". Dashes end a transaction, and equals signs a session.';
const BATCH = 8192;

/** The text format of Plume, PolySI and IsoVista. Throws FaultlineError `history-format` (usage). */
export async function* plumeEvents(
  chunks: AsyncIterable<Uint8Array>,
  { source, timer }: ImportOptions,
): AsyncGenerator<readonly Op[]> {
  const sessions: Sessions = new Map();
  const known = new Map<string, Transaction>();
  await eachLine(chunks, source, (text, line) => {
    const [, f = '', key = '', value = '', session, id] = PLUME.exec(text) ?? [];
    if (id === undefined) throw formatError(source, { line }, unexpected('r(…) or w(…)', text), PLUME_HINT);
    const process = Number(session);
    const access: Step = [f, exactNumber(key), exactNumber(value)];
    if (id === '-1') {
      // Aborted steps do not say which of them belong together.
      begin(sessions, process, 'fail').steps.push(access);
      return;
    }
    const writesInitialValue = f === 'w' && access[2] === 0;
    if (writesInitialValue) {
      // Some files begin by writing the initial state.
      const hasCommitted = sessions.get(process)?.some(({ type }) => type === 'ok') === true;
      if (!hasCommitted) return;
      const hint = 'Write only other values, each once per key. Only the first steps of a session may write 0.';
      throw formatError(source, { line }, `${text} writes 0, which stands for the initial value`, hint);
    }
    const name = `${process} ${id}`;
    const transaction = known.get(name) ?? begin(sessions, process, 'ok');
    known.set(name, transaction);
    transaction.steps.push(access);
  });
  yield* interleaved([...sessions.values()], timer);
}

/** The format of AWDIT's tests. Throws FaultlineError `history-format` (usage). */
export async function* awditEvents(
  chunks: AsyncIterable<Uint8Array>,
  { source, timer }: ImportOptions,
): AsyncGenerator<readonly Op[]> {
  const sessions: Sessions = new Map();
  let process = 0;
  let open: Transaction | undefined;
  await eachLine(chunks, source, (text, line) => {
    const [, f, key = '', value = ''] = AWDIT.exec(text) ?? [];
    if (f !== undefined) {
      open ??= begin(sessions, process, 'ok');
      open.steps.push([f, exactNumber(key), exactNumber(value)]);
    } else if (AWDIT_SEPARATOR.test(text)) {
      open = undefined;
      if (text.startsWith('=')) process++;
    } else throw formatError(source, { line }, unexpected('a step, "-----" or "====="', text), AWDIT_HINT);
  });
  yield* interleaved([...sessions.values()], timer);
}

async function eachLine(
  chunks: AsyncIterable<Uint8Array>,
  source: string,
  read: (text: string, line: number) => void,
): Promise<void> {
  for await (const lines of readLines(chunks, source))
    for (const { text, number } of lines) if (text.trim() !== '') read(text.trim(), number);
}

function unexpected(expected: string, text: string): string {
  return `expected ${expected}, found ${JSON.stringify(text.slice(0, 60))}`;
}

function begin(sessions: Sessions, process: number, type: Transaction['type']): Transaction {
  const transaction = { process, type, steps: [] };
  const session = sessions.get(process) ?? [];
  sessions.set(process, session);
  session.push(transaction);
  return transaction;
}

/**
 * Lists the transactions as if all sessions had run for the same time. No verdict depends on this order, but the
 * checker's guesses about the order of writes start from it.
 */
export function* interleaved(
  sessions: readonly (readonly Transaction[])[],
  timer: ImportOptions['timer'],
): Generator<readonly Op[]> {
  const all = step(timer, Infinity, 'events', () =>
    sessions
      .flatMap((session) => session.map((transaction, i) => ({ transaction, at: i / session.length })))
      .sort((a, b) => a.at - b.at),
  );
  for (let from = 0; from < all.length; from += BATCH)
    yield all.slice(from, from + BATCH).flatMap(({ transaction }, i) => eventsOf(transaction, 2 * (from + i)));
}

/** The invocation, with this index, and the completion of a transaction. */
function eventsOf({ process, type, steps }: Transaction, index: number): readonly Op[] {
  const asked = steps.map((access) => (access[0] === 'r' ? ['r', access[1], null] : access));
  return [
    { index, time: index, process, type: 'invoke', f: TRANSACTION, value: asked },
    { index: index + 1, time: index + 1, process, type, f: TRANSACTION, value: type === 'ok' ? steps : asked },
  ];
}
