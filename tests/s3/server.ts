/** A small S3 server on the loopback interface. It checks the ID and the region of a key, but not its signature. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { etagOf, Refusal, StoredBucket, type Bug, type Conditions } from './store.js';

export const KEY = { AWS_ACCESS_KEY_ID: 'example-id', AWS_SECRET_ACCESS_KEY: 'example-secret' };

export interface ServerSettings {
  readonly bugs?: readonly Bug[];
  readonly region?: string;
  /** The conditions that get status 501: all, or only those of multipart uploads. */
  readonly refuses?: 'conditions' | 'multipart conditions';
  /** Whether the key may list and create buckets. */
  readonly isAdmin?: boolean;
  /** The headers of every error. */
  readonly errorHeaders?: Readonly<Record<string, string>>;
  /** Whether Object Lock has a default retention. */
  readonly retains?: boolean;
  readonly tls?: { readonly key: string; readonly cert: string };
  /** Called before and after each request takes effect. It may throw a Refusal, or any other error to hang up. */
  readonly interfere?: (request: Asked, hasTakenEffect: boolean) => void;
}

export interface Asked {
  readonly method: string;
  readonly bucket: string;
  readonly key: string;
  readonly query: URLSearchParams;
  readonly body: Buffer;
  readonly conditions: Conditions;
  readonly signal: AbortSignal;
}

interface Answer {
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Buffer | string | undefined;
}

/** So few that every listing has several pages. */
const PAGE = 3;

const element = (name: string, ...content: readonly string[]): string => `<${name}>${content.join('')}</${name}>`;
const document = (name: string, ...content: readonly string[]): Answer => ({
  body: `<?xml version="1.0" encoding="UTF-8"?>\n${element(name, ...content)}`,
});

export class S3Server implements AsyncDisposable {
  readonly buckets = new Map<string, StoredBucket>();
  readonly requests: Omit<Asked, 'body'>[] = [];
  bytes = 0;
  readonly #server: Server;

  private constructor(private readonly settings: ServerSettings) {
    const handle = (request: IncomingMessage, response: ServerResponse): void => {
      this.#serve(request, response).catch(() => response.destroy());
    };
    this.#server = settings.tls ? createTlsServer(settings.tls, handle) : createServer(handle);
  }

  static async start(settings: ServerSettings = {}): Promise<S3Server> {
    const server = new S3Server(settings);
    await once(server.#server.listen(0, '127.0.0.1'), 'listening');
    return server;
  }

  get address(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  addBucket(name: string): StoredBucket {
    const bucket = new StoredBucket(this.settings.bugs);
    this.buckets.set(name, bucket);
    return bucket;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await once(this.#server.close(), 'close');
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { region = 'us-east-1', interfere } = this.settings;
    const asked = await askedIn(request, response);
    const { body, ...rest } = asked;
    this.requests.push(rest);
    try {
      const [, id, signedFor] = /Credential=([^/]+)\/\d+\/([^/]+)/.exec(request.headers.authorization ?? '') ?? [];
      if (id !== KEY.AWS_ACCESS_KEY_ID) throw new Refusal(403, id ? 'InvalidAccessKeyId' : 'AccessDenied');
      if (signedFor !== region) throw new Refusal(400, 'AuthorizationHeaderMalformed');
      interfere?.(asked, false);
      const answer = await this.#answer(asked);
      interfere?.(asked, true);
      this.bytes += body.length + (answer.body?.length ?? 0);
      response.writeHead(200, answer.headers).end(answer.body);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      const details = [element('Code', error.code), element('Resource', '/'), element('Region', region)];
      response.writeHead(error.status, this.settings.errorHeaders).end(document('Error', ...details).body);
    }
  }

  async #answer(asked: Asked): Promise<Answer> {
    const { method, bucket: name, key, query } = asked;
    const isCreation = method === 'PUT' && key === '' && query.size === 0;
    if ((name === '' || isCreation) && this.settings.isAdmin === false) throw new Refusal(403, 'AccessDenied');
    if (name === '') return document('ListAllMyBucketsResult');
    if (isCreation && this.buckets.has(name)) throw new Refusal(409, 'BucketAlreadyOwnedByYou');
    const bucket = isCreation ? this.addBucket(name) : this.buckets.get(name);
    if (bucket === undefined) throw new Refusal(404, 'NoSuchBucket');
    this.#refuseConditions(asked);
    if (key !== '')
      return query.has('uploads') || query.has('uploadId') ? onUpload(bucket, asked) : onObject(bucket, asked);
    if (query.has('object-lock')) return this.#lockConfiguration();
    if (method === 'GET') return listing(bucket, query);
    if (query.has('versioning')) bucket.isVersioned = true;
    if (method === 'DELETE' && bucket.versions.size > 0) throw new Refusal(409, 'BucketNotEmpty');
    if (method === 'DELETE') this.buckets.delete(name);
    return {};
  }

  #lockConfiguration(): Answer {
    if (this.settings.retains !== true) throw new Refusal(404, 'ObjectLockConfigurationNotFoundError');
    const retention = element('DefaultRetention', element('Mode', 'COMPLIANCE'), element('Years', '7'));
    return document('ObjectLockConfiguration', element('Rule', retention));
  }

  #refuseConditions({ conditions, method }: Asked): void {
    const { refuses } = this.settings;
    const isRefused = refuses === 'conditions' || (refuses !== undefined && method === 'POST');
    if (isRefused && (conditions.ifMatch ?? conditions.ifNoneMatch)) throw new Refusal(501, 'NotImplemented');
  }
}

