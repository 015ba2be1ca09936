import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { FILES, RunFolder } from '../../runner/store/run-folder.js';
import { runFolders } from '../../runner/store/run-index.js';
import { isAlive, LEDGER_FILE, readLedger } from '../../clusters/shared/programs/ledger.js';
import { BIN, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();

/** A plug-in is loaded by each process, so this one shows where a run's own output goes. */
const CHATTY = file(
  'chatty.mjs',
  `import { defineChecker } from '${new URL('../../dist/bundle/index.js', import.meta.url).href}';
  console.log('loaded by', process.pid);
  export default defineChecker({
    name: 'unused', description: '', judges: 'safety', check: async () => ({ valid: true, summary: '', anomalies: [] }),
  });`,
);

/** Starts a suite whose entries have these lengths, two at a time. */
function start(name: string, times: readonly string[]) {
  const results = join(folder, name);
  const entries = times.map((time, i) => ({ name: `e${i + 1}`, time, seeds: [i + 1] }));
  const defaults = { parallel: 2, nodes: 1, nemesis: 'none', links: 'relays' };
  const suite = file(`${name}.json`, JSON.stringify({ name, defaults, entries }));
  const command = execa(process.execPath, [BIN, 'test', '--suite', suite, '--results', results, '--plugin', CHATTY], {
    reject: false,
  });
  onTestFinished(() => void command.kill());
  const dirs = (): string[] => runFolders(results).map((dir) => join(results, dir));
  const isUnderLoad = (dir: string): boolean =>
    existsSync(join(dir, FILES.history)) && readFileSync(join(dir, FILES.history), 'utf8').includes('"ok"');
  const alive = () =>
    dirs()
      .flatMap((dir) => readLedger(join(String(RunFolder.open(dir).run().privateDir), LEDGER_FILE)))
      .filter((resource) => (resource.kind === 'process' || resource.kind === 'controller') && isAlive(resource));
  const untilLoaded = (): Promise<void> => expect.poll(() => dirs().filter(isUnderLoad)).toHaveLength(times.length);
  const runs = (): RunFolder[] =>
    dirs()
      .map((dir) => RunFolder.open(dir))
      .sort((a, b) => a.plan().seed - b.plan().seed);
  return { command, untilLoaded, alive, runs };
}

it('runs entries side by side, and Ctrl-C ends those in progress', async () => {
  // The third can start only if the second runs beside the first.
  const { command, untilLoaded, alive, runs } = start('interrupted', ['5m', '2s', '5m']);
  await untilLoaded();
  expect(alive()).toHaveLength(4);
  command.kill('SIGINT');
  const { exitCode, stderr } = await command;
  expect(exitCode, stderr).toBe(130);
  expect(alive()).toEqual([]);
  expect(runs().map((run) => run.results().interrupted)).toEqual([true, false, true]);
  for (const run of runs()) {
    const { seed, parallel } = run.plan();
    expect(parallel).toBe(2);
    expect(run.fullPlan()).not.toHaveProperty('parallel');
    const text = stderr.split('\nrun ').find((part) => part.startsWith(`${seed} of 3: e${seed}\n`));
    expect(text).toContain(`loaded by ${run.run().controllerPid}\n`);
    expect(text).toContain(`seed ${seed}.`);
  }
});

it('leaves nothing running if the command is killed', async () => {
  const { command, untilLoaded, alive, runs } = start('killed', ['5m', '5m']);
  await untilLoaded();
  expect(alive()).toHaveLength(4);
  command.kill('SIGKILL');
  await expect.poll(alive).toEqual([]);
  expect(runs().map((run) => run.results().interrupted)).toEqual([true, true]);
});
