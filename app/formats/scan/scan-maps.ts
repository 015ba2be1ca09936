import { isUtf8 } from 'node:buffer';
import { accessSync, closeSync, constants, openSync, readSync, statSync } from 'node:fs';
import { FaultlineError } from '../../../src/errors.js';
import { contradictionOf } from '../../../src/history/completions.js';
import type { Circumstances } from '../../../src/history/table/circumstances.js';
import { isNamedClient, type IsOperation, type OpTable } from '../../../src/history/table/index.js';
import { EventOrder, type OrderWatch } from '../event-order.js';
import { EdnReader, plain } from '../import/edn.js';
import { OrdinaryForms } from '../import/edn-ordinary.js';
import { eventOf } from '../import/event-of.js';
import { jsonFields } from '../import/jepsen-json.js';
import { keyedEvent } from '../import/keyed-event.js';
import { GAPS } from './layouts.js';
import { builderOf, CHUNK_BYTES, expectedIn, scannerOf, type Stepped } from './stepped.js';
import { PADDING } from './tokens.js';

/** A longer event sends the whole file to the full parser. */
const BUFFER_BYTES = 4 * 1024 * 1024;
const [QUOTE, BACKSLASH, MAP, MAP_END] = [0x22, 0x5c, 0x7b, 0x7d];
/** What may stand before the first event. */
const FIRST_GAPS = {
  json: /^(\xef\xbb\xbf)?[ \t\r\n]*(\[[ \t\r\n]*)?$/,
  edn: /^(\xef\xbb\xbf)?[ \t\r\n]*(\[[ \t\r\n]*)?(#[a-z][\w.]*)?$/,
} as const;
const LAST_GAP = /^[ \t\r\n]*(\][ \t\r\n]*)?$/;

type Fields = Readonly<Record<string, unknown>>;
type FieldsOf = (text: string) => Fields | undefined;

/**
 * Reads a history from JSON objects or EDN maps, as fast as `scanHistory` does from NDJSON. Returns
 * undefined if the file is malformed or has an unusual layout: `openHistory` then reads it or says what is wrong.
 */
export function scanMaps(
  path: string,
  syntax: 'json' | 'edn',
  steps: Stepped | undefined,
  onProgress?: (bytes: number, total: number) => void,
  isOperation: IsOperation = () => false,
  circumstances?: Circumstances,
  watch?: OrderWatch & { readonly keyed?: boolean | undefined },
): OpTable | undefined {
  const total = sizeOf(path);
  if (total === 0) return undefined;
  const builder = Object.assign(builderOf(steps, expectedIn(total), isOperation), { circumstances });
  circumstances?.expect(2 * expectedIn(total));
  const order = new EventOrder(watch);
  const isKeyed = watch?.keyed === true;
  const scanner = scannerOf(builder, { order, syntax, isKeyed });
  const fieldsOf = syntax === 'json' ? jsonFields : ednFields(new OrdinaryForms());
  /** Returns false if the event is out of order, contradicts its invocation or has no process. */
  const addParsed = (fields: Fields, index: number): boolean => {
    const written = eventOf(fields, '', { line: 1 });
    const { process, type, time } = written;
    if (process === undefined || order.add(process, type, written.index, time) !== undefined) return false;
    const invoked = type === 'invoke' ? undefined : builder.invocationOf(process);
    const isClient = typeof process === 'number' || isNamedClient(process, written, invoked !== undefined, isOperation);
    const event = isKeyed && isClient ? keyedEvent(written, '', invoked, true) : written;
    if (invoked !== undefined && contradictionOf(invoked, event) !== undefined) return false;
    builder.add({ ...event, index, time: order.timeFor(time), process });
    return true;
  };
  const bytes = Buffer.allocUnsafe(BUFFER_BYTES + PADDING);
  const file = openSync(path, 'r');
  try {
    let [held, done, isList] = [0, 0, false];
    for (;;) {
      const got = readSync(file, bytes, held, Math.min(CHUNK_BYTES + held, BUFFER_BYTES - held), null);
      if (got === 0) break;
      held += got;
      bytes[held] = 0;
      let at = 0;
      for (;;) {
        if (scanner.events > 0) at = scanner.scan(bytes, at, held);
        const from = bytes.subarray(0, held).indexOf(MAP, at);
        if (from < 0) break;
        const gap = bytes.toString('latin1', at, from);
        if (!(scanner.events === 0 ? FIRST_GAPS : GAPS)[syntax].test(gap)) return undefined;
        isList ||= gap.includes('[');
        const to = endOfMap(bytes, from, held);
        if (to < 0) break;
        const map = bytes.subarray(from, to);
        const fields = isUtf8(map) ? fieldsOf(map.toString()) : undefined;
        if (fields === undefined || !addParsed(fields, scanner.events++)) return undefined;
        at = to;
      }
      bytes.copyWithin(0, at, held);
      held -= at;
      done += got;
      onProgress?.(done, total);
    }
    const rest = bytes.toString('latin1', 0, held);
    const isWhole = scanner.events > 0 && done === total && LAST_GAP.test(rest) && rest.includes(']') === isList;
    return isWhole ? builder.build() : undefined;
  } catch (error) {
    if (error instanceof FaultlineError) return undefined;
    throw error;
  } finally {
    closeSync(file);
  }
}

/** Returns 0 for a file that cannot be read, and for a pipe, which cannot be read a second time. */
function sizeOf(path: string): number {
  try {
    accessSync(path, constants.R_OK);
    const stats = statSync(path);
    return stats.isFile() ? stats.size : 0;
  } catch {
    return 0;
  }
}

function ednFields(ordinary: OrdinaryForms): FieldsOf {
  return (written) => {
    // The full parser takes a lone CR for a newline, even inside a string.
    const text = written.replace(/\r(?!\n)/g, '\n');
    const usual = ordinary.event(text, 0);
    if (usual !== undefined) return ordinary.end === text.length ? (usual as Fields) : undefined;
    const reader = new EdnReader(text, { source: '' });
    const fields = plain(reader.next()) as Fields;
    return reader.at === text.length ? fields : undefined;
  };
}

/** Returns the offset after the brace that matches the one at `from`, or -1. */
function endOfMap(bytes: Buffer, from: number, end: number): number {
  let [depth, inString] = [0, false];
  for (let at = from; at < end; at++) {
    const byte = bytes[at];
    if (byte === BACKSLASH) at++;
    else if (byte === QUOTE) inString = !inString;
    else if (!inString && byte === MAP) depth++;
    else if (!inString && byte === MAP_END && --depth === 0) return at + 1;
  }
  return -1;
}
