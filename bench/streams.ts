import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ndjsonLine } from '../runner/formats/formats.js';
import { ednLine } from '../runner/formats/write-edn.js';
import { logBroker, type LogBug } from '../checkers/delivery/testing/log-broker.js';
import { queueBroker, type QueueBug } from '../checkers/delivery/testing/queue-broker.js';
import { Dice, simulate } from '../checkers/delivery/testing/simulation.js';
import { transactionalBroker, type TransactionBug } from '../checkers/delivery/testing/transactional-broker.js';
import type { Op } from '../src/internal.js';
import { showCount } from '../src/text.js';
import { median, printProcess, runCommand, runNode, verdictOf, writeHistory } from './whole-process.js';

interface Row {
  readonly name: string;
  readonly model: 'queue' | 'log';
  readonly events: (operations: number, doubt?: number) => Iterable<Op>;
  readonly valid: boolean;
  readonly isEdn?: true;
}

const DOUBT = 0.01;
const PROMISE = 'exactly-once+fifo';

export function queueRow(name: string, hasAcks: boolean, bug?: QueueBug): Row {
  const events = (operations: number, doubt = hasAcks ? DOUBT : 0): Iterable<Op> => {
    const options = { seed: 1, doubt, operations, hasAcks, ...(bug && { bugs: [bug] }) };
    const dice = new Dice(options);
    return simulate(queueBroker(options, dice), dice);
  };
  return { name, model: 'queue', events, valid: bug === undefined };
}

export function logRow(name: string, bug?: LogBug): Row {
  const events = (operations: number, doubt = DOUBT): Iterable<Op> => {
    const partitions = [0, 1, 2, 3, 4, 5, 6, 7];
    const options = { seed: 1, doubt, operations, partitions, isSteady: true, ...(bug && { bugs: [bug] }) };
    const dice = new Dice(options);
    return simulate(logBroker(options, dice), dice);
  };
  return { name, model: 'log', events, valid: bug === undefined };
}

function transactionRow(name: string): Row {
  const events = (operations: number, doubt = DOUBT): Iterable<Op> => {
    const log = { partitions: [0, 1, 2, 3, 4, 5, 6, 7], offsets: 'all', readers: 'members', isSteady: true } as const;
    const options = { seed: 1, doubt, operations, hasPartialResults: true, ...log };
    const dice = new Dice<TransactionBug>(options);
    return simulate(transactionalBroker(options, dice), dice);
  };
  return { name, model: 'log', events, valid: true };
}

const ROWS: readonly Row[] = [
  queueRow('queue without acks', false),
  queueRow('queue with acks', true),
  { ...queueRow('queue with acks (EDN)', true), isEdn: true },
  queueRow('queue that loses messages', true, 'loses'),
  logRow('log'),
  { ...logRow('log (EDN)'), isEdn: true },
  logRow('log that loses records', 'loses'),
  transactionRow('log with transactions'),
];

/** Times `faultline check` on histories of simulated brokers. `--small` leaves out those of a million operations. */
export async function benchStreams(): Promise<void> {
  const sizes = process.argv.includes('--small') ? [100_000] : [100_000, 1_000_000];
  process.stdout.write(`streams: \`faultline check FILE --promise ${PROMISE}\` as a whole process\n`);
  printProcess('empty Node program', '', await median(5, () => runNode(['--eval', ''])));
  const dir = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
  const file = join(dir, 'history');
  try {
    for (const { name, model, events, valid, isEdn } of ROWS) {
      let before: number | undefined;
      for (const size of sizes) {
        await writeHistory(events(size), file, isEdn ? ednLine : ndjsonLine);
        const measured = await median(3, () => runCommand(['check', file, '--model', model, '--promise', PROMISE]));
        const growth = before === undefined ? '' : `, ${(measured.processorSeconds / before).toFixed(1)} times the CPU`;
        const read = `${(statSync(file).size / 1e6).toFixed(0).padStart(5)} MB read`;
        printProcess(`${name}, ${showCount(size)} operations`, verdictOf(measured, valid), measured, read + growth);
        before = measured.processorSeconds;
      }
    }
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}
