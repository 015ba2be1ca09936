/** Runs a fixed number of operations on the S3 server of the tests, with the real load, client and checker. */
import { describe, expect, it } from 'vitest';
import { run as interpreted } from '../../runner/run/record/testing/interpreted.js';
import { checkerOf } from '../../checkers/index.js';
import { CONTEXT } from '../../checkers/testing/script.js';
import { gen, History, type Node, type Workload } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { meterFor } from '../../systems/s3/budget.js';
import { S3Client } from '../../systems/s3/client.js';
import { knownS3 } from '../../systems/s3/known.js';
import { findLogin } from '../../systems/s3/login.js';
import { Session } from '../../systems/s3/session.js';
import { deletedObjectsWorkload, objectStoreWorkload } from '../../workloads/object-store/index.js';
import { KEY, S3Server, type ServerSettings } from '../fixtures/s3/server.js';
import { PROMISES, Refusal, type Bug } from '../fixtures/s3/store.js';

const { signal } = new AbortController();

/** With `argv`, it is a container. */
function nodeOf(server: S3Server, env: Record<string, string> = KEY, argv: readonly string[] = []): Node {
  const [host, port] = server.address.split(':');
  const instance = { label: 'store', service: 'store', env, argv };
  return { name: 'n1', instance, endpoint: () => ({ host, port: Number(port) }) } as unknown as Node;
}

async function clientsOf(server: S3Server, meter?: ReturnType<typeof meterFor>) {
  const node = nodeOf(server);
  server.addBucket('b1');
  const session = new Session({ id: 'r1', systemOptions: { bucket: 'b1' } }, await findLogin([node], signal), meter);
  return { node, open: () => new S3Client(session, node) };
}

async function judged(settings: ServerSettings, workload: Workload = objectStoreWorkload, operations = 700) {
  await using server = await S3Server.start(settings);
  const { node, open } = await clientsOf(server);
  const load = workload.generator(testRun({ cluster: { nodes: [node] } }));
  const generator = gen.clients(gen.limit(operations, load));
  const { ops } = await interpreted({ generator, threads: 6, openClient: async () => open() });
  const { valid, summary, anomalies, details } = await checkerOf(workload.checkers[0]!).check(
    History.from(ops),
    CONTEXT,
  );
  const text = anomalies.map(({ brief }) => brief).join('\n');
  return { valid, summary, text, promises: details!['promises'] as Record<string, string[]> };
}

describe('the bug', () => {
  it.each<[Bug, string, RegExp]>([
    ['cached-reads', 'read after write', /returned \d+ for \S+, although/],
    ['late-deletes', 'read after delete', /returned \d+ for delete\/k\d+, although it had been deleted/],
    ['ignores-if-match', 'If-Match', /The store ignores If-Match\./],
    ['unlocked-if-match', 'If-Match', /Two writes with If-Match both replaced|accepted If-Match for/],
    ['ignores-if-none-match', 'create if absent', /The store ignores If-None-Match\./],
    ['unlocked-create', 'create if absent', /Two writes with If-None-Match both created create\/k/],
    ['late-listings', 'list after write', /listed list\/k\d+ without \d+, although its write/],
    ['page-skips-one', 'list after write', /listed list\/k\d+ without \d+, although its write/],
    ['swapped-parts', 'intact bytes', /returned \d+ with wrong bytes from offset/],
  ])('%s breaks only "%s"', async (bug, promise, said) => {
    const { promises, text } = await judged({ bugs: [bug] });
    expect(promises).toMatchObject({ broken: [promise], kept: PROMISES.filter((name) => name !== promise) });
    expect(text).toMatch(said);
  });

  it('multipart-ignores-conditions is named for what it is', async () => {
    const { text } = await judged({ bugs: ['multipart-ignores-conditions'] }, objectStoreWorkload, 1500);
    expect(text).toMatch(/The store ignores If-(None-)?Match when it completes a multipart upload/);
  });

  it('if-match-recreates breaks "If-Match after delete"', async () => {
    const { promises } = await judged({ bugs: ['if-match-recreates'] }, deletedObjectsWorkload, 300);
    expect(promises.broken).toEqual(['If-Match after delete']);
  });
});

describe('a store without bugs', () => {
  it('keeps every promise', async () => {
    expect(await judged({})).toMatchObject({ valid: true, promises: { kept: PROMISES } });
    expect(await judged({}, deletedObjectsWorkload, 300)).toMatchObject({ valid: true });
  });

  it('is tested without the conditions that it refuses as not implemented', async () => {
    const { valid, summary } = await judged({ refuses: 'conditions' });
    expect(summary).toContain('refused as not implemented: If-Match, create if absent');
    expect(valid).toBe(true);
  });

  it('gets no verdict if it refuses all that a workload tests', async () => {
    expect((await judged({ refuses: 'conditions' }, deletedObjectsWorkload, 100)).valid).toBe('unknown');
  });

  it('may refuse conditions only in multipart uploads', async () => {
    const { promises } = await judged({ refuses: 'multipart conditions' });
    expect(promises.kept).toEqual(PROMISES);
    expect(promises['not tested']).toContain('conditions in multipart uploads');
  });
});

