import { clockStep, MOST_SECONDS, showClock } from '../../runner/report/charts/clock-time.js';
import { roundStep } from '../../runner/report/charts/round-step.js';

/** An axis of a chart. */
export interface Axis {
  /** Where a value lies on the axis, from 0 to 1. */
  readonly place: (value: number) => number;
  readonly ticks: readonly { readonly value: number; readonly label: string }[];
}

type Label = (value: number) => string;

/** More intervals would crowd the labels on a phone. */
const MAX_INTERVALS = 4;
const MIN_LOG_VALUE = 0.01;

/** An axis from zero to a round number that covers all values. */
export function linearAxis(values: readonly number[], label: Label): Axis {
  const highest = Math.max(0, ...values) || 1;
  const step = roundStep(highest / MAX_INTERVALS);
  return evenAxis(0, Math.ceil(highest / step) * step, step, label);
}

/** A logarithmic axis of whole powers of ten that covers all values. */
export function logAxis(values: readonly number[], label: Label): Axis {
  const log = (value: number): number => Math.log10(Math.max(MIN_LOG_VALUE, value));
  const powers = values.length === 0 ? [0] : values.map(log);
  const from = Math.floor(Math.min(...powers));
  const to = Math.max(from + 1, Math.ceil(Math.max(...powers)));
  const { place, ticks } = evenAxis(from, to, 1, (power) => label(10 ** power));
  return { place: (value) => place(log(value)), ticks: ticks.map((tick) => ({ ...tick, value: 10 ** tick.value })) };
}

/** An axis of seconds. */
export function timeAxis(from: number, to: number): Axis {
  const least = (to - from) / (MAX_INTERVALS + 1);
  if (to - from > MOST_SECONDS) return evenAxis(from, to, clockStep(least), showClock);
  return evenAxis(from, to, roundStep(least), (seconds) => showLength(seconds * 1000));
}

/** Milliseconds without trailing zeros: `0.5 ms`, `30 s`. */
export function showLength(ms: number): string {
  if (ms === 0) return '0';
  return ms < 1000 ? `${trimmed(ms)} ms` : `${trimmed(ms / 1000)} s`;
}

/** The label of a rate on an axis: `50/s`, `20k/s`. */
export function rateLabel(rate: number): string {
  if (rate === 0) return '0';
  return rate < 1000 ? `${trimmed(rate)}/s` : `${trimmed(rate / 1000)}k/s`;
}

function evenAxis(from: number, to: number, step: number, label: Label): Axis {
  const first = Math.ceil(trimmed(from / step));
  const values = Array.from({ length: Math.floor(trimmed(to / step)) - first + 1 }, (_, i) => (first + i) * step);
  return {
    place: (value) => (value - from) / (to - from),
    ticks: values.map((value) => ({ value, label: label(value) })),
  };
}

/** Removes floating-point noise. */
function trimmed(value: number): number {
  return Number(value.toPrecision(10));
}
