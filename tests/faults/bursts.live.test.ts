import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { EXIT } from '../../src/internal.js';
import type { StoredResults } from '../../runner/store/schema.js';
import { faultline, scratchFolder } from '../support/command.js';
import { repeatIfUnknown } from '../support/repeat.js';

const ADAPTER = join(import.meta.dirname, '../fixtures/hasty/adapter.mjs');
const KILLS = ['--nemesis', 'kill', '--schedule', 'blackout', '--seed', '1'];
const { folder } = scratchFolder();

const test = (...flags: string[]) => faultline('test', '--plugin', ADAPTER, ...KILLS, '--results', folder, ...flags);
const latestResults = () => JSON.parse(readFileSync(join(folder, 'latest/results.json'), 'utf8')) as StoredResults;

describe('a store that acknowledges too early only while it is busy', { timeout: 120_000 }, () => {
  it('loses writes when a kill meets a burst', async () => {
    // The first loss ends the run. The rest of the time is a margin for a starved machine.
    const { exitCode, stdout, stderr } = await test();
    expect(exitCode, stdout + stderr).toBe(EXIT.invalid);
    const sentences = latestResults().rounds?.list.map(({ text }) => text);
    expect(sentences).toContainEqual(expect.stringMatching(/began with a burst of [\d,]+ operations a second/));
  });

  it('has a twin that is valid under bursts', async () => {
    const { exitCode, stdout, stderr } = await repeatIfUnknown(4, (time) => test('-o', 'hasty=false', '--time', time));
    expect(exitCode, stdout + stderr).toBe(EXIT.valid);
    expect(stderr.replaceAll(/\s+/g, ' ')).toMatch(/bursts of [\d,]+ operations a second/);
    expect(latestResults().bursts?.count).toBeGreaterThan(0);
  });

  it('keeps its writes at the usual rate', { tags: 'long' }, async () => {
    const { exitCode, stdout, stderr } = await test('--rate', '200');
    expect(exitCode, stdout + stderr).toBe(EXIT.valid);
    expect(latestResults()).not.toHaveProperty('bursts');
  });
});
