import { asWritten } from '../../src/history/scope.js';
import { formatDuration, hang } from '../shared/text.js';
import { PROBE, type Step, type When } from '../store/rounds.js';
import type { StoredPlan } from '../store/schema.js';

/** Describes the rounds of a plan in words. */
export function roundsLines(
  { rounds = [], shardRounds = [], playsOnce }: Pick<StoredPlan, 'rounds' | 'shardRounds' | 'playsOnce'>,
  width: number,
): readonly string[] {
  const probes = rounds[0]?.sequence === PROBE ? '; the first measures how long an election takes' : '';
  return [
    `Rounds (played ${playsOnce ? 'once' : 'until the load ends'}${probes}):`,
    ...rounds.flatMap(({ sequence, steps, between, patient, optional }, i) => [
      `  round ${i + 1}: ${sequence}`,
      ...steps.flatMap((step, k) => hang(`    ${k + 1}. `, stepText(step), width)),
      ...(between === undefined ? [] : [`    It is skipped unless ${between.join(' and ')} talk to each other.`]),
      ...(optional === true ? ['    It is skipped if steered rounds have used up their share of the time.'] : []),
      ...(patient === true ? ['    The next round waits until every node serves again.'] : []),
    ]),
    ...(shardRounds.length === 0 ? [] : ['  If the system has shards, each of them also gets these faults:']),
    ...shardRounds.flatMap(({ steps }) => steps.flatMap((step) => hang('    - ', stepText(step), width))),
  ];
}

/** "once step 1 is in force: kill/one at the leader, for 2 elections" */
function stepText(step: Step): string {
  const start = startText(step.from ?? {});
  const targets = targetsText(step);
  const scoped = step.tier === undefined ? asWritten(step.fault) : `${step.fault}:${step.tier}`;
  const named = step.with?.['inside'] === true ? `${scoped}, within its group,` : scoped;
  const fault = targets === '' ? named : `${named} at ${targets}`;
  const course = `${fault}, ${endText(step.to)}`;
  return start === '' ? course : `${start}: ${course}`;
}

/** Empty for a step that starts at once. */
function startText(from: When): string {
  return from.after === undefined ? lengthText('after ', from) : `once ${conditionText(from)}`;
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
  return [at, beside]
    .flatMap((aim) => (aim === undefined || aim === 'any' || aim === 'arbiter' ? [] : nodes[aim]))
    .join(' and ');
}

function endText(to: When): string {
  if (to.after !== undefined) return `until ${conditionText(to)}`;
  return lengthText('for ', to) || 'healed at once';
}

function conditionText(when: When): string {
  const step = `step ${(when.step ?? 0) + 1}`;
  const words = {
    started: `${step} is in force`,
    replaced: when.step === undefined ? 'another node leads' : `${step} has replaced the leader`,
    wrote: 'a new leader has acknowledged a write',
    behind: 'the others are far ahead',
    played: 'its sequence is over',
    ending: `${step} begins to heal`,
    ended: `${step} is healed`,
  };
  return words[when.after ?? 'started'] + lengthText(', plus ', when);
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
