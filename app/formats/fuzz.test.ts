import { it } from 'vitest';
import { scratchFolder } from '../../tests/command.js';
import { FORMAT_NAMES } from './formats.js';
import { fuzz } from './testing/fuzz.js';

const path = scratchFolder().file('history', '');

it.each(FORMAT_NAMES)('damaged %s is read alike in every way, or refused', (format) => fuzz(format, 200, path));
