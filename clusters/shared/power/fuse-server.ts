import * as fs from 'node:fs';
import { constants } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import {
  FaultlineError,
  holdsData,
  stretched,
  waitUntil,
  type Clock,
  type FileError,
  type FileStep,
  type PowerCut,
  type PowerLoss,
  type Trap,
  type TrapState,
  type UpdateStep,
  type WriteCache,
} from '../../../src/internal.js';
import { readOrEmpty, tryOr } from '../fallback.js';
import { askedChange } from './asked-change.js';
import type { CachedFolder, Interrupted } from './cached-folder.js';
import { readDevice } from './device.js';
import { PAGE } from './dirty-file.js';
import { errnoOf, failureOf, RefusedRest } from './failing-call.js';
import { FuseCalls, MOST_WRITTEN, NOTHING, pack, Request } from './fuse-calls.js';
import { PointWatch } from './point-watch.js';
import { fileAt, ReadWatch } from './read-watch.js';
import { BAIT, watchSyncs } from './sync-watch.js';
import { shown, type Entry } from './tree.js';

const { EINTR, ENOSYS } = constants.errno;
const { SIGKILL } = constants.signals;
const HEADER = 16;
/** Most answers fit here with their header, and so need no buffer of their own. */
const SHORT_ANSWER = Buffer.alloc(256);
const FORGET_FILE = 2;
const FORGET_NAME = 3;
const FROZEN_MS = 2000;
const LOOK_MS = 2;
/** How long the refusal of a write waits for the kernel to drop the refused bytes. */
const FORGET_MS = 200;
/** How long a cut waits for the kernel to close the files of a killed program. */
const CLOSE_MS = 5000;
/** Errors that are the layer's own, and that a program must not be blamed for. */
const OWN_ERRORS = new Set(['EMFILE', 'ENFILE', 'ENOMEM', 'EBADF']);

/** Answers the kernel's requests for a mounted folder, one at a time. An error of its own is thrown uncaught. */
export class FuseServer implements WriteCache {
  readonly #device: number;
  readonly #folder: CachedFolder;
  readonly #calls: FuseCalls;
  readonly #clock: Clock;
  readonly #points = new PointWatch();
  #reads: ReadWatch | undefined;
  /** While the disk is frozen, the changes that wait, by their IDs. */
  #waiting: Map<bigint, Request> | undefined;
  /** The request at which a trap holds the program. */
  #trapped: Request | undefined;
  #refused: RefusedRest | undefined;
  #thawTimer: NodeJS.Timeout | undefined;
  /** Where the disk was frozen. */
  #frozenAt: { readonly step: Interrupted; readonly path: string; readonly overtaken?: Entry } | undefined;
  /** Receives the path of each changed file that the program asks to sync, before that is done. */
  #beforeSync: ((path: string) => void) | undefined;
  #bait: { readonly id: number; readonly dirty: () => Promise<void> } | undefined;
  /** Above 0 while the bait may be clean, so that a `sync` would go unnoticed. */
  #blind = 0;
  /** Once it is set, the device may be closed, and its number may belong to another file. */
  #isUnmounted = false;

  constructor(device: number, folder: CachedFolder, clock: Clock) {
    this.#device = device;
    this.#folder = folder;
    this.#calls = new FuseCalls(folder);
    this.#clock = clock;
  }

  /** Serves until the folder is unmounted. */
  serve(onUnmounted: () => void): void {
    const buffer = Buffer.alloc(MOST_WRITTEN + PAGE);
    const onRequest = (length: number): void => this.#receive(new Request(buffer, length));
    const end = (): void => {
      this.#isUnmounted = true;
      onUnmounted();
    };
    readDevice(this.#device, { buffer, onRequest, onUnmounted: end });
  }

  /** Makes `sync` and `syncfs` count, and returns whether that is possible here. */
  async noticeSyncs(mountPoint: string): Promise<boolean> {
    const { tree } = this.#folder;
    let id = 0;
    this.#folder.onStep = () => {
      id ||= tree.find({ folder: tree.root, name: BAIT })?.id ?? 0;
    };
    const dirty = await watchSyncs(mountPoint);
    this.#folder.onStep = () => undefined;
    this.#folder.flush();
    this.#bait = dirty && { id, dirty };
    return dirty !== undefined;
  }

