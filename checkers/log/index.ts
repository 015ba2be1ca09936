import {
  answeredBy,
  canonical,
  FaultlineError,
  type Anomaly,
  type CheckContext,
  type Checker,
  type CheckResult,
  type Figure,
  type Key,
  type Operation,
  type OpTable,
  type UnknownReason,
} from '../../src/index.js';
import { andList, isRunnerNote, logStepsOf, logTable, plural, showCount, stepKey } from '../../src/internal.js';
import { parseDelivery, type Delivery } from '../delivery/promises.js';
import { clockOf, delayFigures, fullTable } from '../delivery/scene.js';
import { Narrator } from '../delivery/story.js';
import { lossesOf, type LostElement } from '../lost/losses.js';
import { orderOf } from '../shared/sorted.js';
import { otherTypesOf, typeQuestion } from '../shared/type-slips.js';
import { showSpan, showValue } from '../shared/words.js';
import { explainedInTime } from '../shared/budget.js';
import { Flaws } from './flaws.js';
import { Ledger, NEVER, NONE } from './ledger.js';
import { Replay } from './replay.js';
import { Words, type Kind } from './words.js';

type Context = Pick<CheckContext, 'initial' | 'nemesisTraits'>;

const ifLossless = ({ losesNothing }: Delivery): boolean => losesNothing;

/** The plain name of a kind, what is counted, what happened to that, and which promises forbid it. */
type Rule = readonly [title: string, noun: string, fate: string, forbids: (promise: Delivery) => boolean];

/** The gravest comes first. */
const KINDS: Readonly<Record<Kind, Rule>> = {
  'lost-acknowledged': ['lost records', 'record', 'lost', ifLossless],
  'unexpected-element': ['unexpected records', 'record', 'read but not sent', () => true],
  'inconsistent-offsets': ['offsets used twice', 'record', 'at an offset that was taken', ifLossless],
  vanished: ['vanished records', 'record', 'gone after a read', ifLossless],
  duplicate: ['duplicated records', 'record', 'duplicated', ({ repeatsNothing }) => repeatsNothing],
  'nonmonotonic-send': ['reordered records', 'record', 'overtaken', ({ order }) => order !== 'any'],
  'poll-skip': ['skipped by a reader', 'record', 'skipped by a reader', ifLossless],
  'nonmonotonic-poll': ['readers that went back', 'step', 'back by a reader', ifLossless],
  'group-skip': ['skipped by a group', 'record', 'skipped by a group', ifLossless],
};

/**
 * The findings that later polls cannot undo. A record that is missing may still be read, a group may still fill a gap,
 * and a record that looks overtaken may turn out to be lost.
 */
const STANDING: readonly Kind[] = [
  'unexpected-element',
  'inconsistent-offsets',
  'duplicate',
  'poll-skip',
  'nonmonotonic-poll',
];

/** Checks the sends and polls of a partitioned log against a promise, by default `at-least-once`. */
export function log({ promise }: { readonly promise?: string | undefined } = {}): Checker {
  const delivery = parseDelivery(promise);
  return {
    name: 'log',
    description: `A log keeps the promise ${delivery.name}, and its readers get only records that were sent.`,
    judges: 'safety',
    stands: ({ kind }) => STANDING.some((standing) => standing === kind),
    needsFinal: delivery.losesNothing,
    check: async (history, context) => checkLog(fullTable(history, logTable), delivery, context),
  };
}

