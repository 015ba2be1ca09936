/** Gives findings the data from which reports draw a log: a few offsets, and what was sent and read there. */
import {
  canonical,
  OUTCOME,
  shorten,
  stepKey,
  type Anomaly,
  type AnomalyLog,
  type AnomalyLogCell,
  type AnomalyLogRow,
  type AnomalyPartition,
} from '../../../src/internal.js';
import { NONE, type Ledger } from '../ledger.js';
import type { Replay } from '../replay.js';
import type { MarkedFinding } from './marks.js';
import { anchorOf, chosenPasses, Passes, type Pass } from './passes.js';
import { fillWindows, Window, type Cell } from './windows.js';

/** Of each kind, this many findings are drawn: those with the fewest operations, which reports show first. */
const MAX_DRAWN = 5;
const MAX_PARTITIONS = 6;
/** The rows of a drawing are shared among its partitions. */
const MAX_ROWS = 7;
const MIN_ROWS = 4;
const MAX_TEXT = 24;

type Records = Pick<ReadonlySet<number>, 'has'>;

/** The sends of the `lost` records are marked wherever they show. */
export function withDrawings(
  findings: readonly MarkedFinding[],
  ledger: Ledger,
  replay: Replay,
  lost: Records,
): readonly Anomaly[] {
  const windows = new Map(simplestOf(findings).map((finding) => [finding, windowsOf(finding, ledger)]));
  fillWindows(ledger, replay, [...windows.values()].flat());
  const drawer = new Drawer(ledger, replay, lost);
  return findings.map((finding) => {
    const { marks: _, ...anomaly } = finding;
    const own = windows.get(finding);
    return own === undefined ? anomaly : { ...anomaly, log: drawer.draw(finding, own) };
  });
}

function simplestOf(findings: readonly MarkedFinding[]): readonly MarkedFinding[] {
  const sorted = findings.toSorted((a, b) => a.ops.length - b.ops.length);
  const kinds = new Set(findings.map(({ kind }) => kind));
  return [...kinds].flatMap((kind) => sorted.filter((finding) => finding.kind === kind).slice(0, MAX_DRAWN));
}

/** A window for each partition, beginning with those in which something is wrong. */
function windowsOf(finding: MarkedFinding, ledger: Ledger): readonly Window[] {
  const marks = finding.marks
    .filter(({ row }) => row !== NONE)
    .sort((a, b) => Number(b.isWrong ?? false) - Number(a.isWrong ?? false));
  const partitions = [...new Set(marks.map(({ partition }) => partition))].slice(0, MAX_PARTITIONS);
  return partitions.map((partition) => {
    const own = marks.filter((mark) => mark.partition === partition);
    return new Window(ledger, partition, own);
  });
}

class Drawer {
  readonly #ledger: Ledger;
  readonly #replay: Replay;
  readonly #lost: Records;
  readonly #passes: Passes;

  constructor(ledger: Ledger, replay: Replay, lost: Records) {
    this.#ledger = ledger;
    this.#replay = replay;
    this.#lost = lost;
    this.#passes = new Passes(ledger, replay);
  }

  draw({ marks, story = [] }: MarkedFinding, windows: readonly Window[]): AnomalyLog {
    // Reports put the faults of the story between the rows.
    const breaks = story.filter(({ client }) => client === undefined).flatMap(({ time }) => time ?? []);
    const room = Math.max(MIN_ROWS, Math.floor(MAX_ROWS / windows.length));
    const omitted = new Set(marks.map(({ partition }) => partition)).size - windows.length;
    const partitions = windows.map((window) => this.#partition(window, breaks, room));
    return { partitions, ...(omitted > 0 && { omitted }) };
  }

  #partition(window: Window, breaks: readonly number[], room: number): AnomalyPartition {
    const all = this.#passes.through(window, breaks);
    const shown = chosenPasses(all, window, room);
    const subjects = new Set(window.marks.map(({ record }) => record).filter((record) => record !== NONE));
    const represented = shown.reduce((sum, { alike }) => sum + 1 + alike, 0);
    const isPartial = represented < all.length || window.sends.dropped + window.polls.dropped > 0;
    return {
      name: stepKey(window.partition.name),
      columns: window.columns.map(({ place, isAfterGap }) => ({
        ...(place >= 0 && { offset: shorten(this.#ledger.showOffset(place), MAX_TEXT) }),
        ...(isAfterGap && { isAfterGap }),
      })),
      rows: shown.map((pass) => this.#row(pass, anchorOf(pass, window), subjects)),
      ...(isPartial && { isPartial }),
    };
  }

  #row(pass: Pass, { row }: Cell, subjects: ReadonlySet<number>): AnomalyLogRow {
    const { isSend, cells, alike } = pass;
    const { table } = this.#ledger;
    const clients = new Set(cells.map((cell) => table.process[cell.row])).size;
    const [node, ...otherNodes] = new Set(cells.map((cell) => this.#passes.nodeOf(cell.row)));
    const group = isSend ? undefined : this.#replay.groupAt(row)?.name;
    const time = this.#passes.timeOf(row, isSend);
    const outcome = this.#outcomeOf(row, isSend);
    return {
      client: clients > 1 ? `${clients} processes` : `process ${table.operation(row).invoke.process}`,
      ...(isSend && { isSend }),
      ...(group !== undefined && { group: shorten(group, MAX_TEXT) }),
      ...(node !== undefined && otherNodes.length === 0 && { node }),
      ...(time !== undefined && { time }),
      ...(outcome !== undefined && { outcome }),
      ...(alike > 0 && { alike }),
      cells: cells.map((cell) => this.#cell(cell, isSend, subjects)),
    };
  }

  #outcomeOf(row: number, isSend: boolean): string | undefined {
    const ledger = this.#ledger;
    const outcome = ledger.table.outcome[row];
    if (outcome === OUTCOME.ok) return undefined;
    if (outcome === OUTCOME.fail) return ledger.isTransaction(row) ? 'aborted' : 'failed';
    return isSend ? 'not confirmed' : 'outcome unknown';
  }

  #cell(cell: Cell, isSend: boolean, subjects: ReadonlySet<number>): AnomalyLogCell {
    const { row, column, record, mark } = cell;
    const ledger = this.#ledger;
    const isLost = isSend && this.#lost.has(record);
    const note = mark?.note ?? (isLost ? 'lost' : undefined);
    const isPlacedByOthers = record !== NONE && !cell.hasOffset && ledger.home[record] !== NONE;
    return {
      column,
      event: ledger.begin(row),
      ...(record !== NONE && { value: shorten(canonical(ledger.value(record)), MAX_TEXT) }),
      ...(note !== undefined && { note }),
      ...(subjects.has(record) && { isSubject: true }),
      ...(isPlacedByOthers && { isPlacedByOthers }),
      ...((mark?.isWrong ?? isLost) && { wrong: true }),
    };
  }
}
