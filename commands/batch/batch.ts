import { createHash } from 'node:crypto';
import type { TestOptions } from '../../src/options/test-options.js';
import type { FirstCopy } from '../../targets/recognize/first-copy.js';
import { runCommand } from '../../runner/run/plan/from-options.js';
import type { CliContext } from '../../runner/shared/context.js';
import type { BatchRecord } from '../../runner/store/batch-record.js';
import { nextTurn } from '../../runner/store/turns.js';
import type { BatchItem } from './batch-item.js';
import type { ChunkRunner } from './search-chunks.js';

/** The runs of one command. */
export interface Batch {
  /** The name of the suite, or of the folder of its runs. */
  readonly name: string;
  readonly isSuite: boolean;
  readonly items: readonly BatchItem[];
  /** The options of the command itself. */
  readonly options: TestOptions;
  readonly argv: readonly string[];
  /** The base for seeds that the user did not set. `command` repeats the whole batch. */
  readonly seed: number;
  readonly command: string;
  /** The number of this turn, if it follows from the index. */
  readonly turn?: number;
  /** What the user should know before it starts. */
  readonly warning?: string | undefined;
  /** Gets the chunks of its searches done. By default, this process does them. */
  readonly runChunks?: ChunkRunner;
  /** The copy of a compose project that waits for the first run. */
  readonly firstCopy?: FirstCopy | undefined;
}

/** How far a batch has come. A process that replaces a blocked one goes on from here. */
export interface BatchProgress extends Pick<Batch, 'seed' | 'turn'> {
  readonly record: BatchRecord;
  /** When the item in progress began, in milliseconds since the batch did. */
  readonly beganMs: number;
  /** The names of the items in the order in which they start. The first of them that has not ended was blocked. */
  readonly order: readonly string[];
  readonly codes: readonly number[];
}

export function inheritedProgress({ legacy }: CliContext): BatchProgress | undefined {
  return legacy?.batch as BatchProgress | undefined;
}

/**
 * Lets a suite or a command with --runs continue through the portfolio where it last ended. One number serves all its
 * runs, so that the command that repeats them can name it. With --seed or --turn, the index plays no part.
 */
export function withTurn(batch: Batch, inherited?: BatchProgress): Batch {
  const { options, isSuite, items, command } = batch;
  const { results = 'results', runs = 1 } = options;
  const at = (turn: number): readonly BatchItem[] =>
    items.map((item) => (item.continues ? { ...item, planned: (number) => item.planned(number, turn) } : item));
  if (options.turn !== undefined) return { ...batch, items: at(options.turn) };
  const names = items.flatMap(({ name, continues }) => (continues ? name : []));
  if (options.seed !== undefined || names.length === 0 || (!isSuite && runs === 1)) return batch;
  const turn = inherited?.turn ?? nextTurn(results, seriesOf(batch), names);
  return { ...batch, turn, items: at(turn), command: turn === 1 ? command : `${command} --turn ${turn}` };
}

/** The name under which the index counts turns. Outside a suite, other options make another test. */
export function seriesOf({ isSuite, name, options }: Batch): string {
  if (isSuite) return name;
  const digest = createHash('sha256')
    .update(`${runCommand(options)} --runs ${options.runs}`)
    .digest('hex');
  return `${name} ${digest.slice(0, 12)}`;
}
