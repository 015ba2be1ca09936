/** The program that runs the relays of an outage. It answers each line of its input, an `Order`, with a `Report`. */
import type { AddressInfo, Socket } from 'node:net';
import type { OutageKind } from '../../src/control/client-place.js';
import type { Endpoint } from '../../src/control/cluster.js';

export interface Task {
  readonly targets: readonly Endpoint[];
  /** After this time, a silent relay hangs up, which frees a client that blocks its thread. */
  readonly silenceMs: number;
}

/** Without a kind, it only asks for a report. */
export interface Order {
  readonly kind?: OutageKind;
  /** How many more requests get through before the outage begins. */
  readonly after?: number;
}

export interface Report {
  /** The port of the relay for each target. */
  readonly ports: readonly number[];
  readonly connections: number;
  /** All that a client sends between two answers is one request. During an outage, so is a new connection. */
  readonly requests: number;
}

export function relaySource(task: Task): string {
  return `(${serve.toString()})(${JSON.stringify(task)})`;
}

/** The source of this function is the whole program, so it can use nothing else from this file. */
async function serve({ targets, silenceMs }: Task): Promise<void> {
  const net = process.getBuiltinModule('node:net');
  const readline = process.getBuiltinModule('node:readline');
  const sockets = new Set<Socket>();
  const counts = { connections: 0, requests: 0 };
  let outage: OutageKind | undefined;
  let coming: { readonly kind: OutageKind; readonly atRequest: number } | undefined;

  const relay = (near: Socket, target: Endpoint): void => {
    counts.connections++;
    if (outage !== undefined) counts.requests++;
    sockets.add(near);
    const far = outage === undefined ? net.connect({ ...target, noDelay: true }) : undefined;
    let isAsking = false;
    // A server may speak first, so a new connection does not wait for a request.
    if (outage === 'hanging-up') near.end();
    if (outage === 'silent') near.setTimeout(silenceMs);
    near.on('data', (data) => {
      if (!isAsking || outage !== undefined) counts.requests++;
      isAsking = true;
      if (counts.requests === coming?.atRequest) outage = coming.kind;
      if (outage === undefined) far?.write(data);
      else if (outage === 'silent') near.setTimeout(silenceMs);
      else near.destroy();
    });
    near.on('timeout', () => near.destroy());
    near.on('error', () => undefined).on('close', () => far?.end());
    far?.on('data', () => (isAsking = false));
    far?.on('error', () => near.destroy()).pipe(near);
  };

  const servers = targets.map((target) => net.createServer({ noDelay: true }, (near) => relay(near, target)));
  await Promise.all(servers.map((server) => new Promise<void>((done) => server.listen(0, '127.0.0.1', done))));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  const input = readline.createInterface({ input: process.stdin });
  input.on('close', () => process.exit());
  input.on('line', (line) => {
    const { kind, after = 0 } = JSON.parse(line) as Order;
    if (kind !== undefined && after > 0) coming = { kind, atRequest: counts.requests + after + 1 };
    else outage = kind ?? outage;
    if (kind === 'refusing') for (const server of servers) server.close();
    if (kind === 'refusing') for (const socket of sockets) socket.destroy();
    process.stdout.write(`${JSON.stringify({ ports, ...counts } satisfies Report)}\n`);
  });
}
