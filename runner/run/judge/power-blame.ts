/** Works out what a run shows about the way in which a write was lost in a power failure. */
import type { CutFile, DurableCutFile, NodeCut } from '../../analysis/power-cuts.js';
import { damageOf, pathsOf, type Damage } from './power-damage.js';
import type { Suspicion } from './power-loss.js';

/** A file that became durable after the write began, so that it may hold the write. */
export interface SavedFile extends DurableCutFile {
  readonly cut: NodeCut;
}

export interface Blame {
  readonly suspicion: Suspicion;
  /**
   * - `cut`: nothing but the damage explains the loss.
   * - `open`: the damage may explain it, but so may the program.
   * - `program`: the cut did nothing that explains it.
   */
  readonly culprit: 'cut' | 'open' | 'program';
  /** The damage that the run ties to the write. No other may be named. */
  readonly damage: readonly Damage[];
  /** Whether the cut also took back changes that were made before the acknowledgment. */
  readonly hasOtherDamage: boolean;
  /** The damaged files whose lost bytes contain the written value. */
  readonly droppedFrom: readonly Damage[];
  readonly saved: readonly SavedFile[];
  /** The saved files that still contained the written value after the cut. */
  readonly keptIn: readonly SavedFile[];
  /** Whether the run shows all that was synced. A node that kept its power may have synced the write. */
  readonly isAllKnown: boolean;
}

export function blameFor(suspicion: Suspicion, nodesWithData: readonly string[]): Blame {
  const { cuts, lost, acknowledged, numbers } = suspicion;
  const saved = cuts.flatMap((cut) => savedSince(lost.invoke.time, cut));
  const keptIn = saved.filter((file) => hasAny(file, numbers));
  const allDamage = cuts
    .flatMap((cut) => damageOf(cut, acknowledged))
    .filter((one) => !lostOnlyOpenWrites(one, suspicion, keptIn))
    .map((one) => ({ ...one, isMinor: one.isMinor || wasSurvived(one, suspicion) }));
  const mayHold = allDamage.filter(
    (one) => !wasIdle(one, lost.invoke.time) || saved.some((file) => isAbout(one, file)),
  );
  const showsValue = (one: Damage): boolean => 'file' in one && hasAny(one.file, numbers);
  const major = mayHold.filter(({ isMinor }) => !isMinor);
  // Only its name says that a file holds no data, and the value itself says more.
  const damage = major.length > 0 || saved.length > 0 ? major : mayHold.filter(showsValue);
  const droppedFrom = damage.filter(showsValue);
  const isAllKnown = nodesWithData.every((node) => cuts.some((cut) => cut.node === node && cut.durable !== undefined));
  const facts = { suspicion, damage, hasOtherDamage: allDamage.length > 0, droppedFrom, saved, keptIn, isAllKnown };

  if (damage.length === 0) {
    // A saved write may need an older file, and one that was never saved may have been in a file of any name.
    const mayMatter = saved.length > 0 ? allDamage.some(({ isMinor }) => !isMinor) : mayHold.length > 0;
    return { ...facts, culprit: mayMatter ? 'open' : 'program' };
  }
  const wasSafeNowhere = saved.every((file) => lacksWrite(file, facts));
  return { ...facts, culprit: isAllKnown && wasSafeNowhere ? 'cut' : 'open' };
}

/** A file that the program has left alone since before the write began cannot have held it, whatever its name. */
function wasIdle(damage: Damage, since: number): boolean {
  const [path = ''] = pathsOf(damage);
  return (damage.cut.lastChanged.get(path) ?? Infinity) < since;
}

/** Without a record of the durable files, only the syncs of the files that lost writes are known. */
function savedSince(time: number, cut: NodeCut): readonly SavedFile[] {
  const durable = cut.durable ?? cut.files.map(({ path, synced = -Infinity }) => ({ path, time: synced, numbers: [] }));
  return durable.filter((file) => file.time >= time).map((file) => ({ ...file, cut }));
}

function hasAny(file: CutFile | SavedFile, numbers: readonly number[]): boolean {
  return numbers.some((number) => file.numbers.includes(number));
}

function isAbout(damage: Damage, { cut, path }: SavedFile): boolean {
  return damage.cut === cut && pathsOf(damage).includes(path);
}

/**
 * The next write often reaches a log before the client has the previous acknowledgment, so times cannot tell the two
 * apart. Their values can: the log has kept this write, and each write that it lost has the value of an open one.
 */
function lostOnlyOpenWrites(
  damage: Damage,
  { numbers, openNumbers }: Suspicion,
  keptIn: readonly SavedFile[],
): boolean {
  if (damage.kind !== 'unsynced' || hasAny(damage.file, numbers)) return false;
  const open = damage.file.numbers.filter((number) => openNumbers.includes(number));
  return open.length >= damage.file.writes && keptIn.some((file) => isAbout(damage, file));
}

/** If a write to the same key survived although the file lost all from that time, the program can do without it. */
function wasSurvived(damage: Damage, { survivorBegan }: Suspicion): boolean {
  if (damage.kind !== 'unsynced' || damage.file.isTorn === true) return false;
  const { changed } = damage.file;
  return changed > -Infinity && changed + damage.cut.errorNs < survivorBegan;
}

/** Whether the run shows that a sync of this file did not make the write safe. */
function lacksWrite(file: SavedFile, facts: Pick<Blame, 'damage' | 'droppedFrom' | 'keptIn'>): boolean {
  const wasDestroyed = facts.damage.some((one) => one.kind !== 'unsynced' && isAbout(one, file));
  const cameAfterSync = facts.droppedFrom.some((one) => isAbout(one, file)) && !facts.keptIn.includes(file);
  return wasDestroyed || cameAfterSync;
}
