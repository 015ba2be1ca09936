import { deflateSync } from 'node:zlib';
import { describe, expect, it, onTestFinished } from 'vitest';
import { within, type Node } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { readExports } from './exports.js';
import { systemOf } from './system.js';
import { ValueSizes } from './value-sizes.js';
import { numberInText, textFor } from './value-text.js';

type Step = readonly [f: string, key: string, value: unknown];

const MEGABYTE = 1_000_000;

const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);

function lengthsOf(valueBytes: number, count: number, first = 1, seed = 1): readonly number[] {
  const sizes = new ValueSizes(valueBytes, 'register', seed);
  const textOf = (value: number) => sizes.withTexts({ f: 'write', key: 'k0', value }).value as string;
  return Array.from({ length: count }, (_, index) => textOf(first + index).length);
}

describe('the text of a number', () => {
  it.each([7, -101, 2 ** 31 - 1])('gives back %i', (number) => {
    const text = textFor(number, 5000);
    expect(text).toMatch(/^[\w-]{5000}$/);
    expect([numberInText('read', text), numberInText('read', JSON.stringify(text))]).toEqual([number, number]);
  });

  it('does not compress to nothing', () => {
    expect(deflateSync(textFor(7, 100_000)).length).toBeGreaterThan(70_000);
  });

  const text = textFor(7, 5000);

  it.each([
    [text.slice(0, 4096), 'the value 7 with 4,096 instead of 5,000 bytes'],
    [text.slice(0, 4096).padEnd(5000, '\0'), 'the value 7 with a wrong byte at offset 4,096 of 5,000'],
    [text.slice(0, 4096) + textFor(8, 5000).slice(4096), 'the value 7 with a wrong byte at offset 4,09'],
    [text.replace('7', '6'), 'the value 6 with a wrong byte'],
    ['7', 'read returned "7" instead of a value that was written'],
    ['x'.repeat(5000), `read returned "${'x'.repeat(20)}"... instead of`],
  ])('shows damage %#', (returned, message) => {
    expect(() => numberInText('read', returned)).toThrow(message);
  });
});

describe('the sizes of values', () => {
  it('are mostly small, but reach every magnitude and the edges of a page', () => {
    const lengths = lengthsOf(MEGABYTE, 20_000);
    expect(lengths.filter((length) => length < 20).length).toBeGreaterThan(10_000);
    const magnitudes = new Set(lengths.map((length) => Math.ceil(Math.log2(length))));
    for (let magnitude = 6; magnitude <= 20; magnitude++) expect(magnitudes).toContain(magnitude);
    expect(lengths).toEqual(expect.arrayContaining([4095, 4096, 4097]));
  });

  it.each([100, 4096, 70_000])('stay within a limit of %i, and reach it', (limit) => {
    expect(Math.max(...lengthsOf(limit, 20_000))).toBe(limit);
  });

  it('add up to little, even without a real limit, but never stay small for good', () => {
    // About half of the operations write.
    expect(sum(lengthsOf(2 ** 30, 200_000)) / 2).toBeLessThan(130 * MEGABYTE);
    expect(Math.max(...lengthsOf(MEGABYTE, 10_000, 50_000_000))).toBeGreaterThan(4096);
  });

  it('reach the size that the name of a shaped key states, and no more', () => {
    const sizes = new ValueSizes(MEGABYTE, 'register', 1);
    const lengths = Array.from({ length: 100 }, (_, i) => {
      return String(sizes.withTexts({ f: 'write', key: 'f1v2000k07', value: 1_000_000_000 + i }).value).length;
    });
    expect(lengths.filter((length) => length > 1000).length).toBeGreaterThan(5);
    expect(Math.max(...lengths)).toBeLessThanOrEqual(2000);
  });

  it('follow from the seed', () => {
    expect(lengthsOf(MEGABYTE, 500)).toEqual(lengthsOf(MEGABYTE, 500));
    expect(lengthsOf(MEGABYTE, 500, 1, 2)).not.toEqual(lengthsOf(MEGABYTE, 500));
  });

  it('leave room for the longest list', () => {
    const sizes = new ValueSizes(MEGABYTE, 'list-append', 1);
    const lengths = Array.from({ length: 2000 }, (_, group) => {
      const { value } = sizes.withTexts({ f: 'txn', key: `k${group}`, value: [['append', 'a', 5]] });
      return String((value as Step[])[0]?.[2]).length;
    });
    expect(Math.max(...lengths)).toBeGreaterThan(1000);
    expect(120 * Math.max(...lengths)).toBeLessThan(MEGABYTE);
  });
});

