import type { Op } from '../../../src/history/op.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import type { StoredAnomaly, StoredResults } from '../../store/schema.js';
import { syntheticRun, type StoredParts } from './synthetic-run.js';

/** The length of a synthetic run, and of the part of it before the healing. */
const ROUND_MS = 30_000;
const HEALING_MS = 26_500;
const KEYS = 8;
const PROCESSES = 10_000;

export interface LongRun {
  /** Each round is a synthetic run of 30 s with four faults and keys of its own. */
  readonly rounds: number;
  /** The number of client operations in each round. */
  readonly operations: number;
  /** The rounds that have a finding on their first key. */
  readonly failing?: readonly number[];
  readonly clocks?: boolean;
}

/** A synthetic run that is repeated many times, with one healing at its end. */
export function longRun({ rounds, operations, failing = [], clocks = false }: LongRun): StoredParts {
  const base = syntheticRun({ seed: 1, operations, clocks, verdict: failing.length > 0 ? 'invalid' : 'valid' });
  const numbers = Array.from({ length: rounds }, (_, round) => round);
  const ops: Op[] = [];
  const anomalies: StoredAnomaly[] = [];
  for (const round of numbers) {
    const start = ops.length;
    for (const op of base.ops) if (isPlayed(op, round, rounds)) ops.push(moved(op, round, ops.length));
    if (failing.includes(round)) anomalies.push(findingOn(round * KEYS, ops.slice(start)));
  }
  const faults = numbers.flatMap((round) =>
    base.results.faults.map((fault) => {
      const fromMs = fault.fromMs + round * ROUND_MS;
      return { ...fault, fromMs, toMs: fromMs + 3000 };
    }),
  );
  const list = numbers.map((round) => ({ sequence: 'mixed', fromMs: round * ROUND_MS, text: 'Four faults.' }));
  const loadMs = (rounds - 1) * ROUND_MS + HEALING_MS;
  const results: StoredResults = {
    ...base.results,
    checkers: base.results.checkers.map((checker, n) => (n === 0 ? { ...checker, anomalies } : checker)),
    faults,
    rounds: { summary: `${rounds} rounds.`, aimed: 0, replaced: 0, unitMs: 1000, loadMs, list },
    events: ops.length,
  };
  return { ...base, plan: { ...base.plan, timeMs: loadMs }, results, ops };
}

function isPlayed({ f, value }: Op, round: number, rounds: number): boolean {
  return f !== 'phase' || round === (value === 'load' ? 0 : rounds - 1);
}

function moved(op: Op, round: number, index: number): Op {
  const { process, key } = op;
  const time = op.time + round * ROUND_MS * NS_PER_MS;
  if (typeof process !== 'number') return { ...op, index, time };
  return { ...op, index, time, process: process + round * PROCESSES, key: Number(key) + round * KEYS };
}

function findingOn(key: number, ops: readonly Op[]): StoredAnomaly {
  const proof = ops.filter((op) => op.key === key && op.type === 'ok').slice(0, 3);
  return { kind: 'stale-read', key, message: `A stale read on key ${key}.`, ops: proof.map(({ index }) => index) };
}
