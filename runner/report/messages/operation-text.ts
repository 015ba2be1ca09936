import { callParts } from '../../../src/history/call-text.js';
import type { Operation } from '../../../src/history/op.js';
import { printable } from '../../shared/text.js';
import { outcomeOf, resultOf } from '../html/operations.js';
import type { ShownOperation } from './cast.js';
import { BOLD, fit, twoLines, widthOf } from './text-width.js';

const OUTCOME_WORDS = { ok: 'ok', fail: 'failed', unknown: 'unknown', open: 'unknown' };
/** Line height of the text in an operation's box, in pixels. */
export const BOX_LINE = 14;

/** The lines in an operation's box, and the height that they need. */
export interface BoxText {
  readonly name: string;
  readonly call: readonly string[];
  readonly result: readonly string[];
  readonly height: number;
}

/** The request, such as `write x 7`. */
export function callText({ invoke }: Operation): string {
  const words = [invoke.f, invoke.key ?? '', callParts({ invoke }, 400).argument];
  return printable(words.filter((word) => word !== '').join(' '));
}

/** The outcome, such as `ok → 7` or `unknown: timeout`. */
export function endText(operation: Operation): string {
  const outcome = OUTCOME_WORDS[outcomeOf(operation)];
  const result = resultOf(operation, 400);
  if (result === '') return outcome;
  return printable(outcome === 'ok' ? `ok → ${result}` : `${outcome}: ${result}`);
}

/** Breaks an operation's text to fit its box. Operations of the finding get more lines than the others. */
export function boxText({ operation, atFault, lane }: ShownOperation, boxWidth: number): BoxText {
  const room = boxWidth - 10;
  const lines = (text: string): readonly string[] =>
    atFault ? twoLines(text, room, 11 * BOLD).filter((line) => line !== '') : [fit(text, room, 11)];
  const call = lines(callText(operation));
  const result = lines(endText(operation));
  const number = `#${operation.invoke.index}`;
  const name =
    [`${number} process ${lane}`, `${number} p${lane}`].find((text) => widthOf(text, 10.5) <= room) ?? number;
  return { name, call, result, height: (1 + call.length + result.length) * BOX_LINE + 10 };
}
