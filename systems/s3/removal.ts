/** Removes what a run has written, and nothing else. */
import { setMaxListeners } from 'node:events';
import pMap from 'p-map';
import { hasDisposableData, type Node, type Run } from '../../src/internal.js';
import { removeData } from '../deployed.js';
import type { Bucket } from './bucket.js';
import { S3Error } from './connection.js';
import type { Session } from './session.js';

const PARALLEL = 16;
/** After this many errors, the other requests of a step would probably fail too. */
const MOST_ERRORS = 16;
const PAGE_SIZE = 1000;
const LIMIT_MS = { least: 20_000, perKey: 20 };

export async function removeObjects(session: Session, run: Run): Promise<void> {
  // The volumes of a private copy are removed with it.
  if (hasDisposableData(run.cluster)) return;
  if (!session.mayHaveWritten) return;
  const { bucketName, prefix, options, written } = session;
  if (!session.hasLogin) throw new Error(`cannot remove ${bucketName}/${prefix}: the key no longer works`);
  const limit = run.clock.within(LIMIT_MS.least + LIMIT_MS.perKey * written.size);
  // The parallel requests share this signal.
  setMaxListeners(0, limit);
  const attempt = async (node: Node): Promise<void> => {
    const bucket = session.bucketAt(node, false);
    using _connection = bucket.connection;
    try {
      await empty(bucket, session, limit);
      if (options.bucket === undefined) await bucket.connection.send({ method: 'DELETE', path: bucketName }, limit);
    } catch (error) {
      if (!(error instanceof S3Error && error.code === 'NoSuchBucket')) throw error;
    }
  };
  await removeData(run, attempt, `${bucketName}/${prefix}`, limit);
}

/** Each step runs even if another fails, because the key may lack one permission. What is done is not repeated. */
async function empty(bucket: Bucket, session: Session, signal: AbortSignal): Promise<void> {
  const { prefix, written, uploads } = session;
  const isOurs = (key: string): boolean => key.startsWith(prefix);
  const deleteWritten = () =>
    inParallel(written, async (key) => {
      if (await bucket.delete(key, signal)) session.isVersioned = true;
      written.delete(key);
    });
  const abortUploads = () =>
    inParallel(uploads, async (upload) => {
      await bucket.abort(upload, signal);
      uploads.delete(upload);
    });
  // A write whose client has given up may have landed since.
  const deleteListed = async () => {
    for (const key of (await bucket.list(prefix, PAGE_SIZE, signal)).filter(isOurs)) written.add(key);
    await deleteWritten();
  };
  const deleteVersions = async () => {
    const versions = session.isVersioned ? await bucket.listVersions(prefix, signal) : [];
    const ours = versions.filter(({ key }) => isOurs(key));
    await inParallel(ours, ({ key, versionId }) => bucket.delete(key, signal, versionId));
  };
  const errors: unknown[] = [];
  for (const step of [abortUploads, deleteWritten, deleteListed, deleteVersions])
    await step().catch((error: unknown) => errors.push(error));
  if (errors.length > 0) throw errors[0];
}

/** Goes on after a few errors, and throws the first when no request is under way. */
async function inParallel<T>(items: Iterable<T>, work: (item: T) => Promise<unknown>): Promise<void> {
  const errors: unknown[] = [];
  const attempt = async (item: T): Promise<void> => {
    if (errors.length < MOST_ERRORS) await work(item).catch((error: unknown) => errors.push(error));
  };
  await pMap([...items], attempt, { concurrency: PARALLEL });
  if (errors.length > 0) throw errors[0];
}
