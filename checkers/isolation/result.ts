/** Puts a decision into words and data for the console, the reports and `--json`. */
import {
  andList,
  capitalized,
  plural,
  showCount,
  showTime,
  type Anomaly,
  type AnomalyEdge,
  type CheckResult,
  type Figure,
  type Transactions,
  type UnknownReason,
} from '../../src/internal.js';
import { explainedInTime } from '../shared/budget.js';
import { eventsOf } from '../shared/words.js';
import type { Coverage, Decision, Dependency, Violation, ViolationGroup } from './decision.js';
import { reasonOf, withCases } from './explain-edge.js';
import { Scene } from './explain-scene.js';
import { storyOf, type Story } from './explain-story.js';
import { strongestKept, type IsolationLevel } from './levels.js';
import { levelName, ruleOf, titleOf } from './words.js';

const MAX_BRIEF = 120;
/** The room for names and values in a brief, tried in turn until it fits. */
const ROOMS = [30, 16, 10, 7];

const SQL_NAME =
  'In PostgreSQL, MySQL and MariaDB, REPEATABLE READ stands for snapshot isolation, which this history keeps. ' +
  'To judge that, use `--promise snapshot-isolation`.';

/** A violation in words. Of the examples of a kind, those with the least `effort` come first. */
export interface Telling
  extends Required<Pick<Anomaly, 'brief' | 'message' | 'cast' | 'edges'>>, Pick<Anomaly, 'script'> {
  readonly effort: number;
}

/**
 * The verdict on the promised level, with its findings and the strongest levels that hold. `firstFault` is the event at
 * which the first fault of a run began.
 */
export function isolationResult(
  transactions: Transactions,
  decision: Decision,
  promise: IsolationLevel,
  firstFault?: number,
  tell = (scene: Scene): Telling => tellingOf(scene, promise),
): CheckResult {
  const { levels, coverage } = decision;
  const valid = levels[promise];
  const strongest = strongestKept(levels, promise);
  const findings = findingsOf(transactions, decision, promise, firstFault, tell);
  return {
    valid,
    summary: summaryOf(decision, promise, strongest),
    anomalies: findings.anomalies,
    ...(valid === 'unknown' && { reason: whyUnknown(decision, levelName(promise)) }),
    extent: { unit: 'transaction', remarks: remarksOf(decision, promise, strongest) },
    figures: figuresOf(coverage),
    details: { level: promise, levels, strongest, cycles: findings.cycles, coverage },
  };
}

/** The violations as anomalies for people, and their cycles as data for programs. */
function findingsOf(
  transactions: Transactions,
  { levels, groups }: Decision,
  promise: IsolationLevel,
  firstFault: number | undefined,
  tell: (scene: Scene) => Telling,
): { readonly anomalies: readonly Anomaly[]; readonly cycles: readonly unknown[] } {
  const isMisnamed = promise === 'repeatable-read' && levels['snapshot-isolation'] === true;
  const advice = isMisnamed && { advice: SQL_NAME };
  let cycles: readonly unknown[] = [];
  const explain = (): readonly Anomaly[] => {
    const findings = groups.flatMap((group) => {
      const tally = tallyOf(transactions, group, firstFault);
      const scenes = group.examples.map((violation) => new Scene(transactions, violation));
      const examples = scenes.map((scene) => ({ scene, telling: tell(scene), tally }));
      return examples.sort((a, b) => a.telling.effort - b.telling.effort);
    });
    cycles = findings.flatMap(({ scene }) => (scene.cycle.length === 0 ? [] : [cycleData(scene)]));
    return findings.map(({ scene, telling, tally }, i) => ({
      ...anomalyOf(scene, telling, promise),
      tally,
      rank: i + 1,
      ...advice,
    }));
  };
  const isBroken = levels[promise] === false;
  const anomalies = isBroken ? explainedInTime(`The history breaks ${levelName(promise)}.`, explain) : explain();
  return { anomalies, cycles };
}

