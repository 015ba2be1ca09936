/** Refuses a history that is invalid only because its values were taken from the wrong field. */
import { type FaultlineError, isUsageError } from '../../../src/errors.js';
import { withoutBigints } from '../../../src/history/data.js';
import type { Op, Operation, ProcessId } from '../../../src/history/op.js';
import { mayBeClient, type OpTable } from '../../../src/history/table/index.js';
import { beforeDeadline } from '../../../src/time/deadline.js';
import type { MappedOp } from '../../../runner/formats/map/mapped-calls.js';
import type { MappedOptions } from '../../../runner/formats/map/open-mapped.js';
import type { SourceRecord } from '../../../runner/formats/map/source-record.js';
import { inOrder } from '../../../runner/formats/import/open-history.js';
import { typeCalled } from '../../../runner/formats/outcome.js';
import { isChangeName } from '../../../runner/registry/misreadings.js';
import { MODELS, type TimedLimits } from '../../../runner/registry/models.js';
import { showValue } from '../../../runner/shared/text.js';
import type { ReadHistory, Reading } from '../reading.js';
import { Trials } from '../trials.js';
import type { Glimpse } from './glimpse.js';
import { Misread } from './misread-error.js';
import { fieldOfAnswers, fieldOfArguments, type Call, type OtherField, type Trial } from './other-field.js';
import { accessorOf, isObject, opened, valueAt } from './paths.js';
import { isBlank, isRead, unexplainedNames } from './written.js';

/** This many records are searched for the field, after those before the first suspect answer. */
const SEARCHED = 10_000;
const SAMPLED_ROWS = 500;
const MAX_RECORDS = 500_000;

/** How to read the records of a history again. */
export interface Rereading {
  readonly glimpse: Glimpse;
  readonly options: MappedOptions;
}

/** Throws Misread if the answers or the arguments of an invalid history evidently stand in another field. */
export async function assertRightFields(
  history: ReadHistory,
  reading: Reading,
  rereading: Rereading,
  limits: TimedLimits,
): Promise<void> {
  const { table, mapping } = history;
  const isOwnModel = MODELS[reading.row.name] !== reading.row;
  // The transfers and balances of a bank are objects, whose fields are no envelopes.
  const takesObjects = isOwnModel || 'transfer' in reading.row.operations;
  if (mapping === undefined && !hasUnreadParts(table)) return;
  const answering = table.names.filter((name) => isOwnModel || !isChangeName(name));
  const suspects = beforeDeadline(limits.deadline, () => unexplainedNames(table, answering));
  const lacksArguments = beforeDeadline(limits.deadline, () => hasNoPlainArgument(table, takesObjects));
  if (suspects.length === 0 && !lacksArguments) return;

  const firstRow = table.f.findIndex((f) => suspects.includes(table.names[f] as string));
  const count = Math.min(MAX_RECORDS, SEARCHED + (table.invoked[firstRow] ?? 0));
  const calls = await firstCalls(rereading, mapping?.module.name, count);
  const trials = new Trials(history, limits);
  const isValidWith: Trial = async (reads, path) => {
    const changed = new Set(reads);
    const operations = calls.map((call): Operation => {
      const { invoke, completion, response } = call;
      if (completion === undefined) return { invoke };
      const value = changed.has(call) ? (valueAt(response, path) ?? null) : completion.value;
      return { invoke, completion: { ...completion, value } };
    });
    return (await trials.onSample(reading, () => operations)).valid === true;
  };
  for (const f of suspects) {
    const found = await fieldOfAnswers(calls, f, takesObjects, isValidWith);
    if (found !== undefined) throw refusal(found, history);
  }
  const found = lacksArguments ? fieldOfArguments(calls) : undefined;
  if (found !== undefined) throw refusal(found, history);
}

