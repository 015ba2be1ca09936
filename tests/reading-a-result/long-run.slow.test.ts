// @module-tag own-process
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, describe, expect, it, vi } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { repeatRun } from '../../bench/repeat-run.js';
import { History } from '../../src/history/history.js';
import { BIN, faultline, run, scratchFolder } from '../support/command.js';

const { folder } = scratchFolder();
const SIMULATED = ['--cluster', 'sim', '--nemesis', 'partition,kill', '--time', '8s', '--seed', '1'];
const SHARDED = ['--plugin', join(import.meta.dirname, '../fixtures/sharded/adapter.mjs'), '--system', 'sharded'];

afterEach(() => void vi.restoreAllMocks());

describe('a stored run', () => {
  it.each([
    ['register', []],
    ['list-append', SHARDED],
  ])('of %s is judged and reported without an object for each event', async (workload, system) => {
    const results = join(folder, workload);
    await faultline('test', ...system, ...SIMULATED, '--workload', workload, '--results', results);
    const ops = vi.spyOn(History.prototype, 'ops', 'get');

    for (const isViolated of [false, true]) {
      const long = join(folder, `${workload}-${isViolated}`);
      const { operations } = await repeatRun(join(results, 'latest'), long, { operations: 3000, isViolated });
      const { code, out } = await run(['check', long, '--json']);
      const { events } = JSON.parse(out) as StoredResults;
      expect(code).toBe(isViolated ? 1 : 0);
      expect(events).toBeGreaterThan(2 * operations);
      expect(existsSync(join(long, 'report.html'))).toBe(true);
      // An excerpt, such as the operations on one key, may be made of objects.
      const largest = Math.max(0, ...ops.mock.results.map(({ value }) => (value as unknown[]).length));
      expect(largest).toBeLessThan(events / 2);
    }
  });
});

describe('a run that does not fit in the heap', () => {
  it('is warned of, and ends its load with a verdict', async () => {
    const results = join(folder, 'short-of-heap');
    const argv = ['test', '--cluster', 'sim', '--time', '8h', '--seed', '1', '--results', results];
    const heap = ['--max-old-space-size=64', '--max-semi-space-size=64'];
    const { exitCode, stderr } = await execa(process.execPath, [...heap, BIN, ...argv], {
      reject: false,
    });
    const said = stderr.replaceAll(/\s+/g, ' ');
    expect(said).toContain("but Node's heap will run short after about");
    expect(said).toMatch(/Node's heap ran short, so the load ended after .* of 8 h/);
    expect(exitCode).toBe(0);
    expect(JSON.parse(readFileSync(join(results, 'latest/results.json'), 'utf8'))).toMatchObject({ shortage: 'heap' });
    expect(statSync(join(results, 'latest/report.html')).size).toBeGreaterThan(0);
  });
});
