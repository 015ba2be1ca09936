/** Requests and traffic may cost money, so a run at an address has limits, which it states beforehand. */
import { LARGEST_OBJECT_BYTES, MEBIBYTE, plural, showCount, type Run } from '../../src/internal.js';
import { refusal } from '../deployed.js';
import type { Meter } from './connection.js';

type Load = Pick<Run, 'rate' | 'timeMs'>;

/** Both are more than twice what a run needs on average, with its final reads. */
const PER_OPERATION = { requests: 4, bytes: MEBIBYTE / 8 };
const BASE = { requests: 500, bytes: 100 * MEBIBYTE };
/** The rate that stands for `--rate 0`. */
const HIGH_RATE = 2000;

function limitsOf({ rate, timeMs }: Load): typeof BASE {
  const operations = Math.ceil(((rate === 0 ? HIGH_RATE : rate) * timeMs) / 1000);
  return {
    requests: BASE.requests + operations * PER_OPERATION.requests,
    bytes: BASE.bytes + operations * PER_OPERATION.bytes,
  };
}

function showLimits(load: Load): string {
  const { requests, bytes } = limitsOf(load);
  return `${plural(requests, 'request')} and ${showCount(Math.ceil(bytes / MEBIBYTE))} MiB`;
}

export function budgetSentence(load: Load): string {
  const largest = `${(LARGEST_OBJECT_BYTES / MEBIBYTE).toFixed(0)} MiB`;
  return `It stops at ${showLimits(load)} of traffic, not counting the removal. The largest object has ${largest}`;
}

export function meterFor(load: Load): Meter {
  const left = limitsOf(load);
  return {
    charge(requests, bytes) {
      left.requests -= requests;
      left.bytes -= bytes;
      if (left.requests >= 0 && left.bytes >= 0) return;
      const hint = 'Calls that fail are repeated at the end of a run. Look for their errors in its history.';
      throw refusal(`the run has reached its limit of ${showLimits(load)}`, hint);
    },
  };
}
