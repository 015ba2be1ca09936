// @module-tag long
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { condaObstacle } from '../../clusters/docker/testing/stand-in.js';
import { standIn } from '../../clusters/docker/testing/stand-ins/minio.js';
import { EXIT } from '../../src/internal.js';
import { Bucket, type Upload } from '../../systems/s3/bucket.js';
import { S3Connection } from '../../systems/s3/connection.js';
import { buildXml } from '../../systems/s3/xml.js';
import { freePorts } from '../../systems/shared/testing/free-ports.js';
import { BIN, scratchFolder } from '../support/command.js';

const obstacle = await condaObstacle();
const { folder } = scratchFolder();
const { signal } = new AbortController();
const keys = { accessKeyId: 'example-user', secretAccessKey: 'example-password' };
const endpoint = { host: '127.0.0.1', port: (await freePorts(1))[0]! };
const connection = new S3Connection(() => endpoint, { keys, region: 'us-east-1' });
const stop = new AbortController();
let server: Promise<unknown> | undefined;

function test(flags: string) {
  const env = { AWS_ACCESS_KEY_ID: keys.accessKeyId, AWS_SECRET_ACCESS_KEY: keys.secretAccessKey };
  const argv = `test --at 127.0.0.1:${endpoint.port} --results ${folder} ${flags}`.split(' ');
  return execa(process.execPath, [BIN, ...argv], { env, reject: false, all: true });
}

/** The versions of all objects, the unfinished uploads, and the buckets. */
async function contentsOf(bucket: Bucket) {
  const textAt = async (path: string, query = {}) =>
    String((await connection.send({ method: 'GET', path, query }, signal)).body);
  const uploads = (await textAt(bucket.name, { uploads: '' })).match(/<Key>[^<]+/g);
  return [await bucket.listVersions('', signal), uploads, (await textAt('')).match(/<Name>[^<]+/g)];
}

async function bucketInUse(name: string, isVersioned: boolean): Promise<Bucket> {
  const bucket = new Bucket(connection, name);
  await connection.send({ method: 'PUT', path: name }, signal);
  const body = await buildXml('VersioningConfiguration', { Status: 'Enabled' });
  if (isVersioned) await connection.send({ method: 'PUT', path: name, query: { versioning: '' }, body }, signal);
  for (const key of ['faultline-other/k1', 'a photo.jpg', 'a photo.jpg']) await bucket.put(key, body, signal);
  const unfinished: Upload = { key: 'video.mp4', etags: [] };
  await bucket.uploadParts(unfinished, body, body.length, signal);
  return bucket;
}

describe.skipIf(obstacle !== undefined)(`a MinIO server in use (${obstacle ?? 'from conda-forge'})`, () => {
  beforeAll(async () => {
    await execa`micromamba create -q -y -p ${join(folder, 'conda')} -c conda-forge ${standIn.conda ?? []}`;
    const root = { MINIO_ROOT_USER: keys.accessKeyId, MINIO_ROOT_PASSWORD: keys.secretAccessKey };
    const env = { ...root, MINIO_UPDATE: 'off', MINIO_BROWSER: 'off' };
    const start = execa({ env, reject: false, cancelSignal: stop.signal });
    server = start`${folder}/conda/bin/minio server --address 127.0.0.1:${endpoint.port} ${folder}/data`;
    await vi.waitFor(() => connection.send({ method: 'GET', path: '' }, signal), { timeout: 60_000 });
  }, 600_000);

  afterAll(async () => {
    connection[Symbol.dispose]();
    stop.abort();
    await server;
  });

  it.each([
    ['plain', false, '-o bucket=plain'],
    ['versioned', true, '-o bucket=versioned'],
    ['bystander', false, '-o versioning=true'],
  ])('keeps exactly its objects in the bucket %s', async (name, isVersioned, option) => {
    const bucket = await bucketInUse(name, isVersioned);
    const before = await contentsOf(bucket);
    const { exitCode, all } = await test(`${option} --time 20s --nemesis abandon`);
    expect(exitCode, all).toBe(EXIT.valid);
    expect(await contentsOf(bucket)).toEqual(before);
  });

  it('gets no object in a bucket with a default retention', async () => {
    const bucket = new Bucket(connection, 'locked');
    const put = { method: 'PUT', path: bucket.name } as const;
    await connection.send({ ...put, headers: { 'X-Amz-Bucket-Object-Lock-Enabled': 'true' } }, signal);
    expect(await bucket.retainsObjects(signal)).toBe(false);
    const rule = { DefaultRetention: { Mode: 'COMPLIANCE', Days: 1 } };
    const body = await buildXml('ObjectLockConfiguration', { ObjectLockEnabled: 'Enabled', Rule: rule });
    const headers = { 'Content-MD5': createHash('md5').update(body).digest('base64') };
    await connection.send({ ...put, query: { 'object-lock': '' }, headers, body }, signal);
    expect((await test('-o bucket=locked')).all).toContain('locks every new object');
    expect(await bucket.listVersions('', signal)).toEqual([]);
  });

  it('keeps exactly its objects if the run is interrupted', async () => {
    const bucket = await bucketInUse('interrupted', false);
    const before = await contentsOf(bucket);
    const running = test('-o bucket=interrupted --time 10m');
    await expect.poll(async () => (await bucket.list('faultline-fl-', 1000, signal)).length).toBeGreaterThan(30);
    running.kill('SIGINT');
    expect((await running).exitCode).toBe(EXIT.interrupted);
    expect(await contentsOf(bucket)).toEqual(before);
  });
});
