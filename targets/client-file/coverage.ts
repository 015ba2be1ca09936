/** Which of a client file's workloads a first run should take, and what a run of one of them leaves untested. */
import { andList, orList } from '../../src/text.js';
import { isLevel } from '../../runner/registry/promises.js';
import type { ClientFile } from './exports.js';
import { SIZED_WORKLOADS } from './value-sizes.js';

const TRANSACTIONS = 'list-append';
const SMALL_VALUES = 'All values were small numbers; to test large ones, export valueBytes.';

/**
 * Transactions exercise more of a system than single calls do. But those without a level are held to the strictest one,
 * which the file's author may not have meant.
 */
export function preferredWorkloadOf(file: ClientFile): string | undefined {
  const level = file.promise(TRANSACTIONS);
  const namesLevel = level !== undefined && isLevel(level);
  return namesLevel && TRANSACTIONS in file.workloads ? TRANSACTIONS : undefined;
}

/** Sentences for a valid run of this workload. */
export function untestedIn(file: ClientFile, workload: string): readonly string[] {
  const others = Object.keys(file.workloads).filter((name) => name !== workload);
  const hasOnlySmallValues = file.valueBytes === undefined && SIZED_WORKLOADS.includes(workload);
  return [
    ...(others.length > 0 ? [otherWorkloadsSentence(others)] : []),
    ...(hasOnlySmallValues ? [SMALL_VALUES] : []),
  ];
}

function otherWorkloadsSentence(names: readonly string[]): string {
  return `The client also has ${andList(names)}, which this run did not test; use --workload ${orList(names)}.`;
}
