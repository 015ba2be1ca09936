// Plants a secret in every place where a user can put one, and searches all that faultline prints and stores.
import { once } from 'node:events';
import { appendFileSync, cpSync, lstatSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { inflateSync } from 'node:zlib';
import { execa } from 'execa';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { unzip } from '../../commands/server/testing/unzip.js';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { imageVariables } from '../../clusters/docker/testing/stand-in.js';
import { standIn as nodeImage } from '../../clusters/docker/testing/stand-ins/node.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';
import { longIf } from '../support/long-runs.js';

const { folder } = scratchFolder();
const SERVER = join(import.meta.dirname, '../fixtures/telltale/server.mjs');

/** Every secret has this word, so one search finds them all, also in a URL and if only their start is left. */
const MARK = 'Planted';
const planted = (place: string): string => `${MARK}-${place}+7f/3a9`;

/** The places in a text where a secret stands, either as it is or in Base64. */
function leaksIn(text: string): string[] {
  const words = new Set(
    text
      .replace(/%2B/gi, '+')
      .replace(/%2F/gi, '/')
      .match(/[\w+/-]{10,}/g),
  );
  const decoded = [...words].flatMap((word) => [0, 1, 2, 3].map((i) => String(Buffer.from(word.slice(i), 'base64'))));
  return [text, ...decoded]
    .filter((form) => form.includes(MARK))
    .map((form) => form.slice(Math.max(0, form.indexOf(MARK) - 40), form.indexOf(MARK) + 40));
}

/** The texts in a file, which may be an archive or a page with compressed data. */
function textsIn(name: string, bytes: Buffer): [name: string, text: string][] {
  if (name.endsWith('.zip')) return [...unzip(bytes)].flatMap(([part, content]) => textsIn(`${name}/${part}`, content));
  const packed = name.endsWith('report.html') ? /id="data">([^<]+)/.exec(String(bytes))?.[1] : undefined;
  return [[name, String(bytes) + (packed === undefined ? '' : String(inflateSync(Buffer.from(packed, 'base64'))))]];
}

/** A folder with a user's files. All output of its commands goes to `out`. */
function project(name: string, files: Record<string, string>, variables: Record<string, string> = {}) {
  const cwd = join(folder, name);
  const out = join(cwd, 'out');
  mkdirSync(out, { recursive: true });
  for (const [file, text] of Object.entries(files)) writeFileSync(join(cwd, file), text);
  const inCi = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: 'out/summary.md', FAULTLINE_DEBUG: '1' };
  const expectExit = async (code: number, command: string, env = variables): Promise<string> => {
    const options = { cwd, reject: false, all: true, env: { ...inCi, ...env } } as const;
    const { exitCode, all } = await execa(process.execPath, [BIN, ...command.split(' ')], options);
    appendFileSync(join(out, 'console.txt'), `${all}\n`);
    expect(exitCode, `${command}\n${all}`).toBe(code);
    return all;
  };
  const leaks = (): string[] =>
    readdirSync(out, { recursive: true, encoding: 'utf8' })
      .filter((file) => !file.includes('latest') && lstatSync(join(out, file)).isFile())
      .flatMap((file) => textsIn(file, readFileSync(join(out, file))))
      .flatMap(([file, text]) => leaksIn(text).map((leak) => `${file}: ${leak}`));
  const read = (file: string): string => readFileSync(join(cwd, file), 'utf8');
  return { cwd, expectExit, leaks, read };
}

const server = execa(process.execPath, [SERVER, '127.0.0.1', '0'], { reject: false, buffer: false });
afterAll(() => void server.kill());
const at = `127.0.0.1:${String(await once(server.stdout, 'data')).trim()}`;
server.stdout.resume();

const VARIABLES = {
  SHOP_API_KEY: planted('variable'),
  ADMIN_PASSWORD: `${planted('words')} and "${MARK}" ü`,
  VISITOR: planted('unlabeled-variable'),
  DATABASE_URL: `postgres://shop:${encodeURIComponent(planted('url'))}@db/shop`,
};

