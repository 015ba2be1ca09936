// @module-tag long
import { describe, expect, it } from 'vitest';
import { ndjsonLine } from '../../runner/formats/formats.js';
import { ednLine } from '../../runner/formats/write-edn.js';
import type { CheckResult } from '../../src/internal.js';
import { run, scratchFolder } from '../../tests/support/command.js';
import { longerRuns } from '../../tests/support/long-runs.js';
import { tryCorrectBrokers } from './testing/correct-brokers.js';
import { judged, logSample, queueSample, textOf } from './testing/samples.js';

const BUGS = ['invents', 'keeps-refused', 'loses', 'repeats', 'reorders-a-producer'] as const;
const PROMISE = 'exactly-once+fifo';

describe('`faultline check` on a simulated history', () => {
  const { file } = scratchFolder();

  it.each([
    ['queue', 'ndjson', queueSample, ndjsonLine],
    ['queue', 'edn', queueSample, ednLine],
    ['log', 'ndjson', logSample, ndjsonLine],
    ['log', 'edn', logSample, ednLine],
  ] as const)('of a %s in %s finds what the checker finds in memory', async (model, format, sampleOf, lineOf) => {
    for (let i = 0; i < 200; i++) {
      const whole = sampleOf(`file ${i}`, { doubt: 0.1, bugs: BUGS.slice(i % 8, (i % 8) + 1) });
      const events = i % 5 === 0 ? whole.events.slice(0, -3) : whole.events;
      const path = file(`history.${format}`, events.map((op) => `${lineOf(op)}\n`).join(''));
      const keyed = format === 'edn' && events.some(({ key }) => key !== undefined) ? ['--keyed'] : [];
      const { code, out, err } = await run(['check', path, '--json', '--model', model, '--promise', PROMISE, ...keyed]);
      expect(code, `${err}\n${textOf(events)}`).toBeLessThan(3);
      const [read, inMemory] = [JSON.parse(out) as CheckResult, await judged({ model, events }, PROMISE)];
      expect([read.valid, read.details?.counts], textOf(events)).toEqual([inMemory.valid, inMemory.details?.counts]);
    }
  });
});

longerRuns(undefined, () => {
  it.each(['queue', 'log'] as const)('a correct %s raises no false alarm in 100,000 histories', async (model) => {
    const seed = `long ${process.env['PROPERTY_SEED'] ?? 1}`;
    const { falseAlarm, validShare } = await tryCorrectBrokers(model, seed, 100_000);
    expect(falseAlarm).toBeUndefined();
    expect(validShare).toBeGreaterThan(0.8);
  });
});
