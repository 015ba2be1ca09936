import { changesData } from '../../../src/history/changes.js';
import type { RoundStage, Stage } from '../stage.js';

/** What the clients do around a step: their rate, which of them work, and which operations they choose. */
export interface StepLoad {
  /** A sentence for the schema of plans. */
  readonly description: string;
  /**
   * Set if it holds clients back, which are released when the step ends. `all` of them pause from before the round
   * until the load lets them go.
   */
  readonly holds?: 'some' | 'all';
  /** Runs once before a round in which any step has this load. The result is disposed of when the round ends. */
  beforeRound?(stage: RoundStage): Promise<Disposable | void>;
  /** Runs when the fault is aimed. `awaitsElection` says whether it will last until another node leads. */
  beforeFault?(stage: Stage, awaitsElection: boolean): Promise<void> | void;
  /** Runs when the fault has done what its step waits for, such as replacing the leader. */
  duringFault?(stage: Stage): Promise<void>;
}

export function allowOnlyReads({ clients, run }: RoundStage): void {
  clients.allowOnly((op) => !changesData(op, run.operations));
}