function summaryOf(
  { levels, coverage }: Decision,
  promise: IsolationLevel,
  strongest: readonly IsolationLevel[],
): string {
  const valid = levels[promise];
  const name = levelName(promise);
  if (valid === true) return `No violation of ${name} in ${plural(coverage.committed, 'committed transaction')}.`;
  if (valid === 'unknown') return `It is undecided whether the history keeps ${name}.`;
  if (strongest.length === 0) return `The history breaks ${name}.`;
  return `The history breaks ${name}, but ${keeps(strongest)}.`;
}

function remarksOf(
  { levels, coverage: { missingAppends }, unfinished = 0 }: Decision,
  promise: IsolationLevel,
  strongest: readonly IsolationLevel[],
): readonly string[] {
  const valid = levels[promise];
  const name = levelName(promise);
  const remarks: string[] = [];
  if (valid === false) remarks.push(`breaks ${name}`);
  else if (valid === 'unknown') remarks.push(`undecided: ${name}`);
  else if (!strongest.includes(promise)) remarks.push(`promised: ${name}`);
  if (strongest.length > 0) remarks.push(keeps(strongest));
  else if (levels['read-uncommitted'] === false) remarks.push('keeps no isolation level');
  if (unfinished > 0) remarks.push(`${plural(unfinished, 'other level')} left undecided`);
  if (missingAppends > 0) remarks.push(`note: later reads lack ${plural(missingAppends, 'acknowledged append')}`);
  return remarks;
}

function keeps(levels: readonly IsolationLevel[]): string {
  return `keeps ${andList(levels.map(levelName))}`;
}

function anomalyOf(scene: Scene, { brief, message, cast, edges, script }: Telling, promise: IsolationLevel): Anomaly {
  const { transactions, violation, cycle, rows } = scene;
  const { kind, code, steps } = violation;
  const misses = cycle.filter(({ why }) => why === 'rw');
  // Where several transactions missed a write, none is more at fault than the others.
  const onlyMiss = misses.length === 1 ? misses[0]?.fromStep : undefined;
  // Of two reads that contradict each other, only the later one shows that something went wrong.
  const wrongStep = kind === 'incompatible-order' ? steps.at(-1) : steps[0];
  const read = wrongStep ?? onlyMiss;
  const [group, ...others] = new Set(
    rows.flatMap((row) => scene.stepsOf(row)).map((step) => transactions.keyName(transactions.key[step] ?? 0).group),
  );
  return {
    kind,
    title: titleOf(kind),
    ...(code !== undefined && { code }),
    brief,
    message,
    rule: ruleOf(violation, promise),
    ops: eventsOf(rows.map((row) => transactions.operation(row))),
    ...(group !== undefined && others.length === 0 && { key: group }),
    ...(read !== undefined && { culprit: scene.event(scene.row(read)) }),
    cast,
    ...(cycle.length > 0 && { edges }),
    ...(script && { script }),
  };
}

function tellingOf(scene: Scene, promise: IsolationLevel): Telling {
  const { transactions, violation, rows, cycle } = scene;
  function* stories(): Iterable<Story> {
    for (const room of ROOMS) yield storyOf(new Scene(transactions, violation, room));
  }
  return {
    brief: briefOf(violation, promise, stories()),
    message: withCases(scene, storyOf(scene).message),
    cast: rows.map((row) => scene.actor(row)),
    edges: cycle.map((dependency) => edgeOf(scene, dependency)),
    // A lost update is easiest to grasp if both transactions read the same state.
    effort: Number(scene.rivalRead() === undefined),
  };
}

/** The name of a violation, followed by the first brief of these stories that fits. */
export function briefOf({ kind }: Violation, promise: IsolationLevel, stories: Iterable<Story>): string {
  const title = capitalized(titleOf(kind));
  for (const { brief, terse = brief } of stories) {
    const fitting = [brief, terse].map((text) => `${title}: ${text}`).find(({ length }) => length <= MAX_BRIEF);
    if (fitting !== undefined) return fitting;
  }
  return `${title}: what the transactions saw breaks ${levelName(promise)}.`;
}

