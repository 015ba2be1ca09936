/** Puts the anomalies of a log into words. */
import { plural, showCount, stepKey, type Operation } from '../../src/internal.js';
import { lossSentence, short, wrong, type Beat, type Narrator } from '../delivery/story.js';
import { tellLoss, type Loss } from '../lost/losses.js';
import { brief, type Finding } from '../shared/brief.js';
import { eventsOf, listOf, showRefusal, showSpan, showValue } from '../shared/words.js';
import type { Chain, Read } from './dirty-reads.js';
import { Marks, type Mark, type MarkedFinding } from './drawing/marks.js';
import type { GroupSkip } from './groups.js';
import { NONE, type Ledger, type Sighting } from './ledger.js';
import type { Repeat } from './reprocessing.js';
import type { MissedRewind } from './rewinds.js';
import type { Span } from './spans.js';
import { Beats } from './stories.js';

export type Kind =
  | 'lost-acknowledged'
  | 'unexpected-element'
  | 'inconsistent-offsets'
  | 'vanished'
  | 'duplicate'
  | 'nonmonotonic-send'
  | 'poll-skip'
  | 'nonmonotonic-poll'
  | 'group-skip'
  | 'torn-transaction'
  | 'precommitted-read'
  | 'circular-reads'
  | 'processed-twice';

interface Telling {
  readonly message: string;
  /** For `brief`: {0} is the record, {1} is `other`, and {key} is the partition. */
  readonly template: string;
  readonly other?: number;
  readonly story: readonly Beat[];
  readonly marks: readonly Mark[];
  /** The last time at which all looked well. */
  readonly since?: number;
  readonly advice?: string;
}

/** What the promises that forbid each kind demand. No promise allows a record that was made up. */
export const RULES: Readonly<Partial<Record<Kind, string>>> = {
  'lost-acknowledged': 'every confirmed record must stay in the log',
  'inconsistent-offsets': 'an offset must hold the same record for good',
  vanished: 'a record that was read must stay in the log',
  duplicate: 'a record must not be in the log more often than it was sent',
  'nonmonotonic-send': 'records must keep the order in which they were sent',
  'poll-skip': 'a reader must get every record on its way',
  'nonmonotonic-poll': 'a reader must only move forward, unless it seeks',
  'group-skip': 'a consumer group must get every record on its way',
  'torn-transaction': 'either all records of a transaction must be in the log, or none',
  'precommitted-read': 'no poll may return a record before its transaction has committed',
  'circular-reads': 'no poll may return a record before its transaction has committed',
  'processed-twice': 'only one committed transaction of a group may consume a record',
};

/** A client can cause each of these findings on a correct broker. */
const ADVICE = {
  isolation:
    "Check that the consumers read only committed records. Kafka's default isolation.level is read_uncommitted.",
  rewind: "Check that the client seeks back after an abort. Kafka's consumer does not do that by itself (KAFKA-17582).",
  atomicity: 'If these sends were a batch and no transaction, record each as an operation of its own.',
  offsets:
    'Check that the client commits its offsets inside the transaction. If it commits them separately, record that ' +
    'as a commit.',
} as const;

export class Words {
  readonly narrator: Narrator;
  readonly #promise: string;
  readonly #beats: Beats;
  readonly #marks: Marks;
  readonly #ledger: Ledger;

  constructor(ledger: Ledger, promise: string, narrator: Narrator) {
    this.#ledger = ledger;
    this.#promise = promise;
    this.narrator = narrator;
    this.#beats = new Beats(ledger);
    this.#marks = new Marks(ledger, this.#beats);
  }

