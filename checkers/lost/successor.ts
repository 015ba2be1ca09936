/** Finds the change of leader that followed a lost write. */
import { firstPosition, leaderNote, type History, type RecordedFault } from '../../src/internal.js';
import { showShards } from '../shared/words.js';

/** A leader that the monitor saw, and when, in nanoseconds. */
export interface Successor {
  readonly node: string;
  readonly group: string | undefined;
  readonly time: number;
  /** The leader of the same group before it. */
  readonly previous: string | undefined;
}

interface Write {
  readonly time: number;
  /** The node that acknowledged it, if known. */
  readonly node: string | undefined;
  /** Whether that node keeps no data. */
  readonly isPassedOn: boolean;
}

export function leaderChangesOf({ notes }: History): readonly Successor[] {
  const latest = new Map<string | undefined, string>();
  const changes: Successor[] = [];
  for (const op of notes) {
    const note = leaderNote(op);
    if (note === undefined) continue;
    const { node, group } = note;
    changes.push({ node, group, time: op.time, previous: latest.get(group) });
    latest.set(group, node);
  }
  return changes;
}

/**
 * The next leader after a write. A history does not say which group or tier got it, so with groups or behind a
 * stateless node, the old leader must have acknowledged the write or been hit by the fault that is blamed.
 */
export function successorOf(
  write: Write,
  fault: RecordedFault | undefined,
  changes: readonly Successor[],
): Successor | undefined {
  const bearsOnWrite = ({ node, group, previous }: Successor): boolean => {
    if (group === undefined && !write.isPassedOn) return node !== write.node;
    if (previous === undefined || previous === node) return false;
    return previous === write.node || fault?.targets.includes(previous) === true;
  };
  const first = firstPosition(changes.length, (position) => (changes[position] as Successor).time > write.time);
  for (let position = first; position < changes.length; position++) {
    const change = changes[position] as Successor;
    if (bearsOnWrite(change)) return change;
  }
  return undefined;
}

export function successorWords({ node, group }: Successor): string {
  return `${node} became the leader${group === undefined ? '' : ` of ${showShards([group])}`}`;
}
