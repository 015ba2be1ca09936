import {
  andList,
  canonical,
  FaultlineError,
  logStepsOf,
  plural,
  showCount,
  type Anomaly,
  type CheckContext,
  type Checker,
  type CheckResult,
  type Figure,
  type OpTable,
} from '../../src/internal.js';
import { parseDelivery, type Delivery } from '../delivery/promises.js';
import { clockOf, delayFigures } from '../delivery/scene.js';
import { Narrator } from '../delivery/story.js';
import { explainedInTime } from '../shared/budget.js';
import type { StatedReason } from '../shared/reasons.js';
import { doubtOf, doubtOfAtomicity, typeSlipIn } from './doubts.js';
import { withDrawings } from './drawing/index.js';
import type { MarkedFinding } from './drawing/marks.js';
import { Flaws } from './flaws.js';
import { Ledger, NEVER, NONE } from './ledger.js';
import { lossesIn } from './losses.js';
import { Replay } from './replay.js';
import { uncheckedIn } from './unchecked.js';
import { Words, type Kind } from './words.js';

type Context = Pick<CheckContext, 'initial' | 'nemesisTraits' | 'tiers'>;

const ifLossless = ({ losesNothing }: Delivery): boolean => losesNothing;
const ifAtMostOnce = ({ repeatsNothing }: Delivery): boolean => repeatsNothing;

/** The plain name of a kind, what is counted, what happened to that, and which promises forbid it. */
type Rule = readonly [title: string, noun: string, fate: string, forbids: (promise: Delivery) => boolean];

