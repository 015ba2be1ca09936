import { rm } from 'node:fs/promises';
import type { History } from '../../../../src/history/history.js';
import { readRunHistory } from '../../../../runner/run/read-run.js';
import type { FinishedRun } from '../../../../runner/run/report.js';
import { runAndStore } from '../../../../runner/run/run.js';
import type { Target } from '../../../../runner/run/target.js';
import type { CliContext } from '../../../../runner/shared/context.js';
import { FILES } from '../../../../runner/store/run-folder.js';
import { addToIndex } from '../../../../runner/store/run-index.js';
import type { RunRow } from '../../../../runner/store/run-row.js';
import type { StoredPlan } from '../../../../runner/store/schema.js';
import { shrunkFrom } from '../shrink.js';
import { endingAt, firstProof } from './finding.js';
import { scheduleOf } from './schedule.js';
import type { Witness } from './search.js';

export interface RecordedRun extends FinishedRun {
  readonly target: Target;
  readonly history: History;
}

/** Runs a smaller plan. An invalid run stays in the folder `root`, because a second one might not fail. */
export async function runAttempt(
  plan: StoredPlan,
  original: Omit<RecordedRun, 'history'>,
  root: string,
  context: CliContext,
): Promise<RecordedRun> {
  const { target } = original;
  const { dir } = original.folder;
  const onRow = (row: RunRow): void => {
    if (row.verdict === 'invalid' || row.crashed === true) addToIndex(root, row);
  };
  const options = { root, argv: ['shrink', dir], silent: true, isLatest: false, isIndexed: false, onRow };
  const run = await runAndStore(target, shrunkFrom(dir, endingAt(original.results, plan)), options, context);
  const { history } = await readRunHistory(run.folder.path(FILES.history), plan);
  if (run.results.verdict !== 'invalid') await rm(run.folder.dir, { recursive: true });
  return { ...run, target, history };
}

export function witnessOf({ plan, history, results }: RecordedRun, name: string): Witness {
  return { schedule: scheduleOf(plan, history), proof: firstProof(results, history, name) };
}
