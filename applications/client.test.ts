import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished } from 'vitest';
import { REMOTE_NODES } from '../src/control/ownership.js';
import type { Node } from '../src/control/cluster.js';
import type { Operation } from '../src/history/op.js';
import type { AppApi, AppTest } from '../src/plugin/app-tests.js';
import { Random } from '../src/random/random.js';
import { realClock } from '../src/time/clock.js';
import { testRun } from '../src/plugin/testing/run.js';
import { Session } from './client.js';
import { failureIn } from './judge/failure.js';
import { readAppFile, type Test } from './file.js';
import { hasSucceeded, hasWorked, isAnswered, wasRefused } from './round.js';
import { hintFor, refuseUnsuccessful } from './trial/trial-mistakes.js';

interface Received {
  readonly method: string;
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  readonly content: Buffer;
}

/** A string or a buffer is sent as it is, and any other body as JSON. */
type Reply = number | readonly [status: number, body?: unknown, headers?: Record<string, string | string[]>];

async function serve(reply: (request: Received) => Reply) {
  const received: Received[] = [];
  const respond = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { method = '', url: path = '', headers } = request;
    const asked = { method, path, headers, content: await buffer(request) };
    received.push(asked);
    const answer = reply(asked);
    const [status, body = {}, sent] = typeof answer === 'number' ? [answer] : answer;
    response
      .writeHead(status, sent)
      .end(typeof body === 'string' || Buffer.isBuffer(body) ? body : JSON.stringify(body));
  };
  const server = createServer((request, response) => void respond(request, response));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { received, port: (server.address() as AddressInfo).port };
}

/** Replies in turn, and repeats the last reply. */
function inTurn(...replies: readonly Reply[]): () => Reply {
  let turn = 0;
  return () => replies[turn++] ?? (replies.at(-1) as Reply);
}

/** One client of a test file whose trial is over. `call` makes a call of the round 1. */
async function client(reply: (request: Received) => Reply, test: Partial<AppTest>, exports = {}, basePath = '') {
  const { received, port } = await serve(reply);
  const whole = { actions: { act: post }, read: (api: AppApi) => api.get('/state'), always: () => true, ...test };
  const file = readAppFile('app.mjs', { ...exports, tests: { it: whole } });
  const node = { name: 'n1', index: 0, endpoint: () => ({ host: '127.0.0.1', port, basePath }) } as unknown as Node;
  const run = {
    id: 'run',
    clock: realClock(),
    random: Random.fromSeed(1),
    cluster: { provider: 'at', ownership: REMOTE_NODES, nodes: [node] },
  };
  const session = new Session(file, testRun(run));
  const { signal } = new AbortController();
  if (file.login !== undefined) await session.logIn(node, signal);
  session.isOnTrial = false;
  const opened = await session.open(node, signal);
  onTestFinished(() => opened[Symbol.asyncDispose]());
  let index = 0;
  const call = async (f = 'act', key = 'it-1'): Promise<Operation> => {
    const event = { f, key, value: 1, time: 0, process: 0 };
    const invoke = { ...event, type: 'invoke', index: index++ } as const;
    return { invoke, completion: { ...event, index: index++, ...(await opened.invoke(event, signal)) } };
  };
  const onTrial = async (f = 'act'): Promise<Operation> => {
    session.isOnTrial = true;
    return await call(f).finally(() => (session.isOnTrial = false));
  };
  return { call, onTrial, received, port, test: file.tests[0] as Test };
}

type Action = (api: AppApi) => unknown;

const post: Action = (api) => api.post('/a');
const acting = (act: Action): Partial<AppTest> => ({ actions: { act } });

function effect(call: Operation): string {
  if (hasSucceeded(call)) return 'ok';
  return wasRefused(call) ? 'refused' : 'neither';
}

async function effectAfter(replies: readonly Reply[], act: Action, exports = {}): Promise<string> {
  return effect(await (await client(inTurn(...replies), acting(act), exports)).call());
}

