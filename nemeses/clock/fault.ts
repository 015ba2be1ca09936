import {
  chooseTargets,
  messageOf,
  minoritySize,
  NS_PER_MS,
  stretched,
  type Fault,
  type FaultEnd,
  type FaultStart,
  type FaultValue,
  type Node,
  type Run,
} from '../../src/internal.js';
import { evidenceOf } from '../shared/node-fault.js';
import { baselineOf } from './baseline.js';
import { DriftWatch, hasMoved, OffsetWatch, readClock, stateOf, type Baseline, type Watch } from './observe.js';
import { ClockUse, UNNOTICED } from './use.js';

/**
 * How much longer to watch a fault that has not been observed by its end. Also the time limit for observing healing.
 */
const EXTRA_WATCH_MS = 1500;
/** No fault is watched longer than this. */
const MAX_WATCH_MS = 120_000;
/** The pauses between readings. They are uneven so that they cannot fall into step with a strobe. */
const PAUSES_MS = [7, 23, 13, 31, 19, 11];
/** The pause between two looks for a sign that the program reads its clock. */
const USE_PAUSE_MS = 100;
const UNREADABLE = 'its clock cannot be read';

/** The nodes whose programs did not read the clock in their last fault. No later one is prolonged for them. */
const indifferent = new WeakSet<Node>();

/** The value of a clock fault's `start`. */
export interface ClockAim extends FaultStart {
  /** One offset per target, in order. */
  readonly offsetsMs: readonly number[];
  readonly rate?: number | undefined;
  /** The two offsets of a strobe, and how long each lasts. */
  readonly betweenMs?: readonly [number, number] | undefined;
  readonly periodMs?: number | undefined;
}

/** A node whose clock was changed. */
interface Target {
  readonly node: Node;
  readonly offsetMs: number;
  readonly baseline: Baseline;
  readonly watch: Watch;
  readonly use: ClockUse;
  /** Whether any reading differed from the baseline. */
  moved: boolean;
}

/** Changes the clocks of some nodes, and resets those same clocks when it ends. */
export class ClockFault implements Fault {
  readonly #run: Run;
  readonly #aim: ClockAim;
  readonly #targets: Target[] = [];
  /** The targets whose clocks have not been reset yet. */
  readonly #wrong = new Set<Target>();
  /** Why the clock of a node could not be set. */
  readonly #refusals = new Map<Node, string>();
  /** Why a clock could not be moved or read at all, so that repeating the fault will not help. */
  readonly #obstacles = new Map<string, string>();
  /** The latest read error of each watch. */
  readonly #failures = new Map<Watch, string>();
  readonly #watching = new AbortController();
  #watches: Promise<unknown> = Promise.resolve();
  #uses: readonly Promise<void>[] = [];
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
      const offsetMs = this.#offsetOf(i);
      const baseline = baselines[i] ?? { offsetMs: 0, errorMs: 0 };
      const use = new ClockUse(node, baseline.seen);
      const target = { node, offsetMs, baseline, watch: this.#watchFor(offsetMs, baseline), use, moved: false };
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
    this.#untilNs = this.#run.clock.now() + MAX_WATCH_MS * NS_PER_MS;
    this.#watches = Promise.all(
      this.#targets.map((target) => this.#follow(target, target.watch, () => this.#untilNs, this.#watching.signal)),
    );
    this.#uses = this.#targets
      .filter(({ use }) => !use.isSeen)
      .map((target) => this.#awaitUse(target, () => this.#untilNs, this.#watching.signal));
    return this.#value;
  }

