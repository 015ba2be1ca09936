/**
 * Notices the deaths that a wrapper hides, such as a shell loop or a supervisor. The program in process-watcher/
 * reports every end of a descendant, and this module picks those that are abnormal in any system. Where that program
 * cannot run, lists of the processes show the ends, but without their statuses.
 */
import { statSync } from 'node:fs';
import { constants } from 'node:os';
import { basename } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { lastOutput, NS_PER_MS, type ChildDeath, type ChildWatchRequest, type Clock } from '../../../src/internal.js';
import { endsWithin } from '../async.js';
import { tryOr } from '../fallback.js';
import { readLogEnd } from './log-end.js';
import type { ListedProcess } from './process-list.js';
import { ProcessPoll, type ProcessSource } from './process-poll.js';

/** No supervisor sends these, and no program raises them on purpose. */
const BAD_ACCESSES: readonly string[] = ['SIGSEGV', 'SIGBUS', 'SIGILL', 'SIGFPE'];
/** A process that ends sooner may have been a probe for a feature of the processor. */
const PROBE_MS = 1000;
/** How long the last output of a process may take to reach the log. */
const LOG_MS = 100;
/** A wrapper that exits within this time hides nothing. */
const WRAPPER_MS = 1000;
const START_MS = 5000;
const POLL_MS = 1000;
/** Without a status, a program that ends sooner is taken for a job that has succeeded, such as a health check. */
const JOB_MS = 10_000;
const SIGNAL_BITS = 0x7f;
const SCRIPT = /^[^-].*\.[a-z]{2,3}$/;

/** One start of a node's program. */
export interface Incarnation {
  readonly logPath: string;
  /** Whether its processes may end now, because of a fault. */
  mayEnd(): boolean;
  /** Whether the program itself has exited unexpectedly, which is reported anyway. */
  hasCrashed(): Promise<boolean>;
  /** Whether the program is to blame if the kernel has just killed one of its processes for lack of memory. */
  readonly answersForMemory?: () => boolean;
}

type Descendant = Omit<ListedProcess, 'start'>;

interface End extends Descendant, Pick<ChildDeath, 'code' | 'signal'> {
  readonly watchedMs: number;
  readonly isOutOfMemory: boolean;
  /** Set if it was only missing from a list, so that it may have ended a while ago. */
  readonly hasVanished?: true;
}

interface Polling {
  readonly begun: Promise<unknown>;
  readonly done: Promise<void>;
}

const VANISHED = { code: null, signal: null, isOutOfMemory: false, hasVanished: true } as const;

/** Watches all incarnations of a node's program. The first shows which processes make up the ready node. */
export class ChildWatch {
  readonly #request: ChildWatchRequest;
  readonly #clock: Clock;
  /** The ports of the ready node, and the command lines of its programs with and without one. */
  readonly #ports = new Set<number>();
  readonly #servers = new Set<string>();
  readonly #others = new Set<string>();
  /** The parents of processes that have just died. They may only pass the status on. */
  readonly #bereaved = new Set<number>();
  #first: Incarnation | undefined;
  /** Where the output since the last death begins in the log. */
  #logStart = 0;

  constructor(request: ChildWatchRequest, clock: Clock) {
    this.#request = request;
    this.#clock = clock;
  }

