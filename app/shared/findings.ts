import type { Anomaly } from '../../src/plugin/checker.js';
import { clip, plural } from './text.js';

/** Maximum length of a verdict's sentence, in characters. */
export const MAX_SENTENCE = 120;

/** Findings of the same kind. */
export interface FindingGroup<A extends Anomaly = Anomaly> {
  readonly kind: string;
  /** For example "stale read: 16 keys". */
  readonly label: string;
  /** The simplest first. */
  readonly anomalies: readonly A[];
}

/** A finding in one sentence of at most `MAX_SENTENCE` characters. */
export function briefOf({ brief, message }: Pick<Anomaly, 'brief' | 'message'>): string {
  return clip(brief ?? message, MAX_SENTENCE);
}

/** Sorts findings by the size of their proof; ties keep their order, and findings without a proof come last. */
export function simplestFirst<A extends Anomaly>(anomalies: readonly A[]): readonly A[] {
  // A search that had no time to find a proof names only the event at which it failed.
  const hasProof = ({ kind, ops }: A): boolean => ops.length > (kind === 'not-linearizable' ? 1 : 0);
  const size = (anomaly: A): number => (hasProof(anomaly) ? anomaly.ops.length : Number.MAX_SAFE_INTEGER);
  return anomalies.toSorted((a, b) => size(a) - size(b));
}

/** Groups findings by kind. The first finding of the first group is the simplest of all. */
export function groupFindings<A extends Anomaly>(anomalies: readonly A[]): readonly FindingGroup<A>[] {
  const sorted = simplestFirst(anomalies);
  return [...new Set(sorted.map(({ kind }) => kind))].map((kind) => {
    const ofKind = sorted.filter((anomaly) => anomaly.kind === kind);
    const keys = new Set(ofKind.flatMap(({ key }) => key ?? [])).size;
    const count = keys > 0 ? plural(keys, 'key') : plural(ofKind.length, 'finding');
    return { kind, label: `${kind.replaceAll('-', ' ')}: ${count}`, anomalies: ofKind };
  });
}
