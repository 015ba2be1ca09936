import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { startProject } from '../../clusters/docker/testing/running-project.js';
import { condaObstacle, imageVariables } from '../../clusters/docker/testing/stand-in.js';
import { standIn as mariadb } from '../../clusters/docker/testing/stand-ins/mariadb.js';
import { standIn as mysql } from '../../clusters/docker/testing/stand-ins/mysql.js';
import { standIn as postgres } from '../../clusters/docker/testing/stand-ins/postgres.js';
import type { AnomalyTurn } from '../../src/internal.js';
import type { StoredResults } from '../../runner/store/schema.js';
import { BIN, scratchFolder } from '../support/command.js';
import { ROOT } from '../support/doc-commands.js';
import { longerRuns } from '../support/long-runs.js';

const { folder } = scratchFolder();
const DONE = 'done';

/** A database's own client, which prints rows as bare values and ends at the first error. */
interface Terminal {
  readonly argv: readonly string[];
  readonly echo: string;
  /** What each session needs before the script. */
  readonly prelude: readonly string[];
}

const PSQL: Terminal = {
  argv: ['psql', '-U', 'postgres', '-qAt', '-F', '\t', '-v', 'ON_ERROR_STOP=1'],
  echo: `\\echo ${DONE}`,
  prelude: [],
};
const mysqlClient = (name: string): Terminal => ({
  argv: [name, '-hdb', '-uroot', '-pexample-password', '--batch', '--skip-column-names', '--unbuffered'],
  echo: `SELECT '${DONE}';`,
  prelude: ['CREATE DATABASE IF NOT EXISTS pasted;', 'USE pasted;'],
});

/** Opens a session. The function that it returns pastes a line, and says what that printed as a script would. */
async function open(container: string, { argv, echo, prelude }: Terminal) {
  const client = execa('docker', ['exec', '-i', container, ...argv], { reject: false });
  onTestFinished(async () => void (client.stdin.end(), await client));
  const output = createInterface(client.stdout)[Symbol.asyncIterator]();
  const paste = async (line: string): Promise<string> => {
    client.stdin.write(`${line}\n${echo}\n`);
    const rows: string[] = [];
    for (;;) {
      const next = await output.next();
      if (next.done === true) throw new Error(`${line}: ${(await client).stderr}`);
      if (next.value === DONE) return rows.join(', ') || 'nothing';
      rows.push(`(${next.value.replace('\t', ', ')})`);
    }
  };
  for (const line of prelude) await paste(line);
  return paste;
}

longerRuns((await composeObstacle()) ?? (await condaObstacle()), () => {
  it.each([
    ['postgres-predicate-skew', postgres, PSQL, 'predicate-write-skew'],
    ['mysql-phantom', mysql, mysqlClient('mysql'), 'phantom'],
    ['mariadb-phantom', mariadb, mysqlClient('mariadb'), 'phantom'],
  ])(
    "the statements of the case %s show its finding in the database's own client",
    async (name, standIn, terminal, kind) => {
      const env = await imageVariables(standIn);
      const cwd = join(ROOT, 'examples/cases', name);
      const results = mkdtempSync(join(folder, 'results-'));
      const flags =
        /^npx faultline (test .*?) +# exit 1$/m.exec(readFileSync(join(cwd, 'README.md'), 'utf8'))?.[1] ?? '';
      await execa(process.execPath, [BIN, ...flags.split(' '), '--results', results], { cwd, env, reject: false });
      const { checkers } = JSON.parse(readFileSync(join(results, 'latest/results.json'), 'utf8')) as StoredResults;
      const script: readonly AnomalyTurn[] =
        checkers.flatMap(({ anomalies }) => anomalies).find((one) => one.kind === kind)?.script ?? [];
      expect(script.length).toBeGreaterThan(2);

      const project = await startProject('pasted', [join(cwd, 'compose.yaml')], env);
      onTestFinished(() => project[Symbol.asyncDispose]());
      const sessions = new Map<string, Awaited<ReturnType<typeof open>>>();
      for (const { session, lines } of script) {
        const paste = sessions.get(session) ?? (await open(`${project.name}-db-1`, terminal));
        sessions.set(session, paste);
        for (const line of lines) expect(await paste(line), line).toBe(/-- returns (.*)/.exec(line)?.[1] ?? 'nothing');
      }
    },
  );
});
