import { OUTCOME, type OpTable } from '../../src/internal.js';

/** How the operations of one name ended. */
export interface Census {
  readonly ok: number;
  /** Of those that are ok, how many repeat their argument. Of the rest, how many return null, or a boolean. */
  readonly echoes: number;
  readonly nulls: number;
  readonly booleans: number;
  /** The failures and unknown outcomes that come with an error. */
  readonly errors: number;
}

/** The ways in which an operation can end. `UNSAID` is a failure or an unknown outcome without an error. */
const ECHO = 0;
const NULL = 1;
const BOOLEAN = 2;
const OTHER = 3;
const ERROR = 4;
const UNSAID = 5;
const ENDINGS = 6;

const CACHE = new WeakMap<OpTable, readonly Census[]>();

/** Counts how the operations of each name ended. The counts show when another pass would find nothing. */
export function censusOf(table: OpTable): readonly Census[] {
  const known = CACHE.get(table);
  if (known !== undefined) return known;
  const { names, values } = table;
  const counts = new Int32Array(ENDINGS * names.length);
  count(table, counts, values.find(null), values.find(true), values.find(false));
  const census = names.map((_, name): Census => {
    const of = (ending: number): number => counts[ENDINGS * name + ending] as number;
    const ok = of(ECHO) + of(NULL) + of(BOOLEAN) + of(OTHER);
    return { ok, echoes: of(ECHO), nulls: of(NULL), booleans: of(BOOLEAN), errors: of(ERROR) };
  });
  CACHE.set(table, census);
  return census;
}

function count(table: OpTable, counts: Int32Array, nullId: number, trueId: number, falseId: number): void {
  const { size, f, outcome, argument, argument2, result, result2 } = table;
  for (let row = 0; row < size; row++) {
    const id = result[row];
    let ending = OTHER;
    if (outcome[row] !== OUTCOME.ok) ending = id === -1 ? UNSAID : ERROR;
    else if (id === argument[row] && result2[row] === argument2[row]) ending = ECHO;
    else if (result2[row] !== -1 || id === -1) ending = OTHER;
    else if (id === nullId) ending = NULL;
    else if (id === trueId || id === falseId) ending = BOOLEAN;
    (counts[ENDINGS * (f[row] as number) + ending] as number)++;
  }
}
