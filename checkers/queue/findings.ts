/** Puts what became of messages into words. */
import {
  answeredBy,
  canonical,
  plural,
  showCount,
  showTime,
  stepKey,
  type Operation,
  type OpTable,
  type RecordedFault,
} from '../../src/internal.js';
import type { Overtaking } from '../delivery/order.js';
import {
  answerTo,
  lossSentence,
  Narrator,
  received,
  sent,
  short,
  wrong,
  type Beat,
  type StoryContext,
} from '../delivery/story.js';
import { tellLoss, type Loss } from '../lost/losses.js';
import { brief, type Finding } from '../shared/brief.js';
import { otherTypesOf, typeQuestion } from '../shared/type-slips.js';
import { eventsOf, listOf, showRefusal, showSpan, showValue } from '../shared/words.js';
import type { Fates, Missing } from './fates.js';
import { NONE, type Messages } from './messages.js';

/** All findings are counted, but only this many of a kind are described. */
const MAX_DESCRIBED = 20;

type Account = Omit<Finding, 'kind'>;

/** Why a message should not have come, in the words for the brief, the story and the message of a finding. */
interface Unexpected {
  readonly why: string;
  readonly although: string;
  readonly cause: string;
  readonly advice?: string | undefined;
}

const REFUSED =
  'Check the client first: after a negative confirm or a lost connection, an enqueue must end as info, not as fail.';
const LEASE =
  'If the broker redelivers only after a visibility timeout, check that the last drain came later than that. ' +
  'A run waits for at most --liveness-bound.';

export class Findings {
  readonly #table: OpTable;
  readonly #messages: Messages;
  readonly #promise: string;
  readonly #narrator: Narrator;

  constructor(table: OpTable, messages: Messages, promise: string, context: StoryContext = {}) {
    this.#promise = promise;
    this.#narrator = new Narrator(table, context);
    this.#table = table;
    this.#messages = messages;
  }

