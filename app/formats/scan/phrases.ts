const [SLOT_BITS, WIDTH] = [9, 5];
/** Three words of four bytes cover a phrase. */
const LONGEST = 12;

/**
 * Remembers what short runs of bytes meant, such as `"append"` or `nil`. A history repeats a few of them all the
 * time, and three comparisons then replace the reading of each byte. LONGEST bytes must follow any offset.
 */
export class Phrases {
  /** For each slot: the length, the meaning, and the first, middle and last four bytes. */
  readonly known = new Int32Array(WIDTH << SLOT_BITS);

  /** Whether the phrase in this slot is at `at`. Then `known` has its length at `slot`, and its meaning after that. */
  has(slot: number, view: DataView, at: number): boolean {
    const { known } = this;
    const length = known[slot] as number;
    if (view.getInt32(at, true) !== known[slot + 2]) return false;
    if (length <= 4) return length > 0;
    return (
      view.getInt32(at + (length >> 1) - 2, true) === known[slot + 3] &&
      view.getInt32(at + length - 4, true) === known[slot + 4]
    );
  }

  learn(slot: number, view: DataView, from: number, to: number, meaning: number): void {
    const length = to - from;
    if (length > LONGEST) return;
    const { known } = this;
    known[slot] = length;
    known[slot + 1] = meaning;
    known[slot + 2] = view.getInt32(from, true);
    if (length <= 4) return;
    known[slot + 3] = view.getInt32(from + (length >> 1) - 2, true);
    known[slot + 4] = view.getInt32(to - 4, true);
  }
}

/** The slot of a phrase by its first bytes. */
export const slotOf = (view: DataView, at: number): number =>
  WIDTH * (Math.imul(view.getInt32(at, true), 0x9e3779b1) >>> (32 - SLOT_BITS));