  /** Reads the output of a watcher. Resolves to true once that is watching, or to false if it has failed. */
  async follow(output: Readable, incarnation: Incarnation): Promise<boolean> {
    const isFirst = (this.#first ??= incarnation) === incarnation;
    this.#logStart = sizeOf(incarnation.logPath);
    const begun = Promise.withResolvers<boolean>();
    const hear = (line: string): void => {
      const [event, ...fields] = line.split(' ');
      if (event === 'running' && isFirst) this.#learn(descendantIn(fields));
      if (event === 'watching') begun.resolve(true);
      if (event === 'ended') this.#judge(endIn(fields), incarnation);
    };
    createInterface({ input: output })
      .on('line', hear)
      .on('close', () => begun.resolve(false));
    // A watcher that is slow to start has not failed.
    return (await endsWithin(begun.promise, START_MS, this.#clock)) ? begun.promise : true;
  }

  /**
   * Lists the processes until `isOver`. `begun` resolves after the first list. `done` also resolves at once if the
   * ready node has no process whose end could count.
   */
  poll(list: ProcessSource, incarnation: Incarnation, isOver: () => boolean): Polling {
    const isFirst = (this.#first ??= incarnation) === incarnation;
    const poll = new ProcessPoll();
    const look = async (): Promise<void> => {
      const processes = await list();
      const nowMs = this.#clock.now() / NS_PER_MS;
      for (const gone of poll.update(processes, nowMs))
        this.#judge({ ...gone, ...VANISHED, watchedMs: nowMs - gone.foundMs }, incarnation);
    };
    const learn = async (): Promise<void> => {
      await look();
      for (const process of poll.running) this.#learn(process);
    };
    const learning = isFirst ? learn() : Promise.resolve();
    const repeat = async (): Promise<void> => {
      while (this.#ports.size + this.#others.size > 0 && !isOver()) {
        await look();
        await this.#clock.sleep(POLL_MS);
      }
    };
    return { begun: endsWithin(learning, START_MS, this.#clock), done: learning.then(repeat) };
  }

  #learn({ isFork, ports, command }: Descendant): void {
    for (const port of ports) this.#ports.add(port);
    if (!isFork) (ports.length > 0 ? this.#servers : this.#others).add(command);
  }

  #judge(end: End, incarnation: Incarnation): void {
    if (incarnation.mayEnd()) return;
    // A program that can finish its work is a job, and may fail if it is repeated after a restart.
    if (end.code === 0 && !end.isFork) this.#others.delete(end.command);
    const passesOn = this.#bereaved.has(end.pid);
    if (!passesOn && !this.#isAbnormal(end)) return;
    this.#bereaved.add(end.parent);
    this.#clock.after(WRAPPER_MS, () => this.#bereaved.delete(end.parent));
    // The node may be gone before the report is complete.
    if (!passesOn) this.#report(end, incarnation).catch(() => undefined);
  }

  #isAbnormal({ code, signal, isFork, ports, command, watchedMs }: End): boolean {
    if (code === 0) return false;
    const listens = ports.some((port) => this.#ports.has(port));
    if (listens || (BAD_ACCESSES.includes(signal ?? '') && watchedMs >= PROBE_MS)) return true;
    if (isFork) return false;
    if (this.#servers.has(command)) return true;
    // A script waits with sleep, which is meant to end however long it runs.
    const mayBeJob = code === null && signal === null && (watchedMs < JOB_MS || nameOf(command) === 'sleep');
    return this.#others.has(command) && watchedMs >= this.#request.setupMs && !mayBeJob;
  }

  async #report(end: End, incarnation: Incarnation): Promise<void> {
    const { code, signal, ports, command, isOutOfMemory, hasVanished } = end;
    // The last lines may then be those of another process, or of an orderly end. The search of the log judges them.
    const isVague = hasVanished === true || (code === null && signal === null && ports.length === 0);
    const exceededMemory = isOutOfMemory && incarnation.answersForMemory?.() === true;
    await this.#clock.sleep(LOG_MS);
    const tail = isVague ? '' : lastOutput(readLogEnd(incarnation.logPath, this.#logStart));
    this.#logStart = sizeOf(incarnation.logPath);
    await this.#clock.sleep(WRAPPER_MS);
    if (await incarnation.hasCrashed()) return;
    this.#request.onDeath({ code, signal, tail, name: nameOf(command), ...(exceededMemory && { exceededMemory }) });
  }
}

function descendantIn([pid, parent, kind, ports = '', command = '']: readonly string[]): Descendant {
  return {
    pid: Number(pid),
    parent: Number(parent),
    isFork: kind === 'fork',
    ports: ports === '' ? [] : ports.split(',').map(Number),
    command: Buffer.from(command, 'hex').toString(),
  };
}

function endIn(fields: readonly string[]): End {
  const [status, watchedMs] = fields.slice(-2);
  const isOutOfMemory = status === 'memory';
  const end = statusIn(isOutOfMemory ? constants.signals.SIGKILL : Number(status));
  return { ...descendantIn(fields), ...end, watchedMs: Number(watchedMs), isOutOfMemory };
}

/** Decodes a status of wait(2). */
function statusIn(status: number): Pick<End, 'code' | 'signal'> {
  if (Number.isNaN(status)) return { code: null, signal: null };
  const number = status & SIGNAL_BITS;
  if (number === 0) return { code: status >> 8, signal: null };
  const [signal = `signal ${number}`] = Object.entries(constants.signals).find(([, each]) => each === number) ?? [];
  return { code: null, signal };
}

/** The program and its script, such as `node worker.js`. Other arguments may be secret. */
function nameOf(command: string): string {
  const [program = '', script = ''] = command.split(/[\0 ]/).map((word) => basename(word));
  return SCRIPT.test(script) ? `${program} ${script}` : program;
}

function sizeOf(path: string): number {
  return tryOr(() => statSync(path).size, 0);
}
