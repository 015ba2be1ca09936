/*
 * Readers for the notes that the processes `runner` and `monitor` add to a history. Each returns undefined for any
 * other event, and for a note whose value has the wrong form.
 */
import { isRecord } from './is-record.js';
import type { Op } from './op.js';
import type { RoundEnd, RoundStart } from './rounds.js';

/** The phases of a run, in order; `step` and `core` are optional. */
const PHASES = ['provision', 'step', 'load', 'heal', 'core', 'final', 'done'] as const;
export type Phase = (typeof PHASES)[number];

/** The healthy quorum of the core phase, and the fault on each other node. */
export interface CoreNote {
  readonly core: readonly string[];
  readonly ailments: Readonly<Record<string, string>>;
}

/** A change of leader, as the monitor saw it. */
export interface LeaderNote {
  readonly node: string;
  readonly term: string;
  /** The group that it leads, if the system has groups. */
  readonly group?: string;
  /** Set if the system reports no term, so that `term` is only the monitor's own count of leaders. */
  readonly counted?: true;
  /** Since when it has claimed to lead, in nanoseconds, if another node counted as the leader until now. */
  readonly since?: number;
}

/** The latest leader has stopped leading without a successor, or leads again in the same term. */
export interface LeadingNote extends LeaderNote {
  readonly leads: boolean;
}

/** The first time that a node said of itself that it leads a term, in one life of its program. */
export interface ClaimNote {
  readonly node: string;
  readonly term: string;
  /** The group that it claims to lead, unless that is the whole system. */
  readonly group?: string;
  /** The `life` in its status. */
  readonly life?: string;
  /** Without one, how often the run had restarted the node. Absent if it did so while the answer was on its way. */
  readonly restarts?: number;
}

/** A node is about to be restarted. Noted only where the claims depend on it. */
export interface RestartNote {
  readonly node: string;
}

/** What a node says of itself in one poll. */
export interface Role {
  /** Absent if the node gave no answer. */
  readonly leads?: boolean;
  /** The system's own word for the role. */
  readonly role?: string;
  readonly term?: string;
  /** The group in which the node has this role, unless that is the whole system. */
  readonly group?: string;
  /** Set if all that is known is whether the system's `primaries` named the node. */
  readonly listed?: true;
}

/** A node's role has changed between two polls. Times are in nanoseconds. */
export interface RoleChange extends Role {
  readonly node: string;
  /** When the last poll began that still found the previous role. */
  readonly after: number;
  /** When the new role was seen. */
  readonly seen: number;
}

/**
 * The changes of the nodes' own roles that one poll has found. Each has the `node`, and the times `after` and `seen`
 * between which it came. The new role has `leads`, and `role`, `term` and `group` if they are known. Without `leads`,
 * the node gave no answer. With `listed`, only `primaries` was asked. A simulation has no such notes.
 */
export type RolesNote = readonly RoleChange[];

/** A node's program has exited, and faultline had neither caused nor allowed that. */
export interface ExitNote {
  readonly node: string;
  /** `SIGABRT`, `exit code 1` or `out of memory`. */
  readonly how: string;
  /** False if the system has declared such an exit, or a signal from outside caused it. A fault may still excuse it. */
  readonly isCrash: boolean;
  /** Set unless its output or its signal shows a bug. Any fault that takes away what the node needs then excuses it. */
  readonly mayBeDeliberate?: true;
  /** Set if its own message is about a peer, the network or the disk. */
  readonly blamesSurroundings?: true;
  /** Set if that message is an uncaught error or a panic, of a program that is not meant to end like that. */
  readonly isUncaught?: true;
  /** The first line of its last output that says why. */
  readonly line?: string;
  /** Its last lines, if it was starting again after a crash at a point. */
  readonly failedStart?: string;
  /** Names the process, such as `node worker.js`, if only that has ended and the node's program went on. */
  readonly child?: string;
}

/** The members of each group, by name. The monitor notes them all whenever it learns of a change. */
export type GroupsNote = Readonly<Record<string, readonly string[]>>;

/** Whether each group has received data, noted at the end of a run. Groups whose gauges do not tell are omitted. */
export type GroupDataNote = Readonly<Record<string, boolean>>;

/** The nodes that led at once when the run began. Noted only if there were several, and the system has no groups. */
export type SeveralLeadersNote = readonly string[];

/** The shard that holds each key of the transactions from now on, such as `k1/b`. Null stands for an unknown one. */
export type ShardsNote = Readonly<Record<string, string | null>>;

/** The pairs of tiers between which traffic has passed so far. The runner notes them whenever there are more. */
export type TalksNote = readonly (readonly [string, string])[];

