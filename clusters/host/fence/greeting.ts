/** Finds out what kind of server the application is about to call, by a request that changes nothing. */
import { connect, type Socket } from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import { stretched } from '../../../src/internal.js';
import type { Connection } from './places.js';

/** Docker and Podman answer at this path. With a Host header, Redis would log an attack. */
const QUESTION = 'HEAD /_ping HTTP/1.0\r\n\r\n';
const CONNECT_MS = 3000;
/** A development server may compile before its first answer. */
const SLOW_ANSWER_MS = 15_000;
/** The question is no secret, and the application checks the certificate itself. */
const ANY_CERTIFICATE = { rejectUnauthorized: false };
/** The status line of HTTP, or the greeting of SMTP. */
const OUTSIDE_SERVICE = /^(HTTP\/|220[ -])/;
const ENGINE_HEADER = /^(docker-experimental|libpod-api-version):/im;

/** At an `absent` one nothing listens, and an `unreachable` one lets the caller wait. */
export type ServerKind = 'absent' | 'unreachable' | 'engine' | 'web or mail' | 'other';

interface Visit {
  readonly hasConnected: boolean;
  readonly hasTimedOut: boolean;
  /** The first bytes from the server, if any. */
  readonly answer: string;
}

export async function kindOfServer(connection: Connection): Promise<ServerKind> {
  const address = connection.kind === 'tcp' ? { host: connection.host, port: connection.port } : socketAt(connection);
  // A socket without a copy is refused only if it is the engine's, which answers at once.
  const answerMs = connection.kind === 'tcp' ? SLOW_ANSWER_MS : CONNECT_MS;
  const plain = await visit(connect(address), answerMs);
  if (!plain.hasConnected) return plain.hasTimedOut ? 'unreachable' : 'absent';
  const mayNeedTls = connection.kind === 'tcp' && !plain.hasTimedOut && !OUTSIDE_SERVICE.test(plain.answer);
  const { answer } = mayNeedTls ? await visit(connectSecurely({ ...address, ...ANY_CERTIFICATE }), answerMs) : plain;
  if (ENGINE_HEADER.test(answer)) return 'engine';
  return OUTSIDE_SERVICE.test(answer) ? 'web or mail' : 'other';
}

const socketAt = ({ path }: { readonly path: string }) => ({ path: path.replace(/^@/, '\0') });

function visit(socket: Socket, answerMs: number): Promise<Visit> {
  return new Promise((resolve) => {
    const result = { hasConnected: false, hasTimedOut: false, answer: '' };
    socket.setTimeout(stretched(CONNECT_MS));
    socket.once('connect', () => {
      result.hasConnected = true;
      socket.setTimeout(stretched(answerMs));
    });
    socket.once('timeout', () => {
      result.hasTimedOut = true;
      socket.destroy();
    });
    socket.once('data', (bytes: Buffer) => {
      result.answer = bytes.toString('latin1');
      socket.destroy();
    });
    socket.on('error', () => undefined);
    socket.once('close', () => resolve(result));
    socket.write(QUESTION);
  });
}
