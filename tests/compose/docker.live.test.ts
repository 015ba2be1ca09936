import { execa } from 'execa';
import Docker from 'dockerode';
import { pack } from 'tar-stream';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { execIn } from '../../clusters/docker/program/exec.js';
import { engineObstacle } from '../../clusters/docker/testing/engine.js';
import { volumeImage, type VolumeImage } from '../../clusters/docker/testing/volume-image.js';
import { realClock, waitUntil } from '../../src/internal.js';
import { longerRuns } from '../support/long-runs.js';

/** The command as a user runs it, on a real engine; `npm run test:live` builds it first. */
const BIN = fileURLToPath(new URL('../../bin/faultline.js', import.meta.url));
const results = mkdtempSync(join(tmpdir(), 'faultline-docker-'));
afterAll(() => rmSync(results, { recursive: true, force: true }));

const obstacle = await engineObstacle();
if (obstacle !== undefined)
  process.stderr.write(`tests/compose/docker.live.test.ts: what needs a Docker engine is skipped: ${obstacle}\n`);

interface Results {
  readonly verdict: string;
  readonly kind?: string;
  readonly runId: string;
  readonly faults: readonly {
    readonly nemesis: string;
    readonly kind: string;
    readonly by?: string;
    readonly appliedMs?: readonly [number, number];
    readonly effect?: { readonly observed: boolean; readonly evidence: string };
    readonly healed?: { readonly observed: boolean };
  }[];
  readonly nodes: readonly { readonly unexpectedExits: readonly string[] }[];
  readonly troubles: readonly string[];
  readonly checkers: readonly { readonly name: string; readonly summary: string }[];
}

function faultline(argv: readonly string[], env: Readonly<Record<string, string>> = {}) {
  return execa(process.execPath, [BIN, ...argv], {
    reject: false,
    stripFinalNewline: false,
    timeout: 150_000,
    killSignal: 'SIGKILL',
    env: { FAULTLINE_DEBUG: '', ...env },
  });
}

function onDocker(suite: string, ...more: readonly string[]): readonly string[] {
  return ['test', '--cluster', 'docker', '--results', results, '--name', suite, '--seed', '3', ...more];
}

function read<T>(suite: string, file: string): T {
  return JSON.parse(readFileSync(join(results, suite, 'latest', file), 'utf8')) as T;
}

function resultsOf(suite: string): Results {
  return read<Results>(suite, 'results.json');
}

function history(
  suite: string,
): readonly { readonly process: unknown; readonly type: string; readonly f: string; readonly value: unknown }[] {
  const path = join(results, suite, 'latest', 'history.ndjson');
  if (!existsSync(path)) return [];
  return readFileSync(path, 'utf8')
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line) as { process: unknown; type: string; f: string; value: unknown });
}

/** The engine's resources that carry a run's label. */
async function leftOf(suite: string): Promise<readonly string[]> {
  const { id } = read<{ id: string }>(suite, 'run.json');
  const docker = new Docker();
  const filters = { label: [`faultline.run=${id}`] };
  const [containers, networks, volumes] = await Promise.all([
    docker.listContainers({ all: true, filters }),
    docker.listNetworks({ filters }),
    docker.listVolumes({ filters: JSON.stringify(filters) as unknown as Record<string, string[]> }),
  ]);
  return [
    ...containers.flatMap(({ Names }) => Names),
    ...networks.map(({ Name }) => Name),
    ...volumes.Volumes.map(({ Name }) => Name),
  ];
}

async function expectNothingLeft(suite: string, image: VolumeImage): Promise<void> {
  expect(await leftOf(suite)).toEqual([]);
  const { count, left } = await image.volumesAfter(read<{ id: string }>(suite, 'run.json').id);
  expect(count).toBeGreaterThanOrEqual(3);
  expect(left).toEqual([]);
}

async function until(what: string, condition: () => Promise<boolean> | boolean): Promise<void> {
  await waitUntil(what, condition, { clock: realClock(), timeoutMs: 100_000 });
}