/** How far each node's wall clock is ahead of the controller's, in milliseconds. Silent nodes are omitted. */
export type ClocksNote = Readonly<Record<string, number>>;

/**
 * The machine was overloaded for the `ms` milliseconds before this note. A run that is alone measures that only after
 * its load.
 */
export interface OverloadNote {
  readonly ms: number;
  /** The most runs that could be in progress at once. */
  readonly parallel: number;
  /** Set if it was a machine of the nodes, and not the one on which faultline runs. */
  readonly isRemote?: true;
}

/**
 * faultline's own thread had no time to spare for the `ms` milliseconds before this note, of which it spent `waitedMs`
 * waiting for a processor. Noted only during a load with `--rate`.
 */
export interface BusyNote {
  readonly ms: number;
  readonly waitedMs: number;
}

/** The final phase ran out of time before it had read `count` of its `total` keys. */
export interface UnreadNote {
  readonly count: number;
  readonly total: number;
  readonly example: string;
  /** Set if it had stopped reaching new keys. Otherwise it was too slow. */
  readonly hasStalled?: true;
}

/** The time limits of a client that has measured its calls in a trial, in milliseconds. */
export interface LimitsNote {
  /** How long the client waits for each request of a call. It keeps this limit by itself. */
  readonly requestMs: number;
  /** How long a whole call may take. */
  readonly callMs: number;
  /** The least time in which the system can show that it has recovered. */
  readonly recoveryMs: number;
}

/** The nodes that have just compacted their logs on request, and the first error of another node. */
export interface CompactionNote {
  readonly nodes: readonly string[];
  readonly failure?: string;
  /** See `System.compactKeepsLog`. */
  readonly keepsLog?: true;
}

/** Whether an event is a note of the runner: any, or one named `f`. */
export function isRunnerNote(op: Op, f = op.f): boolean {
  return op.process === 'runner' && op.f === f;
}

/** Whether an event is a note of the monitor: any, or one named `f`. */
export function isMonitorNote(op: Op, f = op.f): boolean {
  return op.process === 'monitor' && op.f === f;
}

/** The phase that an event starts. */
export function phaseOf(op: Op): Phase | undefined {
  return isRunnerNote(op, 'phase') ? PHASES.find((phase) => phase === op.value) : undefined;
}

/** The runner's notes around an audit: a final phase in the middle of the load, while no fault is in force. */
export const AUDIT = 'audit';
export const AUDIT_END = 'audit-end';

/** The runner's note that the load ends because the history already shows a violation. */
export const VIOLATED = 'violated';

/** The runner's note of a finding that the check during the load has proved. */
export const PROVED = 'proved';

/** The runner's note that the load ends because a longer history could not be judged. Its value is a `Resource`. */
export const SHORTAGE = 'shortage';
export const RESOURCES = ['memory', 'heap', 'disk'] as const;
export type Resource = (typeof RESOURCES)[number];

/** The resource that has ended the load, and when. */
export function shortageIn(notes: readonly Op[]): { readonly resource: Resource; readonly time: number } | undefined {
  const note = notes.find((op) => isRunnerNote(op, SHORTAGE));
  const resource = RESOURCES.find((name) => name === note?.value);
  return note && resource && { resource, time: note.time };
}

/** The runner's note that the load ends because a membership change is taking too long. */
export const MEMBERS_MISSING = 'members-missing';

/** The runner's note that the load ends because a system with `survivesOneLoss` has not recovered from one. */
export const NEVER_READY = 'never-ready';
/** The load ended, because clients were still failing when the liveness bound after a round had passed. */
export const NOT_RECOVERED = 'not-recovered';

/** The runner's note of a wrong answer in the trial of a trusted client. */
export const WRONG_IN_TRIAL = 'wrong-in-trial';

/** The runner's note that reads may show a write that is never acknowledged, and is later rolled back. */
export const DIRTY_READS = 'dirty-reads';

/** The runner's note that calls fail because of the client's own state. Its value is the evidence, in words. */
export const STUCK_CLIENT = 'stuck-client';

/** The runner's note of a mistake in the client that has shown only after the history's last call. */
export const REFUSED_CLIENT = 'refused-client';

/** The runner's note of the operations that could not be checked for hidden errors. Its value lists their names. */
export const UNCHECKED_OPERATIONS = 'unchecked-operations';

/** The runner's note of the findings among a trial's operations that later events may undo. */
export const DOUBTED_IN_TRIAL = 'doubted-in-trial';

/** The runner's note of a line that a workload has for the user. */
export const NEWS = 'news';

/** The runner's note of how far a workload has got, in a few words for the progress line. */
export const PROGRESS = 'progress';

/** The name of a `CompactionNote`. */
export const COMPACTION = 'compaction';

