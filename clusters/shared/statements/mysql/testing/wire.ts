/** Writes the packets of MySQL and MariaDB for tests. */
import { COMMAND } from '../commands.js';
import { CAPABILITY } from '../handshake.js';
import { FULL_PACKET } from '../packets.js';
import { HEADER, STATUS } from '../status.js';

/** A number is one byte, and a string has no length before it. */
type Part = number | string | Buffer;

export function bytes(...parts: readonly Part[]): Buffer {
  return Buffer.concat(parts.map((part) => (typeof part === 'number' ? Buffer.of(part) : Buffer.from(part))));
}

export function integer(width: number, value: number): Buffer {
  const all = Buffer.alloc(8);
  all.writeBigInt64LE(BigInt(value));
  return all.subarray(0, width);
}

/** A length-encoded string. */
export function string(text: string): Buffer {
  const length = Buffer.byteLength(text);
  return length < 0xfb ? bytes(length, text) : bytes(0xfe, integer(8, length), text);
}

/** Consecutive payloads, from this sequence number on. */
export function framed(first: number, ...payloads: readonly Buffer[]): Buffer {
  const bodies = payloads.flatMap((payload) => {
    const count = Math.floor(payload.length / FULL_PACKET) + 1;
    return Array.from({ length: count }, (_, i) => payload.subarray(i * FULL_PACKET, (i + 1) * FULL_PACKET));
  });
  return Buffer.concat(bodies.flatMap((body, i) => [integer(3, body.length), integer(1, first + i), body]));
}

export const command = (...parts: readonly Part[]): Buffer => framed(0, bytes(...parts));
export const answer = (...payloads: readonly Buffer[]): Buffer => framed(1, ...payloads);
export const query = (text: string): Buffer => command(COMMAND.query, text);

/** The capabilities of a side are those of `CAPABILITY`, and if it is MariaDB's, those of `MARIADB_CAPABILITY`. */
function flags(common: number, mariadb: number | undefined): Buffer {
  return integer(4, common | CAPABILITY.protocol41 | (mariadb === undefined ? CAPABILITY.mysql : 0));
}

export function greeting(common: number, mariadb?: number, version = '8.4.0'): Buffer {
  const all = flags(common, mariadb);
  const start = bytes(10, version, 0, integer(4, 7), 'abcdefgh', 0);
  const middle = bytes(all.subarray(0, 2), 45, integer(2, STATUS.autocommit), all.subarray(2), 21, Buffer.alloc(6));
  return framed(0, bytes(start, middle, integer(4, mariadb ?? 0), 'ijklmnopqrst', 0));
}

/** The payload of a request for TLS, with which a login begins too. */
export function loginStart(common: number, mariadb?: number): Buffer {
  return bytes(flags(common, mariadb), integer(4, FULL_PACKET), 45, Buffer.alloc(19), integer(4, mariadb ?? 0));
}

export function ok(changed = 0, status: number = STATUS.autocommit, header: number = HEADER.ok): Buffer {
  return bytes(header, changed, 0, integer(2, status), integer(2, 0));
}

export function eof(status: number = STATUS.autocommit): Buffer {
  return bytes(HEADER.eof, integer(2, 0), integer(2, status));
}

export function error(number: number, code: string, message: string): Buffer {
  return bytes(HEADER.error, integer(2, number), '#', code, message);
}

export function column(type: number, columnFlags = 0): Buffer {
  const names = ['def', 'shop', 'stock', 'stock', 'id', 'id'].map(string);
  return bytes(...names, 12, integer(2, 45), integer(4, 11), type, integer(2, columnFlags), 0, integer(2, 0));
}

export function preparedOk(id: number, columns: number, parameters: number): Buffer {
  return bytes(HEADER.ok, integer(4, id), integer(2, columns), integer(2, parameters), 0, integer(2, 0));
}

export function execute(id: number, executionFlags: number, ...parameters: readonly Part[]): Buffer {
  return command(COMMAND.execute, integer(4, id), executionFlags, integer(4, 1), ...parameters);
}
