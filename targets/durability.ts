/**
 * Whether a system keeps its data across restarts decides which faults it gets and what they prove. So the user's word
 * on that, or its absence, is compared with what a write does to the nodes' files.
 */
import type { Node } from '../src/control/cluster.js';
import type { DiskFile } from '../src/control/disk.js';
import { hasDisposableData } from '../src/control/ownership.js';
import { holdsData } from '../src/history/data-files.js';
import type { Run } from '../src/plugin/system.js';
import { ENDING_PROGRAM } from '../runner/run/plan/obstacles.js';
import { mistake } from './client-file/mistake.js';

export interface DurabilityTrial {
  readonly run: Run;
  readonly signal: AbortSignal;
  /** What the user has said. */
  readonly durable: boolean | undefined;
  /** Makes some acknowledged writes, and returns texts that a file has all of only if it stores them. */
  write(): Promise<readonly string[]>;
}

interface NodeFile extends DiskFile {
  readonly node: Node;
}

/** A file has grown or changed from this byte on. */
interface Change extends NodeFile {
  readonly from: number;
}

/** Longer than a tick of the clock with which a file system stamps its files. */
const TICK_MS = 20;
/** How long a system may keep a write in its buffers. */
const BUFFER_MS = 2000;
const POLL_MS = 200;
const MAX_SEARCHED_BYTES = 2 ** 22;

/** Throws a usage error if the run would accuse a cache, or would spare a store the faults that test it most. */
export async function checkDurability(trial: DurabilityTrial): Promise<void> {
  const { run, durable, signal } = trial;
  if (run.nemeses.length === 0 || !hasDisposableData(run.cluster) || run.system.survivesOneLoss === true) return;
  const isAssumed = durable === undefined && run.needs.some((need) => ENDING_PROGRAM.includes(need));
  if (!isAssumed && durable !== false) return;
  const find = isAssumed ? whyUnfounded : whyUntrue;
  const refusal = await find(trial).catch((error: unknown) => {
    signal.throwIfAborted();
    run.log(`could not see whether a write changes a file: ${String(error)}`);
  });
  if (refusal !== undefined) throw refusal;
}

async function whyUnfounded(trial: DurabilityTrial): Promise<Error | undefined> {
  const { run, signal } = trial;
  const { before } = await writeOnce(trial);
  const patience = run.clock.within(BUFFER_MS, signal);
  for (let isLast = false; !isLast; await run.clock.sleep(POLL_MS, signal)) {
    isLast = patience.aborted;
    if ((await changesSince(before, run)).length > 0) return undefined;
  }
  return mistake(
    "a write has changed no file in the nodes' data folders or volumes, so faultline cannot tell whether a restart " +
      'may lose it',
    'Set durable in the client or adapter. If the system keeps its data only in memory, set it to false, and no node ' +
      'is stopped. If it must keep its data across restarts, set it to true.',
  );
}

/** A cache may write other files, so only one that has the written data counts. */
async function whyUntrue(trial: DurabilityTrial): Promise<Error | undefined> {
  const { before, marks } = await writeOnce(trial);
  if (marks.length === 0) return undefined;
  for (const { node, path, from } of await changesSince(before, trial.run)) {
    const data = await node.disk.read(path, from, MAX_SEARCHED_BYTES);
    if (!marks.every((mark) => mentions(data, mark))) continue;
    return mistake(
      `durable is false, but ${node.name} stores its writes in the file ${path}`,
      'Remove durable, so that the run tests whether the data survives a restart. If the system need not keep it, ' +
        'list kill and terminate in unbearable instead, each with the reason.',
    );
  }
  return undefined;
}

/** A number must not be part of a longer one. */
function mentions(data: Buffer, mark: string): boolean {
  if (!/^\d+$/.test(mark)) return data.includes(mark);
  return new RegExp(`(?<!\\d)${mark}(?!\\d)`).test(data.toString('latin1'));
}

async function writeOnce(trial: DurabilityTrial) {
  const before = await dataFilesOf(trial.run);
  await trial.run.clock.sleep(TICK_MS, trial.signal);
  return { before, marks: await trial.write() };
}

async function changesSince(before: readonly NodeFile[], run: Run): Promise<readonly Change[]> {
  const nameOf = ({ node, path }: NodeFile): string => `${node.name}/${path}`;
  const known = new Map(before.map((file) => [nameOf(file), file]));
  return (await dataFilesOf(run)).flatMap((file) => {
    const old = known.get(nameOf(file));
    if (old?.bytes === file.bytes && old.modifiedMs === file.modifiedMs) return [];
    return { ...file, from: old !== undefined && old.bytes < file.bytes ? old.bytes : 0 };
  });
}

async function dataFilesOf({ cluster }: Run): Promise<readonly NodeFile[]> {
  const lists = cluster.nodes.map(async (node) => (await node.disk.list()).map((file) => ({ ...file, node })));
  return (await Promise.all(lists)).flat().filter(({ path }) => holdsData(path));
}
