import { z } from 'zod';
import { isRecord } from '../../src/history/is-record.js';
import { repair } from '../../src/plugin/check-result.js';
import { defined } from '../shared/defined.js';
import { resultsSchema, type StoredChecker, type StoredResults } from './schema.js';

/** Reads results.json of any version. Older ones stored a finding's own fields, whose names may now be taken. */
export const anyResultsSchema = z
  .preprocess((json) => {
    if (isRecord(json) && Array.isArray(json['checkers'])) json['checkers'].forEach(repair);
    return json;
  }, resultsSchema)
  .transform(upToDate);

/**
 * Fills in the fields that older versions kept in the checkers' `details`. Current results, which have
 * `livenessBoundMs`, are returned as they are. The headline, cause and advice have always been stored.
 */
export function upToDate(results: StoredResults): StoredResults {
  if (results.livenessBoundMs !== undefined) return results;
  const { checkers } = results;
  const boundMs = checkers.find(({ name }) => name === 'liveness')?.details?.['boundMs'];
  const failed = checkers.filter(({ judges, valid }) => judges === 'safety' && valid === false);
  const affected = new Set(failed.flatMap(({ anomalies }) => anomalies.flatMap(({ key }) => key ?? []))).size;
  const extentOf = ({ details: { keys, lost, acknowledged } = {} }: StoredChecker): StoredChecker['extent'] => {
    if (typeof lost === 'number' && typeof acknowledged === 'number')
      return { unit: 'write', total: acknowledged, affected: lost, state: 'lost' };
    return typeof keys === 'number' ? { unit: 'key', total: keys, affected } : undefined;
  };
  return {
    ...results,
    ...(typeof boundMs === 'number' && { livenessBoundMs: boundMs }),
    checkers: checkers.map((one) => (failed.includes(one) ? { ...defined({ extent: extentOf(one) }), ...one } : one)),
  };
}