/** The name of a `LimitsNote`. */
export const LIMITS = 'limits';

/** The name of an `UnreadNote`. */
export const UNREAD = 'unread';

/**
 * The event that starts a phase, if the run got that far. An audit that finds a violation has no end, and takes the
 * place of the phases `heal` and `final`.
 */
export function phaseStart(ops: readonly Op[], phase: Phase): Op | undefined {
  const start = ops.find((op) => phaseOf(op) === phase);
  if (start !== undefined || (phase !== 'heal' && phase !== 'final')) return start;
  const last = ops.findLast((op) => isRunnerNote(op, AUDIT) || isRunnerNote(op, AUDIT_END));
  return last?.f === AUDIT ? last : undefined;
}

/** The runner's note that the load has stood still for this many milliseconds, while its first pass was judged. */
export const JUDGED = 'judged';

/** The time from which the faults of a script count: the start of the load, plus the time for which it stood still. */
export function loadOriginNs(notes: readonly Op[]): number | undefined {
  const load = phaseStart(notes, 'load');
  const pauses = notes.filter((op) => isRunnerNote(op, JUDGED));
  return load && pauses.reduce((time, { value }) => time + Number(value) * 1e6, load.time);
}

/** The index of the event at which the load last went on after an audit, or -1. */
export function lastAuditEnd(ops: readonly Op[]): number {
  return ops.findLast((op) => isRunnerNote(op, AUDIT_END))?.index ?? -1;
}

/** The reads of an audit are no longer final once the load has gone on. Returns the same list if there are none. */
export function withoutAuditMarks(ops: readonly Op[]): readonly Op[] {
  const end = lastAuditEnd(ops);
  return end < 0 ? ops : ops.map((op) => withoutAuditMark(op, end));
}

/** The same for one event. `end` is the result of `lastAuditEnd`. */
export function withoutAuditMark(op: Op, end: number): Op {
  if (op.final === undefined || op.index > end) return op;
  const { final: _, ...unmarked } = op;
  return unmarked;
}

/** The quorum that had to make progress alone, the note that names it, and the start of the next phase. */
export function corePhaseOf(ops: readonly Op[]): (CoreNote & { start: Op; end: Op | undefined }) | undefined {
  const start = ops.find((op) => isRunnerNote(op, 'core'));
  const { core, ailments } = fieldsOf(start?.value);
  if (start === undefined || !Array.isArray(core) || !isRecord(ailments)) return undefined;
  const end = ops.find((op) => op.index > start.index && phaseOf(op) !== undefined);
  return { core: core as CoreNote['core'], ailments: ailments as CoreNote['ailments'], start, end };
}

export function roundStartNote(op: Op): RoundStart | undefined {
  return isRunnerNote(op, 'round') && isRecord(op.value) ? (op.value as unknown as RoundStart) : undefined;
}

export function roundEndNote(op: Op): RoundEnd | undefined {
  if (!isRunnerNote(op, 'round-end') || !isRecord(op.value)) return undefined;
  const { elections, reactions } = op.value;
  return { ...op.value, elections: recordsIn(elections), reactions: recordsIn(reactions) } as unknown as RoundEnd;
}

export function leaderNote(op: Op): LeaderNote | undefined {
  return isMonitorNote(op, 'leader') ? leaderIn(op.value) : undefined;
}

export function leadingNote(op: Op): LeadingNote | undefined {
  const leader = isMonitorNote(op, 'leading') ? leaderIn(op.value) : undefined;
  return leader && { ...leader, leads: fieldsOf(op.value)['leads'] === true };
}

export function groupsNote(op: Op): GroupsNote | undefined {
  if (!isMonitorNote(op, 'groups') || !isRecord(op.value)) return undefined;
  return Object.values(op.value).every(Array.isArray) ? (op.value as GroupsNote) : undefined;
}

export function groupDataNote(op: Op): GroupDataNote | undefined {
  if (!isMonitorNote(op, 'group-data') || !isRecord(op.value)) return undefined;
  return Object.values(op.value).every((has) => typeof has === 'boolean') ? (op.value as GroupDataNote) : undefined;
}

export function severalLeadersNote(op: Op): SeveralLeadersNote | undefined {
  return isMonitorNote(op, 'several-leaders') && Array.isArray(op.value) ? op.value.map(String) : undefined;
}

export function shardsNote(op: Op): ShardsNote | undefined {
  return isMonitorNote(op, 'shards') && isRecord(op.value) ? (op.value as ShardsNote) : undefined;
}

/** The key of a step as findings call it, such as `k1/b`. `group` is the key of its transaction. */
export function stepKeyName(group: Op['key'], name: string | number): string {
  return group === undefined ? String(name) : `${group}/${name}`;
}

