import { NS_PER_MS } from '../../../../src/time/clock.js';
import type { Recording } from '../recording.js';
import type { ClientProgress } from './client-progress.js';
import { Maintenance } from './compaction.js';

/** Some engines pause for a second or more before they clean up. One that has become read-only never writes again. */
const RUN_ON_MS = { least: 2000, most: 7000 };
const POLL_MS = 20;

interface AftermathContext {
  readonly recording: Pick<Recording, 'run' | 'recorder'>;
  readonly progress: Pick<ClientProgress, 'wroteSince'>;
}

/**
 * Waits until a single node has acknowledged a write and finished a compaction after a disk error. The harm is often
 * done only then, as when a cleanup deletes a file that is still needed.
 */
export async function awaitAftermath({ recording, progress }: AftermathContext, signal: AbortSignal): Promise<void> {
  const { clock } = recording.run;
  const errorNs = clock.now();
  using maintenance = new Maintenance(recording, signal);
  await clock.sleep(RUN_ON_MS.least, signal);
  const hasGoneOn = (): boolean => maintenance.hasRun && progress.wroteSince(errorNs).length > 0;
  while (!hasGoneOn() && clock.now() - errorNs < RUN_ON_MS.most * NS_PER_MS) await clock.sleep(POLL_MS, signal);
}
