import { OUTCOMES } from './format.js';
import { textOf, type Run } from './load.js';

/** Selects operations. An empty field matches everything. */
export interface Filter {
  readonly f: string;
  readonly outcome: string;
  readonly key: string;
  readonly process: string;
  /** Matched anywhere in an operation's text, including its values and errors, and in log lines. */
  readonly words: string;
}

export const NO_FILTER: Filter = { f: '', outcome: '', key: '', process: '', words: '' };

/** Whether a filter matches everything. */
export function isEmpty(filter: Filter): boolean {
  return Object.values(filter).every((text) => text === '');
}

/**
 * Returns 1 for each operation that matches the filter. Each distinct string is compared only once, because a run has
 * far fewer strings than operations.
 */
export function matchesOf(run: Run, filter: Filter): Uint8Array {
  const matches = new Uint8Array(run.total).fill(1);
  if (isEmpty(filter)) return matches;
  const same = (expected: string): ((id: number) => boolean) => {
    const expectedId = run.strings.indexOf(expected);
    return expected === '' ? () => true : (id) => id === expectedId && id !== -1;
  };
  const f = same(filter.f);
  const key = same(filter.key);
  const process = same(filter.process);
  const outcome = OUTCOMES.findIndex((name) => name === filter.outcome);
  const words = wordsOf(run, filter.words);
  for (let i = 0; i < run.total; i++) {
    const fits =
      f(run.f[i] ?? -1) &&
      key(run.key[i] ?? -1) &&
      process(run.process[i] ?? -1) &&
      (filter.outcome === '' || run.outcome[i] === outcome) &&
      words(i);
    matches[i] = fits ? 1 : 0;
  }
  return matches;
}

/** Returns 1 for each log line that contains all the typed words. The other fields apply only to operations. */
export function logMatchesOf(run: Run, { words }: Filter): Uint8Array {
  const { source, text } = run.log;
  if (words === '') return new Uint8Array(text.length).fill(1);
  const has = searchFor(words);
  return Uint8Array.from(text, (line, n) => Number(has(`${textOf(run, source[n])} ${line}`)));
}

/** Returns a test for whether a text contains all the typed words, ignoring case. */
export function searchFor(typed: string): (text: string) => boolean {
  const words = wordsIn(typed);
  return (text) => words.every((word) => text.toLowerCase().includes(word));
}

function wordsIn(typed: string): readonly string[] {
  return typed
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== '');
}

/** Returns a test for whether an operation contains all the typed words. `#123` matches an event index. */
function wordsOf(run: Run, typed: string): (i: number) => boolean {
  const words = wordsIn(typed);
  if (words.length === 0) return () => true;
  const tests = words.map((word) => {
    const event = /^#(\d+)$/.exec(word)?.[1];
    if (event !== undefined)
      return (i: number) => run.invoke[i] === Number(event) || run.completion[i] === Number(event);
    const holding = new Set(run.strings.flatMap((text, id) => (text.toLowerCase().includes(word) ? [id] : [])));
    const columns = [run.f, run.key, run.node, run.request, run.call];
    return (i: number) =>
      columns.some((column) => holding.has(column[i] ?? -1)) || textOf(run, run.process[i]) === word;
  });
  return (i) => tests.every((test) => test(i));
}