const inOrder =
  (...requests: readonly string[]): Action =>
  async (api) => {
    for (const request of requests) await api.send(...(request.split(' ') as [string, string]));
  };

describe('an action', () => {
  const CONFLICT: Reply = [200, { error: { code: 'conflict' } }];
  const FORM: Reply = [200, '<form>', { 'content-type': 'text/html' }];

  it.each<[string, readonly Reply[], Action, string]>([
    ['a 408', [408], post, 'neither'],
    ['a 499', [499], post, 'neither'],
    ['a change and a refusal', [201, 409], inOrder('POST /a', 'POST /b'), 'neither'],
    ['a change and a missing page', [201, 404], inOrder('POST /a', 'GET /b'), 'neither'],
    ['a redirect and a refusal', [302, 409], inOrder('POST /a', 'POST /b'), 'neither'],
    ['a refusal and a change', [409, 201], inOrder('POST /a', 'POST /b'), 'neither'],
    ['a refusal and a read', [409, 200], inOrder('POST /a', 'GET /a'), 'refused'],
    ['a read and a refusal', [200, 409], inOrder('GET /a', 'POST /a'), 'refused'],
    ['two refusals', [409, 429], inOrder('POST /a', 'POST /b'), 'refused'],
    ['a second try', [409, 200], inOrder('PUT /a', 'PUT /a'), 'ok'],
    ['a missing page and a change', [404, 201], inOrder('GET /a', 'POST /a'), 'ok'],
    ['a redirect that it follows', [302, 200], inOrder('POST /a', 'GET /b'), 'neither'],
    ['a redirect', [303], post, 'neither'],
    ['a redirect for a GET', [302], inOrder('GET /a'), 'neither'],
    ['a redirect that it expects', [303], (api) => api.post('/a', {}, { answeredBy: 303 }), 'ok'],
    ['a 200 with an error', [CONFLICT], post, 'neither'],
    ['a 200 with ok: false', [[200, { ok: false }]], post, 'neither'],
    ['a 200 with success: false', [[200, { success: false }]], post, 'neither'],
    ['a 200 with a null error', [[200, { error: null }]], post, 'ok'],
    ['a 200 with an empty error', [[200, { error: [] }]], post, 'ok'],
    ['a 200 with the error code 0', [[200, { error: { code: '0', message: '' } }]], post, 'ok'],
    ['a 201 for a record that has an error', [[201, { error: 'disk full' }]], post, 'ok'],
    ['its own field back', [[200, { success: false }]], (api) => api.put('/a', { success: false }), 'ok'],
    ['a 200 with an error and a change', [CONFLICT, 200], inOrder('POST /a', 'POST /b'), 'neither'],
    ['a 200 with an error that it expects', [CONFLICT], (api) => api.post('/a', {}, { answeredBy: 200 }), 'ok'],
    ['a 200 with an error and a read', [CONFLICT, 200], inOrder('POST /a', 'GET /a'), 'neither'],
    ['a 200 with an error and a second try', [CONFLICT, 200], inOrder('POST /a', 'POST /a'), 'ok'],
    ['a change and a read of an error', [200, CONFLICT], inOrder('POST /a', 'GET /a'), 'ok'],
    ['its form again', [FORM], (api) => api.post('/a', {}, { answeredBy: 302 }), 'neither'],
  ])('that gets %s', async (_, replies, act, expected) => {
    expect(await effectAfter(replies, act)).toBe(expected);
  });

  it('may go on after a refusal that the trial has seen', async () => {
    const { call, onTrial } = await client(
      ({ path }) => (path === '/a' ? 409 : 201),
      acting(inOrder('POST /a', 'POST /b')),
    );
    await onTrial();
    expect(effect(await call())).toBe('ok');
  });

  it('is partly done if its last write is refused, also in the trial and before a read', async () => {
    const { onTrial } = await client(inTurn(201, 409, 200), acting(inOrder('POST /a', 'POST /b', 'GET /c')));
    expect(effect(await onTrial())).toBe('neither');
  });

  it.each<[string, readonly Reply[]]>([
    ['was partly done', [201, 409]],
    ['got a 200 with an error', [201, CONFLICT]],
  ])('that %s may or may not count in a model', async (_, replies) => {
    const model = class {
      total = 0;
      act = () => void this.total++;
      read = () => this.total;
    };
    const act = inOrder('POST /a', 'POST /b');
    const { call, test } = await client(inTurn(...replies, [200, 0], [200, 1], [200, 2]), { ...acting(act), model });
    const partial = await call();
    const verdicts = [];
    for (let reads = 0; reads < 3; reads++) verdicts.push(failureIn(test, [partial, await call('read')], 5000));
    expect(verdicts).toMatchObject([undefined, undefined, { broken: 'model' }]);
  });

  it('that got a 200 with an error must fit a model that gives an answer', async () => {
    const model = class {
      act = () => ({ done: true });
    };
    const { call, test } = await client(inTurn(CONFLICT), { model });
    expect(failureIn(test, [await call()], 5000)).toMatchObject({ broken: 'model' });
  });

  it('that got a 200 with an error may count in a model that answers only an overlapping call', async () => {
    const model = class {
      total = 0;
      act = () => void this.total++;
      ask = () => 7;
      read = () => this.total;
    };
    const actions = { act: post, ask: post };
    const { call, test } = await client(inTurn(CONFLICT, [200, 7], [200, 1]), { actions, model });
    const [act, ask, read] = [await call(), await call('ask'), await call('read')];
    const overlapping = { ...act, completion: { ...act.completion!, index: ask.completion!.index + 0.5 } };
    expect(failureIn(test, [overlapping, ask, read], 5000)).toBeUndefined();
  });

  it('that only gets a 200 with an error does not pass the trial', async () => {
    const { onTrial, test } = await client(inTurn(CONFLICT), {});
    const call = await onTrial();
    expect(hasWorked(call)).toBe(false);
    expect(hintFor(call)).toContain('looks like a refusal');
    expect(() => refuseUnsuccessful(test, 'act', [[call]])).toThrow('act never succeeded');
  });
});

