import { plural, showCount } from '../../src/internal.js';
import { atMost, remainingMs, type Budget } from '../shared/budget.js';
import { blocksOf, valueFaults, type Blocks } from './blocks.js';
import { cacheFault } from './cache.js';
import { demandGraph } from './demands.js';
import { explainCycle, explainExhausted } from './explain-order.js';
import type { LevelResult } from './levels.js';
import { saturate } from './saturate.js';
import type { Register, Steps } from './steps.js';
import { isLinearizable } from './stronger.js';
import { findWitness } from './witness.js';

/**
 * Checks all registers together for sequential consistency (Lamport, "How to Make a Multiprocessor Computer That
 * Correctly Executes Multiprocess Programs", IEEE ToC C-28(9), 1979). An operation with an unknown outcome follows the
 * earlier operations of its session, but is unordered relative to the later ones.
 *
 * The problem is NP-complete, so the check has three parts. The first two are exact and find most violations.
 * 1. Look for violations within a single register.
 * 2. Derive ordering constraints until they contradict each other.
 * 3. Search for an order. This is fast if the history is nearly linearizable. Otherwise it runs until it has tried
 *    everything or hits a limit.
 *
 * If a short search finds no order, half of the time goes to proving linearizability, unless that is known to fail.
 */
export function sequential(history: Steps, budget: Budget, mayBeLinearizable = true): LevelResult {
  const faults = history.registers.flatMap((register) => valueFaults(history, register));
  if (faults.length > 0) {
    return {
      valid: false,
      summary: `not sequentially consistent: ${plural(faults.length, 'impossible value')}`,
      anomalies: faults,
    };
  }
  const blocks = blocksOf(history);
  const incoherent = history.registers.flatMap((register: Register) =>
    register.repeated === undefined ? (cacheFault(history, register, blocks) ?? []) : [],
  );
  if (incoherent.length > 0) {
    return {
      valid: false,
      summary: `not sequentially consistent: cache consistency already fails on ${plural(incoherent.length, 'key')}`,
      anomalies: incoherent,
    };
  }
  return byStages(history, blocks, budget, mayBeLinearizable);
}

/**
 * The lanes tracked and the dead ends allowed at each stage. A nearly linearizable history needs no derived
 * constraints, and the lanes of a few long sessions usually expose a contradiction. Only the remaining cases get the
 * full time limit.
 */
const STAGES = [
  { lanes: 0, deadEnds: 1024 },
  { lanes: 64, deadEnds: 8192 },
  { lanes: Infinity, deadEnds: Infinity },
] as const;

function byStages(history: Steps, blocks: Blocks, budget: Budget, mayBeLinearizable: boolean): LevelResult {
  const graph = demandGraph(history, blocks);
  const of = history.steps.filter(({ required }) => required).length;
  let open: LevelResult | undefined;
  let rounds = 0;
  for (const { lanes, deadEnds } of STAGES) {
    const saturation =
      lanes === 0 ? undefined : saturate(graph, history, blocks, atMost(budget, remainingMs(budget) / 2), lanes);
    rounds += saturation?.rounds ?? 0;
    const detail = { steps: history.steps.length, rounds, demands: graph.edges };
    const cycle = graph.cycle();
    if (cycle !== undefined) {
      return {
        valid: false,
        summary: 'not sequentially consistent: the ordering constraints contradict each other',
        anomalies: [explainCycle(cycle, graph, history, blocks)],
        detail,
      };
    }
    const last = saturation !== undefined && saturation.limit !== 'lanes';
    const found = findWitness(graph, history, blocks, budget, last ? Infinity : deadEnds);
    if (found.kind === 'valid') {
      return {
        valid: true,
        summary: `sequentially consistent (${plural(history.steps.length, 'operation')})`,
        anomalies: [],
        detail,
      };
    }
    if (found.kind === 'invalid') {
      return {
        valid: false,
        summary: 'not sequentially consistent: an exhaustive search found no legal order',
        anomalies: [explainExhausted(history, found.placed, of, found.stuck)],
        detail,
      };
    }
    if (lanes === 0 && mayBeLinearizable && isLinearizable(history, atMost(budget, remainingMs(budget) / 2)))
      return { valid: true, summary: 'sequentially consistent, because it is linearizable', anomalies: [], detail };
    const reached = `${showCount(found.placed)} of ${plural(of, 'operation')}`;
    const message = `the ${found.limit} limit was hit after ordering ${reached}`;
    open = {
      valid: 'unknown',
      summary: `undecided: ${message}`,
      anomalies: [],
      reason: { kind: found.limit === 'memory' ? 'memory-limit' : 'time-limit', message },
      detail: { ...detail, placed: found.placed },
    };
    if (found.limit !== 'dead-ends') break;
  }
  return open as LevelResult;
}
