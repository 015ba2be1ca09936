/** What to do about a power failure: the cures for its damage, and the kinds of cut that a valid run left out. */
import { holdsData, isJournal } from '../../../src/history/data-files.js';
import { showPath, type NodeCut } from '../../analysis/power-cuts.js';
import type { Plan } from '../../store/schema.js';
import type { Evidence } from './evidence.js';
import type { Damage } from './power-damage.js';

/** A kind of power fault, and the key of a system's own advice about it. */
export const ZERO_TAIL_KIND = 'zero-tail';

const REPLACE = 'write a new file, sync it, rename it over the old one, and sync the folder.';
/** What prevents each kind of damage, as the end of a sentence. */
export const CURES: Readonly<Record<Damage['kind'], string>> = {
  unsynced: 'sync each write to disk (fsync or fdatasync) before acknowledging it.',
  replaced: 'sync the new file before renaming it, and sync its folder before acknowledging the write.',
  rename: 'sync the new file before renaming it, and sync its folder before acknowledging the write.',
  name: 'sync the folder after creating or removing a file, before acknowledging the write.',
  emptied: `replace a file in one step: ${REPLACE}`,
  removed: `replace a file in one step: ${REPLACE}`,
  torn: 'never overwrite the only copy of data: append to a log, or write a new file, sync it and rename it.',
};

const SYNC_DATA_FIRST = 'Check that new data is synced before the record that points to it is written.';

/** Whether a cut during a sync has kept one part of an update without another, in any order. */
export function mayHaveReordered({ heldSync, keptLastWrite, files }: NodeCut): boolean {
  if (heldSync === undefined) return false;
  return files.some(({ path, isTorn }) => isTorn === true || (keptLastWrite !== undefined && holdsData(path)));
}

/** Adds the cure for writes that reached the disk out of order, if that can be what these cuts did. */
export function withOrderAdvice(advice: string, cuts: readonly NodeCut[]): string {
  return cuts.some(mayHaveReordered) ? `${SYNC_DATA_FIRST} ${advice}` : advice;
}

/** Unsynced writes are the most common damage, and often harmless in a program that does sync. */
export function kindToCure(damage: readonly Damage[], doesSync: boolean): Damage['kind'] {
  const kinds = damage.map(({ kind }) => kind);
  const hasUnsyncedJournal = damage.some((one) => one.kind === 'unsynced' && isJournal(one.file.path));
  if (hasUnsyncedJournal && !doesSync) return 'unsynced';
  return kinds.find((kind) => kind !== 'unsynced') ?? 'unsynced';
}

/** What the system itself says about power failures, if it does not promise to survive them. */
export function knownRisk({ survivesPower }: Plan): string | undefined {
  return typeof survivesPower === 'string' ? `This is a known risk: ${survivesPower.replace(/\.$/, '')}.` : undefined;
}

/** What a valid run has not shown about power failures. */
export function powerAdvice({ history }: Evidence): string | undefined {
  const cuts = history.powerCuts;
  if (cuts.length === 0) return undefined;
  const wasTried = (kind: string): boolean =>
    cuts.some(({ fault }) => fault.kind === kind && fault.effect?.observed === true);
  const renamed = cuts.flatMap(({ spared }) => spared.flatMap(({ to }) => to ?? [])).find(holdsData);
  const sentences: string[] = [];
  if (renamed !== undefined && !wasTried('unsynced-rename'))
    sentences.push(
      `The program renames a file to ${showPath(renamed)} without syncing the folder, so a real power failure may ` +
        'undo the rename. To test that, use --nemesis power/unsynced-rename.',
    );
  if (!wasTried(ZERO_TAIL_KIND))
    sentences.push('No power cut left zeros at the end of a file; to test that, use --nemesis power/zero-tail.');
  return sentences.join(' ') || undefined;
}
