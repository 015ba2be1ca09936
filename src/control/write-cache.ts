import type { FilePoint } from '../history/crash-points.js';
import type { FileStep, PowerLoss, UpdateStep } from '../history/power.js';

/** How a power failure treats what was not synced. */
export interface PowerCut {
  /** Decides which parts had reached the disk by chance. Without it, none had. */
  readonly seed?: number | undefined;
  /** Whether a synced file that was renamed gets its old name back if its folder was not synced. */
  readonly strict?: boolean | undefined;
  /** Whether files keep their new size, with zeros in place of the unsynced data at their end. */
  readonly zeros?: boolean | undefined;
  /** Whether appended data ends at any multiple of 512 bytes, instead of the end of a page or of a write. */
  readonly sectors?: boolean | undefined;
}

/** Says at which points a program is stopped. */
export interface Trap {
  /** If set, no other point counts. */
  readonly only?: readonly FilePoint[] | undefined;
  readonly except: readonly FilePoint[];
  /** The kinds of file at which it never stops. */
  readonly exceptFiles?: readonly string[] | undefined;
  /** Whether syncs are points. They matter only if the power is cut. */
  readonly hasSyncs: boolean;
  /** Whether it also stops at the kinds of file that have never been seen to hold data. */
  readonly takesEmpty: boolean;
  /** If set, it stops at no other operations. */
  readonly steps?: readonly FilePoint['step'][] | undefined;
  /** Set if each operation has one point, at which it can fail. */
  readonly fails?: boolean | undefined;
}

export interface TrapState {
  /** Where the program is stopped. */
  readonly held?: FilePoint | undefined;
  /** The points of all operations that the program has begun since the trap was set. */
  readonly seen: readonly FilePoint[];
}

/** Tracks the changes to a node's data folder that were not synced, so that a power failure can take them back. */
export interface WriteCache {
  /** Makes all changes so far durable. */
  flush(): Promise<void>;
  /**
   * Waits until the program takes one of the steps, and then freezes its changes to files until it is killed, for
   * at most 2 seconds. Returns undefined if it takes none within `patienceMs`. With `onlyData`, it ignores files
   * that seem to hold no data, such as logs of messages.
   */
  freezeAfter(steps: readonly UpdateStep[], patienceMs: number, onlyData?: boolean): Promise<FileStep | undefined>;
  /**
   * Like `freezeAfter`, but waits until the program asks to sync a file that has changed, and holds that sync back. The
   * first `skipped` such syncs complete as usual. Returns whether it holds one.
   */
  freezeBeforeSync?(skipped: number, patienceMs: number): Promise<boolean>;
  /**
   * Freezes the program's changes to files at the first point that the trap takes, until the next call or a cut. A
   * change that waits is dropped if the program is killed. Without a trap, the program is no longer watched.
   */
  setTrap?(trap?: Trap): Promise<void>;
  checkTrap?(): Promise<TrapState>;
  /** Fails the operation that a trap with `fails` is holding, and removes the trap. Returns whether there was one. */
  failHeld?(): Promise<boolean>;
  /**
   * Call it once the program has stopped after such an error. With `evicts`, a file loses the pages of a failed sync if
   * a later sync has succeeded without them. Returns the path of that file if it has lost any.
   */
  endError?(evicts: boolean): Promise<string | undefined>;
  /** Watches whether the program reads the byte `at` of a file, or without `at` opens it. This ends the last watch. */
  watchRead?(path: string, at?: number): Promise<void>;
  wasRead?(): Promise<boolean>;
  /**
   * Takes back what was not synced. The program must have exited. Throws FaultlineError `still-open`, and changes
   * nothing, if another process has a file open for writing.
   */
  cut(request: PowerCut): Promise<PowerLoss>;
}
