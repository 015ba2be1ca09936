import { NS_PER_MS, type MessageHit, type RecordedHit } from '../../src/internal.js';
import { labelOf } from './message-label.js';

/** The most hits that one fault records. The evidence counts all. */
const MAX_RECORDED = 1000;

/** What the history keeps of the hits of a fault that has ended at `endNs`. */
export function recordedHits(hits: readonly MessageHit[], endNs: number): readonly RecordedHit[] {
  return hits.slice(0, MAX_RECORDED).map((hit) => recorded(hit, endNs));
}

/** Leaves out the message's bytes. A hold lasts no longer than its fault. */
function recorded(hit: MessageHit, endNs: number): RecordedHit {
  const { timeNs, from, to, isReply, holdMs } = hit;
  const label = labelOf(hit);
  const leftMs = Math.max(0, Math.round((endNs - timeNs) / NS_PER_MS));
  return {
    timeNs,
    from,
    to,
    ...(isReply !== undefined && { isReply }),
    ...(holdMs !== undefined && { holdMs: Math.min(Math.round(holdMs), leftMs) }),
    ...(label !== undefined && { label }),
  };
}
