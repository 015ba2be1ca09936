import type { Verdict } from '../../src/internal.js';

/** The isolation levels, the strongest first, each with the levels that it implies directly. */
const IMPLIES = {
  'strict-serializable': [
    'strong-session-serializable',
    'serializable+linearizable-keys',
    'serializable+external-reads',
    'strong-snapshot-isolation',
  ],
  'strong-session-serializable': ['serializable', 'strong-session-snapshot-isolation'],
  'serializable+linearizable-keys': ['serializable'],
  'serializable+external-reads': ['serializable'],
  serializable: ['repeatable-read', 'update-serializable', 'snapshot-isolation'],
  'strong-snapshot-isolation': ['strong-session-snapshot-isolation', 'strong-read-committed'],
  'strong-session-snapshot-isolation': ['snapshot-isolation', 'parallel-snapshot-isolation'],
  'update-serializable': ['consistent-view'],
  'repeatable-read': ['cursor-stability', 'monotonic-atomic-view'],
  'snapshot-isolation': ['prefix', 'consistent-view'],
  'parallel-snapshot-isolation': ['causal', 'consistent-view'],
  'consistent-view': ['cursor-stability', 'monotonic-view'],
  prefix: ['monotonic-atomic-view'],
  causal: ['read-atomic'],
  'read-atomic': ['monotonic-atomic-view', 'strong-session-read-committed'],
  'monotonic-view': ['monotonic-atomic-view'],
  'cursor-stability': ['read-committed'],
  'monotonic-atomic-view': ['read-committed'],
  'strong-read-committed': ['strong-session-read-committed', 'strong-read-uncommitted'],
  'strong-session-read-committed': ['read-committed', 'strong-session-read-uncommitted'],
  'read-committed': ['read-uncommitted'],
  'strong-read-uncommitted': ['strong-session-read-uncommitted'],
  'strong-session-read-uncommitted': ['read-uncommitted'],
  'read-uncommitted': [],
} as const;

export type IsolationLevel = keyof typeof IMPLIES;

/** The isolation levels. Each comes before the levels that it implies. */
export const ISOLATION_LEVELS = Object.keys(IMPLIES) as readonly IsolationLevel[];

const IMPLIED = new Map<IsolationLevel, ReadonlySet<IsolationLevel>>();
for (const level of ISOLATION_LEVELS.toReversed())
  IMPLIED.set(level, new Set([level, ...IMPLIES[level].flatMap((weaker) => [...IMPLIED.get(weaker)!])]));

/** Whether every history that keeps `strong` also keeps `weak`. A level implies itself. */
export function implies(strong: IsolationLevel, weak: IsolationLevel): boolean {
  return IMPLIED.get(strong)!.has(weak);
}

/** Those of the levels that no other one implies. */
export function strongestOf<L extends IsolationLevel>(levels: readonly L[]): readonly L[] {
  return levels.filter((level) => !levels.some((other) => other !== level && implies(other, level)));
}

type MinorLevel = `strong-${'' | 'session-'}read-${'committed' | 'uncommitted'}`;
export type MajorLevel = Exclude<IsolationLevel, MinorLevel>;

/**
 * Whether a level is one of Elle's variants of read committed and read uncommitted. No database promises them, and
 * nearly every history keeps them, so a verdict names them only if they were asked for.
 */
export function isMinor(level: IsolationLevel): level is MinorLevel {
  return level.startsWith('strong-') && implies('strong-read-committed', level);
}

export const MAJOR_LEVELS: readonly MajorLevel[] = ISOLATION_LEVELS.filter((level) => !isMinor(level));

/** The strongest levels that hold, without the minor ones other than the promise. */
export function strongestKept(
  levels: Readonly<Record<IsolationLevel, Verdict>>,
  promise: IsolationLevel,
): readonly IsolationLevel[] {
  return strongestOf(
    ISOLATION_LEVELS.filter((level) => levels[level] === true && (level === promise || !isMinor(level))),
  );
}

/** Whether a level can be judged only if the history records real time. */
export function needsTime(level: IsolationLevel): boolean {
  return level.startsWith('serializable+') || implies(level, 'strong-read-uncommitted');
}

/**
 * Whether a history keeps a level if each of its disjoint groups of keys does. Sessions and real time order
 * transactions across groups, but the strict level composes all the same, as linearizability does.
 */
export function isLocal(level: IsolationLevel): boolean {
  if (level === 'strict-serializable') return true;
  return !needsTime(level) && !implies(level, 'strong-session-read-uncommitted');
}
