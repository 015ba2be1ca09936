/** Decides which variables lead the application to the copy. It starts nothing, and connects to nothing. */
import { orList, simpleCommandsIn, type Word } from '../../src/internal.js';
import { LOOPBACK } from '../local/relay/net.js';
import type { Door } from './doors.js';
import { PRODUCTS, type Product } from './products.js';
import { refusal } from './refusal.js';
import { isLocalHost } from './sockets.js';
import type { Setting, Variables } from './variables.js';

const HOST = String.raw`(\[[\da-f:]+\]|[\w.-]+)`;
/** Captures all before the host, the scheme without its driver, the host and the port. */
const URL_START = new RegExp(String.raw`(\b([a-z][a-z\d]*)(?:\+\w+)?://(?:[^\s/]*@)?)${HOST}(?::(\d+))?`, 'gi');
const HOST_AND_PORT = new RegExp(String.raw`(?<![\w.:-])${HOST}:(\d+)\b(?![^\s/]*@)`, 'gi');
/** As in `host=localhost port=5432` and `Server=localhost;Port=5432`. */
const KEYWORDS = new RegExp(String.raw`\b((?:host|server)=)${HOST}([ ;].*?\bport=|[ ;]port=)(\d+)`, 'gi');
const HOST_KEYWORD = new RegExp(String.raw`(?<=(?<![\w-])(?:host|server)=)${HOST}`, 'i');
const PORT_KEYWORD = /(?<=(?<![\w-])port=)\d+/i;
const DATABASE_KEYWORD = /(?<![\w-])(dbname|[Dd]atabase)=/;
const POSTGRES_PORT = 5432;
const HOST_VARIABLE = /^(\w*?)(?:HOST(?:NAME)?|SERVER)$/;
/** Braces after a host or a keyword, or with the number of a port. Others may belong to a template. */
const PLACEHOLDER = /(?<=(?:localhost|127\.0\.0\.1|:\/\/[^\s/]+):|\bport=)\{[\w.-]+(:\d+)?\}|^\{[\w.-]+:\d{4,5}\}$/gi;
const PORT_VARIABLE = /(^|_|PG)PORT$/;
/** These repeat the command line or describe the machine. */
const NOT_SETTINGS = /^(npm_|FAULTLINE_|SUDO_|CI_|GITHUB_|(no|https?|all)_proxy$|_$)/i;

/** A database server that a setting names, and that is not in the copy. */
interface Stranger {
  readonly setting: Setting;
  readonly host: string;
  readonly port: number;
  /** The databases that it may be. */
  readonly products: readonly Product[];
}

interface Rewriting {
  readonly changes: Variables;
  readonly strangers: readonly Stranger[];
}

const UNCHANGED: Rewriting = { changes: {}, strangers: [] };

export interface Redirection {
  /** The variables to set, with the placeholders of doors. */
  readonly variables: Variables;
  /** The ports of the databases that overruled settings name. The application may still read those settings. */
  readonly strangePorts: readonly number[];
}

/**
 * `settings` are in the order of `settingsFor`, and `explicit` is the export `startEnv`. Throws a usage error if the
 * application would get the address of a database that is not in the copy.
 */
export function redirect(all: readonly Setting[], doors: readonly Door[], explicit: Variables = {}): Redirection {
  refuseUnknownPlaceholders(explicit, doors);
  const usersOwn = all.filter(({ name }) => !NOT_SETTINGS.test(name));
  const withoutExplicit = new Rewriter(doors, byName(usersOwn));
  const strangePorts = usersOwn.flatMap((setting) =>
    withoutExplicit.rewrite(setting).strangers.map(({ port }) => port),
  );

  const effective = byName([...usersOwn, ...explicitSettings(explicit)]);
  const filled = [...effective.values()].filter(({ value }) => value !== '');
  const rewriter = new Rewriter(doors, byName(filled));
  const rewritten: Record<string, string> = {};
  for (const setting of filled) {
    const { changes, strangers } = rewriter.rewrite(setting);
    if (strangers[0] !== undefined) throw strangerRefusal(strangers[0], doors);
    Object.assign(rewritten, changes);
  }
  const usual = Object.entries(usualVariables(doors)).filter(([name]) => !effective.has(name));
  return { variables: { ...Object.fromEntries(usual), ...explicit, ...rewritten }, strangePorts };
}

export function explicitSettings(startEnv: Variables = {}): readonly Setting[] {
  return Object.entries(startEnv).map(([name, value]) => ({ name, value, source: 'startEnv', isExplicit: true }));
}

/** The last setting of each name. */
function byName(settings: readonly Setting[]): ReadonlyMap<string, Setting> {
  return new Map(settings.map((setting) => [setting.name, setting]));
}

/**
 * Points the addresses in a command line at the copy. `settings` are those that the command inherits. Throws a usage
 * error if an address is that of another database.
 */
export function redirectCommand(
  line: string,
  source: string,
  doors: readonly Door[],
  settings: readonly Setting[] = [],
): string {
  const value = redirectAssignments(line, source, doors, settings);
  const setting = { name: 'a command', value, source };
  return changesInCommand(new Rewriter(doors, new Map()).rewriteText(setting))[setting.name] ?? value;
}