/** Throws FaultlineError (usage) for a malformed operation, and for a log that does not start empty. */
export function checkLog(table: OpTable, promise: Delivery, { initial, nemesisTraits }: Context = {}): CheckResult {
  if (!['null', '[]', '{}'].includes(canonical(initial ?? null)))
    throw new FaultlineError('bad-option', '--init: the checker log needs a log that starts empty', {
      kind: 'usage',
      hint: 'Begin the history with a send of each initial record.',
    });
  const ledger = new Ledger(table, logStepsOf(table));
  const words = new Words(ledger, promise.name, new Narrator(table, nemesisTraits));
  const flaws = new Flaws(ledger, new Replay(ledger), promise.order, words);
  const { confirmed, read, delays } = tallyOf(ledger);
  const found = (Object.keys(KINDS) as Kind[]).flatMap((kind, rank) => {
    const [title, noun, fate, forbids] = KINDS[kind];
    const count = flaws.counts.get(kind) ?? 0;
    const tally = title.endsWith(`${noun}s`) ? showCount(count) : plural(count, noun);
    return count === 0
      ? []
      : [{ kind, rank, tally, title, text: `${plural(count, noun)} ${fate}`, isForbidden: forbids(promise) }];
  });
  const forbidden = found.filter(({ isForbidden }) => isForbidden);
  const allowed = found.filter(({ isForbidden }) => !isForbidden).map(({ text }) => text);
  if (flaws.byOthers > 0) allowed.push(`${plural(flaws.byOthers, 'record')} overtaken by another producer`);
  const overtaken = flaws.byOthers + (flaws.counts.get('nonmonotonic-send') ?? 0);
  const remarks = allowed.length === 0 ? [] : [`${andList(allowed)}, which ${promise.name} allows`];
  const counts: readonly Figure[] = [
    { label: 'confirmed but not read', value: flaws.unread.length },
    { label: 'read again by a group', value: flaws.reread },
    { label: 'missed by a group after a seek or an unanswered poll', value: flaws.excused },
  ];
  const gone = [...flaws.gone].filter((record) => ledger.confirmed[record] !== NEVER).length;
  const affected = promise.losesNothing ? flaws.lost.size + gone : 0;
  const state = gone === 0 ? 'lost' : flaws.lost.size === 0 ? 'gone after a read' : 'lost or gone after a read';
  const facts = {
    extent: { unit: 'confirmed record', total: confirmed, affected, state, remarks },
    figures: [
      { label: 'partitions', value: ledger.partitions.filter(({ byValue }) => !byValue.isEmpty).length },
      { label: 'records read', value: read },
      ...counts.filter(({ value }) => value !== 0),
      ...delayFigures(delays, 'time to first read'),
    ],
    details: {
      promise: promise.name,
      confirmed,
      read,
      unread: flaws.unread.length,
      counts: { ...Object.fromEntries(flaws.counts), ...(overtaken > 0 && { 'nonmonotonic-send': overtaken }) },
    },
  };
  const summed = (text: string): string => [text, ...remarks].join('; ');
  const slip = flaws.counts.has('unexpected-element') ? typeSlipIn(ledger) : undefined;
  if (forbidden.length > 0 && slip === undefined) {
    const anomalies = explainedInTime(`The log breaks ${promise.name}.`, () =>
      forbidden.flatMap(({ kind, rank, tally, title }) => {
        const examples = flaws.examples.get(kind)?.map((describe) => describe());
        return (examples ?? lossesIn(ledger, flaws.lost, words, gone === 0 ? 'lost' : 'lost before any read')).map(
          (one) => ({ ...one, rank, tally, title }),
        );
      }),
    );
    return { ...facts, valid: false, summary: summed(andList(forbidden.map(({ text }) => text))), anomalies };
  }
  const reason = slip ?? doubtOf(ledger, confirmed, read, promise.losesNothing ? flaws.unread : []);
  if (reason !== undefined) {
    const extent = { ...facts.extent, affected: 0 };
    return { ...facts, extent, valid: 'unknown', summary: summed(reason.message), anomalies: [], reason };
  }
  const summary = summed(`the log kept ${promise.name} for ${plural(confirmed, 'confirmed record')}`);
  return { ...facts, valid: true, summary, anomalies: [] };
}

