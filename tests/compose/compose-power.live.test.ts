// @module-tag waiting
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { everythingLabelled } from '../../clusters/docker/clean.js';
import { composeProvider } from '../../clusters/docker/compose/index.js';
import { connectEngine } from '../../clusters/docker/engine/connect.js';
import { dockerProvider } from '../../clusters/docker/index.js';
import { LABEL } from '../../clusters/docker/labels.js';
import { composeImages, composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { docker } from '../../clusters/docker/testing/running-project.js';
import { findBase, imageVariables, SERVERS } from '../../clusters/docker/testing/stand-in.js';
import { standIn as python } from '../../clusters/docker/testing/stand-ins/python.js';
import { EXIT, Random, realClock, type Node } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';
import { ROOT } from '../support/doc-commands.js';
import { repeatIfUnknown } from '../support/repeat.js';

const PATIENT = { timeout: 120_000, interval: 200 };
const POWER = '--workload register --seed 1 --rate 50 --nemesis power';
const signal = new AbortController().signal;
const scratch = scratchFolder().folder;
const env: Record<string, string> = {};

/** Only a known limit of the engine skips these tests. Any other failure of the trial may be faultline's own. */
async function powerObstacle(): Promise<string | undefined> {
  const { capabilities } = await dockerProvider.examine({ nodeCount: 1, prepare: () => undefined, signal });
  const support = capabilities.get('power-loss');
  return support?.ok === false && !support.why.includes('cannot mount') ? support.why : undefined;
}
const obstacle = (await composeObstacle()) ?? (await powerObstacle());

beforeAll(async () => {
  if (obstacle === undefined) Object.assign(env, await composeImages());
});

function project(file: object): string {
  const folder = mkdtempSync(join(scratch, 'power-'));
  writeFileSync(join(folder, 'compose.yaml'), JSON.stringify(file));
  return folder;
}

function redis(appendfsync: string, more = {}): string {
  const command = `redis-server --protected-mode no --appendonly yes --appendfsync ${appendfsync}`;
  return project({ services: { redis: { image: env['REDIS_IMAGE'], command, ...more } } });
}

const faultline = (cwd: string, line: string) =>
  execa(process.execPath, [BIN, ...line.split(' ')], { cwd, reject: false, all: true, timeout: 280_000 });

/** The resources on the engine that have this label. The engine cannot remove a volume that is still mounted. */
async function labelled(label: string, value: string) {
  const all = await everythingLabelled((await connectEngine()).docker);
  return all.filter(({ labels }) => labels[label] === value);
}

async function expectVerdict(cwd: string, exit: number, flags: string): Promise<string> {
  const test = (more: string) => faultline(cwd, `test ${POWER} ${flags} ${more}`);
  const { exitCode, all } =
    exit === EXIT.invalid
      ? await test('--fail-fast --time 200s')
      : await repeatIfUnknown(6, (time) => test(`--time ${time}`));
  expect(exitCode, all).toBe(exit);
  expect(await labelled(LABEL.folder, cwd)).toEqual([]);
  const results = JSON.parse(readFileSync(join(cwd, 'results/latest/results.json'), 'utf8')) as StoredResults;
  expect(results.faults.map(({ effect }) => effect?.observed)).toContain(true);
  return all.replace(/\s+/g, ' ');
}

async function killLayer(label: string, value: string): Promise<void> {
  const id = await docker('ps', '--quiet', '--filter', `label=${label}=${value}`, '--filter', 'name=n1-power-');
  await docker('kill', id);
}

describe.skipIf(obstacle !== undefined)(
  `power in Docker${obstacle ? ` (skipped: ${obstacle})` : ''}`,
  { timeout: 600_000 },
  () => {
    it('takes acknowledged writes from Redis with everysec', { tags: 'long' }, async () => {
      const output = await expectVerdict(
        redis('everysec'),
        EXIT.invalid,
        '--compose compose.yaml --fault-length 200ms',
      );
      expect(output).toContain('set appendfsync always');
    });

    it('takes the last commit from SQLite in a default run, and names the missing sync', async () => {
      const cwd = join(ROOT, 'examples/cases/sqlite-lost-commit');
      const node = execa({ cwd, env: await imageVariables(python), reject: false, all: true });
      const argv = 'test --compose compose.yaml --client client.mjs --seed 1'.split(' ');
      const { exitCode, all } = await node`node ${BIN} ${argv} --results ${scratch}`;
      expect(exitCode, all).toBe(EXIT.invalid);
      expect(all.replace(/\s+/g, ' ')).toContain('removal of store.db-journal, because the folder had not been synced');
    });

    it('gives a container a new boot ID at each cut and at no kill, before its program runs', async () => {
      const script = 'echo $(cat /proc/sys/kernel/random/boot_id) $(pwd -P) >> /starts; exec "$$@"';
      const db = {
        image: env['REDIS_IMAGE'],
        user: 'root',
        domainname: 'example.test',
        working_dir: '/not/in the image',
        entrypoint: ['sh', '-c', script.replaceAll('$(', '$$$('), 'sh', 'node', '-e', 'http.createServer().listen(80)'],
      };
      const runDir = project({ services: { db } });
      await using cluster = await composeProvider.provision({
        ...{ runId: `boot-${process.pid}`, runDir, signal, nodeCount: 1, ports: ['client'], peerPorts: [] },
        needs: ['kill', 'power-loss'],
        clock: realClock(),
        random: Random.fromSeed(1),
        log: () => undefined,
        deployment: { compose: [runDir], nodes: ['db'], port: 80 },
      });
      const [node] = cluster.nodes as [Node];
      const starts = async () => (await node.exec(['cat', '/starts'])).stdout.split('\n').filter(Boolean);
      for (const [i, isCut] of [false, true, false].entries()) {
        await expect.poll(starts, PATIENT).toHaveLength(i + 1);
        await node.signal('SIGKILL');
        if (isCut) await node.disk.cache?.cut({});
        await node.restart();
      }
      await expect.poll(starts, PATIENT).toHaveLength(4);
      const lines = await starts();
      expect(lines.map((line) => lines.indexOf(line))).toEqual([0, 0, 2, 2]);
      expect(lines[2]).toMatch(/^[\da-f-]{36} \/not\/in the image$/);
    });

    it('takes none from Redis with always', { tags: 'long' }, async () => {
      await expectVerdict(redis('always'), EXIT.valid, '--compose compose.yaml');
    });

    it.for([
      ['everysec', EXIT.invalid],
      ['always', EXIT.valid],
    ] as const)('reaches Redis with %s in an image without a volume', { tags: 'long' }, async ([appendfsync, exit]) => {
      const bare = { image: await findBase(SERVERS), user: 'redis', working_dir: '/data' };
      const output = await expectVerdict(redis(appendfsync, bare), exit, '--compose compose.yaml');
      expect(output).toContain('On a volume in the copy: /data');
    });

    it('works on the Docker cluster', { tags: 'long' }, async () => {
      await expectVerdict(project({}), EXIT.valid, '--cluster docker --system redis --nodes 1 -o fsync=always');
    });

    it('leaves nothing mounted if faultline and the layer are killed', { tags: 'long' }, async () => {
      const cwd = redis('always');
      const run = faultline(cwd, `test ${POWER} --compose compose.yaml --time 200s`);
      onTestFinished(() => void run.kill());
      const stored = (): string[] => readdirSync(cwd, { recursive: true, encoding: 'utf8' });
      const history = (): string =>
        readFileSync(join(cwd, stored().find((path) => path.endsWith('history.ndjson')) ?? ''), 'utf8');
      await expect.poll(history, PATIENT).toContain('"ok"');
      const runId = (await labelled(LABEL.folder, cwd))[0]?.labels[LABEL.run] ?? '';
      // Neither gets to clean up after the other.
      run.kill('SIGSTOP');
      await killLayer(LABEL.run, runId).finally(() => run.kill('SIGKILL'));
      await expect.poll(() => labelled(LABEL.run, runId), PATIENT).toEqual([]);
      expect(readFileSync('/proc/self/mountinfo', 'utf8').toLowerCase()).not.toContain(runId.toLowerCase());
    });

    it(
      'covers all data volumes of a node, with a sidecar and a full disk, and is lost with its layer',
      { tags: 'long' },
      async () => {
        const image = env['REDIS_IMAGE'];
        const volumes = ['wal:/wal'];
        const runDir = project({
          services: {
            init: { image, volumes, user: 'root', command: 'sh -c "echo job > /wal/first; chown -R redis /wal"' },
            db: {
              image,
              volumes: [...volumes, './logs:/logs'],
              command: ['node', '-e', 'http.createServer().listen(80)'],
              mem_limit: '200m',
              depends_on: { init: { condition: 'service_completed_successfully' } },
            },
            sidecar: { image, volumes, command: 'sh -c "exec sleep infinity >> /wal/held"', depends_on: ['db'] },
          },
          volumes: { wal: {} },
        });
        const runId = `power-${process.pid}`;
        await using cluster = await composeProvider.provision({
          ...{ runId, runDir, signal, nodeCount: 1, ports: ['client'], peerPorts: [], log: () => undefined },
          needs: ['kill', 'power-loss', 'full-disk'],
          clock: realClock(),
          random: Random.fromSeed(1),
          deployment: { compose: [runDir], nodes: ['db'], port: 80, alsoStart: ['sidecar'] },
        });
        const [node] = cluster.nodes as [Node];
        const sh = async (script: string): Promise<string> =>
          (await node.exec(['sh', '-c', `exec 2>&1; ${script}`])).stdout;
        await expect.poll(() => sh('ls /wal'), PATIENT).toContain('held');
        await node.disk.cache?.flush();

        const full = await node.disk.fill();
        expect(await sh('head -c 8192 /dev/zero > /wal/big')).toContain('No space left');
        await full.end();

        expect(await sh('cat /wal/first')).toBe('job\n');
        let lost: readonly string[] = [];
        // A sync anywhere on the machine, or the kernel's periodic write-back, may make the appends durable.
        for (let attempt = 0; attempt < 5 && lost.length < 2; attempt++) {
          expect(await sh('echo old > /data/state; echo job > /wal/first; : > /logs/text')).toBe('');
          await node.disk.cache?.flush();
          expect(await sh('for f in /data/state /wal/first /logs/text; do echo new >> $f; done')).toBe('');
          await node.signal('SIGKILL');
          lost = (await node.disk.cache?.cut({}))?.files.map(({ path }) => path) ?? [];
          await node.restart();
        }
        expect(lost.toSorted()).toEqual(['data/state', 'wal/first']);
        expect(await sh('cat /data/state /wal/first /logs/text; stat -c %U /data /wal')).toBe(
          'old\njob\nnew\nredis\nredis\n',
        );
        expect(await docker('ps', '--quiet', '--filter', `name=${runId}-sidecar`)).not.toBe('');

        await killLayer(LABEL.run, runId);
        await expect.poll(() => cluster.lost?.reason as unknown, PATIENT).toMatchObject({ code: 'power-layer' });
        await cluster[Symbol.asyncDispose]();
        expect(await labelled(LABEL.run, runId)).toEqual([]);
      },
    );
  },
);
