import { expect, it } from 'vitest';
import { nemeses } from '../../registry/built-ins.js';
import { clusterNeeds } from './provision.js';

it('prepares a disk that can be filled only if the plan names that fault', () => {
  const all = { nemeses: Object.values(nemeses), spared: [] };
  const needs = clusterNeeds(
    { links: 'packets', paces: { disk: { quiet: 1, length: 1, kinds: ['slow-fsync'] } } },
    all,
  );
  expect(needs).toContain('slow-disk');
  expect(needs).not.toContain('full-disk');
  expect(clusterNeeds({ links: 'packets' }, all)).not.toContain('full-disk');
  const paces = { disk: { quiet: 1, length: 1, kinds: ['full-disk'] } };
  expect(clusterNeeds({ links: 'packets', paces }, all)).toContain('full-disk');
});
