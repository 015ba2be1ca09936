/** A check as a value, so that it can be repeated with another model or on a part of its history. */
import { tableOf, type CheckResult, type Clock, type OpTable } from '../../src/internal.js';
import type { CheckOptions, KeyFinding } from '../linearizable/judge.js';
import type { AnyModel } from '../linearizable/model.js';

export interface Task {
  readonly table: OpTable;
  readonly model: AnyModel;
  readonly options: CheckOptions;
  readonly clock?: Clock | undefined;
}

export type Check = (task: Task) => CheckResult;

const MAX_KEYS = 3;

/** The histories of the first few keys that a check has found invalid. */
export function invalidParts({ details }: CheckResult, table: OpTable): readonly OpTable[] {
  if (table.keys.length === 1) return [table];
  const findings = details?.findings as readonly KeyFinding[];
  const invalid = findings.filter(({ valid }) => valid === false).slice(0, MAX_KEYS);
  return invalid.map(({ key }) => {
    const id = table.keys.indexOf(key);
    const rows = Array.from({ length: table.size }, (_, row) => row).filter((row) => table.key[row] === id);
    return tableOf(rows.map((row) => table.operation(row)));
  });
}
