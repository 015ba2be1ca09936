/**
 * Whether a text mentions a service. `hostTestFor` finds a host name among its words. A name is often also a user, a
 * program or a folder, so two filters narrow the text first: a generous one for what to start, and a strict one for
 * ties. A service that is started in vain only takes time, but a wrong tie between servers ends the test with an error.
 */
import { isNameOf, type Candidate } from './candidate.js';
import type { ServiceFacts } from './facts.js';

const COMMENT_LINE = /^\s*(#|-- |\/\/ ).*/gm;
const WORD = /[\w-]+/g;
const DOTTED_WORD = /[\w.-]+/g;
/** A script may count through its hosts. This is the `etcd` of `etcd$i` or `etcd{1..3}`. */
const COUNTED_STEM = /(?<![\w-])[\w-]+(?=[${])/g;
const FINAL_NUMBER = /\d+$/;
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

/** The services with a host name that stands in the text as a word. */
export function mentionedIn<T extends ServiceFacts>(text: string, services: readonly T[]): T[] {
  const hasHost = hostTestFor(text);
  return services.filter((service) => hostsOf(service).some(hasHost));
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

/** Like `mentionedIn`, but not in a path. A common name such as `postgres` counts only where a host must stand. */
export function clearlyMentions(text: string, service: Candidate): boolean {
  const hasHost = hostTestFor(text.replaceAll(PATH_PART, ' '));
  return hostsOf(service).some((host) => {
    const isCommon = isNameOf(service, host) || COMMON_NAME.test(host);
    return isCommon ? standsAsHost(text, host) : hasHost(host);
  });
}

const hostsOf = ({ name, aliases }: ServiceFacts): string[] => [name, ...aliases];

/** Reads the text only once, because it may be the whole source of a build. */
function hostTestFor(text: string): (host: string) => boolean {
  const words = new Set([...(text.match(DOTTED_WORD) ?? []), ...(text.match(WORD) ?? [])]);
  const stems = new Set(text.match(COUNTED_STEM));
  return (host) => words.has(host) || (FINAL_NUMBER.test(host) && stems.has(host.replace(FINAL_NUMBER, '')));
}

function standsAsHost(text: string, host: string): boolean {
  const word = String.raw`${host.replaceAll(/[^\w-]/g, '.')}(?![\w-])`;
  const announced = String.raw`${BEFORE_HOST}${word}(?![:\w]*@)`;
  const withPort = String.raw`(?<![\w./-])${word}:\d`;
  return RegExp(`${announced}|${withPort}`, 'i').test(text);
}
