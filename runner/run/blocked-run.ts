/** Does for a process that a native call has blocked what it could no longer do itself. */
import { appendFileSync } from 'node:fs';
import { asSuccessor } from '../../src/control/open-clusters.js';
import { hide } from '../../src/secrets/hide.js';
import { wallClock } from '../../src/time/clock.js';
import { clusters } from '../registry/built-ins.js';
import type { CliContext } from '../shared/context.js';
import type { Affairs, Legacy } from '../shared/stalls/succession.js';
import { CRASH_MARK } from '../store/crash.js';
import { FILES, RunFolder } from '../store/run-folder.js';
import { addToIndex } from '../store/run-index.js';
import { rowOf, type RunRow } from '../store/run-row.js';

/** Removes the nodes of the process that this one has replaced, and stores its run as crashed. */
export async function settle({ clusters: open = [], run, message }: Legacy, context: CliContext): Promise<void> {
  for (const { provider, runId } of open) await asSuccessor(() => removeLeftovers(provider, runId, context));
  if (run !== undefined) storeAsCrashed(run, message);
}

/** The nodes' logs stay in the private folder, because only the process that has ended knew all their secrets. */
export function storeAsCrashed({ dir, root }: NonNullable<Affairs['run']>, message: string): RunRow {
  const folder = RunFolder.open(dir);
  const seconds = (wallClock().getTime() - Date.parse(folder.run().started)) / 1000;
  appendFileSync(folder.path(FILES.log), `${seconds.toFixed(3).padStart(9)} ${CRASH_MARK}${hide(message)}\n`);
  const row = rowOf(folder, root);
  addToIndex(root, row);
  return row;
}

/** The nodes of a process that has ended would take the processors from the runs that follow. */
export async function removeLeftovers(provider: string, runId: string, { err }: CliContext): Promise<void> {
  const onFailure = (): void => err('faultline: not everything could be removed; run faultline clean\n');
  try {
    await clusters[provider]?.clean({ dryRun: false, runId, onFailure });
  } catch {
    onFailure();
  }
}
