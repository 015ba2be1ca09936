/** The moments of which the stories of a log's anomalies are made. */
import { answeredBy, OUTCOME, stepKey, type Operation } from '../../src/internal.js';
import { answerTo, received, sent, short, wrong, type Beat } from '../delivery/story.js';
import { NONE, type Ledger, type Sighting } from './ledger.js';
import type { Span } from './spans.js';

const MAX_LABEL = 20;

export class Beats {
  readonly #ledger: Ledger;

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  /** A txn may do both. Without an offset, only a poll can have seen where a record is. */
  isSend({ record, slot, row }: Sighting): boolean {
    const { send, table } = this.#ledger;
    const f = table.names[table.f[row] as number];
    return f === 'send' || (f === 'txn' && slot !== NONE && send[record] === row);
  }

  /** The send of a record, if it has one. `slot` is where the record is known to have been put. */
  send(record: number, slot = NONE): readonly Beat[] {
    const row = this.#ledger.send[record] as number;
    return row === NONE ? [] : [this.#put({ record, slot, row }, '')];
  }

  /** The send of a record, for a story that ends before its transaction does. */
  uncommittedSend(record: number): Beat {
    const send = this.#operation(this.#ledger.send[record] as number);
    return sent(send, this.#value(record), (client) => `${client} sent ${this.#object(record)} in a transaction.`);
  }

  /** A sighting, after the send unless that is the sighting. */
  origin(sighting: Sighting): readonly Beat[] {
    return [...(this.isSend(sighting) ? [] : this.send(sighting.record)), this.saw(sighting)];
  }

  saw(sighting: Sighting, remark = ''): Beat {
    if (this.isSend(sighting)) return this.#put(sighting, remark);
    const { record, slot, row } = sighting;
    const placed = this.#value(record) + this.#at(slot);
    return this.read(row, this.#label(this.#value(record), slot), `read record ${placed}${remark}`);
  }

  /** A poll, of which only `label` matters. */
  read(row: number, label: string, did: string): Beat {
    const poll = this.#operation(row);
    const node = answeredBy(poll);
    const where = node === undefined ? '' : `at ${node}, `;
    const unsuccessful = this.#unsuccessful(row);
    const aside = unsuccessful === undefined ? '' : `, in ${unsuccessful},`;
    return received(poll, label, (client) => `${where}${client}${aside} ${did}.`);
  }

  /** A read that names its partition, for a story about several. */
  readFrom(row: number, record: number, remark = ''): Beat {
    const value = this.#value(record);
    const partition = stepKey(this.#ledger.partitionAt(record).name);
    return this.read(row, value, `read record ${value} from partition ${partition}${remark}`);
  }

  /** The poll that had brought a reader to an offset. */
  upTo(row: number, offset: number): Beat {
    const last = this.#ledger.showOffset(offset);
    return this.read(row, `up to offset ${last}`, `read up to offset ${last}`);
  }

  jump({ from, to, toRow: row }: Span, record: number, slot: number, remark = ''): Beat {
    const ledger = this.#ledger;
    const next = ledger.showOffset(to);
    const stretch = `${from < 0 ? 'the beginning' : `offset ${ledger.showOffset(from)}`} straight to offset ${next}`;
    const did = `went from ${stretch}, without record ${this.#value(record)}${this.#at(slot)}${remark}`;
    return wrong(this.read(row, `no ${this.#value(record)}`, did));
  }

  /** The poll `row`, which should have returned a record: it got another at its offset, or one beyond it. */
  passed(record: number, row: number, remark = ''): Beat {
    const ledger = this.#ledger;
    const { jumps, reach } = ledger.partitionAt(record);
    const slot = ledger.home[record] as number;
    const value = this.#value(record);
    const jump = jumps.across(ledger.firstOffset(record), row);
    if (jump !== undefined) return this.jump(jump, record, slot, remark);
    if (slot !== NONE && ledger.slotRead[slot] === row) {
      const rivals = ledger.rivals.filter((one) => one.slot === slot).map((one) => one.record);
      const read = [ledger.holder[slot] as number, ...rivals].filter((one) => ledger.firstRead[one] !== NONE);
      const other = read.length === 1 ? this.#value(read[0] as number) : 'another record';
      return wrong(
        this.read(row, this.#label(other, slot), `found ${other}${this.#at(slot)} instead of record ${value}${remark}`),
      );
    }
    const did =
      reach.row === row
        ? `read from the beginning up to a record that was sent later (${this.#value(reach.record)}), without`
        : 'read past the place of';
    return wrong(this.read(row, `no ${value}`, `${did} record ${value}${remark}`));
  }

  #put({ record, slot, row }: Sighting, remark: string): Beat {
    const send = this.#operation(row);
    const value = this.#value(record);
    const at = this.#at(slot);
    const label = this.#label(value, slot);
    const object = this.#object(record);
    const unsuccessful = this.#unsuccessful(row);
    const isPlain = slot === NONE && !this.#ledger.isTransaction(row);
    if (unsuccessful === undefined || isPlain)
      return sent(send, label, (client, node) => `${client} sent ${object}, ${answerTo(send, node)}${at}${remark}.`);
    return sent(send, label, (client) => `${client}, in ${unsuccessful}, sent ${object}${at}${remark}.`);
  }

  #object(record: number): string {
    return `record ${this.#value(record)} to partition ${stepKey(this.#ledger.partitionAt(record).name)}`;
  }

  /** Describes an operation that did not succeed. */
  #unsuccessful(row: number): string | undefined {
    const ledger = this.#ledger;
    const outcome = ledger.table.outcome[row];
    if (outcome === OUTCOME.ok) return undefined;
    if (outcome === OUTCOME.fail) return ledger.isTransaction(row) ? 'an aborted transaction' : 'a failed operation';
    return `${ledger.isTransaction(row) ? 'a transaction' : 'an operation'} of unknown outcome`;
  }

  /** An offset that is too long for the arrow is left to the sentence. */
  #label(value: string, slot: number): string {
    const whole = value + this.#at(slot);
    return whole.length <= MAX_LABEL ? whole : value;
  }

  #at(slot: number): string {
    return slot === NONE ? '' : ` at offset ${this.#ledger.showOffset(this.#ledger.offsetAt(slot))}`;
  }

  #value(record: number): string {
    return short(this.#ledger.value(record));
  }

  #operation(row: number): Operation {
    return this.#ledger.table.operation(row);
  }
}
