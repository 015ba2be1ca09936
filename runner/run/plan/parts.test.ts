import { expect, it } from 'vitest';
import { startWaitMs, whySilent } from '../../../src/plugin/limits.js';
import { partsOf, planRun } from '../../../tests/implied-target.js';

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
  expect(startWaitMs(systemOn(cluster), {})).toBe(15_000);
});
