import { canonical } from '../../../src/history/canonical.js';
import type { ForeignEvent } from './foreign-event.js';
import { formatError } from './text-error.js';

/** The first number for operations without a process. Each gets its own, because its client is unknown. */
const FIRST = 1_000_000;

interface Call {
  readonly process: number;
  readonly argument: unknown;
  /** The canonical text of the argument. */
  readonly text: string;
  /** The set in `exact`, or `loose`, that holds this call. */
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
  #source: string;
  /** By their name, the open invocations. */
  readonly #open = new Map<string, Open>();
  #next = FIRST;

  constructor(source: string) {
    this.#source = source;
  }

  /** Keeps the open invocations for the next file of a rotated log. */
  goingOnIn(source: string): this {
    this.#source = source;
    return this;
  }

  processOf(event: ForeignEvent): number {
    const open = this.#openCalls(event.f);
    return event.type === 'invoke' ? this.#invoke(open, event) : this.#complete(open, event);
  }

  /** A process for an operation that has only one event. */
  unused(): number {
    return this.#next++;
  }

  #openCalls(f: string): Open {
    let open = this.#open.get(f);
    if (open === undefined) {
      open = { all: new Set(), exact: new Map(), loose: new Set() };
      this.#open.set(f, open);
    }
    return open;
  }

  #invoke({ all, exact, loose }: Open, { value }: ForeignEvent): number {
    const text = canonical(value);
    const peers = hasPlaceholder(value) ? loose : (exact.get(text) ?? new Set());
    if (peers !== loose) exact.set(text, peers);
    const call = { process: this.#next++, argument: value, text, peers };
    peers.add(call);
    all.add(call);
    return call.process;
  }

  #complete(open: Open, event: ForeignEvent): number {
    const { all, exact, loose } = open;
    const candidates = all.size > 1 ? callsFitting(open, event.value) : [...all];
    const [call] = candidates;
    if (call === undefined || candidates.length > 1) throw this.#unmatched(event, all.size);
    all.delete(call);
    call.peers.delete(call);
    if (call.peers !== loose && call.peers.size === 0) exact.delete(call.text);
    return call.process;
  }

  #unmatched({ f, type, place }: ForeignEvent, openCalls: number): Error {
    const why =
      openCalls === 0
        ? 'no invocation of that name is open before it'
        : `${openCalls} invocations of that name are open before it`;
    const hint = 'Add a process to every event, or put each completion directly after its invocation.';
    return formatError(this.#source, place, `${f} (${type}) has no process, and ${why}`, hint);
  }
}

function callsFitting({ exact, loose }: Open, value: unknown): readonly Call[] {
  const equal = exact.get(canonical(value)) ?? [];
  const withPlaceholders = [...loose].filter(({ argument }) => fits(argument, value));
  return [...equal, ...withPlaceholders];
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
