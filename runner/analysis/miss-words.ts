/** Says why a round did not count, and what the user can do about it. */
import type { Miss } from '../../src/history/rounds.js';

interface MissWords {
  /** A clause that can follow "because". */
  readonly why: string;
  /** Whole sentences. */
  readonly remedy: string;
}

const RUN_AGAIN = 'Another run may succeed.';
const SHORTEN_LOG = "Lower the system's log limit to about 100 entries";

export const MISS_WORDS: Readonly<Record<Miss, MissWords>> = {
  effect: { why: 'no fault took effect', remedy: RUN_AGAIN },
  'every-fault': { why: 'one of the faults did not take full effect', remedy: RUN_AGAIN },
  overlap: { why: 'a fault came too late to overlap another', remedy: 'Run the test on a less busy machine.' },
  successor: { why: 'no other node took over in time', remedy: RUN_AGAIN },
  'two-successors': { why: 'the leader was not replaced twice', remedy: RUN_AGAIN },
  'known-leader': {
    why: 'no leader is known, and the writes showed no failover',
    remedy: 'If the system has a leader, report it with status.',
  },
  snapshot: { why: 'no node fell far enough behind to need a snapshot', remedy: `${SHORTEN_LOG}.` },
  'known-log-limit': {
    why: 'it is not known whether a node needed a snapshot',
    remedy: `${SHORTEN_LOG}, and state it as compactsAfter.`,
  },
  'single-shard': {
    why: 'the writes that a node missed may have gone to other shards',
    remedy: 'To test snapshots, also run a deployment with a single shard.',
  },
  compaction: { why: 'the logs were not compacted', remedy: 'Check that compact works.' },
  lease: {
    why: 'no other node had taken over the writes by the end of the pause',
    remedy: 'If the system has longer leases, set leaseMs.',
  },
  trigger: {
    why: 'the event that a fault waits for did not come',
    remedy: 'faultline plan names that event. Make the system reach it more often.',
  },
};
