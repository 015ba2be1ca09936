import { expect, it } from 'vitest';
import type { Op } from '../../src/history/op.js';
import { LivenessBound } from './liveness-bound.js';

const note = (process: string, f: string, value: unknown): Op => ({
  index: 0,
  time: 0,
  type: 'info',
  process,
  f,
  value,
});
const patience = (ms: number): Op => note('runner', 'patience', { ms });
const stall = (ms: number): Op => note('runner', 'stall', { ms });

it.each([
  ['no notes', [], 15_000],
  ['patience', [patience(120_000)], 120_000],
  ['a slow recovery', [patience(120_000), patience(900_000)], 900_000],
  ['stalls', [stall(20_000), note('nemesis/kill', 'stop', null), stall(3000)], 38_000],
  ['a stall before the latest fault', [stall(20_000), note('nemesis/kill', 'start', null)], 15_000],
])('follows from %s', (_, notes, ms) => {
  const bound = new LivenessBound({ livenessBoundMs: 15_000 }, notes);
  expect([bound.ms, bound.usualMs]).toEqual([ms, 15_000]);
});
