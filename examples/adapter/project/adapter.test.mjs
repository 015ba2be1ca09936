// Checks that the adapter reports outcomes correctly and that a short run without faults is valid. Run it with npm
// test, which puts faultline on the PATH.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

const ADAPTER = ['--client', 'adapter.mjs'];

function faultline(...args) {
  const { status, stdout, stderr, error } = spawnSync('faultline', args, {
    cwd: fileURLToPath(new URL('.', import.meta.url)),
    encoding: 'utf8',
  });
  assert.ifError(error);
  assert.equal(status, 0, `${stdout}${stderr}`);
}

test('the adapter passes the doctor', () => faultline('doctor', ...ADAPTER));
test('a run without faults is valid', () => faultline('test', ...ADAPTER, '--nemesis', 'none', '--time', '3s'));
