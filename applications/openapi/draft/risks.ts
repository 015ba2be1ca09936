/** Tells the operations and fields that a draft must not touch, by the whole words of their names. */
import type { Schema } from '../document/types.js';
import { Setback } from './plan/setback.js';
import { lastWordOf, literalsOf, type Route } from './routes.js';
import { anyOf, wordsOf } from './words.js';

const REACHING_OUT = `hook webhook callback mail email smtp sms send resend notify notification invite invitation import
  export mirror migrate migration sync upstream remote proxy fetch crawl scrape integration federation newsletter`;
const CREDENTIALS = `password passwd passphrase secret token credential apikey oauth oauth2 auth login logout signin
  signup register session sso saml ldap mfa otp totp certificate impersonate`;
const ADMINISTRATION = 'admin administration superuser sudo backup shutdown restart reboot maintenance plugin install';
const PAYMENTS = 'payment pay payout charge refund billing checkout purchase';
const RUNNING = 'job run runner exec execute trigger dispatch deploy deployment script command cron automation';
/** With such a word, a request may reach beyond the entities that it names. */
const WIDENING = `all every everything any other rest except exclude only keep retain before after since until up upto
  through previous older newer many multiple mass global force cascade recursive filter where query scope prune flush
  sort order reorder replace swap`;

const isRiskyWord = anyOf([REACHING_OUT, CREDENTIALS, ADMINISTRATION, PAYMENTS, RUNNING].join(' '));
const isAdministration = anyOf('admin administration');
/** As names of fields, these are harmless. */
const isRiskyInPath = anyOf('key action workflow pipeline build flow switch');
/** Below an entity of the draft, these concern only that entity. */
const isRiskyAtTop = anyOf(`setting config configuration preference system role permission policy subscription
  profile purge reset bulk batch clear wipe truncate cleanup`);
/** As names of fields, these usually describe something, as in `job_title` and `session_id`. */
const isHarmlessInField = anyOf('job run session login purchase charge payment pay billing remote');
const isAddressWord = anyOf(
  'url uri href link host hostname domain endpoint website homepage ip addr dsn server phone',
);
/** To make an entity the default is to take that from an existing one. */
const isExclusive = anyOf('default primary current');
const isDistinction = anyOf(
  'pin pinned feature featured promote promoted highlight sticky activate select selected main',
);
const isWideningWord = anyOf(WIDENING);
const isPrivilege = anyOf('staff root');
const isKindOfKey = anyOf('api access private public ssh gpg signing');
const ADDRESS_FORMAT = /^(ur[il]|iri|(idn-)?hostname|ipv[46]|password|binary)/;
const ADDRESS = /:\/\/|^www\.|@|^\d+\.\d+\.\d+\.\d+/;

/** Why the operation must never be sent, if there is a reason. */
export function objectionTo({ operation, segments }: Route): Setback | undefined {
  const word = riskyWordOf(segments) ?? operation.tags.flatMap(wordsOf).find(isAdministration);
  if (word !== undefined) return new Setback('risky', word);
  if (isExclusive(lastWordOf(segments))) return new Setback('foreign');
  if (operation.problem !== undefined) return new Setback('unsupported', operation.problem);
  if (literalsOf(segments).some((literal) => /[{}]/.test(literal)))
    return new Setback('unsupported', 'a parameter is only a part of a segment');
  const { body } = operation;
  return body?.kind === 'unsupported' ? new Setback('unsupported', body.mediaType) : undefined;
}

function riskyWordOf(segments: Route['segments']): string | undefined {
  const firstParameter = segments.findIndex((segment) => 'parameter' in segment);
  const top = firstParameter < 0 ? segments : segments.slice(0, firstParameter);
  const words = literalsOf(segments).flatMap(wordsOf);
  const risky = words.find((word) => isRiskyWord(word) || isRiskyInPath(word));
  return risky ?? literalsOf(top).flatMap(wordsOf).find(isRiskyAtTop);
}

export function isEmailField(name: string, { format, type }: Schema): boolean {
  if (format === 'email' || format === 'idn-email') return true;
  return type === 'string' && /(^| )e?mail( address)?$/.test(wordsOf(name).join(' '));
}

/** Whether the field takes an address, a credential or a privilege, or makes the server do something risky. */
export function isRiskyField(name: string, schema: Schema): boolean {
  const words = wordsOf(name);
  if (words.some((word) => isRiskyWord(word) && !isHarmlessInField(word))) return true;
  if (words.some((word) => isAddressWord(word) || isPrivilege(word))) return true;
  if (words.some((word, i) => /^keys?$/.test(word) && isKindOfKey(words[i - 1]))) return true;
  if (schema.type === 'boolean' && isExclusive(words.at(-1))) return true;
  if (words.at(-1) === 'address' && /\b(url|host|ip|server|e-?mail)\b/i.test(schema.description ?? '')) return true;
  return [schema, schema.items].some((part) => part !== undefined && takesAddress(part));
}

function takesAddress({ format = '', examples, default: usual }: Schema): boolean {
  return ADDRESS_FORMAT.test(format) || format.endsWith('email') || [...examples, usual].some(isAddress);
}

function isAddress(value: unknown): boolean {
  return typeof value === 'string' && ADDRESS.test(value);
}

/** Whether a switch of this name may take something from another entity, as the third pin does from the first. */
export function mayDisplace(name: string): boolean {
  return wordsOf(name).some(isDistinction);
}

/** Whether the name of an operation or a field, or one of the field's options, hints at a bulk operation. */
export function mayWiden(name: string, schema?: Schema): boolean {
  return [name, ...(schema?.enum ?? [])].flatMap((text) => wordsOf(String(text))).some(isWideningWord);
}

/** Whether a value that the document offers, such as the role `admin`, must not be sent. */
export function isRiskyValue(value: unknown): boolean {
  return typeof value === 'string' && (isAddress(value) || wordsOf(value).some(isRiskyWord));
}