/** Whether the records of a file have an ignored field, an envelope, or a value beside the result of a read. */
function hasUnreadParts(table: OpTable): boolean {
  const { size, ignoredFields = [] } = table;
  const count = Math.min(size, SAMPLED_ROWS);
  for (let n = 0; n < count; n++) {
    // The steps are uneven, because a harness may take turns between writing and reading.
    const row = Math.floor((n * size) / count) + (size > count ? n % 7 : 0);
    const { invoke, completion } = table.operation(row % size);
    const hasEnvelope = (opened(invoke.value) ?? opened(completion?.value)) !== undefined;
    const hasStatus = typeCalled(completion?.value) !== undefined;
    if (hasEnvelope || hasStatus || (isRead(invoke.f) && !isBlank(invoke.value))) return true;
  }
  return ignoredFields.length > 0;
}

/** Whether the history has reads, and each write is given nothing, or an object that may be a whole request. */
function hasNoPlainArgument(table: OpTable, takesObjects: boolean): boolean {
  if (!table.names.some(isRead)) return false;
  return table.f.every((f, row) => {
    if (isRead(table.names[f] as string)) return true;
    const { invoke, completion } = table.operation(row);
    return isObject(invoke.value) ? !takesObjects : isBlank(invoke.value) && !isStored(completion);
  });
}

/** Some clients record what they wrote only in the completion. */
function isStored(completion: Op | undefined): boolean {
  const value = completion?.value;
  return !isBlank(value) && value !== true && !isObject(value) && typeCalled(value) === undefined;
}

/** Reads the beginning of a history again, and keeps the records of each operation. */
async function firstCalls({ glimpse, options }: Rereading, map: string | undefined, count: number): Promise<Call[]> {
  // Loaded on demand: in most invalid histories, nothing is suspect.
  const { firstRecords } = await import('./first-records.js');
  const { Mapper } = await import('../../../runner/formats/map/mapper.js');
  const module = map === undefined ? AS_WRITTEN : await (await import('./load.js')).loadMap(map);
  const sources: SourceRecord[] = [];
  const { importOptions, sorted } = inOrder(options);
  const mapper = new Mapper({ ...module, onOutput: (record) => sources.push(record) }, importOptions);
  const { records } = await firstRecords(glimpse, options, count);
  const events: MappedOp[] = [];
  try {
    for await (const batch of await sorted(mapper.events([records]))) for (const op of batch) events.push(op);
  } catch (error) {
    // The beginning of a history may be refused although the whole was not.
    if (!isUsageError(error)) throw error;
  }
  return paired(events, sources);
}

export const AS_WRITTEN = { name: '', map: (record: unknown) => record };

function paired(events: readonly MappedOp[], sources: readonly SourceRecord[]): Call[] {
  const exact = new Map(sources.map(({ data }) => [data, withoutBigints(data)]));
  const calls: Call[] = [];
  const open = new Map<ProcessId, number>();
  for (const event of events.filter(({ process }) => mayBeClient(process))) {
    const { data, line } = sources[event.output as number] as SourceRecord;
    const response = exact.get(data);
    const row = open.get(event.process);
    open.delete(event.process);
    if (event.type === 'invoke')
      open.set(event.process, calls.push({ invoke: event, request: response, response, line }) - 1);
    else if (row !== undefined) calls[row] = { ...(calls[row] as Call), completion: event, response, line };
  }
  return calls;
}

function refusal({ part, path, example }: OtherField, { name, mapping }: ReadHistory): FaultlineError {
  const { invoke, completion, request, response, line } = example;
  const [noun, taken, record] =
    part === 'result' ? ['answer', completion?.value, response] : ['argument', invoke.value, request];
  const message =
    `${name}:${line}: the ${noun} of each ${invoke.f} seems to be in the field ${path.join('.')}, which here holds ` +
    `${showValue(valueAt(record, path))}, but it was read as ${showValue(taken)}`;
  const hint =
    mapping === undefined
      ? 'A verdict would blame the system for how the file was read.'
      : `Have ${mapping.module.name} take the ${noun} from there. If the field means something else, begin the ` +
        `function with: delete ${accessorOf(path, [record])};`;
  return new Misread(message, hint, { [part]: path });
}
