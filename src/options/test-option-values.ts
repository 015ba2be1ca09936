/** The values of `faultline test` that have a syntax of their own. */
import { list, usageError } from './option-spec.js';

/** `10`, or `2n` for twice the number of nodes. */
export interface Concurrency {
  readonly count: number;
  readonly perNode: boolean;
}

export function concurrency(value: string, source: string): Concurrency {
  const match = /^(\d+)(n?)$/.exec(value.trim());
  const count = Number(match?.[1] ?? 0);
  if (match === null || count < 1 || count > 10_000) {
    throw usageError(
      `${source}: "${value}" is not a number of clients`,
      'Use a number such as 10, or 2n for two clients per node.',
    );
  }
  return { count, perNode: match[2] === 'n' };
}

/** Parses `key=value` pairs. A value that is not valid JSON is taken as a string. */
export function keyValues(value: string, source: string): Readonly<Record<string, unknown>> {
  return Object.fromEntries(
    list(value).map((pair) => {
      const at = pair.indexOf('=');
      if (at < 1) throw usageError(`${source}: "${pair}" is not key=value`);
      return [pair.slice(0, at), jsonOrText(pair.slice(at + 1))];
    }),
  );
}

function jsonOrText(value: string): unknown {
  try {
    return JSON.parse(value);
  } catch {
    return value;
  }
}

export function keyValueText([key, value]: readonly [string, unknown]): string {
  return `${key}=${typeof value === 'string' ? value : JSON.stringify(value)}`;
}

/** Validates the name of a subfolder of the results folder. Throws a usage error if it is invalid. */
export function folderName(value: string, source: string): string {
  if (!/^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/.test(value)) {
    throw usageError(
      `${source}: "${value}" is not a folder name`,
      'Use letters, digits, dots, dashes and underscores.',
    );
  }
  return value;
}

/** `2/5`: the second of five parts. */
export interface Shard {
  /** Starts at 1. */
  readonly part: number;
  readonly of: number;
}

/** The size of AWS Batch's largest array. */
export const MAX_SHARDS = 10_000;

/** `2/5` has both numbers, `auto/5` only the second, and `auto` neither. */
export type ShardRequest = Partial<Shard>;

export function shardRequest(value: string, source: string): ShardRequest {
  const text = value.trim().toLowerCase();
  if (text === 'auto') return {};
  const match = /^(auto|\d+)\/(\d+)$/.exec(text);
  const isAuto = match?.[1] === 'auto';
  const part = isAuto ? 1 : Number(match?.[1]);
  const of = Number(match?.[2]);
  if (match === null || part < 1 || part > of || of > MAX_SHARDS)
    throw usageError(
      `${source}: "${value}" is not a valid shard`,
      "Use 2/5 for the second of five shards. The first is 1/5. With auto or auto/5, the job's variables say which.",
    );
  return isAuto ? { of } : { part, of };
}

/** Undefined for `auto`, which `test` and `plan` replace with the job's shard before they read their options. */
export function shard(value: string, source: string): Shard | undefined {
  const { part, of } = shardRequest(value, source);
  return part === undefined || of === undefined ? undefined : { part, of };
}

/** Parses the value of --part. */
export function part(value: string, source: string): Shard {
  const match = /^(\d+)\/(\d+)$/.exec(value.trim());
  const number = Number(match?.[1]);
  const of = Number(match?.[2]);
  if (match === null || number < 1 || number > of || of > MAX_SHARDS)
    throw usageError(
      `${source}: "${value}" is not a valid part`,
      'Use 2/3 for the second of three parts. The first is 1/3.',
    );
  return { part: number, of };
}

/** Parses the values of --known, one on each line. */
export function findingNames(text: string, source: string): readonly string[] {
  const names = text
    .split('\n')
    .map((name) => name.trim())
    .filter((name) => name !== '');
  const wordless = names.find((name) => !/\p{L}/u.test(name));
  if (wordless === undefined) return names;
  throw usageError(
    `${source} must name a finding, not "${wordless}"`,
    "Use a name such as stale-read, or some words of a crash's log line.",
  );
}
