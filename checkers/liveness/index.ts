import {
  SKIPPED,
  type CheckContext,
  type Checker,
  type CheckResult,
  type History,
  type OperationList,
  type UnknownReason,
  type Verdict,
} from '../../src/internal.js';
import { endIndexAt, failureAt, keyAt } from '../shared/rows.js';
import { listOf } from '../shared/words.js';
import { availabilityOf } from './availability.js';
import { Needs, type Need } from './needs.js';
import { phaseAfterHealing, phaseOfQuorum, progressOf, type Progress, type Standard } from './progress.js';
import { onlyRefused, servedTest } from './refusals.js';
import { anomalyOf, briefOf, partlyServed } from './stuck.js';

const CUT_SHORT: UnknownReason = {
  kind: 'too-little-evidence',
  brief: 'The run ended before it could show that the system recovers.',
  advice: 'Run it again. If the system recovers slowly, raise --liveness-bound.',
};

/**
 * Checks that the system recovered. Within the bound after all faults are healed, every kind of operation that is
 * attempted must succeed at every node, and every key and every client must see a success. The final operations are
 * retried until they succeed. False means "safe but stuck": there were no wrong results, but also no progress.
 */
export const liveness: Checker = {
  name: 'liveness',
  description:
    'After healing, operations succeed again within the bound at every node, on every key and for every client.',
  judges: 'liveness',
  check: async (history, context) => check(history, context),
};

function check(history: History, context: CheckContext): CheckResult {
  const phase = phaseAfterHealing(history);
  const availability = availabilityOf(history);
  if (phase === undefined) {
    return {
      valid: 'unknown',
      summary: 'the history has no final phase: it was cut short before the faults were healed',
      anomalies: [],
      reason: CUT_SHORT,
      details: { availability },
    };
  }
  const { table } = history;
  const isServed = servedTest(history);
  const standard = { history, isServed, boundMs: context.livenessBoundMs };
  const operations = tellingOperations(history, context);
  const needs = new Needs(history, operations, context);
  const tried = operations.where((row) => endIndexAt(table, row) > phase.startIndex);
  const fresh = tried.where((row) => (table.invoked[row] as number) > phase.startIndex);
  const judged = (need: Need): Progress => progressOf(need, phase, standard);
  const places = needs.ofPlaces(fresh, tried).map(judged);
  const unmet = places.filter(({ state }) => state !== 'served').map(({ need }) => need);
  const findings = [...aloneIn(operations, needs, standard), ...places, ...needs.ofClients(fresh, unmet).map(judged)];
  const stuck = findings.filter(({ state }) => state === 'stuck');
  const open = findings.filter(({ state }) => state === 'open');
  const isAnyAt = (node: string, { rows }: OperationList): boolean => rows.some((row) => table.sentTo(row) === node);
  const untried = context.nodes.filter((node) => !isAnyAt(node, tried) && isAnyAt(node, operations));
  const partly = partlyServed(operations, stuck, standard);
  const isTotal = !tried.rows.some(isServed);
  const recoveryMs = recoveryTimes(places);
  const isUnproven = tried.length === 0 || open.length > 0 || untried.length > 0;
  let valid: Verdict = true;
  if (stuck.length > 0) valid = false;
  else if (isUnproven) valid = 'unknown';
  const phrases = [
    summaryOf({ stuck, open, untried, tried, isTotal, recoveryMs }, context),
    ...partly.map(({ f, at }) => `in the whole run, ${f} succeeded only at ${listOf(at)}`),
  ];
  return {
    valid,
    summary: phrases.join('; '),
    anomalies: [
      ...stuck.map((finding) => ({
        ...anomalyOf(finding, partly, standard),
        brief: briefOf(finding, isTotal, standard),
      })),
      ...(valid === true ? onlyRefused(fresh.where(isServed), history) : []),
    ],
    ...(valid === 'unknown' && { reason: CUT_SHORT }),
    details: { recoveryMs, boundMs: context.livenessBoundMs, availability },
  };
}

/** Leaves out the operations on broken keys, and those that were skipped. */
function tellingOperations({ table, clients }: History, { brokenKeys }: CheckContext): OperationList {
  return clients.where((row) => {
    const key = keyAt(table, row);
    const isBroken = key !== undefined && brokenKeys?.has(key) === true;
    return !isBroken && failureAt(table, row)?.code !== SKIPPED;
  });
}

/** While a quorum is left alone, each of its clients must succeed within the bound. */
function aloneIn(operations: OperationList, needs: Needs, standard: Standard): readonly Progress[] {
  const phase = phaseOfQuorum(standard.history);
  if (phase === undefined) return [];
  const { invoked, sentTo } = standard.history.table;
  const { startIndex, endIndex, quorum = [] } = phase;
  const atQuorum = operations.where((row) => {
    const index = invoked[row] as number;
    return index > startIndex && index < endIndex && quorum.includes(sentTo(row) ?? '');
  });
  return needs.ofQuorum(atQuorum).map((need) => progressOf(need, phase, standard));
}

/** For each kind of operation at each node, the milliseconds from the healing to its first success. */
function recoveryTimes(places: readonly Progress[]): Readonly<Record<string, number>> {
  return Object.fromEntries(
    places.flatMap(({ need, firstOkMs }) =>
      firstOkMs === undefined || need.key !== undefined ? [] : [[need.name, firstOkMs]],
    ),
  );
}

/** How the system fared after healing. */
interface Recovery {
  readonly stuck: readonly Progress[];
  readonly open: readonly Progress[];
  readonly untried: readonly string[];
  readonly tried: OperationList;
  /** Whether no operation at all succeeded. */
  readonly isTotal: boolean;
  readonly recoveryMs: Readonly<Record<string, number>>;
}

function summaryOf({ stuck, open, untried, tried, isTotal, recoveryMs }: Recovery, context: CheckContext): string {
  const bound = `${context.livenessBoundMs / 1000} s`;
  const namesOf = (unmet: readonly Progress[]): string => listOf(unmet.map(({ need }) => need.name));
  if (stuck.length > 0) {
    const lack = isTotal ? 'no operation succeeded' : `${namesOf(stuck)} had no success`;
    return `stuck: ${lack} within ${bound} after healing`;
  }
  if (tried.length === 0) return 'no operation was tried after healing';
  if (open.length > 0)
    return `the history ends before the bound of ${bound} after healing, with no success yet for ${namesOf(open)}`;
  if (untried.length > 0) return `no operation was tried at ${listOf(untried)} after healing`;
  return (
    `all clients and nodes succeeded again within ${Math.max(0, ...Object.values(recoveryMs)) / 1000} s after ` +
    `healing (bound ${bound})`
  );
}
