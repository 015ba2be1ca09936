import { formatName, selfName, type ProcessName } from './ledger.js';
import {
  groupMembers,
  listProcesses,
  signalGroup,
  signalProcess,
  wholeEnvironmentOf,
  type ProcessInfo,
} from './process-table.js';

/** Variable that every process of a program inherits, and no other has. */
const PROGRAM_VARIABLE = 'FAULTLINE_PROGRAM';
/** So often those are stopped who were born while others were. */
const MOST_LOOKS = 20;

let marks = 0;

/** What a program must find in its environment for `Family` to follow it; another each time. */
export function familyMark(): Readonly<Record<string, string>> {
  return { [PROGRAM_VARIABLE]: `${formatName(selfName())}/${++marks}` };
}

/**
 * All processes of a program that was started in a session of its own: also those that have left its process group, as
 * PostgreSQL's do. They are known by their parents, by their sessions, by the mark in their environment (which some
 * overwrite, to be listed by another name), and by having been seen before. Where there is no /proc it has the members
 * of the group, and no others.
 */
export class Family {
  readonly #first: ProcessName;
  /** `NAME=value` */
  readonly #mark: string;
  /** Start of each that was ever seen, by its id. */
  readonly #seen = new Map<number, string>();
  /** The same of others, whose environment has no mark. */
  readonly #strangers = new Map<number, string>();
  #isSpread = false;

  constructor(first: ProcessName, mark: Readonly<Record<string, string>>) {
    this.#first = first;
    this.#mark = `${PROGRAM_VARIABLE}=${mark[PROGRAM_VARIABLE]}`;
    this.#seen.set(first.pid, first.startTicks);
  }

  /** The ids of all that were ever seen. */
  get seen(): readonly number[] {
    return [...this.#seen.keys()];
  }

  /** Whether any was ever seen that had left the process group: no signal reaches all of them at once. */
  get isSpread(): boolean {
    return this.#isSpread;
  }

  /** Those that live. This looks at every process of the machine, which takes some milliseconds. */
  living(): readonly ProcessInfo[] {
    const found = process.platform === 'linux' ? this.#related() : groupMembers(this.#first.pid);
    for (const { pid, startTicks } of found) this.#seen.set(pid, startTicks);
    this.#isSpread ||= found.some(({ pgid }) => pgid !== this.#first.pid);
    return found;
  }

  /** Stops those that are not stopped; says whether there was none. */
  halt(): boolean {
    const living = this.living();
    const awake = living.filter(({ state }) => state !== 'stopped');
    for (const { pid } of awake) signalProcess(pid, 'SIGSTOP');
    // A child of vfork(2) that was stopped too early holds its parent, which cannot stop: it has to go on for a moment.
    const held = new Set(awake.filter(({ isHeld }) => isHeld).map(({ pid }) => pid));
    for (const { pid, parent } of living) if (held.has(parent)) signalProcess(pid, 'SIGCONT');
    return awake.length === 0;
  }

  /** Lets those go on that are stopped; says whether there was none. */
  resume(): boolean {
    const stopped = this.living().filter(({ state }) => state === 'stopped');
    for (const { pid } of stopped) signalProcess(pid, 'SIGCONT');
    return stopped.length === 0;
  }

  /** Kills all; says whether there was none to be killed. */
  kill(): boolean {
    const strays = new Set<number>();
    for (let look = 1; ; look++) {
      const living = this.living();
      const fresh = living.filter(({ pid, pgid }) => pgid !== this.#first.pid && !strays.has(pid));
      if (fresh.length === 0 || look === MOST_LOOKS) {
        for (const pid of strays) signalProcess(pid, 'SIGKILL');
        signalGroup(this.#first.pid, 'SIGKILL');
        return living.length === 0;
      }
      // Until each has had its own, none may bear another or act on the death of one.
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

  /** Asks no process twice that has answered: nobody gets the mark who was not born with it. */
  #isMarked({ pid, startTicks }: ProcessInfo): boolean {
    if (this.#strangers.get(pid) === startTicks) return false;
    const environment = wholeEnvironmentOf(pid);
    if (environment.includes(this.#mark)) return true;
    if (environment.length > 0) this.#strangers.set(pid, startTicks);
    return false;
  }
}
