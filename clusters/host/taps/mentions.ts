/** Finds the settings that name a database whose statements the proxy can read. */
import { simpleCommandsIn, type Endpoint, type Protocol, type Word } from '../../../src/internal.js';
import { DATABASE_KEYWORD, isAddressName, isDatabaseName } from '../database-settings.js';
import { PRODUCTS } from '../products.js';
import { HOST_VARIABLE, productOf, Rewriter, type Way } from '../rewriter.js';
import { byName, explicitSettings, isUsersOwn, type Setting, type Variables } from '../variables.js';

const COMMAND = '--start';
/** The name of a word of the command that sets no variable. */
const ARGUMENT = 'a URL in --start';
const SCHEME = /\b([a-z][a-z\d]*)(?:[+-][\w+-]+)?:\/\//i;
const CACHE_NAME = /(^|_)CACHE(_|$)/i;
const LAST_WORD = /(?:HOST(?:NAME)?|[^_]*)$/;

export interface PlacedSetting extends Setting {
  /** Set if it is a word of the command. */
  readonly word?: Word;
}

export interface Mention {
  readonly setting: PlacedSetting;
  /** Set if `setting` is only a host. */
  readonly portName?: string;
  readonly portSetting?: PlacedSetting | undefined;
  readonly addresses: readonly Endpoint[];
  /** Known if the scheme or the port tells. */
  readonly protocol: Protocol | undefined;
  /** The setting and those with a similar name, such as DB_SSLMODE beside DB_HOST. Each is a line `NAME=value`. */
  readonly context: string;
}

/** Everything that the command is given, with the setting that wins last. An empty value still overrules a file. */
export function placedSettings(
  line: string,
  inherited: readonly Setting[],
  startEnv: Variables = {},
): readonly PlacedSetting[] {
  const emptied = Object.keys(process.env).filter((name) => process.env[name] === '');
  const usersOwn = inherited.filter((setting) => isUsersOwn(setting) && !emptied.includes(setting.name));
  return [...usersOwn, ...explicitSettings(startEnv), ...simpleCommandsIn(line).flat().map(settingOfWord)];
}

function settingOfWord(word: Word): PlacedSetting {
  const [, name = ARGUMENT, value = word.text] = /^(?:(\w+)|-[\w.-]+)=([^]*)/.exec(word.text) ?? [];
  return { name, value, source: COMMAND, word };
}

export function mentionsIn(settings: readonly PlacedSetting[]): readonly Mention[] {
  const effective = byName(settings);
  // Each word of the command counts, because it may be for another process.
  const used = settings.filter((setting) => setting.word !== undefined || effective.get(setting.name) === setting);
  return used.flatMap((setting) => mentionOf(setting, effective) ?? []);
}

function mentionOf(setting: PlacedSetting, effective: ReadonlyMap<string, PlacedSetting>): Mention | undefined {
  const { name, value } = setting;
  if (value === '' || name.endsWith('PORT')) return undefined;
  const prefix = HOST_VARIABLE.exec(name)?.[1];
  const portName = prefix && !/[^:[]:/.test(value) ? `${prefix}PORT` : undefined;
  const portSetting = portName === undefined ? undefined : effective.get(portName);
  const addresses = addressesIn(setting, portSetting);
  const scheme = SCHEME.exec(value)?.[1];
  const product = scheme === undefined ? PRODUCTS.find(({ port }) => port === addresses[0]?.port) : productOf(scheme);
  const protocol = product?.protocol;
  const isUnreadable = protocol === undefined && (scheme !== undefined || product !== undefined);
  if (isUnreadable) return undefined;
  if (scheme === undefined && !looksLikeDatabase(setting, protocol)) return undefined;
  const hasForm = scheme !== undefined || portName !== undefined || DATABASE_KEYWORD.test(value);
  if (!hasForm && addresses.length === 0) return undefined;
  const context = contextOf(setting, protocol, [...effective.values()]);
  return { setting, addresses, protocol, context, ...(portName !== undefined && { portName, portSetting }) };
}

/** Other settings, such as passwords, may look like an address by chance. */
function looksLikeDatabase({ name, value }: Setting, protocol: Protocol | undefined): boolean {
  if (name === ARGUMENT) return false;
  if (DATABASE_KEYWORD.test(value)) return true;
  return isAddressName(name) && (protocol !== undefined || isDatabaseName(name) || CACHE_NAME.test(name));
}

function contextOf(setting: Setting, protocol: Protocol | undefined, all: readonly Setting[]): string {
  const own = setting.name === ARGUMENT ? '' : setting.name.replace(LAST_WORD, '');
  // The drivers of PostgreSQL read their variables whichever setting has the address.
  const prefixes = [own].filter(Boolean);
  if (protocol === 'postgres') prefixes.push('PG');
  if (protocol === 'mysql') prefixes.push('MYSQL_');
  const related = all.filter(({ name }) => name !== setting.name && prefixes.some((one) => name.startsWith(one)));
  const filled = [setting, ...related].filter(({ value }) => value !== '');
  return filled.map(({ name, value }) => `${name}=${value}`).join('\n');
}

function addressesIn(setting: Setting, portSetting: Setting | undefined): readonly Endpoint[] {
  const found = new Map<string, Endpoint>();
  rewrite(setting, portSetting, ({ host, port }) => {
    found.set(`${host}:${port}`, { host: host.replace(/^\[(.*)\]$/, '$1'), port });
    return undefined;
  });
  return [...found.values()];
}

/** The values of the mention's settings, with another address in the place of its only one. */
export function leadTo({ setting, portSetting }: Mention, { host, port }: Endpoint): Variables {
  return rewrite(setting, portSetting, () => ({ host, placeholder: String(port) }));
}

function rewrite(setting: Setting, portSetting: Setting | undefined, wayTo: (to: Endpoint) => Way | undefined) {
  return new Rewriter([], byName(portSetting === undefined ? [] : [portSetting]), wayTo).rewrite(setting).changes;
}
