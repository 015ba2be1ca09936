// @module-tag waiting
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const ADAPTER = JSON.stringify(join(import.meta.dirname, '../fixtures/habits/adapter.mjs'));
const KILLS = '--links relays --crash-points off --seed 1 --nemesis kill/one:n1';
let runs = 0;

async function test(sessionMs: number, declarations: string, options: string) {
  const client = file(`${++runs}.mjs`, `export * from ${ADAPTER};\n${declarations}`);
  const argv = [BIN, 'test', '--client', client, '--results', folder, ...`${KILLS} ${options}`.split(' ')];
  const { exitCode, all } = await execa('node', argv, {
    env: { SESSION_MS: `${sessionMs}` },
    reject: false,
    all: true,
  });
  return { exitCode, text: all.replaceAll(/\s+/g, ' ') };
}

describe('a store that exits by design', { timeout: 200_000 }, () => {
  it('is VALID if it does so only while a node that it needs is down', async () => {
    const { exitCode, text } = await test(0, '', '--nodes 2 --time 8s');
    expect(text).toContain('n2 exited during the run');
    expect(exitCode, text).toBe(EXIT.valid);
  });

  it('is INVALID without a long wait if it exits at each start', { tags: 'long' }, async () => {
    const startMs = performance.now();
    const { text } = await test(3_600_000, '', '--nodes 1 --time 5s');
    expect(text).toContain('INVALID n1 exited: "FATAL still registered".');
    expect(performance.now() - startMs).toBeLessThan(110_000);
  });

  it('stays down for its restartDelayMs', async () => {
    const { exitCode, text } = await test(5000, 'export const restartDelayMs = 5000;', '--nodes 1 --time 5s');
    expect(text).not.toContain('exited');
    expect(exitCode, text).toBe(EXIT.valid);
  });

  it('is started until it stays up, if it declares that exit', { tags: 'long' }, async () => {
    const declared = "export const ignoredLogPatterns = ['still registered'];";
    const { exitCode, text } = await test(8000, declared, '--nodes 1 --time 20s');
    expect(text).toContain('n1 exited during the run');
    expect(exitCode, text).toBe(EXIT.valid);
  });
});