it.each<[string, readonly Reply[]]>([
  ['went on after a surprising refusal', [422, 201]],
  ['got a surprising error with status 200', [201, [200, { error: 'read only' }]]],
])('does not play a round whose setup %s', async (_, replies) => {
  const { call } = await client(inTurn(...replies), { setup: inOrder('POST /a', 'POST /b') });
  expect((await call('setup')).completion?.type).toBe('fail');
  expect((await call()).completion?.error?.code).toBe('not-set-up');
});

describe('GraphQL', () => {
  const failing = (message: string): Reply => [200, { data: { add: null }, errors: [{ message }] }];
  const query = 'mutation { add }';
  const mutate: Action = (api) => api.post('/graphql', { query });
  const typed = (type: string) => ({ headers: { 'content-type': type } });

  it.each<[string, Action, string]>([
    ['JSON', mutate, 'neither'],
    ['a batch', (api) => api.post('/graphql', [{ query }]), 'neither'],
    ['JSON in a string', (api) => api.post('/', JSON.stringify({ query }), typed('application/json')), 'neither'],
    ['a bare document', (api) => api.post('/', query, typed('application/graphql')), 'neither'],
    ['a parameter', (api) => api.get('/graphql?query={notes}'), 'neither'],
    ['a persisted query', (api) => api.post('/', { extensions: { persistedQuery: {} } }), 'neither'],
    ['a request that expects them', (api) => api.post('/graphql', { query }, { answeredBy: 200 }), 'ok'],
    ['another API', (api) => api.post('/imports', { rows: [] }), 'ok'],
  ])('errors for %s', async (_, act, expected) => {
    expect(await effectAfter([failing('lost')], act)).toBe(expected);
  });

  it('hides a variable that is passed as a password', async () => {
    const signIn = { query: 'mutation In($p: String) { login(password: $p) }', variables: { p: 'walnut-7f3a9' } };
    const { call } = await client(
      () => 200,
      acting((api) => api.post('/graphql', signIn)),
    );
    expect(JSON.stringify(await call())).not.toContain('walnut');
  });

  it('succeeds with an empty list of errors', async () => {
    expect(await effectAfter([[200, { data: {}, errors: [] }]], mutate)).toBe('ok');
  });

  it('takes only the errors of the trial for answers, whatever ids they name', async () => {
    const replies = inTurn(failing('item-17 is sold out'), failing('item-2b is sold out'), failing('Connection lost'));
    const { call, onTrial } = await client(replies, acting(mutate));
    await onTrial();
    expect([effect(await call()), effect(await call())]).toEqual(['ok', 'neither']);
  });

  it.each([
    ['query Cart { cart }', 'refused'],
    ['# The cart\n{ cart }', 'refused'],
    ['mutation { add }', 'neither'],
    ['INSERT INTO carts VALUES (1)', 'neither'],
    ['{"match":"shoes"}', 'neither'],
  ])('knows whether %s has changed anything', async (text, expected) => {
    const act: Action = (api) => api.post('/graphql', { query: text }).then(() => post(api));
    expect(await effectAfter([200, 409], act)).toBe(expected);
  });
});