/** Rewrites the hosts and ports in words such as `DB_PORT=5432`. */
function redirectAssignments(line: string, source: string, doors: readonly Door[], settings: readonly Setting[]) {
  const commands = simpleCommandsIn(line).map((words) => words.flatMap((word) => assignmentIn(word, source) ?? []));
  const all = commands.flat();
  const inheritedPorts = settings.filter(({ name, value }) => name.endsWith('PORT') && value !== '');
  const edits = new Map<Setting, Variables>();
  for (const command of commands) {
    const effective = byName([...inheritedPorts, ...all, ...command]);
    const rewriter = new Rewriter(doors, effective);
    for (const assignment of command) {
      for (const [name, value] of Object.entries(changesInCommand(rewriter.rewrite(assignment)))) {
        // A port that the line does not set yet is added beside its host.
        const place = all.find((one) => one === effective.get(name)) ?? assignment;
        edits.set(place, { ...edits.get(place), [name]: value });
      }
    }
  }
  return all.reduceRight((text, assignment) => {
    const words = Object.entries(edits.get(assignment) ?? {}).map(([name, value]) => `${name}=${value}`);
    return words.length === 0 ? text : text.slice(0, assignment.index) + words.join(' ') + text.slice(assignment.end);
  }, line);
}

function assignmentIn({ text, index, end }: Word, source: string) {
  const [, name, value = ''] = /^(\w+)=([^]+)/.exec(text) ?? [];
  if (name === undefined) return undefined;
  const isPort = name.endsWith('PORT') && /^(\d+$|\$)/.test(value);
  const isHost = HOST_VARIABLE.test(name) && /^([\w./-]+|::1)$/.test(value);
  return isPort || isHost ? { name, value, source, isExplicit: true, index, end } : undefined;
}

function changesInCommand({ changes, strangers: [stranger] }: Rewriting): Variables {
  if (stranger === undefined) return changes;
  throw refusal(describeStranger(stranger), 'Let the command read the address from a variable, such as $DATABASE_URL.');
}

class Rewriter {
  constructor(
    private readonly doors: readonly Door[],
    private readonly effective: ReadonlyMap<string, Setting>,
  ) {}

  rewrite(setting: Setting): Rewriting {
    if (this.#hasPlaceholder(setting.value)) return UNCHANGED;
    const prefix = HOST_VARIABLE.exec(setting.name)?.[1];
    // HOST and PORT are the application's own address.
    const isHost = Boolean(prefix) && !/:\d|:\/\//.test(setting.value.replace(/^\[?::1\]?$/, ''));
    if (isHost) return this.#rewritePair(setting, `${prefix}PORT`);
    if (/.PORT$/.test(setting.name)) return this.#rewriteLonePort(setting);
    return this.rewriteText(setting);
  }

  #hasPlaceholder(text: string): boolean {
    return this.doors.some(({ placeholder }) => text.includes(placeholder));
  }

  #rewritePair(setting: Setting, portName: string): Rewriting {
    const { name, value: host } = setting;
    const products = PRODUCTS.filter(({ prefix }) => prefix.test(portName.slice(0, -'PORT'.length)));
    const named = this.effective.get(portName)?.value;
    const isUnknown = named?.startsWith('$') === true && isLocalHost(host);
    if (isUnknown || this.#hasPlaceholder(named ?? '')) return UNCHANGED;
    const ports = named === undefined ? products.map(({ port }) => port) : [Number(named)];
    const door = ports.map((port) => this.#doorAt(host, port)).find(Boolean);
    if (door !== undefined) return { changes: { [name]: LOOPBACK, [portName]: door.placeholder }, strangers: [] };
    const strangers = products.length === 0 ? [] : ports.slice(0, 1).map((port) => ({ setting, host, port, products }));
    return { changes: {}, strangers };
  }

  /** A port without a host means this machine. */
  #rewriteLonePort(setting: Setting): Rewriting {
    const { name, value, isExplicit = false } = setting;
    const prefix = name.slice(0, -'PORT'.length);
    const port = Number(value);
    const hasHost = [...this.effective.keys()].some((other) => HOST_VARIABLE.exec(other)?.[1] === prefix);
    if (hasHost || Number.isNaN(port)) return UNCHANGED;
    const door = isExplicit
      ? this.#doorAt(LOOPBACK, port)
      : this.doors.find(({ published }) => published.includes(port));
    if (door !== undefined) return { changes: { [name]: door.placeholder }, strangers: [] };
    const products = PRODUCTS.filter((product) => product.prefix.test(prefix));
    if (!isExplicit || products.length === 0) return UNCHANGED;
    return { changes: {}, strangers: [{ setting, host: 'localhost', port, products }] };
  }

