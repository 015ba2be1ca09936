import { canonical } from '../../../src/history/canonical.js';
import type { ForeignEvent } from './foreign-event.js';
import { formatError } from './text-error.js';

/** The first number for operations without a process. Each gets its own, because its client is unknown. */
const FIRST = 1_000_000;

interface Call {
  readonly process: number;
  readonly argument: unknown;
  readonly text: string;
  readonly peers: Set<Call>;
}

/** Calls that never complete pile up, so those without placeholders are found by the text of their argument. */
interface Open {
  readonly all: Set<Call>;
  readonly exact: Map<string, Set<Call>>;
  readonly loose: Set<Call>;
}

/**
 * Assigns processes to events that have none. A completion belongs to the open invocation with the same name or, if
 * there are several, to the one whose argument matches its value. Throws FaultlineError `history-format` (usage) unless
 * there is exactly one match, because a guess could change the verdict.
 */
export class Nameless {
  readonly #source: string;
  /** By their name, the open invocations. */
  readonly #open = new Map<string, Open>();
  #next = FIRST;

  constructor(source: string) {
    this.#source = source;
  }

  processOf(event: ForeignEvent): number {
    let open = this.#open.get(event.f);
    if (open === undefined) this.#open.set(event.f, (open = { all: new Set(), exact: new Map(), loose: new Set() }));
    const { all, exact, loose } = open;
    const text = canonical(event.value);
    if (event.type === 'invoke') {
      const peers = hasPlaceholder(event.value) ? loose : (exact.get(text) ?? new Set());
      const call = { process: this.#next++, argument: event.value, text, peers };
      if (peers !== loose) exact.set(text, peers);
      peers.add(call);
      all.add(call);
      return call.process;
    }
    const fitting =
      all.size > 1
        ? [...(exact.get(text) ?? []), ...[...loose].filter(({ argument }) => fits(argument, event.value))]
        : [...all];
    const [only] = fitting;
    if (only === undefined || fitting.length > 1) {
      const why =
        all.size === 0
          ? 'no invocation of that name is open before it'
          : `${all.size} invocations of that name are open before it`;
      throw formatError(
        this.#source,
        event.place,
        `${event.f} (${event.type}) has no process, and ${why}`,
        'Add a process to every event, or put each completion directly after its invocation.',
      );
    }
    all.delete(only);
    only.peers.delete(only);
    if (only.peers !== loose && only.peers.size === 0) exact.delete(only.text);
    return only.process;
  }
}

const hasPlaceholder = (value: unknown): boolean =>
  value === null || (Array.isArray(value) && value.some(hasPlaceholder));

/** Whether a result equals an argument, except where the argument has null placeholders. */
function fits(argument: unknown, value: unknown): boolean {
  if (argument === null) return true;
  if (Array.isArray(argument) && Array.isArray(value))
    return argument.length === value.length && argument.every((item, i) => fits(item, value[i]));
  return canonical(argument) === canonical(value);
}
