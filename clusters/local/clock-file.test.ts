import { expect, it } from 'vitest';
import { Folder, nodeAt, provisionTest } from './testing/cluster.js';

const REQUEST = { needs: ['clock'], readsClockFile: true } as const;

it('gives each node its own clock file, and preloads nothing that would add the offset again', async () => {
  await using folder = await Folder.make();
  await using cluster = await provisionTest(folder.path, 2, REQUEST);
  expect(cluster.supports('clock')).toBe(true);
  await nodeAt(cluster, 0).setClock({ offsetMs: -1500 });
  const script = 'cat "$FAULTLINE_CLOCK_FILE"; printf %s "$LD_PRELOAD"';
  const results = await Promise.all(cluster.nodes.map((node) => node.exec(['sh', '-c', script])));
  expect(results.map(({ stdout }) => stdout)).toEqual(['-1.500000', '+0.000000']);
});

it('does not take the file as proof of the time that a program sees', async () => {
  await using folder = await Folder.make();
  await using cluster = await provisionTest(folder.path, 1, REQUEST);
  await expect(nodeAt(cluster, 0).programWallMs?.()).rejects.toThrow('must return wallMs');
});
