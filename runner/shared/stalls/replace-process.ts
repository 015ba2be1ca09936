import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { call, cString, struct } from '../../../src/fence/libc.js';
import type { Start } from './protocol.js';
import { LEGACY_VARIABLE, type Legacy } from './succession.js';

const STANDARD_STREAMS = [0, 1, 2];

/** Replaces this process with its successor, and returns only if that fails. `process.execve` needs the main thread. */
export function replaceProcess({ argv, environment }: Start, legacy: Legacy): void {
  const path = join(mkdtempSync(join(tmpdir(), 'faultline-legacy-')), 'legacy.json');
  writeFileSync(path, JSON.stringify(legacy));
  // Node.js marks them to be closed at this point, and a copy has no such mark.
  for (const stream of STANDARD_STREAMS) {
    const copy = call('dup', stream);
    call('dup2', copy, stream);
    call('close', copy);
  }
  const strings = (texts: readonly string[]): Buffer => struct(...texts.map(cString), 0);
  const variables = Object.entries({ ...environment, [LEGACY_VARIABLE]: path }).map((pair) => pair.join('='));
  call('execve', cString(process.execPath), strings(argv), strings(variables));
}
