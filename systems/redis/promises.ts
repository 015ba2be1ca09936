import { capitalized } from '../../src/internal.js';

/** The kinds of finding by which a write that the primary took back can show, in any workload. */
const LOSSES = [
  'lost-acknowledged',
  'vanished',
  'inconsistent-offsets',
  'poll-skip',
  'group-skip',
  'nonmonotonic-send',
  'wrong-total',
  'duplicate-id',
];

const NO_CURE =
  'No setting prevents this: Redis acknowledges a write before a replica has it, so a failover can lose it.';

/** One primary executes one command at a time, so its streams are as strict as its other keys. */
export function promiseFor(workload: string | undefined): string | undefined {
  return workload === 'log' ? 'exactly-once+fifo' : undefined;
}

/** The advice for a system that fails over. `relief` names the settings that narrow the window. */
export function failoverAdvice(relief: string): Readonly<Record<string, string>> {
  return forLosses(`${NO_CURE} ${relief} only make the loss smaller or less likely.`);
}

export const CLUSTER_ADVICE = forLosses(
  'Redis Cluster acknowledges a write before a replica has it, so a failover can lose it. A shorter ' +
    'cluster-node-timeout makes the loss smaller. To prevent it, give up automatic failover: set ' +
    'cluster-replica-no-failover yes, appendonly yes and appendfsync always.',
);

/** The advice for a primary that is never replaced, from its answer to `survivesPower`. */
export function diskAdvice(risk: unknown): Readonly<Record<string, string>> | undefined {
  return typeof risk === 'string' ? forLosses(`${capitalized(risk)}.`) : undefined;
}

function forLosses(advice: string): Readonly<Record<string, string>> {
  return Object.fromEntries(LOSSES.map((kind) => [kind, advice]));
}
