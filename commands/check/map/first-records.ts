import { isUsageError } from '../../../src/errors.js';
import { ifLate } from '../../../src/time/deadline.js';
import type { RecordFormat } from '../../../runner/formats/formats.js';
import { plainChunks } from '../../../runner/formats/import/open-history.js';
import { openRecords, type RecordOptions } from '../../../runner/formats/map/records.js';
import type { SourceRecord } from '../../../runner/formats/map/source-record.js';
import type { Glimpse } from './glimpse.js';

export interface FirstRecords {
  readonly format: RecordFormat | undefined;
  readonly records: readonly SourceRecord[];
}

/** The data of all records, unless the history is damaged or the time runs out before its end. */
export async function* allRecords(glimpse: Glimpse, options: RecordOptions): AsyncGenerator<unknown> {
  try {
    const { records } = await openRecords(plainChunks(glimpse.source(), options).chunks, options);
    for await (const batch of records) for (const { data } of batch) yield data;
  } catch (error) {
    if (!isUsageError(error)) ifLate(error);
  }
}

/** Reads at least `count` records, unless the history ends or is damaged before. */
export async function firstRecords(glimpse: Glimpse, options: RecordOptions, count: number): Promise<FirstRecords> {
  const records: SourceRecord[] = [];
  let format: RecordFormat | undefined;
  try {
    const opened = await openRecords(plainChunks(glimpse.source(), options).chunks, options);
    format = opened.format;
    for await (const batch of opened.records) {
      for (const record of batch) records.push(record);
      if (records.length >= count) break;
    }
  } catch (error) {
    if (!isUsageError(error)) throw error;
  }
  return { format, records };
}
