import type { Random } from '../../../../src/random/random.js';
import type { Round } from '../../../store/rounds.js';
import type { Recording } from '../recording.js';
import type { AdminWatch } from './admin-watch.js';
import type { Bursts } from './bursts.js';
import type { ClientProgress } from './client-progress.js';
import type { Milestones } from './milestones.js';
import type { Place } from './places.js';
import type { RoundRecord } from './round-record.js';
import type { Patience, RoundTimer } from './round-timer.js';
import type { Standby } from './standby.js';

/** What all rounds of a run share. */
export interface RoundContext {
  readonly recording: Pick<
    Recording,
    'run' | 'parts' | 'recorder' | 'nemeses' | 'changesMembersOfCopy' | 'livenessBoundMs' | 'recoveryMs' | 'trouble'
  >;
  /** Makes and records a call. Timed rounds keep it apart from audits. */
  readonly callNemesis: Recording['callNemesis'];
  readonly timer: RoundTimer;
  readonly admin: AdminWatch;
  readonly progress: ClientProgress;
  readonly standby: Standby;
  readonly bursts: Pick<Bursts, 'begin' | 'sustain'>;
}

/** Makes a round one of those that find out how long a failover takes. */
export interface Probe extends Patience {
  /** The nodes to hit instead of the leader. */
  readonly nodes?: readonly string[];
}

/** What the steps of one round share. */
export interface StepContext extends RoundContext {
  readonly round: Round;
  readonly place: Place;
  readonly probe: Probe | undefined;
  readonly random: Pick<Random, 'fork'>;
  readonly record: RoundRecord;
  readonly milestones: Milestones;
  /** The last step in line for each nemesis, which has one fault at a time. */
  readonly queues: Map<string, Promise<void>>;
  /** When the steps began. */
  readonly startNs: number;
}
