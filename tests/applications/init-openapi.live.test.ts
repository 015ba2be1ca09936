import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { findBase, SERVERS } from '../../clusters/docker/testing/stand-in.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';
import { NOTES_DOCUMENT } from '../fixtures/notes-api.js';

const obstacle = await composeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const { folder } = scratchFolder();

/** Its notes need a session, and a file that stands for a migration. */
const API = `const { existsSync } = require('node:fs');
const { text } = require('node:stream/consumers');
const notes = [];
function answer({ method, url, headers }, body) {
  if (url === '/openapi.json') return [200, ${JSON.stringify(NOTES_DOCUMENT)}];
  if (url === '/session') return [200, { token: 'k7Qw2mZp9xLr4TnB' }];
  if (headers.authorization !== 'Bearer k7Qw2mZp9xLr4TnB') return [401];
  if (!existsSync('/tmp/migrated')) return console.error('ERROR: relation "notes" does not exist') ?? [500];
  if (method === 'POST') return [201, notes[notes.push({ text: '', ...body, id: notes.length + 1 }) - 1]];
  const index = url.split('/')[3] - 1;
  if (notes[index] === undefined) return [404];
  if (method === 'DELETE') return delete notes[index] && [204];
  return [200, Object.assign(notes[index], body)];
}
require('node:http').createServer(async (request, response) => {
  const [status, data] = answer(request, JSON.parse((await text(request)) || '{}'));
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(data));
}).listen(3000);`;

const PAGES = `require('node:http').createServer((_, response) => {
  response.writeHead(200, { 'content-type': 'text/html' }).end('<html>');
}).listen(3000);`;

const LOGIN = `export async function login(api) {
  const { token } = await api.post('/session');
  return { authorization: \`Bearer \${token}\` };
}`;
const PREPARE = "export const prepare = { api: 'touch /tmp/migrated' };";

async function project(name: string, settings: string, programs: Record<string, string> = { api: API }) {
  const cwd = join(folder, name);
  mkdirSync(cwd);
  const image = await findBase(SERVERS);
  const services = Object.entries(programs).map(([service, program]) => {
    writeFileSync(join(cwd, `${service}.cjs`), program);
    const volumes = [`./${service}.cjs:/server.cjs`];
    const start = { entrypoint: ['env'], command: ['node', '/server.cjs'] };
    return [service, { image, ...start, ports: ['127.0.0.1::3000'], volumes }] as const;
  });
  writeFileSync(join(cwd, 'compose.yaml'), JSON.stringify({ services: Object.fromEntries(services) }));
  writeFileSync(join(cwd, 'api.json'), JSON.stringify(NOTES_DOCUMENT));
  writeFileSync(join(cwd, 'login.mjs'), `${LOGIN}\n${settings}`);
  const options = { cwd, env: { FAULTLINE_PULL: 'never' }, reject: false, all: true } as const;
  const run = (words: string) => execa(options)`node ${BIN} ${words.split(' ')}`;
  const init = (openapi: string) => run(`init app --openapi ${openapi} --compose compose.yaml --login login.mjs`);
  const file = join(cwd, 'app.faultline.mjs');
  return { run, init, hasDraft: () => existsSync(file), draft: () => readFileSync(file, 'utf8') };
}

/** The name of a copy's network has the process ID of its command. */
async function leftoversOf({ pid = 0 }: { readonly pid?: number | undefined }): Promise<readonly string[]> {
  const { stdout } = await execa`docker network ls --format {{.Name}}`;
  return stdout.split('\n').filter((name) => name.includes(`-${pid.toString(36)}-`));
}

describe.skipIf(obstacle !== undefined)(`init app --openapi --compose${skipped}`, { timeout: 180_000 }, () => {
  it('drafts on a prepared copy, removes it, and writes tests that pass on another', async () => {
    const { init, run } = await project('prepared', PREPARE);
    const drafting = init('/openapi.json');
    const drafted = await drafting;
    expect(drafted.exitCode, drafted.all).toBe(EXIT.valid);
    expect(await leftoversOf(drafting)).toEqual([]);
    const tried = await run('doctor --compose compose.yaml --app app.faultline.mjs');
    expect(tried.exitCode, tried.all).toBe(EXIT.valid);
  });

  it(
    'begins again in a new copy if an operation stops the server, and lists that operation',
    { tags: 'long' },
    async () => {
      const stopping = API.replace('return delete notes[index] && [204]', 'process.exit(0)');
      const { init, draft } = await project('stopping', PREPARE, { api: stopping });
      const { exitCode, all } = await init('/openapi.json');
      expect(exitCode, all).toBe(EXIT.valid);
      expect(draft()).toMatch(/a stop of the server.*\n.*DELETE \/notes/);
      expect(draft()).toContain('export const onlyInCopy = true;');
      expect(all).not.toContain('ended early');
    },
  );

  describe('in other shapes', { tags: 'long' }, () => {
    it('names the remedy for a missing table', async () => {
      const { init, hasDraft } = await project('unprepared', '');
      const drafting = init('/openapi.json');
      expect((await drafting).all).toMatch(/api logged: ERROR: +relation "notes"[^]*export const prepare/);
      expect(hasDraft()).toBe(false);
      expect(await leftoversOf(drafting)).toEqual([]);
    });

    it.each(['/openapi.json', 'api.json'])('finds the API of %s beside a front end', async (openapi) => {
      const settings = "export const prepare = { notes: 'touch /tmp/migrated' };";
      const { init } = await project(openapi.replace(/\W/g, ''), settings, { app: PAGES, notes: API });
      const { exitCode, all } = await init(openapi);
      expect(exitCode, all).toBe(EXIT.valid);
    });
  });
});
