import { defineCluster, OWN_NODES } from '../../src/internal.js';
import { SimClock } from './clock.js';
import { provisionSim, SIM_CAPABILITIES } from './provision.js';
import { calmer, confine, drawSetting, reseed, simSettingSchema, troubledLinks } from './setting.js';

/** Nodes in virtual time, in this process. */
export const simProvider = defineCluster({
  name: 'sim',
  description:
    'A deterministic simulation in virtual time: the same programs on simulated networks, clocks and disks. ' +
    'The same seed repeats a run byte for byte.',
  ownership: () => OWN_NODES,
  virtual: {
    clock: () => new SimClock(),
    setting: simSettingSchema,
    draw: drawSetting,
    reseed,
    calmer,
    troubledLinks,
    confine,
  },
  examine: async () => ({
    provider: 'sim',
    facts: [{ what: 'simulation', ok: true, detail: 'works on any host' }],
    capabilities: SIM_CAPABILITIES,
  }),
  provision: provisionSim,
});