describe('outcome', () => {
  it.each([
    [302, 'ok', 'ok'],
    [500, 'ok', 'ok'],
    [200, 'refused', 'refused'],
    [200, 'unknown', 'neither'],
    [409, undefined, 'refused'],
  ])('treats a %i as %s', async (status, decision, expected) => {
    expect(await effectAfter([status], post, { outcome: () => decision })).toBe(expected);
  });

  it('gets the response, and the request as it was written', async () => {
    const seen: unknown[] = [];
    const outcome = (...both: unknown[]) => void seen.push(...both);
    await effectAfter([[201, { id: 7 }]], (api) => api.put('/a', { n: 1 }), { outcome });
    expect(seen).toMatchObject([
      { status: 201, body: { id: 7 } },
      { method: 'PUT', path: '/a', body: { n: 1 } },
    ]);
  });

  it('yields to the options of a request', async () => {
    const act: Action = (api) => api.post('/a', {}, { answeredBy: 200 });
    expect(await effectAfter([200], act, { outcome: () => 'unknown' })).toBe('ok');
  });

  it.each([
    [() => 'fail', /outcome returned .*fail/],
    [async () => 'ok', 'outcome returned a promise'],
    [(): unknown => JSON.parse('{'), 'outcome threw for POST /a → 200'],
  ])('must decide at once', async (outcome, message) => {
    await expect(effectAfter([200], post, { outcome })).rejects.toThrow(message);
  });
});

