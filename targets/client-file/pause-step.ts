/** A long reader reaches a client file as a transaction whose second step is `['pause', null, milliseconds]`. */
import type { Call } from '../../src/plugin/client.js';
import type { Exports } from './members.js';

const PAUSE = 'pause';

/** Only `extraSteps = ['pause']` asks for the step. Any other export of this name is the file's own. */
export function knowsPauseStep({ extraSteps }: Exports): boolean {
  return Array.isArray(extraSteps) && extraSteps.includes(PAUSE);
}

export function withPauseStep(call: Call, pauseMs: number | undefined): Call {
  if (pauseMs === undefined) return call;
  const [first, ...others] = call.value as readonly unknown[];
  return { ...call, value: [first, [PAUSE, null, pauseMs], ...others] };
}

/** Removes the item for the pause from a result that has one for each step. */
export function withoutPauseResult(call: Call, result: unknown): unknown {
  if (call.pauseMs === undefined || !Array.isArray(result)) return result;
  return result.length - 1 === (call.value as readonly unknown[]).length ? result.toSpliced(1, 1) : result;
}
