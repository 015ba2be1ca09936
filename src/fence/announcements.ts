/**
 * Finds out whether a cluster has told its clients about an address. It knows no protocol: an address is announced if
 * an answer of a member has its host close to its port.
 */
import { isIPv4 } from 'node:net';
import { isLocalHost, type Address } from './places.js';

/** Drivers learn the members first, and then again whenever those change. This much is kept of each end. */
const KEPT_BYTES = 2 ** 21;
/** How far apart a host and its port may be. */
const NEAR_BYTES = 48;
/** A URL leaves these out. */
const WEB_PORTS = [80, 443];

export class Announcements {
  readonly #first: string[] = [];
  #latest: string[] = [];
  #older: string[] = [];
  #bytes = 0;
  #latestBytes = 0;

  /** Takes what a member has sent, with one character for each byte. */
  hear(text: string): void {
    this.#bytes += text.length;
    if (this.#bytes < KEPT_BYTES) return void this.#first.push(text);
    this.#latestBytes += text.length;
    this.#latest.push(text);
    if (this.#latestBytes > KEPT_BYTES) [this.#older, this.#latest, this.#latestBytes] = [this.#latest, [], 0];
  }

  /** Members that share one of the `usualPorts` may be announced by their hosts alone. */
  include(address: Address, usualPorts: readonly number[]): boolean {
    const heard = [...this.#first, ...this.#older, ...this.#latest].join('');
    const { host, name = host, port } = address;
    const names = isLocalHost(host) ? [name, host, 'localhost'] : [name, host];
    const spelled = `(?<![\\w.-])(?:${names.map((one) => RegExp.escape(one)).join('|')})(?![\\w.-])`;
    const packed = isIPv4(host) ? `|${bytesPattern(host.split('.').map(Number))}` : '';
    const hosts = `(?:${spelled}${packed})`;
    const ports = `(?:(?<!\\d)${port}(?!\\d)|${bytesPattern([0, 0, port >> 8, port & 255])})`;
    const gap = `[^]{0,${NEAR_BYTES}}`;
    const forms = [`${hosts}${gap}${ports}`, `${ports}${gap}${hosts}`];
    if (usualPorts.includes(port)) forms.push(`${hosts}(?!:\\d)`);
    if (WEB_PORTS.includes(port)) forms.push(`${port === 80 ? 'http' : 'https'}://${spelled}(?!:\\d)`);
    return forms.some((form) => new RegExp(form).test(heard));
  }
}

function bytesPattern(bytes: readonly number[]): string {
  return bytes.map((byte) => `\\x${byte.toString(16).padStart(2, '0')}`).join('');
}
