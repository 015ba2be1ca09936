/** Plays a round in which a call is interrupted, and notes it in the history. */
import { defined, type Trace } from '../../runner/index.js';
import { clientNodes } from '../../src/control/cluster.js';
import { HELD, type Hold } from '../../src/history/holds.js';
import type { Operation } from '../../src/history/op.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import type { Test } from '../file.js';
import { heldKeyOf } from '../round.js';
import { hasTokenOf, isOnLock } from '../statements/redis-locks.js';
import type { Orders } from './difference.js';
import { takeoverIn, takesLease, type Takeover } from './leases.js';
import { AFTERMATH_NS, isDisturbance, type HeldNote } from './notes.js';
import type { Profile } from './points.js';
import { hasErred, recover } from './recovery.js';
import { Scene, type Role } from './scene.js';
import { CLIENT, type Solo } from './solo.js';
import { traceOf } from './trace.js';
import { inTurns, type Turns } from './turns.js';

const AFTER_LEASE_MS = 50;
/** After a lease, the second call is taken to need at least this long. A slow start must not waste the wait. */
const LEAST_USUAL_MS = 500;
/** How long a call is held if no other one is to run meanwhile. */
const FOR_JOBS_MS = 200;
/** A plain hold takes no more than this share of a lease, if the second call hangs. */
const SHARE_OF_LEASE = 0.5;

/** A hold, and what is known about its calls. */
export interface Script {
  readonly test: Test;
  readonly hold: Hold;
  readonly profile: Profile;
  readonly secondProfile: Profile | undefined;
  /** Absent unless there are two calls, and both of their serial orders could be played. */
  readonly orders: Record<Role, Orders> | undefined;
  /** The tables that only serve bookkeeping. */
  readonly chores: readonly string[];
  /** The lease that the first call has at that point, if any. */
  readonly leaseMs: number | undefined;
}

export interface Played {
  readonly round: readonly Operation[];
  readonly note: HeldNote;
  readonly takeover?: Takeover;
}

/** What a trace says beside its statements. */
type Facts = Pick<Trace, 'leaseMs' | 'isSecondLate'>;

export class Interruption {
  readonly #key: string;
  readonly #scene: Scene;

  constructor(
    private readonly solo: Solo,
    private readonly script: Script,
  ) {
    const nodes = clientNodes(solo.caller.run.cluster);
    const nodeOf = (client: number): string => nodes[client % nodes.length]?.name ?? '';
    this.#key = heldKeyOf(script.test, solo.memory.nextSerial());
    this.#scene = new Scene(script.hold, { first: nodeOf(CLIENT.first), second: nodeOf(CLIENT.second) });
  }

