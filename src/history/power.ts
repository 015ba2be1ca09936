/**
 * The steps of an update, right after which the power can be cut. An `overwrite` is a write that covers all of a file
 * and extends it.
 */
export const UPDATE_STEPS = ['truncate', 'overwrite', 'rename', 'remove', 'create', 'write', 'sync'] as const;
export type UpdateStep = (typeof UPDATE_STEPS)[number];

/** A step that a program has just taken. Paths are relative to the data folder. */
export interface FileStep {
  readonly step: UpdateStep;
  readonly path: string;
  /** The new path, after a rename. */
  readonly to?: string | undefined;
}

/** A file that lost writes in a power failure. */
export interface LostFile {
  readonly path: string;
  /** The number of writes and truncations since its last sync. */
  readonly writes: number;
  /** How many bytes were taken back. */
  readonly bytes: number;
  /** The time from its last sync to the power failure. Absent if it was not synced since the load began. */
  readonly syncedAgoMs?: number | undefined;
  /** The time from the oldest change that was taken back to the power failure. Unknown for a mapped file. */
  readonly changedAgoMs?: number | undefined;
  /** The last decimal numbers of three to nine digits in the bytes that were taken back. */
  readonly numbers?: readonly number[] | undefined;
  /** Whether some of its overwritten pages survived, so that it mixes old and new data. */
  readonly isTorn?: boolean | undefined;
  /** How many unsynced bytes at its end now read as zeros, after a cut that asked for that. */
  readonly zeros?: number | undefined;
  /** Its former path, if it was renamed over another file without a sync, and that rename survived. */
  readonly renamedFrom?: string | undefined;
  /** Its size after the power failure. */
  readonly size?: number | undefined;
}

/** A file that was synced or written back before a power failure. */
export interface DurableFile {
  readonly path: string;
  /** The time from then to the power failure. */
  readonly agoMs: number;
  /** The last decimal numbers of three to nine digits that were written to it, and that survived. */
  readonly numbers: readonly number[];
  /** False if the program has not synced it since the load began, so that it was only written back. */
  readonly wasSynced?: boolean | undefined;
}

/** What a power failure took back on one node. Each list has at most 8 entries. */
export interface PowerLoss {
  /** The files that lost the most writes, in descending order. Those that seem to hold no data come last. */
  readonly files: readonly LostFile[];
  readonly fileCount: number;
  /** The latest creations, renames and removals that were taken back. */
  readonly names: readonly FileStep[];
  readonly nameCount: number;
  /** The time from the oldest of these changes to the power failure. */
  readonly namesAgoMs?: number | undefined;
  /** For the paths in these lists, the time from their last unsynced change to the power failure. */
  readonly idleMs?: Readonly<Record<string, number>> | undefined;
  /** The files that became durable last, the latest first. */
  readonly durable?: readonly DurableFile[] | undefined;
  /** How long the cut worked before and after the moment from which the ages are counted. */
  readonly delays?: { readonly beforeMs: number; readonly afterMs: number } | undefined;
  /** The truncations to nothing that reached the disk without the data that was to replace the old. */
  readonly truncated: readonly FileStep[];
  /** The repeated renames that survived only because the cut was not `strict`. */
  readonly spared: readonly FileStep[];
  /** The file whose sync the program had asked for, if that sync was held back until the power failed. */
  readonly heldSync?: string | undefined;
  /** In such a cut, the file that was written last, if all its unsynced data survived. */
  readonly keptLastWrite?: string | undefined;
  /** Whether the node has written data to the folder since the load began. If not, the cut tested nothing. */
  readonly hasData: boolean;
}

/** What a power failure did to one node. The fault's value has them by node name, in its field `power`. */
export interface PowerRecord extends PowerLoss {
  /** The time from the fault's invocation to the moment at which the node lost power. */
  readonly cutAfterMs: number;
  /** The same moment, precisely, in nanoseconds on the run's clock. */
  readonly cutAtNs?: number | undefined;
  /** By how much the ages in this record may be too low. They are never too high. */
  readonly errorMs?: number | undefined;
  /** The step of an update that the node had just taken, in a fault of the kind `mid-update`. */
  readonly after?: FileStep | undefined;
}
