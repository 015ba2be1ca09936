import { composeInputs, envFileValues } from '../runner/registry/built-ins.js';
import type { CliContext } from '../runner/shared/context.js';

/** Compose refuses a project whose `${NAME:?}` is unset. "1" also passes for a port, a count and a tag. */
export function withPlaceholders(compose: readonly string[], { environment }: CliContext) {
  const { variables, envFiles } = composeInputs(compose);
  const local = envFileValues(envFiles[0]?.path ?? '');
  const unset = variables.filter(({ name, hasDefault }) => !hasDefault && !environment[name] && !local.get(name));
  return { ...environment, ...Object.fromEntries(unset.map(({ name }) => [name, '1'])) };
}
