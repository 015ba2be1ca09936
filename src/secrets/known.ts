/** The secrets that this process has met. Whatever reads one adds it here, and `hide.ts` keeps it out of all output. */
import { unescape } from 'node:querystring';
import { base64Forms, escapedForms, hexForms } from './encodings.js';
import { FIELD_HINT, isNamingKey } from './fields.js';
import { Literals } from './literals.js';
import { isOrdinary } from './names.js';
import { passwordFinder, type PasswordFinder } from './password-finder.js';
import { STAND_IN } from './password-list.js';
import { HIDDEN, namesOf, NO_PASSWORD, secretsOf, type Program } from './passwords.js';
import { ROUND_ID, SHORTEST_TOKEN } from './possible-tokens.js';
import { isMadeUp } from './random.js';
import type { Span } from './span.js';
import { namesSecretFile, secretInFile, tokensInVariable, unnamedSecretsIn } from './variables.js';
import { findAcrossLines } from './wrapped.js';

/** A token's pieces of this length are found too. They overlap by half. */
const TOKEN_PIECE = 12;
/** These variables hold prose, scripts or faultline's own options, in which too much looks like a password. */
const NOT_SETTINGS = /^(npm_(lifecycle|package)_|CI_(COMMIT|MERGE)_|BASH_FUNC_|SUDO_COMMAND$|FAULTLINE_OPTION$)/;
/** Other variables are not searched, because that would slow the start of every command. */
const VARIABLE_HINT = new RegExp(`${FIELD_HINT.source}|salt|pepper|psk|_user|_login|_pat=|pin=|eyJ|hook|[@ ]`, 'i');
/** Verdicts, the steps of transactions, and words that code has in the place of a password. */
const OWN_WORDS =
  'valid invalid stuck VALID INVALID UNKNOWN append insert wrong correct incorrect include same-origin'.split(' ');

/** The limits of the texts that are remembered as having no secret. */
const CLEAN_TEXTS = { count: 1000, length: 40 };

class KnownSecrets {
  /** The `redact` of a plug-in's provider, which hides its passwords without naming them. */
  providerFilter: ((text: string) => string) | undefined;
  readonly #passwords = new Set<string>();
  readonly #names = new Set(OWN_WORDS);
  readonly #variables = new Map<string, string>();
  /** Made again after a password or a name has been added. */
  #finder: PasswordFinder | undefined;
  readonly #tokens = new Literals();
  readonly #tokenPieces = new Literals();
  readonly #listeners = new Set<(passwords: readonly string[]) => void>();
  /** Texts that have none of the secrets so far. The keys and the error codes of a run recur in event after event. */
  readonly #clean = new Set<string>();

