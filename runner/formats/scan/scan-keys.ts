import type { Invoked } from '../../../src/history/completions.js';
import type { ProcessId } from '../../../src/history/op.js';
import { mayBeClient, type ReadOp, type TableBuilder } from '../../../src/history/table/index.js';
import type { ImportOptions } from '../import/assemble.js';
import { keyedEvent } from '../import/keyed-event.js';
import { keySplitter, type SplitKey } from '../import/keyed-lines.js';
import type { OpLine } from '../parse-op.js';
import type { SampleEvent } from './layouts.js';

/** An invocation that needed the full parser, and the row that was open for its process afterward. */
interface Parsed {
  readonly written: Invoked;
  readonly row: number;
}

/** What `--keyed` adds to the scanning of NDJSON. The scanner gets only the lines whose values are pairs. */
export class KeyedLines {
  readonly #builder: TableBuilder;
  readonly #split: SplitKey;
  readonly #parsed = new Map<ProcessId, Parsed>();

  constructor(builder: TableBuilder, options: ImportOptions) {
    this.#builder = builder;
    this.#split = keySplitter(options, builder);
  }

  /** What a sampled line means, or undefined if it needs the full parser. Throws a usage error if it has no pair. */
  sample(line: OpLine): SampleEvent | undefined {
    // Whether the value of a named process has a key depends on its operation.
    if (typeof line.process !== 'number' || line.key !== undefined) return undefined;
    return keyedEvent({ ...line, place: { line: 1 } }, '', undefined, true);
  }

  /** The open invocation of a process as its line has it, with the key still in the value. */
  invocationOf(process: ProcessId): Invoked | undefined {
    const parsed = this.#parsed.get(process);
    if (parsed?.row === this.#openRow(process)) return parsed.written;
    const scanned = typeof process === 'number' ? this.#builder.invocationOf(process) : undefined;
    return scanned && { f: scanned.f, value: [scanned.key, scanned.value] };
  }

  /** Adds the event of a line that the full parser has read. */
  add(op: ReadOp, line: number): void {
    const { process } = op;
    this.#builder.add(this.#split(op, line));
    const isInvoke = op.type === 'invoke' && mayBeClient(process);
    if (isInvoke) this.#parsed.set(process, { written: op, row: this.#openRow(process) });
    else this.#parsed.delete(process);
  }

  /** Tells whether the scanner has moved a process on since its last parsed line. It never does so with a named one. */
  #openRow(process: ProcessId): number {
    return typeof process === 'number' ? this.#builder.openRow(process) : -1;
  }
}
