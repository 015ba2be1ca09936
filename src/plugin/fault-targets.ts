import type { Node, ProgramState } from '../control/cluster.js';
import { shareOfEachTier } from '../control/tiers.js';
import type { Scope } from '../history/scope.js';
import { waitUntil } from '../time/wait.js';
import { bearable } from './fault-limits.js';
import { knownGroups } from './known-groups.js';
import type { FaultValue } from './nemesis.js';
import { nodesInScope } from './scoped-run.js';
import type { Run } from './system.js';
import { whoLeads } from './who-leads.js';

/** The random choices that every fault has: its kind, and the order in which nodes become targets. */
export interface FaultStart<Kind extends string = string> {
  readonly kind: Kind;
  readonly order: readonly string[];
  /** The nodes that the user has named, if the kind takes `groups`. */
  readonly groups?: readonly (readonly string[])[];
  /** The tier or group that the fault is aimed at. `order` then has only its nodes. */
  readonly scope?: Scope;
}

/** Which nodes a fault hits. */
export interface TargetRule {
  /** Returns the number of targets for a cluster of the given size. Defaults to 1. */
  readonly count?: (nodes: number) => number;
  /** If true, `count` applies to each tier that keeps data, as a minority does. */
  readonly perTier?: boolean;
  /** If true, the current leader is the first target. */
  readonly atLeader?: boolean;
  /** Nodes in these states are preferred. Default: running. */
  readonly states?: readonly ProgramState[];
  /** Nodes that no other fault has reserved are preferred. */
  readonly unreserved?: boolean;
}

/** How long a fault waits for a suitable target. */
const PATIENCE_MS = 3000;

/** Selects the targets of a fault, and returns them with the value that records the choice. */
export async function chooseTargets(
  run: Run,
  start: FaultStart,
  rule: TargetRule,
  signal: AbortSignal,
): Promise<{ readonly nodes: readonly Node[]; readonly value: FaultValue }> {
  const { order, ...leader } =
    rule.atLeader === true ? await aimAtLeader(run, start.order, signal) : { order: start.order };
  // The leader may be in a tier that this fault spares.
  const allowed = order.filter((node) => !isDivided(run) || start.order.includes(node));
  const targets = firstOf(await preferredFirst(run, allowed, rule, signal), rule, run);
  const nodes = targets.flatMap((name) => run.cluster.nodes.find((node) => node.name === name) ?? []);
  return { nodes, value: { kind: start.kind, targets, ...leader } };
}

function firstOf(order: readonly string[], { count = () => 1, perTier }: TargetRule, run: Run): readonly string[] {
  if (perTier !== true || run.scope !== undefined || !isDivided(run))
    return order.slice(0, count(nodesInScope(run).length));
  const share = shareOfEachTier(order, count, run.tiers);
  // A minority of a tier may be a whole group.
  return bearable(run, share, { count: share.length, limit: count, lost: share.slice(0, 1) });
}

function isDivided(run: Run): boolean {
  return run.tiers !== undefined || knownGroups(run).length > 0;
}

/** Puts the current leader first. If none is known, the order stays as it is and `note` says why. */
export async function aimAtLeader(
  run: Run,
  order: readonly string[],
  signal: AbortSignal,
): Promise<{ readonly order: readonly string[]; readonly leader: string | null; readonly note?: string }> {
  const { leader, why } = await whoLeads(run, signal);
  if (leader !== null) return { order: [leader, ...order.filter((node) => node !== leader)], leader };
  return { order, leader, note: why };
}

/** Moves the nodes that the rule prefers to the front. If there is none, waits a while for one. */
async function preferredFirst(
  run: Run,
  order: readonly string[],
  { states = ['running'], unreserved = false }: TargetRule,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const isFree = (node: Node): boolean => !unreserved || !reservations.has(node);
  const look = async (): Promise<ReadonlySet<string>> => {
    const found = await Promise.all(
      nodesInScope(run).map(async (node) =>
        isFree(node) && states.includes(await node.state()) && isFree(node) ? [node.name] : [],
      ),
    );
    return new Set(found.flat());
  };
  let good = await look();
  const wait = { clock: run.clock, timeoutMs: PATIENCE_MS, intervalMs: 50, signal };
  const isAnyFree = async (): Promise<boolean> => {
    good = await look();
    return good.size > 0;
  };
  if (good.size === 0) await waitUntil('a node that is free', isAnyFree, wait).catch(() => undefined);
  return [...order.filter((name) => good.has(name)), ...order.filter((name) => !good.has(name))];
}

const reservations = new WeakMap<Node, { readonly nemesis: string; readonly fault: object }>();

/**
 * Reserves a node so that no other fault stops or starts it until it is released. This keeps a program from starting on
 * files that are being damaged. Returns undefined on success, or the name of the nemesis that holds the node.
 */
export function reserveNode(node: Node, nemesis: string, fault: object): string | undefined {
  const holder = reservations.get(node);
  if (holder !== undefined && holder.fault !== fault) return holder.nemesis;
  reservations.set(node, { nemesis, fault });
  return undefined;
}

/** Ends a reservation. Does nothing if another fault holds the node. */
export function releaseNode(node: Node, fault: object): void {
  if (reservations.get(node)?.fault === fault) reservations.delete(node);
}