/** The gravest comes first. */
export const KINDS: Readonly<Record<Kind, Rule>> = {
  'lost-acknowledged': ['lost records', 'record', 'lost', ifLossless],
  'unexpected-element': ['unexpected records', 'record', 'read but not sent', () => true],
  'torn-transaction': ['torn transactions', 'transaction', 'torn', ifLossless],
  'precommitted-read': ['uncommitted reads', 'record', 'read before the commit', () => true],
  'circular-reads': ['circular reads', 'cycle', 'of reads', () => true],
  'inconsistent-offsets': ['offsets used twice', 'record', 'at an offset that was taken', ifLossless],
  vanished: ['vanished records', 'record', 'gone after a read', ifLossless],
  duplicate: ['duplicated records', 'record', 'duplicated', ifAtMostOnce],
  'processed-twice': ['processed twice', 'record', 'processed twice', ifAtMostOnce],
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

/** The anomalies of one kind in a log. */
interface Occurrence {
  readonly kind: Kind;
  readonly rank: number;
  readonly title: string;
  readonly tally: string;
  /** For the summary: `3 records lost`. */
  readonly phrase: string;
  readonly isForbidden: boolean;
}

/** Everything that the verdict on a log rests on. */
interface Review {
  readonly promise: Delivery;
  readonly ledger: Ledger;
  readonly flaws: Flaws;
  /** The numbers of records that were confirmed, that were read, and that were confirmed but gone after a read. */
  readonly confirmed: number;
  readonly read: number;
  readonly gone: number;
  /** From confirmation to first read, in nanoseconds. */
  readonly delays: Float64Array;
}

/** Checks the sends and polls of a partitioned log against a promise, by default `at-least-once`. */
export function log({ promise }: { readonly promise?: string | undefined } = {}): Checker {
  const delivery = parseDelivery(promise);
  return {
    name: 'log',
    description: `A log keeps its promise (${delivery.name}), and its readers get only records that were sent.`,
    judges: 'safety',
    stands: ({ kind }) => STANDING.some((standing) => standing === kind),
    needsFinal: delivery.losesNothing,
    check: async (history, context) => checkLog(history.table, delivery, context),
  };
}

/** Throws FaultlineError (usage) for a malformed operation, and for a log that does not start empty. */
export function checkLog(
  table: OpTable,
  promise: Delivery,
  { initial, nemesisTraits, tiers }: Context = {},
): CheckResult {
  assertStartsEmpty(initial);
  const ledger = new Ledger(table, logStepsOf(table));
  const words = new Words(ledger, promise.name, new Narrator(table, { nemesisTraits, tiers }));
  const replay = new Replay(ledger);
  const flaws = new Flaws(ledger, replay, promise.order, words);
  const gone = [...flaws.gone].filter((record) => ledger.confirmed[record] !== NEVER).length;
  const review: Review = { promise, ledger, flaws, gone, ...tallyOf(ledger) };

  const occurrences = occurrencesIn(review);
  const forbidden = occurrences.filter(({ isForbidden }) => isForbidden);
  const slip = flaws.counts.has('unexpected-element') ? typeSlipIn(ledger) : undefined;
  const isInvalid = forbidden.length > 0 && slip === undefined;
  // A violation stands whatever else was not checked.
  const unchecked = isInvalid ? [] : uncheckedIn(ledger, replay, flaws, promise);
  const remarks = [...remarksOn(occurrences, review), ...unchecked];
  const facts = factsOf(review, remarks);
  const withRemarks = (text: string): string => [text, ...remarks].join('; ');

  if (isInvalid) {
    const explain = (): readonly Anomaly[] => {
      const findings = forbidden.flatMap((occurrence) => findingsOf(occurrence, review, words));
      return withDrawings(findings, ledger, replay, promise.losesNothing ? flaws.lost : new Set());
    };
    const anomalies = explainedInTime(`The log breaks ${promise.name}.`, explain);
    return { ...facts, valid: false, summary: withRemarks(andList(forbidden.map(({ phrase }) => phrase))), anomalies };
  }
  const reason = slip ?? doubtIn(review);
  if (reason !== undefined) {
    const extent = { ...facts.extent, affected: 0 };
    return { ...facts, extent, valid: 'unknown', summary: withRemarks(reason.message), anomalies: [], reason };
  }
  const summary = withRemarks(`the log kept ${promise.name} for ${plural(review.confirmed, 'confirmed record')}`);
  return { ...facts, valid: true, summary, anomalies: [] };
}

function doubtIn({ promise, ledger, flaws, confirmed, read }: Review): StatedReason | undefined {
  if (!promise.losesNothing) return doubtOf(ledger, confirmed, read, []);
  if (flaws.unread.length > 0) return doubtOf(ledger, confirmed, read, flaws.unread);
  return doubtOfAtomicity(ledger, flaws.unreadOfCommitted) ?? doubtOf(ledger, confirmed, read, []);
}

function assertStartsEmpty(initial: unknown): void {
  if (['null', '[]', '{}'].includes(canonical(initial ?? null))) return;
  throw new FaultlineError('bad-option', '--init: the checker log needs a log that starts empty', {
    kind: 'usage',
    hint: 'Begin the history with a send of each initial record.',
  });
}

function tallyOf(ledger: Ledger): { confirmed: number; read: number; delays: Float64Array } {
  const clock = clockOf(ledger.table);
  const delays = new Float64Array(ledger.size);
  let confirmed = 0;
  let read = 0;
  let timed = 0;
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

function occurrencesIn({ flaws, promise }: Review): readonly Occurrence[] {
  return (Object.keys(KINDS) as Kind[]).flatMap((kind, rank) => {
    const count = flaws.counts.get(kind) ?? 0;
    if (count === 0) return [];
    const [title, noun, fate, forbids] = KINDS[kind];
    const tally = title.endsWith(`${noun}s`) ? showCount(count) : plural(count, noun);
    return { kind, rank, title, tally, phrase: `${plural(count, noun)} ${fate}`, isForbidden: forbids(promise) };
  });
}

/** One remark that lists the anomalies that the promise allows, if there are any. */
function remarksOn(occurrences: readonly Occurrence[], { flaws, promise }: Review): readonly string[] {
  const allowed = occurrences.filter(({ isForbidden }) => !isForbidden).map(({ phrase }) => phrase);
  if (flaws.byOthers > 0) allowed.push(`${plural(flaws.byOthers, 'record')} overtaken by another producer`);
  return allowed.length === 0 ? [] : [`${andList(allowed)}, which ${promise.name} allows`];
}

/** The numbers that accompany every verdict. */
function factsOf(
  review: Review,
  remarks: readonly string[],
): Required<Pick<CheckResult, 'extent' | 'figures' | 'details'>> {
  const { promise, ledger, flaws, confirmed, read, gone, delays } = review;
  const affected = promise.losesNothing ? flaws.lost.size + gone : 0;
  const overtaken = flaws.byOthers + (flaws.counts.get('nonmonotonic-send') ?? 0);
  const rareFigures: readonly Figure[] = [
    { label: 'confirmed but not read', value: flaws.unread.length },
    { label: 'read again by a group', value: flaws.groups.reread },
    { label: 'missed by a group after a seek or an unanswered poll', value: flaws.groups.excused },
  ];
  return {
    extent: { unit: 'confirmed record', total: confirmed, affected, state: stateOfAffected(review), remarks },
    figures: [
      { label: 'partitions', value: ledger.partitions.filter(({ byValue }) => !byValue.isEmpty).length },
      { label: 'records read', value: read },
      ...rareFigures.filter(({ value }) => value !== 0),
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
}

function stateOfAffected({ flaws, gone }: Review): string {
  if (gone === 0) return 'lost';
  return flaws.lost.size === 0 ? 'gone after a read' : 'lost or gone after a read';
}

function findingsOf(occurrence: Occurrence, { ledger, flaws, gone }: Review, words: Words): readonly MarkedFinding[] {
  const { kind, rank, tally, title } = occurrence;
  const fate = gone === 0 ? 'lost' : 'lost before any read';
  const findings =
    kind === 'lost-acknowledged'
      ? lossesIn(ledger, flaws.lost, words, fate)
      : (flaws.examples.get(kind) ?? []).map((describe) => describe());
  return findings.map((finding) => ({ ...finding, rank, tally, title }));
}
