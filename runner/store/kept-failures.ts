import { z } from 'zod';
import { indexLines } from './run-index.js';
import { failureGroupSchema, type FailureGroup } from './searches.js';

/**
 * An index line with the failures that the next search of an entry repeats first. They are in the index because CI
 * keeps nothing else from night to night. The latest line of a search replaces its earlier ones.
 */
const keptSchema = z.object({
  format: z.literal(3),
  kept: z.object({ suite: z.string(), run: z.string(), at: z.iso.datetime(), groups: z.array(failureGroupSchema) }),
});
export type KeptLine = z.infer<typeof keptSchema>;

/** The kept failures of each search of a suite, by its name. */
export function keptFailures(root: string, suite: string): ReadonlyMap<string, readonly FailureGroup[]> {
  const lines = indexLines(root, 'kept')
    .flatMap((line) => ('kept' in line ? (keptSchema.safeParse(line).data?.kept ?? []) : []))
    .filter((kept) => kept.suite === suite)
    .sort((a, b) => Date.parse(a.at) - Date.parse(b.at));
  return new Map(lines.map(({ run, groups }) => [run, groups]));
}
