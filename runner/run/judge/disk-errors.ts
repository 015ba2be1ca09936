/** A failed write or sync can damage a file that the program reads only at its next start. */
import type { RecordedFault } from '../../../src/history/faults.js';
import type { FaultSpan } from '../../analysis/spans.js';
import type { Evidence } from './evidence.js';

const ERROR_KINDS: readonly string[] = ['full-disk', 'fsync-error'];

/** The disk errors whose damage, if any, a node has first met when one of these faults restarted it. */
export function diskErrorsBefore(faults: readonly FaultSpan[], { history }: Evidence): readonly FaultSpan[] {
  const all = history.spans.faults;
  const errorsByRestart = errorsBeforeRestarts(all.map(({ note }) => note));
  const errors = new Set(faults.flatMap(({ note }) => errorsByRestart.get(note) ?? []));
  return all.filter(({ note }) => errors.has(note));
}

/** What a valid run has not shown if no node was killed after a disk error. */
export function diskErrorAdvice({ history: { faults } }: Evidence): string | undefined {
  const error = faults.find(isDiskError);
  if (error === undefined || errorsBeforeRestarts(faults).size > 0) return undefined;
  return (
    'A disk error can damage a file that a node reads only when it starts. ' +
    `To test that, use --nemesis disk/${error.kind},kill.`
  );
}

/** For each restart that has any, the last disk error of each of its nodes since that node's previous start. */
function errorsBeforeRestarts(faults: readonly RecordedFault[]): ReadonlyMap<RecordedFault, readonly RecordedFault[]> {
  const found = new Map<RecordedFault, readonly RecordedFault[]>();
  const lastErrors = new Map<string, RecordedFault>();
  for (const fault of faults) {
    if (isDiskError(fault)) for (const node of fault.targets) lastErrors.set(node, fault);
    if (!isRestart(fault)) continue;
    const errors = fault.targets.flatMap((node) => lastErrors.get(node) ?? []);
    if (errors.length > 0) found.set(fault, errors);
    for (const node of fault.targets) lastErrors.delete(node);
  }
  return found;
}

export function isDiskError({ nemesis, kind, effect }: RecordedFault): boolean {
  return nemesis === 'disk' && ERROR_KINDS.includes(kind) && effect?.observed === true;
}

function isRestart({ harm, effect }: RecordedFault): boolean {
  return harm.state === 'killed' && effect?.observed !== false;
}
