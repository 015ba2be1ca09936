import { describe, expect, it } from 'vitest';
import { longerRuns } from '../../tests/support/long-runs.js';
import { checkIsolation } from '../library.js';
import { checkerVerdict } from '../testing/checker-verdict.js';
import { corporaPresent, overCorpora } from '../testing/corpora.js';
import { isMinor } from './levels.js';
import { bruteForce } from './testing/brute-force.js';
import { checked, promisesFor } from './testing/checked.js';
import { ORACLE_FILES, oracleCases } from './testing/oracle-files.js';
import { smallHistories } from './testing/small-histories.js';
import { opOf, textOf } from './testing/steps.js';

describe.skipIf(!corporaPresent).each(ORACLE_FILES)(overCorpora('the verdicts in oracle/%s'), (file, size) => {
  it('are those of brute force', () => {
    const cases = oracleCases(file);
    expect(cases).toHaveLength(size);
    for (const sample of cases) expect(bruteForce(sample), textOf(sample.events)).toMatchObject(sample.allowed);
  });

  it('are those of checkIsolation, which can explain each violation', () => {
    oracleCases(file).forEach(({ events, hasLists, allowed }, i) => {
      const promise = promisesFor(i).find((level) => !isMinor(level)) ?? 'strict-serializable';
      const model = hasLists ? 'list-append' : 'multi-register';
      const result = checkIsolation(events.map(opOf), { model, promise, initial: null, allowUnknown: true });
      const { levels, anomalies } = result;
      const valid = checkerVerdict(result);
      expect(levels, textOf(events)).toMatchObject(allowed);
      expect([valid, anomalies.length > 0], textOf(events)).toEqual([levels[promise], levels[promise] === false]);
    });
  });

  it('are those of the checker', () => {
    oracleCases(file).forEach((sample, i) => {
      for (const promise of promisesFor(i)) checked(sample, promise, sample.allowed);
    });
  });
});

longerRuns(undefined, () => {
  it.each([
    [80_000, 6],
    [20_000, 8],
  ])(
    '%i random histories of up to %i transactions get the verdicts of brute force',
    { timeout: 1_800_000 },
    (count, size) => {
      let i = 0;
      for (const sample of smallHistories(`long ${process.env['PROPERTY_SEED'] ?? 1}`, count, size))
        for (const promise of promisesFor(i++)) checked(sample, promise, sample.verdicts);
    },
  );
});
