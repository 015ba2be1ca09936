/** Picks the fault that has most likely led to the finding of a life. */
import { changesData } from '../../../src/history/changes.js';
import type { RecordedFault } from '../../../src/history/faults.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import type { Incident } from '../../analysis/incident.js';
import type { Plan } from '../../store/schema.js';

/** The faults with these needs take away or damage what a node has written. */
const DISK_NEEDS: readonly string[] = ['power-loss', 'disk-damage', 'full-disk', 'slow-disk'];

type Setting = Pick<Plan, 'nodes' | 'nemesisTraits'>;

/**
 * A loss may show many rounds after its cause, and a system may stay stuck through many. So this is the first fault
 * since all was last well, unless a later one has harmed the disks. Undefined if the finding came before all faults.
 * A system that is stuck has no `incident`.
 */
export function suspectOf(
  incident: Incident | undefined,
  history: AnalyzedHistory,
  plan: Setting,
): RecordedFault | undefined {
  const wellNs = incident?.from.time ?? lastWriteNs(history);
  const before = history.faults.filter((fault) => history.onsetOf(fault) <= (incident?.at.time ?? Infinity));
  const since = before.filter(({ to }) => to >= wellNs);
  const harmful = incident === undefined ? undefined : since.find((fault) => harmsDisks(fault, plan));
  return harmful ?? since[0] ?? before.at(-1);
}

/** Whether a fault could harm the disks of most nodes, which no protocol can make up for. */
export function harmsDisks({ nemesis, targets }: RecordedFault, { nodes, nemesisTraits }: Setting): boolean {
  const needs = nemesisTraits[nemesis]?.needs ?? [];
  return 2 * targets.length > nodes && needs.some((need) => DISK_NEEDS.includes(need));
}

function lastWriteNs({ clients }: AnalyzedHistory): number {
  const last = clients.findLast(({ invoke, completion }) => completion?.type === 'ok' && changesData(invoke));
  return last?.completion?.time ?? 0;
}
