import type { Json, NodeId } from '../../paxos/core/index.js';
import { Wal } from '../../shared/disk/wal.js';
import { diskFailure, SERVER_EXIT, ServerError } from '../../shared/failure.js';
import type { HostOptions, PeerTransport } from '../../shared/machine.js';
import {
  Synod,
  type SynodEffect,
  type SynodEvent,
  type SynodMessage,
  type SynodRecord,
  type SynodReply,
} from '../core/index.js';
import type { SynodServerOptions } from './synod-flags.js';
import { recordsSchema } from './wire.js';

/** The tick interval, in milliseconds. */
const TICK_MS = 5;

/** Connects the core to a disk, a network and a clock. */
export class SynodHost {
  readonly #options: HostOptions<SynodServerOptions>;
  readonly #synod: Synod;
  readonly #wal: Wal<SynodRecord>;
  readonly #answers = new Map<number, (reply: SynodReply) => void>();
  #transport: PeerTransport<SynodMessage> | undefined;
  #requests = 0;
  #ticker: (() => void) | undefined;
  #stopped = false;

  /** Recovers from the disk. Throws ServerError. */
  constructor(options: HostOptions<SynodServerOptions>) {
    this.#options = options;
    const { server, folder, machine, log } = options;
    const seed = machine.random(2 ** 31);
    const { wal, records, tornBytes } = Wal.open<SynodRecord>(folder.path, {
      files: folder.files,
      sleep: (ms) => machine.sleep(ms),
      from: 0,
      schema: recordsSchema,
      sync: true,
      copy: folder.copy,
      onDurable: (upTo) => this.#event({ kind: 'persisted', now: machine.monotonicMs(), upTo }),
      onFull: () => log.warn('the disk is full; this node is waiting for space'),
      onFailure: (error) => this.#fatal(diskFailure(error)),
    });
    this.#wal = wal;
    this.#synod = new Synod(
      {
        self: server.id,
        nodes: nodesOf(server),
        retryMs: server['retry-ms'],
        requestTimeoutMs: server['request-timeout-ms'],
        seed,
        bugs: new Set<string>(server.bug),
      },
      records,
      machine.monotonicMs(),
    );
    log.info('recovered', { records: records.length, tornBytes });
  }

  /** Attaches the transport and starts ticking. */
  join(transport: PeerTransport<SynodMessage>): void {
    this.#transport = transport;
    this.#ticker = this.#options.machine.every(TICK_MS, () => this.#event({ kind: 'tick', now: this.#now() }));
  }

  /** The membership as text, which is identical on all nodes. */
  get genesis(): string {
    return `nodes ${nodesOf(this.#options.server).join(', ')}`;
  }

  /** Passes a peer's messages to the core. */
  receive(from: NodeId, messages: readonly SynodMessage[]): void {
    for (const message of messages) this.#event({ kind: 'message', now: this.#now(), from, message });
  }

  /** Proposes a client's value, and answers with the chosen value. */
  propose(key: string, value: Json, answer: (reply: SynodReply) => void): void {
    const requestId = ++this.#requests;
    this.#answers.set(requestId, answer);
    this.#event({ kind: 'propose', now: this.#now(), requestId, key, value });
  }

  counters(): Readonly<Record<string, number>> {
    const { writes, fsyncs } = this.#wal.counters;
    return {
      ...this.#synod.counters,
      walWrites: writes,
      walFsyncs: fsyncs,
      peerMessagesDropped: this.#transport?.dropped ?? 0,
    };
  }

  get decisions(): number {
    return this.#synod.decisions;
  }

  close(): void {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#ticker?.();
    this.#transport?.close();
    this.#wal.close();
  }

  #now(): number {
    return this.#options.machine.monotonicMs();
  }

  #event(event: SynodEvent): void {
    if (this.#stopped) return;
    let effects: readonly SynodEffect[];
    try {
      effects = this.#synod.step(event);
    } catch (error) {
      this.#fatal(new ServerError(SERVER_EXIT.defect, `the node failed: ${(error as Error).stack ?? String(error)}`));
      return;
    }
    for (const effect of effects) this.#perform(effect);
    this.#transport?.flush(this.#now());
  }

  #perform(effect: SynodEffect): void {
    switch (effect.kind) {
      case 'send':
        return this.#transport?.send(effect.to, effect.message);
      case 'persist':
        return this.#wal.append(effect.lsn, effect.records);
      case 'reply':
        this.#answers.get(effect.requestId)?.(effect.reply);
        this.#answers.delete(effect.requestId);
    }
  }

  #fatal(error: ServerError): void {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#ticker?.();
    this.#transport?.close();
    this.#options.log.error(error.message);
    this.#options.machine.exit(error.exitCode);
  }
}

function nodesOf({ id, peers }: Pick<SynodServerOptions, 'id' | 'peers'>): readonly NodeId[] {
  return [id, ...peers.keys()].sort((a, b) => a - b);
}
