import { expect, it } from 'vitest';
import { limitsOf } from './draft.js';

it.each([
  [[['a'], ['b'], []], 'amd64', []],
  [
    [
      ['a', 'certs'],
      ['b', 'certs'],
    ],
    'arm64',
    ['clock'],
  ],
  [[['a'], ['b', 'a']], 'amd64', ['disk-damage', 'full-disk', 'power-loss']],
  [[[], []], 'amd64', ['disk-damage', 'full-disk', 'power-loss']],
])('nodes with the volumes %j on %s cannot have %j', (volumes, architecture, refused) => {
  const nodes = volumes.map((sources, i) => ({
    label: `db-${i}`,
    hasClients: true,
    volumes: sources.map((source) => ({ source, target: `/${source}` })),
  }));
  expect(
    [...limitsOf(nodes, { architecture, hasCgroups: true })].flatMap(([fault, { ok }]) => (ok ? [] : fault)),
  ).toEqual(refused);
});
