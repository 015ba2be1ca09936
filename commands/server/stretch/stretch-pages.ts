import { History } from '../../../src/history/history.js';
import type { Op } from '../../../src/history/op.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import { AnalyzedHistory } from '../../../runner/analysis/analyzed-history.js';
import { nearness } from '../../../runner/analysis/log-lines.js';
import type { Summary } from '../../../runner/report/browser/viewer/format.js';
import type { Stretch } from '../../../runner/report/charts/shares.js';
import { NS_PER_MICRO } from '../../../runner/report/html/tracks.js';
import { FULL_ROOM } from '../../../runner/report/long/room.js';
import { renderStretch } from '../../../runner/report/long/stretch-page.js';
import type { Distance } from '../../../runner/store/log-blocks.js';
import { readLogs, type LogFile } from '../../../runner/store/node-logs.js';
import { FILES, RunFolder } from '../../../runner/store/run-folder.js';
import { findInside, type RunPlace } from '../inside.js';
import { readRunFiles, readSummary, type RunFiles } from '../run-files.js';
import { clientEventsIn, notesIn } from './history-file.js';

/** Two numbers of seconds: `1.2-3.4`. */
const TIME_RANGE = /^(\d+(?:\.\d+)?)-(\d+(?:\.\d+)?)$/;

/** What all stretches of a run have in common. */
interface OpenedRun extends Required<Pick<RunFiles, 'plan' | 'run'>> {
  readonly results: RunFiles['results'];
  readonly summary: Summary;
  readonly historyPath: string;
  readonly notes: readonly Op[];
}

/** Draws any stretch of a run whose report is abridged. It keeps the notes of the run that was last asked for. */
export class StretchPages {
  readonly #root: string;
  #last: { readonly dir: string; readonly opening: Promise<OpenedRun | undefined> } | undefined;

  constructor(root: string) {
    this.#root = root;
  }

  /** `at` is a range of seconds. Undefined if it is not within the run, or if the run has no summary. */
  async pageOf(place: RunPlace, at: string): Promise<string | undefined> {
    const asked = stretchIn(at);
    const opened = asked && (await this.#open(place));
    if (asked === undefined || opened === undefined) return undefined;
    const { plan, run, results, summary, historyPath, notes } = opened;
    const to = Math.min(asked.to, summary.end * NS_PER_MICRO);
    if (to <= asked.from) return undefined;

    const { events, stretch } = await clientEventsIn(historyPath, { ...asked, to }, FULL_ROOM.operations);
    const history = History.from([...notes, ...events].sort((a, b) => a.index - b.index));
    const zeroWallMs = results?.zeroWallMs ?? Date.parse(run.started);
    const logs = await this.#logsOf(place, nearness([(stretch.from + stretch.to) / 2], zeroWallMs));
    const input = { plan, run, results, logs, summary, stretch, isCutShort: stretch.to < to };
    return renderStretch(input, AnalyzedHistory.forReport(history, plan));
  }

  /** Like any other file, a log is not served if a link leads out of the root to it. */
  #logsOf({ dir, path }: RunPlace, distanceOf: Distance): Promise<readonly LogFile[]> {
    const isInside = (log: string): boolean => findInside(this.#root, `${dir}/${log}`.split('/')) !== undefined;
    return readLogs(RunFolder.open(path), distanceOf, isInside);
  }

  async #open(place: RunPlace): Promise<OpenedRun | undefined> {
    if (this.#last?.dir !== place.dir) this.#last = { dir: place.dir, opening: openRun(this.#root, place) };
    const last = this.#last;
    let opened: OpenedRun | undefined;
    try {
      opened = await last.opening;
      return opened;
    } finally {
      // A run that is still going on may have its summary next time.
      if (opened === undefined && this.#last === last) this.#last = undefined;
    }
  }
}

function stretchIn(at: string): Stretch | undefined {
  const [, from, to] = TIME_RANGE.exec(at) ?? [];
  return from === undefined ? undefined : { from: Number(from) * NS_PER_S, to: Number(to) * NS_PER_S };
}

async function openRun(root: string, place: RunPlace): Promise<OpenedRun | undefined> {
  const summary = readSummary(root, place);
  const history = findInside(root, [...place.dir.split('/'), FILES.history]);
  if (summary === undefined || history?.stats.isFile() !== true) return undefined;
  const { plan, run, results } = readRunFiles(place.path);
  if (plan === undefined || run === undefined) return undefined;
  return { plan, run, results, summary, historyPath: history.path, notes: await notesIn(history.path) };
}
