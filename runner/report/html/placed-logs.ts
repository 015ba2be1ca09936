import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { placeLines, withYear, type PlacedLines } from '../../analysis/log-lines.js';
import type { LogFile } from '../../store/node-logs.js';

export interface PlacedLogs extends PlacedLines {
  /** The number of lines that are left out, by the name that the page gives their source. */
  readonly omitted: Readonly<Record<string, number>>;
}

/** Merges the logs in time order. `zeroWallMs` is the controller's wall clock time at the start of the run. */
export function placeLogs(logs: readonly LogFile[], history: AnalyzedHistory, zeroWallMs: number): PlacedLogs {
  const { names } = history.spans;
  const dated = logs.map((log) => ({ ...log, lines: log.lines.map((line) => withYear(line, zeroWallMs)) }));
  const shortened = logs.filter((log) => log.omitted > 0);
  const omitted = Object.fromEntries(shortened.map((log) => [names.source(log.source), log.omitted]));
  return { ...placeLines(dated, history.recorded, zeroWallMs), omitted };
}
