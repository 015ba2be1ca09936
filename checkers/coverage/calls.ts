import { firstPosition, OUTCOME, type History, type RecordedFault } from '../../src/internal.js';
import { isAbandonedAt, isAnsweredAt, isOkAt } from '../shared/rows.js';

/** What the clients noticed of the faults. Long readers are left out, as they outlast a fault without being held up. */
export class Calls {
  /** When the first successful write was acknowledged, or Infinity. */
  readonly firstWriteNs: number;
  readonly #history: History;
  /** The codes of the errors with which calls failed even before the first fault. */
  readonly #usualErrors = new Set<string | undefined>();
  /** By row, the latest time at which it or an earlier row completed. */
  #latestEnds: Float64Array | undefined;

  constructor(history: History, firstFaultNs: number) {
    const { table, clients } = history;
    const write = clients.rows.find(
      (row) => isOkAt(table, row) && !table.isLongReader(row) && history.changesData(row),
    );
    this.firstWriteNs = write === undefined ? Infinity : history.completedAt(write);
    this.#history = history;
    for (const row of clients.invokedBetween(-Infinity, firstFaultNs).rows) {
      const failedEarly = table.outcome[row] === OUTCOME.fail && history.completedAt(row) < firstFaultNs;
      if (failedEarly && this.#isUnanswered(row)) this.#usualErrors.add(table.errorOf(row)?.code);
    }
  }

  /** Whether a call within a fault went unanswered, with an error that did not occur before the first fault. */
  wereDisturbedBy({ from, undoing }: RecordedFault): boolean {
    const history = this.#history;
    const isDisturbed = (row: number): boolean =>
      this.#isUnanswered(row) && !this.#usualErrors.has(history.table.errorOf(row)?.code);
    const { rows } = history.clients.invokedBetween(from, undoing);
    return rows.some((row) => history.completedAt(row) <= undoing && isDisturbed(row));
  }

  /** Whether a call lasted through the second half of a fault. */
  wereHeldUpBy({ from, undoing }: RecordedFault): boolean {
    const history = this.#history;
    const middle = (from + undoing) / 2;
    const earlier = firstPosition(history.table.size, (row) => history.invokedAt(row) >= middle);
    this.#latestEnds ??= latestEndsIn(history);
    return earlier > 0 && (this.#latestEnds[earlier - 1] as number) >= undoing;
  }

  #isUnanswered(row: number): boolean {
    const { table } = this.#history;
    return !isAnsweredAt(table, row) && !isAbandonedAt(table, row) && !table.isLongReader(row);
  }
}

function latestEndsIn(history: History): Float64Array {
  const { size, completed, isLongReader } = history.table;
  const ends = new Float64Array(size);
  let latest = -Infinity;
  for (let row = 0; row < size; row++) {
    if (completed[row] !== -1 && !isLongReader(row)) latest = Math.max(latest, history.completedAt(row));
    ends[row] = latest;
  }
  return ends;
}
