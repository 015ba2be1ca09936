import { Turns } from '../async.js';
import type { CLIENT_LINK_REQUESTS, ClientFaults } from '../helpers/agent-requests.js';
import type { Handlers, Message } from '../helpers/requests.js';
import { run } from '../helpers/run-tool.js';
import { HitLog } from './hit-log.js';
import { openQueueWords, QueueProgram } from './queue-program.js';

/** How the packets of each side reach their queue. nfqueue/messages.py knows the numbers too. */
const SIDES = [
  { side: 'requests', queue: 900, chain: 'FAULTLINE_REQUESTS', hook: 'INPUT', inside: '-i lo', peer: '-s' },
  // The clients of a local node appear to be at 127.0.0.1, so the rules still see loopback as the device of a reply.
  { side: 'replies', queue: 901, chain: 'FAULTLINE_REPLIES', hook: 'OUTPUT', inside: '-d 127.0.0.0/8', peer: '-d' },
] as const;

/**
 * Cuts and holds single messages between a node and its clients, over IPv4. The rules stay from the first fault on,
 * and packets bypass a queue that is idle or has no program.
 */
export class ClientQueues {
  readonly #hits = new HitLog();
  readonly #program: QueueProgram;
  readonly #turns = new Turns();
  #hasRules = false;

  constructor(onEvent: (event: Message) => void) {
    this.#program = new QueueProgram(this.#hits, (why) => onEvent({ event: 'queue-died', why }));
  }

  readonly handlers: Handlers<typeof CLIENT_LINK_REQUESTS> = {
    applyClientLinks: (faults) => this.#turns.take(() => this.#apply(faults)),
    takeClientHits: async () => {
      await this.#program.awaitHits();
      return this.#hits.take();
    },
  };

  /** Delivers what is held. The rules vanish with the node's network namespace. */
  heal(): void {
    this.#program.stop();
  }

  async #apply(faults: ClientFaults): Promise<void> {
    this.#program.start();
    await this.#program.ask(['set', ...SIDES.map(({ side, queue }) => openQueueWords(queue, faults[side]))].join(' '));
    if (this.#hasRules) return;
    await run(['iptables-restore', '--noflush', '-w', '5'], clientRules(faults.peers));
    this.#hasRules = true;
  }
}

/** Queues all TCP packets, except those that stay inside the node and those of its peers. */
function clientRules(peers: readonly string[]): string {
  const rules = SIDES.flatMap(({ queue, chain, hook, inside, peer }) => [
    `:${chain} - [0:0]`,
    `-A ${chain} ${inside} -j RETURN`,
    ...peers.map((address) => `-A ${chain} ${peer} ${address} -j RETURN`),
    `-A ${chain} -p tcp -j NFQUEUE --queue-num ${queue} --queue-bypass`,
    `-A ${hook} -j ${chain}`,
  ]);
  return ['*filter', ...rules, 'COMMIT', ''].join('\n');
}
