/**
 * Tells a read that is denied because of its round's data from one whose session is gone. A lost session does not come
 * back, so a denial was about the data if another round is read later with the same session.
 */
import type { Key } from '../src/history/op.js';

export class Denials {
  /** The rounds that each session was denied, although it was new. */
  readonly #doubtful = new Map<string, readonly Key[]>();
  readonly #aboutData = new Set<Key>();

  note(session: string, round: Key): void {
    this.#doubtful.set(session, [...this.soFar(session), round]);
  }

  soFar(session: string): readonly Key[] {
    return this.#doubtful.get(session) ?? [];
  }

  /** `rounds` had been denied when a read began that was then served with their session. */
  confirm(rounds: readonly Key[]): void {
    for (const round of rounds) this.#aboutData.add(round);
  }

  isAboutData(round: Key): boolean {
    return this.#aboutData.has(round);
  }
}
