import { isRace, namesNodes, NS_PER_MS, type RecordedFault } from '../../src/internal.js';
import { listOf } from '../shared/words.js';

/** `kill one of n2` */
export function name({ nemesis, kind, targets }: RecordedFault): string {
  const isPlain = targets.length === 0 || namesNodes(kind) || isRace({ nemesis, kind });
  return `${nemesis} ${kind}${isPlain ? '' : ` of ${listOf(targets)}`}`;
}

export function tookEffect({ effect }: RecordedFault): boolean {
  return effect?.observed === true;
}

export function events({ startIndex, endIndex }: RecordedFault): readonly number[] {
  return endIndex === undefined ? [startIndex] : [startIndex, endIndex];
}

export function lengthMs({ from, undoing }: RecordedFault): number {
  return (undoing - from) / NS_PER_MS;
}

export function showSeconds(ms: number): string {
  return `${ms < 10_000 ? Math.round(ms / 100) / 10 : Math.round(ms / 1000)} s`;
}
