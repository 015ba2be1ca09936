import type { MessageWords, Simulation } from '../../src/internal.js';
import { ballotText } from '../paxos/core/index.js';
import { runSimulated, sortOf, type Envelope } from '../shared/sim-machine.js';
import type { SynodMessage, Vote } from './core/index.js';
import { synodServer } from './synod-server/program.js';

/** The clock drift to simulate. Clocks affect only retransmission and backoff here, never safety. */
const CLOCK_ERROR = 0.1;

/** Runs the service's real core, log and request handling on a simulated machine. */
export const synodSimulation: Simulation = {
  run: (_file, argv, machine) => runSimulated(synodServer, argv, machine),
  clockErrorRate: () => CLOCK_ERROR,
  matters: ['duels', 'disks'],
  draw: (random, { matter }) => ({
    retryMs: random.fork('retry').pick(matter === 'duels' ? [5, 10, 25] : [25, 50, 50, 150]),
  }),
  stirs: true,
  describe: describeMessage,
  sortOf,
};

/** Describes a peer message for diagrams. */
function describeMessage(envelope: unknown): MessageWords {
  const { message } = envelope as Envelope<SynodMessage>;
  return { sort: message.type, detail: `${message.key}: ${detailOf(message)}` };
}

function detailOf(message: SynodMessage): string {
  switch (message.type) {
    case 'prepare':
    case 'accepted':
      return ballotText(message.ballot);
    case 'promise': {
      const vote = message.accepted === undefined ? 'nothing accepted' : `accepted ${voteText(message.accepted)}`;
      return `${ballotText(message.ballot)}, ${vote}`;
    }
    case 'accept':
      return voteText(message);
    case 'nack':
      return `${ballotText(message.ballot)}, promised ${ballotText(message.promised)}`;
    case 'decided':
      return JSON.stringify(message.value);
  }
}

function voteText({ ballot, value }: Vote): string {
  return `${JSON.stringify(value)} (${ballotText(ballot)})`;
}
