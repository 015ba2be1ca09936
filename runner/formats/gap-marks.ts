/** The fields by which a converted event says what its original record lacked. A verdict may depend on that. */
import type { ReadOp } from '../../src/history/table/index.js';
import { STAND_INS } from '../../src/history/table/op-table.js';

export type Gaps = Pick<ReadOp, 'standIn' | 'isStray'>;

/** The record had no result, had neither a result nor a value, or had no place in the order of a client. */
export const GAP_MARKS = ['noResult', 'noValue', 'noSession'] as const;
type GapMark = (typeof GAP_MARKS)[number];

export function gapMarkOf({ standIn, isStray }: Gaps): GapMark | undefined {
  if (standIn !== undefined) return standIn === STAND_INS.value ? 'noResult' : 'noValue';
  return isStray && 'noSession';
}

/** The reverse of `gapMarkOf`, for the fields of an event. */
export function gapsIn(fields: Readonly<Record<string, unknown>>): Gaps | undefined {
  if (fields.type === 'invoke') return fields.noSession === true ? { isStray: true } : undefined;
  if (fields.type !== 'ok') return undefined;
  if (fields.noResult === true) return { standIn: STAND_INS.value };
  return fields.noValue === true ? { standIn: STAND_INS.nothing } : undefined;
}
