import {
  defineNemesis,
  messageOf,
  stretched,
  waitUntil,
  whoLeads,
  type Fault,
  type FaultEnd,
  type FaultStart,
  type FaultValue,
  type Run,
} from '../../src/internal.js';

/** How long to wait for a leader. */
const LEADS_MS = 3000;

/** These faults are short, because there is nothing to wait for once the transfer has been requested. */
const BRIEF = { minNodes: 2, lengthFactor: 0.3, atLeader: true };

/** Transfers leadership with the system's own command, as an operator or a load balancer would. */
export const transferNemesis = defineNemesis({
  name: 'transfer',
  description: "Asks the leader to hand leadership over to another node, using the system's own command.",
  needs: ['transfer'],
  stateLabel: 'asked to hand over',
  kinds: {
    any: { ...BRIEF, description: 'Asks the leader to hand over to a node of its choice.' },
    'to-one': {
      ...BRIEF,
      description: 'Asks the leader to hand over to a specific node, which may be down or cut off.',
    },
  },
  prepare: (start, run) => new Transfer(run, start),
});

/** A leadership transfer. There is nothing to heal, because the new leader simply stays. */
class Transfer implements Fault {
  readonly #run: Run;
  readonly #aim: FaultStart;
  #value: FaultValue;
  #before: string | null = null;
  #words = 'no transfer was requested';
  #accepted = false;
  /** The requested successor, if any. */
  #to: string | undefined;
  inForce = false;

  constructor(run: Run, aim: FaultStart) {
    this.#run = run;
    this.#aim = aim;
    this.#value = { kind: aim.kind };
  }

  async begin(signal: AbortSignal): Promise<FaultValue> {
    const { kind, order } = this.#aim;
    // During an election, wait for the next leader.
    const leader = await this.#leader(signal);
    this.#before = leader;
    const to = kind === 'to-one' ? order.find((name) => name !== leader) : undefined;
    this.#value = { kind, targets: [leader, to].filter((name) => name !== null && name !== undefined), leader };
    if (leader === null) {
      this.#words = `there was no leader for ${stretched(LEADS_MS) / 1000} s`;
      return this.#value;
    }
    const node = this.#run.cluster.nodes.find(({ name }) => name === to);
    this.#to = to;
    try {
      const answer = await this.#run.system.transfer?.(leader, node, this.#run, signal);
      this.#accepted = this.#run.system.transfer !== undefined;
      this.#words = answer ?? (this.#accepted ? `${leader} accepted` : 'the system does not support transfers');
    } catch (error) {
      this.#words = messageOf(error);
    }
    return { ...this.#value, answer: this.#words };
  }

  async end(signal: AbortSignal): Promise<FaultEnd> {
    const leads = await this.#leader(signal);
    const now = leads === null ? `no leader appeared within ${stretched(LEADS_MS) / 1000} s` : `${leads} leads`;
    return {
      ...this.#value,
      effect: {
        // Other faults change the leader too.
        observed: this.#accepted && leads !== null && leads !== this.#before && leads === (this.#to ?? leads),
        evidence: `${this.#words}; ${now}, and ${this.#before ?? 'no node'} led before`,
      },
      healed: { observed: true, evidence: 'nothing was left to heal' },
    };
  }

  /** Returns the current leader, waiting briefly if there is none. */
  async #leader(signal: AbortSignal): Promise<string | null> {
    const look = async (): Promise<string | undefined> => (await whoLeads(this.#run, signal)).leader ?? undefined;
    return waitUntil('a leader', look, { clock: this.#run.clock, timeoutMs: LEADS_MS, intervalMs: 50, signal }).catch(
      () => null,
    );
  }
}
