/** S3's calls on the objects of one bucket. */
import { S3Error, type Request, type S3Connection } from './connection.js';
import { buildXml, childrenOf, textOf, type Xml } from './xml.js';

export type Condition = Readonly<{ 'If-Match'?: string; 'If-None-Match'?: '*' }>;

/** A multipart upload. Its ID is unknown until the store has answered the first request. */
export interface Upload {
  readonly key: string;
  uploadId?: string;
  readonly etags: string[];
}

/** A listing that never ends must not keep a client busy. */
const MAX_PAGES = 10_000;

export class Bucket {
  constructor(
    readonly connection: S3Connection,
    readonly name: string,
  ) {}

  /** Returns undefined only for NoSuchKey. Any other 404 says nothing about the object. */
  async get(key: string, signal: AbortSignal): Promise<{ body: Buffer; etag: string | undefined } | undefined> {
    try {
      const { body, headers } = await this.connection.send(this.#request('GET', key), signal);
      return { body, etag: headers.etag };
    } catch (error) {
      if (error instanceof S3Error && error.code === 'NoSuchKey') return undefined;
      throw error;
    }
  }

  /** Returns the new ETag. */
  async put(key: string, body: Buffer, signal: AbortSignal, headers: Condition = {}): Promise<string | undefined> {
    return (await this.connection.send({ ...this.#request('PUT', key), headers, body }, signal)).headers.etag;
  }

  /** Returns whether the bucket keeps versions, so that it has only marked the object as deleted. */
  async delete(key: string, signal: AbortSignal, versionId?: string): Promise<boolean> {
    const { headers } = await this.connection.send(this.#request('DELETE', key, { versionId }), signal);
    return headers['x-amz-delete-marker'] === 'true';
  }

  /** Whether Object Lock keeps every new object for a time. False if the store does not tell. */
  async retainsObjects(signal: AbortSignal): Promise<boolean> {
    const request = this.#request('GET', '', { 'object-lock': '' });
    const lock = await this.connection.ask(request, 'ObjectLockConfiguration', signal).catch(() => ({}));
    const retentions = childrenOf(lock, 'Rule').flatMap((rule) => childrenOf(rule, 'DefaultRetention'));
    return retentions.some((retention) => Boolean(textOf(retention, 'Mode')));
  }

  /** Begins a multipart upload, and sends its parts. The object does not change yet. */
  async uploadParts(upload: Upload, body: Buffer, partBytes: number, signal: AbortSignal): Promise<void> {
    const { key, etags } = upload;
    const start = this.#request('POST', key, { uploads: '' });
    const started = await this.connection.ask(start, 'InitiateMultipartUploadResult', signal);
    const uploadId = textOf(started, 'UploadId');
    if (uploadId === undefined) throw new Error('the store has not named the upload');
    upload.uploadId = uploadId;
    for (let offset = 0; offset < body.length; offset += partBytes) {
      const request = this.#request('PUT', key, { partNumber: String(etags.length + 1), uploadId });
      const part = body.subarray(offset, offset + partBytes);
      etags.push((await this.connection.send({ ...request, body: part }, signal)).headers.etag ?? '');
    }
  }

  /** Returns the new ETag. */
  async complete(
    { key, uploadId, etags }: Upload,
    signal: AbortSignal,
    headers: Condition,
  ): Promise<string | undefined> {
    const parts = etags.map((etag, i) => ({ PartNumber: i + 1, ETag: etag }));
    const body = await buildXml('CompleteMultipartUpload', { Part: parts });
    const request = { ...this.#request('POST', key, { uploadId }), headers, body };
    return textOf(await this.connection.ask(request, 'CompleteMultipartUploadResult', signal), 'ETag');
  }

  /** Without an ID, this aborts all uploads of the key. */
  async abort({ key, uploadId }: Upload, signal: AbortSignal): Promise<void> {
    for (const id of uploadId === undefined ? await this.#uploadIds(key, signal) : [uploadId]) {
      await this.connection.send(this.#request('DELETE', key, { uploadId: id }), signal).catch((error: unknown) => {
        if (!(error instanceof S3Error && error.status === 404)) throw error;
      });
    }
  }

  /** MinIO lists no uploads for a prefix that is shorter than their key. */
  async #uploadIds(key: string, signal: AbortSignal): Promise<readonly string[]> {
    const request = this.#request('GET', '', { uploads: '', prefix: key });
    const listed = childrenOf(await this.connection.ask(request, 'ListMultipartUploadsResult', signal), 'Upload');
    return listed.flatMap((upload) => (textOf(upload, 'Key') === key ? (textOf(upload, 'UploadId') ?? []) : []));
  }

  async list(prefix: string, pageSize: number, signal: AbortSignal): Promise<readonly string[]> {
    const query = { 'list-type': '2', prefix, 'max-keys': String(pageSize) };
    const markers = { 'continuation-token': 'NextContinuationToken' };
    const pages = await this.#pages(query, 'ListBucketResult', markers, signal);
    return pages.flatMap((page) => childrenOf(page, 'Contents')).map((object) => textOf(object, 'Key') ?? '');
  }

  /** Lists the versions and the delete markers. */
  async listVersions(prefix: string, signal: AbortSignal) {
    const markers = { 'key-marker': 'NextKeyMarker', 'version-id-marker': 'NextVersionIdMarker' };
    const pages = await this.#pages({ versions: '', prefix }, 'ListVersionsResult', markers, signal);
    const versions = pages.flatMap((page) => [...childrenOf(page, 'Version'), ...childrenOf(page, 'DeleteMarker')]);
    return versions.map((version) => ({ key: textOf(version, 'Key') ?? '', versionId: textOf(version, 'VersionId') }));
  }

  /** `markers` names the parameters that continue a listing, each with the element that has its value. */
  async #pages(query: Request['query'], name: string, markers: Readonly<Record<string, string>>, signal: AbortSignal) {
    const pages: Xml[] = [];
    let next = {};
    while (pages.length < MAX_PAGES) {
      const page = await this.connection.ask(this.#request('GET', '', { ...query, ...next }), name, signal);
      pages.push(page);
      if (textOf(page, 'IsTruncated') !== 'true') return pages;
      const following = Object.entries(markers).map(([parameter, element]) => [parameter, textOf(page, element)]);
      if (following.every(([, marker]) => marker === undefined)) break;
      next = Object.fromEntries(following) as object;
    }
    throw new Error('the listing does not come to an end');
  }

  #request(method: Request['method'], key: string, query: Request['query'] = {}): Request {
    return { method, path: key === '' ? this.name : `${this.name}/${key}`, query };
  }
}
