import { once } from 'node:events';
import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { Endpoint } from '../../src/control/cluster.js';
import { isUsageError, messageOf } from '../../src/errors.js';
import type { KnownDatabase } from '../../src/plugin/known-database.js';
import { heeding, within } from '../../src/time/within.js';

const HANDSHAKE_MS = 2500;
/** How long a handshake has the server to itself. Most servers ignore a foreign one until it times out. */
const HEAD_START_MS = 250;
const HTTP_REQUEST = 'GET / HTTP/1.0\r\n\r\n';
/** How a proxy says that the server behind it does not answer. */
const GATEWAY_ERROR = /^HTTP\S+ 50[234]/;

/** Tries the handshakes in order, and returns the first database that answers its own. */
export async function identify(
  endpoint: Endpoint,
  candidates: readonly KnownDatabase[],
  signal: AbortSignal,
): Promise<KnownDatabase | 'tls' | undefined> {
  const done = new AbortController();
  const attempts: Promise<unknown>[] = [];
  let found: KnownDatabase | undefined;
  for (const candidate of candidates) {
    const inTime = within(HANDSHAKE_MS, signal, done.signal);
    const attempt = heeding(inTime, candidate.recognizes(endpoint, inTime)).then((isIt) => {
      if (!isIt) return;
      found ??= candidate;
      done.abort();
    });
    attempts.push(attempt);
    await heeding(within(HEAD_START_MS, done.signal), attempt).catch(() => undefined);
    if (found !== undefined) return found;
  }
  const [isTls, ends] = await Promise.all([
    speaksTls(endpoint, within(HANDSHAKE_MS, signal, done.signal)),
    Promise.allSettled(attempts),
  ]);
  for (const end of ends) if (end.status === 'rejected' && isUsageError(end.reason)) throw end.reason;
  return found ?? (isTls ? 'tls' : undefined);
}

/** Sends no data, so the certificate does not matter. An alert may mean that the server wants one from us. */
async function speaksTls(endpoint: Endpoint, signal: AbortSignal): Promise<boolean> {
  const socket = connectTls({ ...endpoint, rejectUnauthorized: false }).on('error', () => undefined);
  try {
    await once(socket, 'secureConnect', { signal });
    return true;
  } catch (error) {
    return messageOf(error).includes('alert');
  } finally {
    socket.destroy();
  }
}

/**
 * Whether a server reads requests, in whatever protocol. One that is still starting leaves them unread, and a proxy in
 * front of it reports an error or hangs up on everyone.
 */
export async function isServing(endpoint: Endpoint, signal: AbortSignal): Promise<boolean> {
  const reaction = await reactionTo(HTTP_REQUEST, endpoint, within(HANDSHAKE_MS, signal));
  if (reaction !== '') return reaction !== undefined && !GATEWAY_ERROR.test(reaction);
  return (await reactionTo('', endpoint, within(2 * HEAD_START_MS, signal))) === undefined;
}

export async function speaksHttp(endpoint: Endpoint, signal: AbortSignal): Promise<boolean> {
  const reaction = await reactionTo(HTTP_REQUEST, endpoint, within(HANDSHAKE_MS, signal));
  return reaction?.startsWith('HTTP/') === true;
}

/** Returns the first bytes of the answer, an empty string if the server hangs up, or undefined if it stays silent. */
function reactionTo(request: string, endpoint: Endpoint, signal: AbortSignal): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ ...endpoint, signal }).on('error', () => undefined);
    socket.once('close', () => resolve(signal.aborted ? undefined : ''));
    socket.once('data', (bytes) => {
      resolve(bytes.toString('latin1'));
      socket.destroy();
    });
    socket.write(request);
  });
}
