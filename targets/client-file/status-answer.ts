/** Checks what a client file's `status` has returned. */
import { z } from 'zod';
import type { Node } from '../../src/control/cluster.js';
import { isRecord } from '../../src/history/is-record.js';
import { statusOf } from '../../src/plugin/leaders.js';
import type { RawStatus } from '../../src/plugin/node-status.js';
import { hasElectionFields, reportedGroups } from '../../src/plugin/reported-groups.js';
import type { NodeStatus, Run } from '../../src/plugin/system.js';
import { show } from './mistake.js';
import { clientPortOf, nodesMatching } from './nodes.js';

/** Servers send 64-bit numbers as strings. */
const count = z.union([z.number(), z.union([z.bigint(), z.string().regex(/^\d+$/)]).transform(Number)]);
const counts = z
  .record(z.string(), count.nullish())
  .transform((all) => Object.entries(all).filter((entry): entry is [string, number] => typeof entry[1] === 'number'))
  .transform((entries) => Object.fromEntries(entries));
const viewSchema = z.object({
  role: z.string().nullish(),
  leader: z.unknown().optional(),
  term: z.union([z.number(), z.bigint(), z.string().regex(/^\d+(\.\d+)*$/)]).nullish(),
  gauges: counts.nullish(),
});

export interface StatusAnswer {
  readonly status: NodeStatus | undefined;
  /** Whether it has `groups`, even if the node is in none. */
  readonly hasGroups: boolean;
}

type NameOf = (leader: unknown) => string | null;

/** Throws if the answer has the wrong form. A service or an address in `leader` becomes the name of its node. */
export function readAnswer(answer: unknown, node: Node, run: Run): StatusAnswer {
  if (answer === undefined || answer === null) return { status: undefined, hasGroups: false };
  if (answer instanceof Response) throw new Error('it returned a Response instead of its body');
  const groups = isRecord(answer) ? reportedGroups(answer) : undefined;
  if (!isRecord(answer) || (groups === undefined && !hasElectionFields(answer)))
    throw new Error(`it returned ${show(answer)}, which has no role, leader, term or groups`);
  const nameOf = leaderNames(node, run);
  const views = (groups ?? []).map(([name, view]) => {
    if (!hasElectionFields(view)) throw new Error(`groups.${name} is ${show(view)}, which has no role, leader or term`);
    return [name, readView(view, nameOf, `groups.${name}.`)] as const;
  });
  const status = statusOf(node.name, { ...readView(answer, nameOf, ''), groups: Object.fromEntries(views) });
  return { status, hasGroups: groups !== undefined };
}

function readView(view: Readonly<Record<string, unknown>>, nameOf: NameOf, prefix: string): RawStatus {
  const { data, error } = viewSchema.safeParse(view);
  const field = String(error?.issues[0]?.path[0]);
  if (data === undefined) throw new Error(`${prefix}${field} cannot be ${show(view[field])}`);
  const { leader, role = null, term = null, gauges = null } = data;
  return { role, term, gauges, leader: nameOf(leader) };
}

/** Many groups name the same few leaders, so each is looked up once. */
function leaderNames(node: Node, { cluster, system }: Run): NameOf {
  const names = new Map<unknown, string | null>([[true, node.name]]);
  const lookUp: NameOf = (leader) => {
    const [named, other] = leader ? nodesMatching(leader, cluster.nodes, clientPortOf(system)) : [];
    return named !== undefined && other === undefined ? named.name : null;
  };
  return (leader) => {
    if (!names.has(leader)) names.set(leader, lookUp(leader));
    return names.get(leader) ?? null;
  };
}
