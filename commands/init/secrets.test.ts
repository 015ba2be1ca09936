// @module-tag own-process
// These tests change the working folder, and esbuild keeps the one in which it was first loaded.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { githubJob, githubSecrets, gitlabJob, gitlabSecrets, type JobFit } from './job-text.js';
import { jobInputs, type Secret } from './secrets.js';

/** A file whose name starts with ! is ignored, and one with ? is new. The others are committed. */
function inputs(service: string, files: Readonly<Record<string, string>> = {}, rest = '') {
  const [start, folder] = [process.cwd(), mkdtempSync(join(tmpdir(), 'faultline-init-'))];
  process.chdir(folder);
  onTestFinished(() => (process.chdir(start), rmSync(folder, { recursive: true })));
  const all = { 'compose.yaml': `services:\n  db: { image: x, ${service} }\n${rest}`, ...files };
  for (const [name, text] of Object.entries(all)) {
    mkdirSync(dirname(name.replace(/^[!?]/, '')), { recursive: true });
    writeFileSync(name.replace(/^[!?]/, ''), text);
  }
  const has = (mark: string, path: string): boolean =>
    Object.keys(all).some((name) => `${name}/`.startsWith(`${mark}${relative('.', path)}/`));
  return jobInputs([['compose.yaml']], (path) => (has('', path) ? 'tracked' : has('!', path) ? 'ignored' : 'new'));
}

describe('the secrets of a job', () => {
  it.each<[string, Record<string, string>, string]>([
    ['environment: ["P=${PW}"]', { '!.env': 'PW=x\nUNUSED=y' }, 'PW'],
    ['environment: ["P=${PW}"]', { '?.env': 'export PW="x"' }, 'PW'],
    ['environment: ["P=${PW:?}"]', {}, 'PW'],
    ['environment: [PW]', { '!.env': 'PW=x' }, 'PW'],
    ['environment: ["P=${PW}"]', { '.env': 'PW=x' }, ''],
    ['environment: ["P=${PW}", "U=${U}"]', { '.env': 'U=x' }, 'PW'],
    ['environment: ["P=${PW}", "U=${U}"]', { '.env': 'PW= # fill in\nU=' }, 'PW'],
    ['environment: ["P=${PW:-x}"]', { '!.env': 'PW=#abc' }, 'PW'],
    ['environment: ["P=${PW:-x}", "U=${U:-x}"]', { '!.env': 'PW=y\r\nU=\r\n' }, 'PW'],
    ['environment: ["H=${HOME}", "D=$PWD", "E=$$E"]', { '!.env': 'COMPOSE_PROFILES=a' }, 'COMPOSE_PROFILES'],
    ['env_file: .env, environment: ["P=${PW}"]', { '!.env': 'PW=x' }, 'FILE_ENV'],
    ['env_file: .env, environment: ["P=${PW}"]', {}, 'FILE_ENV'],
    ['env_file: [{ path: .env, required: false }]', { '!.env': 'PW=x' }, 'FILE_ENV'],
    ['env_file: [{ path: a.env, required: false }]', {}, ''],
    ['env_file: [a.env, a-env, b.env]', { '?a.env': 'PW=pa$sword', 'b.env': '' }, 'FILE_A_ENV FILE_A_ENV_2'],
    ['env_file: a.env', { 'a.env': 'URL=x://u:${PW}@db', '!.env': 'PW=x' }, 'PW'],
    [
      'volumes: ["./tls/key.pem:/k:ro", "./data:/d", "v:/v"]',
      { '!tls/key.pem': 'k', '!data/a': '' },
      'FILE_TLS_KEY_PEM',
    ],
  ])('for %s with %j are: %s', (service, files, names) => {
    const { secrets, warnings } = inputs(service, files);
    expect(secrets.map(({ name }) => name).join(' ')).toBe(names);
    expect(warnings).toEqual([]);
  });

  it('include the files of secrets, but not new files that belong into the repository', () => {
    const files = { '?pw.txt': 'x', '?db.conf': '', '!compose.override.yaml': '', '?init/a.sql': '' };
    const rest = 'secrets: { a: { file: pw.txt }, b: { file: ../pw } }';
    expect(inputs('build: ., volumes: ["./db.conf:/c", "./init:/i"]', files, rest)).toMatchObject({
      secrets: [{ name: 'FILE_PW_TXT', file: 'pw.txt' }],
      toCommit: ['db.conf'],
      builds: ['db'],
      warnings: [/compose.override.yaml/, /pw: it is outside/, /init: it is not committed/].map(
        (text) => expect.stringMatching(text) as unknown,
      ),
    });
  });
});

describe('the job for a compose project', () => {
  const template = (service: string): string =>
    readFileSync(join(import.meta.dirname, `../../examples/ci/${service}-nightly.yml`), 'utf8');
  const secrets: readonly Secret[] = [
    { name: 'GITHUB_PW', isPassword: true, services: ['db'] },
    { name: 'db_user', isPassword: false, services: ['db'] },
    { name: 'FILE_A', file: 'my env/a: #b', isPassword: true, services: [] },
  ];
  const compose: JobFit = {
    installs: [],
    builds: [],
    secrets,
    hasCompose: true,
    hasContainers: true,
    bringsItsNodes: true,
    hasStart: false,
    usesOwnDatabases: false,
  };
  const steps = (text: string) =>
    (parse(text) as { jobs: { nightly: { steps: { name?: string; run?: string }[] } } }).jobs.nightly.steps;

  it('maps the secrets on GitHub, under names that it allows', () => {
    const named = steps(githubJob(template('github'), compose)).filter(({ name, run }) => name && run);
    expect(named).toMatchObject([
      {
        env: { FILE_A: '${{ secrets.FILE_A }}' },
        run: expect.stringContaining("write FILE_A 'my env/a: #b'") as unknown,
      },
      { env: { GITHUB_PW: '${{ secrets.PROJECT_GITHUB_PW }}', db_user: '${{ secrets.DB_USER || vars.DB_USER }}' } },
    ]);
    expect(named[1]?.run).toMatch(/unset.*\nexec .* \\\n +--shard .* \\\n +--results/s);
    expect(githubSecrets(compose)).toMatch(/secret set PROJECT_GITHUB_PW.*variable set DB_USER.*FILE_A < 'my env/s);
  });

  it('keeps the namespaces for other entries', () => {
    expect(steps(githubJob(template('github'), { ...compose, secrets: [], bringsItsNodes: false }))).toEqual(
      steps(template('github')),
    );
  });

  it('has an engine, Compose and the files on GitLab', () => {
    const text = gitlabJob(template('gitlab'), compose);
    expect(parse(text)).toMatchObject({
      faultline: { image: 'node:26-trixie', services: [expect.any(String)], variables: { DOCKER_TLS_VERIFY: '1' } },
    });
    expect(text).toMatch(/# +GITHUB_PW.*docker-compose.*"\$FILE_A" '.\/my env\/a: #b'.*exec /s);
    expect(gitlabSecrets(compose)).toMatch(/GITHUB_PW --raw --masked.*FILE_A --raw --type file/s);
  });
});