/** A module with the secrets that any of a user's modules can get at. */
const MODULES = {
  'settings.json': JSON.stringify({ clientSecret: planted('json') }),
  'api-key.txt': `${planted('file')}\n`,
  'logins.mjs': `import { readFileSync } from 'node:fs';
    const password = '${planted('module')}';
    const KEY = '${MARK}0constant7f3a9';
    process.env.LATE_TOKEN = ['Plan', 'ted-late-7f3a9'].join('');
    export const all = [
      password, KEY, process.env.LATE_TOKEN, process.env.SHOP_API_KEY, process.env.ADMIN_PASSWORD,
      process.env.DATABASE_URL, readFileSync('api-key.txt', 'utf8').trim(),
      JSON.parse(readFileSync('settings.json', 'utf8')).clientSecret,
    ];
    console.log('loaded', all);
    process.stderr.write(Buffer.from(all.join(' ') + '\\n'));`,
};

const APP = `import { all } from './logins.mjs';
  export const headers = { 'x-api-key': '${planted('header')}', cookie: 'sid=' + process.env.VISITOR };
  let session;
  export async function login(api) {
    session = await api.post('/login', { pass: '${planted('login')}' });
    return { authorization: 'Bearer ' + session.token };
  }
  const asProxy = { headers: { 'proxy-authorization': 'Basic ' + btoa('ann:${planted('unlabeled')}') } };
  const stock = {
    actions: {
      buy: (api, id) =>
        api.post('/' + id + '?key=${MARK}0query7f3a9', { pass: process.env.ADMIN_PASSWORD, r: session.refresh, all }),
    },
    read: (api, id) => api.get('/' + id + '?' + new URLSearchParams({ k: all[3], t: session.token }), asProxy),
    always: (product) => product.sold <= 1,
  };
  export const tests = {
    stock,
    broken: { ...stock, read: (api) => api.post('/broken', { all }) },
    throwing: { ...stock, always: (product) => { throw new Error(product.echo.join(' ')); } },
  };`;

const STORE = '--results out --junit out/junit.xml --seed 1';

