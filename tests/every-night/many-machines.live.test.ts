import { cpSync, mkdirSync, mkdtempSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { readRecord, recordFiles } from '../../runner/store/batch-record.js';
import { composeImages, composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { BIN, scratchFolder } from '../support/command.js';
import { longerRuns } from '../support/long-runs.js';
import { github } from '../fixtures/nightly/github.js';
import { gitlab } from '../fixtures/nightly/gitlab.js';
import { kubernetes } from '../fixtures/nightly/kubernetes.js';
import { put, textOf } from '../fixtures/nightly/machine.js';
import { slurm } from '../fixtures/nightly/slurm.js';
import { ROOT } from '../support/source-files.js';

const { folder } = scratchFolder();
const noCompose = await composeObstacle();

/** A project with the examples, cut down to two shards of one thread. */
function project() {
  const repository = mkdtempSync(join(folder, 'shop-'));
  const copy = (from: string, to: string): void => cpSync(join(ROOT, from), join(repository, to), { recursive: true });
  const edit = (path: string, from: RegExp, to: string): void => {
    const text = textOf(join(repository, path));
    expect(text).toMatch(from);
    put(join(repository, path), text.replace(from, to));
  };
  copy('examples/campaign', 'campaign');
  copy('examples/ci/github-nightly.yml', '.github/workflows/faultline.yml');
  copy('examples/ci/gitlab-nightly.yml', '.gitlab/faultline.yml');
  edit('.github/workflows/faultline.yml', /\[1, 2, 3\]/, '[1, 2]');
  edit('.gitlab/faultline.yml', /parallel: 3/, 'parallel: 2');
  edit('campaign/slurm.sh', /1-20 --cpus-per-task=4/, '1-2 --cpus-per-task=1');
  edit('campaign/kubernetes.yaml', /(?<=completions: |parallelism: |auto\/)20/g, '2');
  edit('campaign/kubernetes.yaml', /cpu: 4/, 'cpu: 1');
  for (const name of ['fragile.mjs', 'checkpoint.mjs']) copy(`tests/fixtures/campaign/${name}`, name);
  const suite = (entry: object): void => {
    const entries = [{ name: 'a', cluster: 'sim', nemesis: 'none', nodes: 1, time: '1s', rate: 30, ...entry }];
    put(join(repository, 'faultline.suite.yaml'), JSON.stringify({ name: 'nightly', entries }));
  };
  return { repository, suite, edit };
}

const SERVICES = [
  { name: 'Kubernetes', service: kubernetes },
  { name: 'Slurm', service: slurm },
  { name: 'GitHub', service: github },
  { name: 'GitLab', service: gitlab },
];

async function twoNights({ service }: (typeof SERVICES)[number]): Promise<void> {
  const { repository, suite, edit } = project();
  const common = { repository, cache: new Map<string, string>(), runner: { FAULTLINE_JOBS: '1' } };
  suite({
    plugin: './fragile.mjs',
    system: 'fragile',
    nemesis: 'pause',
    rate: 15,
    concurrency: 2,
    runs: 512,
    seeds: [0],
  });
  edit('fragile.mjs', /careless: false/, 'careless: true');
  const red = await service({ ...common, number: 1, revision: 'aaaaaaa' });
  expect(red.codes.at(-1), red.logs.join('\n')).toBe(1);
  expect(red.junit).toContain('<failure');

  edit('fragile.mjs', /careless: true/, 'careless: false');
  const green = await service({ ...common, number: 2, revision: 'bbbbbbb' });
  expect(green.codes.at(-1), green.logs.join('\n')).toBe(0);
  expect(green.logs.at(-1)).toContain('1 run: 1 passed');
  expect(green.logs.at(-1)).toMatch(/no\s+longer\s+fail/);
  const records = recordFiles(green.results).flatMap((file) => readRecord(file) ?? []);
  expect(records.filter(({ revision }) => revision === 'bbbbbbb').map(({ runs }) => runs.length)).toEqual([1, 1]);
  expect(textOf(join(green.results, 'index.ndjson'))).toMatch(/aaaaaaa.*bbbbbbb/s);
}

describe('the examples for shards', { tags: 'long', timeout: 600_000 }, () => {
  it.concurrent.each(SERVICES)('divide a search on $name, and repeat its failures after the fix', twoNights);
});

it('pool.sh starts each worker at the newest commit, installs once for each, and stops its worker', async () => {
  const { repository: origin } = project();
  const [clone, bin, log] = [`${origin}-clone`, `${origin}-bin`, `${origin}-log`];
  const git = async (...words: string[]): Promise<string> =>
    (await execa('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...words], { cwd: origin }))
      .stdout;
  const commit = async (): Promise<string> => {
    await git('commit', '--allow-empty', '--message', 'Change');
    return git('rev-parse', 'HEAD');
  };
  await git('init', '--initial-branch', 'main');
  await git('add', 'campaign');
  const first = await commit();
  await git('clone', '.', clone);
  put(join(bin, 'npm'), `#!/bin/sh\necho "npm $*" >> "${log}"\n`);
  // This worker is idle once the file `idle` exists.
  const worker = `trap 'echo stopped >> "${log}"; exit' TERM
echo "$*" >> "${log}"
until rm idle; do sleep 0.05; done`;
  put(join(clone, 'node_modules/.bin/faultline'), `#!/bin/sh\n${worker}\n`);
  const env = { PATH: `${bin}:${process.env['PATH']}`, FAULTLINE_QUEUE: 'unused' };
  const pool = execa('sh', ['campaign/pool.sh', 'main'], { cwd: clone, env, reject: false, stdio: 'ignore' });
  onTestFinished(() => void pool.kill());
  let expected = '';
  const next = (...lines: string[]) => expect.poll(() => textOf(log)).toBe((expected += `${lines.join('\n')}\n`));
  const started = (revision: string): string => `worker --revision ${revision} --idle 1m`;

  await next('npm ci', started(first));
  put(join(clone, 'idle'), '');
  await next(started(first));
  const second = await commit();
  put(join(clone, 'idle'), '');
  await next('npm ci', started(second));
  pool.kill();
  await pool;
  await next('stopped');
});

longerRuns(noCompose, () => {
  it('compose.yaml builds the checkout, and its workers share the search', async () => {
    const { repository, suite } = project();
    const name = basename(folder).toLowerCase();
    const { REDIS_IMAGE = '' } = await composeImages();
    // The image for Node.js has an npm that links this build, which the containers mount.
    const base = `${repository}-base`;
    put(join(base, 'npm'), `#!/bin/sh\nmkdir -p node_modules/.bin && ln -s "${BIN}" node_modules/.bin/faultline\n`);
    put(join(base, 'Dockerfile'), `FROM ${REDIS_IMAGE}\nUSER root\nCOPY npm /usr/local/bin/\n`);
    // The classic builder never asks a registry about an image that it has.
    const offline = { DOCKER_BUILDKIT: '0' };
    await execa('docker', ['build', '--tag', name, base], { env: offline });
    const mount = { volumes: [`${ROOT}:${ROOT}:ro`] };
    put(
      join(base, 'mount.json'),
      JSON.stringify({ services: { redis: { pull_policy: 'never' }, worker: mount, campaign: mount } }),
    );
    const env = {
      ...offline,
      REDIS_IMAGE,
      NODE_IMAGE: name,
      REVISION: 'aaaaaaa',
      REDIS_PASSWORD: 'never7stored',
      WORKER_THREADS: '1',
    };
    const isPlugin = !(await execa('docker', ['compose', 'version'], { reject: false })).failed;
    const [program = '', ...prefix] = isPlugin ? ['docker', 'compose'] : ['docker-compose'];
    const files = ['-p', name, '-f', 'campaign/compose.yaml', '-f', join(base, 'mount.json')];
    const compose = (...words: string[]) =>
      execa(program, [...prefix, ...files, ...words], {
        cwd: repository,
        env,
        reject: false,
        all: true,
        stdin: 'ignore',
      });
    onTestFinished(async () => {
      await compose('down', '--volumes', '--rmi', 'local');
      await execa('docker', ['image', 'rm', name]);
    });

    suite({ runs: 2048 });
    mkdirSync(join(repository, 'results'));
    const { exitCode, all } = await compose('run', '--build', '--rm', '--user', `${process.getuid?.()}`, 'campaign');
    const { all: workers } = await compose('logs', 'worker');
    expect(exitCode, all).toBe(0);
    // The seed is random, and now and then a run tests too little to count.
    expect(all).toMatch(/No violation in 2,04[0-8] simulated runs/);
    expect(workers).toMatch(/256 runs in .*none failed/);
    expect(textOf(join(repository, 'results/junit.xml'))).toContain('<testcase');
    expect(textOf(join(repository, 'results/index.ndjson'))).toContain('aaaaaaa');
    expect(all + workers).not.toContain(env.REDIS_PASSWORD);
  });
});
