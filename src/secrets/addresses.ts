/** The secrets in addresses, other than the password of a URL: a login without a scheme, and the path of a webhook. */
import type { Span } from './span.js';

/** `user:password@address`, or `user/password@address` as Oracle has it. Every repetition has a limit. */
const LOGIN = new RegExp(
  String.raw`(?:(?<=\boracle:\w{1,8}:)|(?<![\w$./:@\\-]))(?!jdbc:|mailto:)[\w$.-]{1,64}` +
    String.raw`(?::(?!//)([^\s"',]{1,128})|/([^\s"',/:]{1,128})|/"([^\s"]{1,128})")@(?=([^\s"',@]{1,128}))`,
  'dg',
);
/** Go's `tcp(host)`, `(host)` and `/database`, and Oracle's `//host`, `(DESCRIPTION` and `host:port/service`. */
const SERVER = /^(?:(?:tcp[46]?|unix|cloudsql[\w-]*)?\(|\/|[\w.-]+:\d{2,5}[/:]\w)/;
/** What follows the `@` of an image, a package, an action or a Java object. */
const REVISION = /^(?:sha\d+:|[v^~]?\d+(?:\.\d+){0,2}(?![.\d])|(?:main|master|latest|HEAD|[\da-f]{7,40})(?![\w.-]))/;
/** Kerberos names a service as in `kafka/host@EXAMPLE.COM`. */
const REALM = /^[A-Z\d-]+(?:\.[A-Z\d-]+)+$/;
const ORACLE_BEFORE = /(?:oracle:\w+:|\b(?:sqlplus|sqlldr|expdp|impdp|rman)\b.*[ =])$/;

const HTTP_URL = /\bhttps?:\/\/([\w.:-]{1,256})(\/[\w/@:.~%-]{1,512})/dg;
const HOOK_HOST = /(?:^|\.)(?:web)?hooks?\./;
const LOCAL_HOST = /^(?:[\w-]+|[\d.]+)(?::\d+)?$/;
const HOOK_PATH = /hooks?\/|^\/bot\d+:/i;
/** A word, a number, or the name of a version. */
const PLAIN_SEGMENT = /^(?:[a-z_.-]*\d{0,2}|\d+|(?:[A-Z][a-z]{2,})+|.{1,5})$/;

/** The passwords of the logins in any text. Much else has an `@`, so the rest of the login must leave no doubt. */
export function evidentLoginsIn(text: string): Span[] {
  return loginsIn(text, (password, address, before) => {
    return SERVER.test(address) || ORACLE_BEFORE.test(before) || isMadeUp(password);
  });
}

/** The passwords of the logins in a setting or a command, where even a plain word before `@` is one. */
export function loginsInSetting(text: string): Span[] {
  return loginsIn(text, (password, address) => !/^\d+$/.test(password) || SERVER.test(address));
}

function loginsIn(text: string, isLogin: (password: string, address: string, before: string) => boolean): Span[] {
  if (!text.includes('@')) return [];
  return [...text.matchAll(LOGIN)].flatMap(({ index, indices, 4: address = '' }): Span[] => {
    const span = indices?.slice(1).find(Boolean) ?? [0, 0];
    const password = text.slice(...span);
    if (REVISION.test(address) || REALM.test(address) || password.includes('://')) return [];
    return isLogin(password, address, text.slice(Math.max(0, index - 80), index)) ? [span] : [];
  });
}

/** Whether a word has both cases and a digit, as few names have. */
function isMadeUp(word: string): boolean {
  return /[a-z]/.test(word) && /[A-Z]/.test(word) && /\d/.test(word);
}

/** Whoever knows the URL of a webhook can use it. That of an application on a local host only names an entity. */
export function webhooksIn(text: string): Span[] {
  if (!/hook|\/bot\d/i.test(text)) return [];
  return [...text.matchAll(HTTP_URL)].flatMap(({ 1: host = '', 2: path = '', indices }) => {
    const isWebhook = HOOK_HOST.test(host) || (HOOK_PATH.test(path) && !LOCAL_HOST.test(host));
    return isWebhook ? secretSegments(path, indices?.[2]?.[0] ?? 0) : [];
  });
}

function secretSegments(path: string, offset: number): Span[] {
  const segments = [...path.matchAll(/[^/]*[^/.:]/g)].filter(([segment]) => !PLAIN_SEGMENT.test(segment));
  return segments.map(({ index, 0: segment }) => [offset + index, offset + index + segment.length]);
}
