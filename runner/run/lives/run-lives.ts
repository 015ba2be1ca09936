import { hintOf, messageOf } from '../../../src/errors.js';
import { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { notice, type CliContext } from '../../shared/context.js';
import { counts } from '../../shared/counted-faults.js';
import { diskError } from '../../shared/full-disk.js';
import { wholeMemory } from '../../shared/room.js';
import { budgetLeftMs, withSpentBudget } from '../../store/budget.js';
import type { StoredPlan, StoredResults } from '../../store/schema.js';
import { isOpenEnded } from '../../store/timing.js';
import { youngLivesOf } from '../../store/young-lives.js';
import { operationsFitting } from '../plan/capacity.js';
import { LEAST_TIME_MS } from '../plan/families.js';
import { runAndStore, type HeldRun, type JudgedLife, type StoreOptions } from '../run.js';
import type { Target } from '../target.js';
import { courseOf, until, type Course } from './course.js';
import { detourText, nextDetour, withDetour } from './detours.js';
import { Findings, type Distinct } from './findings.js';
import { isCutShort, restOf, youngPlan } from './next-plan.js';
import { sightingOf } from './sighting.js';
import { StoredLives } from './stored-lives.js';
import { resultsOfRun, type Tally } from './verdict.js';

const MAX_LIVES = 12;
const MAX_FINDINGS = 5;
const MAX_YOUNG = 3;
/** Rounds are played again after a finding that showed late, but only for this multiple of the usual load. */
const MAX_STRETCH = 4;
/** A life needs this much of --budget for its load. */
const LEAST_LOAD_MS = 15_000;
const INTERRUPTED = 'it was interrupted';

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
  const series = new Series(target, new StoredLives(options, context), context, most);
  return series.run({ ...plan, ...(affordsCheck(plan) && { checksDuringLoad: true }), life });
}

