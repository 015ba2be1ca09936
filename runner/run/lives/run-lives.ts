import { basename, relative, resolve } from 'node:path';
import { hintOf, messageOf } from '../../../src/errors.js';
import { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { livesText } from '../../report/console/lives.js';
import { notice, type CliContext } from '../../shared/context.js';
import { defined } from '../../shared/defined.js';
import { diskError } from '../../shared/full-disk.js';
import { wholeMemory } from '../../shared/room.js';
import { budgetLeftMs, withSpentBudget } from '../../store/budget.js';
import { LIVES_FOLDER } from '../../store/lives.js';
import { FILES } from '../../store/run-folder.js';
import { addToIndex } from '../../store/run-index.js';
import { runRow, withoutEntry, type RunRow } from '../../store/run-row.js';
import type { StoredPlan, StoredResults } from '../../store/schema.js';
import { isOpenEnded } from '../../store/timing.js';
import { youngLivesOf } from '../../store/young-lives.js';
import { operationsFitting } from '../plan/capacity.js';
import { LEAST_TIME_MS } from '../plan/families.js';
import { nextSteps, reportRun, summaryOptions } from '../report.js';
import { playLife, present, runAndStore, warn, type HeldRun, type JudgedLife, type StoreOptions } from '../run.js';
import type { Target } from '../target.js';
import { courseOf, type Course } from './course.js';
import { detourText, nextDetour, withDetour } from './detours.js';
import { Findings, type Distinct } from './findings.js';
import { isCutShort, restOf, youngPlan } from './next-plan.js';
import { sightingOf } from './sighting.js';
import { resultsOfRun, type Tally } from './verdict.js';

const MAX_LIVES = 12;
const MAX_FINDINGS = 5;
const MAX_YOUNG = 3;
/** A life needs this much of --budget for its load. */
const LEAST_LOAD_MS = 15_000;

/** Like `runAndStore`, but goes on with a fresh cluster after a finding, and ends with young ones if there is none. */
export function runLives(
  target: Target,
  plan: StoredPlan,
  options: StoreOptions,
  context: CliContext,
): Promise<HeldRun> {
  const { lives: most = MAX_LIVES } = options;
  if (most === 1 || !mayLiveAgain(target, plan)) return runAndStore(target, plan, options, context);
  const hasYoung = isOpenEnded(plan) && plan.sequences !== undefined && (plan.part ?? plan.budget) === undefined;
  const life = { number: 1, ...(hasYoung && { young: Math.min(MAX_YOUNG, most - 1) }) };
  return new Series(target, options, context, most).run({
    ...plan,
    ...(affordsCheck(plan) && { checksDuringLoad: true }),
    life,
  });
}

/** A simulated search has a cluster for each seed, and each test of an application ends by itself. */
function mayLiveAgain({ provider, test }: Target, plan: StoredPlan): boolean {
  const { ownership, failFast, keepRunning, families, nemeses } = plan;
  if (failFast === true || keepRunning === true || provider.virtual !== undefined || test.hasFixedFaults) return false;
  const isDisposable = ownership.processes === 'ours' && ownership.data === 'disposable';
  return isDisposable && (families !== undefined || nemeses.length === 0);
}

/** Whether a finding should end a life under --time. The check during the load keeps the events as objects. */
function affordsCheck({ timeMs, rate, parallel = 1 }: StoredPlan): boolean {
  const operations = (rate * timeMs) / 1000;
  const fits = rate > 0 && operations <= operationsFitting(wholeMemory(), { keepsObjects: true, parallel });
  return fits && timeMs >= LEAST_TIME_MS.usual;
}

/** A life that has ended, with what it has played. */
interface Ended {
  readonly life: JudgedLife;
  readonly course: Course;
  readonly finding: Distinct<JudgedLife> | undefined;
}

/** The lives of one run. */
class Series {
  readonly #findings = new Findings<JudgedLife>();
  readonly #tally: Tally = { count: 0, young: 0, operations: 0, faults: 0, sequences: [], troubles: [] };
  /** The first life, and those that showed a finding first. Their folders stay where they are. */
  readonly #kept = new Set<JudgedLife>();

  constructor(
    private readonly target: Target,
    private readonly options: StoreOptions,
    private readonly context: CliContext,
    private readonly most: number,
  ) {}

  async run(whole: StoredPlan): Promise<HeldRun> {
    const first = await this.#play(whole);
    let last = first;
    let plan = whole;
    for (let next = this.#planAfter(plan, last); next !== undefined; next = this.#planAfter(plan, last)) {
      await this.#announce(last);
      const ended = await this.#playFurther(next);
      if (ended === undefined) break;
      [plan, last] = [next, ended];
    }
    if (this.#findings.news.length === 0 && this.#tally.stopped === undefined) await this.#playYoung(plan, last);
    return await this.#conclude(first.life, last.life.results);
  }

  /** Undefined if the run is over. */
  #planAfter(plan: StoredPlan, { life, course, finding }: Ended): StoredPlan | undefined {
    if (finding === undefined || life.results.interrupted || !isCutShort(plan, course)) return undefined;
    const detour = nextDetour(finding.sightings, finding.detours);
    const isBlocked = detour === undefined && finding.sightings.length > 1;
    const reason = isBlocked ? `no life got past the finding "${finding.sightings[0].name}"` : this.#limit(plan);
    if (reason !== undefined) return void (this.#tally.stopped = reason);
    const rest = restOf(plan, course, this.#findings.news.length > 0);
    if (detour === undefined) return rest;
    finding.detours.push(detour);
    return withDetour(rest, detour);
  }

  #limit(plan: StoredPlan): string | undefined {
    if (this.#findings.news.length >= MAX_FINDINGS) return `it had ${MAX_FINDINGS} findings`;
    if (this.#tally.count >= this.most) return `it had ${this.most} lives (see --lives)`;
    const leftMs = budgetLeftMs(withSpentBudget(plan, this.context.uptimeMs?.() ?? 0));
    return leftMs < LEAST_LOAD_MS ? 'its --budget was used up' : undefined;
  }

  /** Shows a new finding before the next life begins. */
  async #announce({ life, finding }: Ended): Promise<void> {
    const isNew = finding?.example === life;
    if (isNew) await present(life, this.options, this.context);
    const detour = finding?.detours.at(-1);
    const again = isNew ? '' : `Life ${this.#tally.count} showed "${finding?.sightings[0].name}" again. `;
    const past = detour === undefined ? '' : ` It ${detourText(detour, 'does')}.`;
    const goal = `Life ${this.#tally.count + 1} starts on empty data, to look for other bugs.${past}`;
    const hint = this.#tally.count === 1 ? ' To stop at the first finding, use --fail-fast.' : '';
    notice(this.context, `\n${again}${goal}${hint}`);
  }

  async #playYoung(plan: StoredPlan, { life, course }: Ended): Promise<void> {
    if ((life.results.besidesKnown ?? life.results.verdict) !== 'valid' || life.results.interrupted) return;
    const rest = restOf(plan, course, true);
    const count = Math.min(youngLivesOf(plan, course.startMs).count, this.most - this.#tally.count);
    for (let turn = 0; turn < count && this.#findings.news.length === 0; turn++) {
      const young = youngPlan(plan, rest, turn);
      if (young === undefined) return;
      const first = young.rounds?.[0]?.sequence;
      notice(
        this.context,
        `Life ${this.#tally.count + 1} starts on empty data, and meets the sequence ${first} at once.`,
      );
      if ((await this.#playFurther(young)) === undefined) return;
      this.#tally.young++;
    }
  }

  /** What the earlier lives have shown stands, whatever keeps this one from its verdict. */
  async #playFurther(plan: StoredPlan): Promise<Ended | undefined> {
    if (this.context.signal.aborted) return void (this.#tally.stopped = 'it was interrupted');
    try {
      return await this.#play(plan);
    } catch (thrown) {
      const error = diskError(thrown) ?? thrown;
      const life = `life ${plan.life?.number}`;
      this.#tally.stopped = this.context.signal.aborted ? 'it was interrupted' : `${life} ended with an error`;
      if (!this.context.signal.aborted)
        this.#tally.troubles.push(
          [`${life} ended with an error: ${messageOf(error)}`, hintOf(error) ?? []].flat().join('\n'),
        );
      return undefined;
    }
  }

  async #play(plan: StoredPlan): Promise<Ended> {
    const { target, context } = this;
    const [first] = this.#kept;
    const number = ++this.#tally.count;
    // Only the row of a first life that crashes is final at once.
    const onRow = (row: RunRow): void => void (first === undefined && row.crashed === true && this.#index(row));
    const later = first && { silent: true, isLatest: false, firstCopy: undefined };
    const life = await playLife(target, plan, { ...this.options, isIndexed: false, onRow, ...later }, context);
    const { results } = life;
    const history = new AnalyzedHistory(life.history, plan.nemesisTraits);
    const course = courseOf(life.plan, history.notes);
    const { operations } = target.test.workload(plan.workload);
    const sighting = sightingOf({ plan, results, history, course, operations });
    const finding = sighting && this.#findings.add(sighting, life, number);
    this.#count(results, course);
    if (first === undefined || finding?.example === life) this.#kept.add(life);
    else {
      warn(context, life.leftovers);
      life.folder.moveInto(first.folder, `${LIVES_FOLDER}/${number}`);
    }
    return { life, course, finding };
  }

  #count({ operations, faults, interrupted }: StoredResults, course: Course): void {
    const tally = this.#tally;
    for (const { ok, fail, info } of operations) tally.operations += ok + fail + info;
    tally.faults += faults.filter(({ effect }) => effect?.observed === true).length;
    for (const { start, end } of course.rounds)
      if (end !== undefined && (end.missed ?? end.cutShort) === undefined) tally.sequences.push(start.sequence);
    if (interrupted) tally.stopped = 'it was interrupted';
  }

  /** The first new finding gives the verdict. `last` are the results of the latest life that was not young. */
  async #conclude(first: JudgedLife, last: StoredResults): Promise<HeldRun> {
    const { options, context } = this;
    const { all, news } = this.#findings;
    const lead = (news[0] ?? all[0])?.example ?? first;
    const isAlone = this.#tally.count === 1;
    const results = isAlone ? lead.results : resultsOfRun(lead.results, last, all, this.#tally);
    const unshown = [...this.#kept].filter((life) => !life.folder.has(FILES.report));
    if (!isAlone) lead.folder.reviseResults(results);
    const { known = [] } = first.plan;
    const root = options.root ?? 'results';
    if (options.isLatest !== false) lead.folder.markLatest(root);
    for (const life of this.#kept) {
      const own = life === lead ? results : life.results;
      const row = runRow(relative(resolve(root), life.folder.dir), life.plan, life.run, own);
      // What a life only went on past is not known to the user.
      const findings = row.findings?.filter(({ knownAs }) => knownAs?.some((name) => known.includes(name)) ?? true);
      this.#index(life === lead ? row : withoutEntry({ ...row, ...defined({ findings }) }));
      const isToShow = unshown.includes(life) && (life === lead || life.results.verdict === 'invalid');
      if (isToShow) await present({ ...life, results: own }, options, context);
      else if (!life.folder.has(FILES.report)) await reportRun(life.folder, { ...life, results: own }, context);
    }
    const { folder, plan } = lead;
    const stepsOf = (name: string) =>
      [...this.#kept]
        .filter((life) => basename(life.folder.dir) === name)
        .flatMap(nextSteps)
        .filter(([label]) => label === 'report' || label === 'repeat');
    if (!isAlone && all.length > 0 && (results.besidesKnown ?? 'invalid') !== options.quietIf)
      context.err(livesText(results, stepsOf, summaryOptions(context)));
    return { folder, plan, results };
  }

  #index(row: RunRow): void {
    const { root = 'results', isIndexed, onRow } = this.options;
    if (isIndexed !== false) addToIndex(root, row);
    onRow?.(row);
  }
}
