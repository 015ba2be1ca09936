import { expect, test } from 'vitest';
import { z } from 'zod';
import { operationSchema, walRecordsSchema } from './wire.js';

test('the schema of the log can be compiled', () => {
  expect(() => z.compile(walRecordsSchema, { strict: true })).not.toThrow();
});

test.each([[1], ['a'], [null], [[1, { a: [false] }]], [undefined], [Infinity], [[NaN]], [new Map()]])(
  'a written value must be JSON: %o',
  (value) => {
    const { data } = z.json().safeParse(value);
    for (const schema of [operationSchema, z.compile(operationSchema)])
      expect(schema.safeParse({ f: 'write', key: 'k', value }).data).toEqual(
        data === undefined ? undefined : { f: 'write', key: 'k', value: data },
      );
  },
);