/** Each test of an application ends by itself, and a simulation that draws its own faults is part of a search. */
function mayLiveAgain({ provider, test }: Target, plan: StoredPlan): boolean {
  const { ownership, failFast, keepRunning, families } = plan;
  if (failFast === true || keepRunning === true || test.hasFixedFaults) return false;
  const isDisposable = ownership.processes === 'ours' && ownership.data === 'disposable';
  return isDisposable && (families !== undefined || provider.virtual === undefined);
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

  constructor(
    private readonly target: Target,
    private readonly stored: StoredLives,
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
    const { all, news } = this.#findings;
    const lead = (news[0] ?? all[0])?.example ?? first.life;
    const isAlone = this.#tally.count === 1;
    const results = isAlone ? lead.results : resultsOfRun(lead.results, last.life.results, all, this.#tally);
    await this.stored.finish(lead, results);
    return { folder: lead.folder, plan: lead.plan, results };
  }

  /** Undefined if the run is over. */
  #planAfter(plan: StoredPlan, { life, course, finding }: Ended): StoredPlan | undefined {
    if (finding === undefined || life.results.interrupted || !isCutShort(plan, course)) return undefined;
    const detour = nextDetour(finding.sightings, finding.detours);
    // A life that has played some rounds leaves the next one less to do.
    const isBlocked = detour === undefined && finding.sightings.length > 1 && course.rounds.length <= 1;
    const reason = isBlocked
      ? `no life got past the finding "${finding.sightings[0].name}"`
      : this.#limit(plan, course);
    if (reason !== undefined) return void (this.#tally.stopped = reason);
    const rest = restOf(plan, course, this.#findings.news.length > 0);
    if (detour === undefined) return rest;
    const next = withDetour(rest, detour);
    if (next.nemeses.length === 0 && plan.nemeses.length > 0)
      return void (this.#tally.stopped = `its only fault kept showing "${finding.sightings[0].name}"`);
    finding.detours.push(detour);
    return next;
  }

  #limit(plan: StoredPlan, { loadMs }: Course): string | undefined {
    if (this.#findings.news.length >= MAX_FINDINGS) return `it had ${MAX_FINDINGS} findings`;
    if (this.#tally.count >= this.most) return `it had ${this.most} lives (see --lives)`;
    if ((plan.life?.spentMs ?? 0) + loadMs > MAX_STRETCH * plan.timeMs && isOpenEnded(plan))
      return 'it had run for long enough';
    const leftMs = budgetLeftMs(withSpentBudget(plan, this.context.uptimeMs?.() ?? 0));
    return leftMs < LEAST_LOAD_MS ? 'its --budget was used up' : undefined;
  }

  /** Shows a new finding before the next life begins. */
  async #announce({ life, finding }: Ended): Promise<void> {
    const isNew = finding?.example === life;
    if (isNew) await this.stored.show(life);
    const detour = finding?.detours.at(-1);
    const again = isNew || finding === undefined ? '' : `Life ${this.#tally.count} showed ${repeatText(finding)}. `;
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
      notice(this.context, `Life ${this.#tally.count + 1} starts on empty data, and meets its hardest fault at once.`);
      const ended = await this.#playFurther(young);
      if (ended === undefined) return;
      this.#countYoung(ended.life.results);
    }
  }

  /** A young life is too short to earn a verdict of its own, but any other gap in it must show. */
  #countYoung({ verdict, kind, headline, faults, interrupted }: StoredResults): void {
    if (interrupted) return;
    if (verdict === 'unknown' && kind !== 'coverage')
      this.#tally.troubles.push(`life ${this.#tally.count} has no verdict: ${headline}`);
    else if (faults.some(counts)) this.#tally.young++;
  }

  /** What the earlier lives have shown stands, whatever keeps this one from its verdict. */
  async #playFurther(plan: StoredPlan): Promise<Ended | undefined> {
    if (this.context.signal.aborted) return void (this.#tally.stopped = INTERRUPTED);
    try {
      return await this.#play(plan);
    } catch (thrown) {
      this.#noteError(diskError(thrown) ?? thrown);
      return undefined;
    }
  }

  #noteError(error: unknown): void {
    const tally = this.#tally;
    if (this.context.signal.aborted) return void (tally.stopped = INTERRUPTED);
    tally.stopped = `life ${tally.count} ended with an error`;
    tally.troubles.push([`${tally.stopped}: ${messageOf(error)}`, hintOf(error) ?? []].flat().join('\n'));
  }

  async #play(plan: StoredPlan): Promise<Ended> {
    const { target } = this;
    const number = ++this.#tally.count;
    const life = await this.stored.play(target, plan);
    const { results } = life;
    const history = new AnalyzedHistory(life.history, plan.nemesisTraits);
    const whole = courseOf(life.plan, history.notes);
    const { operations } = target.test.workload(plan.workload);
    const sighting = sightingOf({ plan, results, history, course: whole, operations });
    const isDamaged = results.kind === 'liveness' || (sighting?.nature === 'divergence' && !sighting.isKnown);
    const course = until(whole, (isDamaged ? sighting?.fault?.timeNs : undefined) ?? Infinity);
    const finding = sighting && this.#findings.add(sighting, life, number);
    this.#count(results, course);
    if (number === 1 || finding?.example === life) this.stored.keep(life);
    else this.stored.putAway(life);
    return { life, course, finding };
  }

  #count({ operations, faults, interrupted }: StoredResults, course: Course): void {
    const tally = this.#tally;
    for (const { ok, fail, info } of operations) tally.operations += ok + fail + info;
    tally.faults += faults.filter(({ effect }) => effect?.observed === true).length;
    for (const { start, end } of course.rounds)
      if (end !== undefined && (end.missed ?? end.cutShort) === undefined) tally.sequences.push(start.sequence);
    if (interrupted) tally.stopped = INTERRUPTED;
  }
}

/** What the latest life of a finding has shown. */
function repeatText({ sightings }: Distinct<JudgedLife>): string {
  const first = sightings[0].name;
  const latest = sightings.at(-1)?.name;
  return latest === first ? `"${first}" again` : `"${latest}", which may have the same cause as "${first}"`;
}
