import { readFileSync } from 'node:fs';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { lines, scratchFolder } from '../support/command.js';
import { startingOrder } from '../support/file-order.js';
import { ROOT } from '../support/source-files.js';

const { file } = scratchFolder();

/** Names that begin with a capital letter are heavy. */
function orderOf(times: Record<string, number | undefined>): string {
  const files = Object.entries(times).map(([name, seconds]) => ({ name, seconds, isHeavy: /^[A-Z]/.test(name) }));
  return startingOrder(files)
    .map(({ name }) => name)
    .join(' ');
}

describe('the order of test files', () => {
  it('has the unknown ones first, as they came, and then the longest', () => {
    expect(orderOf({ a: 5, b: undefined, c: 300, d: undefined, e: 40 })).toBe('b d c e a');
  });

  it('starts a heavy file only after the previous one should have ended', () => {
    expect(orderOf({ A: 100, B: 90, c: 60, d: 50, e: 10 })).toBe('A c d B e');
  });

  it('leaves out no file if only heavy ones remain', () => {
    expect(orderOf({ A: 10, B: 30, C: 20 })).toBe('B C A');
  });
});

describe('storing the times of a run of CI', () => {
  const OLD = {
    'tests/other-nodes/kube.live.test.ts': 7,
    'tests/applications/shop.live.test.ts': 8,
    'tests/deleted.live.test.ts': 9,
  };

  async function store(...log: string[]) {
    const table = file('times.json', JSON.stringify(OLD));
    const path = file('ci.log', lines(...log));
    const { exitCode } = await execa({ cwd: ROOT, reject: false })`node .ci/store-times.js ${path} ${table}`;
    return { exitCode, times: JSON.parse(readFileSync(table, 'utf8')) as unknown };
  }

  it('takes those of the live and slow files that passed, and forgets deleted files', async () => {
    const { times } = await store(
      ' ✓ |quick| tests/repository/repository.test.ts (8 tests) 3390ms',
      ' ✓ |live| tests/other-nodes/kube.live.test.ts (5 tests | 3 skipped) 162083ms',
      ' ❯ |live| tests/applications/shop.live.test.ts (16 tests | 1 failed) 20ms',
      '12:00:00Z  \u001B[32m✓\u001B[39m  slow  tests/faults/goals.slow.test.ts ' +
        '\u001B[2m(1 test)\u001B[22m 900\u001B[2mms',
    );
    expect(times).toEqual({
      'tests/faults/goals.slow.test.ts': 1,
      'tests/other-nodes/kube.live.test.ts': 163,
      'tests/applications/shop.live.test.ts': 8,
    });
  });

  it('refuses a log without times', async () => {
    expect(await store('added 358 packages in 53s')).toEqual({ exitCode: 2, times: OLD });
  });
});