describe('a lost session', () => {
  const login = async (api: AppApi) => void (await api.post('/login'));

  /** A server that gives this reply to a session other than the latest. */
  function withSessions(denial: Reply) {
    let session = 0;
    const reply = ({ path, headers }: Received): Reply => {
      if (path === '/login') return [200, {}, { 'set-cookie': `sid=${++session}` }];
      return headers.cookie === `sid=${session}` ? [200, { sold: 1 }, { 'set-cookie': `sid=${session}` }] : denial;
    };
    return { reply, forget: () => void session++ };
  }

  const TO_LOGIN: Reply = [302, '', { location: '/accounts/login/?next=/a' }];

  it.each([401, 403, TO_LOGIN])('is renewed, and the read repeated, after %j', async (denial) => {
    const { reply, forget } = withSessions(denial);
    const { call } = await client(reply, { setup: post }, { login });
    await call('setup');
    forget();
    expect((await call('read')).completion).toMatchObject({ type: 'ok', value: { sold: 1 } });
  });

  it('is renewed during the trial too, and does not become usual', async () => {
    const { reply, forget } = withSessions(403);
    const { call, onTrial } = await client(reply, {}, { login });
    for (const read of [onTrial, call]) {
      forget();
      expect((await read('read')).completion?.value).toEqual({ sold: 1 });
    }
  });

  it('is renewed once for all the calls that were denied together', async () => {
    const { reply, forget } = withSessions(403);
    const { call, received } = await client(reply, {}, { login });
    forget();
    await Promise.all([call('read'), call('read'), call()]);
    expect(received.filter(({ path }) => path === '/login')).toHaveLength(2);
  });

  it('does not make a success of the redirect of a form', async () => {
    const { reply, forget } = withSessions(TO_LOGIN);
    const { call } = await client(reply, {}, { login, outcome: () => 'ok' });
    forget();
    expect([effect(await call()), effect(await call())]).toEqual(['neither', 'ok']);
  });

  it("ends its round if it is a user's, and does not run login", async () => {
    const { reply, forget } = withSessions(401);
    const test: Partial<AppTest> = { setup: (api) => login(api.as('ann')), read: (api) => api.as('ann').get('/') };
    const { call, received } = await client(reply, test, { login });
    await call('setup');
    forget();
    expect((await call('read')).completion).toMatchObject({ type: 'fail', error: { code: 'session-lost' } });
    expect(received.map(({ path }) => path)).toEqual(['/login', '/login', '/']);
  });

  it('is ruled out for a round once another was read with the same session', async () => {
    const { reply } = withSessions(403);
    const ofData = (request: Received): Reply => (request.path.endsWith('1') ? [403, 'no owner'] : reply(request));
    const { call } = await client(ofData, { read: (api, id) => api.get(`/${id}`) }, { login });
    const valueOf = (key: string) =>
      call('read', key).then((read) => (isAnswered(read) ? read.completion?.value : null));
    const values = [await valueOf('it-1'), await valueOf('it-1'), await valueOf('it-2'), await valueOf('it-1')];
    expect(values).toEqual([null, null, { sold: 1 }, 'no owner']);
  });

  it('is not suspected of a 403 that is expected, usual or for a sender without a session', async () => {
    const reply = ({ path }: Received): Reply => (path === '/login' ? [200, {}, { 'set-cookie': 'sid=1' }] : 403);
    const expecting = await client(reply, { read: (api) => api.get('/', { answeredBy: 403 }) }, { login });
    const usual = await client(reply, {}, { login });
    await usual.onTrial('read');
    const anonymous = await client(reply, {}, { headers: { 'x-api-key': 'fixed' } });
    for (const { call } of [expecting, usual, anonymous]) expect((await call('read')).completion?.type).toBe('ok');
  });
});

describe('a large integer', () => {
  const [FIRST, SECOND] = ['1234567890123456789', '1234567890123456800'];
  type Ids = { readonly ids: readonly [number, number, number]; readonly price: number };
  const ids: Reply = [200, `{"ids":[${FIRST},${SECOND},${FIRST}],"price":0.1000000000000000055}`];

  it('is compared by its digits in a rule', async () => {
    const seen: unknown[] = [];
    const always: AppTest['always'] = ({ ids: [a, b, c], price }: Ids, [first]) =>
      seen.push(new Set([a, b, c]).size, a === c, a < b, b < a, first?.result === a, BigInt(b), price);
    const { call, test } = await client(() => ids, {
      always,
      ...acting(async (api) => ((await api.post('/a')) as Ids).ids[0]),
    });
    failureIn(test, [await call(), await call('read')], 5000);
    expect(seen).toEqual([2, true, true, false, true, BigInt(SECOND), 0.1]);
  });

  it('is not rounded by Number in a rule', async () => {
    const always: AppTest['always'] = (total: unknown) => Number(total) > 0;
    const { call, test } = await client(() => [200, FIRST], { always, ...acting((api) => api.post('/a')) });
    const round = [await call(), await call('read')];
    expect(() => failureIn(test, round, 5000)).toThrow('BigInt');
  });

  it.each([FIRST, '5000000000000000000'])('is not added to a number in a rule: %s', async (amount) => {
    const always: AppTest['always'] = (total: number) => total + 1 > total;
    const { call, test } = await client(() => [200, amount], { always, ...acting((api) => api.post('/a')) });
    const round = [await call(), await call('read')];
    expect(() => failureIn(test, round, 5000)).toThrow('BigInt');
  });

  it('goes back to the server unchanged', async () => {
    const act: Action = async (api) => {
      const [id] = ((await api.get('/a')) as Ids).ids;
      await api.post('/orders/' + id, { id, big: BigInt(id), text: String(id) });
    };
    const { call, received } = await client(() => ids, acting(act));
    await call();
    expect(received[1]?.path).toBe(`/orders/${FIRST}`);
    expect(String(received[1]?.content)).toBe(`{"id":${FIRST},"big":${FIRST},"text":"${FIRST}"}`);
  });
});

