/** Judges every key of a history, and sums up what was found. */
import type { History } from '../../src/index.js';
import type { LostElement } from '../lost/lost-element.js';
import { settingOf, type Context, type Setting } from './final-reads.js';
import { isWrong, judgePart, partsOf, type Part } from './keys.js';
import { lagsOf, usualLag } from './lags.js';
import { longestLag, withAbsences, withoutChanceEnding } from './open-end.js';
import type { EventualModel } from './promise.js';
import type { Lag, Outcome } from './subject.js';

export type JudgedPart = Part & Outcome;

export interface Review {
  readonly setting: Setting;
  readonly parts: readonly JudgedPart[];
  /** Whether a clock gave the times of the events. */
  readonly hasTimes: boolean;
  /** Empty unless the lags of every key can be measured. */
  readonly lags: readonly Lag[];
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
  const shownLags = recorded.flatMap(lagsOf);
  const usual = usualLag(shownLags, setting.healing);
  const unjudged = recorded.map((part) => withoutChanceEnding(part, setting, usual));
  const hasTimes = hasClockTimes(history);
  const canMeasureLags = hasTimes && unjudged.every(({ subject }) => subject.lags !== undefined);
  const lags = canMeasureLags ? shownLags : [];
  const patience = patienceOf(setting, lags);
  const lag = longestLag(unjudged);
  const parts = unjudged.map((part): JudgedPart => {
    const outcome = judgePart(part, setting, patience);
    const isOpenEnded = outcome.doubt !== undefined && !isWrong(outcome) && setting.run === undefined;
    return { ...part, ...(isOpenEnded ? withAbsences(outcome, part, setting, lag) : outcome) };
  });
  return {
    setting,
    parts,
    hasTimes,
    lags,
    patience,
    acknowledged: parts.reduce((sum, { acknowledged }) => sum + acknowledged, 0),
    lost: lostIn(parts),
    broken: parts.filter(({ subject, findings }) => subject.impossible.length + findings.length > 0),
    undecided: parts.find(({ doubt, acknowledged }) => doubt !== undefined && acknowledged > 0),
  };
}

/** The events of a file without times are read as one nanosecond apart. */
function hasClockTimes(history: History): boolean {
  const [first] = history.events();
  const duration = (history.lastEvent?.time ?? 0) - (first?.time ?? 0);
  return duration > history.length;
}

function patienceOf({ run, hasMarks, healing }: Setting, lags: readonly Lag[]): number {
  if (run !== undefined) return run.bound;
  return hasMarks ? 0 : usualLag(lags, healing);
}

function lostIn(parts: readonly JudgedPart[]): readonly LostElement[] {
  return parts
    .flatMap(({ key, lost = [] }) => lost.map((element) => ({ ...element, key })))
    .sort((a, b) => a.add.completion.index - b.add.completion.index);
}