/** A run on a store in memory, which keeps what `stored` makes of a value. */
function runOf(workload: string, settings: object, stored: (value: unknown) => unknown = (value) => value) {
  const data = new Map<string, unknown>();
  const append = (key: string, value: unknown) => data.set(key, [data.get(key) ?? [], stored(value)].flat());
  const exports = {
    connect: ({ host }: { readonly host: string }) => ({ host }),
    read: (_db: unknown, key: string) => data.get(key),
    write: (_db: unknown, key: string, value: unknown) => void data.set(key, stored(value)),
    cas: (_db: unknown, key: string, from: unknown, to: unknown) =>
      data.get(key) === from && data.set(key, stored(to)).has(key),
    txn: (_db: unknown, steps: readonly Step[]) =>
      steps.map(([f, key, value]) => (f === 'r' ? JSON.stringify(data.get(key)) : append(key, value))),
  };
  const system = systemOf(readExports('value-sizes.test.ts', { ...exports, ...settings }));
  const node = { name: 'n1', endpoint: () => ({ host: 'n1', port: 1 }) } as unknown as Node;
  const parts = { cluster: { nodes: [node] }, system: { ports: ['client'], recoveryMs: 20 }, workload };
  const run = testRun({
    id: 'run1',
    seed: 1,
    ...parts,
  });
  onTestFinished(() => system.client.teardown?.(run));
  const call = async (f: string, value: unknown = null) => {
    await using client = await system.client.open({ process: 0, thread: 0, node }, run, within(60_000));
    return await client.invoke({ f, key: 'k0', value }, within(60_000));
  };
  return { data, call, setup: async () => system.client.setup?.(run, within(60_000)) };
}

describe('a client file', () => {
  it('gets numbers without valueBytes', async () => {
    const { data, setup } = runOf('register', {});
    await setup();
    expect(new Set([...data.values()].map((value) => typeof value))).toEqual(new Set(['number']));
  });

  it('gets text with it, while the history has numbers', async () => {
    const { data, call, setup } = runOf('register', { valueBytes: 5000 });
    await setup();
    expect([...data.values()].map((value) => String(value).length)).toContain(5000);
    expect(await call('write', 300)).toEqual({ type: 'ok', value: 300 });
    expect(await call('cas', [300, 301])).toEqual({ type: 'ok', value: [300, 301] });
    expect(await call('read')).toEqual({ type: 'ok', value: 301 });
    expect(data.get('run1-k0')).toMatch(/^301_/);
  });

  it('gets text in its lists too', async () => {
    const { data, call, setup } = runOf('list-append', { valueBytes: 5000 });
    await setup();
    await call('txn', [['append', 'a', 5]]);
    expect(await call('txn', [['r', 'a', null]])).toEqual({ type: 'ok', value: [['r', 'a', [5]]] });
    expect(data.get('run1-k0-a')).toEqual([expect.stringMatching(/^5_/)]);
  });

  it('records a damaged value after the trial, even without trustClient', async () => {
    const { data, call, setup } = runOf('register', { valueBytes: 5000 });
    await setup();
    data.set('run1-k0', textFor(7, 200).slice(0, 100));
    expect(await call('read')).toMatchObject({ type: 'info', error: { code: 'damaged-value' } });
  });

  it.each(['register', 'list-append'])('fails the trial of %s if values are cut off', async (workload) => {
    const { setup } = runOf(workload, { valueBytes: 5000 }, (value) => String(value).slice(0, 255));
    await expect(setup()).rejects.toMatchObject({
      exitCode: 254,
      message: expect.stringContaining('with 255 instead of') as unknown,
      hint: expect.stringContaining('lower valueBytes') as unknown,
    });
  });

  it('fails the trial if the largest value is refused', async () => {
    const refusing = (value: unknown) => {
      if (String(value).length > 4096) throw new Error('too large');
      return value;
    };
    await expect(runOf('register', { valueBytes: 5000 }, refusing).setup()).rejects.toMatchObject({
      exitCode: 254,
      message: expect.stringContaining('with values of 5,000 bytes, write failed at n1: too large') as unknown,
      hint: expect.stringContaining('Lower valueBytes') as unknown,
    });
  });
});
