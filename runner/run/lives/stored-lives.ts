import { basename, relative, resolve } from 'node:path';
import { livesText } from '../../report/console/lives.js';
import type { NextStep } from '../../shared/answer.js';
import type { CliContext } from '../../shared/context.js';
import { defined } from '../../shared/defined.js';
import { LIVES_FOLDER } from '../../store/lives.js';
import { RunFolder } from '../../store/run-folder.js';
import { addToIndex } from '../../store/run-index.js';
import { runRow, withoutEntry, type RunRow } from '../../store/run-row.js';
import type { StoredPlan, StoredResults } from '../../store/schema.js';
import { nextSteps, reportRun, summaryOptions } from '../report.js';
import { playLife, present, warn, type JudgedLife, type StoreOptions } from '../run.js';
import type { Target } from '../target.js';

/**
 * The folders, pages and rows of a run's lives. The first life and those with a finding of their own are stored like
 * runs. The others go into the folder of the first.
 */
export class StoredLives {
  readonly #kept: JudgedLife[] = [];
  readonly #shown = new Set<JudgedLife>();
  readonly #root: string;

  constructor(
    private readonly options: StoreOptions,
    private readonly context: CliContext,
  ) {
    this.#root = options.root ?? 'results';
  }

  /** Records and checks a life. Pass it to `keep` or `putAway` afterward. */
  async play(target: Target, plan: StoredPlan): Promise<JudgedLife> {
    const { options, context } = this;
    if (this.#kept.length === 0) {
      // Unless the run ends with an error here, its row must wait for the other lives.
      const onRow = (row: RunRow): void => void (row.crashed === true && this.#index(row));
      return playLife(target, plan, { ...options, isIndexed: false, onRow }, context);
    }
    let dir: string | undefined;
    const onFolder = (created: string): void => options.onFolder?.((dir = created));
    const later = { isIndexed: false, onRow: () => undefined, onFolder, silent: true, isLatest: false };
    try {
      return await playLife(target, plan, { ...options, ...later, firstCopy: undefined }, context);
    } catch (error) {
      if (dir !== undefined) this.#move(RunFolder.open(dir), plan);
      throw error;
    }
  }

  keep(life: JudgedLife): void {
    this.#kept.push(life);
  }

  putAway({ folder, plan, leftovers }: JudgedLife): void {
    warn(this.context, leftovers);
    this.#move(folder, plan);
  }

  /** Writes the pages of a life, and prints its summary. */
  async show(life: JudgedLife, results = life.results): Promise<void> {
    this.#shown.add(life);
    await present({ ...life, results }, this.options, this.context);
  }

  /** Gives the run these results, which are those of `lead` with what the other lives have added. */
  async finish(lead: JudgedLife, results: StoredResults): Promise<void> {
    const { options, context } = this;
    const isRevised = results !== lead.results;
    if (isRevised) lead.folder.reviseResults(results);
    if (options.isLatest !== false) lead.folder.markLatest(this.#root);
    for (const life of this.#kept) {
      const own = life === lead ? results : life.results;
      const row = this.#rowOf(life, own);
      this.#index(life === lead ? row : withoutEntry(row));
      const isNews = !this.#shown.has(life) && (life === lead || own.verdict === 'invalid');
      if (isNews) await this.show(life, own);
      else if (life === lead ? isRevised : !this.#shown.has(life))
        await reportRun(life.folder, { ...life, results: own }, context);
    }
    const hasList = isRevised && results.verdict === 'invalid';
    if (hasList && (results.besidesKnown ?? 'invalid') !== options.quietIf)
      context.err(livesText(results, (folder) => this.#stepsIn(folder), summaryOptions(context)));
  }

  #rowOf({ folder, plan, run }: JudgedLife, results: StoredResults): RunRow {
    const row = runRow(relative(resolve(this.#root), folder.dir), plan, run, results);
    const known = this.#kept[0]?.plan.known ?? [];
    // What a life only went on past is not known to the user.
    const findings = row.findings?.filter(({ knownAs }) => knownAs?.some((name) => known.includes(name)) ?? true);
    return { ...row, ...defined({ findings }) };
  }

  #stepsIn(name: string): readonly NextStep[] {
    const steps = this.#kept.filter(({ folder }) => basename(folder.dir) === name).flatMap(nextSteps);
    return steps.filter(([label]) => label === 'report' || label === 'repeat');
  }

  #move(folder: RunFolder, { life }: StoredPlan): void {
    const [first] = this.#kept;
    if (first !== undefined) folder.moveInto(first.folder, `${LIVES_FOLDER}/${life?.number}`);
  }

  #index(row: RunRow): void {
    if (this.options.isIndexed !== false) addToIndex(this.#root, row);
    this.options.onRow?.(row);
  }
}
