/** Finds the line that a question is about. The fast readers keep no lines, so the history is read again. */
import { isUsageError } from '../../../src/errors.js';
import { ifLate } from '../../../src/time/deadline.js';
import { openMapped } from '../../../runner/formats/map/open-mapped.js';
import type { FileResult } from '../answer.js';
import { AS_WRITTEN, type Rereading } from './misread.js';
import { placedResult } from './outcome.js';

/** Adds the line to the event with which the summary begins, unless the history cannot be read that far again. */
export async function withLine(result: FileResult, { glimpse, options }: Rereading): Promise<FileResult> {
  const event = Number(/^event (\d+)/.exec(result.summary)?.[1]);
  try {
    const { batches, mapper } = await openMapped(glimpse.source(), AS_WRITTEN, options);
    let count = 0;
    for await (const batch of batches) {
      count += batch.length;
      if (count > event) return placedResult(result, mapper.origins);
    }
  } catch (error) {
    if (!isUsageError(error)) ifLate(error);
  }
  return result;
}
