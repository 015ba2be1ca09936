import { range } from 'd3-array';
import { scaleLinear, scaleLog } from 'd3-scale';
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
  const intervals = Math.ceil(highest / step);
  const scale = scaleLinear().domain([0, trimmed(intervals * step)]);
  return axisOf(scale, scale.ticks(intervals), label);
}

/** A logarithmic axis of whole powers of ten that covers all values. */
export function logAxis(values: readonly number[], label: Label): Axis {
  const powers = values.length === 0 ? [0] : values.map((value) => Math.log10(Math.max(MIN_LOG_VALUE, value)));
  const from = Math.floor(Math.min(...powers));
  const to = Math.max(from + 1, Math.ceil(Math.max(...powers)));
  const scale = scaleLog([10 ** from, 10 ** to], [0, 1]).clamp(true);
  return axisOf(scale, scale.ticks(to - from), label);
}

/** An axis of seconds. */
export function timeAxis(from: number, to: number): Axis {
  const scale = scaleLinear().domain([from, to]);
  const least = (to - from) / (MAX_INTERVALS + 1);
  if (to - from <= MOST_SECONDS)
    return axisOf(scale, scale.ticks((to - from) / roundStep(least)), (seconds) => showLength(seconds * 1000));
  const step = clockStep(least);
  const ticks = range(Math.ceil(from / step), Math.floor(to / step) + 1).map((i) => i * step);
  return axisOf(scale, ticks, showClock);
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

function axisOf(place: Axis['place'], ticks: readonly number[], label: Label): Axis {
  return { place, ticks: ticks.map((value) => ({ value, label: label(value) })) };
}

/** Removes floating-point noise. */
function trimmed(value: number): number {
  return Number(value.toPrecision(10));
}
