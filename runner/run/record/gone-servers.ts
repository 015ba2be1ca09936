import { labelOf, type Node } from '../../../src/control/cluster.js';
import { FaultlineError } from '../../../src/errors.js';
import { isRunnerNote } from '../../../src/history/notes.js';
import { isClientOp, type Op } from '../../../src/history/op.js';
import { whyUnreachable } from '../../../src/plugin/reach.js';
import { NS_PER_MS, NS_PER_S } from '../../../src/time/clock.js';
import { stretched } from '../../../src/time/timeout-factor.js';
import type { Recording } from './recording.js';

/** The name of the runner's note about servers whose loss has left a run incomplete. Its value says which. */
export const GONE_NOTE = 'gone';
const LOOK_MS = 250;
/** How long a node's clients must go without success before its address is tried. */
const SUSPECT_MS = 1000;
/** That time grows by this factor whenever the address was fine. MySQL blocks a host that hangs up 100 times. */
const BACKOFF = 1.1;
/** A server may take this long to restart. */
const RESTART_MS = 5000;
/** The remaining servers may take this long to replace one that is gone. */
const FAILOVER_MS = 30_000;

/** Says which servers were gone at the end of a recorded run, if any. */
export function goneIn(ops: readonly Op[]): string | undefined {
  const value = ops.findLast((op) => isRunnerNote(op, GONE_NOTE))?.value;
  return typeof value === 'string' ? value : undefined;
}

interface Outage {
  readonly sinceNs: number;
  /** Completes "HOST:PORT has". */
  readonly words: string;
}

/**
 * Ends a run against addresses once a server is gone and no client is served any more. Nothing restarts that
 * server. To spare the servers, it connects only to those whose clients go without success.
 */
export class GoneWatch implements AsyncDisposable {
  readonly #recording: Recording;
  /** For each node, since when its clients have had no success. */
  readonly #failing = new Map<string, number>();
  /** When each node last accepted a connection of this watch, and how many it has accepted. */
  readonly #accepted = new Map<Node, { readonly atNs: number; readonly count: number }>();
  readonly #outages = new Map<Node, Outage>();
  readonly #stop = new AbortController();
  readonly #observing: Disposable;
  readonly #watching: Promise<void>;
  #servedNs = 0;
  #isLoad = false;

  constructor(recording: Recording) {
    this.#recording = recording;
    for (const { name } of recording.run.cluster.nodes) this.#failing.set(name, recording.run.clock.now());
    this.#observing = recording.observe((op) => this.#observe(op));
    this.#watching = this.#watch();
  }

  /** Stops watching. A driver may have hidden a missing server by using the others, so each is tried once more. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.#watching;
    this.#observing[Symbol.dispose]();
    const { run, recorder, halted } = this.#recording;
    if (halted.aborted) return;
    await Promise.all(run.cluster.nodes.map((node) => this.#try(node)));
    if (this.#outages.size > 0) recorder.note('runner', GONE_NOTE, this.#words());
  }

  #observe(op: Op): void {
    if (isRunnerNote(op, 'phase')) this.#isLoad = op.value === 'load';
    if (!isClientOp(op) || op.node === undefined) return;
    if (op.type === 'ok') {
      this.#servedNs = op.time;
      this.#failing.delete(op.node);
    } else if (!this.#failing.has(op.node)) this.#failing.set(op.node, op.time);
  }

  async #watch(): Promise<void> {
    const { run, recorder, halted } = this.#recording;
    const over = AbortSignal.any([halted, this.#stop.signal]);
    const isOlder = (ns: number, ms: number): boolean => run.clock.now() - ns >= stretched(ms) * NS_PER_MS;
    const isSuspect = (node: Node): boolean =>
      isOlder(this.#doubtfulSince(node) ?? Infinity, SUSPECT_MS * BACKOFF ** (this.#accepted.get(node)?.count ?? 0));
    while (!over.aborted) {
      const { nodes } = run.cluster;
      await Promise.all(nodes.filter((node) => this.#outages.has(node) || isSuspect(node)).map((n) => this.#try(n)));
      const firstNs = Math.min(...[...this.#outages.values()].map(({ sinceNs }) => sinceNs));
      const patienceMs = this.#isLoad && this.#outages.size < nodes.length ? FAILOVER_MS : RESTART_MS;
      if (!over.aborted && isOlder(Math.max(firstNs, this.#servedNs), patienceMs)) {
        const words = this.#words();
        recorder.note('runner', GONE_NOTE, words);
        run.log(`ending the run: ${words}`);
        const hint = 'Find out why it went away, and repeat the run once it is back.';
        this.#recording.halt(new FaultlineError('unreachable', words, { kind: 'usage', hint }));
      }
      await run.clock.sleep(LOOK_MS, over).catch(() => undefined);
    }
  }

  async #try(node: Node): Promise<void> {
    const { clock } = this.#recording.run;
    const why = await whyUnreachable(node.endpoint('client'));
    const outage = this.#outages.get(node);
    if (why !== undefined) {
      const sinceNs = this.#doubtfulSince(node) ?? clock.now();
      const words = why.includes('ECONNREFUSED') ? 'refused connections' : 'been unreachable';
      this.#outages.set(node, outage ?? { sinceNs, words });
      return;
    }
    this.#accepted.set(node, { atNs: clock.now(), count: (this.#accepted.get(node)?.count ?? 0) + 1 });
    if (outage === undefined) return;
    this.#outages.delete(node);
    this.#recording.trouble(
      `${labelOf(node)} was away from second ${secondOf(outage.sinceNs)} to ${secondOf(clock.now())}`,
    );
  }

  #doubtfulSince(node: Node): number | undefined {
    const sinceNs = this.#failing.get(node.name);
    return sinceNs === undefined ? undefined : Math.max(sinceNs, this.#accepted.get(node)?.atNs ?? 0);
  }

  #words(): string {
    const [first, ...others] = [...this.#outages].sort(([, a], [, b]) => a.sinceNs - b.sinceNs);
    if (first === undefined) return '';
    const [node, { words, sinceNs }] = first;
    const more = others.map(([other]) => labelOf(other)).join(', ');
    return `${labelOf(node)} has ${words} since second ${secondOf(sinceNs)}${more && ` (also gone: ${more})`}`;
  }
}

const secondOf = (ns: number): number => Math.round(ns / NS_PER_S);