  async end(signal: AbortSignal): Promise<FaultEnd> {
    this.#ending = true;
    this.#untilNs = Math.min(this.#untilNs, this.#run.clock.now() + stretched(EXTRA_WATCH_MS) * NS_PER_MS);
    if (signal.aborted) this.#watching.abort();
    else signal.addEventListener('abort', () => this.#watching.abort(), { once: true });
    await this.#watches;
    for (const use of this.#uses) await use;
    // The strobe must have stopped before the clocks are reset.
    this.#strobeOver.abort();
    await this.#strobing;
    const effects = new Map(
      await Promise.all(
        this.#targets.map(
          async ({ node, watch }) =>
            [node.name, this.#refusals.get(node) ?? (await this.#wordsOf(node, watch))] as const,
        ),
      ),
    );
    const after = new Map<string, string>();
    const healed = await Promise.all([...this.#wrong].map((target) => this.#reset(target, after, signal)));
    const unnoticed = this.#targets.filter(({ watch, use }) => watch.verdict === true && !use.isSeen);
    for (const { node, use } of unnoticed) effects.set(node.name, use.lack);
    const verdicts = this.#targets.filter((target) => !unnoticed.includes(target)).map(({ watch }) => watch.verdict);
    const isUnnoticed = unnoticed.length > 0 && verdicts.every((verdict) => verdict === undefined);
    return {
      ...this.#value,
      effect: { observed: verdicts.includes(true) && !verdicts.includes(false), evidence: evidenceOf(effects) },
      healed: { observed: !healed.includes(false), evidence: evidenceOf(after) },
      ...(isUnnoticed && { isUnnoticed, obstacle: UNNOTICED }),
      ...(this.#obstacles.size === 0 ? {} : { obstacle: evidenceOf(this.#obstacles) }),
    };
  }

  /** Selects the targets. Running nodes are preferred, because the clock of a stopped or paused node cannot be read. */
  async #resolve(signal: AbortSignal): Promise<readonly Node[]> {
    const { kind } = this.#aim;
    // A single server without roles has no leader to look for.
    const isAlone = this.#run.cluster.nodes.length === 1 && this.#run.system.primaries === undefined;
    const rule = {
      atLeader: kind.endsWith('-leader') && !isAlone,
      count: (n: number) => this.#count(n),
      perTier: kind === 'bump-minority',
    };
    const { nodes, value } = await chooseTargets(this.#run, this.#aim, rule, signal);
    const { targets = [] } = value;
    // A replay compares bytes, so the order of fields matters: the leader comes last.
    this.#value = Object.assign({ kind, targets, ...this.#parametersFor(targets) }, value);
    return nodes;
  }

  /** What the history records about the drift, the strobe or the jump. */
  #parametersFor(targets: readonly string[]) {
    const { rate, betweenMs, periodMs } = this.#aim;
    if (rate !== undefined) return { rate };
    if (betweenMs !== undefined) return { betweenMs, periodMs };
    return { offsets: Object.fromEntries(targets.map((name, i) => [name, this.#offsetOf(i)])) };
  }

  #count(n: number): number {
    if (this.#aim.kind === 'scramble') return n;
    return this.#aim.kind === 'bump-minority' ? Math.max(1, minoritySize(n)) : 1;
  }

  /** Returns the initial offset of target `i`. */
  #offsetOf(i: number): number {
    const { offsetsMs, betweenMs } = this.#aim;
    return betweenMs?.[0] ?? offsetsMs[i % offsetsMs.length] ?? 0;
  }

  #watchFor(offsetMs: number, baseline: Baseline): Watch {
    const { rate, betweenMs } = this.#aim;
    return rate === undefined ? new OffsetWatch('seen', baseline, betweenMs ?? [offsetMs], [0]) : new DriftWatch(rate);
  }

  /**
   * Alternates clocks between two offsets, the first of which is already set. Each lasts for `periodMs`, or as long as
   * it takes to set. Errors are ignored here because the readings reveal them.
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
    const watch = new OffsetWatch('correct again', baseline, [0], left);
    const untilNs = this.#run.clock.now() + stretched(EXTRA_WATCH_MS) * NS_PER_MS;
    await this.#follow(target, watch, () => untilNs, signal);
    if (target.watch.verdict === true) {
      // A process that was first seen during the fault shows its use of the clock only when the setting changes again.
      if (!target.use.isSeen) await this.#awaitUse(target, () => untilNs, signal);
      if (target.use.isSeen) indifferent.delete(node);
      else indifferent.add(node);
    }
    const words = await this.#wordsOf(node, watch);
    const isUnreadable = words.startsWith(UNREADABLE);
    if (isUnreadable && target.watch.evidence === undefined) this.#obstacles.set(node.name, words);
    if (target.watch.verdict === false && !target.moved)
      this.#obstacles.set(node.name, 'its clock was set, but the program kept the true time');
    const obstacle = this.#obstacles.get(node.name);
    after.set(node.name, obstacle ?? words);
    // A stopped or paused node will see the correct time when it continues.
    return obstacle === undefined && (watch.verdict ?? !isUnreadable);
  }

  /** Reads a node's clock until the watch is satisfied or time runs out. */
  async #follow(target: Target, watch: Watch, untilNs: () => number, signal: AbortSignal): Promise<void> {
    const { node, baseline } = target;
    for (let i = 0; !watch.shown && !signal.aborted && this.#run.clock.now() < untilNs(); i++) {
      const reading = await readClock(this.#run, node, signal, (why) => this.#failures.set(watch, why));
      target.moved ||= reading !== undefined && hasMoved(reading, baseline);
      if (reading?.isOwn === true && watch === target.watch) target.use.confirm();
      if (reading !== undefined) watch.take(reading);
      // While the fault lasts, a stopped node may still restart. Once it is ending, wait only for a paused node, which
      // will soon resume with the wrong time.
      else if (this.#ending && !['running', 'paused'].includes(await stateOf(node))) return;
      if (!watch.shown)
        await this.#run.clock.sleep(PAUSES_MS[i % PAUSES_MS.length] ?? 10, signal).catch(() => undefined);
    }
  }

  /** Looks at least once, and then until the program has read its clock or time runs out. */
  async #awaitUse({ node, use, baseline }: Target, untilNs: () => number, signal: AbortSignal): Promise<void> {
    // The readings of such a program are the evidence, and looking would slow them down.
    if (baseline.isOwn === true) return;
    const { clock } = this.#run;
    for (;;) {
      const isLast = this.#ending && (indifferent.has(node) || (await stateOf(node)) === 'stopped');
      await use.look();
      if (use.isSeen || isLast || signal.aborted || clock.now() >= untilNs()) return;
      await clock.sleep(USE_PAUSE_MS, signal).catch(() => undefined);
    }
  }

  async #wordsOf(node: Node, watch: Watch): Promise<string> {
    if (watch.evidence !== undefined) return watch.evidence;
    const state = await stateOf(node);
    if (state !== 'running') return `is ${state}, so its clock was not read`;
    const failure = this.#failures.get(watch);
    return failure === undefined ? 'did not report its time' : `${UNREADABLE}: ${failure}`;
  }
}
