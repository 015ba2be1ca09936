import type { ControlInfo } from '../../src/index.js';
import type { CoreBug } from './core/rules/bug.js';
import { CORE_BUGS } from './core/rules/catalogue.js';

/** The switchable bugs of the server that hosts the core: mistakes in its use of the disk and the clock. */
const SERVER_BUGS = [
  {
    name: 'skip-fsync',
    meaning: 'The log is written but never synced: what the core takes for durable is in the page cache only.',
    part: 'durability',
    faults: ['power'],
    workloads: ['register', 'append', 'counter'],
    symptom: 'Acknowledged writes are lost when the power of several nodes fails; killing them loses nothing.',
    kind: 'safety',
  },
  {
    name: 'skip-folder-sync',
    meaning:
      'A new piece of the log, and a snapshot that takes its place, are synced, but their folder is not: ' +
      'new files are never made durable in it as long as the node runs.',
    part: 'durability',
    faults: ['power'],
    workloads: ['register', 'append', 'counter'],
    // Each snapshot starts a new log segment. Until then, all records go to the segment created at startup.
    setting: { snapshotEvery: 25 },
    symptom:
      'Acknowledged writes are lost when the power of several nodes fails: whole files with them. ' +
      'Killing the nodes loses nothing.',
    kind: 'safety',
    about: 'disks',
  },
  {
    name: 'lease-wall-clock',
    meaning: 'The clock of leases and timers is the wall clock, which may be set.',
    part: 'leases',
    faults: ['clock', 'partition'],
    workloads: ['register', 'append', 'counter'],
    symptom: 'Stale reads at a leader whose clock was set back while it was cut off; elections without need.',
    kind: 'safety',
  },
  {
    name: 'lease-cached-clock',
    meaning:
      'The clock is read ten times a second and not for every event: ' +
      'what comes when the process goes on after a standstill is judged by the time before it.',
    part: 'leases',
    faults: ['pause'],
    workloads: ['register', 'append'],
    symptom: 'Stale reads at a leader that stood still and has been replaced meanwhile.',
    kind: 'safety',
  },
  {
    name: 'wal-truncate-on-bad-crc',
    meaning:
      'Whatever follows the first bad record of the log counts as a torn write: ' +
      'it is cut off, and the node goes on voting.',
    part: 'durability',
    faults: ['disk', 'partition', 'kill'],
    workloads: ['register', 'append'],
    // Disk faults hit one long log more often than many short ones.
    setting: { snapshotEvery: 0 },
    symptom: 'A node whose disk was damaged has forgotten what it promised and accepted: acknowledged writes are lost.',
    kind: 'safety',
    about: 'disks',
  },
  {
    name: 'wal-no-crc',
    meaning: 'Records of the log are taken for what they say, without a look at their checksums.',
    part: 'durability',
    faults: ['disk', 'kill'],
    workloads: ['append', 'register', 'counter'],
    setting: { snapshotEvery: 0 },
    symptom: 'Values are read that nobody wrote, or a start fails on nonsense.',
    kind: 'safety',
    about: 'disks',
  },
  {
    name: 'wiped-disk-rejoins',
    meaning: 'A node that finds no data takes itself for a new one, under the number that it is given, and votes.',
    part: 'durability',
    faults: ['disk', 'partition', 'kill'],
    workloads: ['register', 'append'],
    symptom: 'A node that has lost its disk has forgotten what it promised and accepted: acknowledged writes are lost.',
    kind: 'safety',
  },
  {
    name: 'compact-before-snapshot-durable',
    meaning: 'The log is shortened when a snapshot is begun, not when it is durable; and a start takes what there is.',
    part: 'snapshots',
    faults: ['kill', 'power'],
    workloads: ['append', 'counter'],
    setting: { snapshotEvery: 25 },
    symptom:
      'A node that ends at the wrong moment has lost what it had accepted: ' +
      'acknowledged writes are lost with it, or it cannot start.',
    kind: 'safety',
    about: 'disks',
  },
] as const satisfies readonly CoreBug[];

/** All bugs of the service, starting with the core's. */
export const PAXOS_BUGS = [...CORE_BUGS, ...SERVER_BUGS] as const;

/** Faults that never terminate a process, so no in-memory state is lost. */
const NOBODY_ENDS = ['partition', 'pause', 'slow', 'packet', 'clock'] as const;

/** Bugs in settings where they are harmless. Any failure in such a run is a false alarm. */
export const PAXOS_CONTROLS: readonly ControlInfo[] = [
  {
    name: 'ack-before-fsync-without-an-end',
    bug: 'ack-before-fsync',
    faults: NOBODY_ENDS,
    survives:
      'What was told too early becomes true: as long as no program ends and no power fails, ' +
      'all that was written is synced in the end.',
  },
  {
    name: 'no-pre-vote-without-faults',
    bug: 'no-pre-vote',
    faults: [],
    survives:
      'In a network that delivers, a node hears its leader: nobody stands for election but where there is none, ' +
      'and then the answer of a pre-vote would be yes.',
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
