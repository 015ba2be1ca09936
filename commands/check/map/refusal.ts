/** Extends the refusal of a history with its first record, and with a draft of the module that would read it. */
import { FaultlineError } from '../../../src/errors.js';
import { OutOfOrder } from '../../../runner/formats/event-order.js';
import { recordText } from '../../../runner/formats/map/mapper.js';
import type { RecordOptions } from '../../../runner/formats/map/records.js';
import { printable } from '../../../runner/shared/text.js';
import { draftOf, isPlainEvent } from './draft.js';
import { allRecords, firstRecords } from './first-records.js';
import type { Glimpse } from './glimpse.js';
import { Misread } from './misread-error.js';

/** The refusals of what records say, as opposed to files that cannot be read. */
const OF_RECORDS: readonly string[] = ['history-format', 'history-line', 'history-pairing', 'model-operation'];
const DRAFTED_FROM = 1000;
const OWN_MODEL = 'If no model has such operations, export your own from a file, and pass that file as --model.';

/** Returns the error as it is if a map would not help. */
export async function withDraft(
  error: FaultlineError,
  glimpse: Glimpse,
  options: RecordOptions,
  operations?: readonly string[],
): Promise<FaultlineError> {
  const isOfOptions = error instanceof OutOfOrder || error.flag !== undefined;
  if (isOfOptions || !OF_RECORDS.includes(error.code)) return error;
  const { records } = await firstRecords(glimpse, options, DRAFTED_FROM);
  const sample = records.slice(0, DRAFTED_FROM).map(({ data }) => data);
  const [first] = sample;
  const isBinary = typeof first === 'string' && first.includes('\0');
  const isOfModel = error.code === 'model-operation';
  if (first === undefined || isBinary) return error;
  const misread = error instanceof Misread ? error.fields : undefined;
  if (!isOfModel && misread === undefined && sample.every(isPlainEvent)) return error;
  const draft = await draftOf(sample, allRecords(glimpse, options), { operations, ...misread });
  const hint = [
    `${error.hint ?? ''}\n`,
    '  The first record is:',
    `    ${printable(recordText(first))}`,
    '  To say what the records mean, save this draft as map.mjs, correct it, and add --map map.mjs:',
    ...draft.map((line) => `    ${printable(line)}`),
    ...(isOfModel ? [`  ${OWN_MODEL}`] : []),
  ];
  return new FaultlineError(error.code, error.message, { kind: 'usage', hint: hint.join('\n'), cause: error });
}
