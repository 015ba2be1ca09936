import type { MessageWords, Random, Simulation } from '../../src/internal.js';
import { runSimulated, sortOf, type Envelope } from '../shared/sim-machine.js';
import { ballotText, type Command, type Message, type Request, type Slot } from './core/index.js';
import { paxosOptions } from './paxos-options.js';
import { paxosServer } from './server/program.js';

/** Runs the service's real core, storage and request handling on a simulated machine. */
export const paxosSimulation: Simulation = {
  run: (_file, argv, machine) => runSimulated(paxosServer, argv, machine),
  clockErrorRate: (options) => paxosOptions.parse(options).clockError,
  draw: drawOptions,
  stirs: true,
  describe: describeMessage,
  sortOf,
};

/** Draws the options of a run, with values that favor the run's theme. A repeated value is drawn more often. */
function drawOptions(random: Random, { nodes, matter: theme }: { nodes: number; matter?: string }) {
  const isAboutTime = theme === 'time';
  const isAboutElections = theme === 'leaders' || theme === 'duels';
  const wantsSnapshots = theme === 'disks' || theme === 'duels';
  const snapshotIntervals = wantsSnapshots ? [0, 10, 10, 10, 30] : [0, 10, 30, 100];
  const readModes = isAboutTime ? ['lease', 'lease', 'mixed'] : ['mixed', 'mixed', 'read-index', 'lease', 'quorum'];
  let leases = [0, 200, 500];
  if (isAboutTime) leases = [200, 200, 500];
  else if (isAboutElections) leases = [0, 0, 200];
  const electionTimeouts = isAboutElections || isAboutTime ? [100, 100, 200] : [100, 200, 400];
  return {
    snapshotEvery: random.fork('snapshots').pick(snapshotIntervals),
    reads: random.fork('reads').pick(readModes),
    leaseMs: random.fork('lease').pick(leases),
    electionTimeoutMs: random.fork('election').pick(electionTimeouts),
    ...(isAboutTime && { clockError: random.fork('clock error').pick([0.01, 0.01, 0.3]) }),
    ...(theme === 'duels' && { stableLeader: false }),
    ...(nodes > 3 && random.fork('quorums').float() < 0.25 && { quorums: 'flexible' }),
  };
}

/** Describes a peer message for diagrams. */
function describeMessage(envelope: unknown): MessageWords {
  const { message } = envelope as Envelope<Message>;
  const detail = detailOf(message);
  return { sort: message.type, ...(detail === '' ? {} : { detail }), ...(isRoutine(message) ? { routine: true } : {}) };
}

function isRoutine(message: Message): boolean {
  return message.type === 'heartbeat' || message.type === 'heartbeat-ack';
}

function detailOf(message: Message): string {
  switch (message.type) {
    case 'pre-vote':
      return `attempt ${message.attempt}`;
    case 'pre-vote-reply':
      return message.granted ? 'yes' : 'no';
    case 'prepare':
      return `${ballotText(message.ballot)} from slot ${message.from}`;
    case 'promise': {
      const votes = message.accepted.map(
        ({ slot, ballot, command }) => `${slot}: ${commandText(command)} (${ballotText(ballot)})`,
      );
      const accepted = votes.length === 0 ? 'nothing accepted' : `accepted ${votes.join('; ')}`;
      return `${ballotText(message.ballot)}, ${accepted}`;
    }
    case 'nack':
      return `${ballotText(message.ballot)}, promised ${ballotText(message.promised)}`;
    case 'accept':
      return (
        `${ballotText(message.ballot)} slot ${message.slot}: ${message.commands.map(commandText).join(', ')}; ` +
        `commit ${message.commit}`
      );
    case 'accepted': {
      const ranges = message.slots.map(([first, last]) => (first === last ? first : `${first}-${last}`));
      return `${ballotText(message.ballot)} slots ${ranges.join(', ')}`;
    }
    case 'heartbeat':
      return `${ballotText(message.ballot)}, commit ${message.commit}`;
    case 'heartbeat-ack':
      return ballotText(message.ballot);
    case 'fetch':
      return `from slot ${message.from}`;
    case 'learn':
      return learnText(
        message.from,
        message.values.map(({ command }) => command),
      );
    case 'snapshot-part':
      return `up to slot ${message.slot}, part ${message.part + 1} of ${message.of}`;
    case 'fetch-snapshot':
      return `part ${message.part + 1}`;
    case 'forward':
      return requestText(message.request);
    case 'forward-reply':
      return message.reply.ok ? JSON.stringify(message.reply.value) : message.reply.code;
    case 'read-index':
      return message.lease ? 'by lease' : '';
    case 'read-index-reply':
      return message.index === null ? 'not the leader' : `slot ${message.index}`;
    case 'quorum-read':
      return '';
    case 'quorum-read-reply':
      return `slot ${message.last}`;
    case 'hand-over':
      return `to node ${message.to}`;
  }
}

function learnText(from: Slot, commands: readonly Command[]): string {
  return commands.length === 0 ? 'nothing more' : `slot ${from}: ${commands.map(commandText).join(', ')}`;
}

function requestText(request: Request): string {
  return request.kind === 'operation' ? operationText(request.op) : request.kind;
}

function commandText(command: Command): string {
  switch (command.kind) {
    case 'noop':
      return 'no-op';
    case 'open-session':
      return 'open session';
    case 'reconfigure':
      return `members ${command.membership.voters.map(({ id }) => id).join(',')}`;
    case 'operation':
      return operationText(command.op);
  }
}

function operationText(op: Extract<Request, { kind: 'operation' }>['op']): string {
  switch (op.f) {
    case 'read':
    case 'delete':
      return `${op.f} ${op.key}`;
    case 'cas':
      return `cas ${op.key} ${JSON.stringify(op.from)} -> ${JSON.stringify(op.to)}`;
    case 'write':
    case 'append':
    case 'trim':
    case 'add':
      return `${op.f} ${op.key} ${JSON.stringify(op.value)}`;
  }
}
