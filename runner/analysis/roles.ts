/** What each node said of its own role over time. Two nodes may well lead at once. */
import { groupBy } from '../../src/history/group-by.js';
import { claimNote, rolesNote, type ClaimNote, type Role, type RoleChange } from '../../src/history/notes.js';
import type { Op } from '../../src/history/op.js';
import type { TracedState, TraceEvent } from '../../src/history/trace.js';
import { defined } from '../shared/defined.js';
import { lastBegun } from './in-order.js';

/** A time in which every poll found a node in the same role, from the first of them to the last, in nanoseconds. */
export interface RoleSpan extends Role {
  readonly node: string;
  readonly from: number;
  readonly to: number;
}

/** The changes that the monitor has noted, in order. A history may have none, as that of a simulation. */
export function notedRoles(notes: readonly Op[]): readonly RoleChange[] {
  const claims = new Map<string, ClaimNote & { readonly time: number }>();
  return notes.flatMap((op) => {
    const claim = claimNote(op);
    if (claim !== undefined) claims.set(claim.node, { ...claim, time: op.time });
    return (rolesNote(op) ?? []).map((change) => {
      // A nemesis that waits for an election asks more often, and may have had the same answer earlier.
      const { term, group, time = -1 } = claims.get(change.node) ?? {};
      const isSame = change.leads === true && term === change.term && group === change.group;
      return isSame && change.after < time && time < change.seen ? { ...change, seen: time } : change;
    });
  });
}

/** The changes that the nodes of a simulation have announced. A node that does not run has no role. */
export function tracedRoles(trace: readonly TraceEvent[], notes: readonly Op[]): readonly RoleChange[] {
  const states = trace.filter((event) => event.kind === 'state');
  const terms = claimedTerms(states, notes);
  const roles = new Map<string, Role>();
  return states.map((state) => {
    const { node, atNs, aspect, value } = state;
    if (aspect === 'role') {
      const leads = value === 'leader';
      roles.set(node, { role: value, leads, ...defined({ term: leads ? terms.get(state) : undefined }) });
    } else if (value === 'stopped') roles.delete(node);
    const isPaused = aspect === 'process' && value === 'paused';
    return { node, after: atNs, seen: atNs, ...(!isPaused && roles.get(node)) };
  });
}

/** A trace has no terms. Each role gets the one that its node first claimed to lead while it had that role. */
function claimedTerms(states: readonly TracedState[], notes: readonly Op[]): ReadonlyMap<TracedState, string> {
  const roles = states.flatMap((state) => (state.aspect === 'role' ? { from: state.atNs, state } : []));
  const byNode = groupBy(roles, ({ state }) => state.node);
  const terms = new Map<TracedState, string>();
  for (const op of notes) {
    const claim = claimNote(op);
    const role = claim && lastBegun(byNode.get(claim.node) ?? [], op.time);
    if (claim !== undefined && role !== undefined && !terms.has(role.state)) terms.set(role.state, claim.term);
  }
  return terms;
}

/** The spans of each node, in order of time. The last one lasts until `end`. */
export function roleSpans(changes: readonly RoleChange[], end: number): ReadonlyMap<string, readonly RoleSpan[]> {
  const spansOf = (own: readonly RoleChange[]): readonly RoleSpan[] =>
    own.flatMap(({ after: _, seen, ...role }, i) => {
      const to = Math.max(seen, own[i + 1]?.after ?? end);
      return isKnown(role) ? { ...role, from: seen, to } : [];
    });
  return new Map([...groupBy(changes, ({ node }) => node)].map(([node, own]) => [node, spansOf(own)]));
}

/** The changes in which a node left one role for another. A new term or a time without answers is no such turn. */
export function turnsIn(changes: readonly RoleChange[]): readonly RoleChange[] {
  const latest = new Map<string, Role>();
  return changes.filter((change) => {
    if (change.leads === undefined) return false;
    const before = latest.get(change.node);
    latest.set(change.node, change);
    if (before === undefined) return false;
    const isComparable = before.listed === change.listed;
    return before.leads !== change.leads || (isComparable && before.role !== change.role);
  });
}

/** A node that `primaries` does not name may follow, or may be down. */
function isKnown({ leads, listed }: Role): boolean {
  return leads === true || (leads === false && listed !== true);
}
