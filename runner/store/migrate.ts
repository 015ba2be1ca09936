/**
 * Turns what any version of faultline has stored into what today's would have stored, in memory. No other code knows of
 * older versions. A migration adds only what follows from the file. It invents no observation, so a field that holds
 * evidence stays optional, and a rule whose evidence is missing does not apply.
 */
import { z } from 'zod';
import { BORROWED_NODES, OWN_NODES, REMOTE_NODES, type Ownership } from '../../src/control/ownership.js';
import { traitsOf, USUAL_TRAITS } from '../../src/history/harm.js';
import { isRecord } from '../../src/history/is-record.js';
import { checkResultSchema } from '../../src/plugin/check-result.js';
import { defined } from '../shared/defined.js';
import { PRIORITY, type StoredFamily } from './families.js';
import { roundsSchema } from './migrate-rounds.js';
import { forHiddenShard, type Round } from './rounds.js';
import { planSchema, resultsSchema, type StoredChecker, type StoredPlan, type StoredResults } from './schema.js';
import { scriptRound, timedStep } from './script.js';

/** The faults of a script were once a list of their own. */
const scriptSchema = planSchema.shape.script
  .unwrap()
  .extend({
    faults: z
      .array(z.object({ nemesis: z.string(), atMs: z.number(), untilMs: z.number(), value: z.unknown() }))
      .exactOptional(),
  })
  .transform(({ faults, ...script }) => {
    const steps = faults?.map(({ nemesis, value, atMs, untilMs }) => timedStep(nemesis, value, atMs, untilMs));
    return steps === undefined ? script : { ...script, round: scriptRound(steps) };
  });

/** plan.json of any version. */
export const planFileSchema = planSchema.extend({
  ownership: planSchema.shape.ownership.exactOptional(),
  nemesisTraits: planSchema.shape.nemesisTraits.exactOptional(),
  rounds: roundsSchema.exactOptional(),
  script: scriptSchema.exactOptional(),
  /** Before 0.34, `rounds` was always a plain list, and these were played in each shard. */
  shardRounds: roundsSchema.exactOptional(),
  /** This stood for both `checksDuringLoad` and `mayRunLonger`. */
  stopsEarly: z.literal(true).exactOptional(),
});
type PlanFile = z.infer<typeof planFileSchema>;

/** results.json of any version. */
export const resultsFileSchema = z.preprocess(
  (json) => {
    if (isRecord(json) && Array.isArray(json['checkers'])) json['checkers'].forEach(dropMisshapenFields);
    return json;
  },
  resultsSchema.extend({
    livenessBoundMs: resultsSchema.shape.livenessBoundMs.exactOptional(),
    /** --fail-fast once had a check of its own, and stored the event at which that ended the load. */
    endedEarly: z.object({ event: z.int(), message: z.string() }).exactOptional(),
  }),
);
type ResultsFile = z.infer<typeof resultsFileSchema>;

/** What the migration reads in a row of the index. */
interface Row {
  readonly dir: string;
  readonly verdict: string;
  readonly interrupted?: boolean;
  readonly loadMs?: number;
  readonly plannedMs?: number;
}

/** The time that the shards got, but at most a quarter of --time. */
const SHARDS_MS = { reported: 120_000, hidden: 30_000 };
const HIDDEN_SHARE = 0.3;

/** The fields of a checker's result on which no verdict depends. */
const DISPENSABLE = new RegExp(
  '^(anomalies\\.\\d+\\.(brief|key|culprit|edges|title|code|cast|story|rule|advice|quote|tally|rank|knownAs' +
    '|ops\\.\\d+)|summary|reason|extent|figures|details)\\b',
);

/** Today's form of a plan. One of today is returned as it is. */
export function currentPlan({ shardRounds, stopsEarly, ...plan }: PlanFile): StoredPlan {
  return {
    ...plan,
    ownership: plan.ownership ?? ownershipByName(plan),
    nemesisTraits: plan.nemesisTraits ?? traitsByName(plan),
    ...(stopsEarly && { checksDuringLoad: true, mayRunLonger: true }),
    ...(shardRounds && withShardFamilies(plan, shardRounds)),
  };
}

/**
 * Today's form of a run's results. Those without `livenessBoundMs` kept it and the extent of a violation in their
 * checkers' `details`. `plan` is called only if no checker has the bound.
 */
export function currentResults(file: ResultsFile, plan: () => StoredPlan): StoredResults {
  const results = withShortenedLoad(file);
  const { checkers, livenessBoundMs } = results;
  if (livenessBoundMs !== undefined) return { ...results, livenessBoundMs };
  const boundMs = checkers.find(({ name }) => name === 'liveness')?.details?.['boundMs'];
  return {
    ...results,
    livenessBoundMs: typeof boundMs === 'number' ? boundMs : plan().livenessBoundMs,
    checkers: withExtents(checkers),
  };
}

