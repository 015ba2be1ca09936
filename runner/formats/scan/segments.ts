import { ZERO } from '../ascii.js';

/** The longest segment. This many bytes must follow any offset at which one is looked for. */
export const LONGEST_SEGMENT = 240;
/** In the text of a segment, stands for any digit. */
export const ANY_DIGIT = '\0';
/** The `head` of a segment before a number, which is the code of ANY_DIGIT. */
export const HEAD_OF_NUMBER = 0;

/**
 * The bytes between two values that vary, such as `,"type":"ok","f":"read","value":`. The segments that can begin at
 * one place form a tree, whose forks each look at a byte in which they differ. Forks have the same class, so that the
 * scanner's loop sees only one kind of object.
 */
export class Segment<End> {
  /** For a fork, the offset of its byte, and the segments by that byte. */
  offset = -1;
  readonly branches: (Segment<End> | undefined)[] = [];
  /** The tree of the segments after the value. */
  after: Segment<End> | undefined;
  /** What the event means, if it ends here. */
  end: End | undefined;
  /** The bytes, and the first one of the value. */
  readonly text: string;
  readonly length: number = 0;
  /** The first byte of the value, or HEAD_OF_NUMBER. */
  readonly head: number = 0;
  /** The field that the value belongs to. */
  readonly field: number = 0;
  /** Each eight bytes as a double, the last of which overlaps. Printable bytes never spell NaN or zero. */
  readonly #words = [NaN];
  /** The first four bytes of a shorter segment, and their mask. Bytes 5 to 7 are in its last four. */
  readonly #short = new Int32Array(3);

  /** `text` is ASCII. `head` is empty at the end of an event. */
  constructor(text: string, head: string, field: number) {
    this.text = text + head;
    this.length = text.length;
    this.head = head === '' ? -1 : head.charCodeAt(0);
    this.field = field;
    const bytes = Buffer.from(text.padEnd(4, '\0'), 'latin1');
    this.#short.set([
      bytes.readInt32LE(),
      -1 >>> (8 * Math.max(0, 4 - text.length)),
      bytes.readInt32LE(bytes.length - 4),
    ]);
    for (let at = 0; text.length >= 8 && at < text.length; at += 8)
      this.#words[at >> 3] = bytes.readDoubleLE(Math.min(at, text.length - 8));
  }

  isAt(view: DataView, at: number): boolean {
    const { length } = this;
    if (length < 8) {
      const short = this.#short;
      if ((view.getInt32(at, true) & (short[1] as number)) !== short[0]) return false;
      return length <= 4 || view.getInt32(at + length - 4, true) === short[2];
    }
    const words = this.#words;
    const last = words.length - 1;
    for (let i = 0; i < last; i++) if (view.getFloat64(at + 8 * i, true) !== words[i]) return false;
    return view.getFloat64(at + length - 8, true) === words[last];
  }
}

/** Returns the tree with one more segment. No text may be the beginning of another. */
export function withSegment<End>(tree: Segment<End> | undefined, segment: Segment<End>): Segment<End> {
  if (tree === undefined) return segment;
  const { text } = segment;
  let same = 0;
  while (same < text.length && text[same] === tree.text[same]) same++;
  const isFork = tree.offset >= 0;
  if (isFork && same >= tree.offset) {
    addBranch(tree, segment);
    return tree;
  }
  const fork = new Segment<End>(text, '', 0);
  fork.offset = same;
  addBranch(fork, tree);
  addBranch(fork, segment);
  return fork;
}

/** Puts a segment under its byte of a fork, or under all ten digits. */
function addBranch<End>(fork: Segment<End>, segment: Segment<End>): void {
  const isDigit = segment.text[fork.offset] === ANY_DIGIT;
  const byte = isDigit ? ZERO : segment.text.charCodeAt(fork.offset);
  while (fork.branches.length < 0x80) fork.branches.push(undefined);
  fork.branches.fill(withSegment(fork.branches[byte], segment), byte, byte + (isDigit ? 10 : 1));
}
