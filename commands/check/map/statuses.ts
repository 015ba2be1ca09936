/** The part of a draft that turns the status of a record into the outcome of its operation. */
import { isError } from '../../../runner/formats/outcome.js';
import { saysNothingThere } from '../../../runner/registry/misreadings.js';
import { valueAt, wordsOf, type Path } from './paths.js';

const SUCCEEDS = /^(ok|success|true|done|ret(urn)?|res(p|ponse)?|reply|end|finish|complete|committed|2\d\d( .*)?)$/i;
const INVOKES = /^(inv(oke|oked|ocation)?|call|req(uest)?|start|begin)$/i;
/** The words that add nothing in names such as `InvokeCall`, `CALL_END` and `op-start`. */
const FILLERS = /\b(call|op|operation|rpc|client|method|event|message)\b/g;
const FAILS = /^(fail|aborted)$/i;
/** A field with more values than this holds messages, and no table can list those. */
const MAX_STATUSES = 200;

export const isSuccess = (text: string): boolean => SUCCEEDS.test(text) || SUCCEEDS.test(withoutFillers(text));
/** Whether a record says with this value that it is an invocation. */
export const isInvocation = (text: string): boolean => INVOKES.test(text) || INVOKES.test(withoutFillers(text));

const withoutFillers = (text: string): string => wordsOf([text]).replace(FILLERS, '').trim();

/** The different values of a field, in the order in which they first occur. */
export async function statusesIn(records: AsyncIterable<unknown>, path: Path): Promise<readonly string[]> {
  const statuses = new Set<string>();
  for await (const record of records) {
    const status = valueAt(record, path) ?? '';
    if (typeof status !== 'object' && status !== '') statuses.add(`${status as string}`);
    if (statuses.size === MAX_STATUSES) break;
  }
  return [...statuses];
}

/** The lines that define `types`. */
export function typesTable(statuses: readonly string[]): readonly string[] {
  return [
    "// The outcome for each status. 'fail': certainly no effect; 'info': unknown.",
    'const types = {',
    ...statuses.map(entryFor),
    '};',
  ];
}

function entryFor(status: string): string {
  const name = JSON.stringify(status);
  if (isSuccess(status)) return `  ${name}: 'ok',`;
  const certainty = isError(status) ? saysNothingThere('read', { code: status }) : undefined;
  if (certainty === 'surely') return `  ${name}: 'fail', // A read with this status has found nothing.`;
  if (certainty === 'maybe')
    return `  ${name}: 'fail', // If it means "no such key", give a read the error 'not-found'.`;
  return `  ${name}: '${FAILS.test(status) ? 'fail' : 'info'}',`;
}

/** The expression for the field `error`. It keeps the status, so that "not found" is read as it is without a map. */
export function errorCode(status: string, message: string | undefined): string {
  const code = `String(${status} ?? '')`;
  const error = message === undefined ? code : `[${code}, String(${message} ?? '')]`;
  return `types[${status}] === 'ok' ? ${message} : ${error}`;
}
