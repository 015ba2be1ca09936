/** Looks up the nodes, services and tiers that a word of `--nemesis` names. */
import type { Instance } from '../../../src/control/deployment.js';
import type { Tier } from '../../../src/control/tiers.js';
import type { FaultlineError } from '../../../src/errors.js';
import { usageError } from '../../../src/options/option-spec.js';
import { guess } from '../../shared/suggest.js';

/** Matches the name that a plan gives a node, such as `n3`. */
const NUMBERED_NAME = /^n\d+$/;
/** The parts of an SSH login such as `ann@[fd00::3]:22`. */
const USER = /^.*@/;
const PORT = /:\d+$/;
const BRACKETS = /^\[|\]$/g;

/** What the nodes n1, n2 and so on stand for. */
export interface NodeSources {
  readonly count: number;
  readonly hosts?: readonly string[] | undefined;
  readonly instances?: readonly Pick<Instance, 'service' | 'label'>[] | undefined;
  readonly tiers?: readonly Tier[] | undefined;
}

/** The nodes of a run under all their names. */
export class Roster {
  readonly nodes: readonly string[];
  readonly #aliases: readonly (readonly string[])[];
  readonly #tiers: readonly Tier[];

  /** `syntax` ends the hint of an error about `word`. */
  constructor(
    private readonly word: string,
    sources: NodeSources,
    private readonly syntax: string,
  ) {
    this.nodes = Array.from({ length: sources.count }, (_, i) => `n${i + 1}`);
    this.#aliases = this.nodes.map((_, i) => aliasesOf(sources, i));
    this.#tiers = sources.tiers ?? [];
  }

  /** "The nodes are: n1 = primary, n2 = replica.", after the tiers if there are any. */
  get list(): string {
    const labels = this.#aliases.map(([alias], i) => (alias === undefined ? `n${i + 1}` : `n${i + 1} = ${alias}`));
    const nodes = `The nodes are: ${labels.join(', ')}.`;
    const tiers = this.#tiers.map(({ name, nodes: members }) => `${name} (${members.join(', ')})`);
    return tiers.length === 0 ? nodes : `The tiers are: ${tiers.join(', ')}. ${nodes}`;
  }

  /** Returns the nodes that a name stands for, and leaves a keyword as it is. Throws a usage error for other names. */
  nodesCalled(name: string, keywords: readonly string[] = []): readonly string[] {
    // Aliases come first, because a service may itself be called n1 without being the first node.
    const owners = this.nodes.filter((_, i) => this.#aliases[i]?.includes(name));
    if (owners.length > 0) return owners;
    if (keywords.includes(name) || this.nodes.includes(name)) return [name];
    const tier = this.#tiers.find((candidate) => candidate.name === name);
    if (tier !== undefined) return tier.nodes;
    if (name === '') throw this.error('a name is missing');
    const names = [...this.#tiers.map((each) => each.name), ...this.#aliases.flat(), ...this.nodes, ...keywords];
    const suggestion = NUMBERED_NAME.test(name) ? '' : guess(name, [...new Set(names)]);
    throw this.error(`there is no ${this.#tiers.length === 0 ? 'node' : 'tier or node'} "${name}".${suggestion}`);
  }

  error(why: string, hint = `${this.list} ${this.syntax}`): FaultlineError {
    return usageError(`--nemesis ${this.word}: ${why}`, hint);
  }
}

/** The names that the user has for a node. A service with replicas stands for all of them. */
function aliasesOf({ hosts, instances }: NodeSources, index: number): readonly string[] {
  const instance = instances?.[index];
  if (instance !== undefined) return [instance.label, instance.service];
  const host = hosts?.[index];
  if (host === undefined) return [];
  const [login = '', ...peerAddress] = host.split('=');
  const withPort = login.replace(USER, '');
  return [withPort, withPort.replace(PORT, '').replace(BRACKETS, ''), login, host, ...peerAddress];
}
