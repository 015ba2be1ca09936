import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { messageOf, realClock, waitUntil } from '../../../src/index.js';
import { cleanProcesses, forgetEnded } from '../../shared/programs/clean.js';
import { FOLDER, keeperState, readConfig } from './folder.js';
import { deviceOf, removeLeft } from './links-left.js';

/** The possible parents of a run's folder. The first writable one is used. */
export const PLACES = ['/var/tmp', homedir()] as const;
const FOLDER_NAME = /^\.?faultline-[A-Za-z0-9_-]+$/;
/** A folder without a keeper that is younger than this belongs to a run that is still starting. */
const SETUP_MS = 300_000;
/** Extra time to wait beyond the keeper's own timeout. */
const GRACE_MS = 10_000;

export const sweepRequestSchema = z.object({ dryRun: z.boolean(), runId: z.string().exactOptional() });
export type SweepRequest = z.infer<typeof sweepRequestSchema>;

/** The items that were removed, and those that could not be. */
export const sweepReportSchema = z.object({ removed: z.array(z.string()), failed: z.array(z.string()) });
export type SweepReport = z.infer<typeof sweepReportSchema>;

/**
 * Removes the processes, packet rules and folders of runs whose controller is gone. A live keeper without a controller
 * is about to clean up by itself, so this waits for it.
 */
export async function sweep({ dryRun, runId }: SweepRequest): Promise<SweepReport> {
  const [removed, failed]: [string[], string[]] = [[], []];
  const verb = dryRun ? 'would remove' : 'removed';
  const folders = PLACES.flatMap((place) => foldersIn(place, failed)).filter(
    (folder) => runId === undefined || readConfig(folder)?.runId === runId,
  );
  for (const folder of folders) {
    if (keeperState(folder) !== 'alive') continue;
    const config = readConfig(folder);
    if (existsSync(join(folder, FOLDER.attached))) continue;
    if (dryRun || (await ended(folder, (config?.silenceMs ?? 0) + GRACE_MS)))
      removed.push(`${verb} run ${config?.runId ?? '?'} in ${folder}, which had lost its controller`);
  }
  removed.push(
    ...(await cleanProcesses({
      dryRun,
      ...(runId === undefined ? {} : { runId }),
      onFailure: (line) => failed.push(line),
      onUnchecked: (cause) => failed.push(cause),
    })),
  );
  // Remove the shared memory of programs that were killed with their keeper.
  for (const folder of folders) if (keeperState(folder) === 'ended') removed.push(...forgetEnded(folder, { dryRun }));
  const devices = folders
    .flatMap((folder) => readConfig(folder) ?? [])
    .filter(({ links }) => links)
    .map(({ address }) => deviceOf(address));
  const expected = folders.some((folder) => readConfig(folder)?.links === true && keeperState(folder) === 'ended');
  removed.push(
    ...(await removeLeft({ dryRun, runId, devices, expected }).catch((error: unknown) => {
      failed.push(`packet rules: ${messageOf(error)}`);
      return [] as readonly string[];
    })),
  );
  for (const folder of folders) {
    if (!existsSync(folder) || !isLeft(folder)) continue;
    if (!dryRun) rmSync(folder, { recursive: true, force: true });
    removed.push(`${verb} ${folder}`);
  }
  return { removed, failed };
}

function foldersIn(place: string, failed: string[]): readonly string[] {
  try {
    return readdirSync(place)
      .filter((name) => FOLDER_NAME.test(name))
      .map((name) => join(place, name))
      .filter((folder) => existsSync(join(folder, FOLDER.programs)));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT')
      failed.push(`could not check ${place}: ${messageOf(error)}`);
    return [];
  }
}

function isLeft(folder: string): boolean {
  const state = keeperState(folder);
  return state === 'ended' || (state === 'none' && realClock().wallMs() - statSync(folder).mtimeMs > SETUP_MS);
}

async function ended(folder: string, timeoutMs: number): Promise<boolean> {
  return waitUntil('the keeper', () => keeperState(folder) !== 'alive', {
    clock: realClock(),
    timeoutMs,
    intervalMs: 200,
  }).then(
    () => true,
    () => false,
  );
}
