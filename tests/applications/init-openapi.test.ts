// @module-tag own-process
import { existsSync, mkdtempSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { stringify } from 'yaml';
import { addCollection, FakeApi, object, STRING } from '../../applications/openapi/draft/testing/fake-api.js';
import { run, scratchFolder } from '../support/command.js';
import { type Intercept, NOTES_DOCUMENT, type Received, startNotes } from '../fixtures/notes-api.js';

const DRAFT = 'app.faultline.mjs';
const TOKEN = 'k7Qw2mZp9xLr4TnB';
const BEARER = ['--header', `Authorization: Bearer ${TOKEN}`];

const { folder } = scratchFolder();
const start = process.cwd();
beforeEach(() => process.chdir(mkdtempSync(join(folder, 'project-'))));
afterEach(() => {
  process.chdir(start);
  vi.unstubAllEnvs();
});

const init = (openapi: string, at: string, more: readonly string[] = [], environment: Record<string, string> = {}) =>
  run(['init', 'app', '--openapi', openapi, '--at', at, '--yes-harm-it', ...more], '', environment);
/** A process loads each path only once. */
const doctor = (at: string) => run(['doctor', '--at', at, '--app', resolve(DRAFT), '--yes-harm-it']);
const draft = (): string => readFileSync(DRAFT, 'utf8');
const writes = (requests: readonly Received[]) => requests.filter(({ method }) => method !== 'GET');

/** Its refusal repeats the credentials that it has got. */
const needsToken: Intercept = ({ headers: { authorization } }, response) =>
  authorization !== `Bearer ${TOKEN}` && response.writeHead(401).end(`unknown: ${authorization}`);

function saved(changes: object = {}): string {
  writeFileSync('api.json', JSON.stringify({ ...NOTES_DOCUMENT, ...changes }));
  return 'api.json';
}

describe('the document', () => {
  it('may be a path on the server, and its draft passes the trial', async () => {
    const { url } = await startNotes();
    const { code, err } = await init('/openapi.json', url);
    expect(code, err).toBe(0);
    expect(err).toContain(`Wrote ${DRAFT}.`);
    expect(err).toContain(`faultline test --at ${url} --app ${DRAFT} --yes-harm-it`);
    expect(await doctor(url)).toMatchObject({ code: 0 });
  });

  it('may be YAML as Windows saves it, for an address that has the base path', async () => {
    const { url } = await startNotes();
    writeFileSync('api.yaml', `\uFEFF${stringify(NOTES_DOCUMENT).replaceAll('\n', '\r\n')}`, 'utf16le');
    expect(await init('api.yaml', `${url}/api`)).toMatchObject({ code: 0 });
    expect(draft()).toContain("'/notes'");
  });

  it('may be at the root of the server, although that is also a folder', async () => {
    const { url } = await startNotes(({ path }, response) => path === '/' && response.end(stringify(NOTES_DOCUMENT)));
    expect(await init('/', url)).toMatchObject({ code: 0 });
  });

  it('may be compressed, behind a redirect, and below the path of the address', async () => {
    const { url } = await startNotes(({ path }, response) => {
      if (path === '/api/docs') return response.writeHead(302, { location: 'docs/v1' }).end();
      const packed = gzipSync(JSON.stringify(NOTES_DOCUMENT));
      return path === '/api/docs/v1' && response.writeHead(200, { 'content-encoding': 'gzip' }).end(packed);
    });
    expect(await init('/docs', `${url}/api`)).toMatchObject({ code: 0 });
  });

  it.each<[string, Intercept, RegExp]>([
    ['is absent', () => false, /no such file, and \S+ answers 404\n.*\/openapi\.json/],
    ['needs credentials', needsToken, /answers 401\n.*--header/],
    ['is a page', (_, response) => response.end("<html><script>show({ url: '/v2.json' })"), /web page\n.*\/v2\.json/],
    ['redirects in circles', (_, response) => response.writeHead(302, { location: '/docs' }).end(), /redirects more/],
    ['is too large', ({ path }, response) => path === '/docs' && response.end(Buffer.alloc(2 ** 25 + 1)), /32 MiB/],
  ])('gets a remedy if it %s', async (_, intercept, message) => {
    const { url } = await startNotes(intercept);
    const { code, err } = await init('/docs', url);
    expect(err).toMatch(message);
    expect(code).toBe(254);
    expect(readdirSync('.')).toEqual([]);
  });
});

describe('another origin', () => {
  it('gets no credentials with the request for the document', async () => {
    const [own, other] = [await startNotes(needsToken), await startNotes()];
    expect(await init(`${other.url}/openapi.json`, own.url, BEARER)).toMatchObject({ code: 0 });
    expect(other.requests).toHaveLength(1);
    expect(JSON.stringify(other.requests)).not.toContain(TOKEN);
  });

  it('is not reached through a redirect', async () => {
    const other = await startNotes();
    const own = await startNotes((_, response) => response.writeHead(307, { location: `${other.url}/a` }).end());
    expect((await init('/openapi.json', own.url)).err).toContain('redirects to another origin');
    expect(await init(saved(), own.url)).toMatchObject({ code: 254 });
    expect(other.requests).toEqual([]);
  });

  it('is not reached through servers, references or paths', async () => {
    const [own, other] = [await startNotes(), await startNotes()];
    const { '/notes': collection, '/notes/{id}': item } = NOTES_DOCUMENT.paths;
    const host = `127.0.0.1:${other.port}`;
    const strays = [`//${host}/a`, `@${host}/a`, `${other.url}/a`, '/../a', '/%2e%2e/a'].flatMap((path) =>
      Object.entries<object>({ [path]: collection, [`${path}/{id}`]: item }),
    );
    const paths = { ...NOTES_DOCUMENT.paths, ...Object.fromEntries(strays), '/b': { $ref: `${other.url}/b.json` } };
    const { code, err } = await init(saved({ servers: [{ url: `${other.url}/api` }], paths }), own.url);
    expect(code, err).toBe(0);
    expect(err).toContain(`warning: /b is left out, because it refers to ${other.url}/b.json, which is a URL`);
    expect(other.requests).toEqual([]);
    expect(writes(own.requests).filter(({ path }) => !path.startsWith('/api/notes'))).toEqual([]);
  });
});

describe('a token', () => {
  it('is taken from the variable that has it', async () => {
    const { url } = await startNotes(needsToken);
    const { err } = await init(`${url}/openapi.json`, url, BEARER, { NOTES_TOKEN: TOKEN });
    expect(draft()).toContain('authorization: `Bearer ${process.env.NOTES_TOKEN}`');
    expect(draft() + err).not.toContain(TOKEN);
    vi.stubEnv('NOTES_TOKEN', TOKEN);
    expect(await doctor(url)).toMatchObject({ code: 0 });
  });

  it('gets a variable, whose absence is explained', async () => {
    const { url } = await startNotes(needsToken);
    expect((await init('/openapi.json', url, BEARER)).err).toContain('export API_TOKEN=');
    expect(draft()).toContain('// Set API_TOKEN in the environment');
    const { out, err } = await doctor(url);
    expect(out + err).toContain('the header authorization ends in undefined');
  });

  it('is hidden if the server repeats it', async () => {
    const { url } = await startNotes(
      ({ method, headers }, response) =>
        method === 'DELETE' && response.writeHead(400).end(`not allowed for ${String(headers['x-tenant'])}`),
    );
    const { err } = await init('/openapi.json', url, ['--header', `X-Tenant: ${TOKEN}x`]);
    expect(draft()).toContain('not allowed for ***');
    expect(draft() + err).not.toContain(TOKEN);
  });
});

describe('--login', () => {
  const withSession: Intercept = ({ path, headers }, response) => {
    if (path === '/session') return response.writeHead(200, { 'set-cookie': 'sid=a1b2c3d4e5f6' }).end();
    const isKnown = headers.cookie === 'sid=a1b2c3d4e5f6' && headers['x-client'] === 'test';
    return !isKnown && response.writeHead(401).end();
  };

  it('provides the session and the headers, also for the draft', async () => {
    const { url } = await startNotes(withSession);
    const login = "export async function login(api) { await api.post('/session'); }";
    writeFileSync("it's-mine.mjs", `${login}\nexport const headers = { 'x-client': 'test' };`);
    const { code, err } = await init('/openapi.json', url, ['--login', "it's-mine.mjs", '--header', 'Accept: */*']);
    expect(code, err).toBe(0);
    expect(await doctor(url)).toMatchObject({ code: 0 });
  });

  it.each([
    ["export const login = (api) => api.post('/absent');", /login failed\n.*POST \/absent.*404/],
    ['export const helper = 1;', /login\.mjs: it exports neither login/],
    ["export const port = 'http';", /login\.mjs: port cannot be/],
  ])('explains %s', async (source, message) => {
    const { url } = await startNotes();
    writeFileSync('login.mjs', source);
    expect((await init('/openapi.json', url, ['--login', 'login.mjs'])).err).toMatch(message);
  });
});

describe('no request is sent', () => {
  it.each([
    ['a file', () => writeFileSync(DRAFT, 'mine')],
    ['a dangling link', () => symlinkSync('absent', DRAFT)],
  ])('if %s has the name of the draft', async (_, create) => {
    const { url, requests } = await startNotes();
    create();
    expect((await init('/openapi.json', url)).err).toContain(`${DRAFT} already exists`);
    expect(requests).toEqual([]);
  });

  it('without consent on the command line, even on loopback', async () => {
    const { url, requests } = await startNotes();
    const words = ['init', 'app', '--openapi', '/openapi.json', '--at', url];
    const { code, err } = await run(words, '', { FAULTLINE_YES_HARM_IT: '1' });
    expect(err).toMatch(/every operation[^]*send mail or take payments[^]*add --yes-harm-it/);
    expect(code).toBe(254);
    expect(requests).toEqual([]);
  });

  it('to a copy that reaches the internet, without consent', async () => {
    writeFileSync('compose.yaml', 'services: {}');
    writeFileSync('login.mjs', 'export const internet = true;');
    const words = ['init', 'app', '--openapi', '/openapi.json', '--compose', 'compose.yaml', '--login', 'login.mjs'];
    expect((await run(words)).err).toMatch(/exports internet[^]*add --yes-harm-it/);
  });

  it('by a drafted file outside a private copy, without consent', async () => {
    const { url, requests } = await startNotes();
    const api = new FakeApi();
    addCollection(api, '/api/notes', object({ title: STRING }));
    writeFileSync(DRAFT, (await api.draft()).text);
    for (const words of [['test'], ['doctor'], ['test', '--start', 'false']]) {
      const { code, err } = await run([...words, '--at', url, '--app', resolve(DRAFT)]);
      expect(err).toMatch(/exports onlyInCopy[^]*add --yes-harm-it/);
      expect(code).toBe(254);
    }
    expect(requests).toEqual([]);
  });

  it.each([
    [['--header', TOKEN], 'needs a name, a colon and a value'],
    [['--header', 'Authorization: Bearer '], 'has no value'],
    [['--header', 'Authorization: Bearer $TOKEN'], 'Use double quotes'],
    [['--header', `A: ${TOKEN}\nB: 1`], 'on one line'],
    [[...BEARER, ...BEARER], 'names authorization twice'],
    [['--system', 'etcd'], 'takes no options except'],
    [['--openapi', 'absent.json'], 'there is no such file'],
  ])('after the mistake %j', async (words, message) => {
    const { url, requests } = await startNotes();
    const { err } = await init('/openapi.json', url, words);
    expect(err).toContain(message);
    expect(err).not.toContain(TOKEN);
    expect(requests).toEqual([]);
  });

  it.each([
    [['app', '--openapi', '/openapi.json'], '--openapi needs a server'],
    [['app', '--header', 'A: 1'], '--header is only for drafting'],
    [['--openapi', '/openapi.json'], '--openapi is only for drafting'],
  ])('by init %j', async (words, message) => {
    expect((await run(['init', ...words])).err).toContain(message);
    expect(readdirSync('.')).toEqual([]);
  });
});

describe('--without', () => {
  it('keeps an operation from being sent', async () => {
    const { url, requests } = await startNotes();
    expect(await init('/openapi.json', url, ['--without', 'DELETE /notes/{id}'])).toMatchObject({ code: 0 });
    expect(requests.map(({ method }) => method)).not.toContain('DELETE');
    expect(draft()).toMatch(/Named by --without.*\n.*DELETE \/notes/);
  });

  it('refuses a misspelled operation before any write', async () => {
    const { url, requests } = await startNotes();
    expect((await init('/openapi.json', url, ['--without', 'DELETE /note'])).err).toContain('has no operation');
    expect(writes(requests)).toEqual([]);
  });
});

it('says that a server does not speak TLS', async () => {
  const { port } = await startNotes();
  expect((await init(saved(), `https://127.0.0.1:${port}`)).err).toContain('it does not speak TLS');
});

describe('in the middle of a draft', () => {
  it('an interruption leaves no file', async () => {
    const interruption = new AbortController();
    const { url } = await startNotes(({ method }) => {
      if (method === 'PATCH') interruption.abort();
      return method === 'PATCH';
    });
    const words = ['init', 'app', '--openapi', '/openapi.json', '--at', url, '--yes-harm-it'];
    expect(await run(words, '', {}, { signal: interruption.signal })).toMatchObject({ code: 130 });
    expect(existsSync(DRAFT)).toBe(false);
  });

  it('a new file of the same name is kept', async () => {
    const { url } = await startNotes(({ method }) => method === 'POST' && writeFileSync(DRAFT, 'mine'));
    expect(await init('/openapi.json', url)).toMatchObject({ code: 254 });
    expect(draft()).toBe('mine');
  });
});
