import { PATIENCE_MS, recoveryLimitMs } from '../../../src/plugin/limits.js';
import * as figures from '../../../runner/registry/figures.js';
import { MIN_CALM_FAILURES, MIN_SUCCESS_SHARE } from '../../../runner/run/judge/admin-calls.js';
import { STARVED_SHARE } from '../../../runner/run/judge/starvation.js';
import { FAMILIES, LEAST_TIME_MS } from '../../../runner/run/plan/families.js';
import { BUDGET_SHARE, type FamilyRule } from '../../../runner/run/plan/family.js';
import type { RunShape } from '../../../runner/run/plan/run-shape.js';
import { MIN_ROUNDS, ROUND_MS } from '../../../runner/run/plan/schedule.js';
import { EXTENSION } from '../../../runner/run/record/catch-up.js';
import { LAST_RECOVERIES, SLOWEST_RECOVERIES } from '../../../runner/run/record/patience.js';
import { LEAST_SPARE, MOST_STALLED, MOST_WAITING } from '../../../runner/run/record/overload-watch.js';
import { formatDuration, showCount } from '../../../runner/shared/text.js';
import { COMPLETE_LIMIT_MS, ELECTIONS_TO_RECOVER, LONG_LOAD_MS, QUIET_MS } from '../../../runner/store/timing.js';
import { code, showShare, table, type Blocks } from './markdown.js';

export function thresholdsPage(): Blocks {
  return [
    '# The thresholds of VALID',
    'These numbers decide when a run has tested enough. [Reading a result](../guide/reading-a-result.md) says what ' +
      'VALID shows and what it does not.',
    ...requirementBlocks(),
    ...faultBlocks(),
    ...lengthBlocks(),
    ...recoveryBlocks(),
  ];
}

function requirementBlocks(): Blocks {
  const writes =
    `At least ${figures.ENOUGH_WRITES} writes are acknowledged before the last fault ends. In a very short run, one ` +
    'for each second is enough. A write that returns `false` does not count.';
  const answers =
    `Every operation that is tried at least ${figures.ENOUGH_ATTEMPTS} times is answered at least once. A refusal ` +
    'such as `cas-mismatch` is an answer.';
  const commits =
    `Of the transactions that write, at least ${showShare(figures.LEAST_COMMITTED)} or at least ` +
    `${showCount(figures.ENOUGH_COMMITS)} commit.`;
  const nemeses =
    `Every nemesis that you request takes effect. If you request ${figures.TOLERATE_ONE_IN} or more, one in ` +
    `${figures.TOLERATE_ONE_IN} may have no effect, which only causes a warning.`;
  const calls =
    'Every call that `--nemesis` names succeeds at least once. One that succeeds in under ' +
    `${showShare(MIN_SUCCESS_SHARE)} of its attempts must not keep failing while no fault is active. Fewer than ` +
    `${MIN_CALM_FAILURES} such failures are always tolerated.`;
  return [
    '## What a VALID verdict requires',
    'A run without a violation is UNKNOWN if it misses one of these requirements:',
    table(
      ['subject', 'requirement'],
      [
        ['Writes', writes],
        ['Answers', answers],
        ['Commits', commits],
        ['Nemeses', nemeses],
        ['Administrative calls', calls],
      ],
    ),
  ];
}

function faultBlocks(): Blocks {
  return [
    '## Which faults count',
    'A verdict counts only the faults that could have exposed a bug. If none counts, the run is UNKNOWN.',
    'A crash or a power failure must follow the first acknowledged write. A fault of another kind must have an ' +
      'observed effect, such as a delayed packet, a blocked operation or a shifted clock.',
    "A partition or pause that could cause a failover must also outlast one of the system's timeouts. It has done " +
      'so if it caused a failover, made an operation fail, or lasted as long as the quickest failover of the run. ' +
      'It also counts if it lasted as long as you specified with `--fault-length`, `detectionMs` or ' +
      `\`electionTimeoutMs\`, or ${formatDuration(QUIET_MS)} if you set none of them.`,
  ];
}

function lengthBlocks(): Blocks {
  const { usual, long, longest } = LEAST_TIME_MS;
  return [
    '## The length of a run',
    'Rounds of faults come in families. A run _owes_ some rounds to each family that fits its system. Without ' +
      '`--time`, the load goes on until it has played them, but usually for at most ' +
      `${formatDuration(LONG_LOAD_MS)}. A family that has used its budget is owed nothing more, so a slow system ` +
      'gets fewer rounds. The verdict names what was left out.',
    table(['family', 'what it does', 'budget'], FAMILIES.map(familyRow)),
    '`--schedule complete` lifts the budgets, except for `hidden-shards`, and may take ' +
      `${formatDuration(COMPLETE_LIMIT_MS)}.`,
    `With \`--time\`, no budget is more than ${showShare(BUDGET_SHARE)} of the load. A load of under ` +
      `${formatDuration(usual)} has room for little more than failovers. \`timeouts\` needs ${formatDuration(long)}, ` +
      `and \`leases\` and \`long-partitions\` need at least ${formatDuration(longest)}.`,
    `A load of under ${formatDuration(MIN_ROUNDS * ROUND_MS)} has independent faults instead of rounds, unless you ` +
      'name a schedule. The threshold is higher for a single node, a long `detectionMs` or a list of several nemeses.',
  ];
}

/** Bundled systems have smaller budgets than the user's, which are the ones shown. */
function familyRow({ name, description, budgetMs }: FamilyRule): Blocks {
  const ms = typeof budgetMs === 'function' ? budgetMs({ isBundled: false, system: {} } as RunShape) : budgetMs;
  return [code(name), description, ms === undefined ? '' : formatDuration(ms)];
}

function recoveryBlocks(): Blocks {
  return [
    '## The time to recover',
    'Once the faults are healed, every client must succeed within the _liveness bound_. You can state it with ' +
      '`--liveness-bound`, with `recoveryMs` in an adapter or with `settleMs` in a test file, and some known ' +
      `databases state their own. Otherwise it is at least ${formatDuration(PATIENCE_MS)}, and ` +
      `${SLOWEST_RECOVERIES} times as long as the slowest recovery during the load. If the load has already waited ` +
      `that long in vain, the factor falls to ${LAST_RECOVERIES}. Without a stated bound, a node also gets ` +
      `${formatDuration(PATIENCE_MS)} to start, unless its adapter has \`startMs\`.`,
    `Simulations and the systems that faultline sets up itself get ${formatDuration(recoveryLimitMs({}))}, or ` +
      `${ELECTIONS_TO_RECOVER} times as long as a failover if that is more. So does a system in which some clients ` +
      'have only a node that has exited again after its restart. Time in which faultline itself did not run is ' +
      'added to any bound.',
    'Lagging nodes get the same time to catch up. Unless you have set the bound yourself, nodes that are still ' +
      `making progress get up to ${EXTENSION.mostBounds} times as long.`,
    '## An overloaded machine',
    'A system that is slow to recover may only lack processor time. The machine counts as overloaded while less than ' +
      `${showShare(LEAST_SPARE)} of one processor is idle, while the clients spend over ` +
      `${showShare(MOST_WAITING)} of their time waiting for one, or while all work waits for memory or disks for ` +
      `over ${showShare(MOST_STALLED)} of the time. If that lasts for more than ` +
      `${showShare(STARVED_SHARE)} of the recovery, a stuck run is UNKNOWN instead of INVALID, unless the machine ` +
      'turns out to be idle once the nodes are gone. Without a stated bound, the same goes for writes and jobs ' +
      'that are still missing after the wait.',
  ];
}
