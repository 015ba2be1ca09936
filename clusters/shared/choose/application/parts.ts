/** Gives each service of a web application its part. The test file corrects a guess with `service` or `leaveOut`. */
import { imageName, isPlainlyServer } from '../candidate.js';
import { isNoServer, type Classified, type Group } from '../kinds.js';
import { haveSameMaker } from '../stack.js';
import { stemOf, uses } from '../ties.js';
import { declaresPort, httpPortOf } from './http-port.js';
import type { Wishes } from './wishes.js';

export type Part =
  /** Runs the application's code, and may answer HTTP. */
  | 'server'
  /** Runs the application's code, and answers no HTTP. */
  | 'worker'
  /** Passes requests on to the servers. */
  | 'proxy'
  /** Serves the pages that call the servers. */
  | 'frontend'
  /** A database, a broker, a cache, a mail server or the like. */
  | 'dependency'
  /** A program of another maker. It may be a dependency, or answer the requests. */
  | 'unknown'
  /** Stands in for a service of another company, as the test file says. */
  | 'outside'
  /** A job, a console or an exporter. */
  | 'no node';

export type Parts = ReadonlyMap<Classified, Part>;

/** Matches any of these words, unless it is part of a longer one. */
const anyOf = (words: string): RegExp => RegExp(`(?<![a-z])(${words.split(/\s+/).join('|')})(?![a-z])`);

const SERVER_NAME = /(^|-)(app|api|web|backend|server)$/;
const FRONTEND_NAME = anyOf('front-?end front client ui spa vite webpack(er)? storybook docs');
const WORKER = anyOf(`worker consumer scheduler? cron(tab|d)? celery(worker|beat)? beat sidekiq resque good_job jobs
  queue horizon rq(worker)? dramatiq huey qcluster messenger:consume`);
const RUNTIME = anyOf(`node bun deno python ruby php golang rust elixir openjdk temurin amazoncorretto maven gradle
  aspnet dotnet`);
const WEB_PROXY = anyOf('nginx openresty traefik caddy haproxy envoy httpd kong varnish');
const PROXY_NAME = /(^|-)(proxy|lb|balancer|ingress)$/;
const DEPENDENCY = anyOf(`memcached dragonfly(db)? minio seaweedfs localstack azurite dynamodb elasticmq mssql neo4j
  couchdb influxdb meilisearch typesense solr qdrant activemq mosquitto mailhog mailpit maildev mailcatcher smtp4dev
  keycloak vault pgbouncer pgcat pgpool proxysql wiremock mockserver mock fake stub`);
const CONSOLE = anyOf(`adminer pgadmin pgweb phpmyadmin mongo-express commander (redis)?insight flower bull-?board
  kafdrop (kafka|swagger|temporal)-ui kibana grafana prometheus alertmanager loki promtail jaeger(tracing)? zipkin otel
  cadvisor exporter portainer dozzle watchtower ngrok cloudflared certbot awscli`);
const TEST_NAME = anyOf('tests? e2e lint');
const TEST_TOOL = anyOf('cypress playwright selenium k6 locust');
/** A host name for development, such as `laravel.test`. */
const TEST_DOMAIN = /\.test$/;
const JOB_NAME = anyOf(String.raw`init setup seed\w* migrat\w+ create bootstrap backup cli`);
/** The commands with which frameworks prepare their database or their files. */
const SETUP_COMMAND = anyOf(String.raw`migrat(e|ions?) seeds? db:(prepare|setup|create|schema) db\spush alembic
  db\supgrade loaddata collectstatic assets:precompile (npm|yarn|pnpm|composer|bundle)\s(run\s)?(ci|install|build)$`);
const ENDLESS_LOOP = /\bwhile (true|:|sleep \S+) *[;\n]/;
/** An option such as `--migrate`, and all that follows it, says nothing about a program's purpose. */
const OPTIONS = / --.*/;
/** Python is missing, because Patroni runs on it. */
const WEB_RUNTIME = /^(node|bun|deno|ruby|php)$/;

/** Corrects what was guessed with a database in mind, and finds the jobs that only their command gives away. */
export function asApplication(services: Group): Group {
  return services.map(withoutFalseDatabase).map((service) => {
    if (isSetupCommand(service)) return { ...service, kind: 'setup job', reason: 'its command sets something up' };
    if (onlyLooksLikeJob(service)) return { ...service, kind: 'server', reason: 'it seems to stay up' };
    return service.kind === 'setup job or server' ? { ...service, kind: 'setup job' } : service;
  });
}

