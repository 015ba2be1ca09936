import {
  FaultlineError,
  messageOf,
  reportsTimeout,
  timeoutHint,
  type Disk,
  type WriteCache,
} from '../../../src/internal.js';
import { orTimeout } from '../async.js';
import { connectHelper, type HelperOptions } from '../helpers/helper-client.js';
import { LAYER_REQUESTS } from './layer-requests.js';

/** The layer's program in the bundle. */
export const LAYER_PROGRAM = 'power-layer.js';
const READY_MS = 60_000;
/** A layer that hangs must be noticed before the nodes that wait for it are called stuck. */
const SILENCE_MS = 10_000;
const PING_EVERY_MS = 1000;
const WITHOUT_LAYER = 'Run faultline doctor, or add --crash-points off and remove power from --nemesis.';

export interface LayerOptions extends Pick<HelperOptions, 'name' | 'input' | 'output'> {
  /** Called once with FaultlineError `power-layer` if the layer fails or ends before it is disposed of. */
  readonly onLost: (error: FaultlineError) => void;
  /** Accepts a layer that does not notice `sync`. Its cuts would take back what a program has made durable. */
  readonly mayMissSyncs?: boolean;
}

/**
 * Connects to the layer's program and waits until it has mounted its folder. Throws FaultlineError `power-layer`.
 * Disposal tells the program to unmount and end.
 */
export async function connectLayer(options: LayerOptions): Promise<Required<WriteCache> & AsyncDisposable> {
  const { onLost, mayMissSyncs = false, ...ends } = options;
  const failure = (why: string): FaultlineError => {
    const remedy = reportsTimeout(why) ? timeoutHint() : WITHOUT_LAYER;
    return new FaultlineError('power-layer', `${ends.name}: the file system for power failures has failed: ${why}`, {
      hint: `This says nothing about the system under test. ${remedy}`,
    });
  };
  let fail = onLost;
  let onReady = (): void => undefined;
  const ready = new Promise<void>((resolve, reject) => ([onReady, fail] = [resolve, reject]));
  const layer = connectHelper(LAYER_REQUESTS, {
    ...ends,
    onEvent: ({ event, why, noticesSyncs }) => {
      if (event === 'failed') fail(failure(String(why)));
      if (event !== 'ready') return;
      if (noticesSyncs === false && !mayMissSyncs) return fail(failure('it needs Perl to notice sync and syncfs'));
      fail = (error) => {
        fail = () => undefined;
        onLost(error);
      };
      onReady();
    },
    onGone: () => fail(failure('its process has ended')),
  });
  const late = (limitMs: number): Error => failure(`it did not start within ${limitMs / 1000} s`);
  await orTimeout(ready, READY_MS, late).catch(async (error: unknown) => {
    await layer[Symbol.asyncDispose]();
    throw error;
  });
  /** After a request without an answer, the state of the files is unknown. */
  const lose = (error: unknown): never => {
    if (!(error instanceof FaultlineError && error.code === 'still-open')) fail(failure(messageOf(error)));
    throw error;
  };
  let cuts = 0;
  const ping = (): void =>
    void (cuts === 0 && layer.ping({}, SILENCE_MS).catch(() => cuts === 0 && fail(failure('it does not answer'))));
  const watch = setInterval(ping, PING_EVERY_MS).unref();
  return {
    flush: () => layer.flush().catch(lose),
    freezeAfter: (steps, patienceMs, onlyData) => layer.freezeAfter({ steps, patienceMs, onlyData }).catch(lose),
    freezeBeforeSync: (skipped, patienceMs) => layer.freezeBeforeSync({ skipped, patienceMs }).catch(lose),
    setTrap: (trap) => layer.setTrap({ trap }).catch(lose),
    checkTrap: () => layer.checkTrap().catch(lose),
    failHeld: () => layer.failHeld().catch(lose),
    endError: (evicts) => layer.endError({ evicts }).catch(lose),
    watchRead: (path, at) => layer.watchRead({ path, at }).catch(lose),
    wasRead: () => layer.wasRead().catch(lose),
    cut: (request) => {
      cuts++;
      return layer
        .cut(request)
        .catch(lose)
        .finally(() => cuts--);
    },
    [Symbol.asyncDispose]: async () => {
      clearInterval(watch);
      fail = () => undefined;
      await layer[Symbol.asyncDispose]();
    },
  };
}

/** Adds a cache to a disk. The controller's changes are flushed at once, or a cut would take them back. */
export function withCache(disk: Disk, cache: WriteCache | undefined): Disk {
  if (cache === undefined) return disk;
  const flush = (): Promise<void> => cache.flush();
  return {
    cache,
    list: () => disk.list(),
    read: (path, at, length) => disk.read(path, at, length),
    patch: (path, at, bytes) => disk.patch(path, at, bytes).finally(flush),
    truncate: (path, length) => disk.truncate(path, length).finally(flush),
    rename: (from, to) => disk.rename(from, to).finally(flush),
    replace: (from, to, keep) => disk.replace(from, to, keep).finally(flush),
    fill: () => disk.fill(),
    slow: (delayMs) => disk.slow(delayMs),
    failSync: () => disk.failSync(),
  };
}