  lost({ lost, excused }: Fates): readonly Finding[] {
    if (lost.length === 0) return [];
    const reads = new Map<number, Operation>();
    const elements = lost
      .map(({ message, empty }) => {
        const add = this.#operation('confirm', message);
        if (!reads.has(empty)) reads.set(empty, this.#table.operation(empty));
        return { add, key: add.invoke.key, read: reads.get(empty) as Operation, wasRead: false };
      })
      .sort((a, b) => (a.add.completion?.index ?? 0) - (b.add.completion?.index ?? 0));
    const { faults } = this.#narrator.scene;
    const didCome = lost.some(({ message }) => this.#messages.deliveries[message] !== 0);
    const fate = didCome ? 'delivered less often than confirmed' : 'never delivered';
    const doubt =
      excused === 0 ? '' : ` Dequeues that got no answer may have taken ${excused} of the missing messages, not all.`;
    return this.#narrator.lossesOf(elements).map((loss) => ({
      kind: 'lost-acknowledged',
      title: 'lost messages',
      tally: showCount(lost.length),
      message:
        (this.#narrator.isTimed
          ? tellLoss(loss, 'the queue was drained without delivering', 'message')
          : untimed(loss)) +
        nextFault(loss, faults) +
        doubt,
      brief: lossSentence(loss, 'message', '{in key}', fate),
      story: [
        ...this.#narrator.tellLoss(
          enqueued(loss.example.add),
          emptied(loss.example.read, loss.example.add.invoke.value, `was ${fate}`),
          loss,
          lost.length,
        ),
        ...(excused === 0 ? [] : [{ text: doubt.trim() }]),
      ],
      rule: `Under ${this.#promise}, every confirmed message must be delivered.`,
      ops: loss.ops,
      culprit: loss.example.read.invoke.index,
    }));
  }

  unexpected(messages: readonly number[]): readonly Finding[] {
    return described('unexpected-element', 'unexpected messages', 0, messages, (message) => {
      const take = this.#operation('first', message);
      const value = this.#value(message);
      const send = this.#messages.send[message] === NONE ? undefined : this.#operation('send', message);
      const { why, although, cause, advice } = this.#whyUnexpected(value, send);
      return {
        message: `${showTake(take)} delivered ${showValue(value)}. ${cause}.`,
        ...brief(take, `${brokerOf(take)} delivered message {0} {from key}, ${why}.`, value),
        story: this.#narrator.tell([
          ...(send === undefined ? [] : [enqueued(send)]),
          wrong(delivered(take, value, `, although ${although}`)),
        ]),
        ops: eventsOf(send === undefined ? [take] : [send, take]),
        ...(advice !== undefined && { advice }),
      };
    });
  }

  notRedelivered(missing: readonly Missing[]): readonly Finding[] {
    return described('not-redelivered', 'not delivered again', 1, missing, ({ message, empty }) => {
      const { nack, last } = this.#messages;
      const take = this.#operation('last', message);
      const end = this.#table.operation(empty);
      const value = this.#value(message);
      const nacks = (nack[message] as number) > (last[message] as number) ? [this.#operation('nack', message)] : [];
      const then = nacks[0] ? `sent a nack (${showSpan(nacks[0])})` : 'never acknowledged it';
      const outcome = nacks[0] ? 'the consumer sent a nack' : 'no consumer acknowledged it';
      const sentence = `${brokerOf(take)} delivered message {0} {from key}, ${outcome}, and it never came again.`;
      return {
        message:
          `${showTake(take)} delivered ${showValue(value)}, and the consumer ${then}. It had to come again, ` +
          `but the queue was emptied without it (${showSpan(end)}).`,
        brief: brief(take, sentence, value).brief,
        story: this.#narrator.tell([
          delivered(take, value, nacks[0] ? '' : ', which never acknowledged it'),
          ...nacks.map((one) => settled(one, value, 'asked for {} to be delivered again')),
          emptied(end, value, 'never came again'),
        ]),
        rule: `Under ${this.#promise}, a message must come again until a consumer acknowledges it.`,
        advice: LEASE,
        ops: eventsOf([take, ...nacks, end]),
        culprit: end.invoke.index,
      };
    });
  }

  duplicates(messages: readonly number[]): readonly Finding[] {
    return described('duplicate', 'duplicates', 2, messages, (message) => {
      const { afterAck, ack, first, copies, deliveries } = this.#messages;
      const send = this.#operation('send', message);
      const take = this.#operation('first', message);
      const value = this.#value(message);
      // A drain acknowledges by itself, so it may be both the ack and one of the two deliveries.
      const isAckSeparate = ack[message] !== afterAck[message] && ack[message] !== first[message];
      const isAfterAck = afterAck[message] !== NONE && isAckSeparate && copies[message] === 1;
      const again = this.#operation(isAfterAck ? 'afterAck' : 'last', message);
      const acks = isAfterAck ? [this.#operation('ack', message)] : [];
      const came = times(deliveries[message] as number);
      const copied = times(copies[message] as number);
      const repeat = this.#repeat(message, take, again);
      const limit = isAfterAck ? 'after its ack' : 'more often than it was sent';
      const how = isAfterAck
        ? 'again after a consumer had acknowledged it'
        : `${came}, although it was enqueued ${copied}`;
      return {
        message:
          `Message ${showValue(value)} was enqueued ${copied} (${showSpan(send)}) and delivered ${came}: ` +
          `first by ${showTake(take, 'a')}, and again by ${showTake(again, 'a')}` +
          (acks[0] ? `, which began after it had been acknowledged (${showSpan(acks[0])}).` : '.'),
        ...brief(again, `Message {0} {of key} was delivered ${how}.`, value),
        story: this.#narrator.tell([enqueued(send), ...repeat], repeat[0]?.time),
        rule: `Under ${this.#promise}, a message must not come ${limit}.`,
        ops: eventsOf([send, take, ...acks, again]),
      };
    });
  }

  reordered(pairs: readonly Overtaking[]): readonly Finding[] {
    return described('reordered', 'out of order', 3, pairs, ({ late, early }) => {
      const lateSend = this.#operation('send', late);
      const earlySend = this.#operation('send', early);
      const lateTake = this.#operation('first', late);
      const earlyTake = this.#operation('first', early);
      const values = [this.#value(late), this.#value(early)];
      const [one, two] = values.map(showValue);
      const inOne = isSame(lateTake, earlyTake);
      const then = inOne
        ? `${showTake(earlyTake, 'a')} returned ${two} before ${one}`
        : `${two} was delivered (${showSpan(earlyTake)}) before the ` +
          `${lateTake.invoke.f} that returned ${one} began (${showSpan(lateTake)})`;
      const why = 'although {0} was confirmed before {1} was sent';
      const sentence = `${brokerOf(earlyTake)} delivered message {1} before {0} {from key}, ${why}.`;
      return {
        message:
          `Message ${one} was confirmed (${showSpan(lateSend)}) before ${two} was sent (${showSpan(earlySend)}). ` +
          `Yet ${then}.`,
        ...brief(earlyTake, sentence, ...values),
        story: this.#narrator.tell([
          enqueued(lateSend),
          enqueued(earlySend, 'then '),
          wrong(delivered(earlyTake, values[1], `, ahead of ${short(values[0])}`)),
          delivered(lateTake, values[0], inOne ? ' later in the same drain' : ' only afterward'),
        ]),
        rule: `Under ${this.#promise}, a message that was confirmed before another was sent must come first.`,
        ops: eventsOf([lateSend, earlySend, earlyTake, lateTake]),
      };
    });
  }

  #whyUnexpected(value: unknown, send: Operation | undefined): Unexpected {
    const why = 'which had not been enqueued';
    if (send === undefined)
      return { why, although: 'no client had sent it', cause: 'No client enqueued it', advice: this.#slip(value) };
    const enqueue = `Its enqueue (${showSpan(send)})`;
    if (send.completion?.type !== 'fail')
      return { why, although: 'it had not been sent yet', cause: `${enqueue} began only later` };
    const cause = `${enqueue} ${showRefusal(send)}`;
    return { why: 'whose enqueue failed', although: 'its enqueue failed', cause, advice: REFUSED };
  }

  /** With acks, earlier deliveries were allowed, so the story begins with the one that was acknowledged. */
  #repeat(message: number, first: Operation, last: Operation): readonly Beat[] {
    const { ack, afterAck, copies } = this.#messages;
    const value = this.#value(message);
    const twice = (one: Operation, two: Operation, ...between: readonly Beat[]): readonly Beat[] => [
      delivered(one, value, one.invoke.f === 'drain' ? ' in a drain, which acknowledges it' : ''),
      ...between,
      wrong(delivered(two, value, isSame(one, two) ? ', in the same drain' : '', ' again,')),
    ];
    if (afterAck[message] === NONE || copies[message] !== 1) return twice(first, last);
    const settling = this.#operation('ack', message);
    const again = this.#operation('afterAck', message);
    if (settling.invoke.f === 'drain') return twice(settling, again);
    const { process } = this.#table;
    const row = ack[message] as number;
    const before = this.#table.operation(Math.max(0, process.lastIndexOf(process[row] as number, row - 1)));
    const isTake = before.invoke.f === 'dequeue' && canonical(before.completion?.value) === canonical(value);
    return twice(isTake ? before : first, again, settled(settling, value, 'acknowledged {}'));
  }

  /** If no client sent a message to its queue, but one sent something like it, names the likely slip of the client. */
  #slip(value: unknown): string | undefined {
    const { values, argument, argument2, f, names } = this.#table;
    const isSent = (one: unknown): boolean => {
      const id = values.find(one);
      return (
        id !== NONE &&
        f.some((name, row) => argument[row] === id && argument2[row] === NONE && names[name] === 'enqueue')
      );
    };
    if (isSent(value))
      return `${showValue(value)} was enqueued under another key. Check that each event has its queue as its key.`;
    if (Array.isArray(value) && value.length > 0 && value.every(isSent))
      return 'The elements of this list were enqueued. Record one dequeue for each message.';
    const meant = otherTypesOf(value).find(isSent);
    return meant === undefined ? undefined : `${showValue(meant)} was enqueued: ${typeQuestion(value, meant)}`;
  }

  #operation(column: 'send' | 'confirm' | 'first' | 'last' | 'ack' | 'afterAck' | 'nack', message: number): Operation {
    return this.#table.operation(this.#messages[column][message] as number);
  }

  #value(message: number): unknown {
    return this.#table.values.value(this.#messages.value[message] as number);
  }
}

