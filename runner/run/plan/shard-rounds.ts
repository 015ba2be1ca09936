/** The rounds that take faults to every shard. */
import { isInsideGroup, SHARDS, type Round, type Step } from '../../store/rounds.js';
import type { Faults } from './dice.js';
import type { RunShape } from './run-shape.js';
import { CUT, PARTIAL_CUT, replaced } from './sequences.js';
import { SHARD_WINDOWS } from './window-sequences.js';

const CALM = 0.2;
/** The longest that a cut inside a group waits for the calls at the old leader to time out. */
const CALLS_MS = 4000;

/**
 * Cuts a leader off after it has acknowledged a write, but before its followers know that the write is committed. Its
 * successor gets only reads, because a write would bring it up to date.
 */
const UNANNOUNCED_COMMIT: readonly Step[] = [
  { fault: 'slow/leader-delay', at: 'leader', delay: 0.15, to: { after: 'started', step: 1 } },
  {
    fault: CUT,
    at: 'same',
    from: { after: 'started', step: 0, plus: 0.3 },
    to: replaced(0.5),
    load: 'only-reads',
    with: { drop: 'reset' },
  },
];

/**
 * Cuts a leader off from its group while no write is under way, and sends it only reads. A write that it cannot finish
 * would keep its keys locked, and so hide a stale read.
 */
const IDLE_LEADER: readonly Step[] = [
  {
    fault: CUT,
    at: 'leader',
    to: { ...replaced(0.5), most: 3 },
    load: 'writes-at-successor',
    with: { inside: true, drop: 'stall' },
  },
];

type Timeouts = Pick<RunShape, 'callTimeoutMs' | 'timeoutFactor'>;

/** A run plays each of these in every shard, because a bug may be in any one of them. */
export function shardRounds(faults: Faults, run: Timeouts): Round[] {
  // These often miss, because the old leader also leads a shard that writes need, or the last write goes elsewhere.
  const chancy = [IDLE_LEADER, UNANNOUNCED_COMMIT];
  const timed = [...chancy, ...SHARD_WINDOWS, ...chancy, ...chancy, ...chancy];
  return [...leaderLosses(faults, run), ...roundsOf(timed, faults)];
}

/** The plain ways to lose a leader. */
export function leaderLosses(faults: Faults, run: Timeouts): Round[] {
  const callsMs = run.timeoutFactor * Math.min(CALLS_MS, run.callTimeoutMs * 1.25);
  const steps: readonly Step[] = [
    { fault: 'kill/one', at: 'leader', to: replaced(0.3) },
    { fault: CUT, at: 'leader', to: replaced(0.5) },
    // In some systems, nodes outside the group decide on a failover, so there may be none.
    {
      fault: CUT,
      at: 'leader',
      // The clients of the old leader must get out of the calls that it cannot answer.
      to: { ...replaced(0.8), most: 3, leastMs: callsMs },
      load: 'standby',
      with: { inside: true, drop: 'stall' },
    },
    { fault: 'pause/one', at: 'leader', to: replaced(0.3), load: 'standby' },
  ];
  return roundsOf(
    steps.map((step) => [step]),
    faults,
  );
}

function roundsOf(sequences: readonly (readonly Step[])[], faults: Faults): Round[] {
  const isAllowed = (step: Step): boolean =>
    faults.includes(step.fault) && (!isInsideGroup(step) || faults.includes(PARTIAL_CUT));
  return sequences
    .filter((round) => round.every(isAllowed))
    .map((round) => ({ sequence: SHARDS, steps: [...round], calm: CALM }));
}
