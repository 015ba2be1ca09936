import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { LEDGER_FILE, marksOf, noteResource, readLedger, selfName } from './ledger.js';

it('stores the outer process and no inner PID in namespaces', () => {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  vi.stubEnv('FAULTLINE_INSIDE', '4321:99');
  noteResource(folder, { kind: 'controller', runId: 'r', ...selfName() });
  noteResource(folder, { kind: 'process', runId: 'r', node: 'n1', pid: 7, pgid: 7, startTicks: '100', argv: ['db'] });
  expect(readLedger(join(folder, LEDGER_FILE))).toEqual([
    { kind: 'controller', runId: 'r', pid: 4321, startTicks: '99' },
  ]);
  expect(marksOf('r', 'n1')).toMatchObject({ FAULTLINE_CONTROLLER: '4321:99' });
});
