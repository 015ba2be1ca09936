/** A thread that answers the kernel's fence while this one is blocked, as in `execSync` or a native module. */
import { MessageChannel, receiveMessageOnPort, Worker, type MessagePort } from 'node:worker_threads';
import type { Endpoint } from '../control/endpoint.js';
import { stretched } from '../time/timeout-factor.js';
import { builtFile } from './callers.js';
import type { ClientFence } from './client-fence.js';
import { newChannel, type Attempt } from './kernel-fence.js';
import { fencedListeners, listenerSources } from './listeners.js';
import { ownCall } from './own-work.js';
import type { Connection } from './places.js';
import type { Reach } from './reach.js';

/** What the thread starts with. */
export interface DeputyData {
  readonly channel: string;
  readonly port: MessagePort;
  /** Becomes 1 once it listens. */
  readonly ready: Int32Array;
}

/** What is allowed from now on. */
export interface Briefing {
  readonly entries: readonly string[];
  readonly listeners: readonly string[];
  readonly seeds: readonly Endpoint[];
  /** Whether the entries are those of other files than before. */
  readonly isOtherReach: boolean;
}

/** Either that, or connections that this thread has judged itself and is about to make. */
export type DeputyNews = Briefing | { readonly vouched: readonly Connection[] };

/** What it has refused, or a server that a program has opened. */
export type DeputyReport = Exclude<Attempt, { kind: 'file' | 'unreadable' }>;

const START_MS = 60_000;

export class Deputy {
  readonly channel = newChannel();
  /** Set if the thread is inside the kernel's fence itself. It would then wait for its own answer if it connected. */
  isFenced = false;
  readonly #port: MessagePort;
  #reach: Reach | undefined;

  /** Blocks until the thread listens. */
  constructor(private readonly fence: ClientFence) {
    const { port1, port2 } = new MessageChannel();
    const ready = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
    const workerData: DeputyData = { channel: this.channel, port: port2, ready };
    ownCall(
      () => new Worker(builtFile('fence-deputy.js'), { workerData, transferList: [port2], execArgv: [] }),
    ).unref();
    this.#port = port1.on('message', (report: DeputyReport) => this.#take(report));
    this.#port.unref();
    listenerSources.add(() => this.debrief());
    if (Atomics.wait(ready, 0, 0, stretched(START_MS)) === 'timed-out') throw new Error('the fence did not start');
  }

  brief(reach: Reach): void {
    const entries = this.fence.entriesWith(reach);
    const isOtherReach = reach !== this.#reach;
    this.#reach = reach;
    const seeds = this.isFenced ? [] : this.fence.seeds;
    this.#port.postMessage({ entries, seeds, isOtherReach, listeners: [...fencedListeners] } satisfies Briefing);
  }

  vouchFor(vouched: readonly Connection[]): void {
    this.#port.postMessage({ vouched } satisfies DeputyNews);
  }

  /** Takes its reports without waiting for the event loop. */
  debrief(): void {
    for (const report of waitingAt<DeputyReport>(this.#port)) this.#take(report);
  }

  #take(report: DeputyReport): void {
    if (report.kind === 'listen') fencedListeners.add(report.inode);
    else if (report.kind === '32-bit') this.fence.refuse32Bit(report.program);
    else if (this.#reach === undefined || !this.fence.covers(report, this.#reach)) this.fence.refuse(report);
  }
}

export function* waitingAt<T>(port: MessagePort): Generator<T> {
  for (let next = receiveMessageOnPort(port); next !== undefined; next = receiveMessageOnPort(port))
    yield next.message as T;
}