  /** Adds passwords from a configuration. One that is a small number or a common word is found only after a label. */
  addPasswords(passwords: readonly string[]): void {
    const added = passwords.filter((password) => isReal(password) && !this.#passwords.has(password));
    if (added.length === 0) return;
    this.#extend(this.#passwords, added);
    for (const listener of this.#listeners) listener(added);
  }

  /** Tells `listener` of the passwords that are added from now on. */
  onPasswords(listener: (passwords: readonly string[]) => void): Disposable {
    this.#listeners.add(listener);
    return { [Symbol.dispose]: () => void this.#listeners.delete(listener) };
  }

  /** Adds names and paths that output must keep. A password that is part of one is treated like a common word. */
  addNames(names: readonly string[]): void {
    this.#extend(this.#names, names);
  }

  /** Adds the passwords and the names in the environments and commands of these programs. */
  addPrograms(programs: readonly Program[]): void {
    const variables = programs.flatMap(({ env }) => Object.entries(env));
    this.addPasswords(programs.map(withoutNamingKeys).flatMap(secretsOf));
    this.addPasswords(variables.flatMap(([name, value = '']) => tokensInVariable(name, value)));
    this.addPasswords(variables.flatMap(([name, value = '']) => unnamedSecretsIn(name, value)));
    this.addNames(programs.flatMap(namesOf));
  }

  /** Adds the variables that have changed. A user's module may set some at any time, as dotenv does. */
  addEnvironment(): void {
    for (const [name, value = ''] of Object.entries(process.env)) {
      if (this.#variables.get(name) === value || NOT_SETTINGS.test(name)) continue;
      this.#variables.set(name, value);
      const program = { env: { [name]: value }, commands: [] };
      if (VARIABLE_HINT.test(`${name}=${value}`)) this.addPrograms([program]);
      else this.addNames(namesOf(program));
      this.addPasswords(unnamedSecretsIn(name, value));
      if (namesSecretFile(name)) this.addPasswords([secretInFile(value)]);
    }
  }

  /** Adds a secret from a request or a response. Unlike a password, it does not slow the search down. */
  addToken(token: string): void {
    if (token.length < SHORTEST_TOKEN || this.#tokens.has(token) || this.#names.has(token)) return;
    if (isOrdinary(token) || !isReal(token)) return;
    this.#clean.clear();
    for (const plain of new Set([token, unescape(token)]))
      for (const form of new Set([...escapedForms(plain), ...base64Forms(plain), ...hexForms(plain)]))
        this.#tokens.add(form);
    for (const piece of piecesOf(token)) this.#tokenPieces.add(piece);
  }

  hasPassword(text: string): boolean {
    return this.#passwords.has(text);
  }

  findIn(text: string): Span[] {
    const isShort = text.length <= CLEAN_TEXTS.length;
    if (isShort && this.#clean.has(text)) return [];
    const spans = this.#passwordFinder().wholesIn(text).concat(tokensIn(text, this.#tokens));
    if (isShort && spans.length === 0) this.#rememberClean(text);
    return spans;
  }

  /** Finds what is left of secrets that were cut. */
  findPiecesIn(text: string): Span[] {
    return this.#passwordFinder().piecesIn(text).concat(tokensIn(text, this.#tokenPieces));
  }

  #passwordFinder(): PasswordFinder {
    return (this.#finder ??= passwordFinder([...this.#passwords], [...this.#names]));
  }

  #rememberClean(text: string): void {
    if (this.#clean.size >= CLEAN_TEXTS.count) this.#clean.clear();
    this.#clean.add(text);
  }

  #extend(set: Set<string>, items: readonly string[]): void {
    const before = set.size;
    for (const item of items) set.add(item);
    if (set.size === before) return;
    this.#finder = undefined;
    this.#clean.clear();
  }
}

function tokensIn(text: string, tokens: Literals): Span[] {
  return tokens.isEmpty ? [] : findAcrossLines(text, (joined) => tokens.findIn(joined));
}

/** A test may make a password from the id of its round, and a finding cannot be followed without that id. */
function piecesOf(token: string): string[] {
  const step = TOKEN_PIECE / 2;
  return token.split(ROUND_ID).flatMap((part) => {
    const last = part.length - TOKEN_PIECE;
    const starts = Array.from({ length: Math.ceil(last / step) + 1 }, (_, i) => Math.min(i * step, last));
    return last < 0 ? [] : starts.map((at) => part.slice(at, at + TOKEN_PIECE)).filter(isMadeUp);
  });
}

function withoutNamingKeys(program: Program): Program {
  const variables = Object.entries(program.env).filter(([name, value = '']) => !isNamingKey(name, value));
  return { ...program, env: Object.fromEntries(variables) };
}

/** A stored run or a bundle has only placeholders. */
function isReal(secret: string): boolean {
  return !NO_PASSWORD.test(secret) && !secret.startsWith(HIDDEN) && !secret.includes(STAND_IN);
}

let known: KnownSecrets | undefined;

export function knownSecrets(): KnownSecrets {
  if (known === undefined) {
    known = new KnownSecrets();
    known.addEnvironment();
  }
  return known;
}

/** For tests that share a process. */
export function forgetSecrets(): void {
  known = undefined;
}
