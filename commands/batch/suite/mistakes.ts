import type { z } from 'zod';
import { FaultlineError } from '../../../src/errors.js';
import { SUITE_OPTION_KEYS, suiteSchema, type Suite } from '../../../src/options/suite-schema.js';
import { TEST_OPTION_ROWS } from '../../../src/options/test-options.js';
import { guess } from '../../../runner/shared/suggest.js';
import { clip, showCount } from '../../../runner/shared/text.js';
import type { SuiteSource } from './read-file.js';

/** A mistake in a suite file. The message includes its location, and the hint says how to fix it. */
export interface Mistake {
  readonly message: string;
  readonly hint?: string | undefined;
}

const MAX_MISTAKES = 50;
export const MAX_COMBINATIONS = 10_000;
export const MAX_EXCLUSIONS = 1000;
export const MAX_RUNS = 100_000;

/** Validates the structure of a suite. Throws a FaultlineError (usage) that lists all mistakes. */
export function parseSuite(source: SuiteSource): Suite {
  const parsed = suiteSchema.safeParse(source.value);
  if (!parsed.success)
    throw mistaken(
      source.file,
      parsed.error.issues.slice(0, MAX_MISTAKES + 1).flatMap((issue) => mistakesOf(issue, source)),
    );
  // Return the original value to keep the file's key order. The schema changes nothing else.
  const suite = source.value as Suite;
  refuseExcess(source, suite);
  return suite;
}

/** Counts what the suite expands to, before any of it is built. */
function refuseExcess(source: SuiteSource, { entries }: Suite): void {
  let combinations = 0;
  let starts = 0;
  for (const [i, { matrix = {}, exclude = [], seeds = 1 }] of entries.entries()) {
    const count = Object.values(matrix).reduce((product, values) => product * (values?.length ?? 1), 1);
    combinations += count;
    starts += count * (typeof seeds === 'number' ? Math.max(0, seeds) : seeds.length);
    const at = (): string => place(source, ['entries', i]);
    if (combinations > MAX_COMBINATIONS) throw excess(at(), MAX_COMBINATIONS, 'entries and combinations of a matrix');
    if (exclude.length > MAX_EXCLUSIONS) throw excess(at(), MAX_EXCLUSIONS, 'items in one exclude');
    limitRuns(starts, at);
  }
}

/** Throws a usage error if the runs up to the entry `at` are too many to plan. */
export function limitRuns(runs: number, at: () => string): void {
  if (runs > MAX_RUNS) throw excess(at(), MAX_RUNS, 'runs');
}

function excess(at: string, limit: number, what: string): FaultlineError {
  return new FaultlineError('bad-suite', `${at}: the suite exceeds the limit of ${showCount(limit)} ${what}`, {
    kind: 'usage',
    hint: 'Use fewer values or seeds, or split the suite. In simulation, runs: 100000 is one search and counts once.',
  });
}

/**
 * One error for all mistakes of a file, in line order. A mistake that several entries share is listed once.
 */
export function mistaken(file: string, mistakes: readonly Mistake[]): FaultlineError {
  const line = ({ message }: Mistake): number => Number(/^:(\d+):/.exec(message.slice(file.length))?.[1] ?? 0);
  const distinct = [...new Map(mistakes.map((mistake) => [mistake.message, mistake])).values()].sort(
    (a, b) => line(a) - line(b),
  );
  const [only] = distinct;
  if (only !== undefined && distinct.length === 1)
    return new FaultlineError('bad-suite', only.message, { kind: 'usage', hint: only.hint });
  // A suggested name makes the list of all names unnecessary.
  const lines = distinct
    .slice(0, MAX_MISTAKES)
    .flatMap(({ message, hint }) => [
      `  ${message}`,
      ...(hint === undefined || message.includes('Did you mean') ? [] : [`   ${hint}`]),
    ]);
  const count = distinct.length > MAX_MISTAKES ? `more than ${MAX_MISTAKES}` : distinct.length;
  const message = `${count} mistakes in ${file}; nothing was run\n${lines.join('\n')}`;
  return new FaultlineError('bad-suite', message, { kind: 'usage' });
}

