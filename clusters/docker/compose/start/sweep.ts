import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import { everythingLabelled, sweepRun } from '../../clean.js';
import { LABEL } from '../../labels.js';

const ROUNDS = 60;
const QUIET_ROUNDS = 3;

/** Removes the copy of a killed run. Compose may still be creating it, so this goes on until nothing new appears. */
export async function sweepCopy(docker: Docker, runId: string, pauseMs = 1000): Promise<void> {
  for (let round = 0, quiet = 0; round < ROUNDS && quiet < QUIET_ROUNDS; round++) {
    const isLeft = (await everythingLabelled(docker)).some(({ labels }) => labels[LABEL.run] === runId);
    quiet = isLeft ? 0 : quiet + 1;
    if (isLeft) await sweepRun(docker, runId).catch(() => undefined);
    await sleep(pauseMs);
  }
}
