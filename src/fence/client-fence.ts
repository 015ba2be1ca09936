/**
 * What keeps the clients of a private copy from the user's own servers. The cluster says which those are. This file
 * connects it with the code that starts clients, which is the same for every cluster.
 */
import type { Argv } from './kernel-fence.js';

/** The code of the error that ends a run whose client has turned to the original, or cannot be kept from it. */
export const REACHES_ORIGINAL = 'reaches-original';

export interface ClientFence {
  /** The command that runs a client's program inside the fence. It may be `argv` itself. May throw like `tolerate`. */
  around(argv: Argv): Argv;
  /** Throws a usage error if code that the fence cannot hold, such as "a native driver", could be led astray. */
  tolerate(what: string): void;
}

let current: ClientFence | undefined;
/** Code beyond the fence that stays in this process, and so concerns every later copy. */
let lasting: string | undefined;

/** Fences the clients of this process until the result is disposed. Throws like `tolerate`. */
export function useClientFence(fence: ClientFence): Disposable {
  if (lasting !== undefined) fence.tolerate(lasting);
  current = fence;
  return { [Symbol.dispose]: () => void (current = current === fence ? undefined : current) };
}

/** The fence of the copy that is running, if there is one. */
export function clientFence(): ClientFence | undefined {
  return current;
}

/** Call it before a client gets lasting means to connect that no fence sees. Throws like `tolerate`. */
export function noteUnfenced(what: string): void {
  lasting ??= what;
  current?.tolerate(what);
}