function described<T>(
  kind: string,
  title: string,
  rank: number,
  all: readonly T[],
  tell: (one: T) => Account,
): Finding[] {
  const tally = title.endsWith('messages') ? showCount(all.length) : plural(all.length, 'message');
  return all.slice(0, MAX_DESCRIBED).map((one) => ({ kind, title, rank, tally, ...tell(one) }));
}

function enqueued(send: Operation, then = ''): Beat {
  const { key, value } = send.invoke;
  const object = `message ${short(value)}${key === undefined ? '' : ` to queue ${stepKey(key)}`}`;
  return sent(send, short(value), (client, node) => `${client} ${then}sent ${object}, ${answerTo(send, node)}.`);
}

function delivered(take: Operation, value: unknown, remark = '', again = ''): Beat {
  return received(
    take,
    short(value),
    (client, node) => `${node} delivered message ${short(value)}${again} to ${client}${remark}.`,
  );
}

/** An ack or a nack. In `did`, {} is the message. */
function settled(operation: Operation, value: unknown, did: string): Beat {
  const action = did.replace('{}', () => `message ${short(value)}`);
  const label = `${operation.invoke.f} ${short(value)}`;
  return sent(operation, label, (client, node) => `${client} ${action}, ${answerTo(operation, node)}.`);
}

