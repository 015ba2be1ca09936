import type { Tier } from '../../src/control/tiers.js';
import { joinKind, splitKind } from '../../src/history/node-groups.js';
import { MENTION, outsideQuotes } from '../shared/node-mentions.js';
import { plural } from '../shared/text.js';
import type { StoredPlan, StoredResults } from './schema.js';
import { tiersOf } from './tiers.js';

type Named = Pick<StoredResults, 'tiers' | 'namesInData'> & {
  readonly nodes: readonly { readonly name: string; readonly label?: string | undefined }[];
};

/** A kind of partition with its nodes. As the value of an option, it stays as it is. */
const NAMED_CUT = /(?<![\w-]|--nemesis[ =]\S*)(?:split|between|from-to):n\d+(?:[+/]n\d+)+/g;
/** Marks a label that could be taken for the name of another node. */
const SERVICE = 'service ';
export const MARKED_LABEL = new RegExp(`${SERVICE}n\\d+`, 'g');
/** A mention of a node, and the word in parentheses after it, which may be its tier. */
const MENTION_WITH_TIER = new RegExp(`(?<!${SERVICE})(${MENTION.source})( \\([^()]+\\))?`, 'g');

/**
 * What people read in place of `n1`, `n2` and so on. Stored files keep those names, so this class is used only where
 * text is shown. Without labels and tiers, it changes nothing.
 */
export class NodeNames {
  readonly nodes: readonly string[];
  /** Empty if the system has only one. */
  readonly tiers: readonly Tier[];
  /** Whether a service is called like another node. A stored text that has labels in it is then ambiguous. */
  readonly hasClash: boolean;
  readonly #labels: ReadonlyMap<string, string>;
  readonly #inData: readonly string[];

  constructor({ nodes, tiers = [], namesInData = [] }: Named) {
    this.nodes = nodes.map(({ name }) => name);
    this.tiers = tiers;
    this.hasClash = nodes.some(({ name, label = name }) => label !== name && this.nodes.includes(label));
    const shown = (label: string): string => (this.hasClash && this.nodes.includes(label) ? SERVICE + label : label);
    this.#labels = new Map(nodes.flatMap(({ name, label }) => (label === undefined ? [] : [[name, shown(label)]])));
    this.#inData = namesInData;
  }

  static ofPlan(plan: StoredPlan): NodeNames {
    const tiers = tiersOf(plan);
    const node = (i: number) => ({ name: `n${i + 1}`, label: plan.deployed?.instances[i]?.label });
    return new NodeNames({ nodes: Array.from({ length: plan.nodes }, (_, i) => node(i)), ...(tiers && { tiers }) });
  }

  /** Every name by which a log may call a node. */
  get all(): readonly string[] {
    return [...this.nodes, ...this.#labels.values()];
  }

  get hasLabels(): boolean {
    return this.#labels.size > 0;
  }

  /** Whether there are neither labels nor tiers. */
  get isPlain(): boolean {
    return !this.hasLabels && this.tiers.length === 0;
  }

  /** The service or address that a node stands for, or else its name. */
  of(node: string): string {
    return this.#labels.get(node) ?? node;
  }

  /** For the head of a row or column. A node without a label gets its tier: `n4 (gateway)`. */
  title(node: string): string {
    const tier = this.tierOf(node);
    return this.#labels.get(node) ?? (tier === undefined ? node : `${node} (${tier})`);
  }

  /** The name of a log, which begins with its node: `n2` or `n2 server.log`. */
  source(source: string): string {
    return source.replace(/^n\d+\b/, (node) => this.of(node));
  }

  tierOf(node: string): string | undefined {
    return this.tiers.find(({ nodes }) => nodes.includes(node))?.name;
  }

  /** Lists nodes, and calls a whole tier by its name: `volume2, gateway (2 nodes)`. */
  list(nodes: readonly string[]): string {
    return this.text(byTier(nodes, this.tiers).join(', '));
  }

  /** The kind of a fault. One that names nodes gets the user's names for them: `between:gateway/volume2`. */
  kind(text: string): string {
    return text.replace(NAMED_CUT, (cut) => {
      const { kind, groups = [] } = splitKind(cut);
      const sides = groups.map((side) => this.#side(side));
      return joinKind(kind, sides);
    });
  }

  /**
   * Puts the user's names into a sentence that faultline wrote. Quotes, paths and commands stay as they are, and so
   * does a name that also occurs in the clients' data. Doing it twice changes nothing more.
   */
  text(sentence: string): string {
    if (this.isPlain) return sentence;
    return outsideQuotes(sentence, (words) => this.#withLabels(this.kind(words)));
  }

  #withLabels(words: string): string {
    if (!this.hasLabels) return words;
    const counted = this.tiers.reduce(
      (text, tier) => text.replaceAll(wholeTier(tier), () => `${tier.name} (${plural(tier.nodes.length, 'node')})`),
      words,
    );
    return counted.replace(MENTION_WITH_TIER, (mention, node: string, remark: string = '') => {
      if (this.#inData.includes(node)) return mention;
      return this.of(node) + (remark === ` (${this.tierOf(node)})` ? '' : remark);
    });
  }

  #side(nodes: readonly string[]): readonly string[] {
    const whole = this.tiers.filter((tier) => isWhole(tier, nodes));
    const nameOf = (node: string): string => whole.find((tier) => tier.nodes.includes(node))?.name ?? this.of(node);
    return [...new Set(nodes.map(nameOf))];
  }
}

/** For a history without a plan, and for texts that are stored. */
export const PLAIN_NAMES = new NodeNames({ nodes: [] });

/**
 * The items of a list of nodes, with their tiers: `n1`, `n2 (master)`, `gateway (n8, n9)`. Stored texts use this form,
 * which `NodeNames.text` recognizes.
 */
export function byTier(nodes: readonly string[], tiers: readonly Tier[] = []): readonly string[] {
  const items = tiers.flatMap((tier) => {
    if (isWhole(tier, nodes)) return wholeTier(tier);
    const members = tier.nodes.filter((node) => nodes.includes(node));
    return members.map((node) => (node === members.at(-1) ? `${node} (${tier.name})` : node));
  });
  return [...items, ...nodes.filter((node) => !tiers.some((tier) => tier.nodes.includes(node)))];
}

/** A tier of one node is called like that node. */
function isWhole(tier: Tier, nodes: readonly string[]): boolean {
  return tier.nodes.length > 1 && tier.nodes.every((node) => nodes.includes(node));
}

function wholeTier({ name, nodes }: Tier): string {
  return `${name} (${nodes.join(', ')})`;
}
