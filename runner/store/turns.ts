import { z } from 'zod';
import { addLine, indexLines } from './run-index.js';

/**
 * An index line that records when a run of a suite last had its turn. Rows are not enough, because a killed run has
 * none. Readers of rows skip this format. `number` is the value of --turn, if the index determined it.
 */
const turnSchema = z.object({
  format: z.literal(2),
  turn: z.object({ suite: z.string(), run: z.string(), at: z.iso.datetime(), number: z.int().min(1).optional() }),
});

export function addTurn(root: string, suite: string, run: string, at: Date, number?: number): void {
  addLine(root, { format: 2, turn: { suite, run, at: at.toISOString(), number } } satisfies z.infer<typeof turnSchema>);
}

/** The turn after the last one of the run that is furthest behind, so that a run that was left out skips nothing. */
export function nextTurn(root: string, suite: string, runs: readonly string[]): number {
  const last = new Map(
    turnsOf(root, suite).flatMap(({ run, number }) => (number === undefined ? [] : [[run, number]])),
  );
  const [lowest = 0] = runs.flatMap((run) => last.get(run) ?? []).sort((a, b) => a - b);
  return lowest + 1;
}

/** Oldest first. A merged index is not in that order. */
function turnsOf(root: string, suite: string) {
  return indexLines(root, 'turn')
    .flatMap((line) => turnSchema.safeParse(line).data?.turn ?? [])
    .filter((turn) => turn.suite === suite)
    .sort((a, b) => Date.parse(a.at) - Date.parse(b.at));
}

/** The runs by how long they have waited. Those that never had a turn come first, in their present order. */
export function longestWaitingFirst<Run extends { readonly name: string }>(
  runs: readonly Run[],
  root: string,
  suite: string,
): readonly Run[] {
  const last = new Map(turnsOf(root, suite).map(({ run, at }) => [run, Date.parse(at)]));
  const lastOf = (name: string): number => last.get(name) ?? 0;
  return runs.toSorted((a, b) => lastOf(a.name) - lastOf(b.name));
}
