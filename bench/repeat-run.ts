/** Makes a long stored run from a short one, by repeating its load with new keys, processes and terms. */
import { copyFileSync, mkdirSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { JournalWriter, readHistory } from '../runner/formats/journal.js';
import { FILES, RunFolder } from '../runner/store/run-folder.js';
import { changesData, stepsOf } from '../src/history/changes.js';
import { isRecord } from '../src/history/is-record.js';
import { isRunnerNote } from '../src/history/notes.js';
import { isClientOp, type Key, type Op, type ProcessId } from '../src/history/op.js';

/** Each copy adds this much to numbered keys, messages and terms. */
const STRIDE = 100_000;
/** The writes whose acknowledgements are denied for a violation, and how many of them. */
const WRITES = ['write', 'add', 'enqueue', 'txn'];
const DENIED = 10;

export interface Repetition {
  /** At least this many operations of clients. */
  readonly operations: number;
  /** Whether a few writes in the middle of the last copy are recorded as failed, although they took effect. */
  readonly isViolated?: boolean;
}

export interface Repeated {
  readonly operations: number;
  readonly faults: number;
}

/**
 * Writes the long run into the new folder `to`. It has no results yet, so `check` judges it and writes its report. The
 * final reads of all copies come at its end, as they would in a real run.
 */
export async function repeatRun(from: string, to: string, repetition: Repetition): Promise<Repeated> {
  const short = RunFolder.open(from);
  const { ops } = await readHistory(short.path(FILES.history));
  mkdirSync(to, { recursive: true });
  for (const file of [FILES.plan, FILES.run]) copyFileSync(short.path(file), join(to, file));

  const invocations = ops.filter((op) => op.type === 'invoke');
  const operations = invocations.filter(isClientOp).length;
  const copies = Math.ceil(repetition.operations / operations);
  const finalStart = ops.findLastIndex((op) => isRunnerNote(op, 'phase') && op.value === 'final');
  const finalEnd = ops.findLastIndex(isClientOp) + 1;
  const load = ops.slice(0, finalStart + 1);
  const lastLoad = repetition.isViolated === true ? withDeniedWrites(load) : load;
  const final = ops.slice(finalStart + 1, finalEnd);

  const writer = new CopyWriter(join(to, FILES.history), ops, short.fullPlan().concurrency);
  const earlierLoad = load.filter((op) => !isOfPhases(op));
  writer.write(load.slice(0, load.findIndex(isClientOp)).filter(isOfPhases), 0);
  for (let copy = 0; copy < copies - 1; copy++) writer.write(earlierLoad, copy);
  writer.write(
    lastLoad.filter((op, i) => !isOfPhases(op) || i > load.findIndex(isClientOp)),
    copies - 1,
  );
  writer.write(final, copies - 1);
  for (let copy = 0; copy < copies - 1; copy++) writer.write(final.filter(isClientOp), copy);
  writer.write(ops.slice(finalEnd), copies - 1);
  writer.close();
  // `check` writes no report for a history that may still be growing.
  utimesSync(join(to, FILES.history), 0, 0);
  const faults = invocations.filter((op) => !isClientOp(op) && op.f === 'start').length;
  return { operations: copies * operations, faults: copies * faults };
}

function isOfPhases(op: Op): boolean {
  return isRunnerNote(op, 'phase') || isRunnerNote(op, 'core');
}

function withDeniedWrites(load: readonly Op[]): readonly Op[] {
  const invocations = new Map<ProcessId, Op>();
  let denied = 0;
  return load.map((op, i) => {
    if (op.type === 'invoke') invocations.set(op.process, op);
    const isWrite = op.type === 'ok' && WRITES.includes(op.f) && changesData(op);
    if (!isWrite || i < load.length / 2 || denied === DENIED) return op;
    denied++;
    return { ...op, type: 'fail', value: invocations.get(op.process)?.value, error: { code: 'refused' } };
  });
}

/** Appends stretches of the short run to a history, each after the one before. */
class CopyWriter {
  readonly #journal: JournalWriter;
  /** A multiple of the concurrency, so that a process stays with its client. */
  readonly #processes: number;
  readonly #rounds: number;
  /** The latest copy's index of each event that is not a client's. */
  readonly #indices = new Map<number, number>();
  #index = 0;
  #time = 0;

  constructor(path: string, ops: readonly Op[], concurrency: number) {
    const highest = ops.reduce(
      (most, { process }) => (typeof process === 'number' ? Math.max(most, process) : most),
      0,
    );
    this.#journal = new JournalWriter(path);
    this.#processes = concurrency * Math.ceil((highest + 1) / concurrency);
    this.#rounds = ops.filter((op) => isRunnerNote(op, 'round')).length;
  }

  write(stretch: readonly Op[], copy: number): void {
    const delay = this.#time + 1 - (stretch[0]?.time ?? 0);
    for (const op of stretch) {
      const index = this.#index++;
      this.#time = op.time + delay;
      if (typeof op.process === 'number') {
        const process = op.process + copy * this.#processes;
        this.#journal.append({ ...withNewKeys(op, copy), index, time: this.#time, process });
      } else {
        this.#indices.set(op.index, index);
        this.#journal.append({ ...op, index, time: this.#time, value: this.#noteOf(op.value, copy, delay) });
      }
    }
  }

  close(): void {
    this.#journal.close();
  }

  /** Moves the terms, times, indices and numbers of rounds in a note. */
  #noteOf(value: unknown, copy: number, delay: number, name = ''): unknown {
    if (Array.isArray(value)) return value.map((item) => this.#noteOf(item, copy, delay, name));
    if (isRecord(value)) {
      const fields = Object.entries(value).map(([field, part]) => [field, this.#noteOf(part, copy, delay, field)]);
      return Object.fromEntries(fields);
    }
    if (typeof value === 'string' && name === 'term')
      return value.replace(/\d+/, (n) => `${Number(n) + copy * STRIDE}`);
    if (typeof value !== 'number') return value;
    if (name === 'interval') return value + delay;
    if (name === 'fault') return this.#indices.get(value);
    return name === 'number' ? value + copy * this.#rounds : value;
  }
}

function withNewKeys(op: Op, copy: number): Op {
  const renamed = (key: Key): Key => (typeof key === 'number' ? key + copy * STRIDE : `${key}-${copy}`);
  if (op.key !== undefined) return { ...op, key: renamed(op.key) };
  const steps = stepsOf(op)?.map(([f, key, value]) => [f, renamed(key), value]);
  return { ...op, value: steps ?? newMessages(op.value, copy) };
}

/** A queue has no keys, so its messages must differ. */
function newMessages(value: unknown, copy: number): unknown {
  if (Array.isArray(value)) return value.map((message) => newMessages(message, copy));
  return typeof value === 'number' ? value + Math.sign(value) * copy * STRIDE : value;
}
