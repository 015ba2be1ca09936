/**
 * What the runner knows about the thing that it tests. A command opens one `Target`, from its options or from a stored
 * plan, and hands it to planning, recording and judging. Every member names a fact or a behavior, so the runner never
 * has to ask which kind of target it has.
 */
import type { Deployment, Instance } from '../../src/control/deployment.js';
import type { Ownership } from '../../src/control/ownership.js';
import type { ClusterProvider } from '../../src/control/provider.js';
import type { TestOptions } from '../../src/options/test-options.js';
import type { System } from '../../src/plugin/system.js';
import type { Workload } from '../../src/plugin/workload.js';
import type { Plan, StoredPlan, StoredResults } from '../store/schema.js';
import type { StoredSources } from '../store/sources.js';
import type { Evidence, Headline } from './judge/evidence.js';
import type { FaultTable } from './plan/fault-table.js';
import type { RunParts } from './record/provision.js';
import type { SparedKind, TargetTraits } from './target-traits.js';

type Options = Partial<TestOptions>;

export interface Target extends TargetOutline, TargetNodes, TargetSystem {
  /** Finds the user's files and variables that a run depends on. Returns undefined if it uses only built-in parts. */
  sources(plan: StoredPlan, signal: AbortSignal): Promise<StoredSources | undefined>;
}

/** As much of a target as judging needs. `faultline check` gets it without loading a client file. */
export interface TargetOutline {
  readonly traits: TargetTraits;
  readonly test: TargetTest;
}

/** The nodes: their provider, and what faultline may do to them. */
export interface TargetNodes {
  /** Begins the name of the folder for its results. */
  readonly name: string;
  readonly provider: ClusterProvider;
  readonly ownership: Ownership;
  /** What the provider needs to find the nodes, if it does not make them. */
  readonly deployment?: Deployment;
  /** What n1, n2 and so on stand for in that case. */
  readonly instances?: readonly Instance[];
  readonly spared: readonly SparedKind[];
  /** The kinds of fault that the nodes get only because `--nemesis` names them. */
  readonly unspared: readonly string[];
  /** What a plan must store, beside the options, so that the target can be opened again. */
  readonly storedFields: Pick<StoredPlan, 'deployed' | 'ownNodes'>;
  /** The options that follow from the target. The command that repeats a run leaves them out. */
  readonly impliedOptions: readonly (keyof TestOptions)[];
  /** Says what the nodes stand for, and what a run will do to them. */
  describe(plan: Plan, runId: string): readonly string[];
}

/** The system: one complete `System`, from whichever source. */
export interface TargetSystem {
  /** It answers the questions of the planner. A run gets its own from `forRun`. */
  readonly system: System;
  /** Whether `detectionMs` comes from the database's own settings. */
  readonly hasReadDetection: boolean;
  /** Whether the user names one service as the primary, and leaves open whether another can replace it. */
  readonly hasFixedPrimary: boolean;
  /** Whether the `-o` options have an effect on this workload. */
  takesOptions(workload: string): boolean;
  /** The controls that the user could add to get more kinds of rounds. */
  missingExports(plan: Plan): readonly string[];
  /** The settings from which the promise of a run follows, in a sentence. */
  conditions(plan: Plan): string | undefined;
  /** Completes the sentence "It writes ...". */
  footprint(plan: Plan, runId: string): string;
  /** Builds the system for one run. Its client may keep state, which must not reach the next run. */
  forRun(plan: Plan): Pick<RunParts, 'system' | 'complete' | 'rejoined' | 'files'>;
}

/** The test: what the clients do, which faults they meet, and how the verdict is worded. */
export interface TargetTest {
  /** Whether every run gets the same few kinds of fault, and owes them all. */
  readonly hasFixedFaults: boolean;
  /** Whether a violation ends the whole load of a plan that stops early, and not just one part of it. */
  readonly endsAtViolation: boolean;
  /** Whether the calls of a run may reveal that something which is already stored is a secret. */
  readonly revealsSecrets: boolean;
  /** Whether it says itself how soon the system must recover. */
  readonly statesBound: boolean;
  /** The names that its findings can have, if they are known in advance. */
  readonly findings?: readonly string[];
  /** Throws a usage error if there is no such workload. */
  workload(name: string): Workload;
  /** Whether the workload keeps its own rate and clients even on servers that may have other users. */
  asksForLoad(options: Options, workload: Workload, promise: string | undefined): boolean;
  /** The fields that it adds to a plan. A bound that the user has set overrules its own. */
  planFields(options: Options): Partial<Pick<Plan, 'stepping' | 'livenessBoundMs'>>;
  /** Chooses the schedule and the length of the load, and draws the rounds from its table of families. */
  schedule(plan: Plan, options: Options, setting: ScheduleSetting): PlannedSchedule;
  /** A generous estimate of the final reads at the plan's rate, in milliseconds. */
  finalReadsMs(plan: Plan): number;
  /** Whether its checkers may keep an object for each operation, which limits the length of a run. */
  keepsObjects(plan: Pick<Plan, 'workload' | 'promise'>): boolean;
  /** The first lines that a run prints. */
  introduction(target: Target, plan: Plan, runId: string): readonly string[];
  /** What `faultline plan` says before and after the faults, if the calls cannot be simulated. */
  preview?(plan: Plan): Readonly<Record<'before' | 'after', readonly string[]>>;
  /** Words the verdict. `usual` is what the runner would say. */
  answer(plan: Plan, evidence: Evidence, usual: Headline): Headline & Pick<StoredResults, 'tests'>;
}

/** What a schedule depends on, apart from the plan and the options. */
export interface ScheduleSetting {
  readonly target: Target;
  readonly table: FaultTable;
  /** The number of the run among those of its command or suite entry, from 0. */
  readonly number: number;
  /** The number of runs after which the workloads repeat. */
  readonly period: number;
}

export type PlannedSchedule = Pick<Plan, 'timeMs' | 'leastTimeMs' | 'calmMs' | 'playsOnce'> &
  Pick<Plan, 'schedule' | 'rounds' | 'families' | 'sequences' | 'compactsAfter' | 'missingExports' | 'racesNote'> &
  Pick<Plan, 'nemeses' | 'nemesisTraits' | 'namesNemeses' | 'part' | 'elsewhere'>;
