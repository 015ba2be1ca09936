import { isSecretName } from './names.js';
import { secretsIn, standsAsPassword } from './search.js';
import { finderOf, namesOf, replaceSpans, secretsOf } from './passwords.js';
import { unnamedSecretsIn } from './variables.js';

/** It needs no quoting anywhere, and is also valid base64, as MongoDB's key file must be. */
export const STAND_IN = 'StandInPassword0StandInPassword0';

const COMMENT = /(?:^[ \t]*(?:#|;|\/\/|-- )|[ \t](?:#|\/\/) ).*/gm;
const REFERENCE = /\$+\{?([A-Za-z_]\w*)(?::?[-=]([^${}]+))?/g;
/** A variable, a command, or the placeholder of a template. */
const NO_LITERAL = /\$[{(]|^\$+([A-Z_]+\d?|\d|[a-z_]*(pwd?|pass|password))$|^([:|>{[(*]+$|\{\{|`|%s$|__[A-Z_]+__$)/;
/** In code, this is more likely a password that lacks its quotes, which the program's error would then repeat. */
const VARIABLE_WITH_DIGIT = /^\$\{(\w*\d\w*)\}$/;
/** A method of authentication, a variable of psql, or the mount of a file with a name such as `password`. */
const LOOKALIKE = /auth[=: ]+(trust|md5|password|scram-sha-256|peer)\b|(?<=password) :'\w+'|^[./][^\s:]*:\/\S*$/gi;
/** What follows a password without quotes: the next parameter, or the end of a string or statement. */
const SYNTAX = /[&;,]\w+=.*|\\n.*|["'`;,\\&][\]"'`;,)}\\&]*$/;
/** Passwords that only their position gives away, as in `auth('user', 'password')` and `<password>`. */
const POSITION = String.raw`(?:\b(?:auth|login)\((?:[^,()]{1,80},\s*)?["']|<\w{0,20}[Pp]assword>|pass, *<<")`;
const BY_POSITION = new RegExp(String.raw`${POSITION}([^"'<\n]+)(?=["']\s*[)>]|</)`, 'g');
const AT_POSITION = new RegExp(`${POSITION}$`);
/** The credentials in the header `authorization`: a literal after its scheme, or else the variable that holds them. */
const AUTHORIZATION = new RegExp(
  String.raw`(?:\bauthorization["']?\]? ?[:=]|\(\s*["'](?:\w+-)?authorization["'] ?,) ?` +
    String.raw`(?:["'](?:\w+ )?([^\s"'$]{8,})["']|(?:["']\w* ?(?:\$\{|["'] ?\+ ?))?(\w+))`,
  'gi',
);
/** A small number in a field such as `lastToken` or `nextKey` counts something. */
const COUNTER = /(?:token|key|session|sid)s?["']? ?[:=] ?\d{1,5}\b/gi;
/** A key that a script writes to its file. */
const ECHOED = /\b(?:echo|printf)(?: -n| ["']?%s["']?)? ["']?([^\s"']+)["']? ?> ?\S*(?:key|cookie|pass|secret)/gi;

/**
 * Collects the passwords of files that must still work once these are replaced. Unlike in a log, a reference to a
 * password and the punctuation around one have to stay.
 */
export class PasswordList {
  readonly #passwords: string[] = [];
  readonly #settings: { name: string; value: string; isExpanded: boolean }[] = [];
  readonly #names: string[] = [];
  /** What stands in the place of a password, and may refer to a variable. */
  readonly #candidates = new Set<string>();

  /** Prose yields false passwords, so those of a comment are replaced only there. */
  static scrubComments(text: string): string {
    return text.replace(COMMENT, (comment) => {
      const found = secretsIn(comment.replace(/^\W+/, '')).filter((each) => !NO_LITERAL.test(each));
      return replaceSpans(comment, finderOf(found, [])(comment), () => STAND_IN);
    });
  }

  addPassword(password: string): void {
    this.#passwords.push(password);
  }

  /** A password that is also the name of something is replaced only where it stands as a password. */
  addName(name: string): void {
    this.#names.push(name);
  }

  addSetting(name: string, value: string, isExpanded = false): void {
    this.#settings.push({ name, value, isExpanded });
    this.addText(value);
    for (const [, variable = '', fallback] of isExpanded ? value.matchAll(REFERENCE) : [])
      if (fallback !== undefined) this.addSetting(variable, fallback);
    if (holdsPassword(name)) this.#addValue(value, isExpanded);
  }

  /** A command, or a list of settings. */
  addWords(words: readonly string[]): void {
    const settings = words.map((word) => /^(\w[\w.-]*)=(.*)/s.exec(word));
    for (const [, name = '', value = ''] of settings.filter((each) => each !== null))
      this.addSetting(name, value, true);
    const argv = words.filter((_, i) => settings[i] === null);
    for (const word of argv) this.addSetting('', word, true);
    if (!argv.some((word) => /^[->]/.test(word))) return;
    this.addText(argv.join(' '));
    for (const each of secretsOf({ env: {}, commands: [argv] })) if (argv.includes(each)) this.#candidates.add(each);
  }

  addText(text: string, isLiteral: (found: string) => boolean = () => true): void {
    const active = text
      .replace(LOOKALIKE, '')
      .replace(COMMENT, (comment) => (/^ (#|\/\/) .*["']/.test(comment) ? comment : ''));
    const unlabeled = [BY_POSITION, ECHOED].flatMap((pattern) =>
      [...active.matchAll(pattern)].map(([, it = '']) => it),
    );
    for (const found of [...secretsIn(active), ...unlabeled]) {
      const password = isQuoted(found, active) ? found : found.replace(SYNTAX, '');
      if (isLiteral(password)) this.#candidates.add(password);
    }
    for (const [, name = '', value = ''] of active.matchAll(/^ENV +(\w+) +["']?([^\r\n"']+)/gm))
      this.addSetting(name, value, true);
    for (const [, name = '', value = ''] of active.matchAll(/\b(\w{1,80})(?:=["']?| = ["'])([^\s"';]+)/g))
      this.#settings.push({ name, value, isExpanded: true });
  }

  /** In a program, only a string can be a password. Anything else in its place may name a variable that holds one. */
  addCode(source: string): void {
    const code = source.replaceAll('`', '"').replace(/process\.env(?:\.(\w+)|\[["'](\w+)["']\])/g, '$1$2');
    const strings = code.match(/"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'/g) ?? [];
    for (const string of strings) this.addText(string.slice(1, -1));
    const defaults = [
      / ?(?:\|\||\?\?) ?(?=["'])|(?<=(?:getenv|environ\.get)\(["']\w+)["'], /g,
      /[:=] ?[\w.]+ ?(?:\|\||\?\?) ?/g,
    ];
    for (const text of defaults.map((pattern) => code.replace(pattern, ' = ')))
      this.addText(text, (found) => isQuoted(found, code) || code.includes(`:${found}@`));
    for (const [, literal, variable] of code.matchAll(AUTHORIZATION))
      this.#candidates.add(literal ?? `\${${variable}}`);
    for (const found of secretsIn(code.replace(COUNTER, '')))
      if (/^\w+$/.test(found)) this.#candidates.add(`\${${found}}`);
  }

  /** The passwords in a program's source, for hiding them in what it prints. */
  static inCode(source: string): string[] {
    const list = new PasswordList();
    list.addCode(source);
    list.#resolveCandidates();
    const candidates = [...list.#candidates];
    // Output need not work afterward, so even a string that looks like a placeholder is hidden there.
    const literals = candidates.filter((candidate) => !candidate.startsWith('${'));
    const unquoted = candidates.flatMap((candidate) => VARIABLE_WITH_DIGIT.exec(candidate)?.[1] ?? []);
    return [...list.#passwords, ...literals, ...unquoted].filter((password) => password !== '');
  }

  /** Returns a function that puts STAND_IN in the place of every password. */
  replacer(): (text: string) => string {
    const holders = this.#resolveCandidates();
    const find = finderOf(this.#passwords, this.names, (text, at) => isPasswordAt(text, at, holders));
    return (text) => replaceSpans(text, find(text), () => STAND_IN);
  }

  /** The passwords, which are complete once `replacer` has been called. */
  get passwords(): readonly string[] {
    return this.#passwords;
  }

  /** What `replacer` leaves, because only its looks make it a secret. Other fields than variables may hold data. */
  get unnamedSecrets(): readonly string[] {
    const variables = this.#settings.filter(({ name }) => /^[A-Z][A-Z\d_]*$/.test(name));
    const found = variables.flatMap(({ name, value }) => unnamedSecretsIn(name, value));
    return found.filter((secret) => !NO_LITERAL.test(secret));
  }

  /** The names of services, users and databases. */
  get names(): readonly string[] {
    const programs = this.#settings.map(({ name, value }) => ({ env: { [name]: value }, commands: [] }));
    return [...this.#names, ...programs.flatMap(namesOf)];
  }

  /** Turns the candidates into passwords. Returns the variables that some of them refer to. */
  #resolveCandidates(): Set<string> {
    const holders = new Set<string>();
    // The loop also visits the candidates that it adds.
    for (const candidate of this.#candidates) {
      const isVariable = this.#settings.some(({ name }) => candidate === `$${name}` || candidate === `$$${name}`);
      if (!isVariable && !NO_LITERAL.test(candidate)) this.#passwords.push(candidate, candidate.replaceAll('$$', '$'));
      else if (!candidate.includes('$('))
        for (const [, name = '', fallback = ''] of candidate.matchAll(REFERENCE)) {
          holders.add(name);
          this.#passwords.push(fallback);
          for (const each of this.#settings) if (each.name === name) this.#addValue(each.value, each.isExpanded);
        }
    }
    return holders;
  }

  /** Neither a path nor a whole URL is a password. */
  #addValue(value: string, isExpanded: boolean): void {
    if (/^(\/[a-z_.-]+){2,}$|^\w[\w+]*:\/\/.*@/.test(value)) return;
    if (isExpanded && value.includes('$')) this.#candidates.add(value);
    else this.#passwords.push(value, value.replace(/\\(.)/g, '$1'));
  }
}

/** Whether a password stands here. `holders` are the variables that are known to hold one. */
function isPasswordAt(text: string, at: number, holders: ReadonlySet<string>): boolean {
  const before = text.slice(Math.max(0, at - 300), at);
  const after = text.slice(at, at + 300);
  if (/:\/\/([^\s:/@]*:)?$/.test(before)) return /^[^\s:/]+@/.test(after);
  if (AT_POSITION.test(before)) return !/^[^"'<]*["']\s*,/.test(after);
  const [, name, anchor] = /(?:(\w+)(?::?-| ?(?:[:=]|\|\||\?\?) ?)|&([\w-]+) )["'`]?$/.exec(before) ?? [];
  const holder = name ?? anchor ?? '';
  if (holders.has(holder) || (holdsPassword(holder) && !/\w-$/.test(before))) return true;
  // A list becomes a command line, and an anchor is dropped.
  const line = before.replace(/["']?(,\s*|\r?\n\s*- )["']?| &\w+ /g, ' ');
  return [before, line].some((start) => standsAsPassword(start + after, start.length));
}

function holdsPassword(name: string): boolean {
  return isSecretName(name) && !/EMPTY|RANDOM|^keys?$/.test(name);
}

function isQuoted(word: string, text: string): boolean {
  return text.includes(`"${word}"`) || text.includes(`'${word}'`);
}
