import type { FileSystem, Machine, ProgramEnd, Random, SimulatedAnswer, SimulatedRequest } from '../../src/internal.js';
import type { SimClock, Due } from './clock.js';
import type { DiskHost } from './disk/index.js';

/** A node's own clocks. */
export interface NodeClock {
  monotonicMs(): number;
  wallMs(): number;
  /** Seconds that the monotonic clock shows for every true second. */
  readonly rate: number;
}

export interface SimProcessOptions {
  readonly node: string;
  /** The number of this incarnation, starting at 1. */
  readonly life: number;
  readonly clock: SimClock;
  readonly nodeClock: NodeClock;
  readonly random: Random;
  readonly files: (host: DiskHost) => FileSystem;
  /** Whether the program calls `stir` after settling a promise. If not, microtasks are drained after every event. */
  readonly stirs: boolean;
  readonly send: (to: string, message: unknown) => void;
  readonly write: (text: string) => void;
  readonly onRole: (role: string) => void;
  readonly onEnd: (end: ProgramEnd) => void;
}

/** The length of an event loop turn. Events that arrive during one are handled together. */
const TURN_MS = 0.05;
/** The number of log lines kept for the exit report. */
const TAIL_LINES = 20;

/** One incarnation of a program, and the machine that it sees. Events are queued while it is paused. */
export class SimProcess implements Machine {
  readonly node: string;
  readonly life: number;
  readonly files: FileSystem;
  readonly #options: SimProcessOptions;
  readonly #random: Random;
  readonly #tail: string[] = [];
  #waiting: (() => void)[] = [];
  readonly #over = new Set<() => void>();
  #receive: ((from: string, message: unknown) => void) | undefined;
  #serve: ((request: SimulatedRequest, answer: (answer: SimulatedAnswer) => void) => void) | undefined;
  #terminate: (() => void) | undefined;
  #paused = false;
  #role = '';
  #end: ProgramEnd | undefined;

  constructor(options: SimProcessOptions) {
    this.#options = options;
    this.#random = options.random;
    this.node = options.node;
    this.life = options.life;
    this.files = options.files(new HostOfDisk(options.clock, this));
  }

  get paused(): boolean {
    return this.#paused;
  }

  /** How the program exited, or undefined while it is alive. */
  get end(): ProgramEnd | undefined {
    return this.#end;
  }

  /** Whether the program accepts client requests. */
  get serves(): boolean {
    return this.#serve !== undefined;
  }

  get terminates(): boolean {
    return this.#terminate !== undefined;
  }

  monotonicMs(): number {
    return this.#options.nodeClock.monotonicMs();
  }

  wallMs(): number {
    return this.#options.nodeClock.wallMs();
  }

  after(ms: number, run: () => void): () => void {
    // A timer that expires during a pause can still be canceled by an earlier queued event.
    let pending = true;
    const due = this.#options.clock.in(
      ms / this.#options.nodeClock.rate,
      () =>
        this.deliver(() => {
          if (pending) run();
        }),
      'plain',
    );
    return () => {
      pending = false;
      due.run = undefined;
    };
  }

  every(ms: number, run: () => void): () => void {
    const { clock, nodeClock } = this.#options;
    let due: Due | undefined;
    let missed = false;
    let pending = true;
    const tick = (): void => {
      if (this.#end !== undefined) return;
      due = clock.in(ms / nodeClock.rate, tick, 'plain');
      // Ticks missed during a pause collapse into one, as in Node.
      if (this.#paused && missed) return;
      missed = this.#paused;
      this.deliver(() => {
        missed = false;
        if (pending) run();
      });
    };
    due = clock.in((ms / nodeClock.rate) * this.#random.float(), tick, 'plain');
    return () => {
      pending = false;
      if (due !== undefined) due.run = undefined;
    };
  }

  soon(run: () => void): void {
    this.#options.clock.in(TURN_MS, () => this.deliver(run), 'plain');
  }

  stir(): void {
    this.#options.clock.stir();
  }

  random(bound: number): number {
    return this.#random.int(bound);
  }

  write(text: string): void {
    if (this.#end !== undefined) return;
    this.#options.write(text);
    this.#tail.push(...text.trimEnd().split('\n'));
    if (this.#tail.length > TAIL_LINES) this.#tail.splice(0, this.#tail.length - TAIL_LINES);
  }

  role(name: string): void {
    if (name === this.#role || this.#end !== undefined) return;
    this.#role = name;
    this.#options.onRole(name);
  }

  exit(code: number): void {
    this.finish({ code, signal: null, tail: this.#tail.join('\n') });
  }

  onTerminate(run: () => void): void {
    this.#terminate = run;
  }

  send(to: string, message: unknown): void {
    if (this.#end === undefined) this.#options.send(to, message);
  }

  receive(run: (from: string, message: unknown) => void): void {
    this.#receive = run;
  }

  serve(run: (request: SimulatedRequest, answer: (answer: SimulatedAnswer) => void) => void): void {
    this.#serve = run;
  }

  /** Delivers a message from another node. */
  arrive(from: string, message: unknown): void {
    if (this.#paused || !this.#options.stirs) this.deliver(() => this.#receive?.(from, message));
    else if (this.#end === undefined) this.#receive?.(from, message);
  }

  /** Delivers a client's request. */
  request(request: SimulatedRequest, answer: (answer: SimulatedAnswer) => void): void {
    this.deliver(() => this.#serve?.(request, answer));
  }

  /** Runs an event handler now, or on resume if the program is paused. Does nothing after it has exited. */
  deliver(run: () => void): void {
    if (this.#end !== undefined) return;
    if (this.#paused) {
      this.#waiting.push(run);
      return;
    }
    run();
    if (!this.#options.stirs) this.stir();
  }

  pause(): void {
    this.#paused = true;
  }

  /** Calls back once when the program exits. Returns a function that cancels the callback. */
  onceOver(run: () => void): () => void {
    this.#over.add(run);
    return () => void this.#over.delete(run);
  }

  /** Resumes the program and delivers the queued events in order. */
  resume(): void {
    if (!this.#paused) return;
    this.#paused = false;
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const run of waiting) this.deliver(run);
  }

  /** Asks the program to shut down gracefully. */
  terminate(): void {
    this.deliver(() => this.#terminate?.());
  }

  /** Ends this incarnation. Idempotent. */
  finish(end: Omit<ProgramEnd, 'tail'> & { readonly tail?: string }): void {
    if (this.#end !== undefined) return;
    this.#end = { tail: this.#tail.join('\n'), ...end };
    this.#waiting = [];
    this.#options.onEnd(this.#end);
    for (const run of this.#over) run();
    this.#over.clear();
  }
}

/** A class, because every object literal with a getter has a shape of its own, which slows down all that use it. */
class HostOfDisk implements DiskHost {
  constructor(
    private readonly clock: SimClock,
    private readonly program: SimProcess,
  ) {}

  get nowMs(): number {
    return this.clock.nowMs;
  }

  after(ms: number, run: () => void, plain?: 'plain'): void {
    this.clock.in(ms, run, plain);
  }

  deliver(run: () => void): void {
    this.program.deliver(run);
  }
}
