import { expect, it } from 'vitest';
import { testRun } from '../../../src/plugin/testing/run.js';
import { isolationHint } from './isolation.js';

const IN_NAMESPACES = testRun({
  cluster: { provider: 'local', supports: () => true, nodes: [] },
  system: { needs: ['addresses'], ports: ['client'] },
});

it.each([
  "Error [ERR_MODULE_NOT_FOUND]: Cannot find package 'classic-level' imported from /data/.server.mjs",
  "ModuleNotFoundError: No module named 'lmdb'",
  'db: error while loading shared libraries: libsnappy.so.1: cannot open shared object file',
])('does not blame namespaces for a missing library: %s', (output) => {
  expect(isolationHint(IN_NAMESPACES, output, 'Read the log.')).toBe('Read the log.');
});

it('mentions namespaces if the output gives no clue', () => {
  expect(isolationHint(IN_NAMESPACES, 'exit code 1', 'Read the log.')).toMatch(/^Read the log\. .* namespaces/);
});

it.each([
  ['this feature needs a license', /^Read the log\.$/],
  ['cannot resolve host keys.example', /without internet/],
  ['', /namespaces/],
])('mentions namespaces after an exit only if the output "%s" leaves room for them', (output, hint) => {
  const exit = `n1 exited during startup (exit code 1). Last output:\n    ${output}`;
  expect(isolationHint(IN_NAMESPACES, exit, 'Read the log.')).toMatch(hint);
});
