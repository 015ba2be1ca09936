import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectEngine } from '../engine/connect.js';
import { restoreRun } from './restore.js';

const TRIES = 5;
const RETRY_MS = 1000;

/**
 * Restores the project of a run if the controller dies, which closes standard input. A controller that gets to restore
 * the project itself kills this process.
 */
async function main(runId: string): Promise<void> {
  // Whatever stops the controller may signal all of its descendants.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => undefined);
  const { docker } = await connectEngine(process.env, 30_000);
  process.stdout.on('error', () => undefined).write('ready\n');
  await text(process.stdin).catch(() => undefined);
  for (let i = 0; i < TRIES; i++) {
    try {
      return await restoreRun(docker, runId);
    } catch {
      // Nobody is left to tell. The lock stays, so the next run and `faultline clean` report the project.
      await sleep(RETRY_MS);
    }
  }
}

await main(process.argv[2] ?? '');
process.exit();
