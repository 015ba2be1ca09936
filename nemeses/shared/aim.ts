import { z } from 'zod';
import { FaultlineError, whoLeads, type Random, type Run } from '../../src/index.js';

/** Names of the run's nodes. */
export function nodeNames(run: Run): readonly string[] {
  return run.cluster.nodes.map((node) => node.name);
}

/** What every `start` carries: the kind, and the nodes in the order in which they are chosen. */
export interface Aim {
  readonly kind: string;
  readonly order: readonly string[];
}

export const aimFields = { kind: z.string(), order: z.array(z.string()).min(1).readonly() };

/** The seeded part of an aim. */
export function drawAim(run: Run, kind: string, random: Random): Aim {
  return { kind, order: random.shuffle(nodeNames(run)) };
}

/** Reads the value of a `start`. Throws FaultlineError `nemesis-value` for one that this nemesis cannot carry out. */
export function parseStart<T extends Aim>(
  run: Run,
  nemesis: string,
  kinds: Readonly<Record<string, unknown>>,
  schema: z.ZodType<T>,
  value: unknown,
): T {
  const parsed = schema.safeParse(value);
  if (!parsed.success)
    throw badStart(nemesis, parsed.error.issues.map((issue) => `${issue.path.join('.')}: ${issue.message}`).join('; '));
  if (!Object.hasOwn(kinds, parsed.data.kind))
    throw badStart(nemesis, `no kind "${parsed.data.kind}"`, `Known are: ${Object.keys(kinds).join(', ')}.`);
  const known = nodeNames(run);
  const stranger = parsed.data.order.find((node) => !known.includes(node));
  if (stranger !== undefined) throw badStart(nemesis, `no node "${stranger}"`, `The run has: ${known.join(', ')}.`);
  return parsed.data;
}

function badStart(nemesis: string, what: string, hint = 'A start has a kind and an order of nodes.'): FaultlineError {
  return new FaultlineError('nemesis-value', `the start of a ${nemesis} fault: ${what}`, { hint });
}

/** The order of nodes of a fault that aims at the leader, and what became of the aim, for the record. */
export interface LeaderAim {
  readonly order: readonly string[];
  readonly leader: string | null;
  /** Why the leader is not known. */
  readonly note?: string;
}

/** Puts the leader of now first; if there is none, or the system cannot say, the order stays as it was drawn. */
export async function aimAtLeader(run: Run, order: readonly string[], signal: AbortSignal): Promise<LeaderAim> {
  const { leader, why } = await whoLeads(run, signal);
  if (leader !== null) return { order: [leader, ...order.filter((node) => node !== leader)], leader };
  return { order, leader, note: why };
}