describe('no output has a secret', () => {
  it('the search would find one', () => {
    const forms = [planted('a'), encodeURIComponent(planted('a')), `x=${btoa(`u:${planted('a')}`)}`];
    expect(forms.map((form) => leaksIn(form).length)).toEqual([1, 1, 1]);
  });

  it('with a test file', async () => {
    const { expectExit, leaks, read } = project('app', { ...MODULES, 'app.mjs': APP }, VARIABLES);
    const test = `test --at ${at} --app app.mjs --time 2s ${STORE} --tests`;
    await expectExit(EXIT.usage, `${test} broken`);
    await expectExit(EXIT.usage, `${test} throwing`);
    await expectExit(EXIT.invalid, `${test} stock --json --verbose`);
    await expectExit(EXIT.invalid, 'check out/latest');
    await expectExit(EXIT.valid, 'bundle out/latest --sources --out out/bug.zip');
    expect(read('out/latest/history.ndjson')).toMatch(/postgres:\/\/shop:\*\*\*\w+@db/);
    expect(leaks()).toEqual([]);
  });

  it('with a client file', async () => {
    const client = `import { all } from './logins.mjs';
      const data = new Map();
      let reads = 0;
      const ask = ({ host, port }) => fetch('http://' + host + ':' + port).then((response) => response.text());
      export const write = (node, key, value) => ask(node).then(() => void data.set(key, value));
      export async function read(node, key) {
        await ask(node);
        if (key.includes('trial')) return data.get(key) ?? null;
        if (++reads % 2) throw Object.assign(new Error('refused ' + all.join(' ')), { code: all[0] });
        return -1;
      }`;
    const { expectExit, leaks, read } = project('client', { ...MODULES, 'client.mjs': client }, VARIABLES);
    await expectExit(EXIT.invalid, `test --at ${at} --client client.mjs --time 2s ${STORE}`);
    await expectExit(EXIT.invalid, 'check out/latest --explain out/why.html');
    await expectExit(EXIT.valid, 'bundle out/latest --sources --out out/bug.zip');
    expect(read('out/latest/history.ndjson')).toContain('refused *** ***');
    expect(leaks()).toEqual([]);
  });

  it.each(['register', 'set', 'list-append'])(
    'in the explanation of a history file with the model %s',
    async (model) => {
      const [first, second] = [
        VARIABLES.SHOP_API_KEY,
        { password: planted('field'), url: `redis://u:${MARK}-7f3a9@db` },
      ];
      const [write, read] = {
        register: [
          { f: 'write', value: first },
          { f: 'read', value: second },
        ],
        set: [
          { f: 'add', value: first },
          { f: 'read', value: [second] },
        ],
      }[model] ?? [
        { f: 'txn', value: [['append', 'k', first]] },
        { f: 'txn', value: [['r', 'k', [second]]] },
      ];
      const events = [write, read].flatMap((call) => ['invoke', 'ok'].map((type) => ({ process: 0, type, ...call })));
      const history = events.map((event, time) =>
        JSON.stringify({ ...event, time, node: `http://u:${MARK}-node9@db` }),
      );
      const { expectExit, leaks, read: textOf } = project(model, { 'history.ndjson': history.join('\n') }, VARIABLES);
      await expectExit(EXIT.invalid, `check history.ndjson --model ${model} --explain out/why.html`);
      expect(textOf('out/why.html')).toContain('***');
      expect(leaks()).toEqual([]);
    },
  );

  it('with an adapter, its options and a suite', async () => {
    const adapter = `import { resolve } from 'node:path';
      import { defineSystem } from 'faultline';
      import { all } from './logins.mjs';
      const data = new Map();
      export default defineSystem({
        name: 'telltale',
        workloads: ['set'],
        nodes: 1,
        options: { password: '', url: '' },
        // Only the real log matches.
        logPatterns: [/ted-module/],
        start(node, { systemOptions, log }) {
          const { host, port } = node.listen('client');
          if (!systemOptions.password.endsWith('3a9')) throw new Error('wrong password');
          const secrets = [...all, ...Object.values(systemOptions)];
          log('starting with ' + secrets.join(' '));
          console.error(secrets);
          return [process.execPath, resolve('server.mjs'), host, String(port), ...secrets];
        },
        status: async () => ({ role: 'leader', login: all[0] }),
        client: {
          connect: () => data,
          operations: {
            read: (_, { key }) => data.get(key) ?? [],
            add: (_, { key, value }) => void data.set(key, [...(data.get(key) ?? []), value]),
          },
        },
      });`;
    const files = {
      ...MODULES,
      'adapter.mjs': adapter,
      'server.mjs': readFileSync(SERVER, 'utf8'),
      'config.json': JSON.stringify({ option: `password=${planted('config')}` }),
      'nightly.yaml': `name: nightly\nentries: [{ name: one, seeds: 2, option: { password: ${planted('suite')} } }]`,
    };
    const { expectExit, leaks, read } = project('adapter', files, VARIABLES);
    const test = `test --plugin adapter.mjs --system telltale --nemesis none --time 1s ${STORE}`;
    const options = `password=${planted('flag')},url=amqp://ann:${MARK}7f3a9@queue`;
    await expectExit(EXIT.valid, `${test} --config config.json --dry-run --json`);
    await expectExit(EXIT.invalid, `${test} --suite nightly.yaml --parallel 2`);
    await expectExit(EXIT.invalid, `${test} -o ${options}`);
    expect(await expectExit(EXIT.invalid, 'check out/latest')).toContain('these are its original results');
    await expectExit(EXIT.valid, 'bundle out/latest --sources --out out/bug.zip');
    await expectExit(EXIT.valid, 'list --results out');
    expect(await expectExit(EXIT.usage, 'replay out/latest')).toContain('needs -o password and url again');
    const again = await expectExit(EXIT.usage, 'replay out/latest', { ...VARIABLES, FAULTLINE_OPTION: options });
    expect(again).toContain('no faults to replay');
    expect(read('out/latest/runner.log')).toContain('starting with *** ***');
    expect(leaks()).toEqual([]);
  });

  it('with an adapter that makes up, loads and prints passwords by itself', async () => {
    const adapter = `import { execFileSync, spawn } from 'node:child_process';
      import { once } from 'node:events';
      import { readFileSync, writeFileSync, writeSync } from 'node:fs';
      import { resolve } from 'node:path';
      import { parseEnv } from 'node:util';
      const madeUp = (place) => ['Plan', 'ted-', place, '-7f3a9'].join('');
      const loaded = [parseEnv(readFileSync('.env', 'utf8')).DB_PWD, readFileSync(resolve('db-password'), 'utf8')];
      const data = new Map();
      export async function install(node, { log }) {
        log('made up ' + madeUp('flag'));
        writeFileSync(node.logDir + '/store.conf', 'requirepass ' + madeUp('settings'));
        execFileSync('echo', ['waited for', ...loaded], { stdio: 'inherit' });
        await once(spawn('echo', ['started with', ...loaded], { stdio: ['ignore', process.stderr, 2] }), 'close');
        writeSync(1, 'wrote ' + loaded.join(' ') + '\\n');
      }
      export function start(node) {
        const { host, port } = node.listen('client');
        const secrets = ['--password', madeUp('flag'), madeUp('settings'), ...loaded];
        return [process.execPath, resolve('server.mjs'), host, String(port), ...secrets];
      }
      export const connect = ({ host, port }) => fetch('http://' + host + ':' + port).then(() => data);
      export const write = (_, key, value) => void data.set(key, value);
      export const read = (_, key) => data.get(key) ?? null;`;
    const files = {
      'adapter.mjs': adapter,
      'server.mjs': readFileSync(SERVER, 'utf8'),
      '.env': `DB_PWD=${planted('dotenv')}`,
      'db-password': planted('file'),
    };
    const { expectExit, leaks } = project('self-made', files);
    const printed = await expectExit(
      EXIT.valid,
      `test --plugin adapter.mjs --nodes 1 --nemesis none --time 1s ${STORE}`,
    );
    expect(printed).toMatch(/waited for \*{3} \*{3}\nstarted with \*{3} \*{3}\nwrote \*+ \*+\n/);
    expect(leaks()).toEqual([]);
  });

  it('in a run that is killed before a token is used', async () => {
    const app = `export const tests = { stock: {
      actions: { buy: (api, id) => api.post('/' + id) },
      read: (api, id) => api.get('/' + id).then(() => ({ sold: 0, ticket: ['Plan', 'ted7f3a9'].join('') })),
      always: (product) => product.sold === 0,
    } };`;
    const { cwd, expectExit, leaks, read } = project('killed', { 'app.mjs': app });
    const command = `test --at ${at} --app app.mjs --time 60s ${STORE}`.split(' ');
    const running = execa(process.execPath, [BIN, ...command], { cwd, reject: false });
    onTestFinished(() => void running.kill());
    await expect.poll(() => read('out/latest/history.ndjson')).toContain('"ticket"');
    running.kill('SIGKILL');
    await running;
    expect(await expectExit(EXIT.unknown, 'check out/latest')).toContain('interrupted');
    expect(leaks()).toEqual([]);
  });

  it('in a replay, which gets a secret option again', async () => {
    const { cwd, expectExit, leaks, read } = project(
      'replay',
      {},
      { FAULTLINE_OPTION: `password=${planted('again')}` },
    );
    cpSync(join(import.meta.dirname, '../fixtures/brittle'), cwd, { recursive: true });
    const schema = `z.object({ brittle: z.boolean().default(true), password: z.string().endsWith('3a9') })`;
    const root = new URL('../..', import.meta.url).href;
    const adapter = read('adapter.mjs').replace('{ brittle: true }', schema).replace('../../../', root);
    writeFileSync(join(cwd, 'adapter.mjs'), `import { z } from 'zod';\n${adapter}`);
    const test = `test --plugin adapter.mjs --system brittle --cluster sim --nodes 1 --nemesis kill ${STORE}`;
    await expectExit(EXIT.invalid, test);
    expect(await expectExit(EXIT.invalid, 'replay out/latest --results out')).toContain('the same history');
    expect(leaks()).toEqual([]);
  });

  it('with a compose project', { timeout: 300_000 }, async ({ skip }) => {
    const obstacle = await composeObstacle();
    skip(obstacle !== undefined, obstacle);
    const shop = {
      image: (await imageVariables(nodeImage))['NODE_IMAGE'],
      command: ['node', '/server.mjs', '0.0.0.0', '3000', `--password=${planted('command')}`],
      environment: {
        SERVER_TOKEN: planted('environment'),
        SERVER_URL: 'redis://:${CACHE_LOGIN}@cache',
        SERVER_MAILER: `${MARK}q7ZkP2xWm9RtB4vL`,
        SERVER_GO: `app:${planted('go')}@tcp(cache:3306)/shop`,
        SERVER_ORACLE: `app/${MARK}oracle@cache`,
      },
      env_file: 'shop.env',
      volumes: ['./server.mjs:/server.mjs:ro'],
      secrets: ['signing'],
      expose: [3000],
    };
    const files = {
      ...MODULES,
      'app.mjs': APP,
      'server.mjs': readFileSync(SERVER, 'utf8'),
      'compose.yaml': JSON.stringify({ services: { shop }, secrets: { signing: { file: 'signing' } } }),
      '.env': `CACHE_LOGIN=${MARK}-dotenv-7f3a9`,
      'shop.env': `SERVER_SECRET=${planted('env-file')}`,
      signing: planted('secret'),
    };
    const { expectExit, leaks, read } = project('compose', files, VARIABLES);
    const target = '--compose compose.yaml --app app.mjs --tests stock';
    await expectExit(EXIT.valid, `plan ${target}`);
    await expectExit(EXIT.valid, `plan ${target} --json`);
    await expectExit(EXIT.invalid, `test ${target} --nemesis none --time 2s ${STORE}`);
    await expectExit(EXIT.valid, 'bundle out/latest --sources --out out/bug.zip');
    expect(read('out/latest/nodes/n1/log/shop.log')).toContain('--password=***');
    expect(leaks()).toEqual([]);
  });

  it('in the bundle of a run that an older version has stored, even without its variables', async () => {
    const { cwd, expectExit, leaks, read } = project('older', {});
    cpSync(join(import.meta.dirname, '../fixtures/telltale/older'), cwd, { recursive: true });
    expect(leaksIn(read('run/history.ndjson'))).not.toEqual([]);
    await expectExit(EXIT.valid, 'bundle run --out out/bug.zip');
    expect(leaks()).toEqual([]);

    for (const [name, bytes] of unzip(readFileSync(join(cwd, 'out/bug.zip')))) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), bytes);
    }
    const unpacked = project('bug/older', {});
    expect(await unpacked.expectExit(EXIT.invalid, 'check ../run')).not.toContain('has changed');
    writeFileSync(join(unpacked.cwd, 'app.mjs'), unpacked.read('app.mjs').replace('<= 1', '<= 0'));
    expect(await unpacked.expectExit(EXIT.invalid, 'check ../run')).toContain('has changed');
  });
});

