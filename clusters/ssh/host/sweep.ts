import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { messageOf, realClock, waitUntil } from '../../../src/internal.js';
import { cleanProcesses, forgetEnded } from '../../shared/programs/clean.js';
import { FOLDER, keeperState, readConfig } from './folder.js';
import { deviceOf, removeLeft } from './links-left.js';

/** The possible parents of a run's folder. The first writable one is used. */
const PLACES = ['/var/tmp', homedir()] as const;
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
export async function sweep(request: SweepRequest): Promise<SweepReport> {
  const { dryRun, runId } = request;
  const report: SweepReport = { removed: [], failed: [] };
  const allFolders = PLACES.flatMap((place) => foldersIn(place, report.failed));
  const folders = allFolders.filter((folder) => runId === undefined || readConfig(folder)?.runId === runId);
  await awaitAbandonedKeepers(folders, dryRun, report);
  await removeProcesses(folders, request, report);
  await removePacketRules(folders, request, report);
  removeFolders(folders, dryRun, report);
  return report;
}

async function awaitAbandonedKeepers(folders: readonly string[], dryRun: boolean, report: SweepReport): Promise<void> {
  for (const folder of folders) {
    if (keeperState(folder) !== 'alive') continue;
    const config = readConfig(folder);
    const hasController = existsSync(join(folder, FOLDER.attached));
    if (hasController) continue;
    const isGone = dryRun || (await ended(folder, (config?.silenceMs ?? 0) + GRACE_MS));
    if (isGone)
      report.removed.push(`${verbFor(dryRun)} run ${config?.runId ?? '?'} in ${folder}, which had lost its controller`);
  }
}

async function removeProcesses(
  folders: readonly string[],
  { dryRun, runId }: SweepRequest,
  { removed, failed }: SweepReport,
): Promise<void> {
  const processes = await cleanProcesses({
    dryRun,
    ...(runId === undefined ? {} : { runId }),
    onFailure: (line) => failed.push(line),
    onUnchecked: (cause) => failed.push(cause),
  });
  removed.push(...processes);
  // Remove the shared memory of programs that were killed with their keeper.
  for (const folder of folders) {
    if (keeperState(folder) === 'ended') removed.push(...forgetEnded(folder, { dryRun }));
  }
}

async function removePacketRules(
  folders: readonly string[],
  { dryRun, runId }: SweepRequest,
  { removed, failed }: SweepReport,
): Promise<void> {
  const devices = folders
    .flatMap((folder) => readConfig(folder) ?? [])
    .filter(({ links }) => links)
    .map(({ address }) => deviceOf(address));
  const expected = folders.some((folder) => readConfig(folder)?.links === true && keeperState(folder) === 'ended');
  try {
    removed.push(...(await removeLeft({ dryRun, runId, devices, expected })));
  } catch (error) {
    failed.push(`packet rules: ${messageOf(error)}`);
  }
}

function removeFolders(folders: readonly string[], dryRun: boolean, { removed }: SweepReport): void {
  for (const folder of folders) {
    if (!existsSync(folder) || !isLeft(folder)) continue;
    if (!dryRun) rmSync(folder, { recursive: true, force: true });
    removed.push(`${verbFor(dryRun)} ${folder}`);
  }
}

function verbFor(dryRun: boolean): string {
  return dryRun ? 'would remove' : 'removed';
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
