import { z } from 'zod';
import { groupBy } from '../../../src/history/group-by.js';
import { simplestFirst, type Anomaly } from '../../shared/findings.js';

/** The maximum number of keys that get a diagram. */
export const MOST_KEYS = 50;
/** Their explanations may have this many characters as JSON. The page needs about twice as many bytes. */
const MOST_CHARS = 2_000_000;

const stepSchema = z.object({ operation: z.int(), state: z.string() });

const operationSchema = z.object({
  id: z.int(),
  process: z.number(),
  node: z.string().exactOptional(),
  /** The node that the client was given, if it is not known which one answered. */
  given: z.string().exactOptional(),
  call: z.string(),
  begin: z.int(),
  /** An operation without an end may take effect at any time after it began, or never. */
  end: z.int().exactOptional(),
  beginTime: z.number(),
  endTime: z.number().exactOptional(),
  outcome: z.enum(['ok', 'unknown', 'failed']),
});

/** Why one key is not linearizable, as the checkers store it. */
const explainedSchema = z.object({
  key: z.union([z.string(), z.number()]).exactOptional(),
  model: z.string(),
  message: z.string(),
  operations: z.array(operationSchema),
  hidden: z.number(),
  core: z.array(z.int()),
  minimal: z.boolean(),
  blocked: z.int().exactOptional(),
  prefix: z
    .object({
      end: z.int().exactOptional(),
      completions: z.number(),
      of: z.number(),
      order: z.array(stepSchema),
      states: z.array(z.string()),
    })
    .exactOptional(),
  without: z.array(z.object({ operation: z.int(), order: z.array(stepSchema) })),
});

/** A stored explanation, with the finding that it explains. */
export type Explained = z.infer<typeof explainedSchema> & {
  readonly finding?: Anomaly;
  readonly loss?: Acknowledgment;
};

/** When a lost write was acknowledged, in nanoseconds, and by which node if that is known. */
export interface Acknowledgment {
  readonly time: number;
  readonly node: string | undefined;
}
export type ExplainedOperation = Explained['operations'][number];
export type ExplainedStep = z.infer<typeof stepSchema>;

/** The fields needed from a checker's result. All others are ignored. */
export interface Checked {
  readonly anomalies: readonly Anomaly[];
  readonly details?: unknown;
}

const detailsSchema = z.object({ findings: z.array(z.unknown()) });
/** The explanations of findings that come from the check of a part of the history. */
const examplesSchema = z.object({ examples: z.array(z.unknown()) });
const findingSchema = z.object({ explained: explainedSchema });

/**
 * The explanations in the results of a run or of one checker, one for each key, in the order of their findings: the
 * simplest first. Malformed ones are skipped.
 */
export function parseExplained(results: Checked | { readonly checkers: readonly Checked[] }): readonly Explained[] {
  const checkers = 'checkers' in results ? results.checkers : [results];
  const ranks = new Map(simplestFirst(checkers.flatMap(({ anomalies }) => anomalies)).map((one, i) => [one, i]));
  const rank = ({ finding }: Explained): number => (finding && ranks.get(finding)) ?? ranks.size;
  const simplest = checkers.flatMap(explainedBy).sort((a, b) => rank(a) - rank(b));
  return firstOfEachKey(simplest);
}

/** The explanations that get a diagram: the first, and as many more as the page has room for. */
export function drawnKeys(all: readonly Explained[]): readonly Explained[] {
  const first = all.slice(0, MOST_KEYS);
  let chars = 0;
  const tooMany = first.findIndex((explained) => (chars += JSON.stringify(explained).length) > MOST_CHARS);
  return tooMany < 0 ? first : first.slice(0, Math.max(1, tooMany));
}

function explainedBy({ anomalies, details }: Checked): readonly Explained[] {
  const byKey = groupBy(anomalies, ({ key }) => key);
  const examples = examplesSchema.safeParse(details).data?.examples.map((explained) => ({ explained })) ?? [];
  return [...examples, details, ...(detailsSchema.safeParse(details).data?.findings ?? [])]
    .flatMap((finding) => findingSchema.safeParse(finding).data?.explained ?? [])
    .filter(({ operations }) => operations.length > 0)
    .map((explained): Explained => {
      const ofKey = byKey.get(explained.key) ?? [];
      // A loss has no key, because it spans many.
      const candidates = [...ofKey, ...(byKey.get(undefined) ?? [])];
      const finding =
        ofKey.find(({ message }) => message === explained.message) ??
        candidates.find(({ ops }) => ops.includes(explained.core[0] ?? -1)) ??
        ofKey[0];
      return finding === undefined ? explained : { ...explained, finding };
    });
}

/** Keeps all explanations that have no key. */
function firstOfEachKey(all: readonly Explained[]): readonly Explained[] {
  const byKey = groupBy(all, ({ key }) => key);
  return all.filter((explained) => explained.key === undefined || byKey.get(explained.key)?.[0] === explained);
}
