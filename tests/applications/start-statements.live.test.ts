import { randomUUID } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { hinted } from '../../targets/deployment.js';
import { atProvider } from '../../clusters/at/index.js';
import { composeProvider } from '../../clusters/docker/compose/index.js';
import { composeImages, composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { withStart } from '../../clusters/host/index.js';
import { freePort } from '../../clusters/host/sockets.js';
import { Random, realClock, within, type Cluster, type Deployment, type Statement } from '../../src/internal.js';
import { newFolder } from '../running-system/in-use/programs.js';
import { postgres, POSTGRES_BIN } from '../running-system/in-use/servers.js';

const obstacle = await composeObstacle();
const COUNTER = `STORE=postgres MIGRATES=1 node ${join(import.meta.dirname, '../fixtures/started/counter.mjs')}`;

async function provision(deployment: Deployment): Promise<Cluster> {
  const hasCopy = deployment.compose !== undefined;
  const cluster = await withStart(hasCopy ? composeProvider : atProvider).provision({
    runId: `fl-${randomUUID().slice(0, 8)}`,
    runDir: newFolder(),
    nodeCount: hasCopy ? 2 : 1,
    ports: ['client'],
    peerPorts: [],
    clock: realClock(),
    random: Random.fromSeed(1),
    needs: [],
    tapsStatements: true,
    log: () => undefined,
    signal: within(120_000),
    deployment: hinted({ startIn: newFolder(), isApplication: true, pull: 'never', ...deployment }),
  });
  onTestFinished(async () => cluster[Symbol.asyncDispose]());
  return cluster;
}

/** Sends one vote. The gate gives its verdict on each reply of the database. */
async function vote({ nodes: [app], statements }: Cluster, verdict: 'pass' | 'cut' = 'pass') {
  const seen: Statement[] = [];
  const sent = async (statement: Statement): Promise<void> => void seen.push(statement);
  await using _ = await statements?.watch({ sent, answered: async () => verdict });
  const { status } = await fetch(`http://127.0.0.1:${app?.endpoint('client').port}/tea`, { method: 'POST' });
  return { status, seen };
}

async function expectStatementsOf(cluster: Cluster, database: string): Promise<void> {
  const insert = { database, text: expect.stringMatching(/^INSERT INTO votes/) as string, values: ['/tea', '1'] };
  const select = { database, text: expect.stringMatching(/^SELECT count/) as string };
  expect(await vote(cluster)).toMatchObject({ status: 200, seen: [insert, select] });
  expect(await vote(cluster, 'cut')).toMatchObject({ status: 500, seen: [insert] });
  expect(await cluster.statements?.obstacles()).toEqual([]);
}

describe('the statements of a started application', { timeout: 180_000 }, () => {
  const hasPostgres = existsSync(POSTGRES_BIN);
  const withoutPostgres = hasPostgres ? '' : ' (skipped: PostgreSQL is not installed)';
  const withoutCompose = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;

  it.skipIf(!hasPostgres)(`are seen with --at, unless it fails behind the proxy${withoutPostgres}`, async () => {
    const { port } = await postgres();
    const startEnv = { DATABASE_URL: `postgres://postgres@localhost:${port}/postgres` };
    const isDirect = `echo "$DATABASE_URL" | grep -q :${port}/`;
    const at = async (): Promise<string[]> => [`127.0.0.1:${await freePort()}`];
    const prepare = [{ line: isDirect }];
    const mayReach = [`localhost:${port}`];
    await expectStatementsOf(
      await provision({ at: await at(), start: COUNTER, startEnv, prepare, mayReach }),
      'PostgreSQL',
    );

    const picky = await provision({ at: await at(), start: `${isDirect} && ${COUNTER}`, startEnv, mayReach });
    expect(await vote(picky)).toEqual({ status: 200, seen: [] });
    expect(await picky.statements?.obstacles()).toEqual(['app started only without the proxy']);

    // The fence takes this server for part of the run, because the test has started it.
    const unlisted = await provision({ at: await at(), start: COUNTER, startEnv });
    expect(await unlisted.statements?.obstacles()).toContain(
      `DATABASE_URL names localhost:${port}, which is not in mayReach`,
    );
  });

  it.skipIf(obstacle !== undefined)(`are seen with --compose${withoutCompose}`, async () => {
    const db = { image: (await composeImages())['POSTGRES_IMAGE'], environment: { POSTGRES_PASSWORD: 'vK7-moss-41' } };
    const file = join(newFolder(), 'compose.yaml');
    writeFileSync(file, JSON.stringify({ services: { db } }));
    await expectStatementsOf(await provision({ compose: [file], start: COUNTER }), 'db');
  });
});
