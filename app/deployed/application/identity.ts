import type { AppResponse } from '../../../src/plugin/app-tests.js';

/** Headers whose values are secrets. */
const SECRET_HEADER = /auth|token|key|secret|cookie|session|password/;
/** A shorter word, such as `Bearer`, could also be ordinary data. */
const LEAST_SECRET_LENGTH = 8;
const SECRET_FIELD = /("[^"]*(?:passw|secret|token)[^"]*":")(?:[^"\\]|\\.)*|((?:passw|secret|token|key)\w*=)[^&"]*/gi;
const HIDDEN = '***';

/** The headers and cookies with which requests are sent. Each round has its own, on top of those of the login. */
export class Identity {
  readonly #headers = new Map<string, string>();
  readonly #cookies = new Map<string, string>();

  constructor(private readonly parent?: Identity) {}

  get headers(): Readonly<Record<string, string>> {
    const cookies = [...this.#allCookies].map(([name, value]) => `${name}=${value}`);
    const headers = { ...this.parent?.headers, ...Object.fromEntries(this.#headers) };
    return cookies.length === 0 ? headers : { ...headers, cookie: cookies.join('; ') };
  }

  get #allCookies(): ReadonlyMap<string, string> {
    return new Map([...(this.parent === undefined ? [] : this.parent.#allCookies), ...this.#cookies]);
  }

  add(headers: Readonly<Record<string, unknown>>): void {
    for (const [name, value] of Object.entries(headers)) {
      if (name.toLowerCase() === 'cookie') this.#addCookies(String(value).split(';'));
      else this.#headers.set(name.toLowerCase(), String(value));
    }
  }

  keepCookiesOf({ headers }: AppResponse): void {
    this.#addCookies([headers['set-cookie'] ?? []].flat().map((line) => line.split(';')[0] ?? ''));
  }

  /** Hides the tokens of this identity, which an application may repeat in its answers. */
  hide(text: string): string {
    const values = Object.entries(this.headers).flatMap(([name, value]) => (SECRET_HEADER.test(name) ? value : []));
    const words = values.flatMap((value) => value.split(/[\s;]+/).map((word) => word.replace(/^[\w.-]+=(?=[^=])/, '')));
    const secrets = words.filter((word) => word.length >= LEAST_SECRET_LENGTH);
    return secrets.reduce((shown, secret) => shown.replaceAll(secret, HIDDEN), text);
  }

  #addCookies(pairs: readonly string[]): void {
    for (const pair of pairs) {
      const [name = '', value] = pair.trim().split(/=(.*)/s);
      if (value !== undefined) this.#cookies.set(name, value);
    }
  }
}

/** Hides the fields and parameters that are named like passwords, in JSON, a form or a query. */
export function withoutPasswords(text: string): string {
  return text.replace(SECRET_FIELD, (_, field?: string, parameter?: string) => `${field ?? parameter}${HIDDEN}`);
}
