import type { Op, OpType, ProcessId } from '../op.js';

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
  readonly #passedOver = new Map<string, { readonly f: string; events: number }>();

  constructor(isOperation: IsOperation) {
    this.#isOperation = isOperation;
  }

  /** Returns the number of an event's client, or undefined if the event is not from a client. */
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

  find(name: string): number | undefined {
    return this.#numbers.get(name);
  }

  /** Returns a client's number, assigning one if necessary. */
  numberFor(name: string): number {
    const number = this.#numbers.get(name) ?? -1 - this.#numbers.size;
    this.#numbers.set(name, number);
    return number;
  }

  /** Returns the name of the client with this number. */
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

  /** Replaces the provisional numbers in a process column with final ones, and returns those by name. */
  settle(column: Int32Array): ReadonlyMap<string, number> {
    if (this.#numbers.size === 0) return this.#numbers;
    const others = new Set<number>();
    for (let row = 0; row < column.length; row++) if ((column[row] as number) >= 0) others.add(column[row] as number);
    const clients = numbersFor(this.#numbers.keys(), others);
    const numbers = [...clients.values()];
    for (let row = 0; row < column.length; row++)
      if ((column[row] as number) < 0) column[row] = numbers[~(column[row] as number)] as number;
    return clients;
  }
}

/** Assigns a number to each name, preferring its numeric suffix. `others` lists the numbers that are already taken. */
export function numbersFor(names: Iterable<string>, others: Iterable<number>): ReadonlyMap<string, number> {
  const taken = new Set(others);
  let free = 0;
  return new Map(
    Array.from(names, (name) => {
      const suffix = Number(/\d+$/.exec(name)?.[0] ?? NaN);
      while (taken.has(free)) free++;
      const number = suffix <= MAX_PROCESS && !taken.has(suffix) ? suffix : free;
      taken.add(number);
      return [name, number];
    }),
  );
}
