import { APPLICATION_FAMILIES, RECONNECTIONS } from '../../applications/entries/plan.js';
import type { Goal } from '../../src/history/rounds.js';
import { asWritten } from '../../src/history/scope.js';
import { EACH_KIND } from '../../runner/run/plan/budget.js';
import { FAMILIES } from '../../runner/run/plan/families.js';
import { andList, formatDuration, hang } from '../../runner/shared/text.js';
import { triggerOf } from '../../runner/steps/triggers/index.js';
import { familiesOf, type Family } from '../../runner/store/families.js';
import { assumedElectionMs, expectedRounds, roundMs } from '../../runner/store/round-length.js';
import {
  crashesAtPoints,
  hasBurst,
  isInsideGroup,
  isRace,
  type Round,
  type Step,
  type When,
} from '../../runner/store/rounds.js';
import type { StoredPlan } from '../../runner/store/schema.js';

const GOAL_WORDS: Readonly<Record<Goal, string>> = {
  'every-fault': 'every fault takes effect',
  overlap: 'its faults overlap in time',
  successor: 'another node takes over',
  'two-successors': 'the leader is replaced twice',
  snapshot: 'a node needs a snapshot',
  compaction: 'a compaction succeeds',
  lease: 'other nodes take over the writes',
  trigger: 'the awaited event comes',
};

/** Describes the rounds of a plan in words. */
export function roundsLines(plan: StoredPlan, width: number): readonly string[] {
  const { rounds = [], playsOnce } = plan;
  const electionMs = assumedElectionMs(plan);
  const linesOf = (round: Round): readonly string[] => roundLines(round, electionMs, width);
  if (plan.families === undefined)
    return [`Rounds (played in order, ${playsOnce ? 'once' : 'until the load ends'}):`, ...rounds.flatMap(linesOf)];
  const lengths = plan.app === undefined ? `, if an election takes ${formatDuration(electionMs)}` : '';
  const owed = expectedRounds(rounds);
  const families = familiesOf(plan).toSorted((a, b) => a.priority - b.priority);
  return [
    `Rounds that the run owes${lengths}. Families of the same priority take turns.`,
    ...families.flatMap((family) => {
      const own = owed.filter((round) => round.family === family.name);
      // The cuts of this probe depend on the nodes, and `blindProbeLines` gives their length.
      const shown = family.where === 'each-minority' ? [] : own;
      return own.length === 0 ? [] : ['', familyText(family), ...shown.flatMap(linesOf)];
    }),
    ...extraLines(rounds),
  ];
}

function familyText({ name, priority, budgetMs, joins }: Family): string {
  const shared = joins === undefined ? '' : `, in the time of ${joins}`;
  const budget = budgetMs === undefined ? '' : `, owed for up to ${formatDuration(budgetMs)}`;
  const known = [...FAMILIES, ...APPLICATION_FAMILIES, RECONNECTIONS, EACH_KIND];
  const description = known.find((family) => family.name === name)?.description ?? '';
  return `${name} (priority ${priority}${budget}${shared}): ${description}`;
}

function roundLines(round: Round, electionMs: number, width: number): readonly string[] {
  const { sequence, steps, between, patient, optional, goals = [] } = round;
  const seconds = Math.round(roundMs(round, electionMs) / 1000);
  return [
    `  ${sequence}, about ${formatDuration(1000 * seconds)}`,
    ...steps.flatMap((step, i) => hang(`    ${i + 1}. `, stepText(step), width)),
    ...(crashesAtPoints(round) ? ['    Its fault is repeated at each new point.'] : []),
    ...(hasBurst(round) && !crashesAtPoints(round) ? ['    It begins with a burst of load.'] : []),
    ...(between === undefined ? [] : [`    It is skipped unless ${between.join(' and ')} talk to each other.`]),
    ...(goals.length === 0
      ? []
      : hang('    ', `It counts only if ${andList(goals.map((goal) => GOAL_WORDS[goal]))}.`, width)),
    ...(optional === true && isRace(round)
      ? ['    It is skipped if no leader is known, or if elections are too slow.']
      : []),
    ...(patient === true ? ['    The next round waits until every node serves again.'] : []),
  ];
}

function extraLines(rounds: readonly Round[]): readonly string[] {
  const isOwed = (name: string): boolean =>
    rounds.some(({ sequence, owed }) => sequence === name && owed !== undefined);
  const extra = [...new Set(rounds.map(({ sequence }) => sequence))].filter((name) => !isOwed(name));
  return extra.length === 0 ? [] : ['', `If time is left, these sequences follow: ${extra.join(', ')}.`];
}

/** "once step 1 is in force: kill/one at the leader, for 2 elections" */
function stepText(step: Step): string {
  const start = startText(step.from ?? {});
  const targets = targetsText(step);
  const scoped = step.tier === undefined ? asWritten(step.fault) : `${step.fault}:${step.tier}`;
  const named = isInsideGroup(step) ? `${scoped}, within its group,` : scoped;
  const fault = targets === '' ? named : `${named} at ${targets}`;
  const progress = step.demandsProgress === true ? ' and the other nodes have taken a write' : '';
  const course = `${fault}, ${endText(step.to)}${progress}`;
  return start === '' ? course : `${start}: ${course}`;
}

/** Empty for a step that starts at once. */
function startText(from: When): string {
  const wait = from.after === undefined ? lengthText('after ', from) : `once ${conditionText(from)}`;
  return withTime('at', from, wait);
}

/** Empty for a step that may hit any node. */
function targetsText({ at, beside, of = 0 }: Step): string {
  const nodes = {
    leader: 'the leader',
    follower: 'followers',
    same: `the targets of step ${of + 1}`,
    others: `nodes that step ${of + 1} spared`,
    rest: 'nodes that no step has hit',
    front: 'nodes with clients',
  };
  return [at, beside].flatMap((aim) => (aim === undefined || aim === 'any' ? [] : nodes[aim])).join(' and ');
}

function endText(to: When): string {
  const wait = to.after === undefined ? lengthText('for ', to) : `until ${conditionText(to)}`;
  return withTime('until', to, wait) || 'healed at once';
}

/** Puts the time from the start of the round, if there is one, before the words for the rest of the wait. */
function withTime(preposition: string, { atMs }: When, wait: string): string {
  if (atMs === undefined) return wait;
  const time = `${preposition} ${formatDuration(Math.round(atMs))}`;
  return wait === '' ? time : `${time}, and then ${wait}`;
}

function conditionText(when: When): string {
  return (triggerOf(when)?.words(when) ?? '') + lengthText(', plus ', when);
}

/** Empty for a length of zero. `plus` counts elections, and the bounds apply to the time that these take. */
function lengthText(prefix: string, { plus = 0, ms, leastMs, mostMs }: When): string {
  if (ms !== undefined) return prefix + formatDuration(ms);
  if (leastMs !== undefined && (plus === 0 || leastMs === mostMs)) return prefix + formatDuration(leastMs);
  if (plus === 0) return '';
  const elections = plus === 1 ? '1 election' : `${Number(plus.toFixed(2))} elections`;
  if (leastMs === undefined) {
    const limit = mostMs === undefined ? '' : `, but at most ${formatDuration(mostMs)}`;
    return prefix + elections + limit;
  }
  if (mostMs === undefined) return `${prefix}${formatDuration(leastMs)} or ${elections}, whichever is longer`;
  return `${prefix}${formatDuration(leastMs)} to ${formatDuration(mostMs)}`;
}
