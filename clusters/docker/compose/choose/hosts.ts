/**
 * Whether a text mentions a service. `mentions` is the only test. A name is often also a user, a program or a folder,
 * so two filters narrow the text first. They differ because mistakes differ in cost: a service that is started in vain
 * only takes time, but servers that are wrongly tied into one cluster end the test with an error.
 */
import { isNameOf, type Candidate } from './candidate.js';
import type { ServiceFacts } from './facts.js';

const COMMENT_LINE = /^\s*(#|-- |\/\/ ).*/gm;
/** Marks a line in which a bare word may be a host. */
const ABOUT_HOSTS =
  /host|server|addr|point|peer|seed|join|ur[li]|conn|node|member|cluster|primary|master|monitor|wait|ping|nc | -h/i;
/** Accounts and databases are often named after a service, as in `postgres://app:secret@db/app`. */
const NOT_HOSTS =
  /\w+:\/\/([^\s/@]*@)?|\/[\w.-]+| -[Uud] ?\S+|(user(name)?|db(name)?|database|password)["']?[=:] ?\S+/gi;
const HOST_AND_PORT = /[\w.-]+:\d{2,5}\b/g;
/** The `/db` of `/var/lib/db`, but not of `tcp://db`. */
const PATH_PART = /(?<=[^/])\/[\w.-]+/g;
/** Names that are also ordinary words in a database's settings. */
const COMMON_NAME = /^(master|primary|replica|slave|source|db|.)$/;
/** What announces a host, as in `-h db`, `MASTER_HOST=db`, `replicaof db` or `user@db`. */
const BEFORE_HOST = String.raw`((-h|host|from|of|monitor \S+)[ ='"]+|@|//)`;

export const withoutComments = (text: string): string => text.replaceAll(COMMENT_LINE, '');

/** Whether one of the service's host names stands in the text as a word. */
export function mentions(text: string, service: ServiceFacts): boolean {
  return hostsOf(service).some((host) => hasHost(text, host));
}

/** Keeps the parts of a text in which a host may stand. */
export function hostPlacesIn(text: string): string {
  const places = text.split('\n').flatMap((line) => {
    const rest = line.replaceAll(NOT_HOSTS, ' ');
    const isAboutHosts = ABOUT_HOSTS.test(line) || line.includes('://');
    return isAboutHosts ? rest : (rest.match(HOST_AND_PORT) ?? []);
  });
  return places.join('\n');
}

/** Like `mentions`, but not as part of a path. A common name such as `postgres` counts only where a host must stand. */
export function clearlyMentions(text: string, service: Candidate): boolean {
  const outsidePaths = text.replaceAll(PATH_PART, ' ');
  return hostsOf(service).some((host) => {
    const isCommon = isNameOf(service, host) || COMMON_NAME.test(host);
    return isCommon ? standsAsHost(text, host) : hasHost(outsidePaths, host);
  });
}

const hostsOf = ({ name, aliases }: ServiceFacts): string[] => [name, ...aliases];

/** A script may count through its hosts, as in `etcd$i` or `etcd{1..3}`. */
function hasHost(text: string, host: string): boolean {
  const stem = host.replace(/\d+$/, '');
  const isNumbered = stem !== host && stem !== '';
  const counted = isNumbered ? `|${escaped(stem)}[$\\{]` : '';
  return RegExp(String.raw`(?<![\w-])(${wordFor(host)}${counted})`).test(text);
}

function standsAsHost(text: string, host: string): boolean {
  const announced = String.raw`${BEFORE_HOST}${wordFor(host)}(?![:\w]*@)`;
  const withPort = String.raw`(?<![\w./-])${wordFor(host)}:\d`;
  return RegExp(`${announced}|${withPort}`, 'i').test(text);
}

const wordFor = (host: string): string => String.raw`${escaped(host)}(?![\w-])`;
const escaped = (host: string): string => host.replaceAll(/[^\w-]/g, '\\$&');
