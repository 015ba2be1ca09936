/** Chooses which requests of a failed round to show, and what to say beside each. */
import { groupBy } from '../../src/history/group-by.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { showSpan } from '../analysis/round-words.js';
import type { TestStep } from '../store/app-tests.js';
import type { NodeNames } from '../store/node-names.js';

/** What came right before the wrong answer is always shown. */
const LAST_STEPS = 6;
/** The share of a shortened round that one call may take. */
const MOST_OF_CALL = 1 / 3;
/** A call was probably held up if it took this long, and this multiple of the quickest in its round. */
const SLOW = { ms: 90, multiple: 5 };

export interface RequestRow {
  readonly step: TestStep;
  /** Whether another call ran at the same time. */
  readonly overlaps: boolean;
  /** Such as "n = 3", "api-1", "took 2.1 s" and "wrong". */
  readonly remarks: readonly string[];
}

export type StepRow = RequestRow | { readonly omitted: number };

/** Separates the requests of a setup that has several. They prepare the round, and seldom explain its failure. */
export function withoutLongSetup(steps: readonly TestStep[]): Record<'setup' | 'rest', readonly TestStep[]> {
  const setup = steps.filter(({ call, isWrong }) => call === 'setup' && isWrong !== true);
  return setup.length > 1 ? { setup, rest: steps.filter((step) => !setup.includes(step)) } : { setup: [], rest: steps };
}

/** A round that is longer than `limit` keeps its unusual calls and its last ones. */
export function stepRows(steps: readonly TestStep[], names: NodeNames, limit: number): readonly StepRow[] {
  const slowMs = Math.max(SLOW.ms, SLOW.multiple * Math.min(...steps.map(msOf)));
  const weight = (step: TestStep): number => (steps.slice(-LAST_STEPS).includes(step) ? 3 : weightOf(step, slowMs));
  const kept = wholeCalls(steps.toSorted((a, b) => weight(a) - weight(b)).reverse(), limit);
  const hasReplicas = new Set(steps.map(({ node }) => node)).size > 1;
  const rows: StepRow[] = [];
  for (const step of steps) {
    const last = rows.at(-1);
    const overlaps = steps.some(({ group, event }) => group === step.group && event !== step.event);
    const isLastOfCall = steps.findLast(({ event }) => event === step.event) === step;
    const remarks = [
      ...(step.n === undefined ? [] : [`n = ${step.n}`]),
      ...(step.isRepeat === true ? ['repeated'] : []),
      ...(hasReplicas && step.node !== undefined ? [names.of(step.node)] : []),
      ...(isLastOfCall && msOf(step) >= slowMs ? [`took ${showSpan(msOf(step))}`] : []),
      ...(isLastOfCall && step.isWrong === true ? ['wrong'] : []),
    ];
    if (kept.has(step)) rows.push({ step, overlaps, remarks });
    else if (last !== undefined && 'omitted' in last) rows[rows.length - 1] = { omitted: last.omitted + 1 };
    else rows.push({ omitted: 1 });
  }
  return rows;
}

/** Takes the calls of these steps in order, as long as they fit. A very long call keeps only its chief requests. */
function wholeCalls(byImportance: readonly TestStep[], limit: number): ReadonlySet<TestStep> {
  if (byImportance.length <= limit) return new Set(byImportance);
  const kept: TestStep[] = [];
  for (const call of groupBy(byImportance, ({ event }) => event).values()) {
    const shown = call.slice(0, MOST_OF_CALL * limit);
    if (kept.length + shown.length <= limit) kept.push(...shown);
  }
  return new Set(kept);
}

function msOf({ startNs, endNs = startNs }: TestStep): number {
  return (endNs - startNs) / NS_PER_MS;
}

function weightOf(step: TestStep, slowMs: number): number {
  if (step.isWrong === true) return 3;
  if (step.effect === 'partial' || step.answer.endsWith('(outcome unknown)')) return 2;
  if (step.isRepeat === true || !/^[2-4]\d\d/.test(step.answer) || msOf(step) >= slowMs) return 2;
  return step.call === 'read' || step.effect === 'none' || step.answer.startsWith('4') ? 0 : 1;
}
