/** Reads the parts of a parsed document. Real ones bend the rules, so a part of the wrong type counts as absent. */
import { isRecord } from '../../../src/history/is-record.js';

export type Raw = Readonly<Record<string, unknown>>;

export const EMPTY: Raw = {};

export function recordOf(value: unknown): Raw {
  return isRecord(value) ? value : EMPTY;
}

export function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

export function textOf(value: unknown): string | undefined {
  return typeof value === 'string' ? value : undefined;
}

export function textsOf(value: unknown): readonly string[] {
  return listOf(value).filter((item) => typeof item === 'string');
}

export function numberOf(value: unknown): number | undefined {
  return typeof value === 'number' && Number.isFinite(value) ? value : undefined;
}

const EXCERPT_LENGTH = 100;

/** Makes text from the document short and harmless enough for a message. */
export function excerptOf(text: string): string {
  const short = text.length > EXCERPT_LENGTH ? `${text.slice(0, EXCERPT_LENGTH)}…` : text;
  return short.replace(/[\p{C}\p{Zl}\p{Zp}]/gu, '?');
}

/** What is wrong with a whole document. The reader adds where it came from. */
export class BadDocument extends Error {
  constructor(
    message: string,
    readonly hint?: string,
  ) {
    super(message);
  }
}
