import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../shared/temporary-folder.js';
import { readLogs } from './node-logs.js';
import type { RunFolder } from './run-folder.js';

const range = (from: number, count: number): readonly number[] => Array.from({ length: count }, (_, n) => from + n);

it('keeps the ends of a large log and the lines around a moment, and dates few of the others', async () => {
  using scratch = temporaryFolder('faultline-logs-');
  const total = 100_000;
  const text = range(0, total).map((n) => `${n} ${'ü'.repeat(30)}${n % 1000 === 0 ? '\n' : ''}`);
  mkdirSync(join(scratch.path, 'nodes/n1/log'), { recursive: true });
  writeFileSync(join(scratch.path, 'nodes/n1/log/program.log'), text.join('\n'));
  const folder = { dir: scratch.path, path: (name: string) => join(scratch.path, name), has: () => false };
  let dated = 0;
  const [log] = await readLogs(folder as unknown as RunFolder, (line) => {
    dated++;
    return line === '' ? undefined : Math.abs(Number.parseInt(line) - 49_999.5);
  });
  const kept = [...range(0, 2000), ...range(47_000, 6000), ...range(94_000, 6000)];
  expect(log?.lines).toEqual(kept.map((n) => text[n]?.trim()));
  expect(log?.omitted).toBe(total - kept.length);
  expect(dated).toBeLessThan(total / 5);
});
