import type { ExploreLimits, ExploreProgress, ExploreResult, Surroundings } from './explore.js';

/** A numeric bound on an exploration. */
export interface ScopeNumber {
  /** The description for the command's help. */
  readonly help: string;
  readonly min: number;
  readonly max: number;
  /** The default, as a number or a description. */
  readonly defaultText: string;
}

/** Values for the settings that an Exploration declares. Omitted settings use their defaults. */
export interface ExploreSettings {
  readonly numbers: Readonly<Record<string, number>>;
  readonly switches: ReadonlySet<string>;
  readonly bug?: string;
}

/** A model that can be explored, registered under its name. */
export interface Exploration {
  readonly name: string;
  /** One or two sentences about the model and the properties that are checked. */
  readonly description: string;
  /** The numeric bounds, by camelCase name. */
  readonly numbers: Readonly<Record<string, ScopeNumber>>;
  /** A description of each switch, by camelCase name. */
  readonly switches: Readonly<Record<string, string>>;
  readonly bugs: readonly { readonly name: string; readonly meaning: string }[];
  /**
   * Prepares an exploration. `settings` contains only declared names with values in range. Throws FaultlineError
   * (usage) if the numbers are inconsistent with each other.
   */
  begin(settings: ExploreSettings): ExplorationRun;
}

/** A fully configured exploration. */
export interface ExplorationRun {
  /** All bounds, including defaults, and the switches that are on. */
  readonly scope: Readonly<Record<string, number | boolean>>;
  run(limits: ExploreLimits, surroundings: Surroundings): Generator<ExploreProgress, ExploreResult>;
}
