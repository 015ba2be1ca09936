import { FaultlineError } from '../../src/errors.js';
import { History } from '../../src/history/history.js';
import type { Op } from '../../src/history/op.js';
import type { OpTable } from '../../src/history/table/index.js';
import type { CheckContext, Checker, CheckResult } from '../../src/plugin/checker.js';
import { judge } from '../../runner/registry/checkers.js';
import { defined } from '../../runner/shared/defined.js';

export { checkerOf } from '../../runner/registry/checkers.js';

/**
 * Runs the checkers of a workload on the events of a file, and merges their results into one. `table` holds the same
 * events. Throws FaultlineError `checker-crash` if a checker crashed and no other found a violation.
 */
export async function checkEvents(
  checkers: readonly Checker[],
  events: readonly Op[],
  { clients }: OpTable,
  options: Pick<CheckContext, 'initial' | 'timeLimitMs' | 'memoryLimitBytes' | 'deadline'>,
): Promise<CheckResult> {
  // Checkers know clients by number.
  const numbered = events.map((op) => {
    const process = clients?.get(String(op.process));
    return process === undefined ? op : { ...op, process };
  });
  const context = { ...options, nodes: [], nemeses: [], livenessBoundMs: Infinity };
  const { valid, outcomes } = await judge(checkers, History.from(numbered), context);
  const crash = outcomes.find((outcome) => outcome.status === 'crash');
  if (crash !== undefined && valid !== false)
    throw new FaultlineError('checker-crash', `checker ${crash.name} crashed: ${crash.error}`, {
      hint: 'Fix the checker, or report the crash if it is built in.',
    });
  const judged = outcomes.filter((outcome) => outcome.status === 'judged');
  // As in a run, a coverage checker never proves a violation.
  const decisive = judged.filter(({ judges, result }) =>
    judges === 'coverage' && result.valid === false ? valid === 'unknown' : result.valid === valid,
  );
  const results = decisive.map(({ result }) => result);
  const figures = judged.flatMap(({ result }) => result.figures ?? []);
  return {
    ...results[0],
    valid,
    summary: results.map(({ summary }) => summary).join('; '),
    anomalies: results.flatMap(({ anomalies }) => anomalies),
    ...defined({ figures: figures.length === 0 ? undefined : figures }),
  };
}
