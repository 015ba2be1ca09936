/** Names a tier after its services. */
import { productOf } from './candidate.js';
import type { Group } from './kinds.js';

/** What may follow the shared start of names: the `-2` of `db-2`, or the `a` of `s3a`. */
const DISTINCTION = /^([-_.\d]|[a-z]?$)/i;
/** The number of `etcd1` or `db-2`, but not that of `s3`. */
const NUMBERING = /([-_.]\d+|(?<=[a-z]{2})\d+)$/i;
const SEPARATORS = /[-_.]+/;

/** The name of a tier. It is not among `taken`, and not the name of a service outside the tier. */
export function tierName(services: Group, all: Group, taken: readonly string[]): string {
  const names = services.map(({ name }) => name);
  const reserved = [...taken, ...all.filter((service) => !services.includes(service)).map(({ name }) => name)];
  const [first] = services;
  const published = services.find((service) => service.published.length > 0)?.name;
  const choices = [
    sharedStart(names),
    sharedWord(names),
    first?.tier?.name,
    first && productOf(first),
    published,
    ...names,
  ];
  return choices.find((name) => name && !reserved.includes(name)) ?? `${names[0]}-tier`;
}

/** `volume` for volume1 and volume2, `s3` for s3a and s3b, and `redis` for redis-primary and redis-replica. */
function sharedStart([first = '', ...others]: readonly string[]): string | undefined {
  if (others.length === 0) return first.replace(NUMBERING, '');
  const isShared = (start: string): boolean =>
    [first, ...others].every((name) => name.startsWith(start) && isDistinction(name.slice(start.length), start));
  const starts = Array.from(first, (_, i) => first.slice(0, first.length - i));
  return starts.find(isShared);
}

/** A name is cut neither within a word or a number, nor after a separator. */
function isDistinction(rest: string, start: string): boolean {
  const cutsNumber = /\d$/.test(start) && /^\d/.test(rest);
  return DISTINCTION.test(rest) && !cutsNumber && /[a-z\d]$/i.test(start);
}

/** `gateway` for eu-gateway and us-gateway. */
function sharedWord(names: readonly string[]): string | undefined {
  const [first = [], ...others] = names.map((name) => name.replace(NUMBERING, '').split(SEPARATORS));
  return first.find((word) => others.every((words) => words.includes(word)));
}
