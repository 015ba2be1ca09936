import { expect, it } from 'vitest';
import { firstStartWaitMs, PATIENCE_MS, startWaitMs, whySilent } from '../../../src/plugin/limits.js';
import { partsOf, planRun } from '../../../tests/support/implied-target.js';

const systemOn = (cluster: string) => partsOf(planRun({ cluster, nemesis: ['kill'] }, 1, 0)).system;

it('names a limit that users can raise if a node of the bundled service does not answer', () => {
  const words = whySilent(
    new Error('no answer'),
    AbortSignal.abort(),
    new AbortController().signal,
    systemOn('docker'),
  );
  expect(words).toBe('no answer (the limit is 15 s; to raise it, use a higher --timeout-factor than 1)');
});

it.each(['local', 'sim'])('holds the bundled service to its own limit on the cluster %s', (cluster) => {
  expect([firstStartWaitMs(systemOn(cluster), {}), startWaitMs(systemOn(cluster), {})]).toEqual([15_000, 15_000]);
});

it('does not let a stated time to recover shorten the first start', () => {
  const system = { name: 'store', isForeign: true, recoveryMs: 60_000 } as const;
  expect(firstStartWaitMs(system, {})).toBe(PATIENCE_MS);
  expect(firstStartWaitMs({ ...system, startMs: 5000 }, {})).toBe(5000);
});
