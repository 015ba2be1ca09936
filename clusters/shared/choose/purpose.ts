/** Tells whether two services do the same job, although their settings differ from node to node. */
import { imageName } from './candidate.js';
import { lastPart, type Call } from './command.js';
import { instanceCount, type Classified, type Group } from './kinds.js';
import { connected, names, stemOf } from './ties.js';

/** Programs whose first argument is the real program. */
const INTERPRETER = /^(node(js)?|tsx|deno|bun|python[\d.]*|java|ruby|php|perl|dotnet)$/;
/** Options of an interpreter whose value is not the program. */
const TAKES_VALUE = /^(-cp|-classpath|--class-path|-r|--require|--import|--loader)$/;
const SUBCOMMAND = /^[a-z][a-z:_-]*$/i;
/** An option that chooses what a program does, with its value. */
const ROLE_OPTION = /(?:^| )--?(?:[\w.-]*[.-])?(?:roles?|mode|target)[ =]([\w,-]+)/;
const ROLE_VARIABLE = /(^|[._])(ROLES?|MODE)$|^(SERVICES?|TARGET|COMPONENT)$/i;
/** A variable that lists a server's roles, such as `node.roles`. */
const ROLE_LIST = /[._]roles$/i;
/** Words that say how a member starts, or which part it has in a failover. They do not make its job a different one. */
const NEUTRAL = new Set(
  `start run up serve server node main index entrypoint bootstrap init seed join new existing first single cluster
  primary leader replica slave standby secondary follower backup writer reader js mjs cjs ts py rb sh jar`.split(/\s+/),
);
const FOLLOWS_MASTER = /^(replica|slave|standby)$/;
/** The server of pg_auto_failover, which is no member of the cluster that it watches. */
const MONITOR = /monitor/;

/** Splits services into the sets that do the same job. */
export function byPurpose(services: Group): Group[] {
  const purposes = new Map(services.map((service) => [service, purposeOf(service, services)]));
  const sharing = (service: Classified): Group =>
    services.filter((other) => purposes.get(other) === purposes.get(service));
  return connected(services, (a, b) => {
    if (a.database !== undefined || b.database !== undefined) return haveSameJobInDatabase(a, b);
    if (a.tier !== undefined || b.tier !== undefined) return a.tier === b.tier;
    if (imageName(a) !== imageName(b) && !areNamedAlike(a, b)) return false;
    if (purposes.get(a) === purposes.get(b)) return !areSetUpDifferently(a, b, sharing(a));
    // What looks like a subcommand may be the name of a node.
    const areUnique = instanceCount(sharing(a)) === 1 && instanceCount(sharing(b)) === 1;
    return areUnique && arePeers(a, b);
  });
}

/** Whether servers of an unknown program differ at most in a role that they are given, as a primary and a backup do. */
export function areInterchangeable(services: Group): boolean {
  const programOf = ({ main }: Classified): string[] => (main === undefined ? [] : leadingWords(main));
  const traitsOf = (service: Classified): string =>
    [service.image, wordsIn(programOf(service).join(' ')), portsOf(service), service.hasVolume].join(';');
  // A worker inherits the ports of its image, but has no volume and publishes nothing.
  const isServer = ({ database, hasVolume, published }: Classified): boolean =>
    database === undefined && (hasVolume || published.length > 0);
  return services.every(isServer) && new Set(services.map(traitsOf)).size === 1;
}

/** A primary, its replicas and its arbiter are one tier, however they are started. */
function haveSameJobInDatabase(a: Classified, b: Classified): boolean {
  if (a.tier !== b.tier || isMonitor(a) !== isMonitor(b)) return false;
  // An image of the user's own may hide that it runs the same database.
  if (a.database === undefined || b.database === undefined) return a.tier !== undefined || areNamedAlike(a, b);
  if (a.database !== b.database) return false;
  const first = listedRoles(a);
  const second = listedRoles(b);
  if (first.length === 0 || second.length === 0) return true;
  return first.some((role) => second.includes(role));
}