describe('a body', () => {
  async function sent(body: unknown, headers = {}, exported = {}) {
    const act: Action = (api) => api.post('/a', body, { headers });
    const { call, received } = await client(() => 200, acting(act), { headers: exported });
    await call();
    const [{ content, headers: got }] = received as [Received];
    return { content, type: String(got['content-type']) };
  }

  it.each<[string, unknown, object, string, string]>([
    ['a string', 'a', {}, '"a"', 'application/json'],
    ['a string with a type', '<a/>', { 'Content-Type': 'text/xml' }, '<a/>', 'text/xml'],
    ['a Blob', new Blob(['a,b'], { type: 'text/csv' }), {}, 'a,b', 'text/csv'],
    ['an ArrayBuffer', new Uint8Array([97]).buffer, {}, 'a', 'application/octet-stream'],
    ['a part of a buffer', Buffer.from('abc').subarray(1), {}, 'bc', 'application/octet-stream'],
    ['a date', { at: new Date(0) }, {}, '{"at":"1970-01-01T00:00:00.000Z"}', 'application/json'],
  ])('may be %s', async (_, body, headers, content, type) => {
    expect(await sent(body, headers)).toEqual({ content: Buffer.from(content), type });
  });

  it('may be a form with a file, whatever type the test names', async () => {
    const form = new FormData();
    form.set('file', new Blob([new Uint8Array([0, 255])]), 'a.bin');
    const { content, type } = await sent(form, { 'content-type': 'multipart/form-data' });
    const file = (await new Response(content, { headers: { 'content-type': type } }).formData()).get('file') as File;
    expect([file.name, [...new Uint8Array(await file.arrayBuffer())]]).toEqual(['a.bin', [0, 255]]);
  });

  it.each([
    ['{"n":1}', '{"n":1}'],
    ['a', '"a"'],
  ])('sends the string %s as JSON if the exported headers name that', async (body, expected) => {
    expect(String((await sent(body, {}, { 'content-type': 'application/json' })).content)).toBe(expected);
  });

  it('stays a form although the exported headers name JSON', async () => {
    const { type } = await sent(new URLSearchParams({ a: '1' }), {}, { 'content-type': 'application/json' });
    expect(type).toBe('application/x-www-form-urlencoded');
  });

  it.each([
    [new Map([['a', 1]]), {}, 'content of a Map'],
    [{ file: new File(['a'], 'a.txt') }, {}, 'content of a File'],
    [Readable.from(['a']), {}, 'content of a stream'],
    [{ id: Promise.resolve(1) }, {}, 'has a promise'],
    [{ a: 1 }, { 'content-type': 'application/x-www-form-urlencoded' }, 'would be sent as JSON'],
  ])('is refused if it would not arrive', async (body, headers, message) => {
    await expect(sent(body, headers)).rejects.toThrow(message);
  });

  const read = async (reply: Reply) => (await (await client(() => reply, {})).call('read')).completion;

  it.each([
    ['gzip', gzipSync],
    ['br', brotliCompressSync],
    ['deflate', deflateSync],
    ['deflate', deflateRawSync],
  ])('of a response may be compressed with %s', async (coding, compress) => {
    expect((await read([200, compress('[1]'), { 'content-encoding': coding }]))?.value).toEqual([1]);
  });

  it('of a response may have another character set', async () => {
    const reply: Reply = [200, Buffer.from('Café', 'latin1'), { 'content-type': 'text/plain; charset=ISO-8859-1' }];
    expect((await read(reply))?.value).toBe('Café');
  });

  it('that cannot be decompressed leaves the outcome unknown', async () => {
    expect((await read([200, 'plain', { 'content-encoding': 'gzip' }]))?.type).toBe('info');
  });

  it('must not grow beyond the limit', async () => {
    const reply: Reply = [200, gzipSync(Buffer.alloc(9 * 1024 ** 2)), { 'content-encoding': 'gzip' }];
    await expect(read(reply)).rejects.toThrow('larger than 8 MiB');
  });
});

