import type Docker from 'dockerode';
import { expect, it } from 'vitest';
import { LABEL } from '../../labels.js';
import { sweepCopy } from './sweep.js';

it("removes what Compose creates after the first sweep, and nothing of another run's", async () => {
  const volumes = new Map(Object.entries({ early: 'killed', other: 'alive' }));
  const docker = {
    listContainers: async () => [],
    listNetworks: async () => [],
    listVolumes: async () => ({ Volumes: [...volumes].map(([Name, run]) => ({ Name, Labels: { [LABEL.run]: run } })) }),
    getVolume: (name: string) => ({
      remove: async () => {
        volumes.delete(name);
        if (name === 'early') volumes.set('late', 'killed');
      },
    }),
  };
  await sweepCopy(docker as unknown as Docker, 'killed', 0);
  expect([...volumes.keys()]).toEqual(['other']);
});
