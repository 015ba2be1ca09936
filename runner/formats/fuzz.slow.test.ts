import { it } from 'vitest';
import { longerRuns } from '../../tests/support/long-runs.js';
import { FORMAT_NAMES } from './formats.js';
import { fuzz } from './testing/fuzz.js';

it.each(FORMAT_NAMES)('damaged %s is read alike in every way, or refused', (format) => fuzz(format, 80));

longerRuns(undefined, () => {
  it.each(FORMAT_NAMES)('damaged %s is read alike in every way, or refused', (format) => fuzz(format, 10_000));
});
