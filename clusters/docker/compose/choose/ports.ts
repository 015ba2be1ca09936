import type { DatabaseHints } from '../../../../src/index.js';
import { callsIn, lastPart } from './command.js';
import { isSentinel, type Candidate, type Group, type Hints } from './roles.js';

type Usual = Pick<DatabaseHints, 'port' | 'portVariables'>;

const SENTINEL: Usual = { port: 26_379, portVariables: ['REDIS_SENTINEL_PORT_NUMBER', 'VALKEY_SENTINEL_PORT_NUMBER'] };
/** Many databases serve an administration page here. */
const ADMIN_PORT = 8080;
/** The options and variables that commonly set the port of an unknown program. */
const ANY_SERVER = ['--port', 'PORT', '--listen', '--listen-addr', '--http-addr'];

const lowest = (ports: readonly number[]): number | undefined => (ports.length > 0 ? Math.min(...ports) : undefined);

/** The port on which a service takes clients. `group` holds the servers of its cluster. */
export function portOf(service: Candidate, group: Group, databases: Hints): number | undefined {
  const usual = isSentinel(service) ? SENTINEL : service.database;
  // A member that publishes nothing has the port of the others, if it is started like them.
  const alike = group.filter(({ argv }) => usual === undefined || argv.join() === service.argv.join());
  const published = service.published.length > 0 ? service.published : alike.flatMap((member) => member.published);
  if (usual === undefined) {
    const [configured] = configuredPorts(service, ANY_SERVER);
    const declared = published.length > 0 ? published : service.exposed;
    const isPerNode = group.some((member) => configuredPorts(member, ANY_SERVER)[0] !== configured);
    return service.published.length === 0 && isPerNode
      ? (configured ?? lowest(declared))
      : (lowest(declared) ?? configured);
  }
  const others = [ADMIN_PORT, ...databases.flatMap(({ otherPorts = [] }) => otherPorts)];
  const forClients = (port: number): boolean => port === usual.port || !others.includes(port);
  const candidates = [...new Set(published)].filter(forClients);
  const set = configuredPorts(service, ['--port', '-p', ...(usual.portVariables ?? []), 'port']).filter(forClients);
  const shown = set.filter((port) => candidates.includes(port));
  const listening = shown.length > 0 ? shown : set;
  if (listening.length > 0) return listening.includes(usual.port) ? usual.port : lowest(listening);
  if (candidates.includes(usual.port)) return usual.port;
  // Ports that all members publish may be for other protocols, but not those that differ from one to the next.
  const differ = group.some(({ published: theirs }) => theirs.length > 0 && !theirs.includes(lowest(candidates) ?? 0));
  return (candidates.length === 1 || differ ? lowest(candidates) : undefined) ?? usual.port;
}

/**
 * The ports in the first of these settings that the service has. Only the database's own variables count, because a
 * shared `env_file` also gives a service those of the others.
 */
function configuredPorts(service: Candidate, settings: readonly string[]): number[] {
  for (const setting of settings) {
    const entries = (valueOf(service, setting) ?? '')
      .replaceAll(/\$\{?(\w+)\}?/g, (_, name: string) => service.env[name] ?? '')
      .split(',')
      .filter((entry) => !/^\s*controller/i.test(entry));
    const ports = entries.map((entry) => Number(/(?:^|:)(\d+)\W*$/.exec(entry.trim())?.[1])).filter((port) => port > 0);
    if (ports.length > 0) return ports;
  }
  return [];
}

/** Reads an option of the server's command, a variable, or a line of its configuration file. */
function valueOf({ argv, env, files, database }: Candidate, setting: string): string | undefined {
  const calls = callsIn(argv);
  // In a script, an option may belong to a tool that connects to another node.
  const server = calls.findLast(({ program, isExec }) => isExec || /-server$|^(mysqld|mariadbd|mongod)$/.test(program));
  const last = calls.at(-1);
  const isLastServer = database?.imageWords?.includes(last?.program ?? '') === true;
  const words = calls.length <= 1 ? argv : ((server ?? (isLastServer ? last : undefined))?.args ?? []);
  const line = words.join(' ');
  if (setting.startsWith('-')) return RegExp(`(?:^| )${setting}[ =](\\S+)`).exec(line)?.[1];
  const read = Object.entries(files).filter(
    ([path]) =>
      !path.endsWith('.sh') && (argv.join(' ').includes(lastPart(path)) || /\.cnf$|\/rabbitmq.*\.conf$/.test(path)),
  );
  const text = [line.replaceAll(' -c ', '\n'), ...read.map(([, each]) => each)].join('\n');
  return env[setting] ?? RegExp(`^${setting}[ \\t=:]+(\\S+)`, 'm').exec(text)?.[1];
}
