import { clientNodes, type Node } from '../../../src/control/cluster.js';
import { FaultlineError, messageOf } from '../../../src/errors.js';
import type { Generator } from '../../../src/generator/index.js';
import { isFaultEvent } from '../../../src/history/faults.js';
import { LIMITS, NEWS, PROGRESS, SHORTAGE, type LimitsNote, type Phase } from '../../../src/history/notes.js';
import { isClientOp, type Op } from '../../../src/history/op.js';
import { paired } from '../../../src/history/pairing.js';
import { extraCallMs } from '../../../src/plugin/call-patience.js';
import { interceptorOf } from '../../../src/plugin/call-interceptor.js';
import { PATIENCE_MS, restoringMs, slowStartMs, type LimitedSystem } from '../../../src/plugin/limits.js';
import type { FaultEnd, NemesisCall, RunningNemesis } from '../../../src/plugin/nemesis.js';
import type { Run } from '../../../src/plugin/system.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { heeding } from '../../../src/time/within.js';
import { stretched } from '../../../src/time/timeout-factor.js';
import { defined } from '../../shared/defined.js';
import { LivenessBound } from '../../store/liveness-bound.js';
import type { Plan } from '../../store/schema.js';
import { PATIENCE, STALL } from '../../store/wait-notes.js';
import { Activity } from './activity.js';
import { started } from './deadlines.js';
import { DisruptionWatch } from './disruption-watch.js';
import { EventLog } from './event-log.js';
import { interpret, INTERRUPTED, type InterpreterOptions } from './interpreter.js';
import { Patience } from './patience.js';
import type { RunParts, RunSinks } from './provision.js';
import { Recorder } from './recorder.js';
import { Restarts } from './restarts.js';
import { ShardNotes } from './shard-notes.js';
import { StallWatch } from './stall-watch.js';
import { UsedKeys } from './used-keys.js';
import { thrownError } from './worker.js';

/** Timeout for a nemesis call, in milliseconds. Extended if nodes start slowly. */
export const CALL_MS = 60_000;

const PROGRESS_MS = 1000;

/** The state shared by the phases of a run in progress. */
export class Recording {
  readonly recorder: Recorder;
  readonly activity: Activity;
  /** Set if nobody has stated how soon the system recovers. */
  readonly patience: Patience | undefined;
  readonly nemeses: ReadonlyMap<string, RunningNemesis>;
  readonly keys: UsedKeys;
  readonly troubles: string[] = [];
  readonly restarts = new Restarts();
  /** The nodes that are starting again after a crash at a point. */
  readonly recovering = new Set<string>();
  /** The parts of the workload that a finding has ended. */
  readonly endedParts = new Set<string>();
  /** By nemesis, the result of a stop that the end of the run interrupted, if its fault had shown an effect. */
  readonly lateEnds = new Map<string, Partial<FaultEnd>>();
  /** It has the clients' events only if the run may wait for nodes that lag, or its workload has a director. */
  readonly log = new EventLog();
  /** Aborts when the run is interrupted or halted, or the cluster is lost. */
  readonly halted: AbortSignal;
  /** Also aborts when a violation or a shortage ends the load. The rest of the run then goes on. */
  readonly loadOver: AbortSignal;
  /** Whether the history already proves a violation, even if it is not the one that a suite expects. */
  isViolated = false;
  /** The length of the load that the first pass has played, in milliseconds. */
  firstPassMs = 0;
  /** Whether an audit has found a violation, and so has taken the place of the final phase. */
  hasFinalReads = false;
  /** How long the machine was overloaded while that was being watched, in milliseconds. */
  overloadedMs = 0;
  /** What the client has measured in its trial, if it does that. */
  limits: LimitsNote | undefined;
  readonly #observers = new Set<(op: Op) => void>();
  readonly #bound: LivenessBound;
  readonly #looksBack: boolean;
  readonly #halt = new AbortController();
  readonly #proven = new AbortController();
  readonly #haltedOrProven: AbortSignal;
  readonly #shortage = new AbortController();
  readonly #shardNotes: ShardNotes;
  readonly #disruptions: DisruptionWatch | undefined;
  #progress = { words: '', atNs: -Infinity };
  #events: Op[] | undefined;
  #loadNs = 0;
  #phase: Phase | undefined;
  #stalls: StallWatch | undefined;
  #processes: readonly number[] | undefined;

