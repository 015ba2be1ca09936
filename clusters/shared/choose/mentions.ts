import type { ServiceFacts } from './facts.js';
import { hostPlacesIn, mentionedIn, withoutComments } from './hosts.js';

/** Finds out which services a service names: in its variables, its commands, and the files that it gets. */
export class Mentions {
  readonly #texts = new Map<string, string>();
  readonly #hosts = new Map<string, readonly string[]>();

  constructor(protected readonly services: readonly ServiceFacts[]) {}

  /** The text of a service's settings and files, without comments. It contains passwords. */
  textOf(name: string): string {
    const text = this.#texts.get(name) ?? withoutComments(this.gather(name));
    this.#texts.set(name, text);
    return text;
  }

  /** The services that it names where a host would stand. */
  hostsOf(name: string): readonly string[] {
    const hosts = this.#hosts.get(name) ?? this.namedIn(hostPlacesIn(this.textOf(name)));
    this.#hosts.set(name, hosts);
    return hosts.filter((other) => other !== name);
  }

  protected namedIn(text: string): string[] {
    return mentionedIn(text, this.services).map(({ name }) => name);
  }

  /** All the text in which a service may name another. */
  protected gather(name: string): string {
    const { argv = [], env, files } = this.services.find((service) => service.name === name) ?? {};
    const settings = Object.entries({ ...env, ...files }).map(([key, value = '']) => `${key}=${value}`);
    return [argv.join(' '), ...settings].join('\n');
  }
}