/** The project's own code may be named after what it connects to, as in `kafka-consumer`. */
function withoutFalseDatabase(service: Classified): Classified {
  if (service.kind !== 'database') return service;
  const unknown = { ...service, database: undefined, kind: 'unknown' } as const;
  if (servesOwnCode(service)) return { ...unknown, reason: 'its command runs a script' };
  if (service.isBuilt !== true || isPlainlyServer(service)) return service;
  return { ...unknown, reason: 'the project builds it' };
}

/** It may use the image of a database only for its tools. */
function servesOwnCode({ main, published, database }: Classified): boolean {
  const hasOwnPort = published.length > 0 && !published.includes(database?.port ?? 0);
  return hasOwnPort && WEB_RUNTIME.test(main?.program ?? '');
}

const commandOf = ({ main }: Classified): string =>
  main === undefined ? '' : [main.program, ...main.args].join(' ').replace(OPTIONS, '');

const runsSetup = (service: Classified): boolean => SETUP_COMMAND.test(commandOf(service));
const isMarkedAsWorker = (service: Classified): boolean => WORKER.test(`${service.name} ${commandOf(service)}`);
export const isNamedServer = (service: Classified): boolean => SERVER_NAME.test(stemOf(service));

/** A script such as `migrate-and-start.sh` goes on to serve. */
function isSetupCommand(service: Classified): boolean {
  const mayStayUp = service.published.length > 0 || service.database !== undefined || isNamedServer(service);
  return !mayStayUp && runsSetup(service) && !/start|serve|work/.test(commandOf(service));
}

/** A script may wait for the database with one of its tools, restart a worker, or start cron and follow its log. */
function onlyLooksLikeJob(service: Classified): boolean {
  const { name, kind } = service;
  const isInDoubt = kind === 'setup job or server';
  if (isInDoubt && (service.hasHealthCheck || declaresPort(service))) return true;
  if (!isInDoubt && !isNoServer(service)) return false;
  if (service.isJob || service.database !== undefined || JOB_NAME.test(name)) return false;
  if (ENDLESS_LOOP.test(service.argv.join(' '))) return true;
  return isMarkedAsWorker(service) || (isNamedServer(service) && kind !== 'idle');
}

/** The parts of all services, with what the test file says about them. */
export function partsAsWished(all: Group, { asked, addressed, outside }: Wishes): Parts {
  const inside = all.filter((service) => !outside.includes(service));
  const parts = new Map(partsOf(inside, asked));
  for (const service of outside) parts.set(service, 'outside');
  for (const service of addressed) if (parts.get(service) === 'no node') parts.set(service, 'dependency');
  return parts;
}

/** `asked` are the services that the user has named as those that answer the requests. */
export function partsOf(all: Group, asked: Group): Parts {
  const parts = partsAround(all, asked);
  const hasPart = (...some: Part[]): boolean => [...parts.values()].some((part) => some.includes(part));
  if (hasPart('server', 'unknown', 'frontend')) return parts;
  // A name alone rules out no last candidate.
  const suspects = all.filter((service) => isRuledOutByName(service, parts));
  const proxies = all.filter((service) => parts.get(service) === 'proxy');
  const isReachable = (service: Classified): boolean =>
    httpPortOf(service) !== undefined || proxies.some((proxy) => uses(proxy, service));
  const reachable = suspects.filter(isReachable);
  if (reachable.length > 0 || proxies.length > 0) return partsAround(all, [...asked, ...reachable]);
  const withData = suspects.filter((service) => !isNoServer(service) && usesDatabase(service, all));
  return partsAround(all, withData);
}

/** Whether only its name keeps a service from getting the requests. */
function isRuledOutByName(service: Classified, parts: Parts): boolean {
  const { kind, isJob, database, runsTool, endsAsleep, sharesNetwork, isBuilt, image } = service;
  if (parts.get(service) !== 'no node' && parts.get(service) !== 'dependency') return false;
  if (database !== undefined || kind === 'coordinator' || kind === 'voter' || sharesNetwork === true) return false;
  if (isJob || kind === 'idle' || runsTool || endsAsleep || isSetupCommand(service)) return false;
  return isBuilt === true || ![CONSOLE, DEPENDENCY, TEST_TOOL].some((products) => products.test(image));
}

