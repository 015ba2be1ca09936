import { afterEach, describe, expect, it } from 'vitest';
import { defineAdmin } from '../../../src/plugin/admin.js';
import type { Nemesis } from '../../../src/plugin/nemesis.js';
import type { System } from '../../../src/plugin/system.js';
import { partsOf, planRun } from '../../../tests/support/implied-target.js';
import { clusters, nemeses } from '../../registry/built-ins.js';
import { lookUp } from '../../shared/suggest.js';
import { planSchema } from '../../store/schema.js';
import { chooseAdmin } from './admin.js';
import { refuseUnknownNames } from './plan.js';
import { adapter } from './testing/adapter.js';

const admin = defineAdmin({ reshard: () => 'moved', compact: () => 'compacted' });
const planWith = (nemesis?: string[]) =>
  planRun({ ...adapter({ admin }), schedule: ['mixed'], ...(nemesis && { nemesis }) }, 1, 0);

it('adds all calls to a default run, and changes nothing else', () => {
  const { admin: planned, ...rest } = planSchema.parse(JSON.parse(JSON.stringify(planWith())));
  expect(planned).toEqual({ calls: ['reshard', 'compact'] });
  expect(rest).toEqual(planRun({ ...adapter(), schedule: ['mixed'] }, 1, 0));
  expect(partsOf(planWith()).nemeses.at(-1)?.name).toBe('admin');
});

it.each(['root', { reshard: () => 'moved' }, { calls: {} }])('refuses the member admin: %o', (unwrapped) => {
  expect(() => adapter({ admin: unwrapped })).toThrow(/admin.*expected the result of defineAdmin/);
});

it('refuses --nemesis admin for a system without calls', () => {
  expect(() => planRun({ ...adapter(), nemesis: ['admin'] }, 1, 0)).toThrow(/mydb offers no administrative calls/);
});

it.each([
  [['admin'], [], { calls: ['reshard', 'compact'], named: 'all' }, 'admin'],
  [['admin/compact'], [], { calls: ['compact'], named: 'each' }, 'admin/compact'],
  [['kill', 'admin/compact'], ['kill'], { calls: ['compact'], named: 'each' }, 'kill,admin/compact'],
  [['kill'], ['kill'], undefined, 'kill'],
  [['none'], [], undefined, 'none'],
])('plans --nemesis %j', (words, faults, calls, repeated) => {
  const plan = planWith(words);
  expect(plan.nemeses).toEqual(faults);
  expect(plan.admin).toEqual(calls);
  expect(plan.command).toContain(`--nemesis ${repeated} `);
});

it('keeps the rounds if a single call is named', () => {
  expect(planWith(['partition', 'admin/reshard']).rounds?.length).toBeGreaterThan(0);
});

it.each([
  [['admin/reshrd'], /unknown administrative call "reshrd". Did you mean reshard\?/],
  [['admn'], /Did you mean admin\?/],
  [['all', 'admin'], /all cannot be combined with admin/],
])('refuses --nemesis %j', (words, message) => {
  expect(() => planWith(words)).toThrow(message);
});

it('accepts any call before the system is known', () => {
  expect(() => refuseUnknownNames({ nemesis: ['admin/move-chunk'] })).not.toThrow();
});

it.each(['at', 'attach'])('makes calls under --%s only if they are named', (name) => {
  const cluster = lookUp('cluster', name, clusters);
  expect(chooseAdmin(undefined, { admin } as System, cluster)).toBeUndefined();
  expect(chooseAdmin(['admin'], { admin } as System, cluster)?.calls).toHaveLength(2);
});

it('makes no calls in a simulation', () => {
  const sim = lookUp('cluster', 'sim', clusters);
  expect(chooseAdmin(['all'], { admin } as System, sim)).toBeUndefined();
  expect(() => chooseAdmin(['admin'], { admin } as System, sim)).toThrow(/needs real nodes/);
});

describe("a plug-in's nemesis called admin", () => {
  const table = nemeses as Record<string, Nemesis>;
  afterEach(() => void Reflect.deleteProperty(table, 'admin'));

  it.each([[undefined], [['admin']]])('takes the place of the calls with --nemesis %j', (words) => {
    table['admin'] = { ...lookUp('nemesis', 'pause', nemeses), name: 'admin' };
    const plan = planRun({ ...adapter({ admin }), ...(words && { nemesis: words }) }, 1, 0);
    expect(plan.admin).toBeUndefined();
    expect(plan.nemeses).toContain('admin');
  });
});
