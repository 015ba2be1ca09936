import type { ClientPlace, RunningClient } from '../../../src/control/client-place.js';
import type { Endpoint } from '../../../src/control/cluster.js';
import { FaultlineError } from '../../../src/errors.js';
import { stretched } from '../../../src/time/timeout-factor.js';
import { mistake, show } from '../mistake.js';
import type { Launch } from './launch.js';
import { ProgramProcess, type Ending } from './process.js';
import { descriptionIn, type Description } from './protocol.js';

/** A run that calls the program. */
export interface ProgramUser {
  readonly isOnTrial: boolean;
  readonly clientPlace?: ClientPlace | undefined;
  log(line: string): void;
}

/** A process that has been started, and what it has said about itself. */
interface Start {
  readonly process: ProgramProcess;
  readonly description: Promise<Description>;
}

const START_MS = 60_000;
const BUILD_MS = 600_000;
/** A program that keeps breaking down would look like a system that does not recover. */
const MAX_BREAKDOWNS = 3;
const SEE_MANUAL = 'docs/guide/other-languages.md shows how a program serves its functions.';

/** A client program. One process serves all calls. It starts on demand, and is replaced if it breaks down. */
export class Program {
  readonly #users = new Set<ProgramUser>();
  #start: Start | undefined;
  #breakdowns = 0;
  /** Set once the program cannot be trusted for the rest of the run. */
  #mistake: Error | undefined;

  constructor(readonly launch: Launch) {}

  /** Whether a run is still trying the program's functions. */
  get isOnTrial(): boolean {
    return [...this.#users].some(({ isOnTrial }) => isOnTrial);
  }

  /** Builds the program if necessary, asks for its exports, and stops it. Throws a usage error. */
  async describe(): Promise<Description> {
    await this.launch.fetch?.(stretched(BUILD_MS));
    const { process, description } = this.#begin(this.launch.startAlone(), this.launch.builds ? BUILD_MS : START_MS);
    return description.finally(() => process.stop());
  }

  /** The process stops when its last user has disposed of the result. */
  hold(user: ProgramUser): AsyncDisposable {
    this.#users.add(user);
    return {
      [Symbol.asyncDispose]: async () => {
        this.#users.delete(user);
        if (this.#users.size > 0) return;
        this.#breakdowns = 0;
        this.#mistake = undefined;
        await this.#start?.process.stop();
      },
    };
  }

  /** Resolves once a process takes calls. Throws a usage error if none can. */
  async running(): Promise<ProgramProcess> {
    if (this.#mistake !== undefined) throw this.#mistake;
    if (this.#start?.process.hasEnded !== false) this.#start = this.#begin(this.launch.start(this.#place), START_MS);
    const { process, description } = this.#start;
    await description;
    return process;
  }

  /** Where the program reaches a node that faultline reaches at this address. */
  addressOf({ host, port }: Endpoint): Endpoint {
    const place = this.launch.isInside ? this.#place : undefined;
    return place?.inside({ host, port }) ?? { host, port };
  }

  get #place(): ClientPlace | undefined {
    return [...this.#users].at(-1)?.clientPlace;
  }

  #begin(child: RunningClient, limitMs: number): Start {
    let hasAnswered = false;
    const process: ProgramProcess = new ProgramProcess(child, {
      log: (line) => this.#log(line),
      onEnd: (ending) => this.#errorAfter(ending, hasAnswered, process.lastOutput),
    });
    const description = process.greet(limitMs).then((answer) => {
      hasAnswered = true;
      return descriptionIn(answer) ?? refuseDescription(answer);
    });
    return { process, description };
  }

  #errorAfter({ kind, how }: Ending, hasAnswered: boolean, output: readonly string[]): Error {
    const message = `the program ${how}`;
    const unknownOutcome = new FaultlineError('client-died', message);
    if (kind === 'stopped') return unknownOutcome;
    this.#log(message);
    if (kind === 'nonsense') return (this.#mistake = mistake(message, SEE_MANUAL));
    if (!hasAnswered) return (this.#mistake = mistake(message, outputHint(output)));
    if (kind === 'broken') this.#breakdowns++;
    if (this.#breakdowns < MAX_BREAKDOWNS) {
      process.stderr.write(`faultline: ${this.launch.path} ${how}, and is started again. runner.log has its output.\n`);
      return unknownOutcome;
    }
    const repeated = `the program broke down ${MAX_BREAKDOWNS} times. The last time, it ${how}`;
    return (this.#mistake = mistake(repeated, outputHint(output)));
  }

  #log(line: string): void {
    for (const user of this.#users) user.log(`${this.launch.path}: ${line}`);
  }
}

function outputHint(output: readonly string[]): string {
  return output.length === 0 ? SEE_MANUAL : ['Its last output was:', ...output].join('\n    ');
}

function refuseDescription(answer: unknown): never {
  throw mistake(`the program answered hello with ${show(answer)}`, SEE_MANUAL);
}
