import type { RecordPlace } from '../../../src/plugin/history-map.js';
import type { Place } from '../import/text-error.js';

/** A record of a file as a map gets it, with its place. */
export interface SourceRecord extends Place, RecordPlace {
  readonly data: unknown;
}

export type RecordBatches = AsyncIterable<readonly SourceRecord[]>;
