import type { RecordPlace } from '../../../src/plugin/history-map.js';
import type { Place } from '../import/text-error.js';

/** A record of a file as a map gets it, with its place. */
export interface SourceRecord extends Place, RecordPlace {
  readonly data: unknown;
  /** For a row of a table, the columns with cells such as `1.000` or `1,5`, if it has any. */
  readonly numerals?: readonly string[];
}

/** A batch may parse its records on demand, so that they are short-lived. Finish it before taking the next. */
export type RecordBatches = AsyncIterable<Iterable<SourceRecord>>;
