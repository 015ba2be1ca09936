import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  any,
  clients,
  fromIterable,
  limit,
  mix,
  reserve,
  sleep,
  timeLimit,
  type OpFunction,
  type Source,
} from '../src/generator/index.js';
import { JournalWriter, readHistory } from '../runner/formats/journal.js';
import type { Op } from '../src/history/op.js';
import type { Call, Client, Outcome } from '../src/plugin/client.js';
import { interpret } from '../runner/run/record/interpreter.js';
import { Recorder } from '../runner/run/record/recorder.js';
import { showCount } from '../src/text.js';
import { realClock } from '../src/time/clock.js';

const THREADS = 10;
const OPERATIONS = 200_000;
const ROUNDS = 3;

/** One measurement of the interpreter. */
export interface InterpreterFigure {
  readonly name: string;
  readonly operationsPerSecond: number;
  /** The CPU time of this process, which approximates the result on an idle machine. */
  readonly cpuMicrosecondsPerOperation: number;
}

/**
 * Measures how many operations per second the interpreter records with a client that answers instantly. This is the
 * upper bound for any run. Prints and returns the best of three rounds for each setting.
 */
export async function benchInterpreter(
  print: (line: string) => void = (line) => process.stdout.write(`${line}\n`),
): Promise<readonly InterpreterFigure[]> {
  print(`interpreter: ${OPERATIONS} operations from ${THREADS} clients that answer instantly, two events each`);
  const figures: InterpreterFigure[] = [];
  for (const [name, generator, journal] of settings()) {
    let best: Measurement = { seconds: Infinity, cpuSeconds: Infinity };
    for (let round = 0; round < ROUNDS; round++) {
      const measured = await measure(generator, journal);
      if (measured.seconds < best.seconds) best = measured;
    }
    const figure = {
      name,
      operationsPerSecond: Math.round(OPERATIONS / best.seconds),
      cpuMicrosecondsPerOperation: (best.cpuSeconds * 1e6) / OPERATIONS,
    };
    print(
      `  ${name.padEnd(44)} ${showCount(figure.operationsPerSecond).padStart(9)} op/s   ` +
        `${figure.cpuMicrosecondsPerOperation.toFixed(2)} us CPU/op`,
    );
    figures.push(figure);
  }
  return figures;
}

function settings(): readonly (readonly [name: string, generator: Source, journal: boolean])[] {
  const load = any(sleep(1e9), timeLimit(1e9, clients(fromIterable(keyAfterKey()))));
  return [
    [
      'one repeated operation, no journal',
      limit(
        OPERATIONS,
        clients(() => ({ f: 'read' })),
      ),
      false,
    ],
    ['register workload, no journal', limit(OPERATIONS, load), false],
    ['register workload, journal on disk', limit(OPERATIONS, load), true],
    [
      'register workload, reserved threads, journal',
      limit(OPERATIONS, clients(reserve([[3, write('k0')]], registerOps('k0')))),
      true,
    ],
  ];
}

/** Reads, writes and compare-and-set, as the register workload mixes them. */
function registerOps(key: string): Source {
  const read: OpFunction = () => ({ f: 'read', key });
  const cas: OpFunction = (context) => ({
    f: 'cas',
    key,
    value: [Math.floor(context.draw(0) * 1e6), Math.floor(context.draw(1) * 1e6)],
  });
  return mix([read, write(key), cas], [3, 2, 1]);
}

function write(key: string): OpFunction {
  return (context) => ({ f: 'write', key, value: Math.floor(context.draw(0) * 1e6) });
}

function* keyAfterKey(): Iterable<Source> {
  for (let i = 0; ; i++) yield limit(500, registerOps(`k${i}`));
}

class InstantClient implements Client {
  async invoke(call: Call): Promise<Outcome> {
    return { type: 'ok', value: call.value };
  }

  async [Symbol.asyncDispose](): Promise<void> {}
}

interface Measurement {
  readonly seconds: number;
  readonly cpuSeconds: number;
}

/** Times one run, including the journal's writes and fsync if there is a journal. */
async function measure(generator: Source, journal: boolean): Promise<Measurement> {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
  const path = join(folder, 'history.ndjson');
  try {
    const clock = realClock();
    const writer = journal ? new JournalWriter(path) : undefined;
    let events = 0;
    const recorder = new Recorder(clock, (op: Op) => {
      events++;
      writer?.append(op);
    });
    const from = clock.now();
    const cpuFrom = process.cpuUsage();
    await interpret({
      generator,
      threads: THREADS,
      openClient: async () => new InstantClient(),
      nodeOf: (thread) => `n${(thread % 5) + 1}`,
      clock,
      seed: 1,
      record: (event) => recorder.record(event),
      callTimeoutMs: 2000,
    });
    writer?.close();
    const seconds = (clock.now() - from) / 1e9;
    const cpu = process.cpuUsage(cpuFrom);
    if (events !== 2 * OPERATIONS) throw new Error(`${events} events instead of ${2 * OPERATIONS}`);
    if (journal && (await readHistory(path)).ops.length !== events)
      throw new Error('the journal does not hold all events');
    return { seconds, cpuSeconds: (cpu.user + cpu.system) / 1e6 };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
