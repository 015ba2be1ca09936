import { messageOf, type Node } from '../../src/internal.js';

/** What `Node.seenClocks` returns. */
export type SeenClocks = Readonly<Record<string, string>>;

const UNUSED = 'was not seen to read the skewed clock';

/** The obstacle of a fault that no program was seen to be subject to. */
export const UNNOTICED = `the program ${UNUSED}; if it uses the time, return that as wallMs from status`;

/**
 * Looks for evidence that a node's program reads the clock that faultline sets. A program that asks the kernel
 * directly, or never asks for the time, is not affected, although its clock shows the skew from outside.
 */
export class ClockUse {
  readonly #node: Node;
  #before: SeenClocks;
  #isSeen: boolean;
  #failure: string | undefined;

  /** `before` is from before the fault. A node without `seenClocks` vouches for its program. */
  constructor(node: Node, before: SeenClocks = {}) {
    this.#node = node;
    this.#before = before;
    this.#isSeen = node.seenClocks === undefined;
  }

  get isSeen(): boolean {
    return this.#isSeen;
  }

  /** Says why there is no evidence. */
  get lack(): string {
    return `its program ${UNUSED}${this.#failure === undefined ? '' : `: ${this.#failure}`}`;
  }

  /** Notes that the program has reported its time by itself. */
  confirm(): void {
    this.#isSeen = true;
  }

  /** Only a change within one process counts, because a new one may have inherited its trace. */
  async look(): Promise<void> {
    try {
      const now = (await this.#node.seenClocks?.()) ?? {};
      this.#isSeen ||= Object.entries(now).some(([place, seen]) => (this.#before[place] ?? seen) !== seen);
      this.#before = { ...this.#before, ...now };
      this.#failure = undefined;
    } catch (error) {
      this.#failure = messageOf(error).replace(`${this.#node.name}: `, '');
    }
  }
}
