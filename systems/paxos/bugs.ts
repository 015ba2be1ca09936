import type { ControlInfo } from '../../src/internal.js';
import type { CoreBug } from './core/rules/bug.js';
import { CORE_BUGS } from './core/rules/catalogue.js';

/** The switchable bugs of the server that hosts the core: mistakes in its use of the disk and the clock. */
const SERVER_BUGS = [
  {
    name: 'skip-fsync',
    meaning: 'The log is written but never synced, so data that the node considers durable is only in the page cache.',
    part: 'durability',
    faults: ['power'],
    workloads: ['register', 'append', 'counter'],
    symptom: 'Lost writes when several nodes lose power. Killing the nodes loses nothing.',
    kind: 'safety',
  },
  {
    name: 'skip-folder-sync',
    meaning:
      'New log segments and snapshots are synced, but their folder is not, so the ' +
      'files do not become durable until the node restarts.',
    part: 'durability',
    faults: ['power'],
    workloads: ['register', 'append', 'counter'],
    // Each snapshot starts a new log segment. Until then, all records go to the segment created at startup.
    setting: { snapshotEvery: 25 },
    symptom: 'Lost writes when several nodes lose power, as whole files vanish. Killing the nodes loses nothing.',
    kind: 'safety',
    about: 'disks',
  },
  {
    name: 'lease-wall-clock',
    meaning: 'Leases and timers use the wall clock, which can jump.',
    part: 'leases',
    faults: ['clock', 'partition'],
    workloads: ['register', 'append', 'counter'],
    // Other reads hang at an isolated leader, which leaves few of its clients free to read from the lease.
    setting: { reads: 'lease' },
    symptom: 'Stale reads after a clock is set back on an isolated leader. Also causes unnecessary elections.',
    kind: 'safety',
  },
  {
    name: 'lease-cached-clock',
    meaning:
      'The clock is read ten times a second instead of for every event, so a process that ' +
      'resumes from a pause handles requests with the time from before the pause.',
    part: 'leases',
    faults: ['pause'],
    workloads: ['register', 'append'],
    symptom: 'Stale reads at a leader replaced while paused.',
    kind: 'safety',
  },
  {
    name: 'loop-waits-for-sync',
    meaning:
      'Timers and messages to and from other nodes wait while the log is being written. ' +
      'Reads do not wait, and check the lease against the time at which the write began.',
    part: 'leases',
    faults: ['disk', 'pause'],
    workloads: ['register', 'append'],
    setting: { reads: 'lease' },
    symptom: 'Stale reads at a leader that is replaced while its disk hangs, or while it is paused during a write.',
    kind: 'safety',
  },
  {
    name: 'wal-truncate-on-bad-crc',
    meaning:
      'Recovery treats the first bad log record as a torn write. It ' +
      'truncates the log there, and the node keeps voting.',
    part: 'durability',
    faults: ['disk', 'partition', 'kill'],
    workloads: ['register', 'append'],
    // Disk faults hit one long log more often than many short ones.
    setting: { snapshotEvery: 0 },
    symptom: 'Lost writes after disk corruption, because the node forgets its promises and accepted values.',
    kind: 'safety',
    about: 'disks',
  },
  {
    name: 'wal-no-crc',
    meaning: 'Recovery reads log records without verifying their checksums.',
    part: 'durability',
    faults: ['disk', 'kill'],
    workloads: ['append', 'register', 'counter'],
    setting: { snapshotEvery: 0 },
    symptom: 'Reads return values that were never written, or a node fails to start.',
    kind: 'safety',
    about: 'disks',
  },
  {
    name: 'bad-snapshot-loads-empty',
    meaning: 'Recovery takes a damaged snapshot for an empty one, and replays the log after it.',
    part: 'snapshots',
    faults: ['disk'],
    workloads: ['register', 'append', 'counter'],
    symptom: 'A node lacks all older keys after its newest snapshot is damaged. Damage to other files is handled.',
    kind: 'safety',
    about: 'disks',
  },
  {
    name: 'wiped-disk-rejoins',
    meaning: 'A node that finds its data folder empty initializes it and votes under the ID on its command line.',
    part: 'durability',
    faults: ['disk', 'partition', 'kill'],
    workloads: ['register', 'append'],
    symptom: 'Lost writes after a node loses its disk, because it forgets its promises and accepted values.',
    kind: 'safety',
  },
  {
    name: 'compact-before-snapshot-durable',
    meaning:
      'The log is compacted when a snapshot starts instead of when it is ' +
      'durable, and recovery accepts whichever files remain.',
    part: 'snapshots',
    faults: ['kill', 'power'],
    workloads: ['append', 'counter'],
    setting: { snapshotEvery: 25 },
    symptom: 'Lost writes after a crash during a snapshot. The node loses accepted values, or cannot restart.',
    kind: 'safety',
    about: 'disks',
  },
] as const satisfies readonly CoreBug[];

/** All bugs of the service, starting with the core's. */
export const PAXOS_BUGS = [...CORE_BUGS, ...SERVER_BUGS] as const;

/** Faults that never terminate a process, so no in-memory state is lost. */
const NON_CRASH_FAULTS = ['partition', 'pause', 'slow', 'packet', 'clock'] as const;

/** Bugs in settings where they are harmless. Any failure in such a run is a false alarm. */
export const PAXOS_CONTROLS: readonly ControlInfo[] = [
  {
    name: 'ack-before-fsync-without-an-end',
    bug: 'ack-before-fsync',
    faults: NON_CRASH_FAULTS,
    survives:
      'Without a crash or power failure, every write is eventually synced, so early acknowledgments do no harm.',
  },
  {
    name: 'no-pre-vote-without-faults',
    bug: 'no-pre-vote',
    faults: [],
    survives:
      'On a healthy network, nodes campaign only when there is no ' +
      'leader, and a pre-vote would then succeed anyway.',
  },
];

/** The clocks available to a program, in milliseconds. */
export interface Clocks {
  monotonicMs(): number;
  wallMs(): number;
  every(ms: number, run: () => void): unknown;
}

/** Returns the clock for leases and timers, in milliseconds, with any enabled clock bugs applied. */
export function clockFor(bugs: readonly string[], clocks: Clocks): () => number {
  const clock = bugs.includes('lease-wall-clock') ? () => clocks.wallMs() : () => clocks.monotonicMs();
  return bugs.includes('lease-cached-clock') ? cached(clock, clocks) : clock;
}

/** The refresh interval of the cached clock, in milliseconds. */
const CACHE_MS = 100;

/** Caches a clock's reading, for the bug lease-cached-clock. */
function cached(clock: () => number, clocks: Clocks): () => number {
  let now = clock();
  clocks.every(CACHE_MS, () => {
    now = clock();
  });
  return () => now;
}
