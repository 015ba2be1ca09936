import { expect, it } from 'vitest';
import type { LinkName, LinkProbe } from '../../../src/control/links.js';
import { realClock } from '../../../src/time/clock.js';
import { unhealthyLinks, LinkUse } from './links.js';
import type { Run } from '../../../src/plugin/system.js';
import type { Cluster } from '../../../src/control/cluster.js';
import { testRun } from '../../../src/plugin/testing/run.js';

const LINKS: readonly LinkName[] = [
  { from: 'n1', to: 'n2' },
  { from: 'n2', to: 'n1' },
];

/** A stub run whose link probes return the given counts. */
function run(received: (link: LinkName, look: number) => number): Run {
  let look = 0;
  const probe = async (): Promise<readonly LinkProbe[]> => {
    look += 1;
    return LINKS.map((link) => ({
      ...link,
      sent: 20,
      received: received(link, look),
      duplicates: 0,
      reordered: 0,
      meanMs: 1,
      maxMs: 1,
    }));
  };
  return testRun({ cluster: { net: { probe } } });
}

it('waits until every link delivers', async () => {
  let looks = 0;
  const healing = run(({ from }, look) => ((looks = look) < 3 && from === 'n2' ? 0 : 1));
  expect([await unhealthyLinks(healing, new AbortController().signal), looks]).toEqual([undefined, 3]);
});

it('names dead links, and reports why probing failed', async () => {
  const signal = AbortSignal.timeout(300);
  expect(
    await unhealthyLinks(
      run(({ from }) => (from === 'n2' ? 0 : 20)),
      signal,
    ),
  ).toBe('nothing arrives on n2 -> n1');
  const broken = testRun({
    ...run(() => 1),
    cluster: { net: { probe: () => Promise.reject(new Error('no agent')) } },
  });
  expect(await unhealthyLinks(broken, new AbortController().signal)).toBe('the links could not be probed: no agent');
});

it('tolerates a failed connection scan and reports the error only when asked', async () => {
  const detours = async (): Promise<never> => Promise.reject(new Error('too many open files'));
  const cluster = { net: { stats: async () => [] }, detours } as unknown as Cluster;
  const links = await LinkUse.begin(cluster, realClock());
  await expect(links.seen()).rejects.toThrow('too many open files');
  await links[Symbol.asyncDispose]();
});