function tallyOf(ledger: Ledger): { confirmed: number; read: number; delays: Float64Array } {
  const clock = clockOf(ledger.table);
  const delays = new Float64Array(ledger.size);
  let [confirmed, read, timed] = [0, 0, 0];
  for (let record = 0; record < ledger.size; record++) {
    const since = ledger.confirmed[record] as number;
    const poll = ledger.firstRead[record] as number;
    if (since !== NEVER) confirmed++;
    if (poll !== NONE) read++;
    if (clock !== undefined && since !== NEVER && poll !== NONE)
      delays[timed++] = (clock[ledger.end(poll)] as number) - (clock[since] as number);
  }
  return { confirmed, read, delays: delays.subarray(0, timed) };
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

function lossesIn(ledger: Ledger, lost: ReadonlyMap<number, number>, words: Words, fate: string): Anomaly[] {
  const { confirmed } = ledger;
  const records = Int32Array.from(lost.keys());
  const polls = [...lost.values()];
  const elements: LostRecord[] = [];
  for (const n of orderOf(Float64Array.from(records).map((record) => confirmed[record] as number)))
    elements.push(new LostRecord(ledger, records[n] as number, polls[n] as number));
  const { faults, history } = words.narrator.scene;
  return lossesOf(elements, faults, history).map((loss) => {
    const { record, poll } = loss.example as LostRecord;
    return words.loss(loss, record, poll, lost.size, fate);
  });
}

type Doubt = UnknownReason & { readonly message: string };

function doubtOf(ledger: Ledger, confirmed: number, read: number, unread: readonly number[]): Doubt | undefined {
  const tooLittle = (brief: string, message: string, advice: string): Doubt => ({
    kind: 'too-little-evidence',
    brief,
    message,
    advice,
  });
  const { size: bare } = ledger.steps.unrecorded;
  const isRun = ledger.table.notes?.some((op) => isRunnerNote(op)) === true;
  const advice = isRun
    ? 'If poll failed, the history has its errors. Otherwise let it return more at once, or raise --liveness-bound.'
    : bare > 0
      ? `${plural(bare, 'poll')} succeeded without a result in this history. ` +
        'Maelstrom leaves some results out of history.edn: check its history.txt instead.'
      : 'End the history with one more confirmed send to each partition, and a reader that is assigned with ' +
        '"seek": "beginning" and polls until it has those records.';
  if (confirmed === 0)
    return tooLittle(
      'No record was confirmed, so nothing could be lost.',
      'no send succeeded',
      'Check that the client can send.',
    );
  if (read === 0) return tooLittle('No record was read, so nothing was tested.', 'no poll returned a record', advice);
  const [first] = unread;
  if (first === undefined) return undefined;
  const example = `${showValue(ledger.value(first))} in partition ${stepKey(ledger.partitionAt(first).name)}`;
  const [are, them] = unread.length === 1 ? ['was', 'it'] : ['were', 'them'];
  return tooLittle(
    `${plural(unread.length, 'confirmed record')} ${are} never read, but no reader got far enough to show a loss.`,
    `${showCount(unread.length)} of ${plural(confirmed, 'confirmed record')} ${are} not read, ` +
      `starting with ${example} (${showSpan(ledger.table.operation(ledger.send[first] as number))}), ` +
      `and no reader passed ${them}`,
    advice,
  );
}

/** Recognizes a client that returns every record with another type than it was sent with. */
function typeSlipIn(ledger: Ledger): Doubt | undefined {
  const { size, firstRead, tries, steps } = ledger;
  let slip: readonly [seen: unknown, meant: unknown] | undefined;
  for (let record = 0; record < size; record++) {
    if (firstRead[record] === NONE) continue;
    const seen = ledger.value(record);
    const wasSent = (value: unknown): boolean =>
      (tries[ledger.find(ledger.partitionAt(record), steps.codeOf(value))] ?? 0) > 0;
    const meant = tries[record] === 0 ? otherTypesOf(seen).find(wasSent) : undefined;
    if (meant === undefined) return undefined;
    slip ??= [seen, meant];
  }
  if (slip === undefined) return undefined;
  const message = `a poll returned ${showValue(slip[0])}, but ${showValue(slip[1])} was sent: ${typeQuestion(...slip)}`;
  return { kind: 'wrong-type', message };
}
