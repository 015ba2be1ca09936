import {
  CLIENTS,
  type AppliedFaults,
  type ClientLinkFault,
  type ClientLinks,
  type Clock,
  type MessageHit,
} from '../../../src/internal.js';
import { allOf } from '../async.js';
import type { CLIENT_LINK_REQUESTS, ClientFaults, Peer } from '../helpers/agent-requests.js';
import type { Calls } from '../helpers/requests.js';
import { interfacesOf } from './peers.js';
import { takeHitsAt } from './take-hits.js';

export interface ServingMember extends Peer {
  readonly agent: Calls<typeof CLIENT_LINK_REQUESTS>;
}

/** The links to the clients of nodes whose network namespaces belong to the run, and whose addresses never change. */
export class AgentClientLinks implements ClientLinks {
  readonly #members: readonly ServingMember[];
  readonly #clock: Clock;
  /** The members that may have a fault. */
  #faulty: readonly ServingMember[] = [];

  constructor(members: readonly ServingMember[], clock: Clock) {
    this.#members = members;
    this.#clock = clock;
  }

  async apply({ nodes, side, messages }: ClientLinkFault): Promise<AppliedFaults> {
    await this.clear();
    const fromNs = this.#clock.now();
    this.#faulty = this.#members.filter(({ name }) => nodes.includes(name));
    await this.#send({ [side]: messages });
    return { by: 'nfqueue', interval: [fromNs, this.#clock.now()] };
  }

  async clear(): Promise<void> {
    await this.#send({});
    this.#faulty = [];
  }

  async takeHits(): Promise<readonly MessageHit[]> {
    const all = await allOf(this.#members.map((member) => this.#takeHitsOf(member)));
    return all.flat().sort((a, b) => a.timeNs - b.timeNs);
  }

  async #takeHitsOf({ name, agent }: ServingMember): Promise<readonly MessageHit[]> {
    const hits = await takeHitsAt(name, { takeHits: () => agent.takeClientHits() }, this.#clock);
    return hits.map((hit) => (hit.isReply === true ? { ...hit, from: name, to: CLIENTS } : { ...hit, from: CLIENTS }));
  }

  async #send(faults: Omit<ClientFaults, 'peers'>): Promise<void> {
    const peers = this.#members.flatMap(interfacesOf).map(({ address }) => address);
    await allOf(this.#faulty.map(({ agent }) => agent.applyClientLinks({ ...faults, peers })));
  }
}
