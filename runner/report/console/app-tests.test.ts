import { expect, it } from 'vitest';
import type { TestStep } from '../../store/app-tests.js';
import { NodeNames } from '../../store/node-names.js';
import { failedAppRun, PASSED } from '../testing/app-run.js';
import { proofLines } from './app-tests.js';

/** A call that gets a form and posts it. Three such calls overlap at a time. */
function booking(event: number): readonly TestStep[] {
  const call = { call: 'book', event, group: Math.floor(event / 3), startNs: event, answer: '200' };
  return ['GET', 'POST'].map((method) => ({ ...call, request: `${method} /${event}` }));
}

it('shortens a long round by whole calls, and brackets only calls that are shown together', () => {
  const read: TestStep = { call: 'read', event: 12, group: 4, startNs: 12, request: 'GET /', answer: '200' };
  const steps = [...[0, 1, 2, 3, 4, 5, 6, 9, 10, 11].flatMap(booking), { ...read, isWrong: true as const }];
  const names = new NodeNames(failedAppRun().results);
  const lines = proofLines({ ...PASSED, failedRounds: 1, steps }, names, { columns: 100, color: false });
  expect(lines.slice(1).map((line) => line.trim().replace(/\s+/g, ' '))).toEqual([
    '… 10 more requests',
    'book GET /5 → 200',
    'POST /5 → 200',
    'book GET /6 → 200',
    'POST /6 → 200',
    '┌ book GET /9 → 200',
    '│ POST /9 → 200',
    '│ book GET /10 → 200',
    '│ POST /10 → 200',
    '│ book GET /11 → 200',
    '└ POST /11 → 200',
    'read GET / → 200 [wrong]',
  ]);
});
