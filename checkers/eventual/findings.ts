/** Puts the review of a history into words: findings, remarks and advice. */
import { NS_PER_MS, plural, showMs, type CheckResult, type History } from '../../src/internal.js';
import { lossBrief, lossesOf, tellLoss, type Loss } from '../lost/losses.js';
import type { Finding } from '../shared/brief.js';
import { WAIT_LONGER } from '../shared/final-phase.js';
import { tooLittleEvidence, type StatedReason } from '../shared/reasons.js';
import { typeSlips } from '../shared/type-slips.js';
import { listOf } from '../shared/words.js';
import { isWrong } from './keys.js';
import { visibleWords, type Quantiles } from './lags.js';
import { suspicionWords } from './open-end.js';
import type { JudgedPart, Review } from './review.js';

/** The findings of at most this many keys are listed. */
const MAX_KEYS = 100;
/** The rank of a read that no lag can explain. */
export const IMPOSSIBLE = -1;
/** The time in the story of a loss: ` at 1.2 s`, ` between 1.2 s and 3.4 s`. */
const TIME_OF_LOSS = / (at|between \S+ s and) \S+ s\b/;

const SETTLE_AND_READ =
  'the writes, heal all faults, wait until the system has settled, and then read at every node. ' +
  'Mark those reads with "final": true (in EDN, :final? true).';
const READ_AGAIN = `Stop ${SETTLE_AND_READ}`;
const IF_TOO_SOON = `If the last reads only came too soon: stop ${SETTLE_AND_READ}`;
const RUN_AGAIN = 'Run the test with --promise eventual and at least one client for each node, and let it finish.';

/** The findings of each broken key, followed by the losses. */
export function findingsOf(review: Review, history: History, initial: unknown): readonly Finding[] {
  const { setting, broken, lost, hasTimes } = review;
  const losses = lossesOf(lost, setting.healing.faults, history, setting.tiers).map((loss) =>
    lossFinding(loss, hasTimes),
  );
  const hasImpossibleRead = broken.some(({ impossible }) => impossible.length > 0);
  const withTypeHint = hasImpossibleRead ? typeSlips(history.table, initial) : undefined;
  const findingsOfKey = ({ key, impossible, findings }: JudgedPart): readonly Finding[] => {
    // A client that returns another type makes every write look lost, so these findings lead.
    const leading = impossible.map((read) => ({ ...(withTypeHint?.(read) ?? read), rank: IMPOSSIBLE }));
    const all = [...leading, ...findings.map((finding) => withAdvice(finding, review))];
    return key === undefined ? all : all.map((finding) => ({ ...finding, key }));
  };
  return [...broken.slice(0, MAX_KEYS).flatMap(findingsOfKey), ...losses.map((loss) => withAdvice(loss, review))];
}

function lossFinding(loss: Loss, hasTimes: boolean): Finding {
  const story = tellLoss(loss);
  return {
    kind: 'lost-acknowledged',
    message: hasTimes ? story : story.replace(TIME_OF_LOSS, ''),
    ...lossBrief(loss),
    culprit: loss.example.read.invoke.index,
    ops: loss.ops,
  };
}

/** Adds to a finding that a longer wait might have prevented. */
function withAdvice(finding: Finding, { setting, patience }: Review): Finding {
  if (setting.run === undefined) return setting.hasMarks ? finding : { ...finding, advice: IF_TOO_SOON };
  const message = `${finding.message} After the last fault and the last write, ${waitWords(patience)}.`;
  // For a loss, the system may know the setting that prevents it.
  return finding.kind.endsWith('-disagree') ? { ...finding, message, advice: WAIT_LONGER } : { ...finding, message };
}

function waitWords(patience: number): string {
  return `the nodes had ${showMs(patience / NS_PER_MS)} to catch up`;
}

/** The numbers that accompany every verdict. */
export interface Tally {
  /** The number of acknowledged writes that some last reads have and others lack. */
  readonly partial: number;
  /** The number of nodes or processes that have a last read. */
  readonly readers: number;
  readonly unread: readonly string[];
  readonly visibleMs: Quantiles | undefined;
}

export function tallyOf({ parts, visibleMs }: Review): Tally {
  const written = parts.filter(({ acknowledged }) => acknowledged > 0);
  return {
    partial: parts.reduce((sum, { partial = 0 }) => sum + partial, 0),
    readers: new Set(parts.flatMap(({ readers }) => readers)).size,
    unread: [...new Set(written.flatMap(({ unread }) => unread))],
    visibleMs,
  };
}

export function extentOf(review: Review, tally: Tally, isViolated: boolean): NonNullable<CheckResult['extent']> {
  const remarks = remarksOf(review, tally, isViolated);
  const { acknowledged, lost } = review;
  return { unit: 'acknowledged write', total: acknowledged, affected: lost.length, state: 'lost', remarks };
}

function remarksOf(review: Review, { partial, unread, visibleMs }: Tally, isViolated: boolean): readonly string[] {
  const isEndWrong = review.parts.some(isWrong);
  const remarks: string[] = [];
  if (review.setting.run !== undefined) {
    if (isEndWrong) remarks.push(waitWords(review.patience));
    const unseen = review.acknowledged > 0 ? unseenNodes(review, unread) : [];
    if (unseen.length > 0) remarks.push(`no final read is known to come from ${listOf(unseen, 3)}`);
  }
  if (partial > 0) remarks.push(`${plural(partial, 'write')} at some nodes only`);
  if (isViolated && unread.length > 0) remarks.push(`${listOf(unread, 3)} not read in the end`);
  if (visibleMs === undefined) return remarks;
  // Writes that are still missing are not in the times, which would then look better than they are.
  if (isEndWrong && visibleMs.max > 0) remarks.push(`the others ${visibleWords(visibleMs)}`);
  if (!isEndWrong && review.undecided === undefined) remarks.push(visibleWords(visibleMs));
  return remarks;
}

/** The nodes that count as read, although no last read is known to have been answered by them. */
function unseenNodes({ parts, setting }: Review, unread: readonly string[]): readonly string[] {
  const answering = new Set(parts.flatMap((part) => part.answering));
  return setting.nodes.filter((node) => !answering.has(node) && !unread.includes(node));
}

/** Why a history without a violation does not show that the promise was kept. Undefined if it does. */
export function doubtOf({ acknowledged, parts, undecided, setting }: Review): StatedReason | undefined {
  if (acknowledged === 0) {
    const advice = 'Record a history in which writes succeed.';
    return tooLittleEvidence('Nothing was tested.', 'no write was acknowledged', advice);
  }
  if (undecided === undefined) return undefined;
  const { suspected, key, doubt } = parts.find((part) => part.suspected !== undefined) ?? undecided;
  if (suspected !== undefined) {
    const suspicion = suspicionWords(suspected, key);
    const headline = 'Writes may have been lost, but only final reads could prove it.';
    return tooLittleEvidence(headline, `${suspicion}; ${doubt}`, READ_AGAIN);
  }
  const where = undecided.key === undefined ? '' : `key ${undecided.key}: `;
  return tooLittleEvidence(
    'The history does not show whether the nodes agree in the end.',
    `${where}${undecided.doubt}`,
    setting.run === undefined ? READ_AGAIN : RUN_AGAIN,
  );
}
