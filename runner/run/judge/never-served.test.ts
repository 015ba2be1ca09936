import { expect, it } from 'vitest';
import { History, type CheckContext, type Checker, type Op } from '../../../src/internal.js';
import { unlessNeverServed } from './never-served.js';

const stuck: Checker = {
  name: 'liveness',
  description: '',
  judges: 'liveness',
  check: async () => ({ valid: false, summary: 'stuck', anomalies: [] }),
};

const NEMESES: Readonly<Record<string, Pick<Op, 'process' | 'value'>>> = {
  fault: { process: 'nemesis/kill', value: null },
  admin: { process: 'nemesis/admin', value: { kind: 'move', isAdminCall: true, seed: 1 } },
};

/** Each step is `fault`, `admin`, or an operation with `ok` or the code of its failure. */
function judged(steps: string, mayBeSetUpWrong = true) {
  const events = steps.split(', ').flatMap((step): Omit<Op, 'index' | 'time'>[] => {
    const [f = '', code = ''] = step.split(' ');
    const call = { process: 0, f, value: null, ...NEMESES[f] };
    const end = code === 'ok' ? ({ type: 'ok' } as const) : ({ type: 'fail', error: { code } } as const);
    return [
      { ...call, type: 'invoke' },
      { ...call, ...end },
    ];
  });
  const history = History.from(events.map((event, index) => ({ ...event, index, time: index })));
  return unlessNeverServed(stuck, { operations: { cas: { meaning: '', refusal: 'mismatch' } } }, mayBeSetUpWrong).check(
    history,
    {} as CheckContext,
  );
}

it.each([
  ['write denied, read denied', 'unknown'],
  ['write denied, fault, write timeout', 'unknown'],
  ['dequeue ok, enqueue blocked, fault, enqueue blocked', 'unknown'],
  ['admin, write denied, fault, write timeout', 'unknown'],
  ['write ok, write denied', false],
  ['write ok, fault, write timeout, read timeout', false],
  ['cas mismatch, fault, cas timeout', false],
  ['fault, write timeout', false],
])('judges a stuck deployment with %s', async (steps, valid) => expect((await judged(steps)).valid).toBe(valid));

it.each([
  ['write open-failed, fault, read open-failed', 'unknown'],
  ['write ok, fault, write open-failed', false],
  ['write denied, read denied', false],
])('judges a stuck bundled system with %s', async (steps, valid) =>
  expect((await judged(steps, false)).valid).toBe(valid),
);

it('quotes the error from before the faults', async () => {
  const { reason } = await judged('write denied, fault, write timeout, write timeout');
  expect(reason?.message).toBe('It mostly ended with "denied"');
});

it.each([
  ['book', 'http-409', 'unknown'],
  ['book', 'http-400', 'unknown'],
  ['book', 'no-leader', false],
  ['book', 'http-429', false],
  ['book', 'http-503', false],
  ['write', 'http-409', false],
])('judges a deployment in whose final phase each %s ends in doubt with %s', async (f, code, valid) => {
  const call = { process: 0, f, value: null };
  const events: Omit<Op, 'index' | 'time'>[] = [
    { ...call, type: 'invoke' },
    { ...call, type: 'ok' },
    { process: 'runner', type: 'info', f: 'phase', value: 'final' },
    { ...call, type: 'invoke' },
    { ...call, type: 'info', error: { code } },
  ];
  const history = History.from(events.map((event, index) => ({ ...event, index, time: index })));
  const checker = unlessNeverServed(stuck, { operations: { book: { meaning: '', mayBeRejected: true } } });
  const result = await checker.check(history, {} as CheckContext);
  const namesForm = result.reason?.advice?.includes(`statuses: { ${code.slice(-3)}: 'result' }`) === true;
  expect([result.valid, namesForm]).toEqual([valid, valid === 'unknown']);
});