describe.skipIf(obstacle !== undefined)('runs on a Docker engine', { timeout: 170_000 }, () => {
  const docker = new Docker();
  let nodeImage: string;
  beforeAll(async () => {
    const { exitCode, stdout, stderr } = await faultline(['image', 'build', '--offline']);
    if (exitCode !== 0) throw new Error(`no node image: ${stderr}`);
    nodeImage = stdout.split(' ')[0] ?? '';
  }, 300_000);

  longerRuns(undefined, () => {
    // The nemeses are split into two runs. In a single run, some would inject too few faults for one to take effect
    // reliably.
    it.concurrent.each([
      ['links', 'partition,slow,packet,clock,disk,members,transfer'],
      ['programs', 'kill,pause,terminate,memory,power'],
    ])(
      'is valid under every supported fault, each taking effect, and leaves nothing behind: %s',
      async (name, half) => {
        const { exitCode, stderr } = await faultline(
          onDocker(name, '--time', '45s', '--rate', '40', '--nemesis', half, '--schedule', 'independent'),
        );
        expect([exitCode, stderr]).toEqual([0, expect.stringContaining('VALID')]);
        const { faults, nodes, troubles } = resultsOf(name);
        expect(troubles).toEqual([]);
        expect(nodes.flatMap(({ unexpectedExits }) => unexpectedExits)).toEqual([]);
        const seen = new Set(faults.flatMap(({ nemesis, effect }) => (effect?.observed === true ? [nemesis] : [])));
        expect([...seen].sort()).toEqual(half.split(',').sort());
        expect(readFileSync(join(results, name, 'latest', 'nodes', 'n1', 'log', 'paxos.log'), 'utf8')).toContain(
          '"serving"',
        );
        expect(await leftOf(name)).toEqual([]);
      },
    );
  });

  it(
    'finds a stale read, and two runs at once do not disturb each other or leave volumes',
    { tags: 'essential' },
    async () => {
      await using image = await volumeImage(docker, nodeImage, 'correct');
      const [bug, correct] = await Promise.all([
        faultline(
          onDocker(
            'bug',
            '--nodes',
            '3',
            '--time',
            '15s',
            '--bug',
            'local-read',
            '--nemesis',
            'partition',
            '--fail-fast',
          ),
        ),
        faultline(
          onDocker(
            'correct',
            '--nodes',
            '3',
            '--time',
            '10s',
            '--nemesis',
            'kill,partition/one-node',
            '--schedule',
            'independent',
            '--image',
            image.tag,
          ),
        ),
      ]);
      expect([bug.exitCode, resultsOf('bug').verdict]).toEqual([1, 'invalid']);
      expect([correct.exitCode, correct.stderr]).toEqual([0, expect.stringContaining('VALID')]);
      expect(await leftOf('bug')).toEqual([]);
      await expectNothingLeft('correct', image);

      // A partition is applied to all nodes at once, and the results record how and when.
      const starts = history('correct').filter(
        ({ process, type, f, value }) =>
          process === 'nemesis/partition' && type === 'info' && f === 'start' && value !== null,
      );
      expect(starts.length).toBeGreaterThan(0);
      for (const { value } of starts) {
        const { by, interval } = value as { readonly by: string; readonly interval: readonly [number, number] };
        expect([by, interval[1] > interval[0]]).toEqual(['nftables', true]);
      }
      for (const { by, appliedMs: [from, to] = [0, 0] } of resultsOf('correct').faults.filter(
        ({ nemesis }) => nemesis === 'partition',
      ))
        expect([by, to > from]).toEqual(['nftables', true]);
      expect(readFileSync(join(results, 'correct', 'latest', 'report.html'), 'utf8')).toMatch(/nftables, in \d/);
    },
  );

  it('stops cleanly at Ctrl-C, and leaves no volumes', async () => {
    await using image = await volumeImage(docker, nodeImage, 'interrupt');
    const run = faultline(onDocker('interrupt', '--nodes', '3', '--time', '60s', '--image', image.tag));
    await until('operations', () => existsSync(join(results, 'interrupt')) && history('interrupt').length > 50);
    run.kill('SIGINT');
    expect((await run).exitCode).toBe(130);
    await expectNothingLeft('interrupt', image);
    expect(existsSync(join(results, 'interrupt', 'latest', 'report.html'))).toBe(true);
  });

  it(
    'drops its rules after SIGKILL, and clean removes the rest without touching a live run',
    { tags: 'long' },
    async () => {
      await using image = await volumeImage(docker, nodeImage, 'killed');
      const run = faultline(
        onDocker('killed', '--nodes', '3', '--time', '60s', '--nemesis', 'partition', '--image', image.tag),
      );
      await until(
        'a partition',
        () =>
          existsSync(join(results, 'killed')) &&
          history('killed').some(
            ({ process, type, f }) => process === 'nemesis/partition' && type === 'info' && f === 'start',
          ),
      );
      const { id } = read<{ id: string }>('killed', 'run.json');
      expect((await faultline(['clean', '--run', id])).stdout).toBe('Nothing was left behind.\n');
      expect((await rulesOf('killed')).filter((text) => text.includes('faultline_'))).toHaveLength(3);
      run.kill('SIGKILL');
      await run;
      expect((await leftOf('killed')).length).toBeGreaterThan(6);
      await until('the end of the rules', async () =>
        (await rulesOf('killed')).every((text) => !text.includes('faultline')),
      );
      const mention = /killed runs? left \d+ containers.* clean --cluster docker/;
      expect.soft((await faultline(['doctor', '--cluster', 'docker'])).stderr).toMatch(mention);
      expect.soft((await faultline(onDocker('next', '--image', 'faultline/no-such-image:1'))).stderr).toMatch(mention);

      // A user's named volume survives even if a container of the run has it mounted.
      const named = `users-data-${process.pid}`;
      const { Labels } = (await docker.getContainer(`faultline-${id}-n1`).inspect()).Config;
      await docker.createContainer({
        name: `faultline-${id}-extra`,
        Image: nodeImage,
        Labels,
        HostConfig: { Binds: [`${named}:/data`] },
      });
      const { stdout, exitCode } = await faultline(['clean', '--run', id]);
      expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/removed container faultline-.*-n1 \(/)]);
      expect((await docker.getVolume(named).inspect()).Name).toBe(named);
      await docker.getVolume(named).remove();
      await expectNothingLeft('killed', image);
    },
  );

  it.each([
    ['faultline/no-such-image:1', 254, 'the engine has no image "faultline/no-such-image:1"'],
    [undefined, 254, 'does not have /opt/faultline/'],
  ])(
    'says in one message that it cannot run the image %s, and leaves nothing',
    { tags: 'long' },
    async (image, code, words) => {
      const empty = `faultline-test/empty:${process.pid}`;
      if (image === undefined) await importEmpty(docker, empty);
      const { exitCode, stderr } = await faultline(
        onDocker('image', '--nodes', '1', '--time', '2s', '--image', image ?? empty),
      );
      if (image === undefined) await docker.getImage(empty).remove();
      expect([exitCode, stderr]).toEqual([code, expect.stringContaining(words)]);
      expect(stderr).not.toMatch(/\n\s+at /);
      expect(await leftOf('image')).toEqual([]);
    },
  );

  it('says in one message that a port is taken, and leaves nothing', { tags: 'long' }, async () => {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen({ host: '127.0.0.1', port: 0 }, resolve));
    const address = server.address();
    const port = typeof address === 'object' && address !== null ? address.port : 0;
    const { exitCode, stderr } = await faultline(
      onDocker('port', '--nodes', '1', '--time', '2s', '--base-port', String(Math.min(port, 65_000))),
    );
    server.close();
    expect(exitCode).toBe(254);
    expect(stderr).toMatch(new RegExp(`port ${port} is in use on the engine's host`));
    expect(await leftOf('port')).toEqual([]);
  });
});

