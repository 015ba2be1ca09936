import { describe, expect, expectTypeOf, it } from 'vitest';
import { z } from 'zod';
import { defineSystem } from './define-system.js';
import type { BugInfo } from './system.js';
import { schemaOf } from './system-options.js';

const BASE = { name: 'mydb', workloads: ['register'], client: { connect: () => 0, operations: { read: () => null } } };

describe('an option that lists its allowed values', () => {
  const parse = (values: unknown, x: unknown): unknown => schemaOf('mydb', { x: values }).parse({ x });

  it('defaults to the first, and has the type of a single value', () => {
    const { options } = defineSystem({
      ...BASE,
      options: { reads: ['quorum', 'sync'], fsync: true, shards: 4, label: 'a' },
      start: (_, { systemOptions }) => {
        expectTypeOf(systemOptions.reads).toExtend<string>();
        expectTypeOf(systemOptions.fsync).toEqualTypeOf<boolean>();
        expectTypeOf(systemOptions.shards).toEqualTypeOf<number>();
        expectTypeOf(systemOptions.label).toEqualTypeOf<string>();
      },
    });
    expect(options.parse({})).toEqual({ reads: 'quorum', fsync: true, shards: 4, label: 'a' });
  });

  it.each([
    [['quorum', 'sync'], 'sync', 'sync'],
    [[1, 3, 'all'], 3, 3],
    [['all', '1'], 1, '1'],
    [['auto', 'true'], true, 'true'],
    [['3.9', '3.10'], 3.1, '3.10'],
    [['3.1', '3.10'], '3.10', '3.10'],
  ])('%j accepts %j as %j', (values, input, x) => expect(parse(values, input)).toEqual({ x }));

  it.each([['snyc'], [0], [null], [['sync']]])('refuses %j', (input) => {
    expect(() => parse(['', 'sync'], input)).toThrow('invalid_value');
  });

  it('refuses an ambiguous number', () => {
    expect(() => parse(['3.1', '3.10'], 3.1)).toThrow('could mean 3.1 or 3.10');
  });

  it('must list at least one value, and only scalars', () => {
    expect(() => parse([], 1)).toThrow('system "mydb": the option x has an empty list');
    expect(() => parse(['a', {}], 1)).toThrow('system "mydb": the option x lists a value that is not');
  });
});

it('an array default in a zod schema stays an array', () => {
  const { options } = defineSystem({
    ...BASE,
    options: z.strictObject({ flags: z.array(z.string()).default(['a', 'b']) }),
    start: (_, run) => void expectTypeOf(run.systemOptions.flags).toEqualTypeOf<string[]>(),
  });
  expect(options.parse({})).toEqual({ flags: ['a', 'b'] });
});

it('an adapter that declares bugs receives those of --bug as an option', () => {
  const bugs: BugInfo[] = [
    { name: 'stale', meaning: '', part: '', faults: [], workloads: [], symptom: '', kind: 'safety' },
  ];
  const { options } = defineSystem({ ...BASE, bugs, start: () => undefined });
  expect([options.parse({}), options.parse({ bugs: ['stale'] })]).toEqual([{ bugs: [] }, { bugs: ['stale'] }]);
});
