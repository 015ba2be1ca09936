import { html, type Markup } from '../report/html/escape.js';
import { verdictWord, type RunRow } from '../store/run-row.js';

/**
 * How a stored run stands: its verdict (`stuck`: safe, but it made no progress), `running`, or `unfinished` if it was
 * cut short.
 */
export const RUN_STATES = ['invalid', 'stuck', 'crashed', 'unknown', 'valid', 'running', 'unfinished'] as const;
export type RunState = (typeof RUN_STATES)[number];

/** A stored run as the pages list it. */
export interface ListedRun extends RunRow {
  readonly state: RunState;
  /** Its folder is not here; the run is known from the index. */
  readonly isGone?: boolean;
}

/** Whether a run found a violation that was not expected, or missed one that was. */
export function hasFailed({ state, verdict, expected, interrupted }: ListedRun): boolean {
  if (state === 'crashed') return true;
  if (expected === undefined) return verdict === 'invalid';
  return state !== expected && verdict !== 'unfinished' && interrupted !== true;
}

/** Each state has a shape of its own, so that color is never needed: a path in a box of 12 by 12. */
const SHAPES: Readonly<Record<RunState, string>> = {
  valid: 'M2 6.5 5 9.5 10 3',
  invalid: 'M2.5 2.5 9.5 9.5M9.5 2.5 2.5 9.5',
  stuck: 'M4 2.5v7M8 2.5v7',
  crashed: 'M6 2v5M6 9.6v.5',
  unknown: 'M4 4.3a2 2 0 1 1 3 1.7c-.7.4-1 .8-1 1.5M6 9.6v.5',
  running: 'M4 2.5 9.5 6 4 9.5z',
  unfinished: 'M6 2a4 4 0 1 0 4 4',
};

/** The state of a row; whether an unfinished run still goes on is for others to say. */
export function stateOf(row: Pick<RunRow, 'verdict' | 'kind' | 'crashed'>, running = false): RunState {
  const word = verdictWord(row);
  return word === 'unfinished' && running ? 'running' : (RUN_STATES.find((state) => state === word) ?? 'unknown');
}

/** Shape and word. */
export function stateMark(state: RunState): Markup {
  return html`<span class="state ${state}">${stateShape(state)}${state}</span>`;
}

/** The shape alone, for where the word stands in an accessible name. */
export function stateShape(state: RunState): Markup {
  return html`<svg viewBox="0 0 12 12" width="12" height="12" aria-hidden="true"><path d="${SHAPES[state]}"/></svg>`;
}