/** An image with no program at all. */
async function importEmpty(docker: Docker, name: string): Promise<void> {
  const archive = pack();
  archive.entry({ name: 'nothing' }, 'here');
  archive.finalize();
  const [repo, tag] = name.split(':') as [string, string];
  const answer = await (docker.importImage(
    archive as unknown as NodeJS.ReadableStream,
    { repo, tag } as never,
  ) as unknown as Promise<NodeJS.ReadableStream>);
  await new Promise((resolve, reject) => answer.resume().on('end', resolve).on('error', reject));
}

/** The rule sets in the network namespaces of a run's holders. */
async function rulesOf(suite: string): Promise<readonly string[]> {
  const { id } = read<{ id: string }>(suite, 'run.json');
  const docker = new Docker();
  const holders = await docker.listContainers({ filters: { label: [`faultline.run=${id}`, 'faultline.role=holder'] } });
  if (holders.length === 0) throw new Error('its holders are gone');
  return Promise.all(
    holders.map(
      async ({ Id }) =>
        (await execIn(docker.getContainer(Id), { argv: ['nft', 'list', 'ruleset'], timeoutMs: 10_000 })).stdout,
    ),
  );
}

describe('an unreachable engine', () => {
  it('is one clear message and exit code 255', async () => {
    const { exitCode, stderr } = await faultline(onDocker('down', '--time', '2s'), {
      DOCKER_HOST: 'unix:///nowhere/docker.sock',
    });
    expect([exitCode, stderr]).toEqual([255, expect.stringContaining('/nowhere/docker.sock')]);
    expect(stderr).not.toMatch(/\n\s+at /);
  });

  it('is a usage error that names the variable if its address is malformed', async () => {
    const { exitCode, stderr } = await faultline(onDocker('misspelt', '--time', '2s'), {
      DOCKER_HOST: 'tpc://localhost',
    });
    expect([exitCode, stderr]).toEqual([254, expect.stringContaining('DOCKER_HOST')]);
  });
});
