/** What the user has fixed in a simulated run. The seed draws everything else. */
import type { RunMatter } from '../../../src/control/machine.js';
import { namesNodes } from '../../../src/history/node-groups.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import { defined } from '../../shared/defined.js';
import { faultNames, scopedFaults } from '../../store/fault-names.js';
import type { Plan } from '../../store/schema.js';
import { meansAll } from './names.js';

/** The settings that the user specified, which must not be drawn. */
export interface Pinned {
  readonly nodes: boolean;
  readonly nemeses: boolean;
  readonly time: boolean;
  readonly rate: boolean;
  readonly concurrency?: boolean;
  /** Names of options of the system. */
  readonly options: readonly string[];
  /** The theme of the run. */
  readonly about?: RunMatter;
}

export function pinnedBy(options: Partial<TestOptions>, plan: Plan): Pinned {
  const hasScope = Object.keys(scopedFaults(plan)).length > 0;
  return {
    // Tiers and named targets depend on the number of nodes.
    nodes: options.nodes !== undefined || plan.tiers !== undefined || hasScope || faultNames(plan).some(namesNodes),
    nemeses: !meansAll(options.nemesis),
    // The length of the faults determines that of the load phase.
    time: options.time !== undefined || options.faultLength !== undefined,
    rate: options.rate !== undefined,
    concurrency: options.concurrency !== undefined,
    options: Object.keys(options.option ?? {}),
    ...defined({ about: options.about }),
  };
}

/** Adds drawn options of the system to those of a plan, without changing any that are set. */
export function withDrawnOptions(plan: Plan, drawn: object | undefined, pinned: Pinned): Plan['systemOptions'] {
  const free = Object.entries(drawn ?? {}).filter(([name]) => !pinned.options.includes(name));
  return { ...Object.fromEntries(free), ...plan.systemOptions };
}

/** The concurrency of a plan on a drawn number of nodes. It keeps the clients per node, if each has equally many. */
export function concurrencyOn(nodes: number, plan: Plan): number {
  const perNode = plan.concurrency / plan.nodes;
  return Number.isInteger(perNode) ? perNode * nodes : plan.concurrency;
}
