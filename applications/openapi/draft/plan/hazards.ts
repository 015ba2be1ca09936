/** The operations that a draft must not send. What one copy has shown about them holds for the next. */
import type { Operation } from '../../document/types.js';
import { Setback } from './setback.js';

/** Such as `POST /notes/{id}/close`. */
export function nameOf({ method, path }: Operation): string {
  return `${method} ${path}`;
}

export class Hazards {
  readonly #setbacks = new Map<string, Setback>();
  /** One of these has stopped a server, perhaps only some time after its answer. */
  readonly #suspects = new Set<string>();
  /** The operations before the first stop, of which the last was blamed without that wait. */
  #beforeFirstStop: readonly string[] | undefined;

  /** `unwanted` has the names of the operations that the user has ruled out. */
  constructor(unwanted: readonly string[] = []) {
    for (const name of unwanted) this.#setbacks.set(name, new Setback('unwanted'));
  }

  against(operation: Operation): Setback | undefined {
    return this.#setbacks.get(nameOf(operation));
  }

  /** Whether the server must be watched for a while after this operation. */
  isSuspect(name: string): boolean {
    return this.#suspects.has(name);
  }

  noteLogout(name: string): void {
    this.#setbacks.set(name, new Setback('logout'));
  }

  /** `recent` has the operations that the server got just before it stopped, in their order. */
  noteStop(recent: readonly string[]): void {
    const last = recent.at(-1) ?? '';
    const first = this.#beforeFirstStop;
    if (first === undefined || this.isSuspect(last)) {
      this.#beforeFirstStop ??= recent;
      this.#setbacks.set(last, new Setback('stop'));
      return;
    }
    // A second stop casts doubt on the first blame.
    const blamed = first.at(-1) ?? '';
    if (!this.isSuspect(blamed)) this.#setbacks.delete(blamed);
    for (const name of [...first, ...recent]) this.#suspects.add(name);
  }
}