  async flush(): Promise<void> {
    this.#folder.flush();
  }

  freezeAfter(steps: readonly UpdateStep[], patienceMs: number, onlyData = false): Promise<FileStep | undefined> {
    return new Promise((resolve) => {
      const end = (step?: FileStep): void => {
        clearTimeout(timer);
        this.#folder.onStep = () => undefined;
        resolve(step);
      };
      const timer = setTimeout(end, patienceMs);
      this.#folder.onStep = (taken) => {
        if (!steps.includes(taken.step)) return;
        if (onlyData && !holdsData(taken.path)) return;
        this.#freeze(taken.step, taken.path);
        end(taken);
      };
    });
  }

  freezeBeforeSync(skipped: number, patienceMs: number): Promise<boolean> {
    return new Promise((resolve) => {
      const end = (isHeld: boolean): void => {
        clearTimeout(timer);
        this.#beforeSync = undefined;
        resolve(isHeld);
      };
      const timer = setTimeout(end, patienceMs, false);
      let syncs = 0;
      this.#beforeSync = (path) => {
        if (++syncs <= skipped) return;
        this.#freeze('held-sync', path);
        end(true);
      };
    });
  }

  async setTrap(trap?: Trap): Promise<void> {
    this.#points.set(trap);
    this.#thaw();
  }

  async checkTrap(): Promise<TrapState> {
    return this.#points.state;
  }

  async failHeld(): Promise<boolean> {
    const error = this.#points.state.held?.error;
    const request = this.#trapped;
    const isHeld = error !== undefined && request !== undefined && this.#waiting?.delete(request.unique) === true;
    if (isHeld) this.#fail(request, error);
    await this.setTrap();
    return isHeld;
  }

  async endError(evicts: boolean): Promise<string | undefined> {
    this.#refused = undefined;
    const file = this.#folder.endFailedSync(evicts);
    if (file === undefined) return undefined;
    await this.#notify(FORGET_FILE, pack(BigInt(file.id), 0n, 0n));
    return shown(this.#folder.tree.placeOf(file));
  }

  async watchRead(path: string, at?: number): Promise<void> {
    const file = fileAt(this.#folder.tree, path);
    // The layer hears nothing of a read from the kernel's cache.
    if (file !== undefined) await this.#notify(FORGET_FILE, pack(BigInt(file.id), 0n, 0n));
    this.#reads = file && new ReadWatch(file, at);
  }

  async wasRead(): Promise<boolean> {
    return this.#reads?.wasRead === true;
  }

  async cut(request: PowerCut): Promise<PowerLoss> {
    const beganNs = this.#clock.now();
    const interrupted = request.seed === undefined ? undefined : this.#frozenAt?.step;
    const heldSync = this.#frozenAt?.step === 'held-sync' ? this.#frozenAt.path : undefined;
    const overtaken = this.#frozenAt?.overtaken;
    this.#thaw();
    // The changed pages of a mapped file arrive only when it is closed.
    const open = (): readonly string[] => this.#calls.openForWriting();
    const wait = { clock: this.#clock, timeoutMs: CLOSE_MS, intervalMs: 5 };
    await waitUntil('the files to be closed', () => open().length === 0, wait).catch(() => {
      throw new FaultlineError('still-open', `another process is still writing to ${open().slice(0, 3).join(', ')}`);
    });
    if (this.#blind > 0) this.#folder.writeBack(0);
    const { loss, places, entries, atMs } = this.#folder.cut(request, interrupted, overtaken);
    for (const { folder, name } of places) {
      const text = Buffer.from(`${name}\0`, 'latin1');
      await this.#notify(FORGET_NAME, Buffer.concat([pack(BigInt(folder.id), name.length, 0), text]));
    }
    for (const { id } of entries) await this.#notify(FORGET_FILE, pack(BigInt(id), 0n, 0n));
    const delays = { beforeMs: atMs - beganNs / 1e6, afterMs: this.#clock.now() / 1e6 - atMs };
    return { ...loss, heldSync, delays };
  }

  #receive(request: Request): void {
    this.#reads?.see(request);
    if (request.name === 'fsync') this.#announceSync(request);
    if (request.name === 'interrupt') {
      const waiting = this.#waiting?.get(request.from(0).readBigUInt64LE());
      if (waiting !== undefined) this.#release(waiting);
    } else if (request.name === 'write' && request.entryId === this.#bait?.id)
      void this.#syncAll(request, this.#bait.dirty);
    else if (this.#waiting !== undefined && request.canWait) this.#waiting.set(request.unique, request.copy());
    else if (this.#points.isSet && request.canWait) this.#passTrap(request);
    else this.#answer(request);
  }

  #passTrap(request: Request): void {
    const change = tryOr(() => askedChange(request, this.#folder), undefined);
    const { side, overtakes } = (change && this.#points.meet(change)) ?? {};
    if (side !== 'before') this.#answer(request);
    if (change === undefined || side === undefined) return;
    this.#trapped = side === 'before' ? request.copy() : undefined;
    this.#waiting = new Map(this.#trapped && [[request.unique, this.#trapped]]);
    const { step, path } = change;
    if (side === 'after' && step !== 'extend') this.#frozenAt = { step, path };
    if (side === 'before' && request.name === 'fsync') this.#frozenAt = { step: 'held-sync', path };
    if (overtakes === true)
      this.#frozenAt = { step: 'held-sync', path, overtaken: this.#folder.tree.get(request.entryId) };
  }

  #fail(request: Request, error: FileError): void {
    const { tree } = this.#folder;
    const entry = tree.get(request.entryId);
    if (request.name === 'fsync') this.#folder.failSync(entry);
    if (request.name !== 'write') return this.#reply(request.unique, errnoOf(error));
    const failure = failureOf(request.extent, tree.roomOf(entry));
    this.#refused = new RefusedRest(request.write, failure);
    if (failure.stored === 0) return void this.#refuseWrite(request, failure.error);
    const range = rangeOf(request);
    this.#answer(request.shortenedTo(failure.stored));
    void this.#notify(FORGET_FILE, range);
  }

  /** The kernel has copied the bytes into its cache already, where the program could go on reading them. */
  async #refuseWrite(request: Request, error: FileError): Promise<void> {
    const { tree } = this.#folder;
    const { unique, extent, entryId } = request;
    const forgetting = this.#notify(FORGET_FILE, rangeOf(request));
    const isReadable = extent.at < tree.roomOf(tree.get(entryId)).size;
    // A page that is only partly written stays locked until the answer, and can be dropped only then.
    if (isReadable) await Promise.race([forgetting, sleep(stretched(FORGET_MS))]);
    this.#reply(unique, errnoOf(error));
    await forgetting;
  }

  #announceSync({ entryId }: Request): void {
    if (this.#beforeSync === undefined) return;
    const path = tryOr(() => this.#folder.unsyncedPath(this.#folder.tree.get(entryId)), undefined);
    if (path !== undefined) this.#beforeSync(path);
  }

  /**
   * Handles a signal to a caller that waits. A killed process cannot exit without an answer, and its call is dropped.
   * One that lives on keeps waiting, because a disk never fails a call for that reason.
   */
  #release(request: Request): void {
    const { unique, thread } = request;
    if (this.#waiting?.has(unique) !== true) return;
    const isKilled = hasKillPending(thread);
    if (isKilled === false) {
      setTimeout(() => this.#release(request), LOOK_MS);
      return;
    }
    this.#waiting.delete(unique);
    if (isKilled === true) this.#reply(unique, -EINTR);
    else this.#answer(request);
  }

  /** Handles a `sync`. Whatever is written until the bait is dirty again is durable too. */
  async #syncAll(request: Request, dirty: () => Promise<void>): Promise<void> {
    this.#reply(request.unique, 0, pack(request.u32(16), 0));
    this.#blind++;
    await dirty();
    this.#folder.writeBack(0);
    this.#blind--;
  }

  #freeze(step: Interrupted, path: string): void {
    this.#waiting ??= new Map();
    this.#frozenAt = { step, path };
    clearTimeout(this.#thawTimer);
    this.#thawTimer = setTimeout(() => this.#thaw(), stretched(FROZEN_MS));
  }

  #thaw(): void {
    const waiting = [...(this.#waiting?.values() ?? [])];
    clearTimeout(this.#thawTimer);
    this.#waiting = undefined;
    this.#frozenAt = undefined;
    for (const request of waiting) this.#answer(request);
  }

  #answer(request: Request, isRetry = false): void {
    const { name, unique } = request;
    if (name === undefined || name === 'interrupt') return this.#reply(unique, -ENOSYS);
    if (name === 'write' && this.#refused?.isRetriedBy(request.write) === true)
      return void this.#refuseWrite(request, this.#refused.error);
    let body: Buffer | undefined;
    try {
      body = this.#calls[name](request);
    } catch (error) {
      const { errno, code = '' } = error as NodeJS.ErrnoException;
      if (errno === undefined || OWN_ERRORS.has(code)) throw error;
      if (code !== 'ENOSPC' || isRetry) return this.#reply(unique, errno);
      // Removed files take space until their removal is durable.
      this.#folder.writeBack(0);
      return this.#answer(request, true);
    }
    if (body !== undefined) this.#reply(unique, 0, body);
  }

  #reply(unique: bigint, error: number, body: Buffer = NOTHING): void {
    if (this.#isUnmounted) return;
    const length = HEADER + body.length;
    SHORT_ANSWER.writeUInt32LE(length, 0);
    SHORT_ANSWER.writeInt32LE(error, 4);
    SHORT_ANSWER.writeBigUInt64LE(unique, 8);
    try {
      if (length > SHORT_ANSWER.length) fs.writevSync(this.#device, [SHORT_ANSWER.subarray(0, HEADER), body]);
      else {
        SHORT_ANSWER.set(body, HEADER);
        fs.writeSync(this.#device, SHORT_ANSWER, 0, length);
      }
    } catch (failure) {
      // The request is gone, because the folder is being unmounted.
      if ((failure as NodeJS.ErrnoException).code !== 'ENOENT') throw failure;
    }
  }

  /** Makes the kernel drop something from its caches. It may send a request first, so this must not block. */
  async #notify(code: number, body: Buffer): Promise<void> {
    if (this.#isUnmounted) return;
    const message = Buffer.concat([pack(HEADER + body.length, code, 0n), body]);
    await promisify(fs.write)(this.#device, message).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error;
    });
  }
}

/** The file and the bytes of a write, as FORGET_FILE names them. */
function rangeOf({ entryId, extent }: Request): Buffer {
  return pack(BigInt(entryId), BigInt(extent.at), BigInt(extent.length));
}

/** Whether SIGKILL is pending for a thread. Undefined if the thread is not visible. */
function hasKillPending(thread: number): boolean | undefined {
  const mask = /^SigPnd:\s*(\w+)/m.exec(readOrEmpty(`/proc/${thread}/status`))?.[1];
  return mask === undefined ? undefined : (Number.parseInt(mask.slice(-4), 16) & (1 << (SIGKILL - 1))) !== 0;
}
