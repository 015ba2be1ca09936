/** Guesses the texts that have a form of their own: addresses and passwords. No address leads anywhere. */
import type { Schema } from '../../document/types.js';
import { text } from '../plan/plan.js';
import { anyOf, wordsOf } from '../words.js';
import { type Guess, uniqueText } from './scope.js';

const isUrlWord = anyOf('url uri href endpoint website homepage');
const isHostWord = anyOf('host hostname domain');
const isPasswordWord = anyOf('password passwd passphrase');

export const anEmail: Guess = (scope) => text(uniqueText(scope), '@example.invalid');
const aUrl: Guess = (scope) => text('https://example.invalid/', uniqueText(scope));
const aHost: Guess = (scope) => text(uniqueText(scope), '.example.invalid');
/** It has each class of characters that a server may ask for. */
const aPassword: Guess = (scope) => text('Pw7!', uniqueText(scope));

export function isEmailField(name: string, { format, type }: Schema): boolean {
  if (format === 'email' || format === 'idn-email') return true;
  return type === 'string' && /(^| )e?mail( address)?$/.test(wordsOf(name).join(' '));
}

/** Undefined if the field takes neither an address nor a password. */
export function contactFor(name: string, schema: Schema): Guess | undefined {
  const { format = '', examples } = schema;
  const words = wordsOf(name);
  const last = words.at(-1);
  if (isEmailField(name, schema)) return anEmail;
  if (/^(ur[il]|iri)/.test(format) || isUrlWord(last) || examples.some(isUrl)) return aUrl;
  if (format.endsWith('hostname') || isHostWord(last)) return aHost;
  if (format === 'password' || words.some(isPasswordWord)) return aPassword;
  // These ranges are reserved for examples.
  if (format === 'ipv6') return () => text('2001:db8::1');
  if (format === 'ipv4' || last === 'ip') return () => text('192.0.2.1');
  return words.includes('phone') ? () => text('+12025550100') : undefined;
}

/** An example of an address may be that of a real server or person. */
export function isAddress(value: unknown): boolean {
  return typeof value === 'string' && /:\/\/|^www\.|@|^\d+\.\d+\.\d+\.\d+/.test(value);
}

function isUrl(value: unknown): boolean {
  return typeof value === 'string' && /^https?:\/\//.test(value);
}