  /** Returns undefined if the setup fails. */
  async play(): Promise<Played | undefined> {
    const { solo } = this;
    const { caller, traffic, memory } = solo;
    const { test, hold, profile } = this.script;
    const key = this.#key;
    const scene = this.#scene;
    const before = await solo.begin(test, key, hold.prefix, 2);
    if (before === undefined) return undefined;

    const fromNs = caller.run.clock.now();
    const { facts, calls } = await inTurns(scene, traffic, caller, async (turns) => {
      return { facts: await this.#perform(turns), calls: await turns.finish() };
    });
    const restarts = hold.kind === 'cut' || calls.some(hasErred) ? await recover(solo, test, hold, profile) : {};
    const round = [...before, ...calls, ...(await solo.read(test, key))];
    const toNs = caller.run.clock.now();

    const trace = facts && { ...traceOf({ ...this.script, scene, round, memory }), ...facts };
    const note: HeldNote = { key, test: test.name, kind: hold.kind, fromNs, toNs, ...defined({ trace }), ...restarts };
    caller.director.note(HELD, note);
    memory.interruptions++;
    if (note.crashed !== undefined) memory.restarts++;
    if (isDisturbance(note)) memory.disturbedUntilNs = toNs + AFTERMATH_NS;
    const takeover = hold.kind === 'lease' && facts !== undefined ? takeoverIn(scene) : undefined;
    return { round, note, ...defined({ takeover }) };
  }

  /** Returns undefined if the point is not reached. */
  async #perform(turns: Turns): Promise<Facts | undefined> {
    const { caller } = this.solo;
    const { hold, profile, secondProfile, leaseMs = Infinity } = this.script;
    const { kind, first, second } = hold;
    const pause = kind === 'lease' ? { pauseMs: leaseMs } : {};
    turns.enter('first', () => caller.call(CLIENT.first, this.#key, { ...first, ...pause }), profile.usualMs);
    if (!(await this.#stops(turns))) {
      this.#scene.run(undefined);
      return undefined;
    }
    if (second === undefined) {
      if (kind === 'hold') await this.#letJobsRun();
      this.#scene.run('first', kind === 'hold' ? 'pass' : 'cut');
      return {};
    }
    if (kind === 'lease') await this.#outlast(leaseMs);
    const usualMs = Math.max(secondProfile?.usualMs ?? 0, kind === 'lease' ? LEAST_USUAL_MS : 0);
    turns.enter('second', () => caller.call(CLIENT.second, this.#key, second), usualMs);
    const isSecondLate = !(await turns.alternate(kind === 'lease' ? Infinity : SHARE_OF_LEASE * leaseMs));
    return { ...(this.#hasOutlasted(leaseMs) && { leaseMs }), ...(isSecondLate && { isSecondLate }) };
  }

  /** Whether the first call has been stopped at its point. A statement of that shape may also be that of a job. */
  async #stops(turns: Turns): Promise<boolean> {
    const { hold } = this.script;
    const { isBusy } = this.solo.traffic;
    const { ownership, idleShapes } = this.solo.memory;
    const isReached = await turns.reach();
    if (isReached && hold.kind === 'hold' && !isBusy && ownership.isProven(hold)) return true;
    const isDoubtful = idleShapes.has(hold.shape) && (hold.kind === 'cut' || !ownership.isProven(hold));
    const isDelayed = isReached && (await turns.isDelayed(isDoubtful));
    // Amid a backlog, a job may have come first by chance. A call that has not sent it may have taken another path.
    const isTelling = isDelayed || (!isBusy && !this.#mayBeOutvoted && (isReached || idleShapes.has(hold.shape)));
    if (isTelling) ownership.learnDelay(hold, isDelayed);
    if (isDelayed) ownership.learnParallel(hold, this.#scene.shapesWhileStill);
    return isDelayed;
  }

  async #letJobsRun(): Promise<void> {
    const { caller, traffic } = this.solo;
    traffic.thaw();
    await caller.sleep(FOR_JOBS_MS);
  }

  /** A call that asks several servers for a lock goes on without the reply of one. */
  get #mayBeOutvoted(): boolean {
    const { hold, profile } = this.script;
    const alike = profile.steps.filter(({ shape }) => shape === hold.shape);
    return new Set(alike.map(({ sent }) => sent.statement.database)).size > 1;
  }

  /** Holds the renewals of the first call's locks too. Once the second call uses their keys, only the token tells. */
  async #outlast(leaseMs: number): Promise<void> {
    const { caller, traffic } = this.solo;
    const locks = this.#scene.sentBy('first').filter(takesLease);
    let isAlone = true;
    this.#scene.holdToo(({ statement }) =>
      locks.some((lock) => isOnLock(statement, lock.statement) && (isAlone || hasTokenOf(statement, lock.statement))),
    );
    traffic.thaw();
    await caller.sleep(leaseMs + AFTER_LEASE_MS);
    isAlone = false;
  }

  /** A very short lease may also expire during a plain hold. */
  #hasOutlasted(leaseMs: number): boolean {
    const held = this.#scene.sentBy('first').find(takesLease);
    const wanted = this.#scene.sentBy('second').findLast(takesLease);
    return held !== undefined && wanted !== undefined && wanted.sentNs - held.sentNs > leaseMs * NS_PER_MS;
  }
}
