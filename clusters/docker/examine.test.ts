import { expect, it } from 'vitest';
import { refusedIn } from './attach/provision.js';
import { factsOf, type Engine } from './engine/connect.js';
import { capabilitiesOf } from './examine.js';
import { requireNative } from './image/foreign.js';
import { probeOf } from './probe-kernel.js';

const kernel = probeOf(() => ({ ok: true, said: 'nfqueue' }));
const docker = {
  listVolumes: async () => ({}),
  getImage: () => ({ inspect: async () => ({ Architecture: 'amd64' }) }),
};
const engineOn = (Arch: string): Engine => ({ docker, facts: factsOf({ Arch }, {}) }) as unknown as Engine;

it.each([
  [{ CgroupDriver: 'systemd', MemoryLimit: true }, []],
  [{ CgroupDriver: 'cgroupfs', MemoryLimit: false }, ['out-of-memory']],
  [{ CgroupDriver: 'none', MemoryLimit: true }, ['pause', 'out-of-memory', 'clock']],
])('an engine with %j lacks %j', (info, lacking) => {
  const capabilities = capabilitiesOf(kernel, factsOf({ Arch: 'amd64' }, info));
  expect([...capabilities].flatMap(([name, { ok }]) => (ok ? [] : name))).toEqual(lacking);
});

it.each([
  ['amd64', false],
  ['arm64', true],
])('clock faults on %s are limited: %s', async (architecture, isLimited) => {
  const engine = engineOn(architecture);
  const project = { name: 'shop', containers: [], targets: [], stopped: [], lines: [], details: [] };
  expect('libcOnly' in (capabilitiesOf(kernel, engine.facts).get('clock') ?? {})).toBe(isLimited);
  expect((await refusedIn({ engine, project, all: [] }, undefined)).has('clock')).toBe(isLimited);
});

it('refuses clock faults for an emulated image', async () => {
  await requireNative(engineOn('amd64'), 'db');
  await expect(requireNative(engineOn('arm64'), 'db')).rejects.toThrow('is for amd64');
});