export function compactionNote(op: Op): CompactionNote | undefined {
  const isNote = isRunnerNote(op, COMPACTION) && Array.isArray(fieldsOf(op.value)['nodes']);
  return isNote ? (op.value as CompactionNote) : undefined;
}

export function talksNote(op: Op): TalksNote | undefined {
  if (!isRunnerNote(op, 'talks') || !Array.isArray(op.value)) return undefined;
  return op.value.every(Array.isArray) ? (op.value as unknown as TalksNote) : undefined;
}

export function claimNote(op: Op): ClaimNote | undefined {
  if (!isMonitorNote(op, 'claim')) return undefined;
  const { node, term } = fieldsOf(op.value);
  return typeof node === 'string' && typeof term === 'string' ? (op.value as ClaimNote) : undefined;
}

export function rolesNote(op: Op): RolesNote | undefined {
  if (!isMonitorNote(op, 'roles') || !Array.isArray(op.value)) return undefined;
  return op.value.every(isRoleChange) ? op.value : undefined;
}

/** The node that is about to be restarted. */
export function restartNote(op: Op): RestartNote['node'] | undefined {
  const node = isMonitorNote(op, 'restart') ? fieldsOf(op.value)['node'] : undefined;
  return typeof node === 'string' ? node : undefined;
}

export function exitNote(op: Op): ExitNote | undefined {
  if (!isMonitorNote(op, 'exit')) return undefined;
  const { node, how, isCrash, mayBeDeliberate, blamesSurroundings, isUncaught, line, failedStart, child } = fieldsOf(
    op.value,
  );
  if (typeof node !== 'string' || typeof how !== 'string') return undefined;
  return {
    node,
    how,
    isCrash: isCrash === true,
    ...(typeof child === 'string' && { child }),
    ...(mayBeDeliberate === true && { mayBeDeliberate }),
    ...(blamesSurroundings === true && { blamesSurroundings }),
    ...(isUncaught === true && { isUncaught }),
    ...(typeof line === 'string' && { line }),
    ...(typeof failedStart === 'string' && { failedStart }),
  };
}

export function clocksNote(op: Op): ClocksNote | undefined {
  if (!isMonitorNote(op, 'clocks') || !isRecord(op.value)) return undefined;
  return Object.values(op.value).every(Number.isFinite) ? (op.value as ClocksNote) : undefined;
}

export function overloadNote(op: Op): OverloadNote | undefined {
  if (!isMonitorNote(op, 'overload')) return undefined;
  const { ms, parallel, isRemote } = fieldsOf(op.value);
  if (typeof ms !== 'number' || typeof parallel !== 'number') return undefined;
  return { ms, parallel, ...(isRemote === true && { isRemote }) };
}

export function busyNote(op: Op): BusyNote | undefined {
  if (!isMonitorNote(op, 'busy')) return undefined;
  const { ms, waitedMs } = fieldsOf(op.value);
  return typeof ms === 'number' && typeof waitedMs === 'number' ? { ms, waitedMs } : undefined;
}

export function unreadNote(op: Op): UnreadNote | undefined {
  if (!isRunnerNote(op, UNREAD)) return undefined;
  const { count, total, example, hasStalled } = fieldsOf(op.value);
  const hasNumbers = typeof count === 'number' && typeof total === 'number';
  if (!hasNumbers) return undefined;
  return { count, total, example: String(example), ...(hasStalled === true && { hasStalled }) };
}

/** The limits that a run's client has measured before the load, if any. */
export function limitsIn(ops: readonly Op[]): LimitsNote | undefined {
  const { requestMs, callMs, recoveryMs } = fieldsOf(ops.find((op) => isRunnerNote(op, LIMITS))?.value);
  if (typeof requestMs !== 'number' || typeof callMs !== 'number' || typeof recoveryMs !== 'number') return undefined;
  return { requestMs, callMs, recoveryMs };
}

function leaderIn(value: unknown): LeaderNote | undefined {
  const { node, term, group, counted, since } = fieldsOf(value);
  if (typeof node !== 'string' || (typeof term !== 'string' && typeof term !== 'number')) return undefined;
  return {
    node,
    term: String(term),
    ...(typeof group === 'string' && { group }),
    ...(counted === true && { counted }),
    ...(typeof since === 'number' && { since }),
  };
}

function isRoleChange(value: unknown): value is RoleChange {
  const { node, after, seen, role = '', term = '', group = '' } = fieldsOf(value);
  const hasTimes = typeof after === 'number' && typeof seen === 'number';
  return hasTimes && [node, role, term, group].every((text) => typeof text === 'string');
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return isRecord(value) ? value : {};
}

function recordsIn(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value.filter(isRecord) : [];
}
