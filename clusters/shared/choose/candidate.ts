import type { DatabaseHints, TierHints } from '../../../src/internal.js';
import { callsIn, lastPart, lineOf, type Call } from './command.js';
import type { ServiceFacts } from './facts.js';
import { configFilesOf } from './settings.js';

export type Hints = readonly DatabaseHints[];

/** A service, with what it appears to run according to the hints about databases. */
export interface Candidate extends ServiceFacts {
  readonly database: DatabaseHints | undefined;
  /** Whether only a port suggests its database. Other programs may have that database built in. */
  readonly isKnownByPort: boolean;
  /** The database whose watcher it runs, such as Redis for a sentinel. */
  readonly watches: DatabaseHints | undefined;
  /** Its tier according to the hints, such as the routers or the watchers of its database. */
  readonly tier: TierHints | undefined;
  /** The program that keeps the container running. */
  readonly main: Call | undefined;
  /** Whether it relies on a coordinator, as PostgreSQL does under Patroni. */
  readonly usesCoordinator: boolean;
  /** Whether it is a proxy, a console or the like, although it may be named after a database. */
  readonly isAccessory: boolean;
  /** Whether its command starts a database. */
  readonly runsDatabase: boolean;
  /** Whether its command starts a database, or any other program that stays up. */
  readonly runsServer: boolean;
  /** Whether its command runs a database's tool, such as `psql`. */
  readonly runsTool: boolean;
  /** Whether the last program of its command only waits. */
  readonly endsAsleep: boolean;
  /** Whether it also leaves nothing running, like a container that is kept for `docker exec`. */
  readonly sleeps: boolean;
}

/** A service's command, taken apart. */
interface Command {
  readonly text: string;
  readonly calls: readonly Call[];
  /** The program that keeps the container running. */
  readonly main: Call | undefined;
}

const ACCESSORY =
  /exporter|proxy|bouncer|pgpool|router|admin|commander|insight|express|backup|dashboard|stolon-s|-(ui|box)\b/;
/** The subcommands that turn etcd into a proxy. */
const PROXY_SUBCOMMAND = /^(gateway|grpc-proxy)$/;
/** An image with the name of a database and one of these words holds a client of it, such as `mysql-shell`. */
const CLIENT_IMAGE = /[-_](meta|shell|cli|client|tools?|browser|connect|rest|console|manager|operator|workbench)\b/;
/** Kafka Connect is built on the broker's image, and inherits its port. */
const CONNECT_IMAGE = /(^|[-_])connect$/;
/** The variants of a database's own image, as in `redis-stack-server`. */
const IMAGE_VARIANT = /-(server|stack|alpine)\b/g;
const TAG_OR_DIGEST = /[:@].*/;
/** Such as `redis-server` or `kafka-server-start.sh`. */
const SERVER_PROGRAM = /-server(-start(\.sh)?)?$/;
/** Programs that may follow the main one in a script. */
const FILLER = /^(echo|printf|exit|true|wait)$/;
/** Signs that a script has started a server before it goes to sleep. */
const BACKGROUND = /[^&>]&(?![&>])|start|daemon|detach|ctl\w* -|\.sh\b/;
export const COORDINATOR = /(?<![a-z])(etcd|consul|zookeeper)(?![a-z])/i;
const TRAILING_NUMBER = /[-_]?\d+$/;

