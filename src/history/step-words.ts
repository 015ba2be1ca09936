import type { CrashPoint, FileOperation } from './crash-points.js';

const NOUNS: Readonly<Record<string, string>> = {
  truncate: 'truncation',
  remove: 'removal',
  create: 'creation',
  extend: 'extension',
  overwrite: 'overwriting',
};

/** Names a step, as in "the rename of state.tmp to state". `show` prepares a path for printing. */
export function nameStep({ step, path, to }: FileOperation, show = (text: string): string => text): string {
  if (step === 'write') return `a write to ${show(path)}`;
  return `the ${NOUNS[step] ?? step} of ${show(path)}${to === undefined ? '' : ` to ${show(to)}`}`;
}

/** "right before the rename of state.tmp to state, while it was starting" */
export function namePoint(point: CrashPoint): string {
  return momentOf(point) + phaseOf(point);
}

/** "a write to wal/#.log failed with ENOSPC" */
export function nameFailure(point: CrashPoint): string {
  const phase = point.phase === 'serving' ? '' : ' during a start';
  const step = point.isLong === true ? `a long write to ${point.path}` : nameStep(point, showFolder);
  const where = point.addsPage === true ? ' at the end of a page' : '';
  return `${step} failed with ${point.error}${where}${phase}`;
}

/** "n1 was crashed right before a write to log", or "n1 had a disk error: a write to log failed with ENOSPC" */
export function pointClause(node: string, point: CrashPoint): string {
  if (point.error === undefined) return `${node} was crashed ${namePoint(point)}`;
  return `${node} had a disk error: ${nameFailure(point)}`;
}

function showFolder(path: string): string {
  return path === '.' ? 'its data folder' : path;
}

function phaseOf({ phase }: CrashPoint): string {
  return phase === 'serving' ? '' : `, while it was ${phase.replace('-', ' ')}`;
}

function momentOf(point: CrashPoint): string {
  const step = nameStep(point, showFolder);
  const change = point.follows && (NOUNS[point.follows] ?? point.follows);
  if (point.overtakes === true) {
    const lost = change === undefined ? 'the new names and sizes' : `the last ${change}`;
    return `during ${step}, when overwritten pages had reached the disk without ${lost}`;
  }
  if (change === undefined) return `right ${point.side} ${step}`;
  return `right ${point.side} ${step} that followed ${point.follows === 'extend' ? 'an' : 'a'} ${change}`;
}
