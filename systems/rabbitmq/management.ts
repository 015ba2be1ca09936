import { isRecord, realClock, type Node, type Run } from '../../src/internal.js';
import { httpUrlOf, isContainer, namespaceOf, refusal } from '../deployed.js';
import { accountOf } from './login.js';

export const MANAGEMENT_PORT = 15_672;
/** The first request to a new node has to load the plugin. */
const MANAGEMENT_MS = 8000;

/** Where the node's management API would be, if that is known. */
function urlOf(node: Node): string | undefined {
  const { host } = node.endpoint('client');
  if (isContainer(node))
    // On any other address than the container's own, this port may belong to another server.
    return node.instance?.hosts().includes(host) === true ? httpUrlOf({ host, port: MANAGEMENT_PORT }) : undefined;
  const url = process.env['RABBITMQ_MANAGEMENT_URL'] ?? '';
  if (url === '') return undefined;
  if (/^https?:\/\/[^@]+$/.test(url)) return url.replace(/(\/api)?\/*$/, '');
  throw refusal('RABBITMQ_MANAGEMENT_URL is not an HTTP address without a login', 'Write it as http://HOST:15672.');
}

/** Returns undefined if there is no management API, or if it does not answer the account. */
export async function askManagement(node: Node, path: string, signal: AbortSignal): Promise<unknown> {
  const url = urlOf(node);
  if (url === undefined) return undefined;
  const { username, password } = await accountOf(node);
  const headers = { authorization: `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}` };
  return fetch(`${url}/api/${path}`, { headers, redirect: 'error', signal: realClock().within(MANAGEMENT_MS, signal) })
    .then(async (response) => [await response.json(), response.ok] as const)
    .then(([body, isOk]) => (isOk ? body : undefined))
    .catch(() => undefined);
}

/** Describes the run's queue. Without statistics, a node of 3.10 answers without waiting for the others. */
export async function describeQueue(node: Node, run: Run, signal: AbortSignal, withStatistics = false) {
  const path = `queues/${encodeURIComponent((await accountOf(node)).vhost)}/${namespaceOf(run)}`;
  const queue = await askManagement(node, withStatistics ? path : `${path}?disable_stats=true`, signal);
  return isRecord(queue) ? queue : undefined;
}
