import { createServer, connect, type AddressInfo, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { engineAddress } from '../engine/address.js';

/** A TCP proxy for the socket of this machine's engine. */
export interface EngineProxy extends AsyncDisposable {
  readonly port: number;
  /** For DOCKER_HOST. */
  readonly address: string;
  /** Closes the open connections. New ones are served as usual. */
  cut(): void;
}

/** Passes on what a client has sent. The proxy waits for it before it reads more. */
export type Forward = (chunk: Buffer, engine: Socket) => Promise<void> | void;

const APART_MS = 50;

/** Listens on a free port of this machine. */
export async function engineProxy(
  forward: Forward = (chunk, engine) => void engine.write(chunk),
): Promise<EngineProxy> {
  const address = engineAddress(process.env);
  if (address.kind !== 'socket') throw new Error('the proxy needs an engine with a socket on this machine');
  const sockets = new Set<Socket>();
  const server = createServer((client) => {
    const engine = connect(address.path);
    for (const socket of [client, engine]) {
      sockets.add(socket.setNoDelay(true));
      socket.on('error', () => undefined).on('close', () => sockets.delete(socket));
    }
    client.on('close', () => engine.destroy());
    engine.pipe(client);
    // Either end may close at any time.
    forwardAll(client, engine, forward).catch(() => engine.destroy());
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const cut = (): void => sockets.forEach((socket) => socket.destroy());
  return {
    cut,
    port,
    address: `tcp://127.0.0.1:${port}`,
    [Symbol.asyncDispose]: async () => {
      cut();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

async function forwardAll(client: Socket, engine: Socket, forward: Forward): Promise<void> {
  for await (const chunk of client as AsyncIterable<Buffer>) await forward(chunk, engine);
  engine.end();
}

/** Sends the headers of a request to attach at once and its body in a later packet, as real proxies may. */
export const splitting: Forward = async (chunk, engine) => {
  const end = chunk.indexOf('\r\n\r\n');
  const isAttach = chunk.toString('latin1').startsWith('POST ') && chunk.includes('/attach');
  if (!isAttach || end < 0) {
    engine.write(chunk);
    return;
  }
  engine.write(chunk.subarray(0, end + 4));
  await sleep(APART_MS);
  engine.write(chunk.subarray(end + 4));
};

/** Holds back the requests that match, as an engine does that is busy or waking up. */
export function delaying(request: RegExp, ms: number): Forward {
  return async (chunk, engine) => {
    if (request.test(chunk.toString('latin1'))) await sleep(ms);
    engine.write(chunk);
  };
}
