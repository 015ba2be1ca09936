/** Turns the lost records of a log into findings, one for each fault that is to blame. */
import { answeredBy, orderOf, type Key, type Operation } from '../../src/internal.js';
import type { LostElement } from '../lost/lost-element.js';
import type { MarkedFinding } from './drawing/marks.js';
import type { Ledger } from './ledger.js';
import type { Words } from './words.js';

/** `lost` has a poll for each record that passed its place. `fate` is the word for what happened to them. */
export function lossesIn(
  ledger: Ledger,
  lost: ReadonlyMap<number, number>,
  words: Words,
  fate: string,
): MarkedFinding[] {
  const { confirmed } = ledger;
  const records = Int32Array.from(lost.keys());
  const polls = [...lost.values()];
  const elements: LostRecord[] = [];
  for (const n of orderOf(Float64Array.from(records).map((record) => confirmed[record] as number)))
    elements.push(new LostRecord(ledger, records[n] as number, polls[n] as number));
  return words.narrator.lossesOf(elements).map((loss) => {
    const { record, poll } = loss.example as LostRecord;
    return words.loss(loss, record, poll, lost.size, fate);
  });
}

/** A history can lose a great many records, so their details are looked up on demand. */
class LostRecord implements LostElement {
  readonly wasRead = false;

  constructor(
    readonly ledger: Ledger,
    readonly record: number,
    readonly poll: number,
  ) {}

  get acknowledgment(): NonNullable<LostElement['acknowledgment']> {
    const { table, send } = this.ledger;
    const row = send[this.record] as number;
    const end = table.completed[row] as number;
    const node = table.answeredBy === undefined ? answeredBy(table.operation(row)) : table.answeredBy(row);
    return { time: table.times?.[end] ?? end, node };
  }

  get key(): Key {
    return this.ledger.partitionAt(this.record).name;
  }

  get add(): Operation {
    const { ledger, record, key } = this;
    const { invoke, completion = invoke } = ledger.table.operation(ledger.send[record] as number);
    return { invoke: { ...invoke, key, value: ledger.value(record) }, completion };
  }

  get read(): Operation {
    return this.ledger.table.operation(this.poll);
  }
}
