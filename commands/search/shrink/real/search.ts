import { reductions, suspects, whole, type ProofTime } from './candidates.js';
import type { Candidate, Schedule } from './schedule.js';

/** A run that shows the finding. */
export interface Witness {
  readonly schedule: Schedule;
  readonly proof: ProofTime;
}

export interface SearchOptions {
  /** Runs a candidate for the `nth` time. Returns undefined if the finding did not recur. */
  readonly attempt: (candidate: Candidate, nth: number) => Promise<Witness | undefined>;
  /** How often a candidate runs before it is given up. */
  readonly tries: number;
  /** No attempt starts once this returns true. */
  readonly mustStop: () => boolean;
}

/** Looks for ever smaller schedules that show a finding, although each may show it only now and then. */
export class FaultSearch {
  readonly #triesUsed = new Map<string, number>();
  #wasStopped = false;

  constructor(private readonly options: SearchOptions) {}

  /** Whether `mustStop` has kept an attempt from starting. */
  get wasStopped(): boolean {
    return this.#wasStopped;
  }

  /** The last attempt that returns a witness is the smallest. */
  async run({ schedule, proof }: Witness): Promise<void> {
    // If not even the whole schedule shows the finding again, a blind search of its parts is hopeless.
    let witness = await this.#firstWitness([suspects(schedule, proof), [whole(schedule)]]);
    while (witness !== undefined) {
      // A run ends at its finding, so it may have played less than its candidate.
      this.#settle(whole(witness.schedule));
      witness = await this.#firstWitness([suspects(witness.schedule, witness.proof), ...reductions(witness.schedule)]);
    }
  }

  async #firstWitness(groups: readonly (readonly Candidate[])[]): Promise<Witness | undefined> {
    for (const group of groups) {
      for (const [candidate, nth] of this.#turns(group)) {
        this.#wasStopped = this.options.mustStop();
        if (this.#wasStopped) return undefined;
        this.#triesUsed.set(candidate.id, nth);
        const witness = await this.options.attempt(candidate, nth);
        if (witness === undefined) continue;
        this.#settle(candidate);
        return witness;
      }
    }
    return undefined;
  }

  /** Each candidate of a group gets its first try before any gets a second. */
  *#turns(group: readonly Candidate[]): Generator<readonly [Candidate, nth: number]> {
    for (let nth = 1; nth <= this.options.tries; nth++) {
      for (const candidate of group) {
        if ((this.#triesUsed.get(candidate.id) ?? 0) < nth) yield [candidate, nth];
      }
    }
  }

  #settle({ id }: Candidate): void {
    this.#triesUsed.set(id, Infinity);
  }
}
