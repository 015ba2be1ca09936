import { byStart, verdictWord, type RunRow } from './run-row.js';

/** Where the verdict of a test last changed. */
export interface Turn<Row extends RunRow> {
  /** The last run with the old verdict, and the first with the new one. */
  readonly before: Row;
  readonly after: Row;
  /** Whether the change came with the latest revision or, for the end of an outage, the latest command. */
  readonly isNew: boolean;
}

/** A full commit hash, of which the group captures the first ten digits. */
const COMMIT_HASH = /^([\da-f]{10})[\da-f]{30,}$/;

/** Finds the last change between valid, invalid and crashed in the runs of one test, given oldest first. */
export function lastTurn<Row extends RunRow>(runs: readonly Row[]): Turn<Row> | undefined {
  const verdicts = new Verdicts<Row>();
  for (const run of runs) verdicts.add(run);
  return verdicts.lastTurn();
}

/** Follows the runs of one test, oldest first, so that one pass finds the last turn as of any run. */
class Verdicts<Row extends RunRow> {
  /** The run that stands for each revision. One that is tested again, as after a rollback, moves to the end. */
  readonly #revisions: (Row | undefined)[] = [];
  readonly #places = new Map<string, number>();
  readonly #judgedBatches = new Set<string | undefined>();
  #last: Row | undefined;
  #crashChange: Omit<Turn<Row>, 'isNew'> | undefined;

  /**
   * A revision is invalid if any of its runs is, because a later valid run does not undo a proof. Without revisions,
   * the runs of one command count together.
   */
  add(run: Row): void {
    if (hasVerdict(run)) this.#judgedBatches.add(run.batch);
    else if (run.crashed !== true) return;
    if (this.#last && this.#last.crashed !== run.crashed) this.#crashChange = { before: this.#last, after: run };
    this.#last = run;
    const key = run.revision ?? run.batch ?? run.dir;
    const place = this.#places.get(key) ?? this.#revisions.length;
    const known = this.#revisions[place];
    if (known !== undefined) this.#revisions[place] = undefined;
    this.#places.set(key, this.#revisions.length);
    const keepsKnown = known !== undefined && (known.verdict === 'invalid' || !hasVerdict(run));
    this.#revisions.push(keepsKnown ? known : run);
  }

  lastTurn(): Turn<Row> | undefined {
    const turn = this.#revisionTurn();
    const outage = this.#outageTurn();
    if (outage?.after.crashed === true) return outage;
    const isStale = turn === undefined || (turn.after.verdict === 'valid' && !turn.isNew);
    const hasJustRecovered = outage?.isNew === true && outage.after.verdict === 'valid';
    return isStale && hasJustRecovered ? outage : turn;
  }

  /**
   * Where whole commands last began or ceased to crash. That needs no new revision: an image may change, or a secret. A
   * crash among other verdicts is no outage.
   */
  #outageTurn(): Turn<Row> | undefined {
    if (this.#crashChange === undefined) return undefined;
    const { before, after } = this.#crashChange;
    const crash = before.crashed === true ? before : after;
    return this.#judgedBatches.has(crash.batch)
      ? undefined
      : { before, after, isNew: after.batch === this.#last?.batch };
  }

  #revisionTurn(): Turn<Row> | undefined {
    const latest = this.#revisions.at(-1);
    if (latest === undefined) return undefined;
    let after = latest;
    for (let i = this.#revisions.length - 2; i >= 0; i--) {
      const before = this.#revisions[i];
      // A revision whose runs all crashed matters only until a later one has a verdict.
      if (before === undefined || (before.crashed === true && latest.crashed !== true)) continue;
      if (before.verdict !== latest.verdict) return { before, after, isNew: after === latest };
      after = before;
    }
    return undefined;
  }
}

/** A run with only known findings is neither a regression nor a fix. */
function hasVerdict({ verdict, interrupted, besidesKnown }: RunRow): boolean {
  if (besidesKnown !== undefined) return false;
  return verdict === 'invalid' || (verdict === 'valid' && interrupted !== true);
}

/**
 * "valid until 1a2b3c4, invalid since 5d6e7f8" for an entry of a suite. A fix is mentioned only at the revision that
 * brought it. Undefined if the verdict never changed.
 */
export function sinceText(rows: Iterable<RunRow>, suite: string, entry: string | undefined): string | undefined {
  const runs = [...rows].filter((row) => entry !== undefined && row.suite === suite && row.entry === entry);
  return turnText(lastTurn(runs.sort(byStart)));
}

/** What `sinceText` said when each of `runs` was the latest. `history` has all runs, oldest first. */
export function sinceTextsAt(runs: readonly RunRow[], history: readonly RunRow[]): ReadonlyMap<RunRow, string> {
  const verdicts = new Map(runs.map((run) => [run.suite, new Map<string | undefined, Verdicts<RunRow>>()]));
  for (const { suite, entry } of runs) if (entry !== undefined) verdicts.get(suite)?.set(entry, new Verdicts());
  const verdictsOf = ({ suite, entry }: RunRow): Verdicts<RunRow> | undefined => verdicts.get(suite)?.get(entry);
  const texts = new Map<RunRow, string>();
  let next = 0;
  for (const run of runs.toSorted(byStart)) {
    for (let row = history[next]; row !== undefined && row.started <= run.started; row = history[++next])
      verdictsOf(row)?.add(row);
    const text = turnText(verdictsOf(run)?.lastTurn());
    if (text !== undefined) texts.set(run, text);
  }
  return texts;
}

function turnText(turn: Turn<RunRow> | undefined): string | undefined {
  if (turn === undefined || (turn.after.verdict === 'valid' && !turn.isNew)) return undefined;
  const { before, after } = turn;
  return `${verdictWord(before)} until ${sideOf(turn, before)}, ${verdictWord(after)} since ${sideOf(turn, after)}`;
}

/** Names one of the two runs of a turn by its revision, or by its time if both have the same. */
export function sideOf({ before, after }: Turn<RunRow>, run: RunRow): string {
  return revisionOf(before.revision === after.revision ? { started: run.started } : run);
}

/** Returns a text of `sinceText` only if it ends in this verdict. Invalid and stuck count as the same. */
export function sinceMatching(verdict: string, text: string | undefined): string | undefined {
  const words = verdict === 'invalid' || verdict === 'stuck' ? ['invalid', 'stuck'] : [verdict];
  return words.some((word) => text?.includes(`, ${word} since `)) ? text : undefined;
}

/** The revision, with a commit hash shortened; without one, the time of the run. */
export function revisionOf({ revision, started }: Pick<RunRow, 'revision' | 'started'>): string {
  return revision?.replace(COMMIT_HASH, '$1') ?? `${started.slice(0, 16).replace('T', ' ')} UTC`;
}
