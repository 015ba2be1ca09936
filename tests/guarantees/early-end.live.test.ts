import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { EXIT } from '../../src/internal.js';
import { faultline, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const API = new URL('../../dist/bundle/index.js', import.meta.url).href;

/** A workload whose only checker objects to any write. It fails if it sees a partial history without opting in. */
const plugin = (name: string, stands: string): string =>
  file(
    `${name}.mjs`,
    `import { defineChecker, defineWorkload, gen } from '${API}';
    const strict = defineChecker({
      name: 'strict', description: 'Nothing is written.', judges: 'safety', ${stands}
      check: async ({ ops }) => {
        const isWhole = ops.some(({ f, value }) => f === 'phase' && value === 'final');
        if (!isWhole) console.error('saw a partial history');
        const write = ops.find(({ f, type }) => f === 'write' && type === 'ok');
        const anomalies = write ? [{ kind: 'written', message: 'A value was written.', ops: [write.index] }] : [];
        return { valid: !write, summary: 'checked', anomalies };
      },
    });
    export default defineWorkload({
      name: 'register', description: 'Writes.', operations: { write: 'a value' }, checkers: [strict],
      generator: () => gen.repeat({ f: 'write', key: 'k', value: 1 }, 300),
      final: () => gen.eachThread(gen.untilOk(gen.repeat({ f: 'write', key: 'k', value: 2 }))),
    });`,
  );

async function test(name: string, ...flags: string[]) {
  const ran = await faultline('test', '--nodes', '3', '--results', folder, '--name', name, ...flags);
  const dir = join(folder, name, 'latest');
  const results = JSON.parse(readFileSync(join(dir, 'results.json'), 'utf8')) as StoredResults;
  return { ...ran, dir, results };
}

describe('a real run without --time', () => {
  it('ends early for a checker that opts in, and can be replayed', { tags: 'long' }, async () => {
    const { exitCode, stderr, results, dir } = await test('in', '--plugin', plugin('in', 'stands: () => true,'));
    expect(exitCode, stderr).toBe(EXIT.invalid);
    expect(stderr).toContain('saw a partial history');
    expect(stderr).toContain('The load ended after');
    expect(results.shortenedToMs).toBeDefined();
    const again = await faultline('replay', dir, '--results', folder);
    expect(again.exitCode, again.stderr).toBe(EXIT.invalid);
  });

  it('shows any other checker only the whole history', async () => {
    const { exitCode, stderr, results } = await test('out', '--plugin', plugin('out', ''), '--nemesis', 'none');
    expect(exitCode, stderr).toBe(EXIT.invalid);
    expect(stderr).not.toContain('saw a partial history');
    expect(results.shortenedToMs).toBeUndefined();
  });
});
