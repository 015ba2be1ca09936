import { z } from 'zod';
import { addLine, indexLines } from './run-index.js';

/**
 * An index line that records when a run of a suite last had its turn. Rows are not enough, because a killed run has
 * none. Readers of rows skip this format.
 */
const turnSchema = z.object({
  format: z.literal(2),
  turn: z.object({ suite: z.string(), run: z.string(), at: z.iso.datetime() }),
});

export function addTurn(root: string, suite: string, run: string, at: Date): void {
  addLine(root, { format: 2, turn: { suite, run, at: at.toISOString() } } satisfies z.infer<typeof turnSchema>);
}

/** The runs by how long they have waited. Those that never had a turn come first, in their present order. */
export function longestWaitingFirst<Run extends { readonly name: string }>(
  runs: readonly Run[],
  root: string,
  suite: string,
): readonly Run[] {
  const last = new Map<string, number>();
  const lastOf = (name: string): number => last.get(name) ?? 0;
  for (const line of indexLines(root)) {
    const turn = 'turn' in line ? turnSchema.safeParse(line).data?.turn : undefined;
    if (turn?.suite === suite) last.set(turn.run, Math.max(lastOf(turn.run), Date.parse(turn.at)));
  }
  return runs.toSorted((a, b) => lastOf(a.name) - lastOf(b.name));
}