const isMonitor = ({ kind, name }: Classified): boolean => kind === 'voter' && MONITOR.test(name);

function listedRoles({ env }: Classified): string[] {
  return Object.keys(env).flatMap((key) => (ROLE_LIST.test(key) ? wordsIn(env[key] ?? '') : []));
}

/** The words of its program, its subcommand and its role that say what it is for. */
function purposeOf(service: Classified, all: Group): string {
  const hasReplicas = all.some((other) => jobWordsOf(other, all).some((word) => FOLLOWS_MASTER.test(word)));
  const isNeutral = (word: string): boolean => NEUTRAL.has(word) || (hasReplicas && word === 'master');
  const telling = jobWordsOf(service, all).filter((word) => !isNeutral(word));
  return [...new Set(telling)].sort().join(' ');
}

function jobWordsOf(service: Classified, all: Group): string[] {
  const { main, env, name } = service;
  const [program = '', first = '', ...later] = main === undefined ? [] : leadingWords(main);
  // As in `join alpha`.
  const isHost = (word: string): boolean => word !== name && all.some((other) => other.name === word);
  const option = ROLE_OPTION.exec(main?.args.join(' ') ?? '')?.[1] ?? '';
  // A variable that only some services have is more likely a switch, such as DEBUG_MODE.
  const relatives = all.filter((other) => other.image === service.image);
  const isRole = (key: string): boolean => ROLE_VARIABLE.test(key) && relatives.every((other) => key in other.env);
  const variables = Object.keys(env).flatMap((key) => (isRole(key) ? (env[key] ?? []) : []));
  return wordsIn([program, first, ...later.filter((word) => !isHost(word)), option, ...variables].join(' '));
}

/** The program, or the script of an interpreter, and the subcommands that follow it. */
function leadingWords({ program, args }: Call): string[] {
  const isScript = (arg: string, i: number): boolean => !arg.startsWith('-') && !TAKES_VALUE.test(args[i - 1] ?? '');
  const script = INTERPRETER.test(program) ? args.findIndex(isScript) : -1;
  const rest = args.slice(script + 1);
  const end = rest.findIndex((arg) => !SUBCOMMAND.test(arg));
  return [lastPart(args[script] ?? program), ...(end < 0 ? rest : rest.slice(0, end))];
}

/** Numbers and single letters only count the nodes. */
function wordsIn(text: string): string[] {
  return text.toLowerCase().match(/[a-z]{2,}/g) ?? [];
}

const areNamedAlike = (a: Classified, b: Classified): boolean => stemOf(a) === stemOf(b) && stemOf(a) !== '';

function arePeers(a: Classified, b: Classified): boolean {
  if (a.hasVolume !== b.hasVolume) return false;
  const haveSamePorts = portsOf(a) !== '' && portsOf(a) === portsOf(b);
  const nameEachOther = names(a, b) && names(b, a);
  return areNamedAlike(a, b) || (haveSamePorts && (a.hasVolume || nameEachOther));
}

/** A program may learn its job from a file. Then the volumes or the ports of services with different names show it. */
function areSetUpDifferently(a: Classified, b: Classified, all: Group): boolean {
  if (stemOf(a) === stemOf(b)) return false;
  if (a.hasVolume !== b.hasVolume || (a.kind === 'client') !== (b.kind === 'client')) return true;
  if (portsOf(a) === '' || portsOf(b) === '' || portsOf(a) === portsOf(b)) return false;
  // Each member of one cluster may also have a port of its own.
  return [a, b].some((service) => instanceCount(all.filter((other) => portsOf(other) === portsOf(service))) > 1);
}

/** Often only one member publishes its port, so those that it exposes say more. */
function portsOf({ exposed, published }: Classified): string {
  return [...new Set(exposed.length > 0 ? exposed : published)].sort().join();
}
