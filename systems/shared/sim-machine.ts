import type { Endpoint, Machine } from '../../src/internal.js';
import { lastWords } from './failure.js';
import type { PeerTransport, Program, ServerMachine, TransportOptions } from './machine.js';

/** A message in transit, with the fields of a real connection's hello. */
export interface Envelope<M> {
  readonly from: number;
  readonly to: number;
  readonly cluster: string;
  readonly genesis: string;
  readonly message: M;
}

/** Runs a program until it first waits. Returns its exit code if it has exited. */
export function runSimulated(program: Program, argv: readonly string[], machine: Machine): number | undefined {
  try {
    return program.main(argv, simulatedMachine(machine));
  } catch (error) {
    const { text, exitCode } = lastWords(error);
    machine.write(`${program.name}: ${text}\n`);
    return exitCode;
  }
}

/** Returns the type of the message in an envelope. */
export function sortOf(envelope: unknown): string {
  return (envelope as Envelope<{ readonly type: string }>).message.type;
}

function simulatedMachine(machine: Machine): ServerMachine {
  return {
    simulated: true,
    files: machine.files,
    // A simulated machine runs no other process that could hold the lock.
    lock: () => () => undefined,
    monotonicMs: () => machine.monotonicMs(),
    wallMs: () => machine.wallMs(),
    after: (ms, run) => machine.after(ms, run),
    every: (ms, run) => machine.every(ms, run),
    soon: (run) => machine.soon(run),
    stir: () => machine.stir(),
    random: (bound) => machine.random(bound),
    write: (text) => machine.write(text),
    role: (name) => machine.role(name),
    exit: (code) => machine.exit(code),
    sleep: (ms) =>
      new Promise((resolve) => {
        machine.after(ms, () => {
          resolve();
          machine.stir();
        });
      }),
    onTerminate: (run) => machine.onTerminate(() => run('SIGTERM')),
    onStdinEnd: () => undefined,
    connect: (options, connected) => connected(new SimTransport(machine, options)),
    serve: ({ respond }, listening) => {
      machine.serve(respond);
      listening();
    },
  };
}

/** A transport over simulated links. It drops messages addressed to another node ID or cluster. */
class SimTransport<M> implements PeerTransport<M> {
  readonly dropped = 0;
  readonly batches = false;
  readonly #machine: Machine;
  readonly #options: TransportOptions<M>;
  readonly #hosts = new Map<number, string>();
  #closed = false;

  constructor(machine: Machine, options: TransportOptions<M>) {
    this.#machine = machine;
    this.#options = options;
    for (const [peer, address] of options.peers) this.reach(peer, address);
    machine.receive((_, envelope) => {
      const { from, to, cluster, genesis, message } = envelope as Envelope<M>;
      if (!this.#closed && to === options.self && cluster === options.cluster && genesis === options.genesis)
        options.onMessages(from, [message]);
    });
  }

  reach(peer: number, { host }: Endpoint): void {
    if (peer !== this.#options.self && !this.#hosts.has(peer)) this.#hosts.set(peer, host);
  }

  send(to: number, message: M): void {
    const host = this.#hosts.get(to);
    if (host === undefined || host === this.#machine.node || this.#closed) return;
    const { self, cluster, genesis } = this.#options;
    const envelope: Envelope<M> = { from: self, to, cluster, genesis, message };
    this.#machine.send(host, envelope);
  }

  flush(): void {
    // Messages are sent immediately, so there is nothing to flush.
  }

  close(): void {
    this.#closed = true;
  }
}
