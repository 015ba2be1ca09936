import type { z } from 'zod';
import type { Run } from '../../../src/plugin/system.js';
import type { Stage } from '../stage.js';

/** The fields that all triggers share, and their own. */
export type Condition<Fields extends z.ZodRawShape> = z.infer<z.ZodObject<Fields>> & {
  readonly step?: number;
  readonly most?: number;
};

/** What a wait for a fleeting event has found. */
export interface Cue {
  /** The event, for the history. Undefined if none came in time. */
  readonly event: object | undefined;
  /** The node that a fault which starts now should take first. */
  readonly first?: string;
  /** Further parameters of such a fault. */
  readonly with?: object;
  /** Keeps the system at the event. It is disposed of once the fault has started, or before it is healed. */
  readonly hold?: AsyncDisposable;
}

/** An event at which a step starts or ends its fault. */
export interface Trigger<Fields extends z.ZodRawShape = z.ZodRawShape> {
  /** Its own fields in a step's `from` or `to`. No two triggers may give one name different types. */
  readonly fields: Fields;
  /** A clause that can follow "once" and "until". */
  words(condition: Condition<Fields>): string;
  /** How long the wait usually takes, in elections. */
  readonly usualWait: number;
  /** What the cluster must be able to do, as words that follow "cannot". Without that, the step does not wait. */
  readonly needs?: { readonly words: string; isMet(run: Run): boolean };
  /**
   * Set if the fault must follow the event at once. The wait then comes last, when the nemesis is free and the fault is
   * aimed, and the history notes its cue.
   */
  readonly isFleeting?: true;
  /** Resolves at the event, or when it is no use waiting longer. Absent for what every step reports by itself. */
  wait?(condition: Condition<Fields>, stage: Stage): Promise<Cue | void>;
  /** Further parameters of a fault that ends at this trigger. */
  parameters?(stage: Stage): object;
  /** What follows the healing of such a fault. */
  afterHealing?(stage: Stage): Promise<void>;
}

/** Infers the type of a trigger's fields. */
export function defineTrigger<Fields extends z.ZodRawShape>(trigger: Trigger<Fields>): Trigger<Fields> {
  return trigger;
}

/** "step 2" */
export function stepName(step = 0): string {
  return `step ${step + 1}`;
}
