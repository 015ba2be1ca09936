/** Finds out what kind of server the application is about to call, by a request that changes nothing. */
import { connect, type Socket } from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import { within } from '../../../src/index.js';
import type { Connection } from './places.js';

/** Docker and Podman answer at this path. With a Host header, Redis would log an attack. */
const QUESTION = 'HEAD /_ping HTTP/1.0\r\n\r\n';
const ANSWER_MS = 3000;
/** The status line of HTTP, or the greeting of SMTP. */
const OUTSIDE_SERVICE = /^(HTTP\/|220[ -])/;
const ENGINE_HEADER = /^(docker-experimental|libpod-api-version):/im;

export type ServerKind = 'absent' | 'engine' | 'web or mail' | 'other';

export async function kindOfServer(connection: Connection): Promise<ServerKind> {
  const address = connection.kind === 'tcp' ? { host: connection.host, port: connection.port } : socketAt(connection);
  const plain = await answerAt(connect(address));
  if (plain === undefined) return 'absent';
  const mayNeedTls = connection.kind === 'tcp' && !OUTSIDE_SERVICE.test(plain);
  const answer = mayNeedTls ? await answerAt(connectSecurely({ ...address, rejectUnauthorized: false })) : plain;
  if (ENGINE_HEADER.test(answer ?? '')) return 'engine';
  return OUTSIDE_SERVICE.test(answer ?? '') ? 'web or mail' : 'other';
}

const socketAt = ({ path }: { readonly path: string }) => ({ path: path.replace(/^@/, '\0') });

/** The first bytes from the server, or none. Returns undefined if there is no connection. */
function answerAt(socket: Socket): Promise<string | undefined> {
  return new Promise((resolve) => {
    let answer: string | undefined;
    within(ANSWER_MS).addEventListener('abort', () => socket.destroy());
    socket.on('error', () => undefined);
    socket.once('connect', () => (answer = ''));
    socket.once('close', () => resolve(answer));
    socket.once('data', (bytes: Buffer) => {
      answer = bytes.toString('latin1');
      socket.destroy();
    });
    socket.write(QUESTION);
  });
}
