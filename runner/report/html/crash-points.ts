import type { CrashPoint } from '../../../src/history/crash-points.js';
import { nameFailure, namePoint } from '../../../src/history/step-words.js';
import { capitalized, showCount } from '../../shared/text.js';
import type { StoredCrashPoints } from '../../store/crash-points.js';
import type { StoredResults } from '../../store/schema.js';
import { crashedText, errorsText } from '../crash-points.js';
import { html, type Markup } from './escape.js';
import { folded, section, tableOf } from './parts.js';

const PATHS = 'In a path, # stands for any number.';

export function crashPointsSection(results: StoredResults): Markup | undefined {
  const crashed = crashedText(results);
  if (crashed === undefined) return undefined;
  const summary = html`<p>Nodes were ${crashed} among their file operations. ${PATHS}</p>`;
  const table = tableOf('Crash points', ['point', 'crashes'], rowsOf(results.crashPoints, namePoint), 1);
  return section('crash-points', 'Crash points', summary, folded('Each point', table));
}

export function errorPointsSection(results: StoredResults): Markup | undefined {
  const errors = errorsText(results);
  if (errors === undefined) return undefined;
  const summary = html`<p>Nodes had ${errors} among their file operations. ${PATHS}</p>`;
  const table = tableOf('Disk errors', ['error', 'times'], rowsOf(results.errorPoints, nameFailure), 1);
  return section('error-points', 'Disk errors', summary, folded('Each point', table));
}

/** The points that have not had their turn come first. */
function rowsOf(points: StoredCrashPoints | undefined, name: (point: CrashPoint) => string): string[][] {
  const sorted = (points?.table ?? []).toSorted((a, b) => Math.sign(a.crashes) - Math.sign(b.crashes));
  const text = (point: CrashPoint): string =>
    point.occurrence === undefined ? name(point) : `${name(point)} (occurrence ${point.occurrence})`;
  return sorted.map((point) => [
    point.tier === undefined ? capitalized(text(point)) : `${point.tier}: ${text(point)}`,
    showCount(point.crashes),
  ]);
}
