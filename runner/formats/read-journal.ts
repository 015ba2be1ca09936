import { History } from '../../src/history/history.js';
import { Circumstances } from '../../src/history/table/circumstances.js';
import type { TimedTable } from '../../src/history/table/index.js';
import { openText } from './import/open-history.js';
import type { ReadResult } from './read-history.js';
import type { ReadTimer } from './read-timer.js';
import { Remainders } from './scan/remainders.js';
import { scanTable } from './scan/scan-table.js';
import type { Stepped } from './scan/stepped.js';

/** How to read the history of a run. None of this changes what is read, except `revise`. */
export interface JournalOptions {
  /** What its values are best taken apart into. */
  readonly steps?: Exclude<Stepped, 'log'> | undefined;
  readonly timer?: ReadTimer | undefined;
  /** Changes the text before it is read. */
  readonly revise?: ((chunks: AsyncIterable<Uint8Array>) => AsyncIterable<Uint8Array>) | undefined;
}

export interface ReadJournal {
  readonly history: History;
  readonly torn: ReadResult['torn'];
}

/**
 * Reads the history of a run into a table, with the scanner that reads all files. The history has exactly the events
 * that `readHistory` gives. Throws what that does, and FaultlineError `history-pairing` (usage).
 */
export async function readJournal(path: string, { steps, timer, revise }: JournalOptions = {}): Promise<ReadJournal> {
  const text = await openText(path, { name: path, format: 'ndjson', timer, mayBlock: true });
  const chunks = revise?.(text.chunks) ?? text.chunks;
  const remainders = new Remainders();
  const { table, torn } = await scanTable({ ...text, chunks }, 'ndjson', {
    source: path,
    timer,
    steps,
    remainders,
    isOperation: () => false,
    circumstances: new Circumstances(),
  });
  remainders.addTo(table);
  return { history: History.ofTable(table as TimedTable), torn };
}
