import {
  ballotText,
  compareBallots,
  type Ballot,
  type Message,
  type NodeId,
  type ReplicaState,
  type WalRecord,
} from '../../core/index.js';
import { applyCommand, createMachine, machineText } from '../../core/machine.js';
import { highestBallot } from './disk.js';
import { commandNumber } from './scope.js';
import type { Stage } from './turn.js';

/**
 * Violations within one replica. Clients could observe an `outcome` violation, while an `internal` one only leads to
 * that.
 */
export interface Wrong {
  readonly outcome: string | undefined;
  readonly internal: string | undefined;
}

/**
 * Checks that the applied commands form a gapless prefix, produce the expected state, and execute only once, and that
 * no accepted ballot exceeds the promise.
 */
export function brokenByNode(state: ReplicaState): Wrong {
  const {
    log,
    machine,
    applied,
    promised,
    config: { self },
  } = state;
  const reference = createMachine();
  const done = new Set<number>();
  let outcome: string | undefined;
  for (let slot = 1; slot <= applied; slot++) {
    const entry = log.get(slot);
    if (entry === undefined)
      return {
        outcome: `Applied: node ${self} has applied slot ${slot}, which is not in its log`,
        internal: undefined,
      };
    applyCommand(reference, slot, entry.command);
    const number = commandNumber(entry.command);
    if (number === undefined) continue;
    const again = done.has(number) && !(entry.command.kind === 'operation' && entry.command.session !== undefined);
    if (again) outcome ??= `Exactly once: node ${self} has executed command ${number} in two slots`;
    done.add(number);
  }
  if (machineText(machine) !== machineText(reference))
    outcome ??= `Exactly once: the state of node ${self} does not match the commands it has applied`;
  const above = log.acceptedFrom(log.first).find(({ ballot }) => compareBallots(ballot, promised) > 0);
  return {
    outcome,
    internal:
      above === undefined
        ? undefined
        : `Promises: node ${self} accepted in ${ballotText(above.ballot)} but promised only ${ballotText(promised)}`,
  };
}

/** Checks that a node reports promises and acceptances only after they are durable. */
export function brokenByStage(node: NodeId, disk: readonly WalRecord[], stages: readonly Stage[]): string | undefined {
  let records = disk;
  for (const stage of stages) {
    for (const effect of stage.said) {
      const announced = effect.kind === 'send' ? announcedBallot(node, effect.message) : undefined;
      if (announced !== undefined && compareBallots(announced, highestBallot(records)) > 0)
        return (
          `Durability: node ${node} sends ballot ${ballotText(announced)} ` +
          `(${effect.kind === 'send' ? effect.message.type : ''}) before it is durable`
        );
    }
    records = [...records, ...stage.records];
  }
  return undefined;
}

function announcedBallot(node: NodeId, message: Message): Ballot | undefined {
  if (message.type === 'prepare') return message.ballot.node === node ? message.ballot : undefined;
  return message.type === 'promise' || message.type === 'accepted' || message.type === 'heartbeat-ack'
    ? message.ballot
    : undefined;
}