/** Adds what a service appears to run, judging by its command, its name, its image and its ports. */
export function withHints(service: ServiceFacts, databases: Hints = []): Candidate {
  const command = commandOf(service);
  const started = startedDatabase(command, databases);
  const runsServer = started !== undefined || startsServer(command, databases);
  const labels = labelsOf(service, command, runsServer);
  const looksLikeAccessory = ACCESSORY.test(labels) || PROXY_SUBCOMMAND.test(command.main?.args[0] ?? '');
  // A database may have routers of its own.
  const isAccessory = looksLikeAccessory && !hintedTier(service, command, databaseOfImage(service, databases));
  // Consul has no hints, and often runs in the image of the database that uses it.
  const mayBeDatabase = !isAccessory && !labels.includes('consul');
  const named = started ?? namedDatabase(service, command, databases);
  const database = mayBeDatabase ? (named ?? databaseOfPort(service, databases)) : undefined;
  const endsAsleep = isSleep(command.main);
  const script = service.argv.findLast((word) => /\s/.test(word)) ?? '';
  const watches = databases.find((watched) => isWatcherOf(watched, service, database));
  return {
    ...service,
    database,
    isKnownByPort: database !== undefined && named === undefined,
    watches,
    tier: watches?.watcher ?? hintedTier(service, command, database),
    main: command.main,
    usesCoordinator: usesCoordinator(service, database),
    isAccessory,
    runsDatabase: started !== undefined,
    runsServer,
    runsTool: namesTool(command.text, databases) || isTool(command.main, databases),
    endsAsleep,
    sleeps: endsAsleep && !runsServer && !BACKGROUND.test(script),
  };
}

function commandOf({ argv }: ServiceFacts): Command {
  const calls = callsIn(argv);
  const main = calls.find(({ isExec }) => isExec) ?? calls.findLast(({ program }) => !FILLER.test(program));
  return { text: argv.join(' '), calls, main };
}

/** The database whose server is one of the command's programs. */
function startedDatabase({ calls }: Command, databases: Hints): DatabaseHints | undefined {
  const isStarted = ({ serverCommand }: DatabaseHints): boolean =>
    serverCommand !== undefined && calls.some((call) => lineOf(call).search(serverCommand) === 0);
  const servers = calls.map(({ program }) => program).filter((program) => SERVER_PROGRAM.test(program));
  return databases.find(isStarted) ?? databaseNamedIn(servers.join(' '), databases);
}

function startsServer({ text, calls, main }: Command, databases: Hints): boolean {
  if (calls.some(({ program }) => SERVER_PROGRAM.test(program))) return true;
  if (databases.some(({ serverCommand }) => matches(serverCommand, text))) return true;
  // A script hands its process over to a program that is meant to stay.
  return main?.isExec === true && !isSleep(main) && !isTool(main, databases);
}

/** The words that say what a service is for. Its name counts only if its command starts no server. */
function labelsOf(service: ServiceFacts, command: Command, runsServer: boolean): string {
  const lastWord = runsServer ? '' : service.name.split(/[-_]/).at(-1);
  return `${imageName(service)} ${mainProgramOf(command)} ${lastWord}`;
}

/** The name of a script says nothing about what it starts. */
function mainProgramOf({ main }: Command): string {
  return main === undefined || main.program.endsWith('.sh') ? '' : main.program;
}

/** The database that its program or else its image is named after. */
function namedDatabase(service: ServiceFacts, command: Command, databases: Hints): DatabaseHints | undefined {
  const isMainCertain = command.calls.length === 1 || command.main?.isExec === true;
  const ofProgram = isMainCertain ? databaseNamedIn(mainProgramOf(command), databases) : undefined;
  return ofProgram ?? databaseOfImage(service, databases);
}

function databaseOfImage(service: ServiceFacts, databases: Hints): DatabaseHints | undefined {
  if (hasClientImage(service)) return undefined;
  const ofImage = databaseNamedIn(imageName(service), databases);
  if (ofImage === undefined) return undefined;
  // One image may hold several servers, and a script may choose among them.
  const plainName = service.name.replace(TRAILING_NUMBER, '');
  return databases.find(({ name }) => name === plainName) ?? ofImage;
}

/** An image that exposes the ports of several databases holds some other product that imitates them. */
function databaseOfPort(service: ServiceFacts, databases: Hints): DatabaseHints | undefined {
  if (CONNECT_IMAGE.test(imageName(service))) return undefined;
  const possible = databases.filter((database) => database.hasCommonPort !== true && listensAs(database, service));
  const stores = possible.filter(({ name }) => !COORDINATOR.test(name));
  return stores.length > 1 ? stores.find(({ port }) => service.published.includes(port)) : possible[0];
}

/** A published port alone proves nothing, because a tunnel may publish it too. */
function listensAs({ name, port }: DatabaseHints, service: ServiceFacts): boolean {
  if (service.exposed.includes(port)) return true;
  return service.published.includes(port) && (service.hasVolume || service.name === name);
}

