import { usageError } from '../../../src/options/option-spec.js';
import type { Workload } from '../../../src/plugin/workload.js';
import { workloads } from '../../registry/built-ins.js';
import { ownName } from '../../registry/models.js';
import { lookUp } from '../../shared/suggest.js';
import { orList } from '../../shared/text.js';

interface Asked {
  readonly statements?: readonly string[] | undefined;
  readonly workload?: readonly string[] | undefined;
}

/**
 * The statements of `--statements`, if this workload has any. Throws a usage error for an unknown one, and if the
 * option would have no effect on any workload that `--workload` names.
 */
export function chosenStatements(
  { statements, workload: named = [] }: Asked,
  workload: Workload | undefined,
): string[] | undefined {
  if (statements === undefined) return undefined;
  const fitting = Object.values(workloads).filter((each) => each.statements !== undefined);
  const names = named.map((name) => ownName(name, workloads));
  if (!fitting.some((each) => each === workload || names.includes(each.name)))
    throw usageError('--statements has no effect here', `Use --workload ${orList(fitting.map(({ name }) => name))}.`);
  if (workload?.statements === undefined) return undefined;
  const known = Object.fromEntries(workload.statements.map((name) => [name, name]));
  return statements.map((name) => lookUp('statement', name.toLowerCase().replaceAll(/[\s_]+/g, '-'), known));
}
