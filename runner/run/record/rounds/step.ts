import { isAdminValue } from '../../../../src/history/admin.js';
import type { FaultEnd, FaultValue, NemesisCall } from '../../../../src/plugin/nemesis.js';
import { NS_PER_MS } from '../../../../src/time/clock.js';
import { defined } from '../../../shared/defined.js';
import { loadOf } from '../../../steps/loads/index.js';
import type { Stage } from '../../../steps/stage.js';
import { conditionOf, triggerOf, type When } from '../../../steps/triggers/index.js';
import type { Cue } from '../../../steps/triggers/trigger.js';
import { hasFixedFault, type Step } from '../../../store/rounds.js';
import { awaitHealing } from '../restart-exited.js';
import { drawnFault, fixedFault, withCue, type AimedFault } from './fault-start.js';
import { quorumMakesProgress } from './quorum-progress.js';
import type { StepContext } from './round-context.js';
import type { Hit } from './round-record.js';
import { stepStage, type Aim } from './step-stage.js';

/** Writes this shortly before the end of a fault show that the other nodes have taken over. */
const TAKEN_OVER_NS = 2000 * NS_PER_MS;
const STOP_ATTEMPTS = 3;
const STOP_PAUSE_MS = 500;

/** Plays one step: it starts the fault at one trigger and heals it at another, under the step's load. */
export class RunningStep {
  readonly #nemesis: string;
  #aim: Aim | undefined;
  /** Set if a fleeting event did not come, so that the fault has not met what it was meant to. */
  #hasMissedCue = false;
  /** What keeps the system at the event that has come. */
  #hold: AsyncDisposable | undefined;

