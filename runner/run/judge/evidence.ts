import type { Anomaly } from '../../../src/plugin/checker.js';
import type { Abandonment } from '../../analysis/abandoned-writes.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import type { LogFile } from '../../store/node-logs.js';
import type { Plan, StoredAnomaly, StoredResults } from '../../store/schema.js';
import type { TargetTraits } from '../target-traits.js';

/** The results, history and logs of a checked run. */
export interface Evidence {
  readonly traits: TargetTraits;
  readonly results: Omit<StoredResults, 'headline'>;
  readonly history: AnalyzedHistory;
  /** Absent if the run keeps no logs. */
  readonly readLogs?: (() => Promise<readonly LogFile[]>) | undefined;
  readonly faultFree?: FaultFree | undefined;
  readonly cleanStart?: CleanStart | undefined;
  /** The abandoned writes that bear on the leading finding. */
  readonly abandonment?: Abandonment | undefined;
  /** Whether a violation would be none under eventual consistency, which the system may really promise. */
  readonly onlyLags?: boolean | undefined;
}

/** The evidence of a run that broke safety. */
export interface Violation extends Evidence {
  readonly plan: Plan;
  /** The findings that decided the verdict, and the first of them, which the headline is about. */
  readonly findings: readonly StoredAnomaly[];
  readonly lead: StoredAnomaly;
}

/** When the leading finding occurred without a fault: before the first, or between two. Or another kind did before. */
export type FaultFree =
  | { readonly when: 'before'; readonly followsAdminCalls: boolean }
  | { readonly when: 'between' }
  | { readonly when: 'other-before'; readonly other: Anomaly };

/** The part of a run before its first fault, if it was checked and has no violation. */
export interface CleanStart {
  /** The number of operations that succeeded. */
  readonly operations: number;
  /** False if a finding like the leading one may need the final reads, as a loss does. */
  readonly wouldShowFinding: boolean;
}

/** The likely cause of a verdict, and what to do about it. */
export interface Diagnosis {
  readonly cause: string;
  readonly advice: string;
}

/** The sentence of a verdict, with its likely cause and the next step where they are known. */
export type Headline = Pick<StoredResults, 'headline' | 'cause' | 'calls' | 'advice' | 'stuck'>;
