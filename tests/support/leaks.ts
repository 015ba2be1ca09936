// Test files share a process. This fails a file that leaves something behind, instead of the file that comes after it.
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterAll, expect, vi } from 'vitest';
import { pluginFiles } from '../../runner/shared/plugin-files.js';
import { forgetSecrets } from '../../src/secrets/known.js';

const ADVICE = 'This file changed its process. Undo the change, or start the file with "// @module-tag own-process".';
const MAX_TURNS = 100;

/** A virtual clock with a repeating timer asks for another turn of the event loop forever. */
async function isEventLoopSpinning(): Promise<boolean> {
  for (let turn = 0; turn < MAX_TURNS; turn++) {
    await nextTurn();
    if (!process.getActiveResourcesInfo().includes('Immediate')) return false;
  }
  return true;
}

async function processState() {
  return {
    folder: process.cwd(),
    environment: { ...process.env },
    plugins: pluginFiles(),
    hasRunningClock: await isEventLoopSpinning(),
  };
}

const before = await processState();

afterAll(async () => {
  forgetSecrets();
  vi.restoreAllMocks();
  vi.useRealTimers();
  vi.unstubAllEnvs();
  vi.unstubAllGlobals();
  expect(await processState(), ADVICE).toEqual(before);
});
