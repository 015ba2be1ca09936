/** Reads the JSON of dbcop: a list of sessions, each of which is a list of transactions. */
import { FaultlineError } from '../../../src/errors.js';
import { shorten } from '../../../src/history/call-text.js';
import { isNumber } from '../../../src/history/exact-number.js';
import { isRecord } from '../../../src/history/is-record.js';
import { jsonOf, parseJson } from '../../../src/history/json.js';
import { identity } from '../../../src/history/table/values.js';
import { locateJsonError } from '../json-error.js';
import { step } from '../read-timer.js';
import { assertNoRepeatedName } from '../repeated-fields.js';
import type { ImportOptions } from './assemble.js';
import { SessionList } from './session-list.js';
import { formatError, Places } from './text-error.js';

type Step = readonly [f: 'r' | 'w', variable: number, version: number | null];

interface Transaction {
  readonly process: number;
  readonly isCommitted: boolean;
  readonly steps: readonly Step[];
}

const HINT =
  'A history of dbcop is a list of sessions, and a session is a list of transactions such as ' +
  '{"events":[{"Write":{"variable":7,"version":1}},{"Read":{"variable":8,"version":null}}],"committed":true}.';
/** The file is parsed as one string. */
export const MAX_MEBIBYTES = 256;
/** `cat` leaves one between two files. */
const BYTE_ORDER_MARKS = /^\uFEFF/gm;

/** Throws FaultlineError `history-format` (usage). */
export async function readDbcop(
  chunks: AsyncIterable<Uint8Array>,
  { source, timer }: ImportOptions,
): Promise<SessionList> {
  const text = await wholeText(chunks, source);
  return step(timer, text.length, 'bytes', () => {
    const file = parsed(text, source);
    assertNoRepeatedName(text, file, source, { line: 1, column: 1 });
    return listOf(transactionsIn(file, source));
  });
}

async function wholeText(chunks: AsyncIterable<Uint8Array>, source: string): Promise<string> {
  const all: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of chunks) {
    bytes += chunk.length;
    if (bytes > MAX_MEBIBYTES * 2 ** 20)
      throw refusal(`${source}: the file is longer than ${MAX_MEBIBYTES} MiB`, 'Write it in the format plume.');
    all.push(chunk);
  }
  return Buffer.concat(all).toString().replace(BYTE_ORDER_MARKS, '');
}

function parsed(text: string, source: string): unknown {
  try {
    return parseJson(text);
  } catch {
    const { offset = 0, expected = 'a value' } = locateJsonError(text) ?? {};
    throw formatError(source, new Places(text).of(offset), `not JSON: expected ${expected}`, HINT);
  }
}

/** dbcop's command puts the sessions into the field `data`, beside its parameters. */
function transactionsIn(file: unknown, source: string): readonly Transaction[] {
  const sessions = fieldOf(file, 'data') ?? file;
  if (!isList(sessions)) throw unexpected(source, 'a list of sessions', file);
  return sessions.flatMap((session, process) => {
    const place = `${source}: session ${process}`;
    if (!isList(session)) throw unexpected(place, 'a list of transactions', session);
    return session.map((written, n) => transactionOf(written, process, `${place}, transaction ${n}`));
  });
}

function transactionOf(written: unknown, process: number, place: string): Transaction {
  const events = fieldOf(written, 'events');
  // Old versions of dbcop call the flag `success`, and also have one for each event.
  const isCommitted = fieldOf(written, 'committed') ?? fieldOf(written, 'success');
  if (!isList(events)) throw unexpected(place, 'a list of events', written);
  if (typeof isCommitted !== 'boolean') throw unexpected(place, '"committed": true or false', written);
  const performed = events.filter((event) => !isCommitted || fieldOf(event, 'success') !== false);
  return { process, isCommitted, steps: performed.map((event) => stepOf(event, place)) };
}

function stepOf(event: unknown, place: string): Step {
  const [f, variable, version] = partsOf(event);
  if (isNumber(variable) && f === 'r' && (isNumber(version) || version === null)) return [f, variable, version];
  if (isNumber(variable) && f === 'w' && isNumber(version)) return [f, variable, version];
  throw unexpected(place, 'a read or a write with a numeric variable and version', event);
}

/** An event is `["w",7,1]`, `{"Write":{"variable":7,"version":1}}` or `{"write":true,"variable":7,"value":1}`. */
function partsOf(event: unknown): readonly unknown[] {
  if (isList(event)) return event.length === 3 ? event : [];
  const isWrite = fieldOf(event, 'write');
  if (typeof isWrite === 'boolean') return [isWrite ? 'w' : 'r', fieldOf(event, 'variable'), fieldOf(event, 'value')];
  const read = fieldOf(event, 'Read');
  const write = fieldOf(event, 'Write');
  if (read !== undefined && write !== undefined) return [];
  const access = read ?? write;
  return [read === undefined ? 'w' : 'r', fieldOf(access, 'variable'), fieldOf(access, 'version')];
}

/** As in dbcop, a read of version 0 found the initial state, unless a transaction writes that version. */
function listOf(transactions: readonly Transaction[]): SessionList {
  const writtenAsZero = new Set<unknown>();
  for (const { steps } of transactions)
    for (const [f, variable, version] of steps) if (f === 'w' && version === 0) writtenAsZero.add(identity(variable));
  const list = new SessionList();
  for (const { process, isCommitted, steps } of transactions) {
    const transaction = list.begin(process, isCommitted);
    for (const [f, variable, version] of steps) {
      const isInitial = version === 0 && !writtenAsZero.has(identity(variable));
      list.add(transaction, f === 'w', variable, isInitial ? null : version);
    }
  }
  return list;
}

const isList = (value: unknown): value is readonly unknown[] => Array.isArray(value);
const fieldOf = (value: unknown, name: string): unknown => (isRecord(value) ? value[name] : undefined);

function unexpected(place: string, expected: string, found: unknown): FaultlineError {
  return refusal(`${place}: expected ${expected}, found ${shorten(jsonOf(found), 60)}`, HINT);
}

function refusal(message: string, hint: string): FaultlineError {
  return new FaultlineError('history-format', message, { kind: 'usage', hint });
}
