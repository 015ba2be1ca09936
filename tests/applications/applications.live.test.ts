import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer as createHttpServer, type RequestListener } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, it } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { faultline, run, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();

async function startServer(bugs: string): Promise<string> {
  const server = execa(process.execPath, [join(import.meta.dirname, '../fixtures/dev-server.mjs')], {
    env: { BUGS: bugs, PORT: '0' },
    reject: false,
  });
  afterAll(() => void server.kill());
  const exit = server.then(({ stderr }) => Promise.reject(new Error(`the server exited: ${stderr}`)));
  const [port] = (await Promise.race([once(server.stdout, 'data'), exit])) as [Buffer];
  return `127.0.0.1:${String(port).trim()}`;
}

const [correct, buggy] = await Promise.all([startServer(''), startServer('oversell,charge-twice,lose-job')]);

/** A round with one action follows the load, so even the shortest load reaches `sometimes` here. */
const STOCK = `{
  setup: (api, id) => api.put('/products/' + id, { stock: 1 }),
  actions: { buy: (api, id) => api.post('/products/' + id) },
  read: (api, id) => api.get('/products/' + id),
  always: (product) => product.sold <= 1,
  sometimes: (product) => product.stock === 0,
}`;

const CHARGES = `{
  retry: true,
  actions: { charge: (api, id, n) => api.post('/charges/' + id, { amount: n }) },
  read: (api, id) => api.get('/charges/' + id),
  model: class { total = 0; charge(n) { this.total += n; } read() { return this.total; } },
}`;

const ORDERS = `{
  calls: 4,
  actions: { order: (api, id, n) => api.post('/orders/' + id, { n }) },
  read: (api, id) => api.get('/orders/' + id),
  eventually: (orders) => orders.every((order) => order.shipped),
}`;

const ALL = `export const tests = { stock: ${STOCK}, charges: ${CHARGES}, orders: ${ORDERS} };`;

/** A file whose only test is one of the above, with some fields replaced. */
const stockWith = (fields = ''): string => `export const tests = { stock: { ...${STOCK}, ${fields} } };`;
const chargesWith = (fields: string): string => `export const tests = { charges: { ...${CHARGES}, ${fields} } };`;

/** The load ends by itself once its only test has failed and no smaller round fails. */
const UNTIL_FOUND = '100s';

interface Setting {
  readonly at?: string;
  readonly time?: string;
  readonly more?: readonly string[];
}

let files = 0;

/** Runs a test file in this process. `text` is all that was printed, on one line. */
async function tested(source: string, { at = correct, time = '1s', more = [] }: Setting = {}) {
  const name = `app-${++files}`;
  const results = join(folder, name);
  const app = file(`${name}.mjs`, source);
  const argv = ['test', '--at', at, '--app', app, '--time', time, '--seed', '1', '--results', results, ...more];
  const { code, out, err } = await run(argv);
  return { code, text: `${err}${out}`.replace(/\s+/g, ' '), results };
}

function storedFiles(results: string): readonly string[] {
  const entries = readdirSync(results, { recursive: true, withFileTypes: true });
  return entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
}

function testsIn(results: string): NonNullable<StoredResults['tests']> {
  const path = storedFiles(results).find((one) => one.endsWith('results.json')) ?? '';
  return (JSON.parse(readFileSync(path, 'utf8')) as StoredResults).tests ?? [];
}

const verdictsIn = (results: string): string[] => testsIn(results).map(({ name, verdict }) => `${name}: ${verdict}`);

describe('an application with planted bugs', () => {
  it('passes every test while the bugs are off', async () => {
    const { code, text, results } = await tested(ALL, { time: '2s' });
    expect(text).toContain('3 tests passed');
    expect(verdictsIn(results)).toEqual(['stock: valid', 'charges: valid', 'orders: valid']);
    expect(code).toBe(0);
  });

  it('breaks always by overselling, and the smallest round has two purchases', async () => {
    const { code, text, results } = await tested(ALL, { at: buggy, time: UNTIL_FOUND, more: ['--tests', 'stock'] });
    expect(text).toContain('read returned {"stock":-1,"sold":2}, which breaks always');
    expect(text).toMatch(/┌ buy POST \/products\/\S+ → 200 .*└ buy POST/);
    expect(text).toContain('Two calls of buy ran at the same time.');
    expect(verdictsIn(results)).toEqual(['stock: invalid']);
    expect(testsIn(results)[0]?.steps?.map(({ call }) => call)).toEqual(['setup', 'buy', 'buy', 'read']);
    expect(code).toBe(1);
  });

  it('contradicts the model by charging for a repeated request', async () => {
    const { code, text, results } = await tested(ALL, { at: buggy, time: UNTIL_FOUND, more: ['--tests', 'charges'] });
    expect(text).toMatch(/read returned \d+, but the model expects \d+/);
    expect(text).toContain('The client repeated charge with the same Idempotency-Key.');
    expect(testsIn(results)).toMatchObject([{ name: 'charges', broken: 'model' }]);
    expect(code).toBe(1);
  });

  it('breaks eventually by losing a job', async () => {
    const source = `${ALL} export const settleMs = 2000;`;
    const { code, text, results } = await tested(source, { at: buggy, more: ['--tests', 'orders'] });
    expect(text).toMatch(/after the load, read returned .*"shipped":false.*, which breaks eventually/);
    expect(testsIn(results)).toMatchObject([{ name: 'orders', broken: 'eventually' }]);
    expect(code).toBe(1);
  });
});

describe('a test file', () => {
  it('proves too little if sometimes never holds', async () => {
    const { code, text } = await tested(stockWith('sometimes: (product) => product.stock === 7'));
    expect(text).toContain('sometimes held for no read');
    expect(code).toBe(2);
  });

  it('proves too little with one client', async () => {
    const { code, text } = await tested(stockWith(), { at: buggy, more: ['--concurrency', '1'] });
    expect(text).toContain('no two calls ran at the same time');
    expect(code).toBe(2);
  });

  it('logs in, and neither its token nor a password is printed or stored', async () => {
    const { code, text, results } = await tested(`
      export async function login(api) {
        const { token } = await api.post('/login', { password: 'the-password' });
        return { authorization: 'Bearer ' + token };
      }
      ${stockWith(`actions: {
        buy: (api, id) => api.post('/products/' + id, { password: 'the-password' }),
        whoAmI: (api) => api.get('/me'),
      }`)}`);
    expect(code, text).toBe(0);
    const everything = [text, ...storedFiles(results).map((path) => readFileSync(path, 'utf8'))].join('\n');
    expect(everything).toContain('"path":"/me"');
    expect(everything.match(/a-token-of-the-test-server|the-password/g)).toBeNull();
  });

  it('brings its own client with connect', async () => {
    const source = `
      export const connect = ({ host, port }) => ({
        async product(method, id, body) {
          const response = await fetch('http://' + host + ':' + port + '/products/' + id, { method, body });
          return await response.json();
        },
      });
      ${stockWith(`
        setup: (shop, id) => shop.product('PUT', id, '{"stock":1}'),
        actions: { buy: (shop, id) => shop.product('POST', id) },
        read: (shop, id) => shop.product('GET', id),
      `)}`;
    const passed = await tested(source);
    expect(passed.code, passed.text).toBe(0);
    const failed = await tested(source, { at: buggy, time: UNTIL_FOUND });
    expect(failed.text).toMatch(/buy n = \d+ → \{"ok":true\}/);
    expect(failed.code).toBe(1);
  });

  it('may use the names of built-in operations, and spaces', async () => {
    const { code, text, results } = await tested(`
      const stock = ${STOCK};
      const { buy } = stock.actions;
      const actions = { txn: buy, write: buy, add: buy, cas: buy, 'buy now': buy };
      export const tests = { 'last unit/é-2': { ...stock, actions } };`);
    expect(code, text).toBe(0);
    expect(verdictsIn(results)).toEqual(['last unit/é-2: valid']);
  });

  // In this process, the test runner would compile it.
  it('may be written in TypeScript', async () => {
    const app = file('typed.ts', stockWith('always: (product: { sold: number }): boolean => product.sold <= 1'));
    const results = join(folder, 'typed');
    const options = ['--at', correct, '--app', app, '--time', '1s', '--results', results];
    const { exitCode, stderr } = await faultline('test', ...options);
    expect(exitCode, stderr).toBe(0);
    expect(verdictsIn(results)).toEqual(['stock: valid']);
  });
});

describe('a mistake ends with exit code 254 and its cause', () => {
  async function expectMistake(source: string, cause: string | RegExp, setting?: Setting): Promise<void> {
    const { code, text } = await tested(source, setting);
    expect(text).toMatch(cause);
    expect(code).toBe(254);
  }

  it.each([
    ['no tests', 'export const tests = {};', 'it exports no tests'],
    ['a typo in an export', `${ALL} export const header = {};`, 'Did you mean headers?'],
    ['a typo in outcome', `${ALL} export const outcomes = () => 'ok';`, 'Did you mean outcome?'],
    ['seconds in settleMs', `${ALL} export const settleMs = 30;`, 'settleMs cannot be 30'],
    ['a typo in a field', stockWith('allways: () => true'), 'no field allways. Did you mean always?'],
    ['no actions', stockWith('actions: {}'), 'stock: actions cannot be'],
    ['read among the actions', stockWith('actions: { read() {} }'), 'an action cannot be called read'],
    ['nothing to check', stockWith('always: undefined, read: undefined'), 'stock: it checks nothing'],
    ['a rule without a read', stockWith('read: undefined'), 'its rules have no read to judge'],
    ['retry with connect', `${ALL} export const connect = () => ({});`, 'which connect replaces'],
    ['private fields', chargesWith('model: class { #n = 0; read() { return this.#n; } }'), 'private fields'],
  ])('in the form of the file: %s', (_, source, cause) => expectMistake(source, cause));

  it.each([
    [
      'a wrong path',
      stockWith("actions: { buy: (api) => api.post('/product') }"),
      /buy never succeeded .*POST \/product → 404.*Check the path/,
    ],
    [
      'a wrong path in setup',
      stockWith("setup: (api) => api.put('/product')"),
      /setup failed setup: PUT \/product → 404/,
    ],
    ['a redirect', stockWith("actions: { buy: (api) => api.post('/moved') }"), /→ 307.*Redirects are not followed/],
    ['a page', stockWith("read: (api) => api.get('/page')"), 'read returns an HTML page'],
    ['no await', stockWith("read: (api, id) => api.get('/products/' + id).sold"), 'read never returns anything'],
    ['no request', stockWith('actions: { buy() {} }'), 'its actions send no request'],
    [
      'a missing token',
      `${ALL} export const headers = { authorization: 'Bearer ' + process.env.NO_SUCH };`,
      'ends in undefined',
    ],
    ['a URL', stockWith("read: (api) => api.get('http://localhost/me')"), 'is not a path'],
    ['an unknown option', stockWith("read: (api) => api.get('/me', {}, { refused: 1 })"), 'no option refused'],
    ['no login', stockWith("read: (api) => api.get('/me')"), /GET \/me → 401.*needs credentials/],
    [
      'a login that fails',
      `${ALL} export const login = (api) => api.post('/signin');`,
      /login failed .*\/signin → 404/,
    ],
    ['a login without headers', `${ALL} export const login = () => 'abc';`, 'login returned a string'],
    [
      'an error of the server',
      stockWith("read: (api) => api.get('/broken')"),
      /read failed .*→ 500 \{"error":"boom"\}/,
    ],
    ['an action that throws', stockWith("actions: { buy() { throw new Error('oops'); } }"), /buy failed .*oops/],
    [
      'a connect that throws',
      `${stockWith()} export function connect() { throw new Error('oops'); }`,
      /connect failed .*oops/,
    ],
  ])('in a request: %s', (_, source, cause) => expectMistake(source, cause));

  it.each([
    ['a rule that one client breaks', stockWith('always: ({ sold }) => sold === 0'), /breaks always.*one client/],
    ['a rule that throws', stockWith('always: ({ orders }) => orders.length'), 'always threw for {"stock":'],
    ['an async rule', stockWith('always: async () => true'), 'always returned a promise'],
    ['a rule without return', stockWith('always: ({ sold }) => { sold <= 1; }'), /it needs a return/],
    [
      'a state that never comes',
      `${stockWith('eventually: ({ sold }) => sold === 7')} export const settleMs = 500;`,
      /breaks eventually.*Is the worker running\?/,
    ],
    [
      'a model that one client contradicts',
      chargesWith('model: class { charge() {} read() { return 0; } }'),
      /the model expects 0 .*one client/,
    ],
    ['a model that throws', chargesWith('model: class { charge(n) { this.all.push(n); } }'), 'the model threw'],
    ['an async model', chargesWith('model: class { async read() { return 0; } }'), 'the model returned a promise'],
    ['a model without return', chargesWith('model: class { charge() {} read() {} }'), 'the model accepts every answer'],
    [
      'a typo in a model',
      chargesWith('model: class { charge() { return null; } raed() { return 0; } }'),
      'has a method raed, but none called read',
    ],
    [
      'a setup that resets other rounds',
      chargesWith("setup: (api) => api.post('/reset')"),
      'Each round needs data of its own',
    ],
  ])('in what is checked: %s', (_, source, cause) => expectMistake(source, cause));

  it('in a rule that throws only during the load', () => {
    const source = stockWith('always: (product) => product.sold <= 1 || product.refunds.length > 0');
    return expectMistake(source, 'always threw for {"stock":-', { at: buggy, time: UNTIL_FOUND });
  });

  it('in --tests', () => expectMistake(ALL, 'Did you mean stock?', { more: ['--tests', 'stok'] }));

  it('in --attach, which cannot tell an application from its dependencies', async () => {
    const { code, err } = await run(['test', '--attach', 'shop', '--app', file('attached.mjs', ALL)]);
    expect(code).toBe(254);
    expect(err).toContain('--app cannot be combined with --attach');
  });

  it('in the address', async () => {
    const listener = createServer().listen(0, '127.0.0.1');
    await once(listener, 'listening');
    const { port } = listener.address() as AddressInfo;
    await once(listener.close(), 'close');
    await expectMistake(ALL, /cannot connect.*that the server is running/, { at: `127.0.0.1:${port}` });
  });
});

it('sends the host of --at, so that no request reaches the default site', async () => {
  const hosts = new Set<unknown>();
  await using server = createHttpServer((request, response) => {
    hosts.add(request.headers.host);
    response.writeHead(404, { connection: 'close' }).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const at = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  await tested(stockWith(), { at: `http://${at}` });
  expect([...hosts]).toEqual([at]);
});

const COUNTER = `export const tests = { count: {
  actions: { add: (api, id) => api.post('/' + id) },
  read: (api, id) => api.get('/' + id),
  always: (count, calls) => count >= calls.filter((call) => call.ok).length,
} };`;

/** A correct server for that test. */
function counter(): RequestListener {
  const counts = new Map<unknown, number>();
  return ({ method, url }, response) => {
    counts.set(url, (counts.get(url) ?? 0) + Number(method === 'POST'));
    response.end(String(counts.get(url)));
  };
}

async function listening(server: ReturnType<typeof createHttpServer | typeof createHttpsServer>): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const hasOpenssl = !(await execa('openssl', ['version'], { reject: false })).failed;

it.skipIf(!hasOpenssl)('speaks TLS to a development server below a base path (needs openssl)', async () => {
  const [key, cert] = [join(folder, 'key.pem'), join(folder, 'cert.pem')];
  const flags = '-x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=test';
  await execa`openssl req ${flags.split(' ')} -keyout ${key} -out ${cert}`;
  const roots = new Set<unknown>();
  await using server = createHttpsServer({ key: readFileSync(key), cert: readFileSync(cert) }, counter());
  server.on('request', ({ url }) => roots.add(url?.split('/')[1]));
  const address = await listening(server);

  const { code, text } = await tested(COUNTER, { at: `https://${address.replace('127.0.0.1', 'localhost')}/Shop/` });
  expect(code, text).toBe(0);
  expect([...roots]).toEqual(['Shop']);
  expect((await tested(COUNTER, { at: address })).text).toContain('has https:// if it speaks TLS');
});

it('asks for outcome if a correct server refuses with status 200', async () => {
  const count = counter();
  const busy = new Set<unknown>();
  await using server = createHttpServer((request, response) => {
    if (request.method === 'GET') return count(request, response);
    if (busy.has(request.url)) return void response.end('"busy"');
    busy.add(request.url);
    setTimeout(() => busy.delete(request.url) && count(request, response), 5);
  });
  const at = await listening(server);
  const asked = await tested(COUNTER, { at });
  expect(asked.text).toMatch(/200 "busy".*Export outcome/);
  expect(asked.code).toBe(254);
  const told = await tested(`${COUNTER} export const outcome = ({ body }) => body === 'busy' && 'refused';`, { at });
  expect(told.code, told.text).toBe(0);
});

it('passes on a server that keeps forgetting its sessions', async () => {
  const count = counter();
  let [session, requests] = [0, 0];
  await using server = createHttpServer((request, response) => {
    if (++requests % 100 === 0) session++;
    if (request.url === '/login') response.writeHead(200, { 'set-cookie': `sid=${session}` }).end();
    else if (request.headers.cookie === `sid=${session}`) count(request, response);
    else response.writeHead(302, { location: '/login' }).end('-1');
  });
  const source = `${COUNTER} export const login = (api) => api.post('/login');`;
  const { code, text } = await tested(source, { at: await listening(server), time: '2s' });
  expect(code, text).toBe(0);
  expect(session).toBeGreaterThan(0);
});

it.each([
  [406, 'Not Acceptable', 'faultline sends accept: application/json'],
  [403, '{"message":"Missing or null Origin"}', 'export const headers = { origin:'],
  [403, 'CSRF verification failed', 'may lack a CSRF token'],
  [302, '', 'add { answeredBy: 302 }'],
  [200, '{"errors":[{"message":"No such field"}]}', /never succeeded .*No such field.*Check the query/],
])('has a remedy for a setup that gets %i %s', async (status, body, remedy) => {
  await using server = createHttpServer((_request, response) => response.writeHead(status).end(body));
  const setup = "setup: (api) => api.post('/graphql', { query: 'mutation { create }' })";
  const { code, text } = await tested(stockWith(setup), { at: await listening(server) });
  expect(text).toMatch(remedy);
  expect(code).toBe(254);
});

it('says where a header came to be undefined', async () => {
  const setup = "setup: async (api) => api.as('ann', { authorization: 'Bearer ' + (await api.get('/none')).token })";
  const { text } = await tested(stockWith(setup));
  expect(text).toMatch(/stock: setup: the header authorization ends in undefined \(.*:\d+\) setup: GET \/none → 404/);
});
