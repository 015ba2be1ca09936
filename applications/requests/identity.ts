import { defaultPath, parse, pathMatch } from 'tough-cookie';
import type { AppResponse } from '../../src/plugin/app-tests.js';
import { mistake } from '../../targets/client-file/mistake.js';

interface KeptCookie {
  readonly name: string;
  readonly value: string;
  readonly path: string;
  /** In milliseconds since 1970. A cookie that has expired stays, so that it hides the same one of the login. */
  readonly expiresMs: number;
}

/**
 * The headers and cookies with which requests are sent. A round's are on top of those of the login. All requests go to
 * one application, often under another name than its own, so a cookie's `Domain` and `Secure` do not count.
 */
export class Identity {
  readonly #headers = new Map<string, string>();
  /** By their name and path. */
  readonly #cookies = new Map<string, KeptCookie>();

  constructor(private readonly parent?: Identity) {}

  /** All headers but the cookies, with their names in lowercase. */
  get headers(): Readonly<Record<string, string>> {
    return { ...this.parent?.headers, ...Object.fromEntries(this.#headers) };
  }

  /** Whether it adds nothing to its parent. */
  get isEmpty(): boolean {
    return this.#headers.size === 0 && this.#cookies.size === 0;
  }

  /** Whether it has got anything that the root lacks, which has the fixed headers of the test file. */
  get hasSession(): boolean {
    if (this.parent === undefined) return false;
    return !this.isEmpty || this.parent.hasSession;
  }

  get #allCookies(): ReadonlyMap<string, KeptCookie> {
    return this.parent === undefined ? this.#cookies : new Map([...this.parent.#allCookies, ...this.#cookies]);
  }

  /** The `cookie` header of a request, if it has one. Longer paths come first (RFC 6265, 5.4). */
  cookieFor(target: string, nowMs: number): string | undefined {
    const pairs = [...this.#allCookies.values()]
      .filter(({ path, expiresMs }) => expiresMs > nowMs && pathMatch(withoutQuery(target), path))
      .sort((a, b) => b.path.length - a.path.length)
      .map(({ name, value }) => `${name}=${value}`);
    return pairs.length === 0 ? undefined : pairs.join('; ');
  }

  /** Throws a usage error for a header that cannot be sent. */
  add(headers: Readonly<Record<string, unknown>>): void {
    for (const [name, value] of Object.entries(headers)) {
      const text = String(value).trim();
      if (/(^| )undefined$/.test(text))
        throw mistake(`the header ${name} ends in undefined`, 'Check the variable or the field that it comes from.');
      if (!/^[\w-]+$/.test(name) || !/^[ -~]*$/.test(text))
        throw mistake(`the header ${name} cannot be sent`, 'Use plain ASCII on one line.');
      if (name.toLowerCase() === 'cookie') this.#addCookies(text);
      else this.#headers.set(name.toLowerCase(), text);
    }
  }

  #addCookies(header: string): void {
    for (const pair of header.split(';')) {
      const [name = '', value] = pair.trim().split(/=(.*)/s);
      if (value !== undefined) this.#keep({ name, value, path: '/', expiresMs: Infinity });
    }
  }

  /** `target` is the path of the request. */
  keepCookiesOf({ headers }: AppResponse, target: string, nowMs: number): void {
    for (const line of [headers['set-cookie'] ?? []].flat()) {
      const cookie = parse(line);
      if (cookie === undefined) continue;
      const path = cookie.path ?? defaultPath(withoutQuery(target));
      const expiresMs = cookie.expiryTime(new Date(nowMs)) ?? Infinity;
      this.#keep({ name: cookie.key, value: cookie.value, path, expiresMs });
    }
  }

  #keep(cookie: KeptCookie): void {
    const key = `${cookie.name};${cookie.path}`;
    // A server may repeat the cookie of the login to prolong it. A copy here would hide that of the next login.
    const holder = this.#holderOf(key);
    const keeper = holder !== undefined && holder.#isProlongedBy(cookie, key) ? holder : this;
    keeper.#cookies.set(key, cookie);
  }

  #holderOf(key: string): Identity | undefined {
    if (this.#cookies.has(key)) return this;
    return this.parent === undefined ? undefined : this.parent.#holderOf(key);
  }

  #isProlongedBy({ value, expiresMs }: KeptCookie, key: string): boolean {
    const kept = this.#cookies.get(key);
    return kept?.value === value && expiresMs >= kept.expiresMs;
  }
}

function withoutQuery(target: string): string {
  return target.replace(/\?.*/s, '');
}
