/** Gives services the commands of the test file. */
import { argvOfLine, wordsIn, type Deployment, type ServiceCommand } from '../../../../src/internal.js';
import { isNamedServer, partsOf } from '../../../shared/choose/application/parts.js';
import type { Group } from '../../../shared/choose/kinds.js';
import { refusal } from '../../../shared/choose/refusal.js';
import { escaped, serviceIn, unescaped, type Project, type Service } from '../read/project.js';
import { idleAmong, onlyWaits } from './idle.js';
import { servicesOf } from './layout.js';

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

/** The project with the commands that the export `command` gives its services. */
export function withCommands(project: Project, deployment: Deployment): Project {
  const { command: commands = [] } = deployment;
  if (commands.length === 0) return project;
  const services = { ...project.file.services };
  for (const command of commands) {
    const name = command.service ?? serverIn(servicesOf(project, deployment), deployment);
    const service = services[name] ?? {};
    const entrypoint = service.entrypoint?.map(unescaped) ?? project.images[name]?.entrypoint ?? [];
    // An entry point that sleeps would never get to the command.
    const changed = withCommand(service, { ...(onlyWaits(entrypoint) && { entrypoint: '' }), ...command });
    services[name] = withOwnNetwork(changed, project);
  }
  return { ...project, file: { ...project.file, services } };
}

/** The service for a command that names none: the one that the user has chosen, an idle one, or else the server. */
function serverIn(services: Group, { service: named = [], leaveOut = [], outside = {} }: Deployment): string {
  const parts = partsOf(services, []);
  const excluded = [...leaveOut, ...Object.keys(outside)];
  const possible = services.filter((service) => !excluded.includes(service.name) && parts.get(service) !== 'proxy');
  const servers = possible.filter((service) => parts.get(service) === 'server');
  const idle = idleAmong(possible);
  const choices = [
    possible.filter(({ name }) => named.includes(name)),
    idle.filter(isNamedServer),
    servers.filter(isNamedServer),
    idle,
    servers,
  ];
  const [first, second] = choices.find((choice) => choice.length > 0) ?? [];
  if (first !== undefined && second === undefined) return first.name;
  throw refusal(
    'it is not clear which service the export command is meant for',
    `Name the service, as in: export const command = { '${first?.name ?? 'web'}': 'npm start' };`,
  );
}

/** A dev container often lives in the network of its database. A node needs its own, for the faults between the two. */
function withOwnNetwork(service: Service, { file }: Project): Service {
  const host = serviceIn(service.network_mode);
  if (host === undefined) return service;
  const networks = Object.keys(file.services[host]?.networks ?? { default: null });
  const moved: Service = {
    ...service,
    networks: Object.fromEntries(networks.map((name) => [name, null])),
    depends_on: { [host]: { condition: 'service_started' }, ...service.depends_on },
    'x-neighbor': host,
  };
  delete moved.network_mode;
  return moved;
}
