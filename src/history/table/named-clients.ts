import type { Op, OpType } from '../op.js';

/** Whether clients do something of that name. A nemesis does other things. */
export type IsOperation = (f: string) => boolean;

/** Events that are not judged: their process began with an unknown operation, or is a nemesis that acts as a client. */
export interface PassedOver {
  readonly process: string;
  readonly f: string;
  readonly events: number;
  /** It is a client all the same. */
  readonly isClient: boolean;
}

const GREATEST = 2 ** 31 - 1;

/**
 * Whether an event of a process with a name is a client's. `isOpen`: the process has an open operation; what stands
 * alone is a note.
 */
export function isNamedClient(
  process: string,
  { type, f }: { readonly type: OpType; readonly f: string },
  isOpen: boolean,
  isOperation: IsOperation,
): boolean {
  return !process.startsWith('nemesis') && isOperation(f) && (type !== 'info' || isOpen);
}

/** Gives numbers to clients that have names, or numbers too great for a column. */
export class NamedClients {
  readonly #isOperation: IsOperation;
  /** Below 0 until all numbers of others are known. */
  readonly #numbers = new Map<string, number>();
  readonly #passedOver = new Map<string, { readonly f: string; events: number }>();

  constructor(isOperation: IsOperation) {
    this.#isOperation = isOperation;
  }

  /** The number of the client that an event is of; undefined: it is no client's. */
  numberOf(process: string, event: Pick<Op, 'type' | 'f'>): number | undefined {
    const known = this.#numbers.get(process);
    if (known !== undefined) return known;
    if (isNamedClient(process, event, false, this.#isOperation)) return this.numberFor(process);
    const passed = this.#passedOver.get(process);
    if (passed !== undefined) passed.events++;
    else if (event.type === 'invoke' && (!process.startsWith('nemesis') || this.#isOperation(event.f)))
      this.#passedOver.set(process, { f: event.f, events: 1 });
    return undefined;
  }

  /** The number of a client. */
  numberFor(name: string): number {
    const number = this.#numbers.get(name) ?? -1 - this.#numbers.size;
    this.#numbers.set(name, number);
    return number;
  }

  /** What a client is called, given its number. */
  nameOf(number: number): string {
    return number >= 0 ? String(number) : ([...this.#numbers.keys()][-1 - number] ?? '');
  }

  get passedOver(): readonly PassedOver[] {
    return [...this.#passedOver].map(([process, passed]) => ({
      process,
      ...passed,
      isClient:
        !process.startsWith('nemesis') && (this.#numbers.has(process) || this.#isOperation(passed.f.toLowerCase())),
    }));
  }

  /** Puts numbers from 0 up into a column of processes. Gives them by name. */
  settle(column: Int32Array): ReadonlyMap<string, number> {
    if (this.#numbers.size === 0) return this.#numbers;
    const clients = numbersFor(
      this.#numbers.keys(),
      column.filter((process) => process >= 0),
    );
    const numbers = [...clients.values()];
    for (const [row, process] of column.entries()) if (process < 0) column[row] = numbers[-1 - process] as number;
    return clients;
  }
}

/**
 * A number for each name, the one that it ends in where no other client has it. `others`: the numbers of clients that
 * have one.
 */
export function numbersFor(names: Iterable<string>, others: Iterable<number>): ReadonlyMap<string, number> {
  const taken = new Set(others);
  let free = 0;
  return new Map(
    Array.from(names, (name) => {
      const suffix = Number(/\d+$/.exec(name)?.[0] ?? NaN);
      while (taken.has(free)) free++;
      const number = suffix <= GREATEST && !taken.has(suffix) ? suffix : free;
      taken.add(number);
      return [name, number];
    }),
  );
}
