/** Finds the exports `members`, `compact` and `transfer`. A file may also use these names for things of its own. */
import { distance } from 'fastest-levenshtein';
import { isRecord } from '../../src/history/is-record.js';
import { defined } from '../../runner/shared/defined.js';
import { guess } from '../../runner/shared/suggest.js';
import { membersOf, type Exports, type Functions, type UserFunction } from './members.js';
import { mistake, show } from './mistake.js';
import { takesNode } from './status-export.js';

const MEMBERS_FORM = 'members = { remove(node, via), add(node, via) }';
const MEMBER_TYPES = {
  remove: 'function',
  add: 'function',
  list: 'function',
  addsBeforeStart: 'boolean',
  shrinksToOne: 'boolean',
};
const SIGNATURES = { compact: 'compact(node)', transfer: 'transfer(leader, to)' };
const SYNONYMS: Readonly<Record<string, RegExp>> = {
  members: /^(membership|(add|remove)_?(member|node))$/i,
  compact: /^(compaction|compact_?log|(take_?)?snapshot)$/i,
  transfer: /^(hand_?over|step_?down|(transfer|move)_?leader(ship)?)$/i,
};

export interface FileMembers {
  /**
   * `(node, via)` removes the node, and returns once that is committed. The node may be down, empty or still joining,
   * so look up its ID at `via`. Without `list`, the call must also succeed if the node is no member.
   */
  readonly remove: UserFunction;
  /** `(node, via)` makes the running, empty node a member, and returns once it is a voter. */
  readonly add: UserFunction;
  /**
   * `(via)` returns the services or addresses of the members that `via` knows, including those that are still joining.
   * Followers must answer it too. faultline checks the other two calls with it, and otherwise has to trust them.
   */
  readonly list?: UserFunction;
  /** Has `add` called while the node is still stopped, for systems that must know a member before it starts. */
  readonly addsBeforeStart?: boolean;
  /**
   * Says that the cluster can shrink to a single member and grow again. Set it only if new members catch up before they
   * vote. Otherwise a failed `add` can leave the cluster without a majority.
   */
  readonly shrinksToOne?: boolean;
}

export interface FileControls {
  readonly members?: FileMembers;
  readonly compact?: UserFunction;
  readonly transfer?: UserFunction;
}

/** Drops the functions that are operations of the file's workloads, such as the `transfer` of a bank. */
export function withoutOperations(exports: Exports, workloads: Readonly<Record<string, Functions>>): Exports {
  const isOperation = (key: string): boolean =>
    Object.values(workloads).some((functions) => key in functions && String(functions[key]) === String(exports[key]));
  return Object.fromEntries(Object.entries(exports).filter(([key]) => !(key in workloads) && !isOperation(key)));
}

/** Throws a usage error if `members` has both calls, and a setting of the wrong type. */
export function controlsExport({ members, compact, transfer }: Exports): FileControls {
  const ifTakesNode = (value: unknown) => (takesNode(value) ? (value as UserFunction) : undefined);
  return defined({ members: membersExport(members), compact: ifTakesNode(compact), transfer: ifTakesNode(transfer) });
}

function membersExport(value: unknown): FileMembers | undefined {
  const parts = isRecord(value) ? membersOf(value) : {};
  if (!takesNode(parts['remove']) || !takesNode(parts['add'])) return undefined;
  for (const [key, type] of Object.entries(MEMBER_TYPES)) {
    if (parts[key] !== undefined && typeof parts[key] !== type)
      throw mistake(`members.${key} is ${show(parts[key])}, not a ${type}`, 'See docs/guide/leaders.md.');
  }
  return parts as unknown as FileMembers;
}

/** Says which exports look like controls, but will not be used. */
export function controlWarnings(exports: Exports, controls: FileControls): readonly string[] {
  const warnings: string[] = [];
  if (exports['members'] !== undefined && controls.members === undefined)
    warnings.push(`ignoring members; for membership changes, write ${MEMBERS_FORM}`);
  for (const key of Object.keys(controls.members ?? {})) {
    if (!(key in MEMBER_TYPES)) warnings.push(`ignoring members.${key}.${guess(key, Object.keys(MEMBER_TYPES))}`);
  }
  for (const [name, signature] of Object.entries(SIGNATURES)) {
    if (typeof exports[name] === 'function' && !(name in controls))
      warnings.push(`ignoring ${name}, because it does not take a node; to have it called, write ${signature}`);
  }
  for (const [name, synonyms] of Object.entries(SYNONYMS)) {
    const resembles = (key: string): boolean => synonyms.test(key) || distance(key.toLowerCase(), name) <= 2;
    const similar = Object.keys(exports).find((key) => resembles(key) && hasCallForNode(exports[key]));
    if (similar !== undefined && !(name in exports))
      warnings.push(`unknown export "${similar}". Did you mean ${name}?`);
  }
  return warnings;
}

function hasCallForNode(value: unknown): boolean {
  return isRecord(value) ? Object.values(value).some(takesNode) : takesNode(value);
}