  rewriteText(setting: Setting): Rewriting {
    const strangers: Stranger[] = [];
    const inUrl = (text: string, start: string, scheme: string, host: string, digits?: string): string => {
      const product = productOf(scheme);
      const port = digits === undefined ? product?.port : Number(digits);
      const door = port === undefined ? undefined : this.#doorAt(host, port);
      if (door !== undefined) return `${start}${LOOPBACK}:${door.placeholder}`;
      if (product !== undefined) strangers.push({ setting, host, port: port ?? product.port, products: [product] });
      return text;
    };
    const inKeywords = (text: string, start: string, host: string, middle: string, digits: string): string => {
      const door = this.#doorAt(host, Number(digits));
      return door === undefined ? text : `${start}${LOOPBACK}${middle}${door.placeholder}`;
    };
    const alone = (text: string, host: string, digits: string): string => {
      const door = this.#doorAt(host, Number(digits));
      return door === undefined ? text : `${LOOPBACK}:${door.placeholder}`;
    };
    const value = setting.value.replace(URL_START, inUrl).replace(KEYWORDS, inKeywords).replace(HOST_AND_PORT, alone);
    if (value === setting.value && strangers.length === 0) return this.#rewriteKeywords(setting);
    return { changes: value === setting.value ? {} : { [setting.name]: value }, strangers };
  }

  /** Keywords that name a database may come in any order, and PostgreSQL's may leave the port out. */
  #rewriteKeywords(setting: Setting): Rewriting {
    const { name, value } = setting;
    const host = HOST_KEYWORD.exec(value)?.[0];
    const digits = PORT_KEYWORD.exec(value)?.[0];
    const hasUsualPort = /\bdbname=/.test(value) && !/\bport=/i.test(value);
    if (host === undefined || !DATABASE_KEYWORD.test(value)) return UNCHANGED;
    if (digits === undefined && !hasUsualPort) return UNCHANGED;
    const port = Number(digits ?? POSTGRES_PORT);
    const door = this.#doorAt(host, port);
    const products = PRODUCTS.filter(({ prefix }) => prefix.test('DB'));
    if (door === undefined) return { changes: {}, strangers: [{ setting, host, port, products }] };
    const address = hasUsualPort ? `${LOOPBACK} port=${door.placeholder}` : LOOPBACK;
    const changed = value.replace(PORT_KEYWORD, door.placeholder).replace(HOST_KEYWORD, address);
    return { changes: { [name]: changed }, strangers: [] };
  }

  /** A file that Compose reads too may have the service's own name and port. */
  #doorAt(host: string, port: number): Door | undefined {
    if (!isLocalHost(host)) return this.doors.find((door) => door.service === host && door.port === port);
    const published = this.doors.find((door) => door.published.includes(port));
    return published ?? this.doors.find((door) => door.published.length === 0 && door.isDatabase && door.port === port);
  }
}

function productOf(scheme: string): Product | undefined {
  return PRODUCTS.find((product) => product.scheme.test(scheme.toLowerCase()));
}

/** A variable that could mean several services is left out. */
function usualVariables(doors: readonly Door[]): Variables {
  const all = doors.flatMap((door) => Object.entries(door.usualVariables));
  return Object.fromEntries(all.filter(([name]) => all.filter(([other]) => other === name).length === 1));
}

/** The braces in a variable that stand where a port belongs. */
export function placeholdersIn(name: string, value: string): readonly string[] {
  if (PORT_VARIABLE.test(name) && /^\{[\w.:-]+\}$/.test(value)) return [value];
  return value.match(PLACEHOLDER) ?? [];
}

function refuseUnknownPlaceholders(explicit: Variables, doors: readonly Door[]): void {
  const known = doors.map(({ placeholder }) => placeholder);
  for (const [name, value] of Object.entries(explicit)) {
    const unknown = placeholdersIn(name, value).find((placeholder) => !known.includes(placeholder));
    if (unknown !== undefined)
      throw refusal(`startEnv: ${name} has ${unknown}, which is no port of the copy`, `Use ${orList(known)}.`);
  }
}

function describeStranger({ setting, host, port }: Stranger): string {
  return `--start: ${setting.name} in ${setting.source} names a database at ${host}:${port}, which is not in the copy`;
}

function strangerRefusal(stranger: Stranger, doors: readonly Door[]): Error {
  const { name } = stranger.setting;
  const refused = 'Nothing was started, because the tests might write to that database.';
  const { placeholder } = doors.find(({ product }) => stranger.products.some((one) => one === product)) ?? {};
  if (placeholder === undefined)
    return refusal(
      describeStranger(stranger),
      `${refused} Add such a service to the compose file. If the application does not need it, add to the test file:` +
        `\n  export const startEnv = { ${name}: '' };`,
    );
  const address = name.endsWith('PORT') ? placeholder : `...@${LOOPBACK}:${placeholder}/...`;
  const example = HOST_VARIABLE.test(name)
    ? `${name}: '${LOOPBACK}', ${name.replace(HOST_VARIABLE, '$1PORT')}: '${placeholder}'`
    : `${name}: '${address}'`;
  return refusal(
    describeStranger(stranger),
    `${refused} Give the variable another value in the test file, where ${placeholder} stands for a port of the ` +
      `copy:\n  export const startEnv = { ${example} };`,
  );
}
