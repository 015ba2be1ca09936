import {
  chooseTargets,
  messageOf,
  minoritySize,
  NS_PER_MS,
  type Fault,
  type FaultEnd,
  type FaultStart,
  type FaultValue,
  type Node,
  type Run,
} from '../../src/index.js';
import { evidenceOf } from '../shared/node-fault.js';
import { baselineOf, DriftWatch, hasMoved, OffsetWatch, readClock, type Baseline, type Watch } from './observe.js';

/**
 * A fault is watched from its start, and at its end for so much longer if it was not seen yet; so is its healing,
 * milliseconds.
 */
const LONGER_MS = 1500;
/** No fault is watched longer than this. */
const LONGEST_MS = 120_000;
/** Pauses between readings: uneven, so that they do not keep step with a strobe. Milliseconds. */
const PAUSES_MS = [7, 23, 13, 31, 19, 11];
const UNREADABLE = 'its clock cannot be read';

/** What the start of a clock fault carries. */
export interface ClockAim extends FaultStart {
  /** For the nodes in the aim's order. */
  readonly offsetsMs: readonly number[];
  readonly rate?: number | undefined;
  /** The two offsets of a strobe, and how long each lasts. */
  readonly betweenMs?: readonly [number, number] | undefined;
  readonly periodMs?: number | undefined;
}

/** A node whose clock was set wrong. */
interface Target {
  readonly node: Node;
  readonly offsetMs: number;
  readonly baseline: Baseline;
  readonly watch: Watch;
  /** Whether any reading differed from the baseline. */
  moved: boolean;
}

/** Clocks set wrong, until the end sets right those that it set. */
export class ClockFault implements Fault {
  readonly #run: Run;
  readonly #aim: ClockAim;
  readonly #targets: Target[] = [];
  /** Those that are still wrong. */
  readonly #wrong = new Set<Target>();
  /** Why the clock of a node could not be set. */
  readonly #refusals = new Map<Node, string>();
  /** Why a clock could not be moved or read at all: repeating the fault will not help. */
  readonly #obstacles = new Map<string, string>();
  /** Why the latest failed reading of a watch failed. */
  readonly #failures = new Map<Watch, string>();
  readonly #watching = new AbortController();
  #watches: Promise<unknown> = Promise.resolve();
  #untilNs = 0;
  #sinceNs = 0;
  #ending = false;
  #value: FaultValue;
  readonly #strobeOver = new AbortController();
  #strobing: Promise<void> | undefined;

  constructor(run: Run, aim: ClockAim) {
    this.#run = run;
    this.#aim = aim;
    this.#value = { kind: aim.kind };
  }

  get inForce(): boolean {
    return this.#wrong.size > 0;
  }

