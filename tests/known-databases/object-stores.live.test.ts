import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';
import { repeatIfUnknown } from '../support/repeat.js';
import { KEY, S3Server, type Asked, type ServerSettings } from '../fixtures/s3/server.js';
import { PROMISES, Refusal } from '../fixtures/s3/store.js';

const { folder } = scratchFolder();
const hasOpenssl = !(await execa('openssl', ['version'], { reject: false })).failed;
let runs = 0;

async function test(address: string, flags = '', env: Record<string, string> = KEY) {
  const results = join(folder, `${++runs}`);
  const argv = `test --at ${address} --seed 1 ${flags}`.trim().split(' ');
  const options = { env: { AWS_ACCESS_KEY_ID: '', ...env }, reject: false, all: true } as const;
  const { command, exitCode, all } = await execa(process.execPath, [BIN, ...argv, '--results', results], options);
  const stored = () => JSON.parse(readFileSync(join(results, 'latest/results.json'), 'utf8')) as StoredResults;
  const promises = () => stored().checkers[0]?.details?.['promises'] as Record<string, string[]>;
  return { command, exitCode, text: all.replaceAll(/\s+/g, ' '), stored, promises };
}

/** A short run that is meant to be valid. */
function testBriefly(address: string, flags = '', env: Record<string, string> = KEY) {
  return repeatIfUnknown(3, (time) => test(address, `--time ${time} --rate 200 ${flags}`, env));
}

/** Calls `act` for every nth request on an object, once the setup is over. */
function everyNth(n: number, act: NonNullable<ServerSettings['interfere']>): NonNullable<ServerSettings['interfere']> {
  const chosen = new WeakSet<Asked>();
  let count = 0;
  return (asked, hasTakenEffect) => {
    if (!hasTakenEffect && /\/k\d/.test(asked.key) && ++count % n === 0) chosen.add(asked);
    if (chosen.has(asked)) act(asked, hasTakenEffect);
  };
}

describe.concurrent('an S3 store with a bug', () => {
  it('is invalid for an ignored condition, and the rest of the load goes on', { tags: 'long' }, async () => {
    await using server = await S3Server.start({ bugs: ['ignores-if-none-match'] });
    const { exitCode, text, promises } = await test(server.address);
    expect(exitCode, text).toBe(EXIT.invalid);
    expect(text).toContain('broken: create if absent. The rest of the load goes on.');
    expect(text).toContain('INVALID The store ignores If-None-Match.');
    expect(promises().kept).toEqual(PROMISES.filter((name) => name !== 'create if absent'));
    const lastKeys = server.requests.filter(({ method }) => method === 'PUT').slice(-200);
    expect(lastKeys.filter(({ key }) => key.includes('/create/'))).toEqual([]);
    expect([...server.buckets.keys()]).toEqual([]);
  });

  it('destroys an object whose overwrite is abandoned', { tags: 'long' }, async () => {
    await using server = await S3Server.start({ bugs: ['abandoned-overwrite-destroys'] });
    const { text, promises } = await test(server.address, '--nemesis abandon --workload plain-objects');
    expect(promises().broken, text).toContain('read after write');
    expect(text).toMatch(/answered NoSuchKey for .* abandoned/);
  });
});

