import { formatName, selfName, type ProcessName } from './ledger.js';
import {
  groupMembers,
  listProcesses,
  signalGroup,
  signalProcess,
  wholeEnvironmentOf,
  type ProcessInfo,
} from './process-table.js';

/** The variable that marks all processes of one program. */
const PROGRAM_VARIABLE = 'FAULTLINE_PROGRAM';
/** The maximum number of scans for processes that were forked while others were being stopped. */
const MAX_SCANS = 20;

let marks = 0;

/** Returns a unique environment marker by which `Family` tracks a program. */
export function familyMark(): Readonly<Record<string, string>> {
  return { [PROGRAM_VARIABLE]: `${formatName(selfName())}/${++marks}` };
}

/**
 * All processes of a program that was started in its own session, including those that leave its process group, as
 * PostgreSQL's do. They are recognized by parent, by session, by the environment marker (which some overwrite to change
 * their title), or from an earlier scan. Without /proc, only the group's members are found.
 */
export class Family {
  readonly #first: ProcessName;
  /** `NAME=value` */
  readonly #mark: string;
  /** The start time of every member seen so far, by PID. */
  readonly #seen = new Map<number, string>();
  /** The start times of processes that lack the marker, by PID. */
  readonly #strangers = new Map<number, string>();
  #isSpread = false;

  constructor(first: ProcessName, mark: Readonly<Record<string, string>>) {
    this.#first = first;
    this.#mark = `${PROGRAM_VARIABLE}=${mark[PROGRAM_VARIABLE]}`;
    this.#seen.set(first.pid, first.startTicks);
  }

  /** The PIDs of all members seen so far. */
  get seen(): readonly number[] {
    return [...this.#seen.keys()];
  }

  /** Whether a member has ever left the process group, so that no single signal reaches them all. */
  get isSpread(): boolean {
    return this.#isSpread;
  }

  /** The live members. This scans every process on the machine, which takes a few milliseconds. */
  living(): readonly ProcessInfo[] {
    const found = process.platform === 'linux' ? this.#related() : groupMembers(this.#first.pid);
    for (const { pid, startTicks } of found) this.#seen.set(pid, startTicks);
    this.#isSpread ||= found.some(({ pgid }) => pgid !== this.#first.pid);
    return found;
  }

  /** Stops the running members. Returns true if there were none. */
  halt(): boolean {
    const living = this.living();
    const awake = living.filter(({ state }) => state !== 'stopped');
    for (const { pid } of awake) signalProcess(pid, 'SIGSTOP');
    // A vfork(2) child that was stopped too early keeps its parent from stopping, so resume it briefly.
    const held = new Set(awake.filter(({ isHeld }) => isHeld).map(({ pid }) => pid));
    for (const { pid, parent } of living) if (held.has(parent)) signalProcess(pid, 'SIGCONT');
    // Likewise, a process inside the kernel's fence may be waiting for its supervisor, which is the first one.
    if (held.size > 0 && !held.has(this.#first.pid)) signalProcess(this.#first.pid, 'SIGCONT');
    return awake.length === 0;
  }

  /** Resumes the stopped members. Returns true if there were none. */
  resume(): boolean {
    const stopped = this.living().filter(({ state }) => state === 'stopped');
    for (const { pid } of stopped) signalProcess(pid, 'SIGCONT');
    return stopped.length === 0;
  }

  /** Kills all members. Returns true if there were none. */
  kill(): boolean {
    const strays = new Set<number>();
    for (let look = 1; ; look++) {
      const living = this.living();
      const fresh = living.filter(({ pid, pgid }) => pgid !== this.#first.pid && !strays.has(pid));
      if (fresh.length === 0 || look === MAX_SCANS) {
        for (const pid of strays) signalProcess(pid, 'SIGKILL');
        signalGroup(this.#first.pid, 'SIGKILL');
        return living.length === 0;
      }
      // Stop them all first, so that none can fork or react to the death of another.
      signalGroup(this.#first.pid, 'SIGSTOP');
      for (const { pid } of fresh) {
        signalProcess(pid, 'SIGSTOP');
        strays.add(pid);
      }
    }
  }

  #related(): readonly ProcessInfo[] {
    const young = listProcesses().filter(
      ({ state, startTicks }) => state !== 'dead' && Number(startTicks) >= Number(this.#first.startTicks),
    );
    const found = new Map<number, ProcessInfo>();
    const sessions = new Set([this.#first.pid]);
    const take = (isOurs: (info: ProcessInfo) => boolean): boolean => {
      const fresh = young.filter((info) => !found.has(info.pid) && isOurs(info));
      for (const info of fresh) {
        found.set(info.pid, info);
        sessions.add(info.session);
      }
      return fresh.length > 0;
    };
    const takeKin = (): void => {
      while (take(({ parent, session }) => found.has(parent) || sessions.has(session)));
    };
    take(({ pid, startTicks }) => this.#seen.get(pid) === startTicks);
    takeKin();
    if (take((info) => this.#isMarked(info))) takeKin();
    return [...found.values()];
  }

  /** Caches negative results, because a process can only inherit the marker. */
  #isMarked({ pid, startTicks }: ProcessInfo): boolean {
    if (this.#strangers.get(pid) === startTicks) return false;
    const environment = wholeEnvironmentOf(pid);
    if (environment.includes(this.#mark)) return true;
    if (environment.length > 0) this.#strangers.set(pid, startTicks);
    return false;
  }
}
