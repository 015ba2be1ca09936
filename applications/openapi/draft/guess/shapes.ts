/** Finds shapes such as `AAA-000`, from which the helper `shaped` makes values that fit a pattern. */
import { nowMs, until } from '../../../../src/time/deadline.js';
import type { Schema } from '../../document/types.js';

export const UUID_SHAPE = '00000000-0000-4000-8000-000000000000';
/** It fits into 31 bits, and is far above the ids that a database counts up. */
export const LARGE_NUMBER_SHAPE = '19' + '0'.repeat(8);
/** It has the form of a round's id, so a run still compares a field that has such a value. */
export const SHORT_ID_SHAPE = 'aa-aa-000000';
const USUAL_LENGTH = 12;
/** A shape needs at least this many values to give the rounds different names. */
const LEAST_VALUES = 1e6;
const VALUES_OF_CHARACTER: Readonly<Record<string, number>> = { a: 26, A: 26, 0: 10 };
const MAX_LENGTH = 100;
const PATTERN_TIMEOUT_MS = 50;
/** A class, an escape or a character, and how often it occurs. */
const ATOM = /(\[(?:\\.|[^\]\\])*\]|\\.|[^[\\])(?:\{(\d+)(,\d*)?\}|([*+?]))?/g;

/** Whether the text has a length and a form that the schema allows. */
export function fits(text: string, { minLength = 0, maxLength = Infinity, pattern }: Schema): boolean {
  if (text.length < minLength || text.length > maxLength) return false;
  return pattern === undefined || matches(pattern, text);
}

/** A pattern that this engine cannot read is left to the server. */
function matches(pattern: string, text: string): boolean {
  const deadline = { at: nowMs() + PATTERN_TIMEOUT_MS, graceMs: 0, limitMs: PATTERN_TIMEOUT_MS };
  try {
    const expression = new RegExp(pattern, pattern.includes('\\p{') ? 'u' : '');
    return until(deadline, () => expression.test(text)) === true;
  } catch {
    return true;
  }
}

/** The alternatives of a pattern such as `^(USD|EUR)$`. */
export function wordsInPattern({ pattern = '' }: Schema): readonly string[] {
  return /^\^?\(?(?:\?:)?([\w|-]+)\)?\$?$/.exec(pattern)?.[1]?.split('|') ?? [];
}

/** The shapes that may fit the schema, the likeliest first. */
export function shapesFor({ minLength = 0, maxLength = Infinity, pattern, examples }: Schema): readonly string[] {
  const length = Math.min(Math.max(USUAL_LENGTH, minLength), maxLength, MAX_LENGTH);
  const plain = ['a', 'A', '0'].map((kind) => kind.repeat(Math.max(1, length)));
  const ofExamples = examples.filter((example) => typeof example === 'string').map(shapeOfExample);
  const shapes = [...plain, ...(pattern === undefined ? [] : [shapeOfPattern(pattern)]), ...ofExamples.slice(0, 2)];
  return shapes.filter((shape) => /[aA0]/.test(shape) && shape.length <= MAX_LENGTH);
}

/** The shapes that have enough values to make a clash between two rounds unlikely. */
export function roomyShapesFor(schema: Schema): readonly string[] {
  return shapesFor(schema).filter((shape) => valuesOf(shape) >= LEAST_VALUES);
}

function valuesOf(shape: string): number {
  const counts = shape.match(/[aA0]/g)?.map((kind) => VALUES_OF_CHARACTER[kind] ?? 1) ?? [];
  return counts.reduce((product, count) => product * count, 1);
}

function shapeOfExample(example: string): string {
  return example.replace(/[a-z]/g, 'a').replace(/[A-Z]/g, 'A').replace(/\d/g, '0');
}

/** Follows the first alternative, and takes each group once. The caller checks the result. */
function shapeOfPattern(pattern: string): string {
  const sequence = pattern.slice(0, MAX_LENGTH * 2).replace(/\|[^()]*|\((\?:)?|\)[*+?]?|^\^|\$$/g, '');
  const atoms = [...sequence.matchAll(ATOM)].map(([, atom = '', least, , repeat]) => {
    const count = least === undefined ? { '*': 4, '+': 4, '?': 0, once: 1 }[repeat ?? 'once'] : Number(least);
    return shapeOfAtom(atom).repeat(Math.min(count ?? 1, MAX_LENGTH));
  });
  return atoms.join('');
}

function shapeOfAtom(atom: string): string {
  if (/^\[\^|^\.$|a-z|\\[wS]/.test(atom)) return 'a';
  if (atom.includes('A-Z')) return 'A';
  if (/0-9|\\d/.test(atom)) return '0';
  return atom.replace(/^\[?\\?/, '').charAt(0);
}
