import { expect, it } from 'vitest';
import { Random } from '../../../../src/internal.js';
import type { Engine } from '../../engine/connect.js';
import type { ComposeFile } from '../read/project.js';
import { withSubnets } from './subnets.js';

const listNetworks = async (): Promise<object[]> => [{ Name: 'faultline-r1_made' }];
const engine = { host: 'engine.example', docker: { listNetworks } } as unknown as Engine;
const request = { runId: 'r1', random: Random.fromSeed('1') };

it.each([
  'could not find an available, non-overlapping IPv4 address pool among the defaults to assign to the network',
  'all predefined address pools have been fully subnetted',
])('gives subnets to the missing networks after "%s"', async (message) => {
  const fixed = { ipam: { config: [{ subnet: '172.30.0.0/24' }] } };
  const file: ComposeFile = { services: {}, networks: { made: {}, fixed: { ...fixed }, front: {}, back: {} } };
  const errors = [new Error(message)];
  await withSubnets(engine, file, request, async () => {
    for (const error of errors.splice(0)) throw error;
  });
  const chosen = { ipam: { config: [{ subnet: expect.stringMatching(/^10\.2/) as string }] } };
  expect(file.networks).toEqual({ made: {}, fixed, front: chosen, back: chosen });
  expect(file.networks?.['front']).not.toEqual(file.networks?.['back']);
});