function isWatcherOf(watched: DatabaseHints, service: ServiceFacts, database: DatabaseHints | undefined): boolean {
  const { watcher } = watched;
  if (watcher === undefined) return false;
  if (matches(watcher.command, [service.image, ...service.argv].join(' '))) return true;
  return database === watched && service.name.replace(TRAILING_NUMBER, '').endsWith(watcher.name);
}

function hintedTier(service: ServiceFacts, { calls }: Command, database?: DatabaseHints): TierHints | undefined {
  if (database?.tiers === undefined) return undefined;
  const variables = Object.entries(service.env).map(([key, value]) => `${key}=${value}`);
  const settings = configFilesOf(service).flatMap((text) => text.split('\n'));
  const lines = [imageName(service), ...calls.map(lineOf), ...variables, ...settings];
  return database.tiers.find(({ command }) => lines.some((line) => matches(command, line)));
}

function usesCoordinator(
  { name, image, argv, env, files }: ServiceFacts,
  database: DatabaseHints | undefined,
): boolean {
  const words = [name, image, ...argv, ...Object.keys(env), ...Object.keys(files)].join(' ');
  return matches(database?.coordinatedBy, words);
}

function isSleep(call: Call | undefined): boolean {
  if (call?.program === 'tail') return call.args.some((arg) => /^-f/i.test(arg));
  return call?.program === 'sleep';
}

const isTool = (call: Call | undefined, databases: Hints): boolean =>
  call !== undefined && namesTool(lineOf(call), databases);

/** Whether a text runs one of the tools that the hints list. */
export const namesTool = (text: string, databases: Hints): boolean =>
  databases.some(({ toolCommand }) => matches(toolCommand, text));

/** Unlike `test`, `search` keeps no state in a plug-in's pattern that has the flag `g`. */
const matches = (pattern: RegExp | undefined, text: string): boolean =>
  pattern !== undefined && text.search(pattern) >= 0;

function databaseNamedIn(text: string, databases: Hints): DatabaseHints | undefined {
  return databases.find((database) => wordsOf(database).some((word) => RegExp(`\\b${word}\\b`).test(text)));
}

/** The names by which a database goes in images and programs. */
export const wordsOf = ({ name, imageWords = [name] }: DatabaseHints): readonly string[] => imageWords;

/** The `redis` of `docker.io/bitnami/redis:7`. */
export const imageName = ({ image }: ServiceFacts): string => lastPart(image).replace(TAG_OR_DIGEST, '');

export const hasClientImage = (service: ServiceFacts): boolean => CLIENT_IMAGE.test(imageName(service));

/** Whether a text is one of the names by which the service's database goes. */
export const isNameOf = ({ database }: Candidate, text: string): boolean =>
  database !== undefined && wordsOf(database).includes(text);

/** Whether the image has just the name of its database, and so probably no settings of the project's own. */
export const hasStockImage = (service: Candidate): boolean =>
  isNameOf(service, imageName(service).replace(IMAGE_VARIANT, ''));

/** Whether more than a word in the name of its image shows that it is a server. */
export const isPlainlyServer = (service: Candidate): boolean =>
  service.runsDatabase || hasStockImage(service) || service.exposed.includes(service.database?.port ?? 0);

/** What the user calls its database, which may be a relative of the one in the hints, such as `valkey`. */
export function productOf(service: Candidate): string | undefined {
  const words = imageName(service).split('-');
  return words.find((word) => isNameOf(service, word)) ?? service.database?.name;
}

/** Whether it leaves the start to the entry point of a database's own image, and at most adds options. */
export function startsAsUsual(service: Candidate): boolean {
  const { argv, files } = service;
  const calls = callsIn(argv);
  const usesEntryPoint = calls[0]?.program.includes('entrypoint') === true;
  const usesBitnamiScript = argv.at(-1)?.startsWith('/opt/bitnami/') === true;
  const runsMountedFile = argv.some((word) => word in files);
  return (usesEntryPoint || usesBitnamiScript) && calls.length <= 1 && hasStockImage(service) && !runsMountedFile;
}
