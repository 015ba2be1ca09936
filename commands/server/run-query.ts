import { RUN_COLUMNS } from './run-columns.js';
import type { ListedRun } from './state.js';

/** The filter menus. Each function returns a run's values for that filter. */
export const CHOICES = {
  verdict: ({ state }: ListedRun) => [state],
  suite: ({ suite }: ListedRun) => [suite],
  entry: ({ foundBy, entry = foundBy }: ListedRun) => (entry === undefined ? [] : [entry]),
  system: ({ system }: ListedRun) => [system],
  workload: ({ workload }: ListedRun) => [workload],
  nemesis: ({ nemeses }: ListedRun) => nemeses,
  revision: ({ revision }: ListedRun) => (revision === undefined ? [] : [revision]),
} as const satisfies Readonly<Record<string, (run: ListedRun) => readonly string[]>>;
export type Choice = keyof typeof CHOICES;
export const CHOICE_NAMES = Object.keys(CHOICES) as readonly Choice[];

/** The filters and order of the list. The URL records all of them. */
export interface RunQuery {
  /** Search words, all of which must occur in the run's fields. */
  readonly text: string;
  readonly chosen: Readonly<Partial<Record<Choice, string>>>;
  /** The id of a column. */
  readonly sort: string;
  readonly descending: boolean;
  /** Starts at 1. */
  readonly page: number;
}

/** Newest first. */
const DEFAULT_SORT = '-started';

/** Parses a query and ignores unknown parameters. */
export function parseQuery(parameters: URLSearchParams): RunQuery {
  const sort = parameters.get('sort') ?? DEFAULT_SORT;
  const descending = sort.startsWith('-');
  const column = sort.slice(descending ? 1 : 0);
  const known = RUN_COLUMNS.some(({ id }) => id === column);
  const page = Number(parameters.get('page') ?? 1);
  return {
    text: parameters.get('q')?.trim() ?? '',
    chosen: Object.fromEntries(
      CHOICE_NAMES.flatMap((name) => ((parameters.get(name) ?? '') === '' ? [] : [[name, parameters.get(name) ?? '']])),
    ),
    sort: known ? column : 'started',
    descending: known ? descending : true,
    page: Number.isSafeInteger(page) && page > 0 ? page : 1,
  };
}

/** Returns the URL of a query, omitting default values. */
export function queryUrl({ text, chosen, sort, descending, page }: RunQuery): string {
  const parameters = new URLSearchParams();
  if (text !== '') parameters.set('q', text);
  for (const name of CHOICE_NAMES) if (chosen[name] !== undefined) parameters.set(name, chosen[name]);
  const order = `${descending ? '-' : ''}${sort}`;
  if (order !== DEFAULT_SORT) parameters.set('sort', order);
  if (page !== 1) parameters.set('page', String(page));
  return parameters.size === 0 ? '/' : `/?${parameters.toString()}`;
}

/** Filters and sorts the runs, without paging. They are given oldest first; among equals, the newest comes first. */
export function select(
  runs: readonly ListedRun[],
  { text, chosen, sort, descending }: Omit<RunQuery, 'page'>,
): readonly ListedRun[] {
  const words = text
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== '');
  const filters = CHOICE_NAMES.flatMap((name) => {
    const valuesOf = CHOICES[name];
    const value = chosen[name];
    return value === undefined ? [] : (run: ListedRun) => valuesOf(run).includes(value);
  });
  const matching = runs.filter(
    (run) => filters.every((fits) => fits(run)) && (words.length === 0 || hasWords(run, words)),
  );
  const column = RUN_COLUMNS.find(({ id }) => id === sort);
  if (column === undefined) return matching;
  // Sorting places by an array of values touches far less memory than sorting objects.
  const values = matching.reverse().map(column.value);
  return [...values.keys()]
    .sort((a, b) => compare(values[a] ?? null, values[b] ?? null, descending))
    .map((place) => matching[place] as ListedRun);
}

function hasWords(run: ListedRun, words: readonly string[]): boolean {
  const { dir, state, headline, system, cluster, workload, nemeses, bugs, revision, batch, seed } = run;
  const entry = run.entry ?? run.foundBy;
  const known = [dir, state, headline, system, cluster, workload, ...nemeses, ...bugs, revision, entry, batch, seed]
    .join('\n')
    .toLowerCase();
  return words.every((word) => known.includes(word));
}

/** Missing values come last in either order. */
function compare(a: string | number | null, b: string | number | null, descending: boolean): number {
  if (a === b) return 0;
  if (a === null) return 1;
  if (b === null) return -1;
  const ascending = a < b ? -1 : 1;
  return descending ? -ascending : ascending;
}
