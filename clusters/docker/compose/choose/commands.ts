/** Gives services the commands of the test file. */
import type { ServiceCommand } from '../../../../src/index.js';
import { argvOfLine, wordsIn } from '../../../../src/internal.js';
import { escaped, type Service } from '../read/project.js';

/** A service as `docker compose run` would change it. Without a line, it keeps its own command. */
export function withCommand(
  service: Service,
  { line, entrypoint, user, workingDir, env = {} }: ServiceCommand,
): Service {
  const variables = Object.entries(env).map(([name, value]) => [name, escaped(value)] as const);
  const changed: Service = { ...service, environment: { ...service.environment, ...Object.fromEntries(variables) } };
  if (entrypoint !== undefined) changed.entrypoint = wordsIn(entrypoint).map(({ text }) => escaped(text));
  if (line !== '') changed.command = argvOfLine(line).map(escaped);
  else if (entrypoint !== undefined) changed.command = [];
  if (user !== undefined) changed['user'] = escaped(user);
  if (workingDir !== undefined) changed.working_dir = escaped(workingDir);
  return changed;
}
