/** The database behind `storeHistory`: versions, snapshots, locks, and the bugs in them. */
import type { Random } from '../../../src/internal.js';
import { isWrite, type Step } from './steps.js';
import type { StoreBug, StoreSettings } from './store-options.js';

const SITES = 3;

interface Commit {
  /** Counts all commits from 1. */
  readonly number: number;
  readonly site: number;
  /** For each site, how many of its commits this one's site had applied, this one included. */
  readonly clock: readonly number[];
  readonly steps: readonly Step[];
}

/** The writes to a key, and the commit of each. */
interface Cell {
  readonly values: number[];
  readonly commits: Commit[];
  lock: Running | undefined;
}

export interface Session {
  readonly site: number;
  /** The newest commits that the session has read and written. */
  read: number;
  wrote: number;
}

export interface Running {
  readonly session: Session;
  readonly steps: readonly Step[];
  /** The steps that have run, with their results. */
  readonly results: Step[];
  readonly isReader: boolean;
  readonly mustFail: boolean;
  /** The store's bug, if it strikes this transaction. */
  readonly bug: StoreBug | undefined;
  snapshot?: { readonly number: number; readonly clock: readonly number[]; readonly hidden: number };
  outcome?: 'ok' | 'fail';
}

export class Engine {
  readonly #cells: Cell[] = [];
  readonly #clocks = Array.from({ length: SITES }, () => new Array<number>(SITES).fill(0));
  /** For each site, the clocks of its commits. */
  readonly #logs = Array.from({ length: SITES }, (): (readonly number[])[] => []);
  #commits = 0;

  constructor(
    private readonly settings: StoreSettings,
    private readonly random: Random,
  ) {}

  session(client: number): Session {
    return { site: client % SITES, read: 0, wrote: 0 };
  }

  start(session: Session, steps: readonly Step[], mustFail: boolean): Running {
    const { bug, bugRate } = this.settings;
    const strikes = bug !== undefined && this.random.float() < bugRate;
    return { session, steps, results: [], isReader: !steps.some(isWrite), mustFail, bug: strikes ? bug : undefined };
  }

