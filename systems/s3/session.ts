/** What the clients of one run share. */
import { z } from 'zod';
import { labelOf, messageOf, type Node, type Run } from '../../src/internal.js';
import { isContainer, namespaceOf, refusal } from '../deployed.js';
import { Bucket, type Upload } from './bucket.js';
import { S3Connection, S3Error, type Login, type Meter } from './connection.js';

export const s3Options = z
  .strictObject({
    /** An existing bucket. By default, a run creates its own. */
    bucket: z.coerce
      .string()
      .regex(/^[\w][\w.-]{1,254}$/, 'expected only the name of a bucket, such as my-bucket')
      .optional(),
    /** Whether the bucket that a run creates keeps versions. */
    versioning: z.union([z.boolean(), z.stringbool()]).default(false),
  })
  .refine(({ bucket, versioning }) => bucket === undefined || !versioning, {
    path: ['versioning'],
    message: 'faultline does not change the settings of your bucket',
  });
export type S3Options = z.infer<typeof s3Options>;

/** Conditional writes name only recent versions. */
const MAX_ETAGS = 50_000;
const EXPIRED = ['ExpiredToken', 'TokenRefreshRequired'];
/** Under faults, a server may also say this while it cannot read its accounts. */
const REVOKED = ['InvalidAccessKeyId', 'InvalidToken', 'InvalidTokenId'];

export class Session {
  readonly options: S3Options;
  readonly bucketName: string;
  readonly prefix: string;
  /** The keys that may have an object. */
  readonly written = new Set<string>();
  /** The uploads that may be unfinished. */
  readonly uploads = new Set<Upload>();
  /** Set once a delete has left a marker, which shows that the bucket keeps versions. */
  isVersioned = false;
  /** False as long as the store has refused every change, so that there is nothing to remove. */
  mayHaveWritten = false;
  /** False once the store has said that the key no longer works. */
  hasLogin = true;
  readonly #etags = new Map<string, string>();

  constructor(
    run: Pick<Run, 'id' | 'systemOptions'>,
    readonly login: Login,
    private readonly meter: Meter | undefined,
  ) {
    this.options = s3Options.parse(run.systemOptions);
    this.bucketName = this.options.bucket ?? namespaceOf(run);
    this.prefix = `${namespaceOf(run)}/`;
  }

  /** The caller closes its connection. The removal must not stop at the limits of the run. */
  bucketAt(node: Node, isMetered = true): Bucket {
    const connection = new S3Connection(() => node.endpoint('client'), this.login, isMetered ? this.meter : undefined);
    return new Bucket(connection, this.bucketName);
  }

  noteEtag(path: string, value: number, etag: string | undefined): void {
    if (etag !== undefined) this.#etags.set(`${path} ${value}`, etag);
    const [oldest = ''] = this.#etags.keys();
    if (this.#etags.size > MAX_ETAGS) this.#etags.delete(oldest);
  }

  etagOf(path: string, value: number): string | undefined {
    return this.#etags.get(`${path} ${value}`);
  }

  /** Ends the run if the key no longer works, because a correct store would look stuck. */
  refuseEndedLogin(error: unknown, node: Node): void {
    const codes = isContainer(node) ? EXPIRED : [...EXPIRED, ...REVOKED];
    if (!(error instanceof S3Error) || !codes.includes(error.code)) return;
    this.hasLogin = false;
    const hint = `Repeat the run with a key that outlasts it, and remove ${this.bucketName}/${this.prefix} yourself.`;
    throw refusal(`${labelOf(node)} no longer accepts the key (${messageOf(error)})`, hint);
  }
}
