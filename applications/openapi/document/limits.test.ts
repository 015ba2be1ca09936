import { describe, expect, it } from 'vitest';
import { MAX_OPERATIONS, MAX_YAML_BYTES } from './limits.js';
import { BadDocument } from './raw.js';
import { readDocument } from './read.js';

const HEAD = 'openapi: 3.0.0\npaths: { /notes: { get: {} } }\n';

const times = <T>(length: number, make: (i: number) => T): T[] => Array.from({ length }, (_, i) => make(i));
const named = (length: number, prefix: string, make: (i: number) => unknown) =>
  Object.fromEntries(times(length, (i) => [prefix + i, make(i)]));
const withParts = (parts: object): string =>
  JSON.stringify({ openapi: '3.0.0', paths: { '/notes': { get: {} } }, ...parts });
const doubling = (use: (previous: string) => string): string =>
  `${HEAD}a0: &a0 { x: 1 }\n${times(40, (i) => `a${i + 1}: &a${i + 1} ${use(`*a${i}`)}\n`).join('')}`;

describe('a document is refused', () => {
  it.each<[string, string, string | RegExp]>([
    ['if it is empty', ' \n', 'it is empty'],
    ['if it is a page', '<!DOCTYPE html><p>Docs', 'this is a web page'],
    ['if it is other data', '{"name": "shop"}', 'not an OpenAPI document'],
    ['if it is prose', 'Not found', 'not an OpenAPI document'],
    ['if it is of Swagger 1', '{"swaggerVersion": "1.2"}', 'its version 1.2 is unknown'],
    ['without operations', 'openapi: 3.1.0\nwebhooks: {}', 'it describes no operations'],
    ['with the line where its JSON ends', '{"openapi": "3.0.0",\n"paths": {', 'line 2 is not JSON'],
    ['for a comment before its JSON', '// Shop\n{\n"openapi": "3.0.0"\n}', 'line 1 is not JSON'],
    ['with the line of a mistake in YAML', `${HEAD}info:\n\ttitle: Shop`, 'line 4 is not YAML'],
    ['if it is several', `${HEAD}---\n${HEAD}`, 'several YAML documents'],
    ['for a reference to itself', withParts({ a: { $ref: '#/a' } }), 'the reference #/a is circular'],
    ['for a loop of references', withParts({ a: { $ref: '#/b' }, b: { $ref: '#/a' } }), 'is circular'],
    ['for a long chain', withParts(named(200, 'r', (i) => ({ $ref: `#/r${i + 1}` }))), 'more than 100 references'],
    ['for an alias in its own anchor', `${HEAD}a: &a { b: *a }`, 'the alias *a in line 3 is circular'],
    ['for an alias without an anchor', `${HEAD}a: *b`, 'the alias *b in line 3 has no anchor'],
    ['for aliases that double', doubling((a) => `[${a}, ${a}]`), 'once its aliases are expanded'],
    ['for merge keys that double', doubling((a) => `{ <<: [${a}, ${a}] }`), 'once its aliases are expanded'],
    ['for deep JSON', '['.repeat(100_000), 'more than 200 levels'],
    ['for deep YAML', `a: ${'['.repeat(100_000)}`, 'more than 200 levels'],
    [
      'for aliases that nest',
      `${HEAD}a: &a 1\n${times(300, (i) => `b${i}: &c [*a]\nc${i}: &a [*c]\n`).join('')}`,
      'levels',
    ],
    ['for very many values', `[${'0,'.repeat(3_000_000)}0]`, 'more than 2,000,000 values'],
    ['for huge YAML', `${HEAD}# ${'x'.repeat(MAX_YAML_BYTES)}`, 'the limit of 4 MiB for YAML'],
    [
      'for very many operations',
      withParts({ paths: named(MAX_OPERATIONS + 1, '/p', () => ({ get: {} })) }),
      'more than 10,000 operations',
    ],
    [
      'for references that multiply a large part',
      withParts({
        item: { get: { tags: times(10_000, String) } },
        paths: named(300, '/p', () => ({ $ref: '#/item' })),
      }),
      'once its references are followed',
    ],
  ])('%s', (_, text, message) => {
    expect(() => readDocument(text)).toThrow(BadDocument);
    expect(() => readDocument(text)).toThrow(message);
  });

  it('at the first of a flood of mistakes', { timeout: 5000 }, () => {
    expect(() => readDocument(`a: "${'\\q'.repeat(2_000_000)}"`)).toThrow('line 1 is not YAML');
  });
});

it('reads YAML that uses an anchor often, and merges maps', () => {
  const paths = times(500, (i) => `  /p${i}: { get: { <<: *usual, summary: Own } }\n`).join('');
  const { operations } = readDocument(
    `openapi: 3.0.0\nx: &usual { summary: Usual, tags: [2024-01-01] }\npaths:\n${paths}`,
  );
  expect(operations).toHaveLength(500);
  expect(operations.at(-1)).toMatchObject({ summary: 'Own', tags: ['2024-01-01'] });
});
