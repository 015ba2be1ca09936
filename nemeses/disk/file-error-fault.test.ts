import { expect, it } from 'vitest';
import { owesPage } from './file-error-fault.js';

const APPEND = { side: 'before', step: 'write', path: 'wal', error: 'ENOSPC' } as const;

it.each([
  ['a short append', [APPEND], true],
  ['one at the end of a page too', [APPEND, { ...APPEND, addsPage: true }], false],
  ['one at the end of a page of another file', [APPEND, { ...APPEND, path: 'index', addsPage: true }], true],
  ['an overwrite', [{ ...APPEND, error: 'EIO' }], false],
] as const)('knows whether to wait for the end of a page after the error of %s', (_, failed, waits) => {
  expect(owesPage(failed)).toBe(waits);
});
