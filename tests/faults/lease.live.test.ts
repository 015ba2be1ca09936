// @module-tag waiting
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { imageVariables } from '../../clusters/docker/testing/stand-in.js';
import { standIn as node } from '../../clusters/docker/testing/stand-ins/node.js';
import type { StoredResults } from '../../runner/store/schema.js';
import { roundEndNote } from '../../src/history/notes.js';
import type { Op } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';

const obstacle = await composeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const { folder } = scratchFolder();
const DEPOSE = 'test --compose compose.yaml --client client.mjs --workload register --schedule depose';

async function test(bug: string, ...flags: string[]) {
  const results = join(folder, bug || 'twin');
  const { all } = await execa(process.execPath, [BIN, ...DEPOSE.split(' '), '--results', results, ...flags], {
    cwd: join(import.meta.dirname, '../fixtures/raft'),
    env: { ...(await imageVariables(node)), RAFT_BUG: bug },
    reject: false,
    all: true,
  });
  const read = (name: string): string => readFileSync(join(results, 'latest', name), 'utf8');
  const { verdict, kind } = JSON.parse(read('results.json')) as StoredResults;
  const lines = read('history.ndjson').trim().split('\n');
  return { verdict, kind, all, history: lines.map((line) => JSON.parse(line) as Op) };
}

/** Whether the skew of some round was in force before the system had reacted to the cut. */
const hasTimelySkew = (history: readonly Op[]): boolean =>
  history.some((op) => roundEndNote(op)?.reached?.includes('overlap'));

describe.skipIf(obstacle !== undefined)(`a read lease in containers${skipped}`, { timeout: 400_000 }, () => {
  it('yields a stale read if it runs on the wall clock', { tags: 'long' }, async () => {
    const { history: _history, ...ran } = await test('wall-clock-lease', '--fail-fast', '--time', '120s');
    expect(ran, ran.all).toMatchObject({ verdict: 'invalid', kind: 'safety' });
  });

  it('is safe on the monotonic clock', { tags: 'long' }, async () => {
    const { history, ...ran } = await test('', '--time', '40s');
    expect(['valid', 'unknown'], ran.all).toContain(ran.verdict);
    expect(hasTimelySkew(history), ran.all).toBe(true);
  });
});
