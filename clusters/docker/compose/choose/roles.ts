import type { DatabaseHints } from '../../../../src/index.js';
import { callsIn, lastPart, type Call } from './command.js';

/** A service, as a compose file or its running containers describe it. */
export interface ServiceFacts {
  readonly name: string;
  /** Its other host names and its fixed addresses. */
  readonly aliases: readonly string[];
  readonly image: string;
  readonly replicas: number;
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The text of the files that it mounts, by their paths in the container. */
  readonly files: Readonly<Record<string, string>>;
  /** Whether it may have settings that are not among these facts, because it is built or mounts a folder. */
  readonly hasUnreadFiles: boolean;
  /** Whether it has a writable volume, including one that its image declares. */
  readonly hasVolume: boolean;
  /** TCP ports inside the container. */
  readonly published: readonly number[];
  readonly exposed: readonly number[];
  readonly hasHealthCheck: boolean;
  /** Whether it has ended, or another service waits for it to end. */
  readonly isJob: boolean;
  /** Whether it lives in another container's network. */
  readonly sharesNetwork?: boolean;
}

/** A service, with what the hints about databases say of it. */
export interface Candidate extends ServiceFacts {
  readonly database: DatabaseHints | undefined;
  /** Whether its command starts that database, or any other program that stays up. */
  readonly runsDatabase: boolean;
  readonly runsServer: boolean;
  readonly runsTool: boolean;
  /** Whether it ends up doing nothing, as a container does that is kept for `docker exec`. */
  readonly sleeps: boolean;
}

export type Group = readonly Candidate[];
export type Hints = readonly DatabaseHints[];

const ACCESSORY =
  /exporter|proxy|bouncer|pgpool|router|admin|commander|insight|express|backup|dashboard|consul|stolon-s|-(ui|box)\b/;
/** An image with the name of a database and one of these words holds a client of it, such as `mysql-shell`. */
const CLIENT_IMAGE = /[-_](meta|shell|cli|client|tools?|browser|connect|rest|console|manager|operator|workbench)\b/;
const JOB_NAME = /(^|[-_])(init|setup|seed|migrat\w+|backup|creator|cli|client)($|[-_])/;
const VOTER_NAME = /(^|[-_])(monitor|arbiter|arbitrator|witness|garbd?)[-_]?\d*$/;
/** Signs that a script has started a server before it goes to sleep. */
const BACKGROUND = /[^&>]&(?![&>])|start|daemon|detach|ctl\w* -|\.sh\b/;

const FILLER = /^(echo|printf|exit|true|wait)$/;

const wordsOf = ({ name, imageWords = [name] }: DatabaseHints): readonly string[] => imageWords;
const imageName = ({ image }: ServiceFacts): string => lastPart(image).replace(/[:@].*/, '');
const isSleep = ({ program, args }: Call): boolean =>
  program === 'sleep' || (program === 'tail' && args.some((arg) => /^-f/i.test(arg)));

/** Whether a text is one of the names by which the service's database goes. */
export const isNameOf = ({ database }: Candidate, text: string): boolean =>
  database !== undefined && wordsOf(database).includes(text);

/** Whether the image has just the name of its database, and so probably no settings of the project's own. */
export const hasStockImage = (service: Candidate): boolean =>
  isNameOf(service, imageName(service).replace(/-(server|stack|alpine)\b/g, ''));

/** Whether more than a word in the name of its image shows that it is a server. */
export const isPlainlyServer = (service: Candidate): boolean =>
  service.runsDatabase || hasStockImage(service) || service.exposed.includes(service.database?.port ?? 0);

/** What the user calls its database, which may be a relative of the one in the hints, such as `valkey`. */
export const productOf = (service: Candidate): string | undefined =>
  imageName(service)
    .split('-')
    .find((word) => isNameOf(service, word)) ?? service.database?.name;

