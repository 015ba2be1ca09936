import type { Op, OpType, ProcessId } from '../op.js';

const TRAILING_DIGITS = /\d+$/;

/** Returns whether `f` names a client operation, as opposed to an action of a nemesis. */
export type IsOperation = (f: string) => boolean;

/**
 * Events that are not checked, because their process began with an unknown operation or is a nemesis acting as a
 * client.
 */
export interface PassedOver {
  readonly process: string;
  readonly f: string;
  readonly events: number;
  /** Whether the process is nevertheless a client. */
  readonly isClient: boolean;
}

const MAX_PROCESS = 2 ** 31 - 1;
/** Large process numbers are listed only for a warning, which names a few. */
const LISTED_NUMBERS = 100;

/**
 * Returns whether an event of a named process belongs to a client. `isOpen` says whether the process has an open
 * operation; without one, an `info` event is only a note.
 */
export function isNamedClient(
  process: string,
  { type, f }: { readonly type: OpType; readonly f: string },
  isOpen: boolean,
  isOperation: IsOperation,
): boolean {
  return mayBeClient(process) && isOperation(f) && (type !== 'info' || isOpen);
}

/** Whether a process can be a client, whatever the model. */
export const mayBeClient = (process: ProcessId): boolean =>
  typeof process === 'number' || !process.startsWith('nemesis');

/** Assigns numbers to clients that have names, or numbers too large for a column. */
export class NamedClients {
  readonly #isOperation: IsOperation;
  /** Provisional numbers, which are negative until the numbers of all other clients are known. */
  readonly #numbers = new Map<string, number>();
  readonly #names: (string | number)[] = [];
  readonly #passedOver = new Map<string, { readonly f: string; events: number }>();

  constructor(isOperation: IsOperation) {
    this.#isOperation = isOperation;
  }

  /** Returns the number of an event's client, or undefined if the event is not from a client. */
  numberOf(process: string, event: Pick<Op, 'type' | 'f'>): number | undefined {
    const known = this.#numbers.get(process);
    if (known !== undefined) return known;
    if (isNamedClient(process, event, false, this.#isOperation)) return this.add(process);
    const passed = this.#passedOver.get(process);
    if (passed !== undefined) passed.events++;
    else if (event.type === 'invoke' && (!process.startsWith('nemesis') || this.#isOperation(event.f)))
      this.#passedOver.set(process, { f: event.f, events: 1 });
    return undefined;
  }

  find(name: string): number | undefined {
    return this.#numbers.get(name);
  }

  /** Returns the number for a new client. */
  add(name: string | number): number {
    const number = -this.#names.push(name);
    if (typeof name === 'string') this.#numbers.set(name, number);
    return number;
  }

  /** Returns the name of the client with this number. */
  nameOf(number: number): string {
    return String(number >= 0 ? number : this.#names[~number]);
  }

  get passedOver(): readonly PassedOver[] {
    return [...this.#passedOver].map(([process, passed]) => ({
      process,
      ...passed,
      isClient:
        !process.startsWith('nemesis') && (this.#numbers.has(process) || this.#isOperation(passed.f.toLowerCase())),
    }));
  }

  /** Replaces the provisional numbers in a process column with final ones, and returns those by name. */
  settle(column: Int32Array): ReadonlyMap<string, number> {
    const clients = new Map<string, number>();
    if (this.#names.length === 0) return clients;
    const others = new Set<number>();
    for (let row = 0; row < column.length; row++) if ((column[row] as number) >= 0) others.add(column[row] as number);
    const numberFor = numbering(others);
    const numbers = this.#names.map((name, n) => {
      const number = numberFor(name);
      if (typeof name === 'string' || n < LISTED_NUMBERS) clients.set(String(name), number);
      return number;
    });
    for (let row = 0; row < column.length; row++)
      if ((column[row] as number) < 0) column[row] = numbers[~(column[row] as number)] as number;
    return clients;
  }
}

/** Assigns a number to each name, preferring its numeric suffix. `others` lists the numbers that are already taken. */
export function numbersFor(names: Iterable<string>, others: Iterable<number>): ReadonlyMap<string, number> {
  const numberFor = numbering(new Set(others));
  return new Map(Array.from(names, (name) => [name, numberFor(name)]));
}

function numbering(taken: Set<number>): (name: string | number) => number {
  let free = 0;
  return (name) => {
    const suffix = typeof name === 'number' ? name : Number(TRAILING_DIGITS.exec(name)?.[0] ?? NaN);
    if (suffix >= free && suffix <= MAX_PROCESS && !taken.has(suffix)) {
      taken.add(suffix);
      return suffix;
    }
    while (taken.has(free)) free++;
    return free++;
  };
}