function edgeOf(scene: Scene, dependency: Dependency): AnomalyEdge {
  const { from, to, why, fromStep, toStep } = dependency;
  return {
    from: scene.event(from),
    to: scene.event(to),
    label: why,
    reason: reasonOf(scene, dependency),
    ...(fromStep !== undefined && { fromStep: scene.stepsOf(from).indexOf(fromStep) }),
    ...(toStep !== undefined && { toStep: scene.stepsOf(to).indexOf(toStep) }),
  };
}

/** A cycle for programs. `value` is what `from` wrote or last saw, and `mop` has the places of the two steps. */
function cycleData(scene: Scene): readonly object[] {
  const { transactions } = scene;
  const last = (step: number): unknown =>
    scene
      .versions(step)
      .slice(-1)
      .map((version) => transactions.versionValue(version))[0] ?? null;
  return scene.cycle.map(({ from, to, why, fromStep, toStep }) => {
    const ends = { from: scene.event(from), to: scene.event(to), why };
    if (fromStep === undefined || toStep === undefined) return ends;
    const { group, name } = transactions.keyName(transactions.key[fromStep] as number);
    const values = { value: last(fromStep), ...(why !== 'wr' && { next: last(toStep) }) };
    const mop = [scene.place(fromStep), scene.place(toStep)];
    return { ...ends, ...(group !== undefined && { group }), key: name, ...values, mop };
  });
}

/** "1,204 on 310 keys, first at 3.2 s, before any fault". */
function tallyOf(transactions: Transactions, group: ViolationGroup, firstFault = NaN): string {
  const { count, keys, isComplete, firstRow } = group;
  const { invoke, completion: { index, time } = invoke } = transactions.operation(firstRow);
  // The operations of a file have their indices as times.
  const when = time === index ? `event #${index}` : showTime(time, 1);
  const howMany = count === 1 ? 'once,' : `${showCount(count)} on ${plural(keys, 'key')}, first`;
  const tally = `${isComplete ? '' : 'at least '}${howMany} at ${when}`;
  if (index < firstFault) return `${tally}, before any fault`;
  const isOnlyUnderFaults = isComplete && invoke.index > firstFault;
  return isOnlyUnderFaults ? `${tally}; none before the first fault` : tally;
}

function figuresOf({ committed, failed, unknown, readsOfOthers, openPairs }: Coverage): readonly Figure[] {
  const rare = { failed, 'outcome unknown': unknown, 'pairs of writes in unknown order': openPairs };
  return [
    { label: 'committed', value: committed },
    ...Object.entries(rare).flatMap(([label, value]) => (value > 0 ? { label, value } : [])),
    { label: "reads of others' writes", value: readsOfOthers },
  ];
}

function whyUnknown({ limit, coverage }: Decision, level: string): UnknownReason {
  if (limit === undefined) {
    return {
      kind: 'too-little-evidence',
      brief: `The reads of a list fit no single order, so ${level} can be neither confirmed nor refuted.`,
      message:
        `Only reads show the order of appends, and ${level} lets them show appends that are later undone. ` +
        'The history breaks read committed.',
      advice: 'To see the reads that disagree, use `--promise read-committed`.',
    };
  }
  const setting = limit === 'heap' ? '--max-old-space-size in NODE_OPTIONS' : `--${limit}-limit`;
  return {
    kind: `${limit}-limit`,
    brief: `The check of ${level} ran out of ${limit === 'time' ? 'time' : 'memory'}.`,
    message:
      coverage.openPairs === 0
        ? 'The dependencies between the transactions had not all been examined.'
        : `No read shows the order of ${plural(coverage.openPairs, 'pair')} of writes. The search neither found an ` +
          'order that keeps the level, nor ruled out all of them.',
    advice:
      `Run faultline check with a higher ${setting}, or record a history that shows the order: read each register ` +
      'before writing it, and each list at the end.',
  };
}
