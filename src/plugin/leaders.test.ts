import { describe, expect, it } from 'vitest';
import type { Node } from '../control/cluster.js';
import { defineSystem, type SystemDraft } from './define-system.js';
import { testRun } from './testing/run.js';
import type { RawStatus } from './node-status.js';

const NODES = ['n1', 'n2', 'n3'].map((name) => ({ name })) as unknown as readonly Node[];
const RUN = testRun({ cluster: { nodes: NODES } });
const CLIENT = { connect: () => null, operations: { read: () => null } };
const MYDB: SystemDraft = { name: 'mydb', workloads: ['register'], start: () => ['mydb'], client: CLIENT };
const LEADS = { role: 'leader', term: 1 };
const soon = (): AbortSignal => RUN.clock.within(50);

function leaders(statuses: Readonly<Record<string, RawStatus | null>>): Promise<readonly string[]> | undefined {
  return defineSystem({ ...MYDB, status: ({ name }) => statuses[name] }).primaries?.(RUN, soon());
}

describe('the leader according to node status', () => {
  it.each<[string, Readonly<Record<string, RawStatus | null>>, readonly string[]]>([
    ['all know it', { n1: { leader: 'n2' }, n2: { leader: 'n2' }, n3: { leader: 'n2' } }, ['n2']],
    ['it alone knows, by its name', { n1: { role: 'follower' }, n2: { leader: 'n2', term: 1 }, n3: {} }, ['n2']],
    ['it alone knows, by its role', { n1: { role: 'standby', leader: null }, n2: { role: 'PRIMARY' } }, ['n2']],
    ['only those that follow it know', { n1: { leader: 'n2' }, n2: {}, n3: { leader: 'n2' } }, ['n2']],
    ['an old one knows no better', { n1: { leader: 'n1', term: 9 }, n2: { leader: 'n2', term: 10 } }, ['n2', 'n1']],
    ['it names no leader but has the role', { n1: { leader: '' }, n2: { leader: '', role: 'leader' } }, ['n2']],
    ['it answers with a boolean', { n1: { leader: false as never }, n2: { leader: true as never } }, ['n2']],
    ['it denies that', { n1: { leader: 'n2' }, n2: { role: 'follower' }, n3: {} }, []],
    ['there is none', { n1: { role: 'candidate' }, n2: {}, n3: null }, []],
    ['only groups have one', { n1: { groups: { a: LEADS, b: {} } }, n3: { groups: { b: LEADS } } }, ['n1', 'n3']],
    ['one leads two groups', { n1: { role: 'gateway' }, n2: { groups: { a: LEADS, b: LEADS } } }, ['n2']],
    ['a group has an old one', { n1: { groups: { a: LEADS } }, n2: { groups: { a: { ...LEADS, term: 2 } } } }, ['n2']],
    ['it leads the whole system', { n1: { groups: { a: LEADS } }, n2: LEADS }, ['n2']],
    ['the whole system is electing one', { n1: { groups: { a: LEADS } }, n2: { role: 'candidate' } }, []],
  ])('is found if %s', async (_when, statuses, found) => {
    expect(await leaders(statuses)).toEqual(found);
  });

  it('is found although another node never answers', async () => {
    const never = new Promise<never>(() => undefined);
    const status = ({ name }: Node): RawStatus | Promise<never> => (name === 'n1' ? { role: 'leader' } : never);
    expect(await defineSystem({ ...MYDB, status }).primaries?.(RUN, soon())).toEqual(['n1']);
  });

  it('is not found, with the reason, if no status works', async () => {
    const status = (): never => {
      throw new Error('no route');
    };
    await expect(defineSystem({ ...MYDB, status }).primaries?.(RUN, soon())).rejects.toThrow('no route');
  });

  it.each([
    [[LEADS], 'groups must be a plain object'],
    [{ a: 'leader' }, 'groups.a must be an object'],
  ])('is not found, with the reason, if groups is %j', async (groups, reason) => {
    await expect(leaders({ n1: { groups: groups as never } })).rejects.toThrow(reason);
  });

  it('comes from primaries, if that is defined', async () => {
    const system = defineSystem({ ...MYDB, status: () => ({ leader: 'n1' }), primaries: () => ['n3'] });
    expect(await system.primaries?.(RUN, soon())).toEqual(['n3']);
  });
});

describe('the methods of a system', () => {
  it('may be synchronous if they are awaited', async () => {
    const methods = { status: () => ({ term: 3, leader: null }), transfer: () => 'done', powerLoss: () => 'nothing' };
    const system = defineSystem({ ...MYDB, ...methods });
    const [node] = NODES as readonly [Node];
    expect(await system.status?.(node, RUN, soon()).then((status) => status)).toEqual({ term: '3' });
    expect(await system.transfer?.('n1', undefined, RUN, soon()).then((words) => words)).toBe('done');
    expect(await system.powerLoss?.(node, RUN).then((words) => words)).toBe('nothing');
  });

  it.each(['promise', 'quorum', 'appendOnlyFiles'] as const)(
    'must be synchronous if they are not awaited: %s',
    (part) => {
      const system = defineSystem({ ...MYDB, [part]: async () => 'monotonic-reads' });
      expect(() => (system[part] as unknown as () => unknown)()).toThrow(`system "mydb": ${part} returned a promise`);
    },
  );

  it.each([
    [{ promise: 'monotonic-reads' }, 'promise is invalid: expected a function'],
    [{ startMs: '60s' }, 'startMs is invalid: expected a positive number of milliseconds'],
  ])('must be functions, and limits must be numbers: %o', (part, message) => {
    expect(() => defineSystem({ ...MYDB, ...part } as unknown as SystemDraft)).toThrow(`system "mydb": ${message}`);
  });
});

it.each([
  ['n2', ['n2']],
  [undefined, []],
])('primaries may return %s instead of a list', async (answer, expected) => {
  expect(await defineSystem({ ...MYDB, primaries: () => answer as never }).primaries?.(RUN, soon())).toEqual(expected);
});