  async begin(signal: AbortSignal): Promise<FaultValue> {
    const nodes = await this.#resolve(signal);
    const baselines = await Promise.all(nodes.map((node) => baselineOf(this.#run, node, signal)));
    this.#sinceNs = this.#run.clock.now();
    for (const [i, node] of nodes.entries()) {
      const [offsetMs, baseline] = [this.#offsetOf(i), baselines[i] ?? { offsetMs: 0, errorMs: 0 }];
      const target = { node, offsetMs, baseline, watch: this.#watchFor(offsetMs, baseline), moved: false };
      this.#targets.push(target);
      this.#wrong.add(target);
      await node
        .setClock(this.#aim.rate === undefined ? { offsetMs } : { rate: this.#aim.rate })
        .catch((error: unknown) => {
          const why = messageOf(error).replace(`${node.name}: `, '');
          this.#refusals.set(node, why);
          this.#obstacles.set(node.name, `its clock cannot be moved: ${why}`);
          throw error;
        });
    }
    const { betweenMs, periodMs } = this.#aim;
    if (betweenMs !== undefined && periodMs !== undefined) this.#strobing = this.#strobe(nodes, betweenMs, periodMs);
    this.#untilNs = this.#run.clock.now() + LONGEST_MS * NS_PER_MS;
    this.#watches = Promise.all(
      this.#targets.map((target) => this.#follow(target, target.watch, () => this.#untilNs, this.#watching.signal)),
    );
    return this.#value;
  }

  async end(signal: AbortSignal): Promise<FaultEnd> {
    this.#ending = true;
    this.#untilNs = Math.min(this.#untilNs, this.#run.clock.now() + LONGER_MS * NS_PER_MS);
    if (signal.aborted) this.#watching.abort();
    else signal.addEventListener('abort', () => this.#watching.abort(), { once: true });
    await this.#watches;
    // No switch may be under way when the clocks are set right.
    this.#strobeOver.abort();
    await this.#strobing;
    const bitten = new Map(
      await Promise.all(
        this.#targets.map(
          async ({ node, watch }) =>
            [node.name, this.#refusals.get(node) ?? (await this.#wordsOf(node, watch))] as const,
        ),
      ),
    );
    const verdicts = this.#targets.map(({ watch }) => watch.verdict);
    const after = new Map<string, string>();
    const healed = await Promise.all([...this.#wrong].map((target) => this.#reset(target, after, signal)));
    return {
      ...this.#value,
      effect: { observed: verdicts.includes(true) && !verdicts.includes(false), evidence: evidenceOf(bitten) },
      healed: { observed: !healed.includes(false), evidence: evidenceOf(after) },
      ...(this.#obstacles.size === 0 ? {} : { obstacle: evidenceOf(this.#obstacles) }),
    };
  }

  /** The nodes that the aim means now, running ones first; those that are down or paused would not show anything. */
  async #resolve(signal: AbortSignal): Promise<readonly Node[]> {
    const { kind, rate, betweenMs, periodMs } = this.#aim;
    // A single server without roles has no leader to look for.
    const isAlone = this.#run.cluster.nodes.length === 1 && this.#run.system.primaries === undefined;
    const rule = { atLeader: kind.endsWith('-leader') && !isAlone, count: (n: number) => this.#count(n) };
    const { nodes, value } = await chooseTargets(this.#run, this.#aim, rule, signal);
    const { targets = [] } = value;
    const how =
      rate !== undefined
        ? { rate }
        : betweenMs !== undefined
          ? { betweenMs, periodMs }
          : { offsets: Object.fromEntries(targets.map((name, i) => [name, this.#offsetOf(i)])) };
    // A replay compares bytes, so the order of fields matters: the leader comes last.
    this.#value = Object.assign({ kind, targets, ...how }, value);
    return nodes;
  }

  #count(n: number): number {
    if (this.#aim.kind === 'scramble') return n;
    return this.#aim.kind === 'bump-minority' ? Math.max(1, minoritySize(n)) : 1;
  }

  /** Of the target of this number, when the fault begins. */
  #offsetOf(i: number): number {
    const { offsetsMs, betweenMs } = this.#aim;
    return betweenMs?.[0] ?? offsetsMs[i % offsetsMs.length] ?? 0;
  }

  #watchFor(offsetMs: number, baseline: Baseline): Watch {
    const { rate, betweenMs } = this.#aim;
    return rate === undefined ? new OffsetWatch('seen', baseline, betweenMs ?? [offsetMs], [0]) : new DriftWatch(rate);
  }

  /**
   * Switches clocks between two offsets, of which the first is set already. Each lasts for `periodMs`, or as long as it
   * takes to set. A failure to set a clock is ignored here: the readings show it.
   */
  async #strobe(nodes: readonly Node[], betweenMs: readonly [number, number], periodMs: number): Promise<void> {
    const { clock } = this.#run;
    const { signal } = this.#strobeOver;
    let dueNs = clock.now();
    for (let i = 1; !signal.aborted; i++) {
      dueNs = Math.max(dueNs + periodMs * NS_PER_MS, clock.now());
      await clock.sleep((dueNs - clock.now()) / NS_PER_MS, signal).catch(() => undefined);
      if (signal.aborted) return;
      await Promise.allSettled(nodes.map((node) => node.setClock({ offsetMs: betweenMs[i % 2] ?? 0 })));
    }
  }

  async #reset(target: Target, after: Map<string, string>, signal: AbortSignal): Promise<boolean> {
    const { node, offsetMs, baseline } = target;
    const { rate, betweenMs } = this.#aim;
    const left =
      rate === undefined
        ? (betweenMs ?? [offsetMs])
        : [((rate - 1) * (this.#run.clock.now() - this.#sinceNs)) / NS_PER_MS];
    try {
      await node.setClock({ offsetMs: 0 });
    } catch (error) {
      after.set(node.name, `could not be reset: ${messageOf(error)}`);
      return false;
    }
    this.#wrong.delete(target);
    const watch = new OffsetWatch('right again', baseline, [0], left);
    const untilNs = this.#run.clock.now() + LONGER_MS * NS_PER_MS;
    await this.#follow(target, watch, () => untilNs, signal);
    const words = await this.#wordsOf(node, watch);
    const isUnreadable = words.startsWith(UNREADABLE);
    if (isUnreadable && target.watch.evidence === undefined) this.#obstacles.set(node.name, words);
    if (target.watch.verdict === false && !target.moved)
      this.#obstacles.set(node.name, 'its clock was set, but the program kept the true time');
    const obstacle = this.#obstacles.get(node.name);
    after.set(node.name, obstacle ?? words);
    // A node that is down or paused finds the right time when it continues.
    return obstacle === undefined && (watch.verdict ?? !isUnreadable);
  }

  /** Reads the clock of a node until it shows what is watched for, or the time is up. */
  async #follow(target: Target, watch: Watch, untilNs: () => number, signal: AbortSignal): Promise<void> {
    const { node, baseline } = target;
    for (let i = 0; !watch.shown && !signal.aborted && this.#run.clock.now() < untilNs(); i++) {
      const reading = await readClock(this.#run, node, signal, (why) => this.#failures.set(watch, why));
      target.moved ||= reading !== undefined && hasMoved(reading, baseline);
      if (reading !== undefined) watch.take(reading);
      // Until its end a fault may still meet a node that comes back; then nobody waits for one that is down, but for
      // one that is paused: it goes on soon, and with the wrong time.
      else if (this.#ending && !['running', 'paused'].includes(await node.state())) return;
      if (!watch.shown)
        await this.#run.clock.sleep(PAUSES_MS[i % PAUSES_MS.length] ?? 10, signal).catch(() => undefined);
    }
  }

  async #wordsOf(node: Node, watch: Watch): Promise<string> {
    if (watch.evidence !== undefined) return watch.evidence;
    const state = await node.state();
    if (state !== 'running') return `is ${state}, shows no clock`;
    const failure = this.#failures.get(watch);
    return failure === undefined ? 'did not say what its clock shows' : `${UNREADABLE}: ${failure}`;
  }
}
