/** Asks a server which protocol it speaks, without logging in. */
import { connect } from 'node:net';
import { within, type Endpoint, type Protocol } from '../../../src/internal.js';

const GREETING_MS = 300;
const ANSWER_MS = 3000;
/** In the order of asking. MySQL greets first. PostgreSQL hangs up on a PING, but answers an SSLRequest. */
const QUESTIONS: ReadonlyMap<Protocol, Buffer> = new Map([
  ['mysql', Buffer.alloc(0)],
  ['redis', Buffer.from('*1\r\n$4\r\nPING\r\n')],
  ['postgres', Buffer.from('0000000804d2162f', 'hex')],
]);
/** Captures the lower half of the capabilities, which follows the version, the connection's id and the salt. */
const MYSQL_GREETING = /^[^]{3}\0\n[^\0]*\0[^]{12}\0([^]{2})/;
const MYSQL_CLIENT_SSL = 0x800;

export interface Server {
  readonly protocol: Protocol;
  readonly offersTls: boolean;
}

/** Returns undefined unless the server answers as one of the databases. */
export async function probe(address: Endpoint, expected?: Protocol): Promise<Server | undefined> {
  for (const [protocol, question] of QUESTIONS) {
    if (expected !== undefined && expected !== protocol) continue;
    // A greeting that comes late is still recognized after the next question.
    const waitMs = expected === undefined && protocol === 'mysql' ? GREETING_MS : ANSWER_MS;
    const server = serverOf(await answerTo(question, address, waitMs));
    if (server !== undefined) return server;
  }
  return undefined;
}

function serverOf(answer: string): Server | undefined {
  if (answer === 'S' || answer === 'N') return { protocol: 'postgres', offersTls: answer === 'S' };
  if (/^(\+PONG|-NOAUTH|-LOADING)\b/.test(answer)) return { protocol: 'redis', offersTls: false };
  const capabilities = MYSQL_GREETING.exec(answer)?.[1];
  if (capabilities === undefined) return undefined;
  return { protocol: 'mysql', offersTls: (Buffer.from(capabilities, 'latin1').readUInt16LE() & MYSQL_CLIENT_SSL) > 0 };
}

/** The first bytes from the server, or none. */
function answerTo(question: Buffer, { host, port }: Endpoint, waitMs: number): Promise<string> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, signal: within(waitMs) });
    socket.on('error', () => undefined);
    socket.once('close', () => resolve(''));
    socket.once('data', (bytes: Buffer) => {
      resolve(bytes.toString('latin1'));
      socket.destroy();
    });
    socket.write(question);
  });
}
