/** Puts a failed assertion into words. It knows those of node:assert, chai, Vitest, Jest and Playwright. */
import { inspect, stripVTControlCharacters } from 'node:util';
import { clip, defined } from '../../runner/index.js';
import { isNumber } from '../../src/history/exact-number.js';
import { jsonOf } from '../../src/history/json.js';
import { placeOf } from '../../src/plugin/client-errors.js';
import { hide, hideInData } from '../../src/secrets/hide.js';
import { mapData, type Leaf } from '../../src/secrets/map-data.js';
import { HIDDEN, replaceSpans } from '../../src/secrets/passwords.js';
import type { Span } from '../../src/secrets/span.js';
import { originalsIn, standInFor } from '../../src/secrets/stand-ins.js';
import { callAt } from './code/source.js';
import { showResult } from '../proof/steps.js';

const MESSAGE_LENGTH = 300;
/** Libraries clip secrets and split them over lines, so a part of this length is hidden too. */
const FRAGMENT_LENGTH = 6;
/** The end of a string that a library has clipped. It may be a secret that the rule took from elsewhere. */
const CLIPPED_WORD = /[^\s'"]{8,}(?=…|\.\.\.)/g;
const DIFF_LEGEND = /\n\+ actual - expected.*/s;
const UNCHANGED_LINE = /^ {2}.*\n?/gm;

/** What the libraries add to their errors. Jest and Playwright keep the values in `matcherResult`. */
export interface FailedAssertion extends Error {
  readonly actual?: unknown;
  readonly expected?: unknown;
  readonly operator?: unknown;
  readonly generatedMessage?: unknown;
  readonly matcherResult?: { readonly actual?: unknown; readonly expected?: unknown };
}

interface Comparison {
  readonly actual: unknown;
  readonly expected: unknown;
}

/** What a failed assertion says, without secrets. */
export interface Complaint {
  readonly message: string;
  /** Its values, as JSON data. */
  readonly comparison?: Comparison;
  /** Such as `shop.mjs:12`. */
  readonly place?: string;
}

export function isFailedAssertion(error: unknown): error is FailedAssertion {
  if (!(error instanceof Error)) return false;
  // Vitest throws the second for a matcher that the user has added.
  const names = [error.name, error.constructor.name];
  return names.includes('AssertionError') || names.includes('JestExtendError') || 'matcherResult' in error;
}

/** The rule has seen the real secrets. `judged` is the data that it got, with their stand-ins. */
export function complaintOf(assertion: FailedAssertion, judged: unknown): Complaint {
  const compared = comparisonOf(assertion);
  const secrets = originalsIn(jsonOf([judged, compared]));
  // A value that was picked from its field no longer shows that it is a secret.
  const hideLeaf = (leaf: Leaf): Leaf => {
    if (secrets.includes(leaf)) return standInFor(leaf);
    return typeof leaf === 'string' ? withoutFragments(leaf, secrets) : leaf;
  };
  const comparison = compared && (mapData(compared, hideLeaf) as Comparison);
  const message = hide(withoutFragments(messageOf(assertion, comparison), secrets)).replace(CLIPPED_WORD, '');
  const place = placeOf(assertion)?.label;
  return { message: clip(message.replace(/\s+/g, ' ').trim(), MESSAGE_LENGTH), ...defined({ comparison, place }) };
}

/** Such as `too many were sold (expected: 3, actual: 4)`. Each value takes at most `length` characters. */
export function wordsOf({ message, comparison }: Complaint, length: number): string {
  if (comparison === undefined) return message;
  const { actual, expected } = comparison;
  const show = (value: unknown, other: unknown): string =>
    value === undefined ? 'undefined' : showResult(value, [other], length);
  // Chai has no expected value for `include` and the like, but its message names one.
  const expectation = expected === undefined ? '' : `expected: ${show(expected, actual)}, `;
  return `${message} (${expectation}actual: ${show(actual, expected)})`;
}

/** Not every matcher tells the values that it has compared, and those of `assert(false)` say nothing. */
function comparisonOf(assertion: FailedAssertion): Comparison | undefined {
  const { actual, expected } = assertion.matcherResult ?? assertion;
  if (actual === undefined && expected === undefined) return undefined;
  if (isPlainAssert(assertion) && actual === false) return undefined;
  // The message has the pattern.
  const value = expected instanceof RegExp ? undefined : expected;
  return { actual: hideInData(asData(actual)), expected: hideInData(asData(value)) };
}

function messageOf(assertion: FailedAssertion, comparison: Comparison | undefined): string {
  const place = placeOf(assertion);
  // Node.js would quote the call from the wrong place, because the file that runs is not the one on disk.
  if (isPlainAssert(assertion)) return (place && callAt(place)) ?? 'the assertion failed';
  const whole = stripVTControlCharacters(assertion.message).replace(DIFF_LEGEND, '');
  // After its first paragraph, a message shows the values.
  const [summary = '', ...values] = whole.split('\n\n');
  const rest = comparison === undefined ? values.map((text) => text.replace(UNCHANGED_LINE, '')) : [];
  return [summary.replace(/(:| \/\/ .*|\. Input:)$/, ''), ...rest].join('\n');
}

/** Whether this is `assert(value)` without a message. */
function isPlainAssert({ generatedMessage, operator, expected }: FailedAssertion): boolean {
  return generatedMessage === true && operator === '==' && expected === true;
}

/** A rule may compare anything, such as a set, NaN or a regular expression. */
function asData(value: unknown, parents: readonly unknown[] = []): unknown {
  if (value === undefined || value === null || typeof value === 'string' || typeof value === 'boolean') return value;
  if (typeof value === 'number') return Number.isFinite(value) ? value : String(value);
  if (typeof value !== 'object' || value instanceof RegExp || value instanceof Date) return inspect(value);
  if (isNumber(value)) return value;
  if (parents.includes(value)) return '[circular]';
  const partOf = (part: unknown): unknown => asData(part, [...parents, value]);
  if (Array.isArray(value) || value instanceof Set) return [...(value as Iterable<unknown>)].map(partOf);
  const fields: readonly (readonly [unknown, unknown])[] = value instanceof Map ? [...value] : Object.entries(value);
  return Object.fromEntries(fields.map(([name, part]) => [String(name), partOf(part)]));
}

/** Hides these secrets, and every long part of one. */
function withoutFragments(text: string, secrets: readonly Leaf[]): string {
  const spans: Span[] = [];
  for (const secret of secrets.map(String)) {
    const length = Math.min(FRAGMENT_LENGTH, secret.length);
    for (let at = 0; at + length <= text.length; at++)
      if (secret.includes(text.slice(at, at + length))) spans.push([at, at + length]);
  }
  return replaceSpans(text, spans, () => HIDDEN);
}
