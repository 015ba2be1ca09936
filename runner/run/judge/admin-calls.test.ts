import { expect, it } from 'vitest';
import { context, cut, nemesis, type Event } from '../../../checkers/testing/run-events.js';
import { history } from '../../../checkers/testing/script.js';
import { adminChecker } from './admin-calls.js';

const CALL = { process: 'nemesis/admin', f: 'start', value: { kind: 'move', isAdminCall: true, seed: 1 } };
const ERROR = { code: 'exception', message: 'an import is under way' };

/** Each character is a second with one call: `+` succeeds, `-` fails, and `F` fails under a fault. */
function check(seconds: string, named?: 'each' | 'all') {
  const events = seconds.split('').flatMap((sign, second): Event[] => {
    const ms = 1000 * second;
    const call: Event[] = [
      { ...CALL, type: 'invoke', time: (ms + 100) * 1e6 },
      { ...CALL, type: 'info', time: (ms + 200) * 1e6, ...(sign !== '+' && { error: ERROR }) },
    ];
    return sign === 'F' ? [...nemesis(ms, 'start', cut), ...call, ...nemesis(ms + 900, 'stop', cut)] : call;
  });
  return adminChecker({ calls: ['move'], ...(named && { named }) }).check(history(...events), context);
}

const STUCK = '+'.repeat(14) + 'F-'.repeat(239);

it.each([
  ['stops working while one fault follows another', STUCK, 'unknown'],
  ['stops working without any fault', `++${'-'.repeat(20)}`, 'unknown'],
  ['works only now and then', '---------+'.repeat(5), 'unknown'],
  ['fails only under faults', `+${'F'.repeat(60)}`, true],
  ['fails under faults and while the nodes recover', 'FFFFFF--+'.repeat(9), true],
  ['has no time to recover from the last fault', `++${'F'.repeat(60)}---`, true],
  ['often has nothing to do', '+--'.repeat(20), true],
])('judges a named call that %s', async (_, seconds, valid) => {
  expect((await check(seconds, 'each')).valid).toBe(valid);
  expect((await check(seconds, 'all')).valid).toBe(valid);
});

it('says how often the call succeeded, and why it failed', async () => {
  expect((await check(STUCK, 'all')).anomalies[0]).toMatchObject({
    brief: 'Only 14 of 492 calls of admin/move succeeded, so it was hardly tested.',
    message: 'admin/move failed in 239 calls while no fault was active, first with: an import is under way',
  });
});

it('counts calls that --nemesis does not name, but does not judge them', async () => {
  expect(await check(STUCK)).toMatchObject({ valid: true, summary: '14 of 492 calls succeeded (14 × move)' });
});
