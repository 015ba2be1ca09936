import { usageError } from '../src/options/option-spec.js';
import type { TestOptions } from '../src/options/test-options.js';
import type { DeployedSystem } from '../src/plugin/known-database.js';
import { workloads } from '../runner/registry/built-ins.js';
import { ownName } from '../runner/registry/models.js';
import { transactionsOrAll } from '../runner/run/plan/advice.js';
import { guess } from '../runner/shared/suggest.js';
import { andList, orList } from '../runner/shared/text.js';

/** Throws a usage error for a `-o` that would have no effect, because the run would pass without what was asked for. */
export function refuseOptions(
  { option = {}, workload = [] }: Partial<Pick<TestOptions, 'option' | 'workload'>>,
  { options, workloads: usual = [], workloadsIfNamed = [], optionWorkloads }: Partial<DeployedSystem>,
  system: string,
): void {
  const names = Object.keys(option);
  const known = Object.keys(options?.shape ?? {});
  const unknown = names.find((name) => !known.includes(name));
  const allowed = known.length === 0 ? 'no options' : `only ${andList(known)}`;
  if (unknown !== undefined) {
    throw usageError(
      `-o ${unknown}: with --compose, --attach, --kube or --at, ${system} takes ${allowed}.${guess(unknown, known)}`,
      'faultline takes the servers as they are. To try another setting, change their own configuration.',
    );
  }
  const affected = optionWorkloads ?? transactionsOrAll(workloadsIfNamed);
  const hasEffect = chosenWorkloads(workload, usual).some((name) => affected.includes(ownName(name, workloads)));
  if (names.length > 0 && !hasEffect) {
    throw usageError(
      `-o ${names[0]} has no effect ${workload.length === 0 ? 'without --workload' : `on ${andList(workload)}`}`,
      `Use --workload ${orList(affected)}.`,
    );
  }
}

/** What `--workload` selects. `usual` are the system's workloads, starting with its default. */
function chosenWorkloads(named: readonly string[], usual: readonly string[]): readonly string[] {
  if (named.length === 0) return usual.slice(0, 1);
  return named.includes('all') ? usual : named;
}
