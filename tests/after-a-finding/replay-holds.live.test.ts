import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { freePort } from '../../clusters/host/sockets.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';
import { postgres, POSTGRES_BIN } from '../running-system/in-use/servers.js';

const hasPostgres = existsSync(POSTGRES_BIN);
const skipped = hasPostgres ? '' : ' (skipped: PostgreSQL is not installed)';
const { folder: cwd, file } = scratchFolder();
const COUNTER = `STORE=postgres MIGRATES=1 node ${join(import.meta.dirname, '../fixtures/started/counter.mjs')}`;
const RACY = { IS_RACY: '1' };
const APP = file(
  'app.mjs',
  `export const tests = {
    votes: {
      actions: { vote: (api, id) => api.post('/' + id) },
      read: (api, id) => api.get('/' + id),
      always: (count, calls) => count >= calls.filter((call) => call.ok).length,
    },
  };
  export const mayReach = process.env.DATABASE_URL;`,
);

async function faultline(argv: readonly string[], env: Record<string, string>) {
  const { exitCode, all } = await execa(process.execPath, [BIN, ...argv], { cwd, env, reject: false, all: true });
  const stored = join(cwd, 'results/latest/results.json');
  expect(existsSync(stored), all).toBe(true);
  const { tests: [votes] = [] } = JSON.parse(readFileSync(stored, 'utf8')) as StoredResults;
  // A long command is continued after a backslash.
  return { exitCode, text: all.replace(/\\$/gm, '').replace(/\s+/g, ' '), votes };
}

it.skipIf(!hasPostgres)(
  `a replay fails at the same hold until the race is fixed${skipped}`,
  async () => {
    const env = { DATABASE_URL: `postgres://postgres@localhost:${(await postgres()).port}/postgres` };
    const at = `127.0.0.1:${await freePort()}`;
    const test = ['test', '--at', at, '--app', APP, '--start', COUNTER, '--nemesis', 'none'];
    const first = await faultline(test, { ...env, ...RACY });
    expect(first.votes?.trace, first.text).toBeDefined();
    const [, run] = /repeat \S+ replay (\S+)/.exec(first.text) ?? [];

    const again = await faultline(['replay', run ?? expect.unreachable(first.text)], { ...env, ...RACY });
    expect(again.exitCode, again.text).toBe(EXIT.invalid);
    expect(again.text).toContain('Replaying only what failed: 1 hold in votes.');
    expect(again.votes?.trace?.hold).toEqual(first.votes?.trace?.hold);

    const fixed = await faultline(['replay', 'results/latest'], env);
    expect(fixed.exitCode, fixed.text).toBe(EXIT.valid);
    expect(fixed.text).toMatch(/The replay passed \d+ holds?\./);
    expect(fixed.text).toContain(`replay ${run} --whole`);
    expect(fixed.text).not.toContain('warning');
  },
  180_000,
);
