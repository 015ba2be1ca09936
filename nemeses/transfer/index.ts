import {
  defineNemesis,
  messageOf,
  waitUntil,
  whoLeads,
  type Fault,
  type FaultEnd,
  type FaultStart,
  type FaultValue,
  type Run,
} from '../../src/index.js';

/** So long somebody else may take to lead, milliseconds. */
const LEADS_MS = 3000;

/** There is nothing to wait for: a transfer is over when it has begun. */
const BRIEF = { minNodes: 2, lengthFactor: 0.3 };

/** Has the leader hand over to another node, as an operator or a balancer would, by the system's own command. */
export const transferNemesis = defineNemesis({
  name: 'transfer',
  description: "Asks the leader to hand leadership over to another node, by the system's own command.",
  needs: ['transfer'],
  stateLabel: 'asked to hand over',
  kinds: {
    any: { ...BRIEF, description: 'The leader hands over to whom it likes.' },
    'to-one': {
      ...BRIEF,
      description: 'The leader is told to hand over to a certain node, which may be down or cut off.',
    },
  },
  prepare: (start, run) => new Transfer(run, start),
});

/** It leaves nothing to undo: whoever leads afterwards leads. */
class Transfer implements Fault {
  readonly #run: Run;
  readonly #aim: FaultStart;
  #value: FaultValue;
  #before: string | null = null;
  #words = 'nobody was asked';
  #accepted = false;
  /** The node that was to take over, if one was named. */
  #to: string | undefined;
  inForce = false;

  constructor(run: Run, aim: FaultStart) {
    this.#run = run;
    this.#aim = aim;
    this.#value = { kind: aim.kind };
  }

  async begin(signal: AbortSignal): Promise<FaultValue> {
    const { kind, order } = this.#aim;
    // Between two leaders there is nobody to ask: the next one is waited for.
    const leader = await this.#leader(signal);
    this.#before = leader;
    const to = kind === 'to-one' ? order.find((name) => name !== leader) : undefined;
    this.#value = { kind, targets: [leader, to].filter((name) => name !== null && name !== undefined), leader };
    if (leader === null) {
      this.#words = `nobody led for ${LEADS_MS / 1000} s`;
      return this.#value;
    }
    const node = this.#run.cluster.nodes.find(({ name }) => name === to);
    this.#to = to;
    try {
      const answer = await this.#run.system.transfer?.(leader, node, this.#run, signal);
      this.#accepted = this.#run.system.transfer !== undefined;
      this.#words = answer ?? (this.#accepted ? `${leader} accepted` : 'the system cannot');
    } catch (error) {
      this.#words = messageOf(error);
    }
    return { ...this.#value, answer: this.#words };
  }

  async end(signal: AbortSignal): Promise<FaultEnd> {
    const leads = await this.#leader(signal);
    const now = leads === null ? `nobody leads within ${LEADS_MS / 1000} s` : `${leads} leads`;
    return {
      ...this.#value,
      effect: {
        // Other faults change the leader too.
        observed: this.#accepted && leads !== null && leads !== this.#before && leads === (this.#to ?? leads),
        evidence: `${this.#words}; ${now}, and ${this.#before ?? 'nobody'} led before`,
      },
      healed: { observed: true, evidence: 'nothing was left to heal' },
    };
  }

  /** Who leads now, or soon. */
  async #leader(signal: AbortSignal): Promise<string | null> {
    const look = async (): Promise<string | undefined> => (await whoLeads(this.#run, signal)).leader ?? undefined;
    return waitUntil('a leader', look, { clock: this.#run.clock, timeoutMs: LEADS_MS, intervalMs: 50, signal }).catch(
      () => null,
    );
  }
}
