import { FaultlineError, messageOf } from '../../../src/errors.js';
import { nodeCountOf } from '../../../src/options/host-options.js';
import { usageError } from '../../../src/options/option-spec.js';
import { messageWithPlace } from '../../../src/plugin/client-errors.js';
import type { System } from '../../../src/plugin/system.js';
import type { TargetOptions as Options } from '../../deployed/resolve.js';
import { askedPromise, judgedPromise } from '../../registry/promised.js';
import { pluginFlags } from '../../shared/plugin-files.js';
import { guess, lookUp } from '../../shared/suggest.js';
import { powerAnswer } from './power.js';

/** Merges the settings that the bugs need with the `-o` options, and determines the system's promise for them. */
export function configure(system: System, options: Options) {
  const bugs = options.bug ?? [];
  const known = Object.fromEntries((system.bugs ?? []).map((bug) => [bug.name, bug]));
  const settings = bugs.map((bug) => lookUp(`bug of ${system.name}`, bug, known).setting);
  const option = Object.assign({}, ...settings, options.option) as Record<string, unknown>;
  const systemOptions = bugs.length === 0 ? option : { ...option, bugs };
  const parsed = system.options.safeParse(systemOptions);
  const nodes = nodeCountOf(options, system.nodes);
  if (parsed.success)
    return {
      option,
      systemOptions,
      survivesPower: powerAnswer(system, parsed.data, nodes),
      promiseFor: (workload: string) =>
        judgedPromise(askedPromise(options.promise, workload) ?? promiseOf(system, parsed.data, workload, nodes)),
      adviceFor: (workload: string) => system.advice?.(parsed.data, workload, nodes),
    };
  const names = Object.keys((system.options as { readonly shape?: object }).shape ?? {});
  const issue = parsed.error.issues[0];
  if (issue?.code === 'invalid_value' && issue.path.length === 1) {
    const name = String(issue.path[0]);
    const [value, allowed] = [String(option[name]), issue.values.map(String)];
    const problem =
      name in option ? `"${value}" is not an allowed value.${guess(value, allowed)}` : 'a value is required';
    throw usageError(`-o ${name}: ${problem}`, `Use one of: ${allowed.join(', ')}.`);
  }
  const unknown = issue?.code === 'unrecognized_keys' ? issue.keys[0] : undefined;
  const problem =
    unknown === undefined
      ? `${issue?.path.join('.') ?? ''}: ${issue?.message ?? messageOf(parsed.error)}`
      : `${unknown}: ${system.name} has no such option.${guess(unknown, names)}`;
  const list = system.optionWorkloads === undefined ? `faultline reference${pluginFlags()}` : 'The manual';
  throw usageError(`-o ${problem}`, `${list} lists the options of ${system.name}.`);
}

/** Calls the adapter's `promise`, which may throw to reject an option value. */
function promiseOf(system: System, options: unknown, workload: string, nodes: number): string | undefined {
  try {
    return system.promise?.(options, workload, nodes);
  } catch (error) {
    if (error instanceof FaultlineError) throw error;
    throw new FaultlineError('bad-plugin', `system "${system.name}": promise: ${messageWithPlace(error)}`, {
      hint: `Check the -o options and the promise function in the adapter of ${system.name}.`,
      cause: error,
    });
  }
}