async function askedIn(request: IncomingMessage, response: ServerResponse): Promise<Asked> {
  const { pathname, searchParams: query } = new URL(request.url ?? '/', 'http://localhost');
  const [, bucket = '', ...path] = pathname.split('/').map(decodeURIComponent);
  const hangUp = new AbortController();
  response.once('close', () => hangUp.abort());
  const conditions = { ifMatch: request.headers['if-match'], ifNoneMatch: request.headers['if-none-match'] };
  const { method = '' } = request;
  return { method, bucket, key: path.join('/'), query, conditions, signal: hangUp.signal, body: await buffer(request) };
}

async function onObject(
  bucket: StoredBucket,
  { method, key, query, body, conditions, signal }: Asked,
): Promise<Answer> {
  if (method === 'PUT') return { headers: { etag: await bucket.put(key, body, conditions, signal) } };
  if (method === 'DELETE') {
    bucket.delete(key, query.get('versionId') ?? undefined);
    return { headers: bucket.isVersioned ? { 'x-amz-delete-marker': 'true' } : {} };
  }
  const version = bucket.get(key);
  return { headers: { etag: version.etag ?? '' }, body: version.body };
}

async function onUpload(bucket: StoredBucket, { method, key, query, body, conditions }: Asked): Promise<Answer> {
  const uploadId = query.get('uploadId') ?? bucket.nextId();
  if (query.has('uploads')) {
    bucket.uploads.set(uploadId, { key, parts: [] });
    return document('InitiateMultipartUploadResult', element('UploadId', uploadId));
  }
  if (method === 'POST') {
    const etag = await bucket.complete(uploadId, conditions);
    return document('CompleteMultipartUploadResult', element('ETag', etag.replaceAll('"', '&#34;')));
  }
  if (method === 'DELETE') bucket.uploads.delete(uploadId);
  else bucket.uploads.get(uploadId)?.parts.push(body);
  return { headers: { etag: etagOf(body) } };
}

function listing(bucket: StoredBucket, query: URLSearchParams): Answer {
  const prefix = query.get('prefix') ?? '';
  if (query.has('versions')) return versionListing(bucket, prefix, query.get('key-marker') ?? '');
  if (query.has('uploads')) {
    const uploads = [...bucket.uploads].filter(([, { key }]) => key.startsWith(prefix));
    const entries = uploads.map(([id, { key }]) => element('Upload', element('Key', key), element('UploadId', id)));
    return document('ListMultipartUploadsResult', ...entries);
  }
  const token = query.get('continuation-token');
  const keys = bucket.list(prefix, token === null ? undefined : atob(token));
  const page = keys.slice(0, PAGE);
  const next = keys.length > PAGE ? element('NextContinuationToken', btoa(page.at(-1) ?? '')) : '';
  const contents = page.map((key) => element('Contents', element('Key', key)));
  return document('ListBucketResult', element('IsTruncated', String(next !== '')), next, ...contents);
}

function versionListing(bucket: StoredBucket, prefix: string, after: string): Answer {
  const keys = [...bucket.versions.keys()].filter((key) => key.startsWith(prefix) && key > after).sort();
  const page = keys.slice(0, PAGE);
  const entries = page.flatMap((key) =>
    (bucket.versions.get(key) ?? []).map(({ id, body }) =>
      element(body ? 'Version' : 'DeleteMarker', element('Key', key), element('VersionId', id)),
    ),
  );
  const next = keys.length > PAGE ? element('NextKeyMarker', page.at(-1) ?? '') : '';
  return document('ListVersionsResult', element('IsTruncated', String(next !== '')), next, ...entries);
}
