import type { HostReport } from '../../../src/control/host-report.js';
import type { System } from '../../../src/plugin/system.js';
import { nemeses } from '../../registry/built-ins.js';
import type { TargetTraits } from '../target-traits.js';
import { kindRules, nemesisRules, type Cause, type Circumstances, type Rule, type RunFacts } from './fault-rules.js';
import { nemesisOfFault } from './names.js';
import type { Obstacle } from './obstacles.js';

/** A row of the table: a fault is used by default, unless a rule says otherwise and gives the reason. */
export type Row = Rule | { readonly use: 'default' };

/** As much of a target as decides which faults it gets. */
export type FaultedTarget = Pick<Circumstances, 'system' | 'traits' | 'spared'> &
  Partial<Pick<Circumstances, 'unspared'>>;

/**
 * Says which faults a run may use. The planner, `doctor` and the note about left-out faults all ask this table.
 *
 * | fault                         | use      | why                                                   |
 * |-------------------------------|----------|-------------------------------------------------------|
 * | `kill`                        | default  |                                                       |
 * | `power`                       | if named | mydb does not set survivesPower                       |
 * | `disk/lost-directory`         | never    | a member that has lost its data must be replaced      |
 * | `partition/majority-minority` | never    | it needs 5 nodes, but the run has 3                   |
 *
 * The row of a kind holds for a run that has its nemesis, so it does not repeat the rules of that nemesis.
 */
export class FaultTable {
  readonly #circumstances: Circumstances;
  /** Filled on demand, because a simulated search plans many runs, and asks only about a few nemeses for each. */
  readonly #nemesisRules = new Map<string, readonly Rule[]>();
  readonly #kindRules = new Map<string, readonly Rule[]>();

  /** Without `host`, no fault is left out for lack of a capability. */
  constructor({ system, traits, spared, unspared = [] }: FaultedTarget, run: RunFacts, host?: HostReport) {
    this.#circumstances = { system, traits, spared, unspared, run, host };
  }

  get system(): System {
    return this.#circumstances.system;
  }

  get traits(): TargetTraits {
    return this.#circumstances.traits;
  }

  /** The kinds that the run gets only because `--nemesis` names them. */
  get unspared(): readonly string[] {
    return this.#circumstances.unspared;
  }

  get run(): RunFacts {
    return this.#circumstances.run;
  }

  get host(): HostReport | undefined {
    return this.#circumstances.host;
  }

  /** Returns the table of the same run on this number of nodes. */
  onNodes(nodes: number): FaultTable {
    return nodes === this.run.nodes ? this : new FaultTable(this.#circumstances, { ...this.run, nodes }, this.host);
  }

  /** Returns the row of a nemesis or a kind, which is the first of its strictest rules. */
  row(fault: string): Row {
    const rules = this.rules(fault);
    return rules.find(({ use }) => use === 'never') ?? rules[0] ?? { use: 'default' };
  }

  /** Returns the first rule for a nemesis or a kind that has one of these causes. */
  rule(fault: string, ...causes: readonly Cause[]): Rule | undefined {
    return this.rules(fault).find(({ cause }) => causes.includes(cause));
  }

  /** Returns the capabilities that a nemesis or a kind lacks. */
  obstacles(fault: string): readonly Obstacle[] {
    return this.rule(fault, 'capability')?.obstacles ?? [];
  }

  /** Returns all rules for a nemesis or a kind. */
  rules(fault: string): readonly Rule[] {
    const name = nemesisOfFault(fault);
    if (fault === name) return this.#cached(this.#nemesisRules, name, nemesisRules);
    return this.rulesForKinds(name).filter((rule) => rule.fault === fault);
  }

  /** Returns the rules for all kinds of a nemesis. */
  rulesForKinds(name: string): readonly Rule[] {
    return this.#cached(this.#kindRules, name, kindRules);
  }

  #cached(cache: Map<string, readonly Rule[]>, name: string, derive: typeof nemesisRules): readonly Rule[] {
    const nemesis = nemeses[name];
    if (nemesis === undefined) return [];
    const rules = cache.get(name) ?? derive(nemesis, this.#circumstances);
    cache.set(name, rules);
    return rules;
  }
}