  /** `record` is the example of the loss, and `poll` passed its place. `total` counts all lost records. */
  loss(loss: Loss, record: number, poll: number, total: number, fate: string): MarkedFinding {
    const { add, read, key = '' } = loss.example;
    const slot = this.#ledger.home[record] as number;
    const where = slot === NONE ? '' : ` at ${this.#offset(slot)}`;
    const all = this.narrator.isTimed
      ? tellLoss(loss, 'no poll returned', 'record')
      : `No poll returned ${plural(loss.elements.length, 'confirmed record')}.`;
    const send = this.#beats.send(record, slot)[0] as Beat;
    return {
      kind: 'lost-acknowledged',
      message:
        `${all} A send (${showSpan(add)}) put ${this.#value(record)}${where} ` +
        `in ${this.#partition(record)}, and a poll (${showSpan(read)}) passed its place.`,
      brief: lossSentence(loss, 'record', 'in partition {key}', fate),
      story: this.narrator.tellLoss(
        send,
        this.#beats.passed(record, poll, `. No reader ever got ${short(add.invoke.value)}`),
        loss,
        total,
      ),
      marks: this.#marks.loss(record, poll),
      ...this.#rule('lost-acknowledged'),
      key,
      ops: loss.ops,
      culprit: read.invoke.index,
    };
  }

