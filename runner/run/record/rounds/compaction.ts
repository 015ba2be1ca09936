import { labelOf, type Node } from '../../../../src/control/cluster.js';
import { messageOf } from '../../../../src/errors.js';
import type { OpDraft } from '../../../../src/generator/types.js';
import { changesData } from '../../../../src/history/changes.js';
import { COMPACTION, type CompactionNote } from '../../../../src/history/notes.js';
import { knownGroups } from '../../../../src/plugin/known-groups.js';
import type { Run } from '../../../../src/plugin/system.js';
import { callOff, heeding } from '../../../../src/time/within.js';
import { defined } from '../../../shared/defined.js';
import { MOST } from '../../../steps/stage.js';
import type { Round } from '../../../store/rounds.js';
import { reachableLag, shortensOnRequest } from '../../../store/snapshots.js';
import type { Recording } from '../recording.js';
import type { Bursts } from './bursts.js';
import type { ClientProgress } from './client-progress.js';
import type { Observed } from './goals.js';
import type { RoundTimer } from './round-timer.js';
import type { Standby } from './standby.js';

export const COMPACT_MS = 10_000;
/** The writes that a node misses if the system does not set `compactsAfter`. */
const GUESSED_LAG = 500;
/** The writes that a node misses before the others are asked to compact. */
const LAG_BEFORE_REQUEST = 50;
/** The longest wait for each write of a declared lag. Even a busy machine is faster than this in a burst. */
const MS_PER_WRITE = 8;
/** While a longer lag than this builds up, the clients concentrate on writes. */
const LONG_LAG = 1000;
const MAINTENANCE_PAUSE_MS = 300;

interface LagContext {
  readonly recording: Pick<Recording, 'run' | 'recorder'>;
  readonly timer: RoundTimer;
  readonly progress: ClientProgress;
  readonly standby: Standby;
  readonly bursts: Pick<Bursts, 'sustain'>;
}

/** Asks the running nodes with data to compact their logs, except the `spared` ones, and returns the note of that. */
export async function compactLogs(
  { run, recorder }: Pick<Recording, 'run' | 'recorder'>,
  spared: readonly string[],
  signal: AbortSignal,
): Promise<CompactionNote | undefined> {
  const compact = run.system.compact?.bind(run.system);
  if (compact === undefined) return undefined;
  const limit = run.clock.within(COMPACT_MS, signal);
  const nodes: string[] = [];
  let failure: string | undefined;
  const ask = async (node: Node): Promise<void> => {
    try {
      if ((await node.state()) !== 'running') return;
      await heeding(limit, compact(node, run, limit));
      nodes.push(node.name);
    } catch (error) {
      failure ??= `compact failed at ${labelOf(node)}: ${messageOf(error)}`;
    }
  };
  const asked = run.cluster.nodes.filter(({ name, tier }) => !spared.includes(name) && tier?.keepsData !== false);
  await Promise.all(asked.map(ask));
  if (signal.aborted) return undefined;
  const note: CompactionNote = {
    nodes: nodes.sort(),
    ...defined({ failure }),
    ...(run.system.compactKeepsLog === true && { keepsLog: true }),
  };
  recorder.note('runner', COMPACTION, note);
  return note;
}

/** Asks the nodes to compact again and again, until it is disposed of. */
export class Maintenance implements Disposable {
  /** Whether the first request has ended, if there is any to make. */
  hasRun = false;
  readonly #over = new AbortController();

  constructor(recording: Pick<Recording, 'run' | 'recorder'>, signal: AbortSignal) {
    // Only the signal ends it.
    this.#repeat(recording, AbortSignal.any([signal, this.#over.signal])).catch(() => undefined);
  }

  [Symbol.dispose](): void {
    callOff(this.#over);
  }

  async #repeat(recording: Pick<Recording, 'run' | 'recorder'>, signal: AbortSignal): Promise<void> {
    for (;;) {
      await compactLogs(recording, [], signal);
      this.hasRun = true;
      await recording.run.clock.sleep(MAINTENANCE_PAUSE_MS, signal);
    }
  }
}

/**
 * Waits until the other nodes have compacted writes that the `away` ones have missed, and returns true if these now
 * need a snapshot, or else the reason. `most` limits the wait, in elections.
 */
export async function leaveBehind(
  { timer, progress, recording, standby, bursts }: LagContext,
  round: Round,
  away: readonly string[],
  most: number | undefined,
): Promise<Observed['snapshot']> {
  const { system, timeMs } = recording.run;
  const declared = reachableLag(system);
  const before = progress.writes;
  const lag = declared ?? (shortensOnRequest(system) ? LAG_BEFORE_REQUEST : GUESSED_LAG);
  const usualLimitMs = (most ?? MOST) * timer.unitMs;
  // A lag that the system has declared is worth a longer wait, and a higher load.
  const mustReachLag = most === undefined && declared !== undefined;
  const limitMs = mustReachLag ? Math.max(usualLimitMs, timeMs / 4, lag * MS_PER_WRITE) : usualLimitMs;
  using _burst = mustReachLag ? bursts.sustain(round) : undefined;
  const favorsWriters = mustReachLag && lag > LONG_LAG;
  if (favorsWriters) standby.favorWriters(away, (op) => isPlainWrite(op, recording.run));
  await timer.until(() => progress.writes > before + lag, limitMs);
  if (favorsWriters) standby.release();
  const missed = progress.writes - before;
  const note = shortensOnRequest(system) ? await compactLogs(recording, away, timer.signal) : undefined;
  // With several shards, the writes may have gone to others.
  if (knownGroups(recording.run).length > 1) return 'single-shard';
  if (missed >= (system.compactsAfter ?? Infinity)) return true;
  if (missed === 0) return 'every-fault';
  if (!shortensOnRequest(system)) return system.compactsAfter === undefined ? 'known-log-limit' : 'snapshot';
  // A node that failed to compact may be the leader, which can then still send its log.
  return note !== undefined && note.failure === undefined ? true : 'compaction';
}

/** Most conditional writes are refused when all clients write at once, and then add nothing to a lag. */
function isPlainWrite(op: OpDraft, { operations }: Run): boolean {
  return changesData(op, operations) && operations?.[op.f]?.refusal === undefined;
}
