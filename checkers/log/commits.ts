/** Infers which operations of unknown outcome took effect. A transaction did if a poll returned any of its records. */
import { NEVER, NONE, type Ledger, type Sighting } from './ledger.js';
import { forEachSent } from './walk.js';

export class Commits {
  /** For each such operation, the first read of one of its records. */
  readonly proofs = new Map<number, Sighting>();
  /** Their records that were neither confirmed nor read. `Ledger.send` has the operation of each. */
  readonly owed = new Set<number>();
  /** Records that one of them sent to one partition, each with the next. */
  readonly batched: (readonly [number, number])[] = [];
  readonly #ledger: Ledger;

  /** Adds the offsets that these operations got to the ledger, which must have all polls. */
  constructor(ledger: Ledger, rowsInDoubt: readonly number[]) {
    this.#ledger = ledger;
    for (const row of rowsInDoubt) {
      const proof = this.#proofOf(row);
      if (proof === undefined) continue;
      this.proofs.set(row, proof);
      this.#commit(row);
    }
  }

  /** The read that shows that a record of `owed` must be in the log. */
  proofFor(record: number): Sighting {
    return this.proofs.get(this.#ledger.send[record] as number) as Sighting;
  }

  #proofOf(row: number): Sighting | undefined {
    const ledger = this.#ledger;
    let proof: Sighting | undefined;
    forEachSent(ledger, row, (partition, _, value) => {
      const record = ledger.find(partition, value);
      // A record that was sent again may come from the other send.
      if (ledger.chances(record) !== 1) return;
      const poll = this.#readerOf(record, row);
      if (poll === undefined) return;
      if (proof !== undefined && ledger.end(proof.row) <= ledger.end(poll)) return;
      const isAtHome = ledger.homeWitness[record] === poll;
      proof = { record, slot: isAtHome ? (ledger.home[record] as number) : NONE, row: poll };
    });
    return proof;
  }

  /** A poll of another operation that returned a record after its send had begun. */
  #readerOf(record: number, send: number): number | undefined {
    const ledger = this.#ledger;
    const polls = [ledger.firstRead[record] as number, ledger.lastRead[record] as number];
    return polls.find((poll) => poll !== NONE && poll !== send && ledger.end(poll) > ledger.begin(send));
  }

  #commit(row: number): void {
    const ledger = this.#ledger;
    const lastSent = new Map<number, number>();
    forEachSent(ledger, row, (partition, offset, value) => {
      ledger.reserve(1);
      const record = ledger.see(partition, offset, value, row, false);
      const before = lastSent.get(partition.id);
      if (before !== undefined) this.batched.push([before, record]);
      lastSent.set(partition.id, record);
      if (ledger.confirmed[record] !== NEVER) return;
      ledger.send[record] = row;
      if (ledger.firstRead[record] === NONE) this.owed.add(record);
    });
  }
}
