/** Judges every key of a history, and sums up what was found. */
import { answeredBy, type History } from '../../src/internal.js';
import type { LostElement } from '../lost/lost-element.js';
import type { Finding } from '../shared/brief.js';
import { readerOf, settingOf, type Context, type Setting } from './final-reads.js';
import { isWrong, judgePart, partsOf, type Part } from './keys.js';
import { lagsOf, usualLag, Visibility, type Quantiles } from './lags.js';
import { longestLag, withAbsences, withoutChanceEnding } from './open-end.js';
import type { EventualModel } from './promise.js';
import type { Outcome } from './subject.js';

/** What is kept of a key once it has been judged. */
export interface JudgedPart extends Pick<Part, 'key' | 'acknowledged'>, Outcome {
  readonly impossible: readonly Finding[];
  /** Who made the last reads, which nodes are known to have answered them, and who made none. */
  readonly readers: readonly string[];
  readonly answering: readonly (string | undefined)[];
  readonly unread: readonly string[];
}

/** The judged keys, and how long a read was allowed to lag. */
type Judgment = Pick<Review, 'parts' | 'patience'>;

export interface Review {
  readonly setting: Setting;
  readonly parts: readonly JudgedPart[];
  /** Whether a clock gave the times of the events. */
  readonly hasTimes: boolean;
  /** Undefined unless the lags of every key can be measured. */
  readonly visibleMs: Quantiles | undefined;
  /** How long after a write or the healing a read may lack it without proving anything, in nanoseconds. */
  readonly patience: number;
  /** The number of acknowledged writes. */
  readonly acknowledged: number;
  /** In order of acknowledgment. */
  readonly lost: readonly LostElement[];
  /** The keys that have a finding other than a lost element. */
  readonly broken: readonly JudgedPart[];
  /** The first key with acknowledged writes whose last reads prove nothing. */
  readonly undecided: JudgedPart | undefined;
}

export function reviewOf(history: History, model: EventualModel, context: Context): Review {
  const setting = settingOf(history, context);
  const recorded = partsOf(history, model, context.initial, setting);
  const hasTimes = hasClockTimes(history);
  const visibility = new Visibility();
  const { parts, patience } =
    setting.run === undefined
      ? judgeFile([...recorded], setting, visibility, hasTimes)
      : judgeRun(recorded, setting, visibility, setting.run.bound);
  return {
    setting,
    parts,
    hasTimes,
    visibleMs: hasTimes && visibility.isMeasurable ? visibility.quantiles() : undefined,
    patience,
    acknowledged: parts.reduce((sum, { acknowledged }) => sum + acknowledged, 0),
    lost: lostIn(parts),
    broken: parts.filter(({ impossible, findings }) => impossible.length + findings.length > 0),
    undecided: parts.find(({ doubt, acknowledged }) => doubt !== undefined && acknowledged > 0),
  };
}

/** A run says how long its nodes may lag, so its keys are judged one at a time. */
function judgeRun(recorded: Iterable<Part>, setting: Setting, visibility: Visibility, patience: number): Judgment {
  const parts: JudgedPart[] = [];
  for (const part of recorded) {
    visibility.add(part, setting);
    parts.push(summed(part, judgePart(part, setting, patience)));
  }
  return { parts, patience };
}

/** In a file, only the lags of all keys show how long a read may lag. */
function judgeFile(recorded: readonly Part[], setting: Setting, visibility: Visibility, hasTimes: boolean): Judgment {
  for (const part of recorded) visibility.add(part, setting);
  const usual = usualLag(recorded.flatMap(lagsOf), setting.healing);
  const unjudged = recorded.map((part) => withoutChanceEnding(part, setting, usual));
  const allowsLag = !setting.hasMarks && hasTimes && visibility.isMeasurable;
  const patience = allowsLag ? usual : 0;
  const lag = longestLag(unjudged);
  const parts = unjudged.map((part) => {
    const outcome = judgePart(part, setting, patience);
    const isOpenEnded = outcome.doubt !== undefined && !isWrong(outcome);
    return summed(part, isOpenEnded ? withAbsences(outcome, part, setting, lag) : outcome);
  });
  return { parts, patience };
}

function summed({ key, acknowledged, subject, ending }: Part, outcome: Outcome): JudgedPart {
  const last = [...ending.final, ...ending.early];
  const readers = { readers: last.map(readerOf), answering: last.map(answeredBy), unread: ending.unread };
  return { key, acknowledged, impossible: subject.impossible, ...readers, ...outcome };
}

/** The events of a file without times are read as one nanosecond apart. */
function hasClockTimes(history: History): boolean {
  const [first] = history.events();
  const duration = (history.lastEvent?.time ?? 0) - (first?.time ?? 0);
  return duration > history.length;
}

function lostIn(parts: readonly JudgedPart[]): readonly LostElement[] {
  return parts
    .flatMap(({ key, lost = [] }) => lost.map((element) => ({ ...element, key })))
    .sort((a, b) => a.add.completion.index - b.add.completion.index);
}
