/** A long reader reaches a client file as a transaction whose second step is `['pause', null, milliseconds]`. */
import type { Call } from '../../src/plugin/client.js';

export const PAUSE_STEP = 'pause';

export function withPauseStep(call: Call, pauseMs: number | undefined): Call {
  if (pauseMs === undefined) return call;
  const [first, ...others] = call.value as readonly unknown[];
  return { ...call, value: [first, [PAUSE_STEP, null, pauseMs], ...others] };
}

/** Removes the item for the pause from a result that has one for each step. */
export function withoutPauseResult(call: Call, result: unknown): unknown {
  if (call.pauseMs === undefined || !Array.isArray(result)) return result;
  return result.length - 1 === (call.value as readonly unknown[]).length ? result.toSpliced(1, 1) : result;
}
