import { existsSync, mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { namespaces } from '../../clusters/local/namespaces/enclosure.js';
import { faultline, scratchFolder } from '../support/command.js';
import { longerRuns } from '../support/long-runs.js';
import { repeatIfUnknown } from '../support/repeat.js';

const scratch = scratchFolder().folder;

function obstacleOf(): string | undefined {
  const support = namespaces.support();
  if (!support.ok) return support.why;
  if (existsSync('/usr/sbin/mariadbd') && existsSync('/usr/lib/postgresql')) return undefined;
  return 'MariaDB or PostgreSQL is not installed; on Debian: apt-get install mariadb-server postgresql';
}

const obstacle = obstacleOf();
const LISTS = '--workload list-append';
const RANGES = '--workload predicates';
const EVERY_STATEMENT = '--statements select,select-for-update,update-where,delete-where';
const CALM = '--nemesis none';

async function test(flags: string, seconds: number) {
  const folder = mkdtempSync(join(scratch, 'results-'));
  const argv = ['--system', ...flags.split(' '), '--results', folder];
  const { exitCode, stdout, stderr } = await repeatIfUnknown(seconds, (time) =>
    faultline('test', ...argv, '--time', time),
  );
  return { exitCode, folder, text: (stdout + stderr).replace(/\s+/g, ' ') };
}

async function finds(flags: string, anomaly: string, cure: string, seconds: number): Promise<void> {
  const run = await test(flags, seconds);
  expect(run.text).toContain(anomaly);
  expect(run.text).toContain(cure);
  expect(run.exitCode, run.text).toBe(1);
}

async function clears(flags: string, level: string, seconds: number): Promise<void> {
  const { exitCode, text, folder } = await test(flags, seconds);
  expect(exitCode, text).toBe(0);
  expect(JSON.parse(readFileSync(join(folder, 'latest/plan.json'), 'utf8'))).toMatchObject({ promise: level });
}

async function losesUpdates(nodes: number, level: string): Promise<void> {
  const flags = `mariadb --nodes ${nodes} ${LISTS} ${CALM}`;
  await finds(`${flags} -o snapshotIsolation=false`, 'lost update (G-single)', '-o snapshotIsolation=true', 3);
  // Galera is known to lose an update in very rare cases, so this run is kept small.
  await clears(`${flags} --rate 100`, level, 3);
}

describe.skipIf(obstacle !== undefined)(
  `transactions of the bundled databases${obstacle === undefined ? '' : ` (skipped: ${obstacle})`}`,
  { timeout: 300_000, concurrent: true },
  () => {
    it('One MariaDB server loses updates unless it has snapshot isolation', { tags: 'long' }, () =>
      losesUpdates(1, 'snapshot-isolation'),
    );

    it('PostgreSQL allows write skew unless the level is SERIALIZABLE', async () => {
      const flags = `postgres ${LISTS} ${CALM}`;
      const weaker = `${flags} -o isolation=repeatable-read --promise serializable`;
      await finds(weaker, 'write skew (G2-item)', '-o isolation=serializable', 4);
      await clears(`${flags} --nodes 2`, 'serializable', 3);
    });

    it('PostgreSQL allows write skew on a predicate unless the level is SERIALIZABLE', async () => {
      const flags = `postgres ${RANGES} ${CALM}`;
      const weaker = `${flags} -o isolation=repeatable-read --promise serializable`;
      await finds(weaker, 'write skew on a predicate (G2)', 'BEGIN ISOLATION LEVEL REPEATABLE READ;', 2);
      await clears(`${flags} ${EVERY_STATEMENT}`, 'serializable', 2);
    });
  },
);

longerRuns(obstacle, () => {
  it('Galera loses updates unless it has snapshot isolation', () => losesUpdates(3, 'strong-snapshot-isolation'));

  it('Galera serves stale reads unless transactions wait for their node', async () => {
    const flags = `mariadb ${LISTS} --nemesis disk/slow-fsync --promise strong-snapshot-isolation`;
    await finds(`${flags} -o syncWait=0`, 'stale read (G-single-realtime)', '-o syncWait=7', 15);
    await clears(flags, 'strong-snapshot-isolation', 15);
  });

  it('a PostgreSQL standby shows a long fork, and the primary alone does not', async () => {
    const flags = `postgres --nodes 2 ${LISTS} --nemesis slow/all-delay --concurrency 16 -o isolation=repeatable-read`;
    await finds(`${flags} -o asyncCommits=true -o reads=own`, 'long fork (G-nonadjacent)', '-o reads=primary', 15);
    await clears(`${flags} -o asyncCommits=true`, 'snapshot-isolation', 15);
  });

  it('PostgreSQL with standbys stays serializable under kills, pauses and partitions', async () => {
    await clears(`postgres --nodes 3 ${LISTS} --nemesis kill,pause,partition`, 'serializable', 40);
  });

  it('a locking read of MariaDB misses a row that moves, which only read committed allows', async () => {
    const flags = `mariadb --nodes 1 ${RANGES} ${CALM} --statements select-for-update -o isolation=read-committed`;
    await finds(`${flags} --promise snapshot-isolation`, 'missed row', '-o isolation=serializable', 15);
    await clears(flags, 'read-committed', 10);
  });

  it('range queries show the commits that PostgreSQL loses in a crash', async () => {
    const flags = `postgres ${RANGES} --nemesis kill`;
    await finds(`${flags} -o synchronousCommit=off`, 'lost write', 'of row', 20);
    await clears(flags, 'serializable', 20);
  });

  it('range queries are valid on Galera and on PostgreSQL standbys that lag', async () => {
    await clears(`mariadb ${RANGES} --nemesis partition -o syncWait=0`, 'snapshot-isolation', 30);
    const standbys = `postgres --nodes 2 ${RANGES} --nemesis slow,kill -o reads=own --promise consistent-view`;
    await clears(standbys, 'consistent-view', 30);
  });

  it.each([
    ['bank', 'wrong total'],
    ['multi-register', 'lost update (G-single)'],
  ])('%s shows the lost updates of MariaDB, and none of PostgreSQL', async (workload, anomaly) => {
    const flags = `--nodes 1 --workload ${workload} ${CALM}`;
    await finds(`mariadb ${flags} -o snapshotIsolation=false`, anomaly, '-o snapshotIsolation=true', 3);
    await clears(`mariadb ${flags}`, 'snapshot-isolation', 5);
    await clears(`postgres ${flags} -o isolation=repeatable-read`, 'snapshot-isolation', 5);
  });
});
