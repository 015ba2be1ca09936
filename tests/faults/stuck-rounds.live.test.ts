// @module-tag waiting
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { EXIT } from '../../src/internal.js';
import { faultline, scratchFolder } from '../support/command.js';

const { folder } = scratchFolder();
const RAFT = [
  '--plugin',
  join(import.meta.dirname, '../fixtures/raft/adapter.mjs'),
  '--system',
  'raft',
  '--nodes',
  '3',
];
const ENDED_EARLY = 'the load ended early, because the system did not recover from round';

async function test(options: string) {
  const argv = [...RAFT, '-o', 'checkQuorum=true', '--results', folder, ...options.split(' ')];
  const { exitCode, stdout, stderr } = await faultline('test', ...argv);
  return { exitCode, text: `${stderr} ${stdout}`.replaceAll(/\s+/g, ' ') };
}

describe('a system that a round leaves stuck', { timeout: 300_000 }, () => {
  it('gets no further fault, which would free it', async () => {
    const options = '--schedule freeze,blackout --liveness-bound 3s --time 120s';
    const { exitCode, text } = await test(`--bug deadlock-at-step-down ${options}`);
    expect(text).toContain(ENDED_EARLY);
    // On an overloaded machine, a final phase without progress proves nothing.
    expect(text).toMatch(/INVALID Stuck: .* after all faults had ended|UNKNOWN The machine was too busy/);
    expect(exitCode).not.toBe(EXIT.valid);
  });

  it('is reported although it recovers once the minority is back', { tags: 'long' }, async () => {
    const options = '--schedule bare-quorum --liveness-bound 3s --time 200s';
    const { exitCode, text } = await test(`--bug no-timer-after-step-down ${options}`);
    expect(text).toMatch(/INVALID Stuck: a client of n\d was not served within 3 s, although a quorum was healthy/);
    expect(text).toMatch(/n\d was killed .* At first, the other nodes took writes by themselves\. n\d was /);
    expect(exitCode).toBe(EXIT.invalid);
  });

  it('is not reported if the system recovers', { tags: 'long' }, async () => {
    const { exitCode, text } = await test('--schedule bare-quorum,freeze,blackout --time 60s');
    expect(text).not.toContain(ENDED_EARLY);
    expect(exitCode, text).toBe(EXIT.valid);
  });
});
