/**
 * The helper that pauses and kills the program of one container, and sets its clock. Its argument is the container's
 * ID. Standard input is its lease: when that closes or stays silent, it exits, and its warden runs it with `--reset`.
 */
import { closeSync, openSync } from 'node:fs';
import { FaultlineError, messageOf, realClock } from '../../../src/internal.js';
import { Turns } from '../../shared/async.js';
import { seenClocks } from '../../shared/clocks/seen-clocks.js';
import { ProcessClocks } from '../../shared/clocks/vdso/process-clocks.js';
import { dispatcher, serveStandardInput, type Failure, type Handlers } from '../../shared/helpers/requests.js';
import { familyOf, statusField } from './family.js';
import { Hold } from './hold.js';
import { buildHash } from './image.js';
import { PROCESS_REQUESTS, SILENCE_MS } from './requests.js';

/** How often a program with a wrong clock is searched for new processes that see the true time. */
const CLOCK_CHECK_MS = 250;
/** A thread may stop in the very code that must be replaced. It then gets another moment to run. */
const CLOCK_ATTEMPTS = 20;

class Program {
  readonly #clocks = new ProcessClocks();
  readonly #turns = new Turns();
  #hold: Hold | undefined;
  #offsetMs = 0;

  constructor(private readonly containerId: string) {}

  readonly handlers: Handlers<typeof PROCESS_REQUESTS> = {
    look: () => this.#look(),
    pause: () => this.#turns.take(async () => void (await this.#pause())),
    resume: () => this.#turns.take(() => this.#resume()),
    kill: () => this.#turns.take(async () => (await this.#pause()).kill()),
    setClock: ({ offsetMs }) => this.#turns.take(() => this.#setClock(offsetMs)),
    readClock: () => {
      this.#clocks.look(familyOf(this.containerId));
      return realClock().wallMs() + (this.#clocks.offsetMs() ?? 0);
    },
    seenClocks: () => seenClocks(familyOf(this.containerId)),
  };

  /** A process loses its offset when it executes another program. */
  async renewClock(): Promise<void> {
    await this.#turns.take(async () => (this.#offsetMs === 0 ? undefined : this.#setClock(this.#offsetMs)));
  }

  resetClock(): void {
    // A process that is forked during the first pass may inherit the offset.
    for (let pass = 0; pass < 2; pass++) {
      this.#clocks.look(familyOf(this.containerId));
      this.#clocks.set(0);
    }
  }

  #look() {
    const pids = familyOf(this.containerId);
    const [first] = pids;
    if (first === undefined) throw new Error('the helper does not see the processes of the container');
    const obstacle = pids.map(whyUntraceable).find(Boolean);
    return { user: statusField(first, 'Uid'), group: statusField(first, 'Gid'), obstacle };
  }

  async #pause(): Promise<Hold> {
    return (this.#hold ??= await Hold.of(this.containerId));
  }

  async #resume(): Promise<void> {
    await this.#hold?.[Symbol.asyncDispose]();
    this.#hold = undefined;
  }

  async #setClock(offsetMs: number): Promise<void> {
    this.#offsetMs = offsetMs;
    if (offsetMs === 0) return this.resetClock();
    for (let attempt = 0; attempt < CLOCK_ATTEMPTS; attempt++) {
      this.#clocks.look(familyOf(this.containerId));
      this.#clocks.set(offsetMs);
      if (this.#clocks.missing().size === 0) return;
      await this.#replaceClocks(offsetMs);
    }
    throw new FaultlineError('no-clock', 'its program could not be stopped to replace its clock');
  }

  async #replaceClocks(offsetMs: number): Promise<void> {
    await using _briefly = this.#hold === undefined ? await Hold.of(this.containerId) : undefined;
    for (const clock of this.#clocks.missing().values()) clock.replace(offsetMs);
  }
}

/** The kernel guards a process's memory with the same rules as tracing it. */
function whyUntraceable(pid: number): string | undefined {
  try {
    closeSync(openSync(`/proc/${pid}/mem`, 'r+'));
    return undefined;
  } catch (error) {
    const isGone = ['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '');
    return isGone ? undefined : `process ${pid} of the user ${statusField(pid, 'Uid')} may not be traced`;
  }
}

function describeFailure(error: unknown): Failure {
  return { code: error instanceof FaultlineError ? error.code : 'process', message: messageOf(error), ours: true };
}

function serve(program: Program): void {
  const exit = (): never => process.exit(0);
  const silence = setTimeout(exit, SILENCE_MS);
  setInterval(() => void program.renewClock().catch(() => undefined), CLOCK_CHECK_MS);
  serveStandardInput(dispatcher(PROCESS_REQUESTS, program.handlers), describeFailure)
    .on('line', () => silence.refresh())
    .on('close', exit);
}

/** Fails unless the image has the same programs as the controller. */
function checkBuild(expected: string): void {
  if (buildHash() === expected) return;
  process.stderr.write('it was built from another version of faultline\n');
  process.exitCode = 1;
}

const [, , first = '', second = ''] = process.argv;
if (first === '--check-build') checkBuild(second);
else if (first === '--reset') new Program(second).resetClock();
else serve(new Program(first));