describe('the client', () => {
  const MULTIPART = 13;

  it.each<[string, unknown, Error, string, string]>([
    ['write', 1, new Refusal(500, 'InternalError'), 'info', 'InternalError'],
    ['write', 1, new Refusal(503, 'SlowDown'), 'info', 'SlowDown'],
    ['write', 1, new Error('hang up'), 'info', 'connection-lost'],
    ['write', 1, new Refusal(403, 'AccessDenied'), 'fail', 'AccessDenied'],
    ['write', MULTIPART, new Refusal(500, 'InternalError'), 'fail', 'InternalError'],
    ['cas', [null, 1], new Refusal(412, 'PreconditionFailed'), 'fail', 'cas-mismatch'],
    ['cas', [null, 1], new Refusal(409, 'ConditionalRequestConflict'), 'fail', 'ConditionalRequestConflict'],
    ['read', null, new Refusal(404, 'NoSuchBucket'), 'fail', 'NoSuchBucket'],
    ['delete', null, new Refusal(504, 'GatewayTimeout'), 'info', 'GatewayTimeout'],
  ])('records %s %j with %s as %s, and does not repeat it', async (f, value, error, type, code) => {
    const interfere: ServerSettings['interfere'] = ({ key }) => {
      if (key !== '') throw error;
    };
    await using server = await S3Server.start({ interfere });
    await using client = (await clientsOf(server)).open();
    expect(await client.invoke({ f, key: 'k1', value }, signal)).toMatchObject({ type, error: { code } });
    expect(server.requests.filter(({ key }) => key !== '')).toHaveLength(1);
  });

  it('sees an error that follows the status 200 of a multipart upload', async () => {
    const interfere: ServerSettings['interfere'] = ({ method, query }) => {
      if (method === 'POST' && query.has('uploadId')) throw new Refusal(200, 'InternalError');
    };
    await using server = await S3Server.start({ interfere });
    await using client = (await clientsOf(server)).open();
    expect(await client.invoke({ f: 'write', key: 'k1', value: MULTIPART }, signal)).toMatchObject({ type: 'info' });
  });

  it('knows that a write without a connection has had no effect', async () => {
    const server = await S3Server.start();
    await using client = (await clientsOf(server)).open();
    await server[Symbol.asyncDispose]();
    expect(await client.invoke({ f: 'write', key: 'k1', value: 1 }, signal)).toMatchObject({ type: 'fail' });
  });

  it('reads back an object of two parts, and ends the run at its limit of traffic', async () => {
    await using server = await S3Server.start();
    await using client = (await clientsOf(server, meterFor({ rate: 1, timeMs: 1000 }))).open();
    await client.invoke({ f: 'write', key: 'k1', value: 199 }, signal);
    const read = () => client.invoke({ f: 'read', key: 'k1', value: null }, signal);
    for (let i = 0; i < 19; i++) expect(await read()).toEqual({ type: 'ok', value: 199 });
    await expect(read()).rejects.toThrow('the run has reached its limit of 504 requests and 101 MiB');
  });
});

describe('the login', () => {
  it('learns the region from an error', async () => {
    await using server = await S3Server.start({ region: 'garage' });
    expect(await findLogin([nodeOf(server)], signal)).toMatchObject({ region: 'garage' });
  });

  it.each([
    [{}, 'store needs a key'],
    [{ ...KEY, AWS_ACCESS_KEY_ID: 'other' }, 'store rejects the key (403 InvalidAccessKeyId)'],
  ])('with %j is refused', async (env, said) => {
    await using server = await S3Server.start();
    await expect(findLogin([nodeOf(server, env)], signal)).rejects.toThrow(said);
  });

  it("at a container takes the server's variables, and never those of the shell", async () => {
    await using server = await S3Server.start();
    const root = { MINIO_ROOT_USER: KEY.AWS_ACCESS_KEY_ID, MINIO_ROOT_PASSWORD: 'x' };
    expect((await findLogin([nodeOf(server, root, ['minio'])], signal)).keys?.secretAccessKey).toBe('x');
    Object.assign(process.env, KEY);
    try {
      await expect(findLogin([nodeOf(server, {}, ['minio'])], signal)).rejects.toThrow('needs a key');
    } finally {
      for (const name of Object.keys(KEY)) delete process.env[name];
    }
  });

  it('follows a handshake that needs no key', async () => {
    await using server = await S3Server.start();
    expect(await knownS3.recognizes(nodeOf(server).endpoint('client'), signal)).toBe(true);
  });
});
