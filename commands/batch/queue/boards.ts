/** Campaigns and workers find each other on two boards, which all builds and revisions share. */
import type { z } from 'zod';
import type { Queues } from './bull.js';
import { campaignSchema, harmless, workerSchema, type Sender } from './messages.js';

export const CAMPAIGNS = 'faultline-campaigns';
export const WORKERS = 'faultline-workers';

/** How often a notice is renewed. */
export const RENEW_MS = 2000;
/** The sender of an older notice has probably been killed. */
export const SILENT_MS = 15_000;
/** How long the finished chunks of an interrupted campaign are kept. */
const KEPT_MS = 3 * 24 * 3_600_000;

export type Boards = Pick<Queues, 'notices' | 'time' | 'unpost' | 'remove'>;
export type Version = Omit<Sender, 'at'>;

async function read<T extends Sender>(queues: Boards, board: string, schema: z.ZodType<T>) {
  const [now, notices] = await Promise.all([queues.time(), queues.notices(board)]);
  return notices.flatMap(({ id, data }) => {
    const notice = schema.safeParse(data).data;
    return notice === undefined ? [] : [{ ...notice, id, ageMs: now - notice.at }];
  });
}

/** Returns the campaigns, and removes the expired ones with their queues. */
export async function readCampaigns(queues: Boards) {
  const all = await read(queues, CAMPAIGNS, campaignSchema);
  const kept = all.filter(({ ageMs }) => ageMs < KEPT_MS);
  for (const expired of all.filter((campaign) => !kept.includes(campaign))) {
    const inUse = new Set(kept.flatMap((campaign) => campaign.queues));
    for (const name of expired.queues) if (!inUse.has(name)) await queues.remove(name);
    await queues.unpost(CAMPAIGNS, expired.id);
  }
  return kept;
}

/** Returns the workers that are alive, and removes the notices of those that are long gone. */
export async function readWorkers(queues: Boards) {
  const all = await read(queues, WORKERS, workerSchema);
  for (const { id, ageMs } of all) if (ageMs > 20 * SILENT_MS) await queues.unpost(WORKERS, id);
  return all.filter(({ ageMs }) => ageMs < SILENT_MS);
}

export function isSameVersion(a: Version, b: Version): boolean {
  return a.build === b.build && a.revision === b.revision;
}

export function versionText({ build, revision }: Version): string {
  return harmless(`build ${build}, ${revision === '' ? 'no revision' : `revision ${revision}`}`);
}

/** Says how others differ from us, and what to do about it. */
export function mismatchText(ours: Version, others: readonly Version[]): string {
  const builds = others.filter(({ build }) => build !== ours.build).length;
  let what = 'build or revision';
  if (builds === others.length) what = 'build';
  else if (builds === 0) what = 'revision';
  const remedy =
    builds === 0 ? 'Check out the same commit, and pass the same --revision' : 'Install the same faultline';
  const versions = `there: ${versionText(others[0] ?? ours)}; here: ${versionText(ours)}`;
  return `with another ${what} (${versions}). ${remedy} on all machines.`;
}
