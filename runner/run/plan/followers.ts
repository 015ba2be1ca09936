import type { TestOptions } from '../../../src/options/test-options.js';
import type { Choices } from './choices.js';

/** Why a run has followers, if it has any: they belong to its workload, or to the system's default run. */
export function reasonForFollowers(
  options: Partial<TestOptions>,
  choices: Choices,
): 'workload' | 'default' | undefined {
  const { system, workload, ownership, promise } = choices;
  const { operations = [], followsByDefault } = system.client;
  // They trim the log, which may discard the history of other data too.
  if (!operations.includes('trim') || ownership.data !== 'disposable') return undefined;
  // A plug-in may have replaced the workload.
  if (workload.name === 'log' && workload.operations['trim']?.optional === true) return 'workload';
  const isChosen = (options.workload ?? options.promise ?? promise ?? options.bug?.[0]) !== undefined;
  const isDefault = !isChosen && workload.name === system.workloads[0];
  return isDefault && followsByDefault === true ? 'default' : undefined;
}
