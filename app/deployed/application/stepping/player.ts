/** Plays the rounds of stepping: those that watch a call, and those that interrupt one. */
import { clientNodes } from '../../../../src/control/cluster.js';
import type { Hold } from '../../../../src/history/holds.js';
import type { Operation } from '../../../../src/history/op.js';
import { NS_PER_MS } from '../../../../src/time/clock.js';
import { defined } from '../../../shared/defined.js';
import type { Trace } from '../../../store/stepping.js';
import type { Test } from '../file.js';
import type { Caller } from '../play/caller.js';
import { A_READ, heldKeyOf, isAnswered, serialKeyOf, wasSkipped, type PlannedCall } from '../round.js';
import { nameOf, type Sequence } from '../serial/orders.js';
import { AFTERMATH_NS, HELD, isDisturbance, type HeldNote } from './notes.js';
import { Ownership } from './ownership.js';
import { stepsOf, type Profile } from './points.js';
import { revive } from './revive.js';
import { Scene, type Sent } from './scene.js';
import { traceOf } from './trace.js';
import type { Traffic } from './traffic.js';
import { Turns } from './turns.js';

/** Neighboring clients talk to different replicas, which exposes a lock that lives in one process. */
const CLIENT = { first: 0, second: 1 };
const AFTER_LEASE_MS = 50;
/** After a cut, the round is read until it is answered. */
const REREADS = { most: 20, pauseMs: 100 };

/** A round that was to be interrupted. */
export interface Played {
  readonly round: readonly Operation[];
  readonly note: HeldNote;
}

/** The calls of a scene, and what its trace says beside their statements. It has no facts if the point was missed. */
interface Performance {
  readonly calls: readonly Operation[];
  readonly facts?: Pick<Trace, 'leaseMs' | 'isSecondLate'>;
}

export class Player {
  /** The rounds that were to be interrupted, and those after which a service had to be restarted. */
  interruptions = 0;
  crashes = 0;
  disturbedUntilNs = 0;
  readonly #profiles = new Map<string, Profile>();
  readonly #played = new Set<string>();
  readonly #ownership = new Ownership();

  /** `newSerial` numbers the rounds. */
  constructor(
    readonly caller: Caller,
    readonly traffic: Traffic,
    private readonly newSerial: () => number,
  ) {}

