/** Finds out whether a verdict depends on which is the client, if records name both a process and a thread. */
import { types } from 'node:util';
import { isUsageError } from '../../src/errors.js';
import { shorten } from '../../src/history/call-text.js';
import { canonical } from '../../src/history/canonical.js';
import { withoutBigints } from '../../src/history/data.js';
import type { Verdict } from '../../src/history/op.js';
import { mayBeClient } from '../../src/history/table/index.js';
import { usageError } from '../../src/options/option-spec.js';
import type { RecordPlace } from '../../src/plugin/history-map.js';
import { bareName, NAMES } from '../../runner/formats/fields.js';
import { outputsIn } from '../../runner/formats/map/returned.js';
import { printable } from '../../runner/shared/text.js';
import type { CheckedFile } from './answer.js';
import type { FormatFlags } from './history-input.js';
import { loadMap, type MapModule } from './map/load.js';
import { canRepeat } from './ties.js';

type Fields = Readonly<Record<string, unknown>>;

/** A history that can be judged again through another map. */
interface Rereadable {
  readonly paths: readonly string[];
  readonly stdin: FormatFlags['stdin'];
  /** The path of the user's map. */
  readonly map: string | undefined;
  judge(map: MapModule): Promise<CheckedFile>;
}

const PROCESS_NAMES: readonly string[] = NAMES.process;
const UNCHANGED: MapModule = { name: '', map: (record) => record, isDraft: false };

/** Throws a usage error unless the verdict stays the same if each thread is a client. `field` names the thread. */
export async function assertSameByThread(file: CheckedFile, field: string, history: Rereadable): Promise<void> {
  const { valid } = file.result;
  if (valid === 'unknown') return;
  if (!canRepeat(history)) throw question(file.name, field, 'may depend');
  for (const isWithinProcess of [true, false]) {
    const threads = new Threads(field, isWithinProcess);
    const byThread = await verdictBy(threads, history);
    if (threads.line === undefined) return;
    if (byThread === undefined || byThread === valid) continue;
    const place = history.paths.length === 1 ? `${file.name}:${threads.line}` : file.name;
    throw question(place, field, byThread === 'unknown' ? 'may depend' : 'depends');
  }
}

/** Returns undefined if the threads cannot be the clients, as when a call ends on another thread than it began on. */
async function verdictBy(threads: Threads, history: Rereadable): Promise<Verdict | undefined> {
  const module = history.map === undefined ? UNCHANGED : await loadMap(history.map);
  try {
    return (await history.judge(threads.after(module))).result.valid;
  } catch (error) {
    if (isUsageError(error)) return undefined;
    throw error;
  }
}

function question(place: string, field: string, depends: string): Error {
  const name = printable(shorten(field, 40));
  return usageError(
    `${printable(place)}: a record has both a process and a ${name}, and the verdict ${depends} on which is the client`,
    `If each process is one client, add --as-recorded. Otherwise make ${name} the process, in the file or with --map.`,
  );
}

/** Makes a client of each thread. Each process may number its own threads, so there are two ways to do that. */
class Threads {
  /** The first record whose thread differs from its process. */
  line: number | undefined;
  readonly #field: string;
  readonly #isWithinProcess: boolean;
  readonly #numbers = new Map<string, number>();

  constructor(field: string, isWithinProcess: boolean) {
    this.#field = field;
    this.#isWithinProcess = isWithinProcess;
  }

  /** Applies this to what a map returns. */
  after(module: MapModule): MapModule {
    const { map } = module;
    const changed = (returned: unknown, place: RecordPlace): Fields[] =>
      outputsIn(returned).map((output) => this.#changed(output, place));
    if (types.isAsyncFunction(map))
      return { ...module, map: async (record, place) => changed(await map(record, place), place) };
    return { ...module, map: (record, place) => changed(map(record, place), place) };
  }

  #changed(record: Fields, { line }: RecordPlace): Fields {
    const field = this.#field;
    const { [field]: thread = null, ...others } = record;
    const names = Object.keys(others).filter((name) => PROCESS_NAMES.includes(bareName(name)));
    const process = others.process ?? others[names[0] ?? ''];
    const isOfClient = typeof process !== 'string' || mayBeClient(process);
    if (!isOfClient) return record;
    if (thread !== null && thread !== process) this.line ??= line;
    const owner = this.#isWithinProcess || thread === null ? (process ?? null) : null;
    const name = canonical(withoutBigints([owner, thread]));
    const number = this.#numbers.getOrInsert(name, this.#numbers.size);
    return { ...Object.fromEntries(Object.entries(others).filter(([key]) => !names.includes(key))), process: number };
  }
}
