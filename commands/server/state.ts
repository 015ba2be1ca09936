import { html, type Markup } from '../../runner/report/html/escape.js';
import { verdictWord, type RunRow } from '../../runner/store/run-row.js';

/**
 * The states of a stored run. `stuck` means safe but without progress. A run without a verdict is `running`, `crashed`
 * if an error ended it, or `unfinished` if it was killed.
 */
export const RUN_STATES = ['invalid', 'stuck', 'crashed', 'unknown', 'valid', 'running', 'unfinished'] as const;
export type RunState = (typeof RUN_STATES)[number];

/** A stored run as the pages list it. */
export interface ListedRun extends RunRow {
  readonly state: RunState;
  /** Its folder is not here; the run is known from the index. */
  readonly isGone?: boolean;
}

/** Whether a run crashed, found an unexpected violation, or missed an expected one. */
export function hasFailed({ state, verdict, expected, interrupted, besidesKnown }: ListedRun): boolean {
  if (state === 'crashed') return true;
  if (expected === undefined) return verdict === 'invalid' && besidesKnown === undefined;
  return state !== expected && verdict !== 'unfinished' && interrupted !== true;
}

/** An SVG path in a 12 by 12 box for each state, so that states can be distinguished without color. */
const SHAPES: Readonly<Record<RunState, string>> = {
  valid: 'M2 6.5 5 9.5 10 3',
  invalid: 'M2.5 2.5 9.5 9.5M9.5 2.5 2.5 9.5',
  stuck: 'M4 2.5v7M8 2.5v7',
  crashed: 'M6 2v5M6 9.6v.5',
  unknown: 'M4 4.3a2 2 0 1 1 3 1.7c-.7.4-1 .8-1 1.5M6 9.6v.5',
  running: 'M4 2.5 9.5 6 4 9.5z',
  unfinished: 'M6 2a4 4 0 1 0 4 4',
};

/** Returns the state of a row. The caller determines whether an unfinished run is still running. */
export function stateOf(row: Pick<RunRow, 'verdict' | 'kind' | 'crashed'>, running = false): RunState {
  const word = verdictWord(row);
  return word === 'unfinished' && running ? 'running' : (RUN_STATES.find((state) => state === word) ?? 'unknown');
}

/** The icon and name of a state. */
export function stateMark(state: RunState): Markup {
  return html`<span class="state ${state}">${stateShape(state)}${state}</span>`;
}

/** The icon alone, for elements whose accessible name includes the state. */
export function stateShape(state: RunState): Markup {
  return html`<svg viewBox="0 0 12 12" width="12" height="12" aria-hidden="true"><path d="${SHAPES[state]}"/></svg>`;
}