describe('hiding does not change a verdict', () => {
  /** The read has two passwords, which differ if the item was sold twice. */
  const appWith = (rules: string): string => `export const tests = { stock: {
    actions: { buy: async (api, id) => void (await api.post('/' + id)) },
    read: async (api, id) => {
      const { sold } = await api.get('/' + id);
      return { state: 'shipped', apiKey: process.env.SHOP_API_KEY, password: 'a', newPassword: sold > 1 ? 'b' : 'a' };
    },
    ${rules}
  } };`;
  const WORDS = { A_PASSWORD: 'stock', B_PASSWORD: 'shipped', C_PASSWORD: 'invalid', D_PASSWORD: 'safety' };

  describe.each([
    ['compares two secrets', EXIT.invalid, 'always: (user) => user.password === user.newPassword'],
    ['looks into a secret', EXIT.valid, `always: (user) => user.apiKey.endsWith('3a9') && user.state === 'shipped'`],
    ['expects a secret', EXIT.valid, `model: class { read() { return { password: 'a' }; } }`],
  ])('of a test that %s', (name, code, rules) => {
    it('in the run and in later checks', longIf(code === EXIT.valid), async () => {
      const { cwd, expectExit, leaks } = project(name, { 'app.mjs': appWith(rules) }, { ...VARIABLES, ...WORDS });
      await expectExit(code, `test --at ${at} --app app.mjs --time 2s ${STORE}`);
      await expectExit(code, 'check out/latest', {});
      writeFileSync(join(cwd, 'app.mjs'), appWith('always: (user) => user.password.length < 5'));
      expect(await expectExit(EXIT.unknown, 'check out/latest')).toContain('its rules read a secret');
      writeFileSync(join(cwd, 'app.mjs'), appWith('always: (user) => user.other === 1'));
      expect(await expectExit(EXIT.invalid, 'check out/latest')).toContain('user.other');
      expect(leaks()).toEqual([]);
    });
  });
});
