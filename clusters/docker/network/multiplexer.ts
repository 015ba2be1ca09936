import { connect, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import type { Endpoint } from '../../../src/index.js';

type Message =
  | readonly [id: number, kind: 'open', target: Endpoint]
  | readonly [id: number, kind: 'data', base64: string]
  | readonly [id: number, kind: 'end' | 'reset'];

export const SOCKET_OPTIONS = { allowHalfOpen: true, noDelay: true } as const;
/** A connection is reset if its reader falls this far behind. Waiting for it would hold up all the others. */
const BACKLOG_BYTES = 64 * 2 ** 20;

/** One end of a pair of streams that carries many TCP connections. Only the `far` end connects to anything. */
export class Multiplexer {
  readonly #output: NodeJS.WritableStream;
  readonly #sockets = new Map<number, Socket>();
  #lastId = 0;

  constructor(input: NodeJS.ReadableStream, output: NodeJS.WritableStream, end: 'near' | 'far') {
    this.#output = output;
    createInterface({ input })
      .on('line', (line) => {
        const message = JSON.parse(line) as Message;
        if (message[1] !== 'open') this.#deliver(message);
        else if (end === 'far') this.#carry(message[0], connect({ ...SOCKET_OPTIONS, ...message[2] }));
      })
      .on('close', () => this.close());
  }

  /** Joins `socket` to a connection that the far end opens. */
  open(socket: Socket, { host, port }: Endpoint): void {
    this.#send([++this.#lastId, 'open', { host, port }]);
    this.#carry(this.#lastId, socket);
  }

  close(): void {
    for (const id of this.#sockets.keys()) this.#deliver([id, 'reset']);
  }

  #carry(id: number, socket: Socket): void {
    this.#sockets.set(id, socket);
    socket
      .on('data', (chunk) => this.#send([id, 'data', chunk.toString('base64')]))
      .on('end', () => this.#send([id, 'end']))
      .on('error', () => this.#send([id, 'reset']))
      .on('close', () => this.#sockets.delete(id));
  }

  #deliver(message: Message): void {
    const socket = this.#sockets.get(message[0]);
    if (socket === undefined || socket.destroyed) return;
    if (socket.writableLength > BACKLOG_BYTES) socket.destroy(new Error('the reader is too slow'));
    else if (message[1] === 'data') socket.write(message[2], 'base64');
    else if (message[1] === 'end') socket.end();
    else if (socket.connecting || socket.writableEnded) socket.destroy();
    else socket.resetAndDestroy();
  }

  #send(message: Message): void {
    if (this.#output.writable) this.#output.write(`${JSON.stringify(message)}\n`);
  }
}
