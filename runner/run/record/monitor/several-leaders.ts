import type { SeveralLeadersNote } from '../../../../src/history/notes.js';

/** Only the first polls that show a leader count. Later, a fault may leave an old leader beside its successor. */
const FIRST_POLLS = 10;
/** Two leaders in fewer polls may be the end of an election. */
const TELLING_POLLS = 3;

/** Notices a system that has several leaders from the start, as one with shards does. */
export class SeveralLeaders {
  #polls = 0;
  #pollsWithSeveral = 0;

  constructor(private readonly note: (leaders: SeveralLeadersNote) => void) {}

  /** Takes the nodes that lead according to one poll. */
  observe(leaders: readonly string[]): void {
    if (leaders.length === 0) return;
    this.#polls += 1;
    if (this.#polls > FIRST_POLLS || leaders.length === 1) return;
    this.#pollsWithSeveral += 1;
    if (this.#pollsWithSeveral === TELLING_POLLS) this.note(leaders.toSorted());
  }
}
