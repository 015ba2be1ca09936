import { z } from 'zod';
import {
  ABANDON,
  defineNemesis,
  interceptCalls,
  plural,
  type Fault,
  type FaultEnd,
  type FaultValue,
  type Nemesis,
  type Run,
} from '../../src/internal.js';
import { Impatience, type Temper } from './impatience.js';

/** The shares of the writes that get a moment at which to be given up. Some end before it. */
const SHARES = [0.4, 0.6, 0.8];

const TEMPER = z.object({ share: z.number().min(0).max(1), seed: z.int() });

const { kindScopeNodes: _, ...unscoped } = defineNemesis({
  name: ABANDON,
  description: 'Makes clients give up writes midway and close their connections. Nodes and links are left alone.',
  needs: [],
  insideOperations: true,
  kinds: {
    writes: {
      description: 'Abandons some writes, each after a random fraction of the time that recent writes took.',
      when: ({ scope }) => scope === undefined,
    },
  },
  parameters: {
    schema: TEMPER,
    draw: (_kind, random) => ({ share: random.pick(SHARES), seed: random.uint32() }),
  },
  prepare: ({ kind, share, seed }, run) => new AbandonFault(kind, { share, seed }, run),
});

/** It acts on the clients, so it cannot be aimed at a tier or a group. */
export const abandonNemesis: Nemesis = { ...unscoped, hitsClients: true };

class AbandonFault implements Fault {
  readonly #value: FaultValue;
  readonly #impatience: Impatience;
  #interception: Disposable | undefined;

  constructor(
    kind: string,
    temper: Temper,
    private readonly run: Run,
  ) {
    this.#value = { kind, targets: [], share: temper.share };
    this.#impatience = new Impatience(temper, run);
  }

  get inForce(): boolean {
    return this.#interception !== undefined;
  }

  async begin(): Promise<FaultValue> {
    this.#interception = interceptCalls(this.run, (...call) => this.#impatience.invoke(...call));
    return this.#value;
  }

  async end(): Promise<FaultEnd> {
    this.#interception?.[Symbol.dispose]();
    this.#interception = undefined;
    this.#impatience[Symbol.dispose]();
    const { abandoned } = this.#impatience.counts;
    return {
      ...this.#value,
      abandoned,
      effect: { observed: abandoned > 0, evidence: evidenceOf(this.#impatience.counts) },
      healed: { observed: true, evidence: 'the clients wait for their answers again' },
    };
  }
}

function evidenceOf({ writes, abandoned, sent }: Impatience['counts']): string {
  if (writes === 0) return 'the clients began no write that could be abandoned';
  if (abandoned === 0) return `the clients abandoned none of ${plural(writes, 'write')}`;
  const count = `the clients abandoned ${abandoned} of ${plural(writes, 'write')}`;
  if (sent === 0) return `${count} while waiting for the answer`;
  return sent === abandoned ? `${count} after sending the request` : `${count}, at least ${sent} after sending it`;
}
