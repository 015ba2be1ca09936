import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import {
  FaultlineError,
  formatDuration,
  hide,
  instanceOf,
  NS_PER_MS,
  SPARED,
  type Capability,
  type ChildWatchRequest,
  type ClockSetting,
  type ClusterContext,
  type ClusterParts,
  type Endpoint,
  type ExecResult,
  type LiveInstance,
  type Node,
  type NodeSignal,
  type ProgramEnd,
  type ProgramState,
  type ProvisionRequest,
} from '../../src/internal.js';
import { Turns } from '../shared/async.js';
import { SteppedClock } from '../shared/clocks/stepped-clock.js';
import { ChildWatch } from '../shared/programs/child-watch.js';
import { ForeignNode } from './foreign-node.js';
import type { Helpers } from './helper/containers.js';
import { ContainerLog } from './log.js';
import { hasOwnLimit, sharedLimitError } from './memory.js';
import type { PodNet } from './net.js';
import { isStaying, runningId, statusOf, whyNotRunning, type Pod } from './objects.js';
import { ProcessLister } from './process-lister.js';
import type { ProcessHelper, Tracers } from './processes.js';
import { MAX_GRACE_SECONDS, probeAsCause, removePod, type Removal } from './removal.js';
import { NEWS_MS, type Seat } from './seat.js';
import { hostNamesOf } from './selection.js';
import type { Settings } from './settings.js';

/** The kubelet waits up to five minutes before it restarts a container. */
const RETURN_MS = 330_000;
const END_MS = MAX_GRACE_SECONDS * 1000 + 30_000;
/** After this many restarts, the kubelet would delay the next by 20 s or more. A new pod starts sooner. */
const RESTARTS_PER_POD = 2;
const DRIFT_STEP_MS = 50;

/** What the nodes of a run share. */
export interface NodeSite
  extends
    Pick<ProvisionRequest, 'runDir' | 'clock' | 'log' | 'signal'>,
    Pick<ClusterParts, 'capabilities'>,
    Pick<ClusterContext, 'onLost' | 'onUnexpectedExit' | 'lost'> {
  readonly helpers: Helpers;
  readonly settings: Settings;
  readonly net: PodNet | undefined;
  readonly warn: (sentence: string) => void;
  /** Receives the time for which a node was down. */
  readonly onReturn: (downMs: number) => void;
}

/** One start of the node's container. */
interface Life {
  readonly pod: Pod;
  readonly containerId: string;
  readonly log: ContainerLog;
  readonly sinceMs: number;
  helper?: ProcessHelper | undefined;
  lister?: ProcessLister;
  /** `starting` lasts until it has its helpers. */
  state: 'starting' | ProgramState;
  /** The fault that is ending it. */
  fault?: 'kill' | Removal | undefined;
  mayEnd?: boolean;
  endedNs?: number;
  end?: Promise<ProgramEnd | undefined>;
}

/** A node whose program Kubernetes starts. faultline can end it, but must then wait for it to come back. */
export class PodNode extends ForeignNode implements Node {
  readonly restartsByItself = true;
  readonly logDir: string;
  readonly instance: LiveInstance;
  readonly evict: Node['evict'];
  readonly #container: string;
  readonly #clockFace: SteppedClock;
  readonly #turns = new Turns();
  readonly #logsSince: string;
  #life: Life | undefined;
  #children: ChildWatch | undefined;
  #isClosed = false;

