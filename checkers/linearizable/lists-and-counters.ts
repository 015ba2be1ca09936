/**
 * The `append` and `counter` checkers. They check linearizability with the `append-list` and `counter` models, and
 * summarize the findings by kind.
 */
import {
  isUsageError,
  mergeVerdicts,
  plural,
  type Anomaly,
  type CheckContext,
  type Checker,
  type CheckResult,
  type History,
  type Key,
  type Operation,
  type Verdict,
} from '../../src/internal.js';
import { interpretedOperations, likelyTable } from '../meaning/index.js';
import { atMost, budgetOf, expired, outOfTime, remainingMs, within, type Budget } from '../shared/budget.js';
import { inTurns } from '../shared/turns.js';
import { listOf } from '../shared/words.js';
import { checkOperations, unprovedKeys } from './check.js';
import { resultsOf } from './object-history.js';
import { inOrder, type CheckOptions } from './judge.js';
import { modelOf } from './models/index.js';

interface KeyResults {
  readonly valid: Verdict;
  readonly anomalies: readonly Anomaly[];
  readonly keys: readonly CheckResult[];
  readonly facts: Pick<CheckResult, 'reason' | 'extent'>;
  /** The summaries of the keys that hit a limit. */
  readonly undecided: readonly string[];
  /** Whether the lengths or totals that updates return were checked. */
  readonly resultsJudged: boolean;
  /** `3 keys, 120 operations`. */
  readonly size: string;
}

/** Checks lists with appends and whole-list reads. It is fastest if the elements are unique. */
export const append: Checker = {
  name: 'append',
  description:
    'Every list of unique elements is linearizable. No acknowledged element is lost, duplicated or reordered, ' +
    'and no element appears without being appended.',
  judges: 'safety',
  stands: () => true,
  independentKeys: true,
  check: async (history, context) => {
    const { valid, anomalies, keys, facts, undecided, resultsJudged, size } = checkKeys(
      history,
      'append-list',
      context,
    );
    const byKind: Record<string, number> = {};
    for (const { kind } of anomalies) byKind[kind] = (byKind[kind] ?? 0) + 1;
    const kinds = listOf(Object.entries(byKind).map(([kind, n]) => `${n} × ${kind}`));
    const summary =
      valid === 'unknown'
        ? `undecided: ${listOf(undecided, 3)}`
        : `${valid ? 'lists are linearizable' : kinds} (${size})`;
    const searched = keys.filter(({ details }) => details?.searched !== 0).length;
    return {
      valid,
      summary,
      anomalies,
      ...facts,
      details: { keys: keys.length, searched, lengthsJudged: resultsJudged, byKind },
    };
  },
};

/** Checks counters. A number returned by an addition is the new total, unless all additions echo their amount. */
export const counter: Checker = {
  name: 'counter',
  description:
    'Every counter total is explained by the additions, in an order that respects real time. ' +
    'No addition is lost or applied twice.',
  judges: 'safety',
  stands: () => true,
  independentKeys: true,
  check: async (history, context) => {
    const { valid, anomalies, keys, facts, undecided, resultsJudged, size } = checkKeys(history, 'counter', context);
    const kinds = listOf([...new Set(anomalies.map(({ kind, title }) => title ?? kind))]);
    const invalidKeys = plural(keys.filter((key) => key.valid === false).length, 'key');
    const undecidedKeys = `${undecided.length} of ${plural(keys.length, 'key')}`;
    const summary =
      valid === 'unknown'
        ? `all totals are within bounds, but ${undecidedKeys} could not be decided: ${listOf(undecided, 3)}`
        : `${valid ? 'counters are linearizable' : `${kinds} on ${invalidKeys}`} (${size})`;
    const details = { keys: keys.length, totalsJudged: resultsJudged, undecided: undecided.length };
    return { valid, summary, anomalies, ...facts, details };
  },
};

/** Shorter keys share one watchdog, because starting one for each would take longer than checking them. */
const SHORT_KEY = 500;
/** The part of the time that a key gets at first. Each later turn starts again, so few keys should need one. */
const FIRST_TURN = 1 / 32;

const PROVED: CheckResult = { valid: true, summary: '', anomalies: [], details: { searched: 0 } };

/**
 * Proves most keys on the whole table, and checks the others in turns, smallest first. Keys share few states, and
 * this way each gets all of the memory.
 */
function checkKeys(history: History, modelName: string, context: CheckContext): KeyResults {
  const model = modelOf(modelName);
  const results = resultsOf(history.table, model);
  const budget = budgetOf(context);
  const unproved = within(budget, () => unprovedIn(history, modelName, { ...context, results, draw: false }));
  const all = [...history.clientsByKey].sort(([, a], [, b]) => a.length - b.length);
  const suspects = all.filter(([key]) => unproved?.has(key) !== false).map(([, ofKey]) => ofKey);
  const judged = new Map<Iterable<Operation>, CheckResult>();
  const unwatched = context.deadline && { ...context.deadline, graceMs: Infinity };
  const check = (ofKey: Iterable<Operation>, turn: Budget): CheckResult =>
    interpretedOperations([...ofKey], modelName, { ...context, isRun: true }, (meant) =>
      checkOperations(meant, model, {
        ...context,
        timeLimitMs: remainingMs(turn),
        deadline: meant.length > SHORT_KEY ? context.deadline : unwatched,
        results,
        draw: false,
      }),
    );
  // If this is interrupted, the verdicts so far stand.
  within(budget, () =>
    inTurns(suspects, suspects.length, { budget, firstMs: FIRST_TURN * remainingMs(budget) }, (ofKey, { ms }) => {
      const turn = atMost(budget, ms);
      const result = check(ofKey, turn);
      if (result.valid === false || judged.get(ofKey)?.valid !== false) judged.set(ofKey, result);
      // If a violation was found late in the turn, the next one can explain it better.
      return result.valid === true || !expired(turn);
    }),
  );
  const proved = Array.from({ length: all.length - suspects.length }, () => PROVED);
  const keys = [...suspects.map((ofKey) => judged.get(ofKey) ?? outOfTime(budget.timeMs)), ...proved];
  const valid = mergeVerdicts(keys.map((key) => key.valid));
  const open = keys.filter((key) => key.valid === 'unknown');
  const affected = keys.filter((key) => key.valid === false).length;
  const reason = valid === 'unknown' ? open[0]?.reason : undefined;
  return {
    valid,
    facts: { ...(reason && { reason }), extent: { unit: 'key', total: keys.length, affected, undecided: open.length } },
    anomalies: inOrder(keys.flatMap(({ anomalies }) => anomalies)),
    keys,
    undecided: open.map(({ summary }) => summary),
    resultsJudged: results === 'judge',
    size: `${plural(keys.length, 'key')}, ${plural(history.table.size, 'operation')}`,
  };
}

/** Undefined if every key must be checked by itself, which then also reports a malformed operation. */
function unprovedIn(
  { table }: History,
  model: string,
  options: CheckOptions,
): ReadonlySet<Key | undefined> | undefined {
  try {
    return unprovedKeys(likelyTable(table, model, { initial: options.initial, isRun: true }), modelOf(model), options);
  } catch (error) {
    if (isUsageError(error)) return undefined;
    throw error;
  }
}
