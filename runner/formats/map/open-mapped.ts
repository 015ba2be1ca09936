import type { Op } from '../../../src/history/op.js';
import type { RecordFormat } from '../formats.js';
import { inOrder, plainChunks, type OpenedHistory, type OpenOptions } from '../import/open-history.js';
import type { ReadResult } from '../read-history.js';
import type { MappedOp } from './mapped-calls.js';
import { Mapper, type MapFunction } from './mapper.js';
import type { Origins } from './origins.js';
import { openRecords } from './records.js';

export interface MappedOptions extends Omit<OpenOptions, 'format'> {
  readonly format?: RecordFormat | undefined;
}

/** A history that is being read through a map. */
export interface MappedHistory extends OpenedHistory {
  /** What it knows is complete once all batches have been read. */
  readonly mapper: Mapper;
}

/** Like `openHistory`, but passes each record through a map. */
export async function openMapped(
  source: string | AsyncIterable<Uint8Array | string>,
  module: MapFunction,
  options: MappedOptions,
): Promise<MappedHistory> {
  let torn: ReadResult['torn'];
  const { chunks } = plainChunks(source, options);
  const { format, records } = await openRecords(chunks, { ...options, onTorn: (line) => (torn = line) });
  const { importOptions, sorted } = inOrder(options);
  const mapper = new Mapper(module, importOptions);
  const batches = traced(await sorted(mapper.events(records)), mapper.origins);
  return { format, batches, torn: () => torn, mapper };
}

async function* traced(batches: AsyncIterable<readonly MappedOp[]>, origins: Origins): AsyncGenerator<readonly Op[]> {
  for await (const batch of batches) {
    for (const op of batch) origins.addEvent(op.output as number);
    yield batch;
  }
}
