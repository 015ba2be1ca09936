import { ballotText, type Command, type Message, type ReplicaState, type Slot } from '../../core/index.js';

/** Formats a command briefly. */
export function commandText(command: Command): string {
  switch (command.kind) {
    case 'noop':
      return 'no-op';
    case 'open-session':
      return 'open session';
    case 'reconfigure':
      return `members of epoch ${command.membership.epoch}`;
    case 'operation': {
      const { op } = command;
      if (op.f === 'add') return `x += ${op.value}`;
      if (op.f === 'write') return `x = ${JSON.stringify(op.value)}`;
      return op.f;
    }
  }
}

/** Formats a message on one line. */
export function messageText(message: Message): string {
  switch (message.type) {
    case 'prepare':
      return `prepare ${ballotText(message.ballot)} from slot ${message.from}`;
    case 'promise': {
      const accepted =
        message.accepted.map(({ slot, ballot, command }) => slotText(slot, command, ballotText(ballot))).join(', ') ||
        'nothing';
      return `promise ${ballotText(message.ballot)}, chosen up to ${message.chosenUpTo}, accepted ${accepted}`;
    }
    case 'nack':
      return `nack ${ballotText(message.ballot)}, promised ${ballotText(message.promised)}`;
    case 'accept': {
      const slots = message.commands.map((command, i) => slotText(message.slot + i, command));
      return `accept in ${ballotText(message.ballot)}: ${slots.join(', ')}; chosen up to ${message.commit}`;
    }
    case 'accepted': {
      const ranges = message.slots.map(([first, last]) => (first === last ? first : `${first} to ${last}`));
      return `accepted in ${ballotText(message.ballot)}: slots ${ranges.join(', ')}`;
    }
    case 'heartbeat':
      return `heartbeat ${ballotText(message.ballot)}, chosen up to ${message.commit}`;
    case 'fetch':
      return `fetch chosen values from slot ${message.from}`;
    case 'learn': {
      const commands = message.values.map(({ command }) => commandText(command));
      return `chosen from slot ${message.from} on: ${commands.join(', ') || 'nothing more'}`;
    }
    case 'forward':
      return `forwarded request for the leader of ${ballotText(message.ballot)}`;
    case 'forward-reply':
      return `reply to a forwarded request: ${message.reply.ok ? 'ok' : message.reply.code}`;
    default:
      return message.type;
  }
}

/** Formats a replica's role, promise and log on one line. */
export function replicaSummary({ role, promised, log }: ReplicaState): string {
  const part =
    role.kind === 'leader' || role.kind === 'candidate' ? `${role.kind} of ${ballotText(role.ballot)}` : role.kind;
  const entries = log
    .acceptedFrom(log.first)
    .map(
      ({ slot, ballot, command }) =>
        `${slotText(slot, command, ballotText(ballot))}${slot <= log.chosenUpTo ? ' (chosen)' : ''}`,
    );
  return (
    `${part}, promised ${promised.round === 0 ? 'nothing' : ballotText(promised)}, ` +
    `log ${entries.join(', ') || 'empty'}`
  );
}

function slotText(slot: Slot, command: Command, ballot?: string): string {
  return `${slot}: ${commandText(command)}${ballot === undefined ? '' : ` in ${ballot}`}`;
}
