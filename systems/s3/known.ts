import { z } from 'zod';
import {
  defineDatabase,
  isAddressedByUser,
  labelOf,
  messageOf,
  ownershipOf,
  plural,
  type DatabaseFacts,
  type DeployedSystem,
  type Endpoint,
  type Node,
  type Owned,
  type Run,
} from '../../src/internal.js';
import { firstBytes, namespaceOf, refusal, storedSurvival, withClients } from '../deployed.js';
import { budgetSentence, meterFor } from './budget.js';
import { S3Client } from './client.js';
import { NotSent, S3Connection } from './connection.js';
import { DEFAULT_REGION, findLogin } from './login.js';
import { AMAZON, HINTS, powerRisk, productIn, SOME_STORE } from './products.js';
import { removeObjects } from './removal.js';
import { s3Options, Session } from './session.js';
import { setUp } from './setup.js';

const WORKLOADS = { usual: ['object-store'], ifNamed: ['plain-objects', 'deleted-objects', 'register', 'consensus'] };
/** An answer with S3's header, one of its errors, or the list of buckets of a store without keys. */
const LIKE_S3 = /^x-amz-request-id:|<Error\b[^>]*>\s*<Code>|<ListAllMyBucketsResult\b/im;
/** Azure's storage has the same errors. */
const LIKE_AZURE = /^x-ms-request-id:/m;
const NAME_VERSIONED = 'add -o bucket=NAME for an existing bucket that has kept versions for at least 15 minutes';
const NO_COPY = 'a store need not have a second copy of every file';
/** Stores rebuild their connections slowly, and the final phase reads hundreds of objects at every server. */
const RECOVERY_MS = 60_000;

export const knownS3 = defineDatabase({
  ...HINTS,
  aliases: ['minio', 'garage', 'seaweedfs', 'ceph'],
  schemes: ['https'],
  driver: 'aws4',
  recognizes: async (endpoint, signal) => {
    const greeting = await greetingAt(endpoint, signal);
    return LIKE_S3.test(greeting) && !LIKE_AZURE.test(greeting);
  },
  inspect,
  system: ({ settings }) => ({ ...deployed(z.string().parse(settings['product'])), ...storedSurvival(settings) }),
});

/** The headers and the body of the answer to a request without a key. */
async function greetingAt(endpoint: Endpoint, signal: AbortSignal): Promise<string> {
  if (endpoint.usesTls !== true) {
    // Redis would log a Host header as an attack, so only a server that speaks HTTP gets one.
    const first = await firstBytes(endpoint, 'GET / HTTP/1.0\r\n\r\n', signal);
    if (!first.startsWith('HTTP/')) return '';
  }
  using connection = new S3Connection(() => endpoint, { keys: undefined, region: DEFAULT_REGION });
  const { headers, body } = await connection.exchange({ method: 'GET', path: '' }, signal).catch(refuseCertificate);
  return [...Object.entries(headers).map(([name, value]) => `${name}: ${String(value)}`), body].join('\n');
}

function refuseCertificate(error: unknown): never {
  const message = messageOf(error);
  if (!(error instanceof NotSent) || !/certificate|SSL|TLS/i.test(message)) throw error;
  throw refusal(
    `the TLS connection failed: ${message.trim()}`,
    'For a private certificate authority, name its file in NODE_EXTRA_CA_CERTS. Without TLS, use http://.',
  );
}

async function inspect(all: readonly Node[], signal: AbortSignal): Promise<DatabaseFacts> {
  const nodes = withClients(all);
  const first = nodes[0] as Node;
  await findLogin(nodes, signal);
  const greeting = await greetingAt(first.endpoint('client'), signal);
  const server = /^server: .*/m.exec(greeting)?.[0] ?? '';
  const error = /<Message>[^<]*/.exec(greeting)?.[0] ?? '';
  const product = productIn([server, error, first.instance?.image ?? '', first.instance?.argv[0] ?? '']);
  const behind = all.length > nodes.length ? ` in front of ${all.length - nodes.length} more` : '';
  return {
    summary: `${product}, ${plural(nodes.length, 'server')}${behind}: checking the promises of S3.`,
    settings: { product, survivesPower: await powerRisk(product, all) },
  };
}

