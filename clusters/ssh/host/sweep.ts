import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { messageOf, realClock, waitUntil } from '../../../src/index.js';
import { cleanProcesses, forgetEnded } from '../../shared/programs/clean.js';
import { FOLDER, keeperState, readConfig } from './folder.js';
import { deviceOf, removeLeft } from './links-left.js';

/** The folders that a run's folder may be made in; the first that can be written to is taken. */
export const PLACES = ['/var/tmp', homedir()] as const;
const FOLDER_NAME = /^\.?faultline-[A-Za-z0-9_-]+$/;
/** A folder without a keeper belongs to a run that is being set up, if it is younger. */
const SETUP_MS = 300_000;
/** Beyond the time after which a keeper gives up. */
const GRACE_MS = 10_000;

export const sweepRequestSchema = z.object({ dryRun: z.boolean(), runId: z.string().exactOptional() });
export type SweepRequest = z.infer<typeof sweepRequestSchema>;

/** What was removed, and what should be gone and could not be. */
export const sweepReportSchema = z.object({ removed: z.array(z.string()), failed: z.array(z.string()) });
export type SweepReport = z.infer<typeof sweepReportSchema>;

/**
 * Removes what is left on this host of runs whose controller is gone: processes, packet rules, folders. A keeper that
 * lives and has no controller is about to do that itself: it is waited for.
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
  // Of programs that were killed with their keeper.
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
