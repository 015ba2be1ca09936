import { describe, expect, it, onTestFinished } from 'vitest';
import { defineNemesis } from '../../../src/plugin/define-nemesis.js';
import type { Nemesis } from '../../../src/plugin/nemesis.js';
import { planRun } from '../../../tests/support/implied-target.js';
import type { TargetOptions } from '../../../targets/resolve.js';
import { nemeses } from '../../registry/built-ins.js';
import { faultNames } from '../../store/fault-names.js';
import { planSchema } from '../../store/schema.js';
import { refuseUnknownNames } from './plan.js';
import { OBJECT_STORE, tieredAdapter } from './testing/adapter.js';

const planOf = (words: string, more: TargetOptions = {}) =>
  planRun({ ...tieredAdapter(OBJECT_STORE, { primaries: () => [] }), nemesis: words.split(','), ...more }, 1, 0);
const scopedIn = (words: string) => Object.values(planOf(words).paces ?? {}).flatMap(({ scoped = [] }) => scoped);

function register(nemesis: Nemesis): void {
  const table = nemeses as Record<string, Nemesis>;
  table[nemesis.name] = nemesis;
  onTestFinished(() => void delete table[nemesis.name]);
}

const CRASH = {
  name: 'crash',
  description: 'Crashes a node.',
  needs: [],
  kinds: { soft: 'Softly.', 'soft:twice': { description: 'Twice.', minNodes: 3 } },
  start: () => Promise.reject(new Error('not played')),
};

describe('a fault that --nemesis aims', () => {
  it.each([
    ['pause/one:gateway', 'tier', ['n5', 'n6'], ['one']],
    ['kill/all:n4 + gateway+n5', 'service', ['n4', 'n5', 'n6'], ['all']],
    ['partition/one-node:filer', 'tier', ['n4'], ['one-node']],
    ['disk/bit-flip:n2', 'service', ['n2'], ['bit-flip']],
    ['pause:gateway', 'tier', ['n5', 'n6'], ['one', 'all']],
    ['kill:volume', 'tier', ['n1', 'n2', 'n3'], ['one', 'majority', 'all', 'leader']],
    ['partition:filer', 'tier', ['n4'], ['flapping', 'one-node']],
    ['disk:filer', 'tier', ['n4'], ['torn-tail', 'slow-fsync', 'fsync-error']],
  ])('has a scope and kinds with %s', (word, sort, nodes, kinds) => {
    expect(scopedIn(word)).toMatchObject([{ scope: { sort, nodes }, kinds }]);
  });

  it('is the only fault of its nemesis, unless others are named too', () => {
    expect(planOf('pause:gateway').paces?.['pause']?.kinds).toEqual([]);
    expect(planOf('pause:gateway,pause/leader').paces?.['pause']?.kinds).toEqual(['leader']);
    expect(planOf('pause:gateway,pause').paces?.['pause']?.kinds).toContain('minority');
  });

  it('is stored, and appears in the command that repeats the run', () => {
    const words = 'kill/one:n1+filer,kill:gateway,pause';
    const plan = planOf(words);
    expect(faultNames(planSchema.parse(JSON.parse(JSON.stringify(plan)))).join()).toBe(words);
    expect(plan.command).toContain(words);
  });

  it('gets an early round of its own', () => {
    const { rounds = [] } = planOf('partition,kill/one:filer,pause:gateway', { schedule: ['mixed'] });
    const faults = rounds.map(({ steps }) => steps.map(({ fault }) => fault).join());
    expect(faults.slice(0, 4)).toEqual(expect.arrayContaining(['kill/one:filer', 'pause/*:gateway']));
    expect(new Set(faults.join().match(/(kill|pause)[^,]*/g)).size).toBe(2);
  });

  it('keeps its nodes in a simulation', () => {
    for (let seed = 0; seed < 6; seed++) {
      const plan = planRun({ cluster: 'sim', nemesis: ['kill/all:n4+n5'] }, seed, 0);
      expect([plan.nodes, faultNames(plan)]).toEqual([5, ['kill/all:n4+n5']]);
    }
  });

  it.each([
    ['pause/one:gatway', /there is no tier or node "gatway"\. Did you mean gateway\?/],
    ['pause:', /a name is missing/],
    ['pause:rest', /there is no tier or node "rest"/],
    ['pause/on:gateway', /unknown kind of pause "on"\. Did you mean one\?/],
    ['puase:gateway', /unknown nemesis "puase"\. Did you mean pause\?/],
    ['pause:gateway,filer', /unknown nemesis "filer"/],
    ['kill/minority:filer', /it needs 5 nodes, but filer stands for 1 node/],
    ['partition/bridge:gateway', /it needs 3 nodes, but gateway stands for 2 nodes/],
    ['disk:gateway', /gateway keeps no data/],
    ['power/all:gateway', /gateway keeps no data/],
    ['disk/truncate:filer', /filer has too few nodes to keep a majority without one/],
    ['race:volume', /race chooses its own targets/],
  ])('is refused as %s', (words, message) => {
    expect(() => planOf(words)).toThrow(message);
  });

  it.each([
    ['pause/one:gatway', 'The tiers are: volume (n1, n2, n3), filer (n4), gateway (n5, n6).'],
    ['kill/minority:filer', 'For filer, choose from: one, all, leader.'],
    ['pause:gateway,filer', 'join several with +'],
  ])('is refused with a hint as %s', (words, hint) => {
    expect(() => planOf(words)).toThrow(expect.objectContaining({ hint: expect.stringContaining(hint) as string }));
  });

  it('is checked before a project starts', () => {
    const instances = ['db', 'api'].map((service) => ({ service, label: service, hasClients: true }));
    expect(() => refuseUnknownNames({ nemesis: ['kill:db'] }, instances)).not.toThrow();
    expect(() => refuseUnknownNames({ nemesis: ['kill:apo'] }, instances)).toThrow(/Did you mean api\?/);
  });
});

describe("a plug-in's nemesis", () => {
  it('can be aimed, even if a kind has a colon in its name', () => {
    register(defineNemesis(CRASH));
    expect(planOf('crash/soft:twice').paces?.['crash']).toEqual({ quiet: 1, length: 1, kinds: ['soft:twice'] });
    expect(scopedIn('crash/soft:twice:filer')).toMatchObject([{ scope: { name: 'filer' }, kinds: ['soft:twice'] }]);
    expect(scopedIn('crash:filer')).toMatchObject([{ kinds: ['soft', 'soft:twice'] }]);
  });

  it('cannot be aimed if it has its own schedule', () => {
    register(defineNemesis({ ...CRASH, schedule: () => ({ next: () => ({ kind: 'done' }) }) }));
    expect(() => planOf('crash:filer')).toThrow(/crash chooses its own targets/);
  });
});

it('takes the names of tiers in a named cut', () => {
  const kindsOf = (word: string) => planOf(word).paces?.['partition']?.kinds;
  expect(kindsOf('partition/between:gateway/volume')).toEqual(['between:n5+n6/n1+n2+n3']);
  expect(kindsOf('partition/from-to:rest/filer')).toEqual(['from-to:n1+n2+n3+n5+n6/n4']);
});
