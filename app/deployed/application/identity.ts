import type { AppResponse } from '../../../src/plugin/app-tests.js';
import { mistake } from '../client-file/mistake.js';

/** The headers and cookies with which requests are sent. A round's are on top of those of the login. */
export class Identity {
  readonly #headers = new Map<string, string>();
  readonly #cookies = new Map<string, string>();

  constructor(private readonly parent?: Identity) {}

  get headers(): Readonly<Record<string, string>> {
    const cookies = [...this.#allCookies].map(([name, value]) => `${name}=${value}`);
    const headers = Object.fromEntries(this.#allHeaders);
    return cookies.length === 0 ? headers : { ...headers, cookie: cookies.join('; ') };
  }

  get #allHeaders(): ReadonlyMap<string, string> {
    return new Map([...(this.parent === undefined ? [] : this.parent.#allHeaders), ...this.#headers]);
  }

  get #allCookies(): ReadonlyMap<string, string> {
    return new Map([...(this.parent === undefined ? [] : this.parent.#allCookies), ...this.#cookies]);
  }

  /** Throws a usage error for a header that cannot be sent. */
  add(headers: Readonly<Record<string, unknown>>): void {
    for (const [name, value] of Object.entries(headers)) {
      const text = String(value).trim();
      if (/(^| )undefined$/.test(text))
        throw mistake(`the header ${name} ends in undefined`, 'Check the variable or the field that it comes from.');
      if (!/^[\w-]+$/.test(name) || !/^[ -~]*$/.test(text))
        throw mistake(`the header ${name} cannot be sent`, 'Use plain ASCII on one line.');
      if (name.toLowerCase() === 'cookie') this.#addCookies(text.split(';'));
      else this.#headers.set(name.toLowerCase(), text);
    }
  }

  keepCookiesOf({ headers }: AppResponse): void {
    this.#addCookies([headers['set-cookie'] ?? []].flat().map((line) => line.split(';')[0] ?? ''));
  }

  #addCookies(pairs: readonly string[]): void {
    for (const pair of pairs) {
      const [name = '', value] = pair.trim().split(/=(.*)/s);
      if (value !== undefined) this.#cookies.set(name, value);
    }
  }
}