/** The parts of all services, if those in `asked` answer requests. */
function partsAround(all: Group, asked: Group): Parts {
  const plain = new Map(all.map((service) => [service, asked.includes(service) ? undefined : plainPartOf(service)]));
  const rest = all.filter((service) => plain.get(service) === undefined);
  const ownCode = ownAmong(rest, asked);
  const partOf = (service: Classified): Part => {
    if (asked.includes(service)) return isProxy(service) ? 'proxy' : 'server';
    if (isFrontend(service, ownCode, all)) return 'frontend';
    if (isWorker(service, ownCode)) return 'worker';
    if (isProxy(service)) return relaysToDatabase(service, ownCode, all) ? 'dependency' : 'proxy';
    return ownCode.includes(service) ? 'server' : 'unknown';
  };
  return new Map(all.map((service) => [service, plain.get(service) ?? partOf(service)]));
}

/** The service's role, if its own definition shows it. Otherwise the role depends on the other services. */
function plainPartOf(service: Classified): Part | undefined {
  const { name, image, kind } = service;
  if (isNoServer(service) || service.sharesNetwork === true || isNamedLikeTest(service)) return 'no node';
  if (service.database !== undefined || kind === 'coordinator' || kind === 'voter') return 'dependency';
  if (/\bflower\b|^jaegertracing/.test(`${image} ${commandOf(service)}`)) return 'no node';
  // The project's own code may have any name, such as `vault-api` or `csv-exporter`.
  const isNamedLikeCode = isNamedServer(service) || isMarkedAsWorker(service) || name.endsWith('exporter');
  if (service.isBuilt === true && isNamedLikeCode && !/mock|fake|stub/.test(name)) return undefined;
  const labels = `${name} ${imageName(service)}`;
  if (CONSOLE.test(labels)) return 'no node';
  return DEPENDENCY.test(labels) || image.includes('/mssql/') ? 'dependency' : undefined;
}

function isNamedLikeTest({ name, published }: Classified): boolean {
  const ownName = published.length > 0 ? name.replace(TEST_DOMAIN, '') : name;
  return TEST_NAME.test(ownName) || TEST_TOOL.test(ownName);
}

/** The services that run the application's code. */
function ownAmong(services: Group, asked: Group): Group {
  const programs = services.filter((service) => !isProxy(service));
  const isEvident = (service: Classified): boolean =>
    service.isBuilt === true || RUNTIME.test(imageName(service)) || isNamedServer(service) || asked.includes(service);
  const evident = programs.filter(isEvident);
  const onTop = programs.filter((service) => !programs.some((other) => other.dependsOn?.includes(service.name)));
  const known = evident.length > 0 ? evident : onTop;
  return programs.filter((service) => known.some((other) => haveSameMaker(service, other)));
}

function isProxy(service: Classified): boolean {
  const { name, main } = service;
  return WEB_PROXY.test(`${name} ${imageName(service)} ${main?.program}`) || PROXY_NAME.test(stemOf(service));
}

export function usesDatabase(service: Classified, all: Group): boolean {
  return all.some((other) => other.database !== undefined && uses(service, other));
}

function relaysToDatabase(proxy: Classified, ownCode: Group, all: Group): boolean {
  const isUsed = ownCode.some((other) => uses(other, proxy));
  return usesDatabase(proxy, all) && isUsed && !ownCode.some((other) => uses(proxy, other));
}

/** Pages that are rendered from a database come from a server. */
function isFrontend(service: Classified, ownCode: Group, all: Group): boolean {
  const dependencies = all.filter(({ name }) => service.dependsOn?.includes(name));
  if (dependencies.some(({ database }) => database !== undefined)) return false;
  if (FRONTEND_NAME.test(service.name)) return !stemOf(service).endsWith('api');
  const callsServer = dependencies.some((other) => ownCode.includes(other) && isNamedServer(other));
  return stemOf(service) === 'web' && ownCode.includes(service) && callsServer;
}

function isWorker(service: Classified, ownCode: Group): boolean {
  if (speaksFastCgi(service)) return true;
  if (isNamedServer(service)) return false;
  // A queue of another maker is a broker.
  if (isMarkedAsWorker(service)) return ownCode.includes(service) || stemOf(service) !== 'queue';
  if (!ownCode.includes(service) || declaresPort(service)) return false;
  // It has the ports of its image whether or not it opens them.
  const isServerOfImage = (other: Classified): boolean =>
    other.image === service.image && stemOf(other) !== stemOf(service) && (declaresPort(other) || isNamedServer(other));
  return ownCode.some(isServerOfImage);
}

function speaksFastCgi({ name, image, main, published, exposed }: Classified): boolean {
  if (main?.program.startsWith('php-fpm') === true) return true;
  const ports = [...published, ...exposed];
  return ports.length > 0 && ports.every((port) => port === 9000) && /php|fpm/.test(`${name} ${image}`);
}