/** The operation that found the queue empty, or took all that was left. */
function emptied(end: Operation, value: unknown, fate: string): Beat {
  const taken = end.completion?.value;
  const count = end.invoke.f === 'drain' && Array.isArray(taken) ? taken.length : 0;
  const label = count === 0 ? 'empty' : plural(count, 'message');
  const action = count === 0 ? 'found the queue empty' : `took all that was left (${label})`;
  const where = answeredBy(end) === undefined ? '' : ` at ${answeredBy(end)}`;
  return wrong(received(end, label, (client) => `${client} ${action}${where}, yet message ${short(value)} ${fate}.`));
}

/** The subject of a template of `brief`. */
function brokerOf(take: Operation): string {
  return answeredBy(take) === undefined ? 'The broker' : '{node}';
}

function isSame(a: Operation, b: Operation): boolean {
  return a.invoke.index === b.invoke.index;
}

/** A file does not say what its nemeses do, so a loss may be blamed on none. The next fault is still a lead. */
function nextFault({ fault, example }: Loss, faults: readonly RecordedFault[]): string {
  const next = fault === undefined && faults.find(({ from }) => from > (example.add.completion?.time ?? Infinity));
  if (!next) return '';
  const whom = next.targets.length === 0 ? '' : ` of ${listOf(next.targets)}`;
  return ` The next fault was ${next.nemesis} ${next.kind}${whom}, in force at ${showTime(next.from, 1)}.`;
}

function untimed({ elements, example }: Loss): string {
  const values = listOf(elements.map(({ add }) => showValue(add.invoke.value)));
  const first = `${elements.length === 1 ? '' : 'starting with '}${showSpan(example.add)}`;
  return (
    `The queue confirmed ${values} (${first}), and was then emptied ` +
    `(${showSpan(example.read)}) without delivering ${elements.length === 1 ? 'it' : 'them'}.`
  );
}

function showTake(take: Operation, article = 'A'): string {
  return `${article} ${take.invoke.f} (${showSpan(take)})`;
}

function times(count: number): string {
  return ['once', 'twice'][count - 1] ?? plural(count, 'time');
}