  unexpected(record: number): MarkedFinding {
    const ledger = this.#ledger;
    const poll = ledger.firstRead[record] as number;
    const send = ledger.send[record] as number;
    const { why, but, note, more } = this.#whyUnexpected(record);
    const message = `A poll (${this.#span(poll)}) returned ${this.#named(record)}, ${why}.${more}`;
    const template = `A reader got record {0} from partition {key}, ${why}.`;
    const slot = ledger.homeWitness[record] === poll ? (ledger.home[record] as number) : NONE;
    const story = [...this.#beats.send(record), wrong(this.#beats.saw({ record, slot, row: poll }, `, ${but}`))];
    const isAborted = send !== NONE && ledger.chances(record) === 0 && ledger.isTransaction(send);
    const marks = this.#marks.unexpected(record, poll, note);
    const telling = { message, template, story, marks, ...(isAborted && { advice: ADVICE.isolation }) };
    return this.#finding('unexpected-element', record, [poll, send], telling);
  }

  jump(kind: 'vanished' | 'poll-skip', jump: Span, slots: readonly number[]): MarkedFinding {
    const { from, to, fromRow: since, toRow: row } = jump;
    const ledger = this.#ledger;
    const slot = slots[0] as number;
    const record = ledger.holder[slot] as number;
    const read = ledger.lastRead[record] as number;
    const passed = slots
      .slice(0, 4)
      .map((one) => `${this.#value(ledger.holder[one] as number)} at ${this.#offset(one)}`);
    if (slots.length > passed.length) passed.push(plural(slots.length - passed.length, 'more record'));
    const start = from < 0 ? 'the beginning' : `offset ${ledger.showOffset(from)}`;
    const message =
      `A poll (${this.#span(row)}) went from ${start} of ${this.#partition(record)} to offset ` +
      `${ledger.showOffset(to)}, without ${listOf(passed)}. Record ${this.#value(record)} was last returned by ` +
      (kind === 'vanished'
        ? `an earlier poll (${this.#span(read)}).`
        : `another poll (${this.#span(read)}), so it was still there.`);
    const place = `${this.#offset(slot)} of partition {key}`;
    const template =
      kind === 'vanished'
        ? `Record {0} at ${place} was read, and was gone when a later reader passed there.`
        : `A reader skipped record {0} at ${place}, although it is still there.`;
    const seen = this.#beats.saw({ record, slot, row: read }, kind === 'vanished' ? '' : ', so it was still there');
    const story = [...this.#beats.send(record), seen, this.#beats.jump(jump, record, slot)];
    const marks = this.#marks.jump(kind, jump, { record, slot, row: read });
    const telling = { message, template, story, marks, ...(kind === 'vanished' && { since: seen.time }) };
    return this.#finding(kind, record, [row, since, read], telling);
  }

  vanishedWithoutOffset(record: number): MarkedFinding {
    const ledger = this.#ledger;
    const { reach } = ledger.partitionAt(record);
    const read = ledger.lastRead[record] as number;
    const message =
      `A poll (${this.#span(read)}) was the last to return ${this.#named(record)}. A reader that then began at the ` +
      `beginning got record ${this.#value(reach.record)} (${this.#span(reach.row)}), which was sent later, but not it.`;
    const template = 'Record {0} of partition {key} was read, and was gone when a later reader passed its place.';
    const seen = this.#beats.saw({ record, slot: NONE, row: read });
    const story = [...this.#beats.send(record), seen, this.#beats.passed(record, reach.row)];
    const marks = this.#marks.vanished(record, read, reach.row);
    const telling = { message, template, story, marks, since: seen.time };
    return this.#finding('vanished', record, [reach.row, reach.start, read], telling);
  }

  rewind(step: Span, record: number): MarkedFinding {
    const { from, to, fromRow: since, toRow: row } = step;
    const [last, next] = [from, to].map((offset) => this.#ledger.showOffset(offset));
    const message =
      `A poll (${this.#span(row)}) returned offset ${next} of ${this.#partition(record)} after ` +
      `${since === row ? 'it' : `the reader's previous poll (${this.#span(since)})`} had returned offset ${last}.`;
    const template =
      from === to
        ? `A reader got offset ${next} of partition {key} twice in a row, without a seek.`
        : `A reader went back from offset ${last} to offset ${next} of partition {key} without a seek.`;
    const did = `${from === to ? `got offset ${next} again` : `went back to offset ${next}`}, without a seek`;
    const story = [this.#beats.upTo(since, from), wrong(this.#beats.read(row, `offset ${next}`, did))];
    const marks = this.#marks.rewind(step, record);
    return this.#finding('nonmonotonic-poll', record, [row, since], { message, template, story, marks });
  }

  rivalry(rival: Sighting): MarkedFinding {
    const { slot, record, row } = rival;
    const first = { slot, record: this.#ledger.holder[slot] as number, row: this.#ledger.witness[slot] as number };
    const message = `In ${this.#partition(record)}, ${this.#saw(first)}, but ${this.#saw(rival)}.`;
    const template = `Two records have ${this.#offset(slot)} of partition {key}: first {1}, then {0}.`;
    const remark = `, which is also the offset of ${short(this.#ledger.value(first.record))}`;
    const story = [this.#beats.saw(first), wrong(this.#beats.saw(rival, remark))];
    const telling = { message, template, story, marks: this.#marks.rivalry(first, rival), other: first.record };
    return this.#finding('inconsistent-offsets', record, [row, first.row], telling);
  }

  duplicate(first: Sighting, again: Sighting): MarkedFinding {
    const { record } = first;
    const chances = this.#ledger.chances(record);
    const sent = howOftenSent(chances);
    const message = `In ${this.#partition(record)}, ${this.#saw(first)}, and ${this.#saw(again)}. It ${sent}.`;
    const where = first.slot === NONE ? '' : `: at ${this.#offset(first.slot)} and at ${this.#offset(again.slot)}`;
    const template = `Record {0} ${sent}, but is in partition {key} ${chances > 1 ? 'more often' : 'twice'}${where}.`;
    // A poll may have seen one copy before the send was answered.
    const [one, two] = this.#beats.isSend(again) ? [again, first] : [first, again];
    const story = [...this.#beats.origin(one), wrong(this.#beats.saw(two, ': a second copy'))];
    const rows = [again.row, first.row, this.#ledger.send[record] as number];
    const marks = this.#marks.duplicate(one, two);
    return this.#finding('duplicate', record, rows, { message, template, story, marks });
  }

  overtaken(late: Sighting, early: Sighting): MarkedFinding {
    const first = this.#ledger.send[late.record] as number;
    const second = this.#ledger.send[early.record] as number;
    const a = this.#value(late.record);
    const b = this.#value(early.record);
    const order =
      first === second
        ? `One operation (${this.#span(first)}) sent ${a} and then ${b}`
        : `Record ${a} was confirmed (${this.#span(first)}) before ${b} was sent (${this.#span(second)})`;
    const message =
      `${order}. Yet ${b} is ahead of ${a} in ${this.#partition(late.record)}: ` +
      `${this.#saw(early)}, and ${this.#saw(late)}.`;
    const where = late.slot === NONE ? '' : `: at ${this.#offset(early.slot)}, before ${this.#offset(late.slot)}`;
    const template = `Record {1} was sent after {0}, but is ahead of it in partition {key}${where}.`;
    const rows = [second, first, early.row, late.row];
    const beats = this.#beats;
    const sends = [late, early].flatMap((one) => (beats.isSend(one) ? [] : beats.send(one.record)));
    const ahead = wrong(beats.saw(early, `, ahead of ${short(this.#ledger.value(late.record))}`));
    const story = beats.isSend(late) ? [beats.saw(late), ...sends, ahead] : [...sends, ahead, beats.saw(late)];
    const telling = { message, template, story, marks: this.#marks.overtaken(late, early), other: early.record };
    return this.#finding('nonmonotonic-send', late.record, rows, telling);
  }

  groupSkip({ name, gap, first, count, isTransactional }: GroupSkip): MarkedFinding {
    const getter = isTransactional ? 'committed transaction' : 'member';
    const ledger = this.#ledger;
    const record = ledger.holder[first] as number;
    const where = this.#offset(first);
    const more = count === 1 ? '' : ` and ${plural(count - 1, 'more record')}`;
    const message =
      `The ${groupNamed(name)} read ${this.#partition(record)} up to offset ` +
      `${ledger.showOffset(gap.from)} (${this.#span(gap.fromRow)}) and from offset ${ledger.showOffset(gap.to)} ` +
      `(${this.#span(gap.toRow)}). No ${getter} got ${this.#value(record)} at ${where}${more} between them.`;
    const template = `A consumer group read past record {0} at ${where} of partition {key}, which no ${getter} got.`;
    const witness = ledger.witness[first] as number;
    const story = [
      this.#beats.saw({ record, slot: first, row: witness }),
      ...(gap.fromRow === gap.toRow ? [] : [this.#beats.upTo(gap.fromRow, gap.from)]),
      this.#beats.jump(gap, record, first, `. No other ${getter} of its group got it`),
    ];
    const marks = this.#marks.jump('group-skip', gap, { record, slot: first, row: witness });
    return this.#finding('group-skip', record, [gap.toRow, gap.fromRow, witness], { message, template, story, marks });
  }

  /** `slot` is the first that the reader left behind. `skip` is the gap that this has left, if it is a member. */
  missedRewind({ aborted, next, row }: MissedRewind, slot: number, skip?: GroupSkip): MarkedFinding {
    const ledger = this.#ledger;
    const record = ledger.holder[slot] as number;
    const where = this.#offset(slot);
    const onward = `offset ${ledger.showOffset(next)}`;
    const forGood = skip === undefined ? '' : ` No committed transaction of the ${groupNamed(skip.name)} got it.`;
    const message =
      `A transaction (${this.#span(aborted.row)}) polled ${this.#named(record)} at ${where}, and was aborted. ` +
      `The next poll of its reader (${this.#span(row)}) did not return it again, but went on at ${onward}.` +
      forGood;
    const template = `A reader skipped record {0} at ${where} of partition {key}: it did not go back after an abort.`;
    const story = [
      this.#beats.saw({ record, slot, row: aborted.row }),
      wrong(this.#beats.read(row, onward, `went on at ${onward} instead of going back to ${where}`)),
    ];
    const marks = this.#marks.missedRewind({ record, slot, row: aborted.row }, row, next);
    const telling = { message, template, story, marks, advice: ADVICE.rewind };
    return this.#finding('poll-skip', record, [row, aborted.row], telling);
  }

  /** `proof` is a read of another record of the same transaction, and `poll` passed the place of this one. */
  torn(proof: Sighting, record: number, poll: number): MarkedFinding {
    const ledger = this.#ledger;
    const row = ledger.send[record] as number;
    const message =
      `A transaction (${this.#span(row)}) must have committed, because a poll ` +
      `(${this.#span(proof.row)}) returned its ${this.#named(proof.record)}. But no poll returned its ` +
      `${this.#named(record)}, although one (${this.#span(poll)}) passed its place.`;
    const template = 'Only part of a transaction took effect: its record {0} is missing from partition {key}.';
    const story = [
      ...this.#beats.send(proof.record),
      ...this.#beats.send(record, ledger.home[record]),
      this.#beats.readFrom(proof.row, proof.record, ', so the transaction had committed'),
      this.#beats.passed(record, poll, `. No reader ever got it from ${this.#partition(record)}`),
    ];
    const isBatch = this.#operation(row).invoke.f === 'send';
    const marks = this.#marks.torn(proof, record, poll);
    const telling = { message, template, story, marks, ...(isBatch && { advice: ADVICE.atomicity }) };
    return this.#finding('torn-transaction', record, [poll, row, proof.row], telling);
  }

  ownRead({ row, record }: Read): MarkedFinding {
    const message = `A transaction (${this.#span(row)}) polled its own ${this.#named(record)} before it had committed.`;
    const template = 'A transaction read its own record {0} from partition {key} before it had committed.';
    const read = this.#beats.readFrom(row, record, ' in the same transaction, before the commit');
    const story = [this.#beats.uncommittedSend(record), wrong(read)];
    const marks = this.#marks.dirtyReads([{ row, record }], 1);
    const telling = { message, template, story, marks, advice: ADVICE.isolation };
    return this.#finding('precommitted-read', record, [row], telling);
  }

  earlyRead(chain: Chain): MarkedFinding {
    const [{ row, record }, ...rest] = chain as readonly [Read, ...Read[]];
    const last = (rest.at(-1) as Read).record;
    const lastSend = this.#ledger.send[last] as number;
    const message =
      `A poll (${this.#span(row)}) returned ${this.#named(record)} before its transaction had committed. ` +
      `${this.#chain(rest)} That record was sent (${this.#span(lastSend)}) only after the first poll had ended.`;
    const template = 'A reader got record {0} from partition {key} before its transaction had committed.';
    const story = [
      ...chain.slice(0, -1).map((read) => this.#beats.uncommittedSend(read.record)),
      ...this.#beats.send(last),
      wrong(this.#beats.readFrom(row, record, ', whose transaction was still open')),
      ...rest.map((read) => this.#beats.readFrom(read.row, read.record, ' in the same transaction')),
    ];
    const rows = [...chain.map((read) => read.row), lastSend];
    const telling = { message, template, story, marks: this.#marks.dirtyReads(chain, 1), advice: ADVICE.isolation };
    return this.#finding('precommitted-read', record, rows, telling);
  }

  cycle(cycle: Chain): MarkedFinding {
    const { record } = cycle[0] as Read;
    const message = `${this.#chain(cycle)} None of them can have committed first.`;
    const who = cycle.length === 2 ? 'Two' : showCount(cycle.length);
    const template = `${who} transactions read each other's records, including {0} from partition {key}.`;
    const story = [
      ...cycle.map((read) => this.#beats.uncommittedSend(read.record)),
      ...cycle.map((read) => wrong(this.#beats.readFrom(read.row, read.record, ' in the same transaction'))),
    ];
    const rows = cycle.map(({ row }) => row);
    const marks = this.#marks.dirtyReads(cycle, cycle.length);
    const telling = { message, template, story, marks, advice: ADVICE.isolation };
    return { ...this.#finding('circular-reads', record, rows, telling), code: 'G1c' };
  }

  processedTwice({ name, record, offset, first, second }: Repeat): MarkedFinding {
    const where = Number.isNaN(offset) ? '' : ` at offset ${this.#ledger.showOffset(offset)}`;
    const message =
      `Two transactions of the ${groupNamed(name)} (${this.#span(first)}, and ${this.#span(second)}) ` +
      `consumed ${this.#named(record)}${where}, and both committed.`;
    const template = `Two committed transactions of one group consumed record {0}${where} of partition {key}.`;
    const story = [
      ...this.#beats.send(record),
      this.#beats.readFrom(first, record, `${where}, ${this.#committed(first)}`),
      wrong(this.#beats.readFrom(second, record, `${where} again for the same group, ${this.#committed(second)}`)),
    ];
    return this.#finding('processed-twice', record, [second, first], {
      message,
      template,
      story,
      marks: this.#marks.processedTwice(record, offset, first, second),
      advice: ADVICE.offsets,
    });
  }

  #committed(row: number): string {
    const isConfirmed = this.#operation(row).completion?.type === 'ok';
    return isConfirmed ? 'and committed its transaction' : 'and a later read of its sends shows that it committed';
  }

  /** Tells which transaction read from which. */
  #chain(chain: Chain): string {
    const tell = ({ row, record }: Read): string =>
      `A transaction (${this.#span(row)}) read ${this.#named(record)}, ` +
      `which another (${this.#span(this.#ledger.send[record] as number)}) had sent.`;
    return chain.map(tell).join(' ');
  }

  /** Why a record must not be there, in the words of the message, the story and the drawing, and a further sentence. */
  #whyUnexpected(record: number): Record<'why' | 'but' | 'note' | 'more', string> {
    const send = this.#ledger.send[record] as number;
    if (send === NONE)
      return {
        why: 'which no client had sent there',
        but: 'although no client had sent it there',
        note: 'never sent',
        more: '',
      };
    const theSend = ` The send (${this.#span(send)})`;
    if (this.#ledger.chances(record) > 0)
      return {
        why: 'before it was sent',
        but: 'before it was sent',
        note: 'not yet sent',
        more: `${theSend} began later.`,
      };
    const more = `${theSend} ${showRefusal(this.#operation(send))}.`;
    if (this.#ledger.isTransaction(send))
      return {
        why: 'whose transaction was aborted',
        but: 'although its transaction was aborted',
        note: 'aborted',
        more,
      };
    return { why: 'whose send had failed', but: 'although its send had failed', note: 'send failed', more };
  }

  /** The first of `rows` is at fault. */
  #finding(kind: Kind, record: number, rows: number[], telling: Telling): MarkedFinding {
    const { message, template, marks, other = record, since, advice } = telling;
    const ledger = this.#ledger;
    const operations = rows.filter((row) => row !== NONE).map((row) => this.#operation(row));
    const { name } = ledger.partitionAt(record);
    const { invoke } = operations[0] as Operation;
    const sentence = brief({ invoke: { ...invoke, key: name } }, template, ledger.value(record), ledger.value(other));
    const story = this.narrator.tell(telling.story, since);
    const ops = eventsOf(operations);
    return { kind, message, ...sentence, story, marks, ...this.#rule(kind), ...(advice && { advice }), key: name, ops };
  }

  #rule(kind: Kind): Pick<Finding, 'rule'> {
    return RULES[kind] === undefined ? {} : { rule: `Under ${this.#promise}, ${RULES[kind]}.` };
  }

  /** `a poll (#4–#5, process 1) returned 7 at offset 3` */
  #saw({ slot, record, row }: Sighting): string {
    const { names, f: called } = this.#ledger.table;
    const f = names[called[row] as number] as string;
    const isSend = this.#beats.isSend({ slot, record, row });
    const where = slot === NONE ? '' : ` at ${this.#offset(slot)}`;
    return `a ${f} (${this.#span(row)}) ${isSend ? 'put' : 'returned'} ${this.#value(record)}${where}`;
  }

  #operation(row: number): Operation {
    return this.#ledger.table.operation(row);
  }

  #span(row: number): string {
    return showSpan(this.#operation(row));
  }

  #value(record: number): string {
    return showValue(this.#ledger.value(record));
  }

  #partition(record: number): string {
    return `partition ${stepKey(this.#ledger.partitionAt(record).name)}`;
  }

  #named(record: number): string {
    return `record ${this.#value(record)} from ${this.#partition(record)}`;
  }

  #offset(slot: number): string {
    return `offset ${this.#ledger.showOffset(this.#ledger.offsetAt(slot))}`;
  }
}

function groupNamed(name: string): string {
  return name === '' ? 'consumer group' : `consumer group ${showValue(name)}`;
}

function howOftenSent(times: number): string {
  if (times > 1) return `was sent only ${times} times`;
  return times === 1 ? 'was sent once' : 'has no send';
}
