import { stretched, type Endpoint } from '../../../../src/internal.js';
import { dial } from '../sockets.js';
import { Fields } from './fields.js';
import { bodyBytes, HEADER_BYTES, MAX_HEAD_BYTES, typeOf } from './header.js';
import { readError } from './replies.js';

const VERSION_3 = 0x3_0000;
const TIMEOUT_MS = 5000;
/** The classes of errors that say that the database is starting, stopping or full. */
const NOT_NOW = /^(53|57)/;

/**
 * Whether the database would begin a login without TLS. It rejects if the database cannot say yet. The attempt uses a
 * made-up name, and ends before any password.
 */
export async function acceptsPlain(target: Endpoint): Promise<boolean> {
  const giveUp = new AbortController();
  const timer = setTimeout(() => giveUp.abort(), stretched(TIMEOUT_MS)).unref();
  const socket = await dial(target, giveUp.signal);
  giveUp.signal.addEventListener('abort', () => socket.destroy());
  socket.unref().write(startupMessage());
  const answer = await firstMessage(socket).finally(() => clearTimeout(timer));
  if (typeOf(answer) !== 'E') return true;
  const { code, message } = readError(new Fields(answer.subarray(HEADER_BYTES)));
  if (NOT_NOW.test(code)) throw new Error(message);
  return false;
}

function startupMessage(): Buffer {
  const message = Buffer.concat([Buffer.alloc(8), Buffer.from('user\0faultline_probe\0\0')]);
  message.writeInt32BE(message.length, 0);
  message.writeInt32BE(VERSION_3, 4);
  return message;
}

/** Leaving the loop closes the socket. */
async function firstMessage(socket: AsyncIterable<Buffer>): Promise<Buffer> {
  let bytes = Buffer.alloc(0);
  for await (const chunk of socket) {
    bytes = Buffer.concat([bytes, chunk]);
    if (bytes.length < HEADER_BYTES) continue;
    if (bytes.length >= HEADER_BYTES + Math.min(bodyBytes(bytes), MAX_HEAD_BYTES)) return bytes;
  }
  throw new Error('the database closed the connection');
}
