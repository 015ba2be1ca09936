import { OUTCOME, type OpTable } from '../../src/index.js';

/** How the operations of one name ended. */
export interface Census {
  readonly ok: number;
  /** Of those that are ok, how many repeat their argument. Of the rest, how many return null, or a boolean. */
  readonly echoes: number;
  readonly nulls: number;
  readonly booleans: number;
  /** The failures that come with an error. */
  readonly errors: number;
}

const [ECHO, NULL, BOOLEAN, OTHER, ERROR, UNSAID, ENDINGS] = [0, 1, 2, 3, 4, 5, 6];
const TAKEN = new WeakMap<OpTable, readonly Census[]>();

/** Counts how the operations of each name ended. The counts show when another pass would find nothing. */
export function censusOf(table: OpTable): readonly Census[] {
  const known = TAKEN.get(table);
  if (known !== undefined) return known;
  const { names, values } = table;
  const counts = new Int32Array(ENDINGS * names.length);
  count(table, counts, values.find(null), values.find(true), values.find(false));
  const census = names.map((_, name): Census => {
    const of = (ending: number): number => counts[ENDINGS * name + ending] as number;
    const ok = of(ECHO) + of(NULL) + of(BOOLEAN) + of(OTHER);
    return { ok, echoes: of(ECHO), nulls: of(NULL), booleans: of(BOOLEAN), errors: of(ERROR) };
  });
  TAKEN.set(table, census);
  return census;
}

function count(table: OpTable, counts: Int32Array, none: number, yes: number, no: number): void {
  const { size, f, outcome, argument, argument2, result, result2 } = table;
  for (let row = 0; row < size; row++) {
    const id = result[row];
    let ending = OTHER;
    if (outcome[row] !== OUTCOME.ok) ending = outcome[row] === OUTCOME.fail && id !== -1 ? ERROR : UNSAID;
    else if (id === argument[row] && result2[row] === argument2[row]) ending = ECHO;
    else if (result2[row] === -1 && id !== -1) ending = id === none ? NULL : id === yes || id === no ? BOOLEAN : OTHER;
    (counts[ENDINGS * (f[row] as number) + ending] as number)++;
  }
}
