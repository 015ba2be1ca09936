/** The options of `init app --openapi`. Every use of `init` loads this file, so it imports none of the others. */
import { flag, longFlag, optionKey, usageError } from '../../src/options/option-spec.js';

export const OPENAPI_OPTIONS = {
  openapi: {
    flag: '--openapi <file|url>',
    help: 'for init app: draft the tests from this OpenAPI document, which may also be a path on the server',
    parse: filled,
  },
  header: {
    flag: '--header <line>',
    help: 'with --openapi: send this header, such as "Authorization: Bearer $TOKEN"; repeatable',
    repeatable: true,
    // No argument can contain it.
    separator: '\0',
    parse: (lines: string) => lines.split('\0'),
  },
  login: {
    flag: '--login <file>',
    help: 'with --openapi: a module that exports login, or other settings of a test file, such as prepare',
    parse: filled,
  },
  without: {
    flag: '--without <operation>',
    help: 'with --openapi: never send this operation, such as "POST /orders/{id}/pay"; repeatable',
    repeatable: true,
    separator: '\0',
    parse: (names: string, source: string) => filled(names, source).split('\0'),
  },
  yesHarmIt: {
    flag: '--yes-harm-it',
    help: 'with --openapi: let the draft call every operation on the server of --at, or in a copy with internet',
    parse: flag,
  },
} as const;

function filled(value: string, source: string): string {
  if (value.trim() === '') throw usageError(`${source} is empty`, 'Give it a value, or remove it.');
  return value;
}

export function refuseOpenApiFlags(flags: Readonly<Record<string, unknown>>): void {
  const stray = Object.values(OPENAPI_OPTIONS).find((spec) => flags[optionKey(spec)] !== undefined);
  if (stray === undefined) return;
  throw usageError(
    `${longFlag(stray)} is only for drafting tests from an OpenAPI document`,
    'Write it like this: faultline init app --openapi openapi.json --at http://localhost:3000',
  );
}
