/** Tells the fields of data that hold a secret. Unlike in a program's settings, most keys are ordinary here. */
import { isOrdinary, partsOf, PUBLIC, SETTING, WORKING_FOLDER } from './names.js';

/** A shorter value, such as `Bearer`, is probably ordinary data. */
export const LEAST_TOKEN_LENGTH = 12;
/** The name of every secret field has one of these. */
export const FIELD_HINT = /pass|pw|secret|token|jwt|key|sess|sid|auth|cookie|cred|sig/i;

const PASSWORD = /PASS(WORD|WD|PHRASE|CODE)(?!LESS)|PWD/;
/** These names have other meanings too, as in `pass=2`. */
const LIKELY_PASSWORD = /(^|_)(PASS|PW|SECRET)$/;
const TOKEN = new RegExp(
  'SECRET(?!AR)|TOKEN(?!IZ)|JWT|COOKIE|CREDENTIAL|(^|_)(AUTH|AUTHORIZATION|SESSION(_?ID)?|SID|SIG|SIGNATURE)$|' +
    '(API|APP|ACCESS|ADMIN|AUTH|CLIENT|ENCRYPTION|LICEN[CS]E|MASTER|PRIVATE|SERVICE|SESSION|SIGNING)' +
    '_?KEYS?(?!_ID|[A-Z])',
);
/** The last word of a field that only describes a secret, as in `passwordChangedAt`. */
const DESCRIPTION = /^(AT|STATE|STATUS|STRENGTH)$/;
const SWITCH = /^(yes|no|true|false|null|undefined)\W*$/i;
const NUMBER = /^-?[\d.]+$/;
const TIMESTAMP = /^\d{4}-\d\d-\d\d/;
/** Such as `orders` or `shop-api`. */
const SHORT_NAME = /^[a-z_:.-]{1,15}$/;
/** CI services and build tools name their projects and steps with these. */
const NAMING_KEY = /(PROJECT|STEP|GROUP|PLAN|BUILD|JOB|QUEUE|LOCK|IDEMPOTENCY)_KEY$/;

export function isSecretField(name: string, value: string): boolean {
  if (value === '' || !FIELD_HINT.test(name) || SWITCH.test(value) || WORKING_FOLDER.test(name)) return false;
  const parts = partsOf(name);
  const last = parts.at(-1) ?? '';
  const whole = parts.join('_');
  return fitsName(value, whole, last) && !DESCRIPTION.test(last) && !SETTING.test(last) && !PUBLIC.test(whole);
}

/** Whether the name tells of a kind of secret, and the value may be one of that kind. */
function fitsName(value: string, whole: string, last: string): boolean {
  if (PASSWORD.test(last)) return true;
  // A small number counts something, as in `passwordResets`.
  if (PASSWORD.test(whole) || LIKELY_PASSWORD.test(whole)) return !/^\d{1,3}$/.test(value);
  if (value.length < LEAST_TOKEN_LENGTH || !TOKEN.test(whole)) return false;
  // Neither a fencing token nor a method of authentication is a secret.
  return !NUMBER.test(value) && !isOrdinary(value);
}

/** Whether a setting is called a key, but only names something, as in QUEUE_KEY=orders. */
export function isNamingKey(name: string, value: string): boolean {
  const whole = partsOf(name).join('_');
  if (!/KEYS?$/.test(whole) || TOKEN.test(whole) || PASSWORD.test(whole)) return false;
  return SHORT_NAME.test(value) || (NAMING_KEY.test(whole) && !looksRandom(value));
}

/** Whether a value could be a generated token: one long word with both letters and digits. */
export function looksRandom(value: string): boolean {
  if (value.length < LEAST_TOKEN_LENGTH || TIMESTAMP.test(value)) return false;
  return /^\w[\w+/=.~-]+$/.test(value) && /\d/.test(value) && /[a-z]/i.test(value);
}

/** Like `isSecretField`, but also for a token inside such a field, as in `{ tokens: { refresh } }`. */
export function isSecretLeaf(value: string, name: string, parent: string): boolean {
  if (isSecretField(name, value)) return true;
  return isSecretField(parent, value) && looksRandom(value) && !/(_id|Id)$/.test(name);
}