  /** Runs the next step or the commit. A serializable store runs them all. */
  advance(txn: Running): void {
    do {
      if (txn.snapshot === undefined) this.#begin(txn);
      const step = txn.steps[txn.results.length];
      if (txn.outcome !== undefined) return;
      if (step === undefined) this.#commit(txn);
      else if (isWrite(step)) this.#write(txn, step);
      else txn.results.push(['r', step[1], this.#read(txn, step)]);
    } while (txn.outcome === undefined && this.settings.mode.includes('serializable'));
  }

  /** The state of a key after all commits. */
  latest(key: number): Step[2] {
    const { values } = this.#cell(key);
    return this.settings.hasLists ? [...values] : (values.at(-1) ?? null);
  }

  get #writesInPlace(): boolean {
    return this.settings.bug === 'dirty-write' || this.settings.bug === 'circular-reads';
  }

  #cell(key: Step[1]): Cell {
    return (this.#cells[key as number] ??= { values: [], commits: [], lock: undefined });
  }

  #begin(txn: Running): void {
    const { mode, bug, lag } = this.settings;
    const { session } = txn;
    const lags = mode === 'snapshot-isolation' || (mode === 'serializable+external-reads' && txn.isReader);
    const floor = Math.max(
      bug === 'stale-read' || bug === 'read-your-writes' ? session.read : 0,
      bug === 'stale-read' || bug === 'monotonic-reads' ? session.wrote : 0,
    );
    const number = lags ? Math.max(floor, this.#commits - this.random.int(lag + 1)) : this.#commits;
    session.read = Math.max(session.read, number);
    if (mode === 'parallel-snapshot-isolation') this.#replicate(session.site);
    const hides = txn.bug === 'causality-violation' && txn.isReader;
    const hidden = hides ? number - 1 - this.random.int(3) : -1;
    txn.snapshot = { number, clock: [...(this.#clocks[session.site] ?? [])], hidden };
    if (!this.#writesInPlace) return;
    // Writes in place cannot be rolled back, so the transaction fails now or never.
    const cells = txn.steps.filter(isWrite).map(([, key]) => this.#cell(key));
    if (txn.mustFail || cells.some(({ lock }) => lock !== undefined)) txn.outcome = 'fail';
    else if (bug === 'circular-reads') for (const cell of cells) cell.lock = txn;
  }

  /** Lets a site learn of some commits of another, and of all that those depend on. */
  #replicate(site: number): void {
    const clock = this.#clocks[site] ?? [];
    const log = this.#logs[this.random.int(SITES)] ?? [];
    const news = log[log.length - 1 - this.random.int(Math.ceil(this.settings.lag / SITES) + 1)] ?? [];
    news.forEach((count, i) => (clock[i] = Math.max(clock[i] ?? 0, count)));
  }

  #sees({ snapshot, isReader, bug, results }: Running, commit: Commit): boolean {
    const { mode } = this.settings;
    if (snapshot === undefined || mode === 'read-committed') return true;
    if (mode === 'parallel-snapshot-isolation')
      return (commit.clock[commit.site] ?? 0) <= (snapshot.clock[commit.site] ?? 0);
    const behind = isReader && bug === 'non-monotonic-view' ? 2 * results.length : 0;
    return commit.number <= snapshot.number - behind && commit.number !== snapshot.hidden;
  }

  #read(txn: Running, [, key]: Step): Step[2] {
    const { values, commits } = this.#cell(key);
    const before = txn.bug === 'future-read' ? txn.steps : txn.results;
    const ignoresPending = txn.bug === 'internal' || this.#writesInPlace;
    const pending = ignoresPending ? [] : before.filter((step) => isWrite(step) && step[1] === key);
    let end = values.length;
    while (pending.length === 0 && end > 0 && !this.#sees(txn, commits[end - 1] as Commit)) end--;
    const last = commits[end - 1];
    if (txn.isReader && txn.bug === 'torn-transaction' && end > 1 && commits[end - 2] === last) end--;
    if (txn.isReader && txn.bug === 'fractured-read' && key === txn.steps[0]?.[1])
      while (end > 0 && commits[end - 1] === last) end--;
    if (!this.settings.hasLists) return pending.at(-1)?.[2] ?? values[end - 1] ?? null;
    const list = values.slice(0, end);
    for (const step of pending) list.push(step[2] as number);
    return list;
  }

  #write(txn: Running, step: Step): void {
    if (this.#writesInPlace) {
      this.#apply(txn, [step]);
    } else {
      const cell = this.#cell(step[1]);
      const last = cell.commits.at(-1);
      const { bug } = this.settings;
      const isChecked =
        bug === 'read-skew' ? txn.results.some(([f, key]) => f === 'r' && key === step[1]) : bug !== 'lost-update';
      const isChanged = isChecked && last !== undefined && !this.#sees(txn, last);
      if (isChanged || (cell.lock ?? txn) !== txn) return this.#end(txn, 'fail');
      cell.lock = txn;
    }
    txn.results.push(step);
  }

  #commit(txn: Running): void {
    const { bug, steps } = txn;
    if (this.#writesInPlace) return this.#end(txn, 'ok');
    if (txn.mustFail || (this.settings.bug === 'dependency-cycle' && this.#isSkewed(txn)))
      return this.#end(txn, 'fail');
    const writes = steps.filter(isWrite);
    const isLost = bug === 'lost-acknowledged' && writes.length === steps.length;
    if (writes.length > 0 && !isLost) this.#apply(txn, writes);
    if (bug === 'aborted-read') txn.outcome = 'fail';
    else this.#end(txn, bug === 'dirty-update' ? 'fail' : 'ok');
  }

  /** Whether a concurrent transaction wrote what this one read, and read what this one wrote. */
  #isSkewed(txn: Running): boolean {
    const isWritten = (key: Step[1]): boolean => txn.steps.some((step) => isWrite(step) && step[1] === key);
    return txn.steps.some(([, key]) =>
      this.#cell(key).commits.some(
        (commit) => !this.#sees(txn, commit) && commit.steps.some((step) => !isWrite(step) && isWritten(step[1])),
      ),
    );
  }

  #apply({ session, steps, bug }: Running, writes: readonly Step[]): void {
    const { site } = session;
    const clock = this.#clocks[site] ?? [];
    clock[site] = (clock[site] ?? 0) + 1;
    const commit: Commit = { number: ++this.#commits, site, clock: [...clock], steps };
    if (this.settings.mode === 'parallel-snapshot-isolation') this.#logs[site]?.push(commit.clock);
    session.wrote = commit.number;
    for (const [, key, value] of writes) {
      const { values, commits } = this.#cell(key);
      if (bug === 'incompatible-order') values.pop();
      values.push(value as number);
      if (bug === 'duplicate') values.push(value as number);
      if (bug === 'never-written') values.push(-(value as number));
      commits.length = Math.min(commits.length, values.length - 1);
      while (commits.length < values.length) commits.push(commit);
    }
  }

  #end(txn: Running, outcome: 'ok' | 'fail'): void {
    txn.outcome = outcome;
    for (const [, key] of txn.steps) if (this.#cell(key).lock === txn) this.#cell(key).lock = undefined;
  }
}