const sessions = new WeakMap<Run['cluster'], Session>();

function deployed(product: string): DeployedSystem {
  return {
    workloads: WORKLOADS.usual,
    workloadsIfNamed: WORKLOADS.ifNamed,
    options: s3Options,
    optionWorkloads: [...WORKLOADS.usual, ...WORKLOADS.ifNamed],
    failover: false,
    mayHaveLeases: true,
    recoveryMs: RECOVERY_MS,
    kindsIfNamed: { 'disk/misdirected-write': NO_COPY, 'disk/lost-write': NO_COPY },
    promise: (_, options) => void refuseNewVersioning(product, options),
    advice: (workload, options) => adviceFor(workload, options, product),
    footprint,
    complete: async (nodes, signal) => {
      const login = await findLogin(withClients(nodes), signal);
      await Promise.all(withClients(nodes).map((node) => requireAnswer(node, login, signal)));
    },
    client: {
      setupMs: Infinity,
      setup: async (run, signal) => {
        // A replay is not planned again.
        refuseNewVersioning(product, run.systemOptions);
        const login = await findLogin(withClients(run.cluster.nodes), signal);
        const session = new Session(run, login, mayCostMoney(run.cluster) ? meterFor(run) : undefined);
        sessions.set(run.cluster, session);
        await setUp(session, run, signal);
      },
      open: async ({ node }, run) => new S3Client(sessions.get(run.cluster) as Session, node),
      teardown: async (run) => {
        const session = sessions.get(run.cluster);
        if (session !== undefined) await removeObjects(session, run);
      },
    },
  };
}

/** Amazon promises nothing for a bucket whose versioning has just been turned on. */
function refuseNewVersioning(product: string, options: unknown): void {
  if (product !== AMAZON || !s3Options.parse(options ?? {}).versioning) return;
  throw refusal(
    `-o versioning=true: after versioning is turned on, ${AMAZON} may answer NoSuchKey for objects that exist`,
    `Instead, ${NAME_VERSIONED}.`,
  );
}

async function requireAnswer(node: Node, login: Session['login'], signal: AbortSignal): Promise<void> {
  using connection = new S3Connection(() => node.endpoint('client'), login);
  const { status } = await connection.exchange({ method: 'GET', path: '' }, signal);
  if (status >= 500) throw new Error(`${labelOf(node)} answers with status ${status}`);
}

/** A store of which faultline has only the address may be a cloud service that charges for requests. */
function mayCostMoney(cluster: Owned): boolean {
  return isAddressedByUser(ownershipOf(cluster));
}

const footprint: NonNullable<DeployedSystem['footprint']> = (id, plan) => {
  const { bucket } = s3Options.parse(plan?.systemOptions ?? {});
  const place =
    bucket === undefined
      ? `to a new bucket, ${namespaceOf({ id })}, and removes it afterward`
      : `under ${namespaceOf({ id })}/ in the bucket ${bucket}, and removes that afterward`;
  const hasBudget = plan !== undefined && mayCostMoney(plan);
  return hasBudget ? `${place}. ${budgetSentence(plan)}` : place;
};

function adviceFor(workload: string, options: unknown, product: string): Readonly<Record<string, string>> {
  const store = product === SOME_STORE ? 'this store' : product;
  const ignored =
    `Do not use ${store} for commits or locks that rely on conditional writes. ` +
    'To test only its other promises, add --workload plain-objects.';
  const { bucket, versioning } = s3Options.parse(options ?? {});
  const how = product === AMAZON ? NAME_VERSIONED : 'add -o versioning=true';
  const versions = bucket === undefined && !versioning ? ` To test a bucket with versions, ${how}.` : '';
  const valid = `To test If-Match on deleted objects too, add --workload deleted-objects.${versions}`;
  const repeated = 'If a proxy stands in front of the store, check whether it repeats a PUT, as nginx does by default.';
  return {
    'ignored-condition': ignored,
    'refused-write': repeated,
    ...(WORKLOADS.usual.includes(workload) && { valid }),
  };
}