  constructor(
    private readonly context: StepContext,
    private readonly step: Step,
    private readonly index: number,
  ) {
    [this.#nemesis = ''] = step.fault.split('/');
  }

  async play(): Promise<void> {
    const { queues, standby, milestones } = this.context;
    const { from = {} } = this.step;
    try {
      if (from.atMs !== undefined) await this.#sleepUntil(from.atMs);
      // A fleeting event is awaited later. Its step must still not overtake earlier ones that are due at once.
      await this.#wait(isFleeting(from) ? {} : from);
      const turn = Promise.resolve(queues.get(this.#nemesis)).then(() => this.#inject());
      queues.set(this.#nemesis, turn);
      await turn;
    } finally {
      if (loadOf(this.step)?.holds !== undefined) standby.release();
      milestones.finish(this.index);
      if (this.#hold !== undefined) await this.#letGo();
    }
  }

  async #inject(): Promise<void> {
    const { context, step, index } = this;
    const dueNs = context.recording.run.clock.now();
    const fault = hasFixedFault(step) ? fixedFault(step) : await drawnFault(context, step, index);
    if (fault === undefined) return;
    const value = await this.#prepare(fault);
    const { hit, hasStarted } = await this.#start(value, fault, dueNs);
    if (this.#hold !== undefined) await this.#letGo();
    // A call of administration is over when it returns.
    if (isAdminValue(value)) return;
    if (hasStarted) await this.#keep(hit);
    if (this.#hold !== undefined) await this.#letGo();
    await this.#heal(hit);
  }

  async #letGo(): Promise<void> {
    await using _hold = this.#hold;
    this.#hold = undefined;
  }

  /** Does all that comes between aiming the fault and starting it, and returns the value of its start. */
  async #prepare(fault: AimedFault): Promise<unknown> {
    const { from = {}, to } = this.step;
    this.#aim = fault;
    const awaitsElection = [to.after, this.#awaited?.after].includes('replaced');
    await loadOf(this.step)?.beforeFault?.(this.#stage(), awaitsElection);
    const value = fault.value(triggerOf(to)?.parameters?.(this.#stage()));
    await this.#tellWorkload({ f: 'start', value });
    return isFleeting(from) ? withCue(value, await this.#wait(from)) : value;
  }

  async #start(value: unknown, { leader, rivals }: AimedFault, dueNs: number) {
    const { recording, record, milestones, timer, callNemesis } = this.context;
    const nemesis = this.#nemesis;
    // The load may have ended while this step was waiting for its nemesis.
    timer.signal.throwIfAborted();
    const event = recording.recorder.count;
    const result = await callNemesis(nemesis, { f: 'start', value });
    const { targets = [] } = (result ?? {}) as Partial<FaultValue>;
    const times = { dueNs, timeNs: recording.run.clock.now(), reactedNs: Infinity, endingNs: Infinity };
    const hit: Hit = { nemesis, event, targets, leader, rivals, hadEffect: false, ...times };
    record.hits.set(this.index, hit);
    milestones.reach('started', this.index);
    return { hit, hasStarted: result !== undefined };
  }

  /** Keeps the fault in force until it is due to end. */
  async #keep(hit: Hit): Promise<void> {
    const { to, demandsProgress } = this.step;
    const awaited = this.#awaited;
    if (awaited !== undefined && awaited.after !== to.after) await this.#wait(awaited, hit);
    if (to.atMs !== undefined) await this.#sleepUntil(to.atMs);
    await this.#wait(to, hit);
    if (demandsProgress === true) this.context.record.isStuck = !(await quorumMakesProgress(this.context, hit));
    await this.#tellWorkload({ f: 'stop', value: null });
  }

  async #heal(hit: Hit): Promise<void> {
    const { recording, record, progress, milestones } = this.context;
    hit.endingNs = recording.run.clock.now();
    if (hit.nemesis === 'pause') record.seen.lease = progress.wroteSince(hit.endingNs - TAKEN_OVER_NS).length > 0;
    milestones.reach('ending', this.index);
    const end = await this.#stop();
    hit.hadEffect = end?.effect?.observed === true;
    hit.isPartial = end?.isPartial === true;
    hit.hasMissedCue = this.#hasMissedCue;
    await triggerOf(this.step.to)?.afterHealing?.(this.#stage());
  }

  /** Repeats a stop that fails, because the later rounds would play under its fault. */
  async #stop(): Promise<Partial<FaultEnd> | undefined> {
    const { recording, timer, callNemesis } = this.context;
    const nemesis = this.#nemesis;
    for (let attempt = 1; ; attempt++) {
      const end = await awaitHealing(callNemesis(nemesis, { f: 'stop', value: null }), nemesis, recording);
      if (end !== undefined || attempt === STOP_ATTEMPTS) return end as Partial<FaultEnd> | undefined;
      await recording.run.clock.sleep(STOP_PAUSE_MS, timer.signal);
    }
  }

  /** The workload may delay a call, which a fixed fault with its own times must not let it do. */
  async #tellWorkload(call: NemesisCall): Promise<void> {
    const { recording, timer } = this.context;
    const { beforeFault } = recording.parts.workload;
    if (beforeFault === undefined || hasFixedFault(this.step)) return;
    const isFirst = call.f === 'start' && this.index === 0;
    await beforeFault({ nemesis: this.#nemesis, ...call, isFirst }, recording.run, timer.signal);
  }

  /** The condition of this step on which another step starts, if this one must look out for it. */
  get #awaited(): When | undefined {
    const starts = this.context.round.steps.map(({ from = {} }) => from);
    const start = starts.find((from) => from.step === this.index && triggerOf(from)?.wait !== undefined);
    return start && conditionOf(start);
  }

  async #sleepUntil(atMs: number): Promise<void> {
    const { recording, timer, startNs } = this.context;
    const { clock } = recording.run;
    const aheadNs = startNs + Math.round(atMs * NS_PER_MS) - clock.now();
    if (aheadNs > 0) await clock.sleep(aheadNs / NS_PER_MS, timer.signal);
  }

  /** Waits for the trigger of `when`, if it has one, and then for its delay. `hit` is the fault, if it is in force. */
  async #wait(when: When, hit?: Hit): Promise<Cue | undefined> {
    const { after, step } = when;
    const { timer, milestones } = this.context;
    const delay = timer.unitsOf(when);
    let cue: Cue | undefined;
    if (after === undefined) await timer.sleep(delay);
    else if (step === undefined) cue = await this.#awaitTrigger(when, hit === undefined ? 'start' : 'stop');
    else await milestones.awaitStep(after, step);
    if (step === undefined && hit !== undefined) await this.#afterReaction(hit);
    if (after === undefined) return undefined;
    if (step === undefined) milestones.reach(after, this.index);
    await timer.sleep(delay);
    return cue;
  }

  async #awaitTrigger(when: When, before: NemesisCall['f']): Promise<Cue | undefined> {
    const { recording, timer } = this.context;
    const { run, recorder } = recording;
    const trigger = triggerOf(when);
    if (trigger?.needs?.isMet(run) === false) {
      const clause = trigger.words(when);
      recording.trouble(`${this.step.fault} did not wait until ${clause}: this cluster cannot ${trigger.needs.words}`);
      this.#hasMissedCue = true;
      return undefined;
    }
    const sinceNs = run.clock.now();
    const cue = await trigger?.wait?.(when, this.#stage(before));
    if (cue === undefined) return undefined;
    this.#hold = cue.hold;
    timer.signal.throwIfAborted();
    this.#hasMissedCue ||= cue.event === undefined;
    const note = { nemesis: this.#nemesis, before, after: when.after, waitedMs: timer.msSince(sinceNs) };
    recorder.note('runner', 'trigger', { ...note, ...defined({ event: cue.event }) });
    return cue;
  }

  /** Keeps a fault in force for those that must overlap it, because even a late one may expose a bug. */
  async #afterReaction(hit: Hit): Promise<void> {
    const { recording, round, record, milestones } = this.context;
    hit.reactedNs = Math.min(hit.reactedNs, recording.run.clock.now());
    for (const other of round.steps.keys()) {
      if (record.hostOf(other) === this.index) await milestones.awaitStep('started', other);
    }
    const load = loadOf(this.step);
    if (load?.duringFault !== undefined) await load.duringFault(this.#stage());
  }

  #stage(purpose = 'load'): Stage {
    const { context, index } = this;
    return stepStage(context, index, this.#nemesis, context.random.fork(`${purpose} ${index}`), this.#aim);
  }
}

function isFleeting(when: When): boolean {
  return when.step === undefined && triggerOf(when)?.isFleeting === true;
}
