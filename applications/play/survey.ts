/** What the trial has shown about an application with a single client, and the time limits that follow from it. */
import type { LimitsNote } from '../../src/history/notes.js';
import type { Run } from '../../src/plugin/system.js';
import { READ, SETUP, type Test } from '../file.js';

/** A development server may compile a route when it is first requested. No default timeout grows beyond this. */
export const LONGEST_REQUEST_MS = 30_000;
/** A request may have to wait for one of each other client, and take this much longer still. */
const QUEUE_MARGIN = 1.5;
/** The last rounds may take this many times as long as their calls did in the trial. */
const RECOVERY_MARGIN = 3;

/** A call that was answered. */
export interface Sample {
  readonly callMs: number;
  /** The length of its slowest request. */
  readonly requestMs: number;
  readonly requests: number;
}

export class Survey {
  /** By test and function, in the order in which they were first answered. */
  readonly #samples = new Map<Test, Map<string, Sample[]>>();

  note(test: Test, f: string, sample: Sample): void {
    const ofTest = this.#samples.get(test) ?? new Map<string, Sample[]>();
    this.#samples.set(test, ofTest);
    ofTest.set(f, [...(ofTest.get(f) ?? []), sample]);
  }

  /** An action that is answered even if it is the first of its round. Undefined if all were skipped. */
  openerOf(test: Test): string | undefined {
    const answered = [...(this.#samples.get(test)?.keys() ?? [])];
    return answered.find((f) => f !== SETUP && f !== READ);
  }

  /** How long a function takes while nothing else goes on. It is 0 for one that was never answered. */
  usualMs(test: Test, f: string | undefined): number {
    return usual(this.#samples.get(test)?.get(f ?? '') ?? [], 'callMs');
  }

  /** How long a round of these calls takes, with its setup and its last read. */
  roundMs(test: Test, calls: readonly (string | undefined)[]): number {
    return [SETUP, ...calls, READ].reduce((sum, f) => sum + this.usualMs(test, f), 0);
  }

  /** How long the slowest request of these functions usually takes. */
  slowestRequestMs(isMeant: (f: string) => boolean = () => true): number {
    const lengths = this.#functions.map(([f, samples]) => (isMeant(f) ? usual(samples, 'requestMs') : 0));
    return Math.max(0, ...lengths);
  }

  limitsFor(run: Pick<Run, 'callTimeoutMs' | 'adaptsTimeout' | 'concurrency'>, replicas: number): LimitsNote {
    const { callTimeoutMs = LONGEST_REQUEST_MS, adaptsTimeout, concurrency } = run;
    const queueMs = Math.min(LONGEST_REQUEST_MS, wholeSeconds(QUEUE_MARGIN * concurrency * this.slowestRequestMs()));
    const requestMs = adaptsTimeout === true ? Math.max(callTimeoutMs, queueMs) : callTimeoutMs;
    const counts = this.#functions.flatMap(([, samples]) => samples.map(({ requests }) => requests));
    const lastRoundsMs = [...this.#samples.keys()].reduce((sum, test) => sum + this.#lastRoundMs(test), 0);
    return {
      requestMs,
      // An action that polls must not go on for ever.
      callMs: requestMs * (Math.max(0, ...counts) + 1),
      recoveryMs: wholeSeconds(RECOVERY_MARGIN * replicas * lastRoundsMs),
    };
  }

  get #functions(): readonly (readonly [f: string, samples: readonly Sample[]])[] {
    return [...this.#samples.values()].flatMap((ofTest) => [...ofTest]);
  }

  #lastRoundMs(test: Test): number {
    return this.roundMs(test, [this.openerOf(test)]);
  }
}

/** The lower median, which ignores a slow first call. */
function usual(samples: readonly Sample[], measure: 'callMs' | 'requestMs'): number {
  const lengths = samples.map((sample) => sample[measure]).sort((a, b) => a - b);
  return lengths[(lengths.length - 1) >> 1] ?? 0;
}

function wholeSeconds(ms: number): number {
  return 1000 * Math.ceil(ms / 1000);
}
