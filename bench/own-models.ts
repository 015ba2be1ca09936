import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ModelByAnswers } from '../src/internal.js';
import { showCount } from '../src/text.js';
import { recordsOf, SUBJECTS, type Load } from './own-histories.js';
import { median, optionOf, printProcess, runCommand, verdictOf, writeHistory } from './whole-process.js';

type Row = readonly [model: keyof typeof SUBJECTS, load: Load];

const TIME_LIMIT = '10s';

const ROWS: readonly Row[] = [
  ['versioned', { clients: 10, operations: 2000 }],
  ['versioned', { clients: 10, operations: 2000, isStale: true }],
  ['versioned', { clients: 16, operations: 2000 }],
  ['versioned', { clients: 30, operations: 200 }],
  ['versioned', { clients: 100, operations: 2000 }],
  ['versioned', { clients: 5, operations: 30_000, timeouts: 0.2 }],
  ['versioned', { clients: 16, operations: 5000, timeouts: 0.05, lost: 0.5 }],
  ['register', { clients: 16, operations: 2000 }],
  ['register', { clients: 10, operations: 2000, isStale: true }],
  ['register', { clients: 5, operations: 10_000, timeouts: 0.1, lost: 0.5 }],
  ['text', { clients: 10, operations: 2000 }],
  ['text', { clients: 5, operations: 5000, timeouts: 0.05, lost: 0.5 }],
  ['stock', { clients: 20, operations: 2000 }],
  ['stock', { clients: 5, operations: 10_000, timeouts: 0.1, lost: 0.5 }],
  ['locks', { clients: 20, operations: 2000 }],
  ['locks', { clients: 10, operations: 2000, isStale: true }],
  ['locks', { clients: 5, operations: 10_000, timeouts: 0.1 }],
  ['queue', { clients: 6, operations: 2000 }],
  ['queue', { clients: 4, operations: 5000, timeouts: 0.05, lost: 0.5 }],
];

function labelOf([name, { clients, operations, timeouts, isStale }]: Row): string {
  const parts = [name, `${clients} clients`, `${showCount(operations)} operations`];
  if (timeouts !== undefined) parts.push(`${100 * timeouts}% timeouts`);
  if (isStale) parts.push('invalid');
  return parts.join(', ');
}

/**
 * Times `faultline check` with models that give no hints. `--model=register,queue` runs only those, and `--keep=DIR`
 * keeps the histories there, for other checkers.
 */
export async function benchOwnModels(): Promise<void> {
  const chosen = optionOf('model')?.split(',') ?? Object.keys(SUBJECTS);
  const kept = optionOf('keep');
  const dir = kept ?? mkdtempSync(join(tmpdir(), 'faultline-bench-'));
  mkdirSync(dir, { recursive: true });
  process.stdout.write('own-models: `faultline check FILE --model MODULE` as a whole process (medians)\n');
  try {
    for (const row of ROWS.filter(([name]) => chosen.includes(name))) await measure(row, dir);
  } finally {
    if (kept === undefined) rmSync(dir, { recursive: true, force: true });
  }
}

async function measure(row: Row, dir: string): Promise<void> {
  const [name, load] = row;
  const subject = SUBJECTS[name];
  const { model } = (await import(pathToFileURL(subject.file).href)) as { model: ModelByAnswers<unknown> };
  const label = labelOf(row);
  const file = join(dir, `${label.replaceAll(/\W+/g, '-')}.ndjson`);
  await writeHistory(recordsOf(subject, model, load), file);
  const measured = await median(3, () =>
    runCommand(['check', file, '--model', subject.file, '--time-limit', TIME_LIMIT]),
  );
  printProcess(label, verdictOf(measured, load.isStale !== true), measured);
}
