import type { Op } from '../../../src/history/op.js';
import { NS_PER_MS, NS_PER_S } from '../../../src/time/clock.js';
import type { StoredAnomaly } from '../../store/schema.js';
import { syntheticRun, type StoredParts } from './synthetic-run.js';

/** An operation of a proof. By default it is ok, echoes its value and takes 5 ms. */
export interface Call extends Partial<Pick<Op, 'key' | 'value' | 'type'>> {
  readonly f: string;
  readonly result?: unknown;
  readonly ms?: number;
}

/** About as long as a headline can be. */
const SENTENCE =
  'n2 returned a list without 1250 of accounts/europe, although another node had acknowledged the element far earlier.';

/** An invalid run whose only finding consists of these calls, which begin a second apart during a fault. */
export function runWithProof(calls: readonly Call[], overrides: Partial<StoredAnomaly> = {}): StoredParts {
  const base = syntheticRun({ seed: 1, operations: 0, verdict: 'invalid' });
  const pause = { process: 'nemesis/pause', f: 'start', time: 0, value: { kind: 'one', targets: ['n2'] } } as const;
  const events: Omit<Op, 'index'>[] = [
    { ...pause, type: 'invoke' },
    { ...pause, type: 'info' },
  ];
  calls.forEach(({ f, key = 'k1', value = null, result = value, type = 'ok', ms = 5 }, i) => {
    const common = { f, key, process: i, node: `n${(i % 5) + 1}` };
    const time = (i + 1) * NS_PER_S;
    events.push(
      { ...common, type: 'invoke', time, value },
      { ...common, type, time: time + ms * NS_PER_MS, value: result },
    );
  });
  const ops = events.sort((a, b) => a.time - b.time).map((event, index) => ({ ...event, index }));
  const anomalies = [{ kind: 'stale-read', message: SENTENCE, ops: [...ops.keys()].slice(2), ...overrides }];
  const checkers = [{ name: 'custom', judges: 'safety' as const, valid: false, summary: 'wrong', anomalies }];
  return { ...base, ops, results: { ...base.results, headline: SENTENCE, checkers } };
}

/** The smallest proof: a read misses a write. */
export function staleRead(): StoredParts {
  return runWithProof([{ f: 'write', value: 22 }, { f: 'read' }]);
}

/** A run in which only the first two of ten operations succeed. */
export function stuckRun(): StoredParts {
  const calls = Array.from({ length: 10 }, (_, i): Call => ({ f: 'write', value: i, type: i < 2 ? 'ok' : 'fail' }));
  const { results, ...run } = runWithProof(calls, { kind: 'stuck' });
  const checkers = results.checkers.map((checker) => ({ ...checker, judges: 'liveness' as const }));
  const text = `${SENTENCE} ${SENTENCE}`;
  return { ...run, results: { ...results, kind: 'liveness', checkers, cause: text, advice: text } };
}
