/** Parses the `-o` options of a system, and asks the system what it promises with them. */
import type { z } from 'zod';
import { FaultlineError, messageOf } from '../../../src/errors.js';
import { nodeCountOf } from '../../../src/options/host-options.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import { messageWithPlace } from '../../../src/plugin/client-errors.js';
import { isPowerAnswer, POWER_HINT } from '../../../src/plugin/system-fields/promises.js';
import type { System } from '../../../src/plugin/system.js';
import { askedPromise, judgedPromise } from '../../registry/promised.js';
import { pluginFlags } from '../../shared/plugin-files.js';
import { guess, lookUp } from '../../shared/suggest.js';
import { andList } from '../../shared/text.js';
import { learnSecretsOfOptions } from '../../store/plan-secrets.js';
import type { Plan } from '../../store/schema.js';
import { declaredTiers, type DeclaredTiers } from './declared-tiers.js';

type Options = Partial<TestOptions>;

/** A system's options, and what follows from them. */
export interface Configuration {
  /** The `-o` options, with the settings that the requested bugs need. */
  readonly option: Record<string, unknown>;
  /** The same with the list of bugs, as the system gets them. */
  readonly systemOptions: Record<string, unknown>;
  readonly survivesPower: Plan['survivesPower'];
  readonly declaredTiers: DeclaredTiers;
  /** Returns the promise by which a workload is judged, or undefined for its own guarantee. */
  readonly promiseFor: (workload: string) => string | undefined;
  readonly adviceFor: (workload: string) => Plan['advice'];
  readonly sqlBeginFor: (workload: string) => string | undefined;
}

/** Merges the settings that the bugs need with the `-o` options. Throws a usage error for a wrong option or bug. */
export function configure(system: System, options: Options): Configuration {
  const bugs = options.bug ?? [];
  const known = Object.fromEntries((system.bugs ?? []).map((bug) => [bug.name, bug]));
  const settings = bugs.map((bug) => lookUp(`bug of ${system.name}`, bug, known).setting);
  const option = Object.assign({}, ...settings, options.option) as Record<string, unknown>;
  const systemOptions = bugs.length === 0 ? option : { ...option, bugs };
  learnSecretsOfOptions(options.option ?? {});
  const parsed = system.options.safeParse(systemOptions);
  const nodes = nodeCountOf(options, system.nodes);
  if (!parsed.success) throw optionError(parsed.error, system, option);
  return {
    option,
    systemOptions,
    survivesPower: powerAnswer(system, parsed.data, nodes),
    declaredTiers: declaredTiers(system, nodes, parsed.data),
    promiseFor: (workload) =>
      judgedPromise(askedPromise(options.promise, workload) ?? promiseOf(system, parsed.data, workload, nodes)),
    adviceFor: (workload) => system.advice?.(parsed.data, workload, nodes),
    sqlBeginFor: (workload) => system.sqlBegin?.(parsed.data, workload, nodes),
  };
}

/** Explains the first problem that the system's schema has found. */
function optionError(error: z.ZodError, system: System, option: Record<string, unknown>): FaultlineError {
  const [issue] = error.issues;
  if (issue?.code === 'invalid_value' && issue.path.length === 1)
    return choiceError(String(issue.path[0]), issue.values.map(String), option);
  const names = Object.keys((system.options as { readonly shape?: object }).shape ?? {});
  const hint =
    system.optionWorkloads === undefined
      ? `faultline reference${pluginFlags()} lists the options of ${system.name}.`
      : `${system.name} takes ${andList(names)}.`;
  const unknown = issue?.code === 'unrecognized_keys' ? issue.keys[0] : undefined;
  if (unknown === undefined)
    return usageError(`-o ${issue?.path.join('.') ?? ''}: ${issue?.message ?? messageOf(error)}`, hint);
  return usageError(`-o ${unknown}: ${system.name} has no such option.${guess(unknown, names)}`, hint);
}

/** The error for an option that takes one of a few values. */
function choiceError(name: string, allowed: readonly string[], option: Record<string, unknown>): FaultlineError {
  const hint = `Use one of: ${allowed.join(', ')}.`;
  if (!(name in option)) return usageError(`-o ${name}: a value is required`, hint);
  const value = String(option[name]);
  return usageError(`-o ${name}: "${value}" is not an allowed value.${guess(value, allowed)}`, hint);
}

/** Asks the system whether it survives a power failure. Throws FaultlineError `bad-plugin` for a wrong answer. */
function powerAnswer(system: System, options: unknown, nodes: number): Plan['survivesPower'] {
  if (system.survivesPower === undefined) return undefined;
  const bad = (problem: string, cause?: unknown): FaultlineError =>
    new FaultlineError('bad-plugin', `system "${system.name}": survivesPower${problem}`, {
      kind: 'usage',
      hint: POWER_HINT,
      cause,
    });
  let answer: unknown;
  try {
    answer = system.survivesPower(options, nodes);
  } catch (error) {
    throw error instanceof FaultlineError ? error : bad(`: ${messageWithPlace(error)}`, error);
  }
  if (!isPowerAnswer(answer)) throw bad(` returned ${JSON.stringify(answer)}`);
  return answer === true ? answer : answer.trim().replace(/\.$/, '');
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
