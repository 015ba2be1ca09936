import { expect, it } from 'vitest';
import { History } from '../../../src/history/history.js';
import type { Op } from '../../../src/history/op.js';
import type { CheckContext } from '../../../src/plugin/checker.js';
import { trustedClientCheckers } from './trusted-client.js';

const GARBAGE = { code: 'malformed-answer', message: 'read returned "OK" instead of a number' };

const read = (process: number, type: string, error: object) =>
  [{ type: 'invoke' }, { type, error }].map((event) => ({ process, node: 'n2', f: 'read', value: null, ...event }));

function check(...events: object[]) {
  const ops = events.map((event, index) => ({ ...event, index, time: index }) as Op);
  return Promise.all(
    trustedClientCheckers(History.from(ops)).map((each) => each.check(History.from(ops), {} as CheckContext)),
  );
}

it('adds no checker for ordinary errors', async () => {
  expect(await check(...read(0, 'info', { code: 'timeout' }))).toEqual([]);
});

it("reports a node's first malformed answer, with the previous failure of the same client", async () => {
  const failures = [...read(0, 'fail', { code: 'no-leader' }), ...read(1, 'fail', { code: 'busy' })];
  const brief = `At n2, ${GARBAGE.message}. The same client's previous call had failed with "no-leader".`;
  expect(await check(...failures, ...read(0, 'info', GARBAGE), ...read(1, 'info', GARBAGE))).toMatchObject([
    { valid: false, summary: '2 answers had the wrong form', anomalies: [{ brief, ops: [0, 4] }] },
  ]);
});

it('reports a damaged value as a finding of its own', async () => {
  const damage = { code: 'damaged-value', message: 'read returned the value 7 with 10 instead of 20 bytes' };
  expect(await check(...read(0, 'info', damage))).toMatchObject([
    { valid: false, anomalies: [{ kind: 'damaged-value', brief: `At n2, ${damage.message}.` }] },
  ]);
});

it('keeps a run from being valid after a wrong answer in its trial', async () => {
  const note = { process: 'runner', type: 'info', f: 'wrong-in-trial', value: 'read returned 42' };
  expect(await check(note)).toMatchObject([{ valid: 'unknown', summary: 'read returned 42' }]);
});