  constructor(
    readonly plan: Plan,
    readonly parts: RunParts,
    readonly sinks: RunSinks,
    readonly run: Run,
    readonly signal: AbortSignal,
  ) {
    this.halted = AbortSignal.any([signal, this.#halt.signal, ...(run.cluster.lost ? [run.cluster.lost] : [])]);
    this.#haltedOrProven = AbortSignal.any([this.halted, this.#proven.signal]);
    this.loadOver = AbortSignal.any([this.#haltedOrProven, this.#shortage.signal]);
    this.keys = new UsedKeys(plan.nodes);
    const { step, confirm } = parts.workload;
    this.#looksBack = (parts.awaiting ?? parts.suspectedLag ?? step ?? confirm) !== undefined;
    const widening = parts.nemeses.filter(
      ({ insideOperations, needsContention }) => insideOperations && !needsContention,
    );
    this.activity = new Activity(widening.map(({ name }) => name));
    this.#disruptions = plan.keepsLastWrites === true ? new DisruptionWatch(parts.nemeses) : undefined;
    this.recorder = new Recorder(run.clock, (op) => this.#record(op));
    this.#bound = new LivenessBound(plan);
    const { needsPatience }: LimitedSystem = parts.system;
    this.patience =
      needsPatience && new Patience(stretched(PATIENCE_MS), (note) => this.recorder.note('runner', PATIENCE, note));
    this.#shardNotes = new ShardNotes(run.system, this.recorder);
    // Plug-ins use the run as a key, so the nemeses must not get a copy.
    Object.assign(run, {
      keepWrites: () => this.#disruptions?.keepWrites(),
      operationsOn: (key) => paired([...this.log.eventsOn([key])]),
    } satisfies Partial<Run>);
    this.nemeses = new Map(parts.nemeses.map((nemesis) => [nemesis.name, nemesis.create(run)]));
  }

  /** The run for the workload's generators. */
  get workloadRun(): Run {
    const watch = this.#disruptions;
    const livenessBoundMs = (this.limits ?? this.patience) && this.livenessBoundMs;
    const { deletes, rangeOperations, life } = this.plan;
    const changes = defined({ livenessBoundMs, deletes, rangeOperations, life: life?.number });
    const run = Object.keys(changes).length === 0 ? this.run : { ...this.run, ...changes };
    return watch === undefined ? run : { ...run, disruptions: () => watch.current };
  }

  /** The same for a workload that tells the user how it is getting on. */
  get steeredRun(): Run {
    return {
      ...this.workloadRun,
      announce: (line) => void this.recorder.note('runner', NEWS, line),
      showProgress: (words) => this.showProgress(words),
    };
  }

  /** The plan for the load that follows the first pass. */
  get restOfPlan(): Plan {
    const { plan, firstPassMs } = this;
    // A slow system may overrun its first pass, which must not cost it the time for faults.
    const spentMs = Math.round(Math.min(firstPassMs, plan.calmMs ?? plan.timeMs));
    return spentMs === 0 ? plan : { ...plan, timeMs: plan.timeMs - spentMs };
  }

  /** All events of the log, in a list that grows from then on. Only plug-ins ask for it: see `Director.events`. */
  get events(): readonly Op[] {
    return (this.#events ??= this.log.all());
  }

  /** False once the run is interrupted or halted. */
  get goesOn(): boolean {
    return !this.signal.aborted && !this.#halt.signal.aborted;
  }

  /** Whether a violation has ended the load. The rest of the run can then only say more about it. */
  get hasProof(): boolean {
    return this.#proven.signal.aborted;
  }

  /** Whether every node must reach every other. */
  get checksLinks(): boolean {
    return this.nemeses.size > 0 && this.parts.system.hasUnlinkedNodes !== true;
  }

  /** Extra time for a nemesis, which may have to start the nodes one after the other. */
  get slowStartsMs(): number {
    return this.plan.nodes * slowStartMs(this.parts.system) + (this.patience === undefined ? 0 : PATIENCE_MS);
  }

  /** Time limit of a phase that shows whether the system serves its clients again. */
  get recoveryMs(): number {
    return this.livenessBoundMs + this.answerMs;
  }

  /** The time since the load began. */
  get sinceLoadMs(): number {
    return (this.run.clock.now() - this.#loadNs) / NS_PER_MS;
  }

  /** The timeout of a call to a nemesis. New members may have to catch up with the whole load. */
  get #nemesisCallMs(): number {
    const { plan, run } = this;
    const joining = plan.nemeses.includes('members') ? plan.nodes : 0;
    // An administrative call has its own timeout, which must expire first.
    return CALL_MS + this.slowStartsMs + restoringMs(run, joining, plan.timeMs) + (plan.adminTimeoutMs ?? 0);
  }

  /** How long a client waits for an answer. */
  get answerMs(): number {
    return this.limits?.requestMs ?? this.plan.callTimeoutMs;
  }

  /** The time after which the system can be blamed. It grows if faultline stalls, so ask again during a wait. */
  get livenessBoundMs(): number {
    return this.#bound.ms + (this.#stalls?.unreportedMs ?? 0);
  }

  /** The limit for a wait that leads to no finding. */
  get usualBoundMs(): number {
    return this.#bound.usualMs;
  }

  /** Passes on every event after it has been recorded, until the result is disposed. */
  observe(observer: (op: Op) => void): Disposable {
    this.#observers.add(observer);
    return { [Symbol.dispose]: () => void this.#observers.delete(observer) };
  }

  /** Notes the times in which faultline itself does not run, until the result is disposed. */
  watchStalls(): Disposable | undefined {
    if (this.parts.provider.virtual !== undefined) return undefined;
    this.#stalls = new StallWatch(this.run.clock, (note) => this.recorder.note('runner', STALL, note));
    return this.#stalls;
  }

  /** Takes over the limits of a client that has been set up, and notes them for the checkers. */
  adoptLimits(): void {
    this.limits = this.run.system.client.limits?.(this.run);
    if (this.limits !== undefined) this.recorder.note('runner', LIMITS, this.limits);
    if (this.patience !== undefined) this.recorder.note('runner', PATIENCE, this.patience.note);
  }

  /** Whether a nemesis changes the members of a private copy, which may take a minute to undo. */
  changesMembersOfCopy(nemesis: string): boolean {
    return nemesis === 'members' && this.parts.traits.confirmsRemovals;
  }

  begin(phase: Phase, limitMs?: number): void {
    this.#progress = { words: '', atNs: -Infinity };
    if (phase === 'load') this.#loadNs = this.run.clock.now();
    if (phase === 'core' || phase === 'final') this.patience?.settle();
    this.#phase = phase;
    this.sinks.phase?.(phase, limitMs);
    this.recorder.note('runner', 'phase', phase);
  }

  /** Notes how far the workload has got, but not so often that the history fills up. */
  showProgress(words: string): void {
    const nowNs = this.run.clock.now();
    if (words === this.#progress.words || nowNs < this.#progress.atNs + PROGRESS_MS * NS_PER_MS) return;
    this.#progress = { words, atNs: nowNs };
    this.recorder.note('runner', PROGRESS, words);
  }

  /** Ends the run early, without its final phase. */
  halt(reason: unknown): void {
    this.#halt.abort(reason);
  }

  /** Ends the load because of a violation. Operations in progress still complete, and the final phase follows. */
  endLoad(): void {
    this.isViolated = true;
    this.#proven.abort(new Error('a violation is proven'));
  }

  /** Lets every client continue as a new process. */
  retireProcesses(): void {
    this.#processes = this.#processes?.map((process) => process + this.run.concurrency);
  }

  /** Notes a problem that does not end the run. */
  trouble(message: string): void {
    this.troubles.push(message);
    this.run.log(message);
  }

  /** Performs and records the operations of a generator. With `final`, all their events get that mark. */
  async interpret(generator: Generator, options: Pick<Op, 'final'> & Pick<InterpreterOptions, 'ready'> = {}) {
    const { final, ready } = options;
    this.#processes = await interpret({
      generator,
      ...clientSettings(this.run, this.limits?.callMs ?? this.plan.callTimeoutMs),
      ...defined({ processes: this.#processes, ready }),
      record: (event) => {
        this.#shardNotes.observe(event);
        return this.recorder.record(final === undefined ? event : { ...event, final });
      },
      signal: this.halted,
    });
    this.run.cluster.lost?.throwIfAborted();
  }

  /** Lets a nemesis prepare its next fault. A failure is only logged, because the fault itself will report it. */
  async prepareNemesis(name: string, over: AbortSignal): Promise<void> {
    const signal = this.run.clock.within(CALL_MS, over);
    const preparing = started(async () => this.nemeses.get(name)?.prepare?.(signal));
    await heeding(signal, preparing).catch((error: unknown) => {
      if (!over.aborted) this.run.log(`the nemesis ${name} could not prepare its fault: ${messageOf(error)}`);
    });
  }

  /** Performs and records a call of a nemesis. Returns its value, or undefined if it failed. */
  async callNemesis(name: string, call: NemesisCall): Promise<unknown> {
    const nemesis = this.nemeses.get(name);
    if (nemesis === undefined) return undefined;
    const event = { process: `nemesis/${name}`, ...call };
    // After a violation, the members of a copy may never be restored.
    const over = this.changesMembersOfCopy(name) && call.f === 'stop' ? this.#haltedOrProven : this.halted;
    const signal = this.run.clock.within(this.#nemesisCallMs, over);
    this.recorder.record({ ...event, type: 'invoke' });
    const outcome = await heeding(
      signal,
      started(() => this.#invoke(name, nemesis, call, signal)),
    ).then(
      (value) => ({ value: value ?? null }),
      (error: unknown) => ({ error: over.aborted ? INTERRUPTED : thrownError(error, signal) }),
    );
    this.recorder.record({ ...event, type: 'info', ...outcome });
    return 'value' in outcome ? outcome.value : undefined;
  }

  #invoke(name: string, nemesis: RunningNemesis, call: NemesisCall, signal: AbortSignal): Promise<unknown> {
    const result = nemesis.invoke(call, signal);
    if (call.f === 'stop')
      result.then(
        (end) => this.#keepIfLate(name, end),
        () => undefined,
      );
    return result;
  }

  /** The interruption also ended the wait for evidence of healing. */
  #keepIfLate(name: string, end: unknown): void {
    const { healed: _, ...rest } = (end ?? {}) as Partial<FaultEnd>;
    if (this.halted.aborted && rest.effect?.observed === true) this.lateEnds.set(name, rest);
  }

  #record(op: Op): void {
    if (isClientOp(op)) this.keys.observe(op);
    else this.#bound.observe(op);
    this.activity.observe(op);
    this.restarts.observe(op);
    this.#disruptions?.observe(op);
    if (isFaultEvent(op)) this.parts.workload.observeFault?.(op, this.run);
    if (this.#looksBack || !isClientOp(op)) this.log.add(op);
    this.#events?.push(op);
    this.parts.interim?.observe(op);
    this.sinks.event?.(op);
    for (const observer of this.#observers) observer(op);
    this.patience?.observe(op);
    if (this.#phase === 'load' && isClientOp(op)) this.#endIfShort();
  }

  /** Ends the load while its history can still be judged. Unlike after a violation, the rest of the run is as usual. */
  #endIfShort(): void {
    const resource = this.parts.room?.shortage();
    if (resource === undefined || this.loadOver.aborted) return;
    this.recorder.note('runner', SHORTAGE, resource);
    this.run.log(`ending the load: short of ${resource}`);
    this.#shortage.abort(new Error(`short of ${resource}`));
  }
}

/** How the interpreter opens and calls the clients of a run. */
export function clientSettings(run: Run, callTimeoutMs: number): Omit<InterpreterOptions, 'generator' | 'record'> {
  const { name, client } = run.system;
  return {
    threads: run.concurrency,
    openClient: ({ thread, process }, signal) =>
      client.open({ thread, process, node: nodeOfThread(run, thread) }, run, signal),
    interceptor: () => interceptorOf(run),
    clientName: `the client of ${name}`,
    nodeOf: (thread) => nodeOfThread(run, thread).name,
    routes: () => client.routes?.(run) === true,
    operations: run.operations,
    clock: run.clock,
    seed: run.seed,
    callTimeoutMs,
    extraCallMs: () => extraCallMs(run),
  };
}

/** Clients are pinned to nodes in turn, so that there are some on each side of any partition. */
export function nodeOfThread({ cluster }: Run, thread: number): Node {
  const nodes = clientNodes(cluster);
  const node = nodes[thread % nodes.length];
  if (node === undefined) throw new FaultlineError('no-nodes', 'the cluster has no nodes');
  return node;
}