/** Adds the database that a service appears to run, judging by its command, its name, its image and its ports. */
export function withHints(service: ServiceFacts, databases: Hints = []): Candidate {
  const command = service.argv.join(' ');
  const calls = callsIn(service.argv);
  const main = calls.find(({ isExec }) => isExec) ?? calls.findLast(({ program }) => !FILLER.test(program));
  const mainLine = main === undefined ? '' : lineOf(main);
  const matches = (pattern: RegExp | undefined, text: string): boolean =>
    pattern !== undefined && text.search(pattern) >= 0;
  const namedIn = (text: string): DatabaseHints | undefined =>
    databases.find((each) => wordsOf(each).some((word) => RegExp(`\\b${word}\\b`).test(text)));
  const isTool = (text: string): boolean => databases.some(({ toolCommand }) => matches(toolCommand, text));

  const servers = calls.filter(({ program }) => /-server(-start(\.sh)?)?$/.test(program));
  const started =
    databases.find(
      ({ serverCommand }) => serverCommand && calls.some((call) => lineOf(call).search(serverCommand) === 0),
    ) ?? namedIn(servers.map(({ program }) => program).join(' '));
  const endsAsleep = main !== undefined && isSleep(main);
  const runsServer =
    started !== undefined ||
    servers.length > 0 ||
    databases.some(({ serverCommand }) => matches(serverCommand, command)) ||
    (main?.isExec === true && !endsAsleep && !isTool(mainLine));

  const image = imageName(service);
  const program = main === undefined || main.program.endsWith('.sh') ? '' : main.program;
  const listens = ({ name, port }: DatabaseHints): boolean =>
    service.exposed.includes(port) ||
    ((service.hasVolume || service.name === name) && service.published.includes(port));
  const isAccessory =
    /^(gateway|grpc-proxy)$/.test(main?.args[0] ?? '') ||
    ACCESSORY.test(`${image} ${program} ${runsServer ? '' : service.name.split(/[-_]/).at(-1)}`);
  const ofImage = CLIENT_IMAGE.test(image) ? undefined : namedIn(image);
  // One image may hold several servers, and a script may choose among them.
  const ofName = ofImage && databases.find(({ name }) => name === service.name.replace(/[-_]?\d+$/, ''));
  const ofProgram = calls.length === 1 || main?.isExec === true ? namedIn(program) : undefined;
  const database = isAccessory ? undefined : (started ?? ofProgram ?? ofName ?? ofImage ?? databases.find(listens));
  const script = service.argv.findLast((word) => /\s/.test(word)) ?? '';
  return {
    ...service,
    database,
    runsDatabase: started !== undefined,
    runsServer,
    runsTool: endsAsleep || isTool(command) || isTool(mainLine),
    sleeps: endsAsleep && !runsServer && !BACKGROUND.test(script),
  };
}

const lineOf = ({ program, args }: Call): string => [program, ...args].join(' ');

export function isSentinel(service: Candidate): boolean {
  if (/(redis|valkey|-)-sentinel(\s|:|$)/.test([service.image, ...service.argv].join(' '))) return true;
  return /sentinel[-_]?\d*$/.test(service.name) && service.database?.name === 'redis';
}

/** Whether it helps to choose the primary, but holds none of the data. */
export const isVoter = (service: Candidate): boolean =>
  isSentinel(service) ||
  (service.database !== undefined &&
    [service.name, callsIn(service.argv).at(-1)?.program ?? ''].some((name) => VOTER_NAME.test(name)));

/** Whether it leaves the start to the entry point of a database's own image, and at most adds options. */
export function startsAsUsual(service: Candidate): boolean {
  const [call, other] = callsIn(service.argv);
  const isUsual =
    call?.program.includes('entrypoint') === true || service.argv.at(-1)?.startsWith('/opt/bitnami/') === true;
  return (
    isUsual && other === undefined && hasStockImage(service) && !service.argv.some((word) => word in service.files)
  );
}

export const looksLikeJob = (service: Candidate): boolean => /^(a job|only sleeps)$/.test(whyNot(service) ?? '');

/** Why a service is no candidate. A job often runs the database's image, and so inherits its volume and ports. */
export function whyNot(service: Candidate): string | undefined {
  const { database, published } = service;
  if (service.isJob) return 'a job';
  if (service.sharesNetwork === true) return 'no network of its own';
  const looksUp = service.hasHealthCheck || published.length > 0;
  // An entry point may start the database in the background.
  if (service.sleeps && !(database === undefined ? looksUp : published.includes(database.port))) return 'only sleeps';
  if (looksUp || isSentinel(service) || service.runsServer) return undefined;
  return JOB_NAME.test(service.name) || service.runsTool ? 'a job' : undefined;
}
