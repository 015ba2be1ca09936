// @module-tag long
import { spawnSync } from 'node:child_process';
import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { realClock, waitUntil, type Node } from '../../src/internal.js';
import { clockSupport } from '../shared/clocks/node-clock.js';
import { Folder, logOf, nodeAt, provisionTest } from './testing/cluster.js';

const support = clockSupport();
const file = (name: string): string => fileURLToPath(new URL(`testing/${name}`, import.meta.url));

const PROGRAMS = [
  { language: 'Python', argv: ['python3', file('waits.py')], ways: ['sleep', 'event', 'lock', 'condition', 'select'] },
  { language: 'Node.js', argv: [process.execPath, file('waits.mjs')], ways: ['timer', 'atomics'] },
  { language: 'Java', argv: ['java', file('Waits.java')], ways: ['sleep', 'park', 'monitor'] },
] as const;

describe.skipIf(!support.ok)(
  `a waiting program on a node with a fake clock${support.ok ? '' : ` (skipped: ${support.why})`}`,
  () => {
    for (const { language, argv, ways } of PROGRAMS) {
      const missing = spawnSync(argv[0], ['--version']).status !== 0;
      it.skipIf(missing)(
        `keeps the length of waits in ${language} under clock faults${missing ? ` (skipped without ${argv[0]})` : ''}`,
        async () => {
          await using folder = await Folder.make();
          await using cluster = await provisionTest(folder.path, 1, { needs: ['clock'] });
          const node = nodeAt(cluster, 0);
          await node.start({ argv: [...argv], logFile: 'node.log' });
          await waitsGoOn(node, ways);
          for (const setting of [{ offsetMs: 300_000 }, { offsetMs: -300_000 }, { rate: 2 }, { rate: 0.5 }]) {
            await node.setClock(setting);
            await waitsGoOn(node, ways);
          }
          let i = 0;
          const strobe = setInterval(() => void node.setClock({ offsetMs: i++ % 2 === 0 ? 4000 : -3000 }), 10);
          await waitsGoOn(node, ways).finally(() => clearInterval(strobe));
          expect(cluster.unexpectedExits()).toEqual([]);
        },
        120_000,
      );
    }

    it("has its clock moved even if the run's folder has a space in its name, and leaves no library", async () => {
      await using folder = await Folder.make();
      for (const name of ['a run', 'run']) {
        const runDir = join(folder.path, name);
        await mkdir(runDir);
        await using cluster = await provisionTest(runDir, 1, { needs: ['clock'] });
        const node = nodeAt(cluster, 0);
        const shown = async (): Promise<number> => Number((await node.exec(['date', '+%Y'])).stdout);
        const year = await shown();
        await node.setClock({ offsetMs: 366 * 86_400_000 });
        expect(await shown()).toBe(year + 1);
        await cluster[Symbol.asyncDispose]();
        expect(await readdir(join(runDir, 'nodes', 'n1', 'clock'))).toEqual(['rc']);
      }
    });
  },
);

/** Waits until every mechanism has been used a few more times without failing or ending early. */
async function waitsGoOn(node: Node, ways: readonly string[]): Promise<void> {
  const before = (await logOf(node)).length;
  const enough = async (): Promise<boolean> => {
    const log = await logOf(node);
    expect(log).not.toMatch(/early|failed|Error|Exception/);
    return ways.every((way) => log.slice(before).split(`${way} true`).length > 5);
  };
  await waitUntil('more of every wait', enough, { clock: realClock(), timeoutMs: 60_000, intervalMs: 20 });
}