describe('cookies', () => {
  /** Sets the cookie in the parameter `set`. */
  const reply = ({ path }: Received): Reply => [
    200,
    {},
    { 'set-cookie': new URL(path, 'http://a').searchParams.getAll('set') },
  ];
  const set = (api: AppApi, cookie: string, path = '/') => api.get(`${path}?set=${encodeURIComponent(cookie)}`);

  it.each([
    ['a=2; Path=/shop', '/', '/shop/cart', 'a=2; a=1'],
    ['b=2; Path=/shop', '/', '/shopping', 'a=1'],
    ['b=2', '/shop/login', '/other', 'a=1; b=2'],
    ['b=2; Secure; Domain=shop.example', '/', '/', 'a=1; b=2'],
    ['a=; Max-Age=0', '/', '/', undefined],
    ['a=1; Expires=Thu, 01 Jan 1970 00:00:00 GMT', '/', '/', undefined],
  ])('follow %s on top of the login', async (cookie, from, to, expected) => {
    const test: Partial<AppTest> = { setup: (api) => set(api, cookie, from), read: (api) => api.get(to) };
    const { call, received } = await client(reply, test, { login: (api: AppApi) => set(api, 'a=1') });
    await call('setup');
    await call('read');
    expect(received.at(-1)?.headers.cookie).toBe(expected);
  });

  it('of a user stay in the folder that has set them, unless they have a path', async () => {
    const act: Action = (api) => set(api.as('ann'), 'a=1', '/shop/login').then(() => api.as('ann').get('/other'));
    const { call, received } = await client(reply, acting(act));
    await call();
    expect(received.map(({ headers }) => headers.cookie)).toEqual([undefined, undefined]);
  });

  it('stay with their user and their round, and only a user keeps those of an action', async () => {
    const act: Action = (api) => Promise.all([set(api.as('ann', { 'x-team': 'red' }), 'ann=1'), set(api, 'plain=1')]);
    const read: Action = async (api) => {
      for (const sender of [api.as('ann'), api.as('bob'), api]) await sender.get('/');
    };
    const login = (api: AppApi) => set(api, 'admin=1').then(() => ({ 'x-role': 'admin' }));
    const { call, received } = await client(reply, { ...acting(act), read }, { login, headers: { 'x-site': 'a' } });
    await call();
    await call('read');
    const { completion } = await call('read', 'it-2');
    const sent = received.slice(3, 7).map(({ headers: h }) => [h.cookie, h['x-team'], h['x-role'], h['x-site']].join());
    expect(sent).toEqual(['ann=1,red,,a', ',,,a', 'admin=1,,admin,a', ',,,a']);
    expect(completion?.requests?.map(({ user }) => user)).toEqual(['ann', 'bob', undefined]);
  });
});

