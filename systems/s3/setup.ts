/** Gives a run its bucket, and waits until every server serves it. */
import { hasDisposableData, labelOf, messageOf, retry, type Node, type Run } from '../../src/internal.js';
import { isContainer, refusal, unrelated, withClients } from '../deployed.js';
import type { Bucket } from './bucket.js';
import { NotSent, S3Error } from './connection.js';
import { DEFAULT_REGION } from './login.js';
import { bucketElsewhere } from './redirect.js';
import type { Session } from './session.js';
import { buildXml } from './xml.js';

/** A new copy may need a while to find its drives or to create its first volume. */
const STEP_MS = { copy: 60_000, running: 10_000 };
const ATTEMPT_MS = 10_000;
const MARK = Buffer.from('faultline\n');

export async function setUp(session: Session, run: Run, signal: AbortSignal): Promise<void> {
  const { clock, cluster } = run;
  const nodes = withClients(cluster.nodes);
  const first = nodes[0] as Node;
  const { bucketName, options } = session;
  const step = async (node: Node, goal: string, work: (bucket: Bucket, signal: AbortSignal) => Promise<unknown>) => {
    const limit = clock.within(hasDisposableData(cluster) ? STEP_MS.copy : STEP_MS.running, signal);
    const bucket = session.bucketAt(node);
    using _connection = bucket.connection;
    const onError = (error: unknown): void => {
      if (isFinal(error, node)) throw error;
      run.waiting?.(`${labelOf(node)} to ${goal}: ${messageOf(error)}`);
    };
    await retry(() => work(bucket, clock.within(ATTEMPT_MS, limit)), { clock, signal: limit, pauseMs: 250, onError });
  };

  if (options.bucket === undefined) {
    await step(first, 'create a bucket', (bucket, limit) => create(bucket, session, limit)).catch((error: unknown) => {
      throw (
        bucketElsewhere(error, bucketName) ??
        refusal(
          `${labelOf(first)} does not create the bucket ${bucketName}: ${messageOf(error)}`,
          'Name an existing bucket with -o bucket=NAME. The run then writes only under its own prefix.',
        )
      );
    });
  } else if (!hasDisposableData(cluster)) {
    await refuseRetention(session, first, clock.within(ATTEMPT_MS, signal));
  }

  const markOf = (node: Node): string => `${session.prefix}setup/${node.name}`;
  const exchangeMarks = (node: Node) => async (bucket: Bucket, limit: AbortSignal) => {
    session.written.add(markOf(node));
    await noteChange(session, bucket.put(markOf(node), MARK, limit));
    if ((await bucket.get(markOf(first), limit)) === undefined) throw new S3Error(404, { Code: 'NoSuchKey' });
    await bucket.list(`${session.prefix}setup/`, nodes.length, limit);
    // A key that cannot delete would fill the bucket for good.
    if (await bucket.delete(`${markOf(node)}-absent`, limit)) session.isVersioned = true;
  };
  for (const node of nodes) {
    await step(node, 'serve the bucket', exchangeMarks(node)).catch((error: unknown) => {
      if (node !== first && error instanceof S3Error && error.status === 404)
        throw unrelated([first, node], `${labelOf(node)} does not show what was written at ${labelOf(first)}`);
      throw (
        bucketElsewhere(error, bucketName) ??
        refusal(
          `${labelOf(node)} does not serve the bucket ${bucketName}: ${messageOf(error)}`,
          'The bucket must exist at this address, ' +
            `and the key must write, read, list and delete under ${session.prefix}.`,
        )
      );
    });
  }
}

async function refuseRetention(session: Session, node: Node, signal: AbortSignal): Promise<void> {
  const bucket = session.bucketAt(node);
  using _connection = bucket.connection;
  if (!(await bucket.retainsObjects(signal))) return;
  throw refusal(
    `the bucket ${bucket.name} locks every new object, so the run could not remove its own. Nothing was written`,
    'Name a bucket without a default retention, or leave out -o bucket.',
  );
}

/** Waits for a request, and notes that there is something to remove unless it has certainly had no effect. */
async function noteChange(session: Session, request: Promise<unknown>): Promise<void> {
  try {
    await request;
    session.mayHaveWritten = true;
  } catch (error) {
    const isRefused = error instanceof S3Error && error.status < 500;
    if (!isRefused && !(error instanceof NotSent)) session.mayHaveWritten = true;
    throw error;
  }
}

/** Waiting does not help at a store that has been running. */
function isFinal(error: unknown, node: Node): boolean {
  const isDenied = error instanceof S3Error && error.status < 500 && error.status !== 404;
  return isDenied && !isContainer(node);
}

async function create({ connection, name: path }: Bucket, session: Session, signal: AbortSignal): Promise<void> {
  const { region } = session.login;
  const location = await buildXml('CreateBucketConfiguration', { LocationConstraint: region });
  const request = { method: 'PUT', path, ...(region !== DEFAULT_REGION && { body: location }) } as const;
  await noteChange(session, connection.send(request, signal)).catch((error: unknown) => {
    // The name is the run's own, so an earlier attempt has created it.
    if (!(error instanceof S3Error && error.code.startsWith('BucketAlready'))) throw error;
    session.mayHaveWritten = true;
  });
  if (!session.options.versioning) return;
  const body = await buildXml('VersioningConfiguration', { Status: 'Enabled' });
  await connection.send({ method: 'PUT', path, query: { versioning: '' }, body }, signal);
}
