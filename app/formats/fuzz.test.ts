import { it } from 'vitest';
import { FORMAT_NAMES } from './formats.js';
import { fuzz } from './testing/fuzz.js';

// fuzz.live.test.ts goes on from these cases to many more.
it.each(FORMAT_NAMES)('damaged %s is read alike in every way, or refused', (format) => fuzz(format, 80));
