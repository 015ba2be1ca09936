/** Decides which call of a scene runs, and for how long. */
import type { Operation } from '../../src/history/op.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import type { Caller } from '../play/caller.js';
import type { Role, Scene, Sent } from './scene.js';
import type { Traffic } from './traffic.js';

const POLL_MS = 1;
/** A call that was not stopped would have ended after this multiple of its usual time, and a margin. */
const UNSTOPPED = { multiple: 2, ms: 10, doubtfulMs: 300 };
/** After this time without a reply, or that of a whole call, a statement is taken to wait for a lock. */
const LOCK_MS = 150;
/** After this time, or this multiple of its usual one, a call is taken to wait for something unseen, like a mutex. */
const HANGING = { ms: 500, multiple: 4 };
/** Two calls in a deadlock would take turns until the database ends one. */
const MAX_TURNS = 12;

interface Actor {
  readonly beganNs: number;
  readonly usualMs: number;
  readonly call: Promise<Operation>;
  hasEnded: boolean;
}

const otherThan = (role: Role): Role => (role === 'first' ? 'second' : 'first');

/** Whatever becomes of `work`, no reply stays held. */
export async function inTurns<T>(scene: Scene, traffic: Traffic, caller: Caller, work: (turns: Turns) => Promise<T>) {
  await traffic.begin(scene);
  try {
    return await work(new Turns(scene, traffic, caller));
  } finally {
    scene.run(undefined);
    traffic.end();
  }
}

export class Turns {
  readonly #actors = new Map<Role, Actor>();

  constructor(
    private readonly scene: Scene,
    private readonly traffic: Traffic,
    private readonly caller: Caller,
  ) {}

  /** Makes a call, which runs in place of the other. */
  enter(role: Role, makeCall: () => Promise<Operation>, usualMs: number): void {
    this.scene.run(role);
    const call = makeCall();
    const actor = { beganNs: this.#now, usualMs, call, hasEnded: false };
    const end = (): void => {
      actor.hasEnded = true;
      this.scene.end(role);
    };
    call.then(end, end);
    this.#actors.set(role, actor);
  }

  /** Runs the first call until it is stopped at the point, or ends. Returns whether it was stopped. */
  async reach(): Promise<boolean> {
    const isOver = (): boolean => this.scene.isReached || this.#hasEnded('first');
    if (!(await this.#until(isOver, this.#hangingMsOf('first')))) this.traffic.noteHang();
    await this.#until(isOver);
    return !this.#hasEnded('first');
  }

  /**
   * A statement is that of the call only if holding it delays the answer. Otherwise a job has sent it. If jobs
   * are known to send such statements, a call that is merely slow must not pass for one that is delayed.
   */
  async isDelayed(isDoubtful: boolean): Promise<boolean> {
    const { beganNs, usualMs } = this.#actorOf('first');
    const heldMs = (this.#now - (this.scene.found?.sentNs ?? beganNs)) / NS_PER_MS;
    const unstoppedMs = UNSTOPPED.multiple * usualMs + (isDoubtful ? UNSTOPPED.doubtfulMs : UNSTOPPED.ms);
    return !(await this.#until(() => this.#hasEnded('first'), unstoppedMs - heldMs));
  }

  /**
   * Runs the second call until it ends or waits for the first, then the first in the same way, and so on. Returns
   * false if the second has hung in its first turn. No turn is longer than `mostMs`.
   */
  async alternate(mostMs: number): Promise<boolean> {
    let role: Role = 'second';
    for (let turn = 0; turn < MAX_TURNS && !this.#hasEnded(role); turn++) {
      const running = role;
      this.scene.run(running);
      if (this.#hasEnded(otherThan(running))) return true;
      const sinceNs = this.#now;
      const isOver = (): boolean =>
        this.#hasEnded(running) || this.#isBehindOther(running) || this.#lockedIn(running, sinceNs).length > 0;
      if (!(await this.#until(isOver, Math.min(mostMs, this.#hangingMsOf(running))))) {
        this.scene.run(undefined);
        return turn > 0;
      }
      // Waiting behind a held reply is only an effect of the hold.
      const locked = this.#hasEnded(running) ? [] : this.#lockedIn(running, sinceNs);
      for (const sent of locked) this.scene.waited.add(sent);
      role = otherThan(running);
    }
    const open = [...this.#actors.keys()].filter((one) => !this.#hasEnded(one));
    this.scene.run(open.length === 1 ? open[0] : undefined);
    return true;
  }

  /** Waits for the calls, and returns them in the order in which they began. */
  async finish(): Promise<readonly Operation[]> {
    const actors = [...this.#actors.values()];
    const limitMs = Math.max(...[...this.#actors.keys()].map((role) => this.#hangingMsOf(role)));
    if (!(await this.#until(() => actors.every(({ hasEnded }) => hasEnded), limitMs))) this.traffic.thaw();
    return await Promise.all(actors.map(({ call }) => call));
  }

  #isBehindOther(role: Role): boolean {
    return this.scene.awaitedBy(role).some((sent) => this.scene.isBehindOther(sent));
  }

  /** The statements of the running call that seem to wait for a lock of the other one. */
  #lockedIn(role: Role, sinceNs: number): readonly Sent[] {
    const { scene } = this;
    const hasLocks = scene.sentBy(otherThan(role)).some(mayHoldLock);
    const patienceNs = Math.max(LOCK_MS, this.#actorOf(role).usualMs) * NS_PER_MS;
    const waitsForLock = ({ statement, reading, sentNs }: Sent): boolean =>
      hasLocks &&
      statement.protocol !== 'redis' &&
      reading.verb !== 'commit' &&
      this.#now - Math.max(sentNs, sinceNs) > patienceNs;
    return scene.awaitedBy(role).filter(waitsForLock);
  }

  /** Returns whether the condition came to hold in time. */
  async #until(isOver: () => boolean, limitMs = Infinity): Promise<boolean> {
    const endNs = this.#now + limitMs * NS_PER_MS;
    while (!isOver()) {
      if (this.#now >= endNs) return false;
      await this.caller.sleep(POLL_MS);
    }
    return true;
  }

  #hangingMsOf(role: Role): number {
    return Math.max(HANGING.ms, HANGING.multiple * this.#actorOf(role).usualMs);
  }

  #hasEnded(role: Role): boolean {
    return this.#actorOf(role).hasEnded;
  }

  #actorOf(role: Role): Actor {
    return this.#actors.get(role) as Actor;
  }

  get #now(): number {
    return this.caller.run.clock.now();
  }
}

function mayHoldLock({ reading, reply }: Sent): boolean {
  return reply?.inTransaction === true || reading.verb === 'lock';
}
