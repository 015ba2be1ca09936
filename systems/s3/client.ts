/** Performs the operations of the workloads on objects, and tells which errors prove that a write had no effect. */
import {
  CONDITION_REFUSED,
  isUsageError,
  messageOf,
  objectPartOf,
  shapeOf,
  type Call,
  type Client,
  type Node,
  type Outcome,
} from '../../src/internal.js';
import type { Bucket, Condition, Upload } from './bucket.js';
import { NotSent, S3Error } from './connection.js';
import { contentsOf, valueIn } from './contents.js';
import type { Session } from './session.js';

/** So small that most folders need several pages. */
const PAGE_SIZE = 8;
/** Forbidden, a conflict with another conditional write, and not implemented. A proxy's 4xx may follow a first try. */
const WITHOUT_EFFECT = [403, 409, 501];

/** The object has not changed, whatever the error that is its cause. */
class Unchanged extends Error {}

export class S3Client implements Client {
  readonly #bucket: Bucket;

  constructor(
    private readonly session: Session,
    private readonly node: Node,
  ) {
    this.#bucket = session.bucketAt(node);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#bucket.connection[Symbol.dispose]();
  }

  async invoke(call: Call, signal: AbortSignal): Promise<Outcome> {
    try {
      return { type: 'ok', value: await this.#perform(call, signal) };
    } catch (error) {
      const cause = error instanceof Unchanged ? error.cause : error;
      if (isUsageError(cause)) throw cause;
      this.session.refuseEndedLogin(cause, this.node);
      const hadNoEffect = call.f === 'read' || error instanceof Unchanged || isRefusal(error, call);
      return {
        type: hadNoEffect ? 'fail' : 'info',
        error: {
          code: signal.aborted ? 'timeout' : codeOf(cause, call),
          message: messageOf(signal.aborted ? signal.reason : cause),
        },
      };
    }
  }

  async #perform({ f, key, value }: Call, signal: AbortSignal): Promise<unknown> {
    const path = `${this.session.prefix}${key}`;
    const number = Number(value);
    if (f === 'read') return objectPartOf(key) === 'list' ? this.#list(path, signal) : this.#read(path, signal);
    if (f === 'propose') return this.#propose(path, number, signal);
    if (f === 'write') await this.#write(path, number, signal);
    else if (f === 'add') await this.#write(`${path}/${number}`, number, signal);
    else if (f === 'delete') await this.#bucket.delete(value === null ? path : `${path}/${number}`, signal);
    else await this.#replace(path, value as readonly [number | null, number], signal);
    return value;
  }

  async #read(path: string, signal: AbortSignal): Promise<number | string | null> {
    const object = await this.#bucket.get(path, signal);
    if (object === undefined) return null;
    const value = valueIn(object.body);
    if (typeof value === 'number') this.session.noteEtag(path, value, object.etag);
    return value;
  }

  async #list(path: string, signal: AbortSignal): Promise<readonly unknown[]> {
    const keys = await this.#bucket.list(`${path}/`, PAGE_SIZE, signal);
    const names = keys.map((key) => (key.startsWith(`${path}/`) ? key.slice(path.length + 1) : key));
    return names.map((name) => (/^\d{1,10}$/.test(name) ? Number(name) : name));
  }

  async #write(path: string, value: number, signal: AbortSignal, condition: Condition = {}): Promise<void> {
    const { session } = this;
    const { partBytes } = shapeOf(value);
    const body = contentsOf(value);
    session.written.add(path);
    if (partBytes === undefined)
      return session.noteEtag(path, value, await this.#bucket.put(path, body, signal, condition));
    const upload: Upload = { key: path, etags: [] };
    session.uploads.add(upload);
    await this.#bucket.uploadParts(upload, body, partBytes, signal).catch((cause: unknown) => {
      throw new Unchanged('the upload was not completed', { cause });
    });
    session.noteEtag(path, value, await this.#bucket.complete(upload, signal, condition));
    session.uploads.delete(upload);
  }

  /** It does not read first, because the store itself must notice that `from` is outdated. */
  async #replace(path: string, [from, to]: readonly [number | null, number], signal: AbortSignal): Promise<void> {
    if (from === null) return this.#write(path, to, signal, { 'If-None-Match': '*' });
    const etag = this.session.etagOf(path, from);
    if (etag === undefined) throw new NotSent(`no answer has shown the ETag of ${from}`);
    return this.#write(path, to, signal, { 'If-Match': etag });
  }

  async #propose(path: string, value: number, signal: AbortSignal): Promise<unknown> {
    try {
      await this.#replace(path, [null, value], signal);
      return value;
    } catch (error) {
      if (!(error instanceof S3Error && error.status === 412)) throw error;
    }
    const decided = await this.#read(path, signal).catch((cause: unknown) => {
      throw new Unchanged('the decision could not be read', { cause });
    });
    if (decided === null) throw new NotSent('the store answered 412, and then NoSuchKey');
    return decided;
  }
}

/** If-Match on a missing object gets NoSuchKey. */
function isMismatch(error: unknown, { f }: Call): boolean {
  return f === 'cas' && error instanceof S3Error && (error.status === 412 || error.code === 'NoSuchKey');
}

function isUnimplemented(error: unknown): boolean {
  return error instanceof S3Error && (error.status === 501 || error.code === 'NotImplemented');
}

function isRefusal(error: unknown, call: Call): boolean {
  if (error instanceof NotSent || isMismatch(error, call) || isUnimplemented(error)) return true;
  return error instanceof S3Error && WITHOUT_EFFECT.includes(error.status);
}

function codeOf(error: unknown, call: Call): string {
  if (isMismatch(error, call)) return 'cas-mismatch';
  // The other workloads cannot do without their conditions, so there this is no answer.
  if (call.f === 'cas' && isUnimplemented(error) && objectPartOf(call.key) !== undefined) return CONDITION_REFUSED;
  if (error instanceof S3Error) return error.code;
  return error instanceof NotSent ? 'not-sent' : 'connection-lost';
}
