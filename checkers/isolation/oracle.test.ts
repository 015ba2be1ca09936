import { describe, expect, it } from 'vitest';
import { implies, ISOLATION_LEVELS, needsTime, type IsolationLevel } from './levels.js';
import type { Verdicts } from './testing/brute-force.js';
import { checked } from './testing/checked.js';
import { sampleFrom } from './testing/steps.js';

const but = (...forbidding: IsolationLevel[]) => ISOLATION_LEVELS.filter((level) => !forbidding.includes(level));

const UNCOMMITTED = ['read-uncommitted', 'strong-session-read-uncommitted', 'strong-read-uncommitted'] as const;
const COMMITTED = [...UNCOMMITTED, 'read-committed', 'strong-session-read-committed', 'strong-read-committed'] as const;
const STABLE = [...COMMITTED, 'cursor-stability'] as const;
const MONOTONIC = ['monotonic-view', 'monotonic-atomic-view'] as const;
const ATOMIC = [...STABLE, ...MONOTONIC, 'read-atomic'] as const;
const SKEWED = ISOLATION_LEVELS.filter((level) => !/serializable|repeatable/.test(level));

interface Example {
  readonly name: string;
  readonly kind: string;
  readonly lines: readonly string[];
  readonly timing?: 'session' | 'inTurn';
  readonly needsLists?: true;
  readonly allowed: readonly IsolationLevel[];
}

const EXAMPLES: readonly Example[] = [
  {
    name: 'a dirty write',
    kind: 'dirty-write',
    lines: ['w x 1, w y 1', 'w x 2, w y 2', 'r x 1.2, r y 2.1'],
    needsLists: true,
    allowed: [],
  },
  { name: 'circular reads', kind: 'circular-reads', lines: ['w x 1, r y 1', 'w y 1, r x 1'], allowed: UNCOMMITTED },
  {
    name: "a read of a later transaction's write",
    kind: 'circular-reads',
    lines: ['r x 1', 'w x 1'],
    timing: 'inTurn',
    allowed: but(
      'strong-read-committed',
      'strong-snapshot-isolation',
      'strict-serializable',
      'serializable+linearizable-keys',
      'serializable+external-reads',
    ),
  },
  {
    name: 'appends against the order of real time',
    kind: 'dirty-write',
    lines: ['w x 1', 'w x 2', 'r x 2.1'],
    timing: 'inTurn',
    needsLists: true,
    allowed: ISOLATION_LEVELS.filter((level) => !needsTime(level)),
  },
  { name: 'a fractured read', kind: 'fractured-read', lines: ['w x 1, w y 1', 'r x 1, r y nil'], allowed: STABLE },
  {
    name: 'a fractured read with the older value first',
    kind: 'fractured-read',
    lines: ['w x 1, w y 1', 'r y nil, r x 1'],
    allowed: [...STABLE, ...MONOTONIC],
  },
  {
    name: 'a lost update',
    kind: 'lost-update',
    lines: ['r x nil, w x 1', 'r x nil, w x 2'],
    allowed: [...COMMITTED, ...MONOTONIC, 'read-atomic', 'causal', 'prefix'],
  },
  {
    name: 'broken causality',
    kind: 'causality-violation',
    lines: ['w x 1', 'r x 1, w y 1', 'r x nil, r y 1'],
    allowed: ATOMIC,
  },
  {
    name: 'a long fork',
    kind: 'long-fork',
    lines: ['w x 1', 'w y 1', 'r x 1, r y nil', 'r y 1, r x nil'],
    allowed: [...ATOMIC, 'causal', 'consistent-view', 'parallel-snapshot-isolation', 'update-serializable'],
  },
  { name: 'write skew', kind: 'write-skew', lines: ['r x nil, w y 1', 'r y nil, w x 1'], allowed: SKEWED },
  {
    name: 'the read-only anomaly',
    kind: 'dependency-cycle',
    lines: ['r x nil, r y nil, w y 1', 'r x nil, w x 2', 'r x 2, r y nil'],
    allowed: SKEWED,
  },
  {
    name: 'a session that misses its own write',
    kind: 'read-your-writes',
    lines: ['w x 1', 'r x nil'],
    timing: 'session',
    allowed: [
      ...STABLE,
      ...MONOTONIC,
      'consistent-view',
      'prefix',
      'snapshot-isolation',
      'repeatable-read',
      'update-serializable',
      'serializable',
      'serializable+external-reads',
    ],
  },
  {
    name: 'a stale read',
    kind: 'stale-read',
    lines: ['w x 1', 'r x nil'],
    timing: 'inTurn',
    allowed: but('strong-snapshot-isolation', 'strict-serializable', 'serializable+linearizable-keys'),
  },
];

it.each([
  ['strong-session-read-committed', ['r x 1', 'w x 1'], 'circular-reads'],
  ['strong-session-read-uncommitted', ['w x 1', 'w x 2', 'r x 2.1'], 'monotonic-writes'],
] as const)('%s is the weakest level that forbids %j in a session', (level, lines, kind) => {
  const verdicts = ISOLATION_LEVELS.filter((other) => !other.startsWith('serializable+')).map((other) => [
    other,
    !implies(other, level),
  ]);
  const { groups } = checked(
    sampleFrom(lines, true, 'session'),
    level,
    Object.fromEntries(verdicts) as Partial<Verdicts>,
  );
  expect(groups[0]?.kind).toBe(kind);
});

describe.each(['lists', 'registers'])('the textbook anomalies, on %s', (model) => {
  const hasLists = model === 'lists';
  it.for(EXAMPLES.filter(({ needsLists }) => hasLists || !needsLists))('$name', (example) => {
    const { lines, timing, allowed, kind } = example;
    const verdicts = Object.fromEntries(ISOLATION_LEVELS.map((level) => [level, allowed.includes(level)]));
    for (const promise of ISOLATION_LEVELS) {
      const { groups } = checked(sampleFrom(lines, hasLists, timing), promise, verdicts);
      // A level with real time but no sessions sees only that the write had completed.
      const name = kind === 'read-your-writes' && promise === 'serializable+linearizable-keys' ? 'stale-read' : kind;
      expect(groups[0]?.kind, promise).toBe(allowed.includes(promise) ? undefined : name);
    }
  });
});
