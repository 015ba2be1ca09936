import { forKinds, ifPowerWasCut, LOG_GAPS, LOSSES, type Advice } from '../shared/advice.js';

const REPLICAS = 'In NATS 2.9, replicas can diverge after a failover, so try a current version.';
const REDELIVERY =
  'After a failover or a restart, JetStream can deliver a message again although it has confirmed the ack. ' +
  'Let consumers tolerate that, and test with --promise at-least-once.';

/**
 * What to do about a finding of `log` or `queue`, if no power failure is known to explain it. `survival` is the answer
 * of `survivesPower`. `mayDiverge` is false for a single server, and if all are known to be newer than 2.9.
 */
export function adviceOf(workload: string, survival: unknown, mayDiverge: boolean): Advice | undefined {
  if (workload !== 'log' && workload !== 'queue') return undefined;
  const forLoss = [mayDiverge && REPLICAS, ifPowerWasCut(survival)].filter(Boolean).join(' ');
  return {
    ...forKinds([...LOSSES, ...LOG_GAPS], forLoss !== '' && forLoss),
    ...(workload === 'queue' && { duplicate: REDELIVERY }),
  };
}
