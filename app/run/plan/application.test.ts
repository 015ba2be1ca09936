import { describe, expect, it } from 'vitest';
import type { TestOptions } from '../../../src/options/test-options.js';
import { scratchFolder } from '../../../tests/command.js';
import { useApplication } from '../../deployed/applications.js';
import type { StoredDeployed } from '../../store/deployed.js';
import { planRun } from './plan.js';

const { file } = scratchFolder();
const app = file(
  'app.mjs',
  'export const tests = { stock: { actions: { buy() {} }, read() {}, always: () => true } };',
);
await useApplication({ app });

type Instances = StoredDeployed['instances'];

const instance = (service: string, more = {}) => ({
  service,
  label: service,
  tier: service,
  hasClients: false,
  ...more,
});
const SHOP: Instances = [
  instance('api', { hasClients: true, isStateless: true }),
  instance('db'),
  instance('redis', { whyNotStopped: 'it has no appendonly' }),
  instance('worker', { isStateless: true }),
];

function planOf(instances: Instances, options: Partial<TestOptions> = {}) {
  const compose = ['compose.yaml'];
  const deployed = { name: 'shop', deployment: { compose, isApplication: true }, instances, spared: [] };
  return planRun({ cluster: 'compose', compose, app, nodes: instances.length, deployed, ...options }, 1, 0);
}

const stepsOf = (instances: Instances) => planOf(instances).rounds?.flatMap(({ steps }) => steps) ?? [];

describe('the faults of an application', () => {
  it('kill every service but one that would lose its data, and pause that one', () => {
    const tiersHitBy = (nemesis: string) =>
      new Set(stepsOf(SHOP).flatMap(({ fault, tier }) => (fault.startsWith(`${nemesis}/`) ? tier : [])));
    expect(tiersHitBy('kill')).toEqual(new Set(['api', 'db', 'worker']));
    expect(tiersHitBy('pause')).toContain('redis');
  });

  it('hit single requests, and leave clocks and disks alone', () => {
    expect(planOf(SHOP).nemeses.toSorted().join(' ')).toBe('abandon jam kill partition pause request slow terminate');
  });

  it('go to the servers behind a proxy, and not to the proxy', () => {
    const [, ...others] = SHOP;
    const proxy = instance('nginx', { hasClients: true, isStateless: true });
    const steps = stepsOf([proxy, instance('web', { isStateless: true, isBehindProxy: true }), ...others]);
    expect(steps.find(({ fault }) => fault === 'kill/all')?.tier).toBe('web');
    expect(steps.map(({ tier }) => tier)).not.toContain('nginx');
  });

  it('fit a single service', () => {
    const faults = stepsOf([{ service: 'api', label: 'api', hasClients: true }]).map(({ fault }) => fault);
    expect(faults).toEqual(['abandon/writes', 'kill/one', 'pause/one', 'terminate/one']);
  });

  it('are played once, unless --time asks for more', () => {
    expect(planOf(SHOP).playsOnce).toBe(true);
    expect(planOf(SHOP, { time: 600_000 }).playsOnce).toBeUndefined();
  });

  it('leave a job queue a minute to notice a killed worker', () => {
    expect(planOf(SHOP).livenessBoundMs).toBeGreaterThan(60_000);
    expect(planOf(SHOP, { nemesis: ['none'] }).livenessBoundMs).toBeLessThan(30_000);
  });
});
