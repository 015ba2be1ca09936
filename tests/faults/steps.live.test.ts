// The triggers that need real nodes: a line in the file of a log, and a file operation.
import { describe, expect, it } from 'vitest';
import { titled } from '../../clusters/shared/links/testing/obstacle.js';
import { fuseObstacle } from '../../clusters/shared/power/testing/mounted.js';
import type { Step } from '../../runner/store/rounds.js';
import type { TestOptions } from '../../src/options/test-options.js';
import { planRun, runInMemory } from '../support/implied-target.js';

const obstacle = fuseObstacle();
/** Only a broken trigger waits this many elections. */
const MOST = 60;

async function play(options: Partial<TestOptions>, steps: Step[]) {
  const { families: _families, ...plan } = planRun({ rate: 100, time: 90_000, ...options }, 1, 0);
  const rounds = [{ sequence: 'own', steps, calm: 0 }];
  const { ops, results } = await runInMemory({ ...plan, rounds, playsOnce: true }, new AbortController().signal);
  const kill = ops.find(({ process, type }) => process === 'nemesis/kill' && type === 'info');
  const stop = ops.find(({ process, type, f }) => process === 'nemesis/kill' && type === 'info' && f === 'stop');
  return { results, kill: kill?.value, stop: stop?.value, cue: ops.find(({ f }) => f === 'trigger')?.value };
}

describe('a step on real nodes', { timeout: 180_000 }, () => {
  it('kills the node that logs that it has won an election', async () => {
    const { results, kill, cue } = await play(
      { links: 'relays', nodes: 3, nemesis: ['kill', 'pause'], schedule: ['freeze'] },
      [
        { fault: 'pause/one', at: 'leader', to: { after: 'started', step: 1 } },
        { fault: 'kill/one', at: 'leader', from: { after: 'logged', line: 'role.*leader', most: MOST }, to: {} },
      ],
    );
    const { event } = cue as { event: { node: string } };
    expect(event.node).toMatch(/^n\d$/);
    expect(kill).toMatchObject({ killed: [event.node] });
    expect(results.verdict).not.toBe('invalid');
  });

  it.skipIf(obstacle)(
    titled('kills a node that is held at a file operation, and lets it start', obstacle),
    async () => {
      const { results, kill, stop, cue } = await play({ links: 'packets', nodes: 1, schedule: ['crash-points'] }, [
        { fault: 'kill/one', at: 'any', from: { after: 'file-operation', most: MOST }, to: {} },
      ]);
      const { node, ...point } = (cue as { event: { node: string } }).event;
      expect(point).toHaveProperty('path');
      expect(kill).toMatchObject({ killed: [node], point });
      expect(stop).toMatchObject({ healed: { observed: true } });
      expect(results.verdict).not.toBe('invalid');
    },
  );
});
