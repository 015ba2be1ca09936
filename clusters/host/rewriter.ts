/** Finds the addresses in a setting, and replaces them. */
import { isLocalHost, type Endpoint } from '../../src/internal.js';
import { LOOPBACK } from '../local/relay/net.js';
import { DATABASE_KEYWORD } from './database-settings.js';
import type { Door } from './doors.js';
import { PRODUCTS, type Product } from './products.js';
import type { Setting, Variables } from './variables.js';

const HOST = String.raw`(\[[\da-f:]+\]|[\w.-]+)`;
/** Captures all before the host, the scheme without its driver, the host and the port. */
const URL_START = new RegExp(String.raw`(\b([a-z][a-z\d]*)(?:\+\w+)?://(?:[^\s/]*@)?)${HOST}(?::(\d+))?`, 'gi');
const HOST_AND_PORT = new RegExp(String.raw`(?<![\w.:-])${HOST}:(\d+)\b(?![^\s/]*@)`, 'gi');
/** As in `host=localhost port=5432` and `Server=localhost;Port=5432`. */
const KEYWORDS = new RegExp(String.raw`\b((?:host|server)=)${HOST}([ ;].*?\bport=|[ ;]port=)(\d+)`, 'gi');
const HOST_KEYWORD = new RegExp(String.raw`(?<=(?<![\w-])(?:host|server)=)${HOST}`, 'i');
const PORT_KEYWORD = /(?<=(?<![\w-])port=)\d+/i;
const POSTGRES_PORT = 5432;
export const HOST_VARIABLE = /^(\w*?)(?:HOST(?:NAME)?|SERVER)$/;

/** What takes the place of a host and its port. */
export interface Way {
  readonly host: string;
  readonly placeholder: string;
}

/** A database server that a setting names, and that is not in the copy. */
export interface Stranger {
  readonly setting: Setting;
  readonly host: string;
  readonly port: number;
  /** The databases that it may be. */
  readonly products: readonly Product[];
}

export interface Rewriting {
  readonly changes: Variables;
  readonly strangers: readonly Stranger[];
}

const UNCHANGED: Rewriting = { changes: {}, strangers: [] };

export class Rewriter {
  /** `wayTo` is asked about every address. By default, the ways lead through the doors. */
  constructor(
    private readonly doors: readonly Door[],
    private readonly effective: ReadonlyMap<string, Setting>,
    private readonly wayTo = (address: Endpoint): Way | undefined => wayThrough(doorAt(doors, address)),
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
    const way = ports.map((port) => this.wayTo({ host, port })).find(Boolean);
    if (way !== undefined) return { changes: { [name]: way.host, [portName]: way.placeholder }, strangers: [] };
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
      ? doorAt(this.doors, { host: LOOPBACK, port })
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
      const way = port === undefined ? undefined : this.wayTo({ host, port });
      if (way !== undefined) return `${start}${way.host}:${way.placeholder}`;
      if (product !== undefined) strangers.push({ setting, host, port: port ?? product.port, products: [product] });
      return text;
    };
    const inKeywords = (text: string, start: string, host: string, middle: string, digits: string): string => {
      const way = this.wayTo({ host, port: Number(digits) });
      return way === undefined ? text : `${start}${way.host}${middle}${way.placeholder}`;
    };
    const alone = (text: string, host: string, digits: string): string => {
      const way = this.wayTo({ host, port: Number(digits) });
      return way === undefined ? text : `${way.host}:${way.placeholder}`;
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
    const way = this.wayTo({ host, port });
    const products = PRODUCTS.filter(({ prefix }) => prefix.test('DB'));
    if (way === undefined) return { changes: {}, strangers: [{ setting, host, port, products }] };
    const address = hasUsualPort ? `${way.host} port=${way.placeholder}` : way.host;
    const changed = value.replace(PORT_KEYWORD, way.placeholder).replace(HOST_KEYWORD, address);
    return { changes: { [name]: changed }, strangers: [] };
  }
}

/** A file that Compose reads too may have the service's own name and port. */
function doorAt(doors: readonly Door[], { host, port }: Endpoint): Door | undefined {
  if (!isLocalHost(host)) return doors.find((door) => door.service === host && door.port === port);
  const published = doors.find((door) => door.published.includes(port));
  return published ?? doors.find((door) => door.published.length === 0 && door.isDatabase && door.port === port);
}

function wayThrough(door: Door | undefined): Way | undefined {
  return door && { host: LOOPBACK, placeholder: door.placeholder };
}

export function productOf(scheme: string): Product | undefined {
  return PRODUCTS.find((product) => product.scheme.test(scheme.toLowerCase()));
}
