// @module-tag own-process
// These tests change the working folder, and esbuild keeps the one in which it was first loaded.
import { existsSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { run, scratchFolder } from '../support/command.js';
import { put, textOf } from '../fixtures/nightly/machine.js';

const { folder } = scratchFolder();
const start = process.cwd();
beforeEach(() => process.chdir(mkdtempSync(join(folder, 'project-'))));
afterEach(() => process.chdir(start));

const SUITE = 'faultline.suite.yaml';
const PROJECT = 'services: { db: { image: postgres, environment: ["POSTGRES_PASSWORD=${DB_PASSWORD:?}"] } }';
const BUNDLED = { system: 'paxos', cluster: 'local' };
/** Without Docker Compose and without an engine. */
const init = (line = '') =>
  run(['init', ...line.split(' ').filter(Boolean)], '', { PATH: folder, DOCKER_HOST: `unix://${folder}/none` });

it('writes the example suite for the bundled service', async () => {
  await init();
  expect(textOf(SUITE)).toBe(textOf(join(import.meta.dirname, '../../examples/ci', SUITE)));
});

it('adds a search to the suite of a system that can be simulated', async () => {
  await init('--system synod --cluster docker');
  const { entries } = parse(textOf(SUITE)) as { entries: object[] };
  expect(entries.at(-1)).toMatchObject({ cluster: 'sim', runs: 3000, matrix: { workload: ['consensus'] } });
  expect((await run(['plan', '--suite', SUITE, '--cluster', 'sim'])).code).toBe(0);
});

describe('faultline init beside a compose file', () => {
  it.each<[string, Record<string, string>, object]>([
    ['', {}, { compose: 'docker-compose.yml' }],
    ['--service db', {}, { compose: 'docker-compose.yml', service: 'db' }],
    ['--compose a/b.yml,c.yml', { 'a/b.yml': PROJECT, 'c.yml': '' }, { compose: ['a/b.yml', 'c.yml'] }],
    ['', { 'faultline.json': '{ "compose": "c.yml" }', 'c.yml': PROJECT }, { compose: 'c.yml' }],
    ['', { 'client.mjs': "export const nodes = ['db'];" }, { compose: 'docker-compose.yml', client: 'client.mjs' }],
    ['', { 'client.mjs': 'throw new Error("ran");' }, { compose: 'docker-compose.yml' }],
    ['--system paxos', {}, BUNDLED],
    ['', { 'faultline.json': '{ "system": "paxos" }' }, BUNDLED],
  ])('with %j and %j chooses %j', async (line, files, defaults) => {
    for (const [name, text] of Object.entries({ 'docker-compose.yml': PROJECT, ...files })) put(name, text);
    const { code, err } = await init(line);
    expect(code, err).toBe(0);
    expect((parse(textOf(SUITE)) as { defaults: object }).defaults).toEqual(defaults);
  });

  it.each([
    ['--compose absent.yml', 'there is no compose file at absent.yml'],
    ['--service db', 'there is no compose file in this folder'],
    ['--compose absent.yml --system etcd', '--system cannot be combined with --compose'],
  ])('refuses %s', async (line, message) => {
    expect(await init(line)).toMatchObject({ code: 254, err: expect.stringContaining(message) as unknown });
    expect(existsSync(SUITE)).toBe(false);
  });

  it.each([
    ['github', '.github/workflows/faultline.yml'],
    ['gitlab', '.gitlab/faultline.yml'],
  ])('names the secrets for %s, but no value', async (service, path) => {
    put('compose.yaml', PROJECT);
    put('.env', 'DB_PASSWORD=hunter22');
    put('.gitignore', '.env');
    put('node_modules/.keep', '');
    await init();
    const { err } = await init(service);
    expect(err).toMatch(/ set DB_PASSWORD.*git add .* compose.yaml /s);
    expect(textOf(path)).toContain('DB_PASSWORD');
    expect(err + textOf(path) + textOf(SUITE)).not.toContain('hunter22');
    expect(textOf('.gitignore')).toBe('.env\nnode_modules/\nresults/\n');
  });
});

describe('faultline init --start', () => {
  const AT = 'http://localhost:8000';
  const initStart = (start: string, ...more: string[]) =>
    run(['init', '--start', start, ...more], '', { PATH: folder });
  beforeEach(() => put('shop.faultline.mjs', 'export const tests = {};'));

  it.each([
    [['--at', AT], { at: AT }],
    [[], { compose: 'compose.yaml' }],
    [['--start-in', 'api'], { compose: 'compose.yaml', startIn: 'api' }],
  ])('with %j has the defaults %j', async (words, defaults) => {
    const start = 'cd web\nDB_PASSWORD=$DB_PASSWORD npm start # a: b';
    put('compose.yaml', PROJECT);
    const { code, err } = await initStart(start, ...words);
    expect(code, err).toBe(0);
    const suite = parse(textOf(SUITE)) as { defaults: object };
    expect(suite.defaults).toEqual({ app: 'shop.faultline.mjs', start, ...defaults });
  });

  it.each([
    ['npm start', [], '--start needs --at or --compose'],
    ['DB_PASSWORD=hunter22 npm start', ['--at', AT], 'seems to hold a password'],
    ['node api.js postgres://shop:hunter22@localhost/shop', ['--at', AT], 'seems to hold a password'],
  ])('refuses %s with %j', async (start, words, message) => {
    const { code, err } = await initStart(start, ...words);
    expect(code).toBe(254);
    expect(err).toContain(message);
    expect(err).not.toContain('hunter22');
    expect(existsSync(SUITE)).toBe(false);
  });

  it.each([
    ['github', '.github/workflows/faultline.yml'],
    ['gitlab', '.gitlab/faultline.yml'],
  ])('gets a job on %s that names what the command reads, but no value', async (service, path) => {
    put('api/.env', 'SECRET_KEY=hunter22\nDEBUG=1\n');
    put('api/mail.env', 'MAIL_TOKEN=hunter22\n');
    await initStart('cd api && OWN=1 run --env-file=mail.env $OWN $REGION ${LEVEL:-1} $PORT $HOME', '--at', AT);
    const { err } = await init(service);
    const job = textOf(path);
    expect(err.match(/(?<= set )[A-Z_]+/g)?.toSorted()).toEqual(['DEBUG', 'FILE_API_MAIL_ENV', 'REGION', 'SECRET_KEY']);
    expect(err).not.toContain('needs no secrets');
    expect(job).toMatch(/SECRET_KEY/);
    expect(job).toMatch(/# Install your application here.*\n.*# Start its databases/);
    expect(job).not.toContain('dind');
    expect(err + job).not.toContain('hunter22');
  });
});

it('gives the job of a suite for a Docker host an engine on GitLab', async () => {
  await init('--cluster docker');
  await init('gitlab');
  expect(textOf('.gitlab/faultline.yml')).toMatch(/dind.*DOCKER_HOST.*# Build or install your system here/s);
});