  /** Plays a serial round, unless it has been played. The jobs of its prefix get the same time as before a hold. */
  async serial(test: Test, prefix: Sequence, rest: Sequence = []): Promise<readonly Operation[] | undefined> {
    const name = test.name + nameOf([...prefix, ...rest]);
    if (this.#played.has(name)) return undefined;
    this.#played.add(name);
    const key = serialKeyOf(test, `h${this.newSerial()}`);
    const round = await this.#begin(test, key, prefix, rest.length);
    if (round === undefined) return undefined;
    if (rest.length > 0) await this.traffic.awaitQuiet();
    for (const call of rest) round.push(await this.caller.call(CLIENT.first, key, call));
    return [...round, ...(await this.#read(test, key))];
  }

  /** Makes a call alone in two rounds. */
  async profile(test: Test, prefix: Sequence, call: PlannedCall): Promise<Profile> {
    const name = test.name + nameOf([...prefix, call]);
    const known = this.#profiles.get(name);
    if (known !== undefined) return known;
    const earlier = await this.#watch(test, prefix, call);
    const later = await this.#watch(test, prefix, call);
    const profile = { steps: stepsOf(earlier.sent, later.sent), usualMs: Math.max(earlier.ms, later.ms) };
    this.#ownership.learnProfile(profile);
    this.#profiles.set(name, profile);
    this.#played.add(name);
    return profile;
  }

  /** Returns undefined if the setup fails, or if the statement is known to be that of a job. */
  async interrupt(test: Test, hold: Hold, leaseMs?: number): Promise<Played | undefined> {
    const { caller, traffic } = this;
    const { prefix, first, kind } = hold;
    if (this.#ownership.isOfJob(hold)) return undefined;
    const profile = await this.profile(test, prefix, first);
    const key = heldKeyOf(test, this.newSerial());
    const before = await this.#begin(test, key, prefix, 2);
    if (before === undefined) return undefined;
    const scene = new Scene(hold, { first: this.#nodeOf(CLIENT.first), second: this.#nodeOf(CLIENT.second) });
    const fromNs = caller.run.clock.now();
    const { calls, facts } = await this.#staged(scene, (turns) => {
      const call = { ...first, ...defined({ pauseMs: leaseMs }) };
      turns.enter('first', () => caller.call(CLIENT.first, key, call), profile.usualMs);
      return this.#perform({ test, key, hold, scene, turns, leaseMs });
    });
    const { reads, crashed } = await this.#readAfter(test, key, kind === 'cut' || !calls.every(hasEndedWell));
    const round = [...before, ...calls, ...reads];
    const shapes = { ownShapes: this.#ownership.shapes, idleShapes: traffic.idleShapes };
    const trace = facts && { ...traceOf({ hold, scene, profile, round, ...shapes }), ...facts };
    const toNs = caller.run.clock.now();
    const note = { key, test: test.name, kind, fromNs, toNs, ...defined({ trace, crashed }) };
    caller.director.note(HELD, note);
    this.interruptions++;
    if (crashed !== undefined) this.crashes++;
    if (isDisturbance(note)) this.disturbedUntilNs = toNs + AFTERMATH_NS;
    return { round, note };
  }

  async #perform(stage: Stage): Promise<Performance> {
    const { test, key, hold, scene, turns, leaseMs } = stage;
    const { prefix, second } = hold;
    if (!(await this.#stops(stage))) {
      scene.run(undefined);
      return { calls: await turns.finish() };
    }
    if (second === undefined) {
      scene.run('first', 'cut');
      return { calls: await turns.finish(), facts: {} };
    }
    if (leaseMs !== undefined) await this.#outlast(scene, leaseMs);
    const { usualMs = 0 } = this.#profiles.get(test.name + nameOf([...prefix, second])) ?? {};
    turns.enter('second', () => this.caller.call(CLIENT.second, key, second), usualMs);
    const isSecondLate = !(await turns.alternate());
    return { calls: await turns.finish(), facts: { ...defined({ leaseMs }), ...(isSecondLate && { isSecondLate }) } };
  }

  /** Whether the first call has been stopped at its point. A statement of that shape may also be that of a job. */
  async #stops({ hold, turns }: Stage): Promise<boolean> {
    const { isBusy, idleShapes } = this.traffic;
    const isReached = await turns.reach();
    if (isReached && hold.kind === 'hold' && !isBusy && this.#ownership.isProven(hold)) return true;
    const isDelayed = isReached && (await turns.isDelayed());
    // Amid a backlog, a job may have come first by chance. A call that has not sent it may have taken another path.
    const isTelling = isDelayed || (!isBusy && (isReached || idleShapes.has(hold.shape)));
    if (isTelling) this.#ownership.learnDelay(hold, isDelayed);
    return isDelayed;
  }

  async #outlast(scene: Scene, leaseMs: number): Promise<void> {
    const lock = scene.sentBy('first').findLast(({ reading }) => reading.leaseMs !== undefined);
    const nowNs = this.caller.run.clock.now();
    this.traffic.thaw();
    await this.caller.sleep(leaseMs + AFTER_LEASE_MS - (nowNs - (lock?.sentNs ?? nowNs)) / NS_PER_MS);
  }

  async #watch(test: Test, prefix: Sequence, call: PlannedCall): Promise<{ sent: readonly Sent[]; ms: number }> {
    const key = serialKeyOf(test, `h${this.newSerial()}`);
    if ((await this.#begin(test, key, prefix, 1)) === undefined) return { sent: [], ms: 0 };
    const scene = new Scene();
    const calls = await this.#staged(scene, async (turns) => {
      turns.enter('first', () => this.caller.call(CLIENT.first, key, call), 0);
      await turns.reach();
      return await turns.finish();
    });
    const { invoke, completion = invoke } = calls[0] as Operation;
    // This shows which statements its jobs send.
    await this.traffic.awaitQuiet();
    await this.#read(test, key);
    const sent = scene.sentBy('first').filter(({ sentNs }) => sentNs < completion.time);
    return { sent, ms: (completion.time - invoke.time) / NS_PER_MS };
  }

  async #staged<T>(scene: Scene, work: (turns: Turns) => Promise<T>): Promise<T> {
    await this.traffic.begin(scene);
    try {
      return await work(new Turns(scene, this.traffic, this.caller));
    } finally {
      scene.run(undefined);
      this.traffic.end();
    }
  }

  async #begin(test: Test, key: string, prefix: Sequence, furtherCalls: number) {
    await this.caller.awaitTurn(prefix.length + furtherCalls + 2);
    return await this.caller.begin(CLIENT.first, test, key, prefix);
  }

  async #read({ read }: Test, key: string): Promise<readonly Operation[]> {
    return read === undefined ? [] : [await this.caller.call(CLIENT.first, key, A_READ)];
  }

  async #readAfter(test: Test, key: string, mayHaveCrashed: boolean) {
    const dead = new Set(mayHaveCrashed ? await revive(this.caller) : []);
    const reads = [...(await this.#read(test, key))];
    while (reads.length > 0 && reads.length < REREADS.most && !reads.some(isAnswered)) {
      await this.caller.sleep(REREADS.pauseMs);
      for (const name of await revive(this.caller)) dead.add(name);
      reads.push(...(await this.#read(test, key)));
    }
    return { reads, crashed: dead.size === 0 ? undefined : [...dead] };
  }

  #nodeOf(client: number): string {
    const nodes = clientNodes(this.caller.run.cluster);
    return nodes[client % nodes.length]?.name ?? '';
  }
}

/** A round whose first call has been made. */
interface Stage {
  readonly test: Test;
  readonly key: string;
  readonly hold: Hold;
  readonly scene: Scene;
  readonly turns: Turns;
  readonly leaseMs: number | undefined;
}

function hasEndedWell(call: Operation): boolean {
  return isAnswered(call) || wasSkipped(call);
}
