/** Works out which faults may have led to the finding of a life. */
import { changesData } from '../../../src/history/changes.js';
import { kindOfFile } from '../../../src/history/crash-points.js';
import type { RecordedFault } from '../../../src/history/faults.js';
import type { Operation } from '../../../src/history/op.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { placeOf, type Incident } from '../../analysis/incident.js';
import type { Plan } from '../../store/schema.js';
import { damageOf } from '../judge/power-damage.js';

/** The faults with these needs take away or damage what a node has written. */
const DISK_NEEDS: readonly string[] = ['power-loss', 'disk-damage', 'full-disk', 'slow-disk'];

/** A write was lost just when most disks were harmed, some harm to a disk came before, or none that matters. */
export type DiskRole = 'likely' | 'possible' | 'none';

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
  const { before, since } = faultsAround(incident, history);
  // The first of two claims to lead was right, however long ago it was made.
  if (incident?.sign === 'claim') return before.at(-1);
  const harmful = incident === undefined ? undefined : since.find((fault) => harmsDisks(fault, plan));
  return harmful ?? since[0] ?? before.at(-1);
}

export function diskRoleIn(incident: Incident | undefined, history: AnalyzedHistory, plan: Setting): DiskRole {
  const { before, since } = faultsAround(incident, history);
  const lost = incident?.lost;
  if (lost !== undefined && since.some((fault) => harmsDisks(fault, plan) && mayHaveTaken(fault, lost, history)))
    return 'likely';
  // The others make up for what a few nodes have lost.
  const mayBe = before.some((fault) => harmsDisks(fault, plan)) || since.some((fault) => isOfDisk(fault, plan));
  return mayBe ? 'possible' : 'none';
}

/**
 * The kind of file that the power failures around an incident have damaged because it was never synced, if there is
 * just one. Such a file makes a node fail or answer wrongly in many ways, depending on what is left of it.
 */
export function unsyncedFileIn(incident: Incident | undefined, history: AnalyzedHistory): string | undefined {
  const { before, since } = faultsAround(incident, history);
  const faults = new Set([...since, ...before.slice(-1)].map(({ startIndex }) => startIndex));
  const damage = history.powerCuts.filter(({ fault }) => faults.has(fault.startIndex)).flatMap((cut) => damageOf(cut));
  const paths = damage
    .filter(({ isMinor }) => !isMinor)
    .flatMap((one) => {
      if (one.kind === 'emptied') return one.step.path;
      return one.kind === 'unsynced' && one.file.synced === undefined ? one.file.path : [];
    });
  const [kind, ...others] = new Set(paths.map(kindOfFile));
  return others.length === 0 ? kind : undefined;
}

/** False if a power failure has recorded what it took back, and none of that is as old as the write. */
function mayHaveTaken({ startIndex }: RecordedFault, write: Operation, { powerCuts }: AnalyzedHistory): boolean {
  const cuts = powerCuts.filter(({ fault }) => fault.startIndex === startIndex);
  const damage = cuts.flatMap((cut) => damageOf(cut, placeOf(write).time));
  return cuts.length === 0 || damage.some(({ isMinor }) => !isMinor);
}

/** The faults before an incident, and those among them since all was last well. */
function faultsAround(incident: Incident | undefined, history: AnalyzedHistory) {
  const wellNs = incident?.from.time ?? lastWriteNs(history);
  const before = history.faults.filter((fault) => history.onsetOf(fault) <= (incident?.at.time ?? Infinity));
  return { before, since: before.filter(({ to }) => to >= wellNs) };
}

/** Whether a fault could harm the disks of most nodes, which no protocol can make up for. */
function harmsDisks(fault: RecordedFault, plan: Setting): boolean {
  return 2 * fault.targets.length > plan.nodes && isOfDisk(fault, plan);
}

function isOfDisk({ nemesis }: RecordedFault, { nemesisTraits }: Setting): boolean {
  return nemesisTraits[nemesis]?.needs.some((need) => DISK_NEEDS.includes(need)) === true;
}

function lastWriteNs({ clients }: AnalyzedHistory): number {
  const last = clients.findLast(({ invoke, completion }) => completion?.type === 'ok' && changesData(invoke));
  return last?.completion?.time ?? 0;
}
