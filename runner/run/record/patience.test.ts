import { expect, it } from 'vitest';
import type { Op } from '../../../src/history/op.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import { Patience } from './patience.js';

/** Plays steps such as `10 stop`, `11 invoke read n1` and `12 settle`. Each begins with its second. */
function noteAfter(script: string) {
  const patience = new Patience(120_000, () => undefined);
  for (const step of script.split('; ')) {
    const [second, type, f, node] = step.split(' ');
    const time = Number(second) * NS_PER_S;
    const event =
      f === undefined ? { process: 'nemesis/kill', type: 'invoke', f: type } : { process: 0, type, f, node };
    if (type === 'settle') patience.settle();
    else if (type === 'stuck') patience.runOut();
    else patience.observe({ index: 0, time, value: null, ...event } as Op);
  }
  return patience.note;
}

const DOWN = '0 start; 1 invoke write n1; 10 stop';

it.each([
  ['a quick recovery', `${DOWN}; 12 ok write n1`, { ms: 120_000 }],
  ['a slow one', `${DOWN}; 55 ok write n1`, { ms: 900_000, slowestRecoveryMs: 45_000 }],
  [
    'writes that come back long after the reads and the other nodes',
    `${DOWN}; 10 invoke read n1; 11 ok read n1; 11 invoke write n2; 12 ok write n2; 20 ok write n1`,
    { ms: 200_000, slowestRecoveryMs: 10_000 },
  ],
  [
    'a quicker one after a slow one',
    `${DOWN}; 55 ok write n1; 60 start; 61 invoke write n1; 62 stop; 70 ok write n1`,
    { ms: 900_000, slowestRecoveryMs: 45_000 },
  ],
  ['a wait in vain', `${DOWN}; 55 ok write n1; 999 stuck`, { ms: 180_000, slowestRecoveryMs: 45_000 }],
  ['a time without calls', '0 start; 10 stop; 50 invoke write n1; 51 ok write n1', { ms: 120_000 }],
  ['an outage during the next fault', `${DOWN}; 11 start; 55 ok write n1`, { ms: 120_000 }],
  ['a slow call after the recovery', `${DOWN}; 11 ok write n1; 12 invoke write n1; 40 ok write n1`, { ms: 120_000 }],
  ['a slow one in the final phase', `${DOWN}; 11 settle; 55 ok write n1`, { ms: 120_000, slowestRecoveryMs: 45_000 }],
])('decides how long to wait after %s', (_, script, note) => expect(noteAfter(script)).toEqual(note));