  constructor(
    readonly name: string,
    readonly index: number,
    private readonly seat: Seat,
    private readonly site: NodeSite,
    readonly endpoint: () => Endpoint,
    endpointAt: (port: number) => Promise<Endpoint>,
    private readonly tracers: Tracers | undefined,
  ) {
    super();
    const { pod, container } = seat.target;
    const { settings, clock, runDir } = site;
    this.#container = container.name;
    const deletion = site.capabilities.get('terminate');
    this.evict = deletion?.ok === true && deletion.evicts === true ? () => this.#end('evict') : undefined;
    this.#logsSince = new Date(clock.wallMs()).toISOString();
    this.logDir = join(runDir, 'nodes', name, 'log');
    mkdirSync(this.logDir, { recursive: true });
    this.#clockFace = new SteppedClock(clock, DRIFT_STEP_MS, async (offsetMs) => {
      await this.#ask((helper) => helper.setClock({ offsetMs }));
    });
    this.instance = {
      ...instanceOf(seat.target),
      isContainer: true,
      image: container.image,
      env: settings.envOf(pod, container),
      argv: settings.argvOf(pod, container),
      hosts: () => [...hostNamesOf(seat.pod ?? pod), seat.pod?.status.podIP ?? []].flat(),
      endpointAt,
      isHealthy: async () => statusOf(seat.pod, container.name)?.ready === true,
      readFile: async (path) => settings.filesOf(pod, container)[path] ?? this.#read(path),
      redact: hide,
    };
  }

  /** Gives the running container its helper, and does the same for every later one. */
  async open(): Promise<void> {
    await this.#notice();
    this.seat.watch.onChange(() => void this.#notice().catch(this.site.onLost));
  }

  /** The end of its helper resumes the program and resets its clock. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#clockFace.close();
    await this.#turns.idle();
    this.#life?.log.stop();
    this.#life?.lister?.close();
    await this.#life?.helper?.[Symbol.asyncDispose]();
  }

  async state(): Promise<ProgramState> {
    const state = this.#life?.state ?? 'stopped';
    return state === 'starting' ? 'stopped' : state;
  }

  expectEnd(expected: boolean): void {
    if (this.#life !== undefined) this.#life.mayEnd = expected;
  }

  async watchChildren(request: ChildWatchRequest): Promise<void> {
    this.#children = new ChildWatch(request, this.site.clock);
    if (this.#life !== undefined && this.#isUp()) await this.#showTo(this.#children, this.#life);
  }

  async lastEnd(): Promise<ProgramEnd | undefined> {
    return this.#life?.end;
  }

  async signal(signal: NodeSignal): Promise<void> {
    if (signal === 'SIGTERM') return this.#end('delete');
    if (signal === 'SIGKILL') return this.#end('kill');
    if (signal === 'SIGSTOP') this.#require('pause');
    await this.#turns.take(() => this.#setPaused(signal === 'SIGSTOP'));
  }

  forceDelete(): Promise<void> {
    return this.#end('force');
  }

  /** Waits until Kubernetes has started the program again. */
  async restart(): Promise<void> {
    const { seat, site } = this;
    await this.#shortenBackOff();
    if (await seat.watch.until(() => this.#isUp(), RETURN_MS, site.signal, site.lost)) return;
    site.lost.throwIfAborted();
    const why = whyNotRunning(seat.pod, this.#container);
    throw new FaultlineError('node-start', `Kubernetes has not started ${this.instance.label} again (${why})`);
  }

  async setClock(setting: ClockSetting): Promise<void> {
    this.#require('clock');
    await this.#clockFace.set(setting);
  }

  programWallMs(): Promise<number | undefined> {
    return this.#ask((helper) => helper.readClock());
  }

  async seenClocks(): Promise<Record<string, string>> {
    return (await this.#ask((helper) => helper.seenClocks())) ?? {};
  }

  exec(...[argv, options]: Parameters<Node['exec']>): Promise<ExecResult> {
    const pod = this.seat.pod ?? this.seat.target.pod;
    const command = ['exec', '--stdin', pod.metadata.name, '-c', this.#container, '--', ...argv];
    return this.site.helpers.kubectl.run(command, options?.input, options?.timeoutMs);
  }

  async #read(path: string): Promise<string> {
    const { exitCode, stdout, stderr } = await this.exec(['cat', '--', path]);
    if (exitCode !== 0) throw new FaultlineError('no-file', `${this.instance.label}: ${stderr.split('\n')[0]}`);
    return stdout;
  }

  #isUp(): boolean {
    return this.#life?.state === 'running' || this.#life?.state === 'paused';
  }

  #require(need: Capability): void {
    const support = this.site.capabilities.get(need) ?? { ok: false, why: 'no nemesis of this run needs it' };
    if (!support.ok) throw new FaultlineError('unsupported', `${need} is unavailable: ${support.why}`);
  }

  /** Follows the watch: notes the end of the container, and adopts the next one. */
  async #notice(): Promise<void> {
    if (this.#isClosed) return;
    const { pod } = this.seat;
    const containerId = runningId(pod, this.#container);
    const last = this.#life;
    if (last?.containerId === containerId && last !== undefined) return;
    if (last !== undefined && last.state !== 'stopped') this.#noteEnd(last, pod);
    if (pod === undefined || containerId === undefined || !isStaying(pod, pod.metadata.uid)) return;
    const { helpers, clock } = this.site;
    const source = { pod: pod.metadata.name, container: this.#container, since: this.#logsSince };
    const log = new ContainerLog(helpers.kubectl, source, join(this.logDir, `${this.instance.label}.log`));
    const life: Life = { pod, containerId, log, sinceMs: clock.wallMs(), state: 'starting' };
    this.#life = life;
    if (last?.endedNs !== undefined) this.#noteReturn((clock.now() - last.endedNs) / NS_PER_MS, pod);
    await this.#turns.take(() => this.#adopt(life));
  }

  async #adopt(life: Life): Promise<void> {
    const onGone = (error: Error): void =>
      void this.#hasEnded(life).then((hasEnded) => hasEnded || this.site.onLost(error));
    try {
      // The pause lets the fault that ended the last container see that the node is down.
      await this.site.clock.sleep(1);
      if (!this.#isClosed) life.helper = await this.tracers?.start(life.pod, life.containerId, onGone);
    } catch (error) {
      if (!(await this.#hasEnded(life))) throw error;
    }
    // The clock fault notices by itself if this fails.
    if (this.#clockFace.isWrong)
      await life.helper?.setClock({ offsetMs: this.#clockFace.offsetMs }).catch(() => undefined);
    await this.site.net?.joined(this.index);
    if (life.state === 'starting') life.state = 'running';
    if (this.#children !== undefined) void this.#showTo(this.#children, life);
    this.seat.watch.notify();
  }

  /** The program's image may have no shell, so the processes are listed in the helper if there is one. */
  async #showTo(watch: ChildWatch, life: Life): Promise<void> {
    const { name: pod, uid } = life.pod.metadata;
    const place = { pod, container: life.helper?.container ?? this.#container, containerId: life.containerId };
    const lister = new ProcessLister(this.site.helpers.kubectl, place);
    life.lister = lister;
    const isOver = (): boolean => this.#isClosed || life.state === 'stopped';
    const incarnation = {
      logPath: join(this.logDir, `${this.instance.label}.log`),
      mayEnd: () => isOver() || life.fault !== undefined || life.mayEnd === true || !isStaying(this.seat.pod, uid),
      // The shell ends with the container, sooner than Kubernetes reports that.
      hasCrashed: async () => (await lister.list()).length === 0 && life.fault === undefined,
    };
    const { begun, done } = watch.poll(() => lister.list(), incarnation, isOver);
    done.finally(() => lister.close()).catch(this.site.onLost);
    await begun;
  }

  /** Whether a container has ended or is about to, which explains why its helper has. */
  #hasEnded(life: Life): Promise<boolean> {
    const isOver = (): boolean =>
      this.#isClosed || life.state === 'stopped' || !isStaying(this.seat.pod, life.pod.metadata.uid);
    return this.seat.watch.until(isOver, NEWS_MS);
  }

  #noteReturn(downMs: number, { metadata, status }: Pod): void {
    const place = `${metadata.name} at ${status.podIP}`;
    this.site.log(`${this.name} runs again after ${formatDuration(Math.round(downMs))}, in the pod ${place}`);
    this.site.onReturn(downMs);
  }

  #noteEnd(life: Life, pod: Pod | undefined): void {
    const status = statusOf(pod, this.#container);
    const ends = [status?.state.terminated, status?.lastState?.terminated];
    const { exitCode: code, reason } = ends.find((end) => end?.containerID === life.containerId) ?? {};
    life.state = 'stopped';
    life.endedNs = this.site.clock.now();
    life.lister?.close();
    void life.helper?.[Symbol.asyncDispose]();
    const tail = life.log.tail();
    life.end =
      code === undefined ? Promise.resolve(undefined) : tail.then((text) => ({ code, signal: null, tail: text }));
    if (life.fault === undefined && life.mayEnd !== true) void this.#explainEnd(life, pod, tail, reason);
  }

  /** An end that Kubernetes has caused is no crash. */
  async #explainEnd(life: Life, pod: Pod | undefined, tail: Promise<string>, reason?: string): Promise<void> {
    const { helpers, warn, onLost, onUnexpectedExit } = this.site;
    const { label } = this.instance;
    if (!isStaying(pod, life.pod.metadata.uid))
      return warn(`${label} was deleted during the run, but not by faultline.`);
    const cause = await probeAsCause(helpers.kubectl, life.pod, this.seat.target.container, life.sinceMs);
    if (cause !== undefined) return warn(`${label} ${cause}`);
    const program = { pod: pod ?? life.pod, container: this.seat.target.container };
    const shared = reason === 'OOMKilled' ? sharedLimitError(program) : undefined;
    if (shared !== undefined) return onLost(shared);
    const exit = { node: this.name, code: null, signal: null, tail: await tail, ...(await life.end) };
    onUnexpectedExit({ ...exit, ...(reason === 'OOMKilled' && hasOwnLimit(program) && { exceededMemory: true }) });
  }

  /** Returns undefined if the container has no helper, or ends before it answers. */
  async #ask<T>(question: (helper: ProcessHelper) => Promise<T>): Promise<T | undefined> {
    const life = this.#life;
    if (life?.helper === undefined || life.state === 'stopped') return undefined;
    return question(life.helper).catch(async (error: unknown) => {
      const isGone = error instanceof FaultlineError && error.code === 'agent-gone';
      if (isGone && (await this.#hasEnded(life))) return undefined;
      throw error;
    });
  }

  async #setPaused(isPaused: boolean): Promise<void> {
    const life = this.#life;
    const [from, to] = isPaused ? (['running', 'paused'] as const) : (['paused', 'running'] as const);
    if (life?.state !== from) return;
    await this.#ask((helper) => (isPaused ? helper.pause() : helper.resume()));
    if (life.state === from) life.state = to;
  }

  #end(fault: 'kill' | Removal): Promise<void> {
    this.#require(fault === 'kill' ? 'kill' : 'terminate');
    return this.#turns.take(async () => {
      const life = this.#life;
      if (life === undefined || !this.#isUp()) return;
      const why = fault === 'kill' ? this.seat.target.whyNotKilled : this.#whyNotRemoved();
      if (why !== undefined) throw new FaultlineError(SPARED, `it ${why}`);
      life.fault = fault;
      try {
        if (fault === 'kill') await this.#ask((helper) => helper.kill());
        else await removePod(this.site.helpers.kubectl, life.pod, fault);
      } catch (error) {
        life.fault = undefined;
        throw error;
      }
      const { signal, lost } = this.site;
      if (await this.seat.watch.until(() => life.state === 'stopped', END_MS, signal, lost)) return;
      if (!signal.aborted) throw new FaultlineError('signal-failed', `${this.instance.label} is still running`);
    });
  }

  #whyNotRemoved(): string | undefined {
    if (this.site.net?.isCut(this.index) === true) return 'is in a partition, which its successor would escape';
    return this.seat.target.whyNotDeleted;
  }

  /** Replaces a pod that faultline has killed several times. A pod that crashes by itself is left alone. */
  async #shortenBackOff(): Promise<void> {
    const life = this.#life;
    if (life?.state !== 'stopped' || life.fault !== 'kill' || this.#whyNotRemoved() !== undefined) return;
    if ((statusOf(life.pod, this.#container)?.restartCount ?? 0) < RESTARTS_PER_POD) return;
    this.site.log(`deleting the pod of ${this.name}, because the kubelet would delay its restart`);
    await removePod(this.site.helpers.kubectl, life.pod, 'delete');
  }
}
