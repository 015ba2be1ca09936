import { ExactNumber } from '../../src/history/exact-number.js';
import { nemesisIn } from '../../src/history/faults.js';
import type { Op } from '../../src/history/op.js';
import type { ReadOp } from '../../src/history/table/index.js';
import { gapMarkOf } from './gap-marks.js';

/** Matches names that are valid EDN keywords. */
const KEYWORD = /^[A-Za-z*!_?$%&=<>.+-][A-Za-z0-9*!_?$%&=<>.+#/-]*$/;
const INTEGER = /^-?\d+$/;
const ESCAPE = /\\./g;
/** EDN has the same escapes as JSON, except for these two. */
const OTHER_ESCAPES: Readonly<Record<string, string>> = { '\\b': '\\u0008', '\\f': '\\u000c' };

/**
 * Formats an event as a Jepsen EDN map. A keyed value becomes a [key value] tuple, as in jepsen.independent. Every
 * nemesis becomes the process `:nemesis`, with its name appended to the operation's. Other named processes become
 * keywords.
 */
export function ednLine(op: ReadOp): string {
  const value = op.key === undefined ? ednOf(op.value) : `[${ednOf(op.key)} ${ednOf(op.value)}]`;
  const nemesis = nemesisIn(op);
  const process = processOf(op, nemesis);
  const f = keyword(nemesis === undefined ? op.f : `${op.f}-${nemesis}`);
  const gap = gapMarkOf(op);
  const rest = [
    op.node === undefined ? '' : `, :node ${ednOf(op.node)}`,
    op.final === undefined ? '' : ', :final? true',
    gap === undefined ? '' : `, :${gap} true`,
    op.error === undefined ? '' : `, :error ${keyword(op.error.code)}`,
    op.requests === undefined ? '' : `, :requests ${ednOf(op.requests)}`,
  ].join('');
  return (
    `{:type :${op.type}, :f ${f}, :value ${value}, :process ${process}, :time ${op.time}, ` +
    `:index ${op.index}${rest}}`
  );
}

/** Formats a JSON value as EDN. Field names become keywords where possible. */
export function ednOf(value: unknown): string {
  if (value === null || value === undefined) return 'nil';
  if (typeof value === 'number') return numberOf(value);
  // Without the M suffix, EDN readers round decimals.
  if (value instanceof ExactNumber) return INTEGER.test(value.text) ? value.text : `${value.text}M`;
  if (typeof value === 'boolean') return String(value);
  if (typeof value === 'string') return stringOf(value);
  if (Array.isArray(value)) return `[${value.map(ednOf).join(' ')}]`;
  return `{${Object.entries(value)
    .map(([name, item]) => `${keyword(name)} ${ednOf(item)}`)
    .join(', ')}}`;
}

function processOf({ process }: Op, nemesis: string | undefined): string {
  if (typeof process === 'number') return String(process);
  return nemesis === undefined ? keyword(process) : ':nemesis';
}

function numberOf(value: number): string {
  // Some readers reject a plus sign in an exponent.
  if (Number.isFinite(value)) return String(value).replace('e+', 'e');
  if (Number.isNaN(value)) return '##NaN';
  return value > 0 ? '##Inf' : '##-Inf';
}

function keyword(name: string): string {
  return KEYWORD.test(name) ? `:${name}` : stringOf(name);
}

function stringOf(text: string): string {
  return JSON.stringify(text).replace(ESCAPE, (escape) => OTHER_ESCAPES[escape] ?? escape);
}
