import { connect, type Socket } from 'node:net';
import { stretched, whyUnreachable, type Endpoint } from '../../../src/internal.js';

type Message =
  | readonly [id: number, kind: 'open' | 'probe', target: Endpoint]
  | readonly [id: number, kind: 'probed', why: string | null]
  | readonly [id: number, kind: 'data', base64: string]
  | readonly [id: number, kind: 'end' | 'reset'];

export const SOCKET_OPTIONS = { allowHalfOpen: true, noDelay: true } as const;
/** A connection is reset if its reader falls this far behind. Waiting for it would hold up all the others. */
const BACKLOG_BYTES = 64 * 2 ** 20;
/** The far end answers a probe within a second, unless the connection to it has stalled. */
const PROBE_MS = 10_000;
const CLOSED = 'the tunnel has closed';

/** One end of a pair of streams that carries many TCP connections. Only the `far` end connects to anything. */
export class Multiplexer {
  readonly #output: NodeJS.WritableStream;
  readonly #sockets = new Map<number, Socket>();
  readonly #probes = new Map<number, (why: string | undefined) => void>();
  #lastId = 0;
  #isClosed = false;

  constructor(input: NodeJS.ReadableStream, output: NodeJS.WritableStream, end: 'near' | 'far') {
    this.#output = output;
    // A stream that breaks off may end within a line, which is then left unread.
    let unfinished = '';
    input
      .setEncoding('utf8')
      .on('data', (text: string) => {
        const lines = (unfinished + text).split('\n');
        unfinished = lines.pop() ?? '';
        for (const line of lines) this.#receive(JSON.parse(line) as Message, end);
      })
      .on('end', () => this.#close());
  }

  /** Joins `socket` to a connection that the far end opens. */
  open(socket: Socket, { host, port }: Endpoint): void {
    this.#send([++this.#lastId, 'open', { host, port }]);
    this.#carry(this.#lastId, socket);
    if (this.#isClosed) this.#close();
  }

  /** Returns why the far end cannot connect to an address, or undefined if it can. */
  probe({ host, port }: Endpoint): Promise<string | undefined> {
    if (this.#isClosed) return Promise.resolve(CLOSED);
    const id = ++this.#lastId;
    this.#send([id, 'probe', { host, port }]);
    setTimeout(() => this.#answer(id, 'the tunnel does not respond'), stretched(PROBE_MS)).unref();
    return new Promise((resolve) => this.#probes.set(id, resolve));
  }

  #answer(id: number, why: string | undefined): void {
    this.#probes.get(id)?.(why);
    this.#probes.delete(id);
  }

  #close(): void {
    this.#isClosed = true;
    for (const id of this.#sockets.keys()) this.#deliver([id, 'reset']);
    for (const id of this.#probes.keys()) this.#answer(id, CLOSED);
  }

  #receive(message: Message, end: 'near' | 'far'): void {
    const [id, kind, detail] = message;
    if (kind === 'probed') this.#answer(id, detail ?? undefined);
    else if (kind !== 'open' && kind !== 'probe') this.#deliver(message);
    else if (end === 'near') return;
    else if (kind === 'open') this.#carry(id, connect({ ...SOCKET_OPTIONS, ...detail }));
    else void whyUnreachable(detail).then((why) => this.#send([id, 'probed', why ?? null]));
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
