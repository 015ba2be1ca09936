/** Asks an adapter for the tier of each node. */
import { z } from 'zod';
import type { Tier, TierDraft } from '../../../src/control/tiers.js';
import { FaultlineError } from '../../../src/errors.js';
import { groupBy } from '../../../src/history/group-by.js';
import { messageWithPlace } from '../../../src/plugin/client-errors.js';
import type { System } from '../../../src/plugin/system.js';
import type { Plan } from '../../store/schema.js';

export type DeclaredTiers = Pick<Plan, 'tiers'>;

/** A name must fit into a word of `--nemesis`. */
const NAME = z.string().regex(/^[\p{L}\d_][\p{L}\d_.-]*$/u);
const DRAFT = z.strictObject({ name: NAME, hasClients: z.boolean().optional(), keepsData: z.boolean().optional() });
const ANSWER = DRAFT.or(NAME.transform((name) => ({ name })));
const FORM = "Return a name such as 'gateway', or { name, hasClients, keepsData }, for every node.";

/** Returns the tiers of a system on this number of nodes. Throws FaultlineError `bad-plugin` (usage). */
export function declaredTiers(system: System, nodes: number, options: unknown): DeclaredTiers {
  if (system.tier === undefined) return {};
  const members: (TierDraft & { readonly node: string })[] = [];
  for (let index = 0; index < nodes; index++) {
    const node = `n${index + 1}`;
    const answer = ask(() => system.tier?.({ name: node, index }, nodes, options));
    if (typeof answer === 'string') throw badTiers(system, `for ${node}, it ${answer}`, FORM);
    members.push({ ...answer, node });
  }
  const tiers = [...groupBy(members, ({ name }) => name)].map(([name, drafts]): Tier => ({
    name,
    nodes: drafts.map(({ node }) => node),
    hasClients: sharedSetting(system, drafts, 'hasClients'),
    keepsData: sharedSetting(system, drafts, 'keepsData'),
  }));
  if (!tiers.some(({ hasClients }) => hasClients))
    throw badTiers(system, `none of the ${nodes} nodes gets clients`, 'Check --nodes, and hasClients in the adapter.');
  return tiers.length > 1 ? { tiers } : {};
}

/** Returns a node's tier, or what the adapter did instead of naming one. */
function ask(call: () => unknown): TierDraft | string {
  try {
    const answer = call();
    const expected = 'one word or { name, hasClients, keepsData }';
    return ANSWER.safeParse(answer).data ?? `returned ${JSON.stringify(answer)} instead of ${expected}`;
  } catch (error) {
    if (error instanceof FaultlineError) throw error;
    return `threw an error: ${messageWithPlace(error)}`;
  }
}

function sharedSetting(system: System, drafts: readonly TierDraft[], setting: 'hasClients' | 'keepsData'): boolean {
  const values = new Set(drafts.map((draft) => draft[setting] ?? true));
  if (values.size === 1) return values.has(true);
  const hint = 'Give all nodes of a tier the same settings, or split it into two tiers.';
  throw badTiers(system, `the nodes of ${drafts[0]?.name} differ in ${setting}`, hint);
}

function badTiers({ name }: System, problem: string, hint: string): FaultlineError {
  return new FaultlineError('bad-plugin', `system "${name}": tier: ${problem}`, { kind: 'usage', hint });
}