/** `nightly.suite.yaml:7: entry "registers": time` */
export function place(source: SuiteSource, path: readonly PropertyKey[]): string {
  const line = source.line(path);
  const [first, number, ...rest] = path;
  const name = first === 'entries' && typeof number === 'number' ? nameOf(source.value, number) : undefined;
  const where = name === undefined ? path : rest;
  return [
    `${source.file}${line === undefined ? '' : `:${line}`}`,
    ...(name === undefined ? [] : [name]),
    ...(where.length === 0 ? [] : [clip(where.map(String).join('.'), 100)]),
  ].join(': ');
}

function nameOf(value: unknown, number: number): string {
  const name = valueAt(value, ['entries', number, 'name']);
  return typeof name === 'string' && name !== '' ? `entry "${clip(name, 100)}"` : `entry ${number + 1}`;
}

function mistakesOf(issue: z.core.$ZodIssue, source: SuiteSource): readonly Mistake[] {
  const { path } = issue;
  if (issue.code === 'unrecognized_keys')
    return issue.keys.slice(0, MAX_MISTAKES + 1).map((key) => unknownKey(source, path, key));
  const found = valueAt(source.value, path);
  const isMisread = issue.message === 'a string' && ['number', 'boolean'].includes(typeof found);
  const hint = isMisread ? 'Put the value in quotes, so that it is read as text.' : undefined;
  return [{ message: `${place(source, path)} is ${stateOf(found)}, but must be ${issue.message}`, hint }];
}

function stateOf(value: unknown): string {
  if (value === undefined) return 'missing';
  return value === null ? 'empty' : shown(value);
}

/** Stops early, because aliases can make a value huge, and a module can make it circular. */
function shown(value: unknown): string {
  let room = 60;
  const part = (_: string, item: unknown): unknown => (room-- < 0 ? undefined : item);
  try {
    return clip(typeof value === 'number' ? String(value) : JSON.stringify(value, part), 60);
  } catch {
    return `of type ${typeof value}`;
  }
}

function unknownKey(source: SuiteSource, around: readonly PropertyKey[], key: string): Mistake {
  const at = place(source, [...around, key]);
  if (key === 'plugin' || (around.length === 0 && SUITE_OPTION_KEYS.some((name) => name === key)))
    return { message: `${at}: this option belongs under defaults, or directly in an entry` };
  const ofCommand = TEST_OPTION_ROWS.find(([name]) => name === key)?.[1];
  if (ofCommand !== undefined && ofCommand.suiteType === undefined)
    return {
      message: `${at}: this is an option of the command, not of a run`,
      hint: `Pass it to faultline test: ${ofCommand.flag}`,
    };
  const known = knownAt(around);
  const suggestion = guess(key, known);
  const message = `${at}: there is no such key.${suggestion}`;
  return suggestion === '' ? { message, hint: `Valid keys: ${known.join(', ')}.` } : { message };
}

/** The keys allowed in the object at a path. */
function knownAt(path: readonly PropertyKey[]): readonly string[] {
  if (path.length === 0) return Object.keys(suiteSchema.shape).filter((key) => key !== '$schema');
  if (path[0] === 'defaults') return ['plugin', ...SUITE_OPTION_KEYS];
  return path[0] === 'entries' && path.length === 2
    ? Object.keys(suiteSchema.shape.entries.element.shape).sort(optionsLast)
    : SUITE_OPTION_KEYS;
}

/** Sorts keys that are specific to entries before the options. */
function optionsLast(a: string, b: string): number {
  const isOption = (key: string): number => (['plugin', ...SUITE_OPTION_KEYS].includes(key) ? 1 : 0);
  return isOption(a) - isOption(b);
}

function valueAt(value: unknown, path: readonly PropertyKey[]): unknown {
  return path.reduce<unknown>(
    (at, step) => (typeof at === 'object' && at !== null ? (at as Record<PropertyKey, unknown>)[step] : undefined),
    value,
  );
}