describe('api', () => {
  it('skips an action that has only read', async () => {
    const { call } = await client(
      () => 200,
      acting((api) => api.get('/a').then(() => api.skip())),
    );
    expect((await call()).completion).toMatchObject({ type: 'fail', error: { code: 'skipped' } });
  });

  it('refuses a skip after a write, and shows that write', async () => {
    const act: Action = (api) => api.post('/a').then(() => api.skip());
    await expect(effectAfter([200], act)).rejects.toThrow(/it: act: api.skip comes after a write.*POST \/a → 200/s);
  });

  it('puts the base path before each path, and into url', async () => {
    const { call, received, port } = await client(
      () => 200,
      acting((api) => api.get('a').then(() => api.url)),
      {},
      '/shop',
    );
    expect((await call()).completion?.value).toBe(`http://127.0.0.1:${port}/shop`);
    expect(received[0]?.path).toBe('/shop/a');
  });

  it('cannot call an action without effect if it may have used url', async () => {
    expect(await effectAfter([429], (api) => api.post('/a', { url: api.url }))).toBe('neither');
  });

  it('reaches an outside service without credentials, outcome or base path', async () => {
    const provider = await serve(() => [200, { charges: 1 }]);
    const exports = { outside: { payments: provider.port }, headers: { 'x-key': 'a' }, outcome: () => 'unknown' };
    const { call } = await client(() => 500, { read: (api) => api.at('payments').get('/charges') }, exports, '/shop');
    expect((await call('read')).completion).toMatchObject({
      value: { charges: 1 },
      requests: [{ service: 'payments' }],
    });
    expect(provider.received[0]?.path).toBe('/charges');
    expect(provider.received[0]?.headers).not.toHaveProperty('x-key');
  });

  it('refuses a service that it does not know', async () => {
    await expect(effectAfter([200], (api) => api.at('constructor'))).rejects.toThrow('does not know the service');
  });
});

describe('an answer with the status of a success', () => {
  it.each<[string, readonly Reply[], Reply, boolean]>([
    ['another word', [[200, { status: 'bought' }]], [200, { status: 'busy' }], true],
    ['another code', [[200, { result: { code: 0 } }]], [200, { result: { code: 17 } }], true],
    ['another text', [[200, 'OK']], [200, 'BUSY'], true],
    [
      'a word instead of a count',
      [
        [200, '1'],
        [200, '2'],
      ],
      [200, '"busy"'],
      true,
    ],
    [
      'a third word',
      [
        [200, 'BOUGHT'],
        [200, 'RESERVED'],
      ],
      [200, 'BUSY'],
      true,
    ],
    ['another status', [201], 200, true],
    ['another only item', [[200, { results: [{ state: 'done' }] }]], [200, { results: [{ state: 'busy' }] }], true],
    ['a longer list', [[200, { names: ['a'] }]], [200, { names: ['a', 'b'] }], false],
    ['a deep field', [[200, { a: { b: { c: { d: true } } } }]], [200, { a: { b: { c: { d: false } } } }], true],
    ['a further field', [[200, { id: 'a1' }]], [200, { id: 'a2', rejected: true }], true],
    [
      'no id',
      [
        [200, { id: 1 }],
        [200, { id: 2 }],
      ],
      [200, { id: null }],
      true,
    ],
    [
      'another id',
      [
        [200, { id: 1 }],
        [200, { id: 2 }],
      ],
      [200, { id: 3 }],
      false,
    ],
    ['another time', [[200, { at: '10:01' }]], [200, { at: '10:02' }], false],
  ])('is marked as novel or not if it has %s', async (_, inTrial, later, isNovel) => {
    const { call, onTrial } = await client(inTurn(...inTrial, later), {});
    for (let i = 0; i < inTrial.length; i++) await onTrial();
    expect((await call()).completion?.requests?.[0]?.novelty !== undefined).toBe(isNovel);
  });

  it('is not marked if outcome has decided', async () => {
    const { call, onTrial } = await client(inTurn([200, 'OK'], [200, 'FINE']), {}, { outcome: () => 'ok' });
    await onTrial();
    expect((await call()).completion?.requests?.[0]).not.toHaveProperty('novelty');
  });
});
