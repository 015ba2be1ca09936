// @module-tag long
import { readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import type { Explained } from '../../runner/store/stepping.js';
import { EXIT } from '../../src/internal.js';
import { BIN } from '../support/command.js';
import { giteaObstacle, installGitea } from '../support/gitea.js';
import { HOST, newFolder } from '../running-system/in-use/programs.js';

const TESTS = join(import.meta.dirname, '../../examples/gitea/gitea.faultline.mjs');
const REPLAYS = 10;

function traceIn(results: string): Explained | undefined {
  const stored = JSON.parse(readFileSync(join(results, 'latest/results.json'), 'utf8')) as StoredResults;
  return stored.tests?.[0]?.trace;
}

function expectBothInserts(trace: Explained | undefined, output: string): void {
  const statements = trace?.statements ?? [];
  const inserts = statements.filter(({ verb, writes }) => verb === 'insert' && writes.includes('issue_assignees'));
  expect(inserts.map(({ by }) => by).sort(), output).toEqual(['first', 'second']);
  expect(statements.length, output).toBeLessThanOrEqual(12);
}

for (const database of ['PostgreSQL', 'MariaDB'] as const) {
  const obstacle = await giteaObstacle(database);

  it.skipIf(obstacle !== undefined)(
    `shows and replays Gitea's duplicate assignee on ${database} (${obstacle ?? 'from conda-forge'})`,
    { timeout: 1_800_000 },
    async () => {
      const { at, databasePort, settings, program } = await installGitea(database);
      // Gitea reads the address of its database only from its file.
      const start = `sed -i "s/^HOST = .*/HOST = $DB_HOST:$DB_PORT/" ${settings} && ${program.join(' ')} web`;
      const cwd = newFolder();
      const env = { DB_HOST: HOST, DB_PORT: `${databasePort}` };
      const app = join(cwd, 'gitea.faultline.mjs');
      const mayReach = JSON.stringify([`${HOST}:${databasePort}`, tmpdir()]);
      writeFileSync(app, `export * from ${JSON.stringify(TESTS)};\nexport const mayReach = ${mayReach};\n`);
      const faultline = execa({ cwd, env, reject: false, all: true });

      const run =
        await faultline`${process.execPath} ${BIN} test --at ${at} --start ${start} --app ${app} --tests assignees`;
      expect(run.exitCode, run.all).toBe(EXIT.invalid);
      const trace = traceIn(join(cwd, 'results'));
      expectBothInserts(trace, run.all);

      for (let i = 0; i < REPLAYS; i++) {
        const results = join(cwd, `replay-${i}`);
        const replay = await faultline`${process.execPath} ${BIN} replay results/latest --results ${results}`;
        expect(replay.exitCode, replay.all).toBe(EXIT.invalid);
        expect(traceIn(results)?.hold, replay.all).toEqual(trace?.hold);
        expectBothInserts(traceIn(results), replay.all);
      }
    },
  );
}
