import { onTestFinished } from 'vitest';
import type { TierDraft } from '../../../../src/control/tiers.js';
import { defineSystem } from '../../../../src/plugin/define-system.js';
import type { System } from '../../../../src/plugin/system.js';
import type { TargetOptions } from '../../../../targets/resolve.js';
import { systems } from '../../../registry/built-ins.js';

/** Registers an adapter for one test, and returns the options that choose it. */
export function adapter(parts: object = {}): TargetOptions {
  const table = systems as Record<string, System>;
  table['mydb'] = defineSystem({
    name: 'mydb',
    workloads: ['register'],
    ports: ['client', 'peer'],
    options: { fsync: true },
    start: () => ['mydb'],
    client: { connect: () => ({}), operations: { read: () => null, write: () => undefined } },
    ...parts,
  });
  onTestFinished(() => void delete table['mydb']);
  return { system: 'mydb', cluster: 'docker', schedule: ['independent'] };
}

/** Registers an adapter with one node for each of these tiers. */
export function tieredAdapter(tiers: readonly (string | TierDraft)[], parts: object = {}): TargetOptions {
  return adapter({ nodes: tiers.length, tier: ({ index }: { index: number }) => tiers[index], ...parts });
}

const VOLUME = { name: 'volume', hasClients: false };
const GATEWAY = { name: 'gateway', keepsData: false };
/** n1 to n3 are volumes, n4 is a filer, and n5 and n6 are gateways. */
export const OBJECT_STORE = [VOLUME, VOLUME, VOLUME, { name: 'filer', hasClients: false }, GATEWAY, GATEWAY];
