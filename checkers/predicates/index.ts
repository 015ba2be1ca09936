import { pairFaults, type Checker, type CheckResult, type OpTable } from '../../src/internal.js';
import { detailsByGroup } from '../isolation/by-group.js';
import { levelFor } from '../isolation/default-level.js';
import { decideIsolation } from '../isolation/decide.js';
import type { Decision } from '../isolation/decision.js';
import { unlessNothingSeen, withRemark } from '../isolation/evidence.js';
import type { Scene } from '../isolation/explain-scene.js';
import { isLocal, type IsolationLevel } from '../isolation/levels.js';
import { LEVEL_SENTENCES } from '../isolation/names.js';
import { briefOf, isolationResult, type Telling } from '../isolation/result.js';
import type { CheckOptions } from '../linearizable/judge.js';
import { withoutLosses } from '../lost/symptoms.js';
import { budgetOf, inTime, within } from '../shared/budget.js';
import { showOperation } from '../shared/words.js';
import { expand, type Expansion } from './expand.js';
import { edgeOf, storyOf } from './explain.js';
import { QueryScene } from './scene.js';
import { scriptOf } from './script.js';

interface Options extends CheckOptions {
  readonly firstFault?: number | undefined;
  readonly sqlBegin?: string | undefined;
}

const NOTHING_READ = {
  valid: 'unknown',
  summary: 'the history proves nothing: no query could have returned a row',
  reason: {
    kind: 'too-little-evidence',
    brief: 'The history proves nothing: no query could have returned a row.',
    message: 'A database that ignores every write would record the same history.',
    advice: 'Record successful queries on the ranges that the other transactions write to.',
  },
} as const;

/** Checks that transactions with queries by a predicate keep a level. */
export function predicates(level: IsolationLevel): Checker {
  return {
    name: 'predicates',
    description:
      `Transactions with range queries satisfy the promised isolation level (${level}). ` + LEVEL_SENTENCES[level],
    judges: 'safety',
    stands: () => true,
    independentKeys: isLocal(level),
    check: async (history, { timeLimitMs, memoryLimitBytes, deadline, sqlBegin }) => {
      const firstFault = pairFaults(history.noteOperations).faults[0]?.start.invoke.index;
      const options = { timeLimitMs, memoryLimitBytes, deadline, firstFault, sqlBegin };
      const result = judged(history.table, level, options);
      return within(budgetOf(options), () => withoutLosses(result, history)) ?? result;
    },
  };
}

/** Checks a history file, by default at the strict level. Throws a usage error if it has another form. */
export async function checkPredicates(
  table: OpTable,
  promise: IsolationLevel | undefined,
  options: CheckOptions,
): Promise<CheckResult> {
  const result = inTime(options, () => judged(table, levelFor(table, promise), options));
  return result.valid === false && promise === undefined ? withRemark(result, 'no --promise was given') : result;
}

function judged(table: OpTable, level: IsolationLevel, options: Options): CheckResult {
  const expansion = expand(table);
  // Each write has a version of its own, so no value repeats.
  const decided = decideIsolation(expansion, level, budgetOf(options)) as Decision;
  const decision = expansion.unclear === undefined ? decided : withoutProofs(decided);
  const tell = (scene: Scene): Telling => tellingOf(new QueryScene(scene, expansion), level, options.sqlBegin);
  const result = isolationResult(expansion, decision, level, options.firstFault, tell);
  const details = { model: 'predicates', operations: table.size, ...detailsByGroup(table, result.anomalies) };
  const detailed = { ...result, details: { ...details, ...result.details } };
  if (decided.levels[level] !== true) return detailed;
  if (expansion.unclear === undefined && !expansion.isWrite.includes(0)) return { ...detailed, ...NOTHING_READ };
  return unlessUnclear(unlessNothingSeen(detailed, decision), expansion);
}

function tellingOf(s: QueryScene, level: IsolationLevel, begin: string | undefined): Telling {
  const { rows, cycle, violation } = s.scene;
  const story = storyOf(s);
  const script = scriptOf(s, begin);
  return {
    brief: briefOf(violation, level, [story]),
    message: story.message,
    cast: rows.map((txn) => s.actor(txn)),
    edges: cycle.map((dependency) => edgeOf(s, dependency)),
    ...(script && { script: script.turns }),
    effort: script?.effort ?? Number.MAX_SAFE_INTEGER,
  };
}

/** A read that was left out could break a level that seems to hold. */
function withoutProofs(decision: Decision): Decision {
  const levels = Object.entries(decision.levels).map(([level, verdict]) => [
    level,
    verdict === true ? 'unknown' : verdict,
  ]);
  return { ...decision, levels: Object.fromEntries(levels) as Decision['levels'] };
}

function unlessUnclear(result: CheckResult, expansion: Expansion): CheckResult {
  if (expansion.unclear === undefined) return result;
  const reason = {
    kind: 'too-little-evidence',
    brief: 'A query does not show whether it ran before the insert of a row or after its change.',
    message: `In ${showOperation(expansion.operation(expansion.unclear))}, a row can be absent for either reason.`,
    advice:
      'Insert such rows with an init operation that every later transaction sees, or together with a row for each ' +
      'range that never changes.',
  } as const;
  return { ...result, reason };
}