/**
 * Today's form of a row of the index. Rows had no length of the load at first, and then only the measured one. `reread`
 * may return the row that a run's files give today.
 */
export function currentRow<T extends Row>(row: T, reread: (dir: string) => T | undefined): T {
  if (row.plannedMs !== undefined || row.verdict === 'unfinished' || row.interrupted === true) return row;
  const lengths = row.loadMs === undefined ? reread(row.dir) : row;
  if (lengths?.loadMs === undefined) return row;
  const { loadMs, plannedMs = loadMs } = lengths;
  return { ...row, loadMs, plannedMs };
}

/** Before providers declared whose their nodes are, their names decided. */
function ownershipByName({ cluster, deployed }: PlanFile): Ownership {
  if (cluster === 'attach' || cluster === 'kube') return BORROWED_NODES;
  if (cluster !== 'at') return OWN_NODES;
  return deployed?.deployment.start === undefined ? REMOTE_NODES : { ...REMOTE_NODES, processes: 'ours' };
}

/** Nothing is known about the nemesis of a plug-in. */
function traitsByName({ nemeses }: PlanFile): StoredPlan['nemesisTraits'] {
  return traitsOf(nemeses.map((name) => ({ name, needs: [], ...USUAL_TRAITS[name] })));
}

/** Puts the rounds for shards behind the plain list, in one family for reported shards and one for hidden ones. */
function withShardFamilies({ rounds = [], timeMs, leastTimeMs }: PlanFile, shardRounds: readonly Round[]) {
  const mostMs = leastTimeMs === undefined ? timeMs / 4 : Infinity;
  const reported: StoredFamily = {
    name: 'shards',
    priority: PRIORITY.eachPart,
    share: 1,
    where: 'each-group',
    budgetMs: Math.min(mostMs, SHARDS_MS.reported),
  };
  const hidden: StoredFamily = {
    name: 'hidden-shards',
    priority: PRIORITY.usual,
    share: HIDDEN_SHARE,
    where: 'each-node',
    isCapped: true,
    budgetMs: Math.min(mostMs, SHARDS_MS.hidden),
  };
  const owedIn = ({ name }: StoredFamily, own: readonly Round[]): readonly Round[] =>
    own.map((round) => ({ ...round, family: name, owed: 'once' }));
  return {
    families: [reported, hidden],
    rounds: [...rounds, ...owedIn(reported, shardRounds), ...owedIn(hidden, shardRounds.map(forHiddenShard))],
  };
}

/** Only rounds stored the length of such a load. The length of the whole run is the nearest that the others have. */
function withShortenedLoad({ endedEarly, ...results }: ResultsFile): Omit<ResultsFile, 'endedEarly'> {
  if (endedEarly === undefined) return results;
  return { shortenedToMs: results.rounds?.loadMs ?? results.durationMs, ...results };
}

function withExtents(checkers: readonly StoredChecker[]): StoredChecker[] {
  const failed = checkers.filter(({ judges, valid }) => judges === 'safety' && valid === false);
  const affected = new Set(failed.flatMap(({ anomalies }) => anomalies.flatMap(({ key }) => key ?? []))).size;
  const extentOf = ({ details: { keys, lost, acknowledged } = {} }: StoredChecker): StoredChecker['extent'] => {
    if (typeof lost === 'number' && typeof acknowledged === 'number')
      return { unit: 'write', total: acknowledged, affected: lost, state: 'lost' };
    return typeof keys === 'number' ? { unit: 'key', total: keys, affected } : undefined;
  };
  return checkers.map((one) => (failed.includes(one) ? { ...defined({ extent: extentOf(one) }), ...one } : one));
}

/**
 * The results of checkers were once stored unchecked, with fields of their own whose names may now be taken. Removes
 * those from the JSON of a result, in place.
 */
function dropMisshapenFields(json: unknown): void {
  const issues = checkResultSchema.safeParse(json).error?.issues ?? [];
  for (const issue of issues.toReversed()) {
    const path = DISPENSABLE.exec(issue.path.join('.'))?.[0].split('.') ?? [];
    const name = path.pop();
    const owner = path.reduce((value, step) => (value as Record<string, unknown>)[step], json) as object;
    if (name === 'summary') Object.assign(owner, { summary: '' });
    else if (name !== undefined && Array.isArray(owner)) owner.splice(Number(name), 1);
    else if (name !== undefined) Reflect.deleteProperty(owner, name);
  }
}
