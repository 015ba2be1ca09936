/**
 * Reads every node's own copy of the keys until all copies agree. These reads may lag, so they stay out of the history,
 * whose checkers would take them for stale.
 */
import type { Key } from '../../../src/history/op.js';
import { clientNodes } from '../../../src/control/cluster.js';
import * as gen from '../../../src/generator/index.js';
import { READ_REPLICA, REPLICAS, type ReplicasNote } from '../../../src/history/replicas.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { stretched } from '../../../src/time/timeout-factor.js';
import { EXTENSION, inTurn, SLOW_NODES_MS } from './catch-up.js';
import { interpret } from './interpreter.js';
import { clientSettings, nodeOfThread, type Recording } from './recording.js';
import { ReplicaCopies } from './replica-copies.js';

/** A long run compares only this many of its latest keys. */
const MOST_KEYS = 5000;
/** The pause between two passes is this share of the wait so far. */
const PAUSE = { share: 0.25, leastMs: 100 };
/** A node that gives no answer is waited for this long. Whether it must answer is for the check of liveness to say. */
const SILENCE_MS = 5000;

/** A replica cannot be blamed unless the cluster `isHealed`, so the note then says that nothing was compared. */
export async function compareReplicas(recording: Recording, isHealed: boolean): Promise<void> {
  const copies = copiesOf(recording, isHealed ? [...recording.keys] : []);
  await readOpenKeys(recording, copies);
  const wait = await awaitAgreement(recording, copies);
  if (recording.goesOn)
    recording.recorder.note('runner', REPLICAS, { ...copies.summary(), ...wait } satisfies ReplicasNote);
}

/** Waits until the copies of each key have agreed once. The load may go on meanwhile. */
export async function untilCopiesAgree(recording: Recording, signal: AbortSignal): Promise<void> {
  const copies = copiesOf(recording, [...recording.keys]);
  for (;;) {
    await readOpenKeys(recording, copies);
    const [key] = copies.open;
    if (key === undefined) return;
    await recording.run.clock.sleep(PAUSE.leastMs, signal).catch(() => {
      throw new Error(`the nodes' copies of ${key} do not agree`);
    });
  }
}

function copiesOf({ run }: Recording, keys: readonly Key[]): ReplicaCopies {
  const nodes = clientNodes(run.cluster).map(({ name }) => name);
  return new ReplicaCopies(keys.slice(-MOST_KEYS), nodes, run.operations?.[READ_REPLICA]?.result === 'unordered');
}

/** Copies that differ get the whole bound after their last change, because a node may catch up in leaps. */
async function awaitAgreement(recording: Recording, copies: ReplicaCopies) {
  const { plan, run, halted } = recording;
  const leastMs = plan.isBoundFixed === true ? 0 : stretched(SLOW_NODES_MS);
  const fromNs = run.clock.now();
  const elapsedMs = (): number => Math.round((run.clock.now() - fromNs) / NS_PER_MS);
  let waitedMs = 0;
  let changedMs = 0;
  let hasDiffered = false;
  while (copies.open.length > 0 && recording.goesOn) {
    const boundMs = Math.max(recording.livenessBoundMs, leastMs);
    // A node that has differed is asked for the whole bound, even if it misses some passes.
    hasDiffered ||= copies.differing.length > 0;
    const leftMs = changedMs + (hasDiffered ? boundMs : stretched(SILENCE_MS)) - waitedMs;
    if (leftMs <= 0) break;
    if (waitedMs > EXTENSION.mostBounds * boundMs) return { waitedMs, isChanging: true };
    const pauseMs = Math.max(PAUSE.leastMs, Math.min(PAUSE.share * waitedMs, leftMs));
    await run.clock.sleep(pauseMs, halted).catch(() => undefined);
    waitedMs = elapsedMs();
    const { changes } = copies;
    await readOpenKeys(recording, copies);
    if (copies.changes > changes) changedMs = elapsedMs();
  }
  return { waitedMs, isChanging: false };
}

/** Makes one pass, with one client at each node. */
async function readOpenKeys({ run, answerMs, halted }: Recording, copies: ReplicaCopies): Promise<void> {
  const keys = copies.open;
  copies.forget(keys);
  const reads = keys.map((key) => ({ f: READ_REPLICA, key, value: null }));
  const threads = clientNodes(run.cluster).length;
  const atNode = (_: unknown, thread: number) => gen.onThreads((other) => other === thread, inTurn(reads));
  let index = 0;
  await interpret({
    ...clientSettings(run, answerMs),
    threads,
    generator: gen.any(...Array.from({ length: threads }, atNode)),
    record: (event) => {
      const { name } = nodeOfThread(run, Number(event.process) % threads);
      // A driver that routes may have asked another node.
      if ((event.node ?? name) === name) copies.observe(name, event);
      return { ...event, index: index++, time: run.clock.now() };
    },
    signal: halted,
  });
}