describe.concurrent('a correct S3 store', () => {
  it('is valid despite errors, keeps to its limits, and has exactly its other objects afterward', async () => {
    const errors = [new Refusal(500, 'InternalError'), new Refusal(503, 'SlowDown'), new Error('hang up')];
    let turn = 0;
    const interfere = everyNth(23, ({ method }, hasTakenEffect) => {
      if (!hasTakenEffect && ++turn % 2 === 0) return;
      // S3 may report the failure of a multipart upload after its status.
      throw method === 'POST' ? new Refusal(200, 'InternalError') : (errors[turn % errors.length] as Error);
    });
    await using server = await S3Server.start({ interfere, isAdmin: false, region: 'eu-west-3' });
    const bucket = server.addBucket('in-use');
    bucket.isVersioned = true;
    for (const key of ['faultline-other/k1', 'photo.jpg', 'photo.jpg']) await bucket.put(key, Buffer.from(key));
    bucket.uploads.set('theirs', { key: 'video.mp4', parts: [] });
    const before = structuredClone([bucket.versions, bucket.uploads]);

    const { exitCode, text, promises, stored } = await testBriefly(server.address, '-o bucket=in-use');
    expect(exitCode, text).toBe(EXIT.valid);
    expect(promises().kept).toEqual(PROMISES);
    expect(stored().operations.some(({ info }) => info > 0)).toBe(true);
    expect(structuredClone([bucket.versions, bucket.uploads])).toEqual(before);

    const prefix = `faultline-${stored().runId}/`;
    expect(text).toContain(`under ${prefix} in the bucket in-use`);
    expect(text).not.toContain('versioning=true');
    const changes = server.requests.filter(({ method }) => method !== 'GET');
    expect(changes.filter(({ key }) => !key.startsWith('faultline-fl-'))).toEqual([]);
    const [, requests, mebibytes] = /It stops at ([\d,]+) requests and (\d+) MiB/.exec(text) ?? [];
    expect(server.requests.length).toBeLessThan(Number(requests?.replace(',', '')));
    expect(server.bytes).toBeLessThan(Number(mebibytes) * 2 ** 20);
  });

  it.each(['register', 'consensus', 'deleted-objects'])('is valid for %s', { tags: 'long' }, async (workload) => {
    await using server = await S3Server.start();
    const { exitCode, text } = await testBriefly(server.address, `--workload ${workload} -o versioning=true`);
    expect(exitCode, text).toBe(EXIT.valid);
    expect([...server.buckets.keys()]).toEqual([]);
  });

  it('gets no verdict if its key expires, and the user learns what is left', async () => {
    let requests = 0;
    const interfere = (): void => {
      if (++requests > 100) throw new Refusal(400, 'ExpiredToken');
    };
    await using server = await S3Server.start({ interfere });
    const { exitCode, text } = await test(server.address);
    expect(exitCode, text).toBe(EXIT.usage);
    expect(text).toContain('no longer accepts the key (400 ExpiredToken)');
    expect(text).toContain(`remove ${[...server.buckets.keys()].join()}/`);
  });

  it('is refused if its key may not create a bucket, and none is named', async () => {
    await using server = await S3Server.start({ isAdmin: false });
    const { exitCode, text } = await test(server.address);
    expect(text).toContain('Name an existing bucket with -o bucket=NAME.');
    expect(exitCode).toBe(EXIT.usage);
  });

  it('is emptied even if the key may not abort uploads, with a warning', { tags: 'long' }, async () => {
    const interfere: ServerSettings['interfere'] = ({ method, query }) => {
      if (method === 'DELETE' && query.has('uploadId')) throw new Refusal(403, 'AccessDenied');
    };
    await using server = await S3Server.start({ interfere });
    const bucket = server.addBucket('in-use');
    const { text } = await testBriefly(server.address, '-o bucket=in-use --time 10s');
    expect(bucket.keys).toEqual([]);
    expect(text).toMatch(/cannot remove in-use\/faultline-\S+ 403 AccessDenied/);
  });

  it('is not mistaken for one store with another', { tags: 'long' }, async () => {
    await using one = await S3Server.start();
    await using other = await S3Server.start();
    const { exitCode, text } = await test(`${one.address},${other.address}`);
    expect(text).toContain('do not form one cluster');
    expect([exitCode, one.buckets.size]).toEqual([EXIT.usage, 0]);
  });

  it.skipIf(!hasOpenssl)('gets TLS for https://, and only with a trusted certificate (needs openssl)', async () => {
    const [key, cert] = [join(folder, 'key.pem'), join(folder, 'cert.pem')];
    const flags = '-x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=test';
    await execa`openssl req ${flags.split(' ')} -addext subjectAltName=IP:127.0.0.1 -keyout ${key} -out ${cert}`;
    const tls = { key: readFileSync(key, 'utf8'), cert: readFileSync(cert, 'utf8') };
    await using server = await S3Server.start({ tls });

    expect((await test(`https://${server.address}`)).text).toContain('the TLS connection failed: self-signed');
    expect(server.requests).toEqual([]);
    const { exitCode, text } = await testBriefly(`https://${server.address}`, '', {
      ...KEY,
      NODE_EXTRA_CA_CERTS: cert,
    });
    expect(exitCode, text).toBe(EXIT.valid);
    expect(text).toContain('add -o versioning=true');
  });
});
