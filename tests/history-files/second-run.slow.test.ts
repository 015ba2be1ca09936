import { describe, expect, it } from 'vitest';
import { ORDINARY } from '../../bench/ordinary.js';
import { longRun } from '../../checkers/testing/long-run.js';
import { EXIT } from '../../src/errors.js';
import type { Op } from '../../src/internal.js';
import { run } from '../support/command.js';
import { longIf } from '../support/long-runs.js';

const KEYED = [
  'register',
  'cas-register',
  'set',
  'counter',
  'append-list',
  'kv',
  'fifo-queue',
  'unordered-queue',
  'priority-queue',
  'stack',
];
const TRANSACTIONAL = ['multi-register', 'list-append'];
const VARIANTS = ['register', 'append-list', 'kv', 'unordered-queue', 'priority-queue', 'stack', 'multi-register'];
const SEEDS = Array.from({ length: 10 }, (_, seed) => seed);

/** The events of a test of a correct object, which ran once before and left its data behind. */
function secondRun(model: string, seed: number): readonly Op[] {
  const service = ORDINARY[model]!.service('unique');
  const setting = { clients: 1 + (seed % 4), calls: 60 };
  const first = longRun(service, { ...setting, seed });
  let step = first.next();
  while (!step.done) step = first.next();
  return [...longRun({ ...service, init: step.value }, { ...setting, seed: seed % 2 ? seed : seed + 1000 })];
}

/** Several keys show old data more than once. One stray value alone is a finding. */
function withKeys(model: string, seed: number): readonly Op[] {
  return [0, 1, 2, 3, 4, 5].flatMap((key) =>
    secondRun(model, 6 * seed + key).map((event) => ({ ...event, key, time: 1000 * key + event.time })),
  );
}

describe('a second run of a test on the data of the first', () => {
  describe.each([...KEYED, ...TRANSACTIONAL])('of a correct %s', (model) => {
    it('is never INVALID', longIf(VARIANTS.includes(model)), async () => {
      const codes = [];
      for (const seed of SEEDS) {
        const events = (KEYED.includes(model) ? withKeys : secondRun)(model, seed);
        const lines = events.map((event, index) => JSON.stringify({ ...event, index }));
        const { code, out } = await run(['check', '-', '--model', model], lines.join('\n'));
        expect([EXIT.valid, EXIT.unknown], `seed ${seed}: ${out}`).toContain(code);
        codes.push(code);
      }
      expect(codes).toContain(EXIT.unknown);
    });
  });
});
