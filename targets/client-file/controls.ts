/** Calls the `members`, `compact` and `transfer` of a client file. */
import { labelOf, type Node } from '../../src/control/cluster.js';
import type { ClusterControls, MemberCalls } from '../../src/plugin/known-database.js';
import type { Run } from '../../src/plugin/system.js';
import { heeding } from '../../src/time/within.js';
import { defined } from '../../runner/shared/defined.js';
import { withPlainError } from '../admin.js';
import type { FileControls, FileMembers } from './controls-export.js';
import type { UserFunction } from './members.js';
import { show } from './mistake.js';
import { clientPortOf, fileNode, nodesMatching } from './nodes.js';
import { statusError, Watch } from './watch.js';

export const TRANSFER_MS = 5000;

export function controlsOf({ members, compact, compactKeepsLog, transfer }: FileControls): ClusterControls {
  return defined({
    members: members && memberCalls(members),
    compact:
      compact && (async (node: Node, run: Run, signal: AbortSignal) => void (await call(compact, [node], run, signal))),
    compactKeepsLog,
    transfer: transfer && transferWith(transfer),
  });
}

function memberCalls({ remove, add, list, addsBeforeStart = false, shrinksToOne = false }: FileMembers): MemberCalls {
  return {
    addsBeforeStart,
    shrinksToOne,
    remove: async (node, via, run, signal) => void (await call(remove, [node, via], run, signal)),
    add: async (node, via, run, signal) => void (await call(add, [node, via], run, signal)),
    ...(list && { list: async (via, run, signal) => nodesIn(await call(list, [via], run, signal), run) }),
  };
}

/** Throws unless every entry is understood, because a node that seems to be missing loses its data. */
function nodesIn(answer: unknown, { cluster, system }: Run): readonly Node[] {
  if (!Array.isArray(answer)) throw new Error(`it returned ${show(answer)}, not the members`);
  return answer.map((entry) => {
    const [node, another] = nodesMatching(entry, cluster.nodes, clientPortOf(system));
    if (node !== undefined && another === undefined) return node;
    throw new Error(`${show(entry)} is not the service or the address of one node`);
  });
}

/** The function always gets a successor, because many systems cannot choose one. */
function transferWith(transfer: UserFunction): NonNullable<ClusterControls['transfer']> {
  return async (name, to, run, signal) => {
    const leader = run.cluster.nodes.find((node) => node.name === name) as Node;
    const peers = run.cluster.nodes.filter(({ tier }) => tier?.name === leader.tier?.name);
    const successor = to ?? peers[(peers.indexOf(leader) + 1) % peers.length] ?? leader;
    await call(transfer, [leader, successor], run, run.clock.within(TRANSFER_MS, signal));
    return `${labelOf(leader)} agreed to hand over to ${labelOf(successor)}`;
  };
}

/** Also rejects if the function returns false, or overlooks an HTTP error. */
function call(work: UserFunction, nodes: readonly Node[], run: Run, signal: AbortSignal): Promise<unknown> {
  return withPlainError(async () => {
    // Deadlines do not keep the process alive, so it would exit silently on a promise that never settles.
    using _alive = setInterval(() => undefined, 60_000);
    // A driver's late errors are to be expected while nodes are down.
    const watch = new Watch(() => undefined);
    const fileNodes = nodes.map((node) => fileNode(node, clientPortOf(run.system), run.systemOptions));
    const calling = watch.run(() => work(...fileNodes, signal));
    const answer = await heeding(signal, calling);
    if (watch.status >= 400) throw statusError(watch.status);
    if (answer === false) throw new Error('it returned false');
    return answer;
  });
}
