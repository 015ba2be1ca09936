import { ExactNumber } from '../../src/history/exact-number.js';
import type { Op } from '../../src/history/op.js';

/** A name that EDN can hold as a keyword. */
const KEYWORD = /^[A-Za-z*!_?$%&=<>.+-][A-Za-z0-9*!_?$%&=<>.+#/-]*$/;

/**
 * An event as Jepsen writes it: one EDN map. A keyed value becomes a tuple [key value], as jepsen.independent has it; a
 * nemesis becomes the process `:nemesis`, its name a part of the operation's name; whoever else is no client becomes a
 * keyword.
 */
export function ednLine(op: Op): string {
  const value = op.key === undefined ? ednOf(op.value) : `[${ednOf(op.key)} ${ednOf(op.value)}]`;
  const nemesis =
    typeof op.process === 'string' && op.process.startsWith('nemesis/')
      ? op.process.slice('nemesis/'.length)
      : undefined;
  const process =
    typeof op.process === 'number' ? String(op.process) : nemesis === undefined ? keyword(op.process) : ':nemesis';
  const f = keyword(nemesis === undefined ? op.f : `${op.f}-${nemesis}`);
  const rest = [
    op.node === undefined ? '' : `, :node ${ednOf(op.node)}`,
    op.error === undefined ? '' : `, :error ${keyword(op.error.code)}`,
  ].join('');
  return (
    `{:type :${op.type}, :f ${f}, :value ${value}, :process ${process}, :time ${op.time}, ` +
    `:index ${op.index}${rest}}`
  );
}

/** A JSON value in EDN: names of fields become keywords where they can. */
export function ednOf(value: unknown): string {
  if (value === null || value === undefined) return 'nil';
  // Not all readers take an exponent with a plus sign.
  if (typeof value === 'number')
    return Number.isFinite(value)
      ? String(value).replace('e+', 'e')
      : `##${Number.isNaN(value) ? 'NaN' : value > 0 ? 'Inf' : '-Inf'}`;
  // Without an M, a reader of EDN rounds what is no whole number.
  if (value instanceof ExactNumber) return /^-?\d+$/.test(value.text) ? value.text : `${value.text}M`;
  if (typeof value === 'boolean') return String(value);
  if (typeof value === 'string') return stringOf(value);
  if (Array.isArray(value)) return `[${value.map(ednOf).join(' ')}]`;
  return `{${Object.entries(value)
    .map(([name, item]) => `${keyword(name)} ${ednOf(item)}`)
    .join(', ')}}`;
}

function keyword(name: string): string {
  return KEYWORD.test(name) ? `:${name}` : stringOf(name);
}

function stringOf(text: string): string {
  // JSON's escapes are EDN's, but for the two below.
  return JSON.stringify(text).replace(/\\./g, (escape) =>
    escape === '\\b' ? '\\u0008' : escape === '\\f' ? '\\u000c' : escape,
  );
}
