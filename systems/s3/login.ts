/**
 * Finds the key and the region that a store accepts. A container is asked only with the keys of the containers, and an
 * address only with those of faultline's own environment.
 */
import { z } from 'zod';
import { FaultlineError, labelOf, messageOf, type Node } from '../../src/internal.js';
import { distinct, flag, isContainer, refusal, variable } from '../deployed.js';
import { S3Connection, S3Error, type Keys, type Login } from './connection.js';
import { textOf } from './xml.js';

const USUAL = ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'] as const;
/** The variables with which servers get their first key. */
const OF_SERVERS = [
  ['MINIO_ROOT_USER', 'MINIO_ROOT_PASSWORD'],
  ['MINIO_ACCESS_KEY', 'MINIO_SECRET_KEY'],
  ['GARAGE_DEFAULT_ACCESS_KEY', 'GARAGE_DEFAULT_SECRET_KEY'],
  ['RUSTFS_ACCESS_KEY', 'RUSTFS_SECRET_KEY'],
  ['ROOT_ACCESS_KEY', 'ROOT_SECRET_KEY'],
  ['CEPH_DEMO_ACCESS_KEY', 'CEPH_DEMO_SECRET_KEY'],
  USUAL,
] as const;
const MINIO_DEFAULT: Keys = { accessKeyId: 'minioadmin', secretAccessKey: 'minioadmin' };
export const DEFAULT_REGION = 'us-east-1';
const SET_VARIABLES = `Set ${USUAL.join(' and ')}`;

const seaweedIdentities = z.object({
  identities: z.array(
    z.object({ credentials: z.array(z.object({ accessKey: z.string(), secretKey: z.string() })).default([]) }),
  ),
});

/** Tries the keys at the first node. An error is final only with --at, because a new copy may get its keys later. */
export async function findLogin(nodes: readonly Node[], signal: AbortSignal): Promise<Login> {
  const node = nodes[0] as Node;
  const found = distinct((await Promise.all(nodes.map(keysOf))).flat());
  const candidates = isContainer(node) ? [...found, MINIO_DEFAULT, undefined] : [found[0]];
  const region = (await ownVariable(node, 'AWS_REGION', 'AWS_DEFAULT_REGION')) ?? DEFAULT_REGION;
  const errors: S3Error[] = [];
  for (const keys of candidates) {
    const { login, error } = await tryLogin(node, { keys, region }, signal);
    if (error === undefined) return login;
    // The key of an application is often limited to its bucket.
    if (error.code === 'AccessDenied' && keys !== undefined && !isContainer(node)) return login;
    errors.push(error);
  }
  const problem = found.length === 0 ? 'needs a key' : `rejects the key (${messageOf(errors[0])})`;
  if (!isContainer(node)) throw refusal(`${labelOf(node)} ${problem}`, `${SET_VARIABLES} when you run faultline.`);
  const hint = `${SET_VARIABLES} in the service ${node.instance?.service}. Those of your shell do not count.`;
  throw new FaultlineError('no-login', `${labelOf(node)} ${problem}`, { hint });
}

/** Lists the buckets. An error may name the right region, which is then tried. */
async function tryLogin(node: Node, login: Login, signal: AbortSignal): Promise<{ login: Login; error?: S3Error }> {
  const first = await refusalOf(node, login, signal);
  const region = first && textOf(first.details, 'Region');
  if (region === undefined || region === login.region) return { login, ...(first && { error: first }) };
  const error = await refusalOf(node, { ...login, region }, signal);
  return { login: { ...login, region }, ...(error && { error }) };
}

async function refusalOf(node: Node, login: Login, signal: AbortSignal): Promise<S3Error | undefined> {
  using connection = new S3Connection(() => node.endpoint('client'), login);
  try {
    await connection.send({ method: 'GET', path: '' }, signal);
    return undefined;
  } catch (error) {
    if (error instanceof S3Error && error.status < 500) return error;
    throw new Error(`${labelOf(node)}: ${messageOf(error)}`, { cause: error });
  }
}

async function keysOf(node: Node): Promise<readonly Keys[]> {
  const pairs = isContainer(node) ? OF_SERVERS : [USUAL];
  const sessionToken = isContainer(node) ? undefined : await ownVariable(node, 'AWS_SESSION_TOKEN');
  const keys: Keys[] = [];
  for (const [idName, secretName] of pairs) {
    const accessKeyId = (await ownVariable(node, idName))?.trim();
    const secretAccessKey = (await ownVariable(node, secretName))?.trim();
    if (accessKeyId && secretAccessKey)
      keys.push({ accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) });
  }
  return [...keys, ...(await keysOfSeaweed(node))];
}

/** Like `variable`, but a container does not inherit faultline's environment. */
async function ownVariable(node: Node, ...names: readonly string[]): Promise<string | undefined> {
  const { env = {} } = node.instance ?? {};
  const name = names.find((each) => env[each] || env[`${each}_FILE`]);
  if (name === undefined) return undefined;
  // MinIO's image names files that need not exist.
  return variable(node, name).catch((error: unknown) => {
    if (!isContainer(node)) throw error;
    return env[name];
  });
}

async function keysOfSeaweed(node: Node): Promise<readonly Keys[]> {
  const path = await flag(node, '-s3.config', '-config');
  try {
    const { identities } = seaweedIdentities.parse(JSON.parse((path && (await node.instance?.readFile?.(path))) ?? ''));
    const credentials = identities.flatMap((identity) => identity.credentials);
    return credentials.map(({ accessKey, secretKey }) => ({ accessKeyId: accessKey, secretAccessKey: secretKey }));
  } catch {
    return [];
  }
}
