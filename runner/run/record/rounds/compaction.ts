import { labelOf, type Node } from '../../../../src/control/cluster.js';
import { messageOf } from '../../../../src/errors.js';
import { COMPACTION, type CompactionNote } from '../../../../src/history/notes.js';
import { heeding } from '../../../../src/time/within.js';
import { defined } from '../../../shared/defined.js';
import type { Recording } from '../recording.js';

export const COMPACT_MS = 10_000;

/** Asks the running nodes with data to compact their logs, except the `spared` ones, and notes which of them did. */
export async function compactLogs(
  { run, recorder }: Pick<Recording, 'run' | 'recorder'>,
  spared: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const compact = run.system.compact?.bind(run.system);
  if (compact === undefined) return;
  const limit = run.clock.within(COMPACT_MS, signal);
  const nodes: string[] = [];
  let failure: string | undefined;
  const ask = async (node: Node): Promise<void> => {
    try {
      if ((await node.state()) !== 'running') return;
      await heeding(limit, compact(node, run, limit));
      nodes.push(node.name);
    } catch (error) {
      failure ??= `compact failed at ${labelOf(node)}: ${messageOf(error)}`;
    }
  };
  const asked = run.cluster.nodes.filter(({ name, tier }) => !spared.includes(name) && tier?.keepsData !== false);
  await Promise.all(asked.map(ask));
  if (signal.aborted) return;
  const note: CompactionNote = {
    nodes: nodes.sort(),
    ...defined({ failure }),
    ...(run.system.compactKeepsLog === true && { keepsLog: true }),
  };
  recorder.note('runner', COMPACTION, note);
}
