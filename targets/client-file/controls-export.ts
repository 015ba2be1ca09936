/** Checks the exports that work on nodes: `status`, `members`, `compact` and `transfer`. */
import { isRecord } from '../../src/history/is-record.js';
import { defined } from '../../runner/shared/defined.js';
import { guess } from '../../runner/shared/suggest.js';
import { membersOf, originalOf, type Exports, type Functions, type UserFunction } from './members.js';
import { mistake, show } from './mistake.js';
import { resembles } from './workloads.js';

const MEMBERS_HINT = 'Write it as members = { remove(node, via), add(node, via) }. See docs/guide/leaders.md.';
const REQUIRED_CALLS = ['remove', 'add'];
const MEMBER_TYPES = {
  remove: 'function',
  add: 'function',
  list: 'function',
  addsBeforeStart: 'boolean',
  shrinksToOne: 'boolean',
};
const SIGNATURES = { status: 'status(node)', compact: 'compact(node)', transfer: 'transfer(leader, to)' };
const SYNONYMS: Readonly<Record<string, readonly string[]>> = {
  status: ['getStatus', 'nodeStatus', 'raftStatus'],
  members: ['membership', 'addMember', 'removeMember', 'addNode', 'removeNode'],
  compact: ['compaction', 'compactLog', 'snapshot', 'takeSnapshot'],
  transfer: ['handOver', 'stepDown', 'transferLeader', 'transferLeadership', 'moveLeader', 'moveLeadership'],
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
  readonly compactKeepsLog?: boolean;
  readonly transfer?: UserFunction;
}

/** Drops the functions that are operations of the file's workloads, such as the `transfer` of a bank. */
export function withoutOperations(exports: Exports, workloads: Readonly<Record<string, Functions>>): Exports {
  const isOperation = (key: string): boolean =>
    Object.values(workloads).some(
      (functions) => key in functions && originalOf(functions[key]) === originalOf(exports[key]),
    );
  return Object.fromEntries(Object.entries(exports).filter(([key]) => !(key in workloads) && !isOperation(key)));
}

/** Throws a usage error for an export of the wrong shape. */
export function controlsExport(exports: Exports): FileControls {
  return defined({
    members: membersExport(exports['members']),
    compact: functionExport(exports, 'compact'),
    transfer: functionExport(exports, 'transfer'),
  });
}

/** Throws a usage error if `status` is no function, or if it is missing although `oneLeaderPerTerm` needs it. */
export function statusExport(exports: Exports): UserFunction | undefined {
  const status = functionExport(exports, 'status');
  if (status !== undefined || !exports['oneLeaderPerTerm']) return status;
  throw mistake(
    misspellingOf('status', exports) ?? 'oneLeaderPerTerm needs status',
    `Export ${SIGNATURES.status}, which returns the node's role and term.`,
  );
}

function functionExport(exports: Exports, name: keyof typeof SIGNATURES): UserFunction | undefined {
  const value = exports[name];
  if (value === undefined || typeof value === 'function') return value as UserFunction | undefined;
  throw mistake(`${name} is ${show(value)}, not a function`, `Write it as ${SIGNATURES[name]}.`);
}

function membersExport(value: unknown): FileMembers | undefined {
  if (value === undefined) return undefined;
  if (!isRecord(value)) throw mistake(`members is ${show(value)}, not an object`, MEMBERS_HINT);
  const parts = membersOf(value);
  const missing = REQUIRED_CALLS.filter((key) => parts[key] === undefined);
  if (missing.length > 0) throw mistake(`members needs ${missing.join(' and ')}`, MEMBERS_HINT);
  for (const [key, type] of Object.entries(MEMBER_TYPES)) {
    if (parts[key] !== undefined && typeof parts[key] !== type)
      throw mistake(`members.${key} is ${show(parts[key])}, not a ${type}`, MEMBERS_HINT);
  }
  return parts as unknown as FileMembers;
}

/** Says which names look like misspellings of these exports. */
export function controlWarnings(exports: Exports, { members }: FileControls): readonly string[] {
  const unknown = Object.keys(members ?? {}).filter((key) => !(key in MEMBER_TYPES));
  return [
    ...unknown.map((key) => `ignoring members.${key}.${guess(key, Object.keys(MEMBER_TYPES))}`),
    ...Object.keys(SYNONYMS).flatMap((name) => misspellingOf(name, exports) ?? []),
  ];
}

function misspellingOf(name: string, exports: Exports): string | undefined {
  if (name in exports) return undefined;
  const similar = Object.keys(exports).find((key) => resembles(key, name, SYNONYMS[name]) && hasFunction(exports[key]));
  return similar && `unknown export "${similar}". Did you mean ${name}?`;
}

function hasFunction(value: unknown): boolean {
  return (isRecord(value) ? Object.values(value) : [value]).some((each) => typeof each === 'function');
}
