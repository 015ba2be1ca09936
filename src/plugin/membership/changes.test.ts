import { describe, expect, it } from 'vitest';
import { testClock } from '../../../clusters/sim/testing/clock.js';
import type { Node } from '../../control/cluster.js';
import type { MemberCalls } from '../known-database.js';
import type { Members, System } from '../system.js';
import { testRun } from '../testing/run.js';
import type { MemberChanges } from './changes.js';
import { withMembers } from './system.js';

/** Five nodes, of which n1 leads. `change` may replace the calls, which otherwise work at once. */
function cluster(change: (usual: MemberCalls) => Partial<MemberCalls> = () => ({})) {
  const clock = testClock();
  const voters = new Set(['n1', 'n2', 'n3', 'n4', 'n5']);
  const stopped = new Set<string>();
  const events: string[] = [];
  const net = { faulty: () => false };
  const nodes = [...voters].map((name) => ({
    name,
    state: async () => (stopped.has(name) ? 'stopped' : 'running'),
    signal: async () => stopped.add(name),
    restart: async () => stopped.delete(name) && events.push('start'),
    wipe: async () => events.push(voters.has(name) ? 'wipe a voter' : 'wipe'),
    expectEnd: () => undefined,
  })) as unknown as [Node, Node, Node];
  const usual: MemberCalls = {
    remove: async ({ name }) => void (voters.delete(name) && events.push('remove')),
    add: async ({ name }) => void (voters.add(name) && events.push('add')),
  };
  const plain = {
    ready: async () => undefined,
    status: async () => ({ role: 'leader' }),
    primaries: async () => [...voters].filter((name) => !stopped.has(name)).slice(0, 1),
    client: { open: async () => ({ invoke: async () => ({ type: 'ok', value: null }) }) },
  } as unknown as System;
  const system = withMembers(plain, { ...usual, ...change(usual) });
  const run = testRun({ clock, system, cluster: { nodes, net } });
  const members = system.members as Members;
  return {
    ...{ run, nodes, voters, stopped, events, net },
    remove: (...removed: Node[]) => members.remove(removed, run, clock.within(8000)),
    addAndKill: () => members.addAndKill?.(nodes[1], run, clock.within(40_000)),
    add: () => members.add(nodes[1], run, clock.within(40_000)),
  };
}

const never = (): Promise<never> => new Promise(() => undefined);
const refuse = (): Promise<never> => Promise.reject(new Error('refused'));

it.each([
  [false, ['remove', 'wipe', 'start', 'add']],
  [true, ['remove', 'wipe', 'add', 'start']],
])('with addsBeforeStart %s, replaces a node in the order %j', async (addsBeforeStart, order) => {
  const { add, events } = cluster(() => ({ addsBeforeStart }));
  await add();
  expect(events).toEqual(order);
});

it('installs an emptied node again before it starts', async () => {
  const { add, events, run } = cluster();
  Object.assign(run.system, { install: async () => void events.push('install') });
  await add();
  expect(events).toEqual(['remove', 'wipe', 'install', 'start', 'add']);
});

it('gives a new member more time to catch up the longer the run has lasted', async () => {
  const catchingUp = (usual: MemberCalls): Partial<MemberCalls> => ({
    add: async (node, via, run, signal) => {
      await run.clock.sleep(25_000, signal);
      await usual.add(node, via, run, signal);
    },
  });
  await expect(cluster(catchingUp).add()).rejects.toThrow('members.add failed');
  const { add, events, run } = cluster(catchingUp);
  await run.clock.sleep(600_000);
  await add();
  expect(events).toEqual(['remove', 'wipe', 'start', 'add']);
});

it('checks that every node lists its peers', async () => {
  const check = (list: NonNullable<MemberCalls['list']>) => {
    const { run } = cluster(() => ({ list }));
    return (run.system.members as MemberChanges).checkLists(run, run.clock.within(8000));
  };
  await expect(check(async (_, run) => run.cluster.nodes)).resolves.toBeUndefined();
  await expect(check(async (via) => [via])).rejects.toThrow('n1 does not list n2');
  const onlyAtLeader = check(async (via, run) => (via.name === 'n1' ? run.cluster.nodes : refuse()));
  await expect(onlyAtLeader).rejects.toThrow('members.list failed via n2: refused');
});

describe('a node keeps its data', () => {
  it.each<[string, Partial<MemberCalls>, string]>([
    ['fails', { remove: refuse }, 'members.remove failed via n1: refused'],
    ['rests on an empty list', { list: async () => [] }, 'returned no members'],
    ['times out', { remove: never }, 'members.remove failed via n1'],
    ['has no effect', { remove: async () => undefined, list: async (_, run) => run.cluster.nodes }, 'still lists n2'],
    [
      'is known only to the leader',
      { list: async (via, run) => (via.name === 'n1' ? [via] : run.cluster.nodes) },
      'no majority',
    ],
    [
      'cannot be listed by the followers',
      { list: async (via) => (via.name === 'n1' ? [via] : refuse()) },
      'because members.list failed via n3: refused',
    ],
  ])('if its removal %s', async (_, calls, message) => {
    const { add, events } = cluster(() => calls);
    await expect(add()).rejects.toThrow(message);
    expect(events).toEqual([]);
  });

  it('while the leader may be cut off', async () => {
    const { add, events, net } = cluster();
    net.faulty = () => true;
    await expect(add()).rejects.toThrow('the network has faults');
    expect(events).toEqual(['remove']);
  });

  it('while no majority runs', async () => {
    const { add, events, stopped } = cluster();
    stopped.add('n4').add('n5');
    await expect(add()).rejects.toThrow('no majority');
    expect(events).toEqual(['remove']);
  });

  it('until a new leader has repeated a removal that was rolled back', async () => {
    const { run, add, events, stopped, voters } = cluster();
    run.clock.after(600, () => {
      stopped.add('n1');
      voters.add('n2');
    });
    await add();
    expect(events).toEqual(['remove', 'remove', 'wipe', 'start', 'add']);
  });
});

describe('a list that shows only committed changes', () => {
  it('spares the wait before the data is deleted', async () => {
    const { add, events, run, voters } = cluster(() => ({
      listsOnlyCommitted: true,
      list: async (_, { cluster: { nodes } }) => nodes.filter(({ name }) => voters.has(name)),
    }));
    await add();
    expect([events.join(), run.clock.now()]).toEqual(['remove,wipe,start,add', 0]);
  });

  it('must still be the same at a majority', async () => {
    const { add, events } = cluster(() => ({
      listsOnlyCommitted: true,
      list: async (via, run) => (via.name === 'n1' ? [via] : run.cluster.nodes),
    }));
    await expect(add()).rejects.toThrow('no majority');
    expect(events).toEqual([]);
  });

  it('proves nothing if the system has no such call', async () => {
    const { add, run } = cluster(() => ({ listsOnlyCommitted: true }));
    await add();
    expect(run.clock.now()).toBeGreaterThan(0);
  });
});

it('removes a node again after an add whose answer was lost', async () => {
  let calls = 0;
  const { add, events } = cluster((usual) => ({
    add: (...args) => usual.add(...args).then(++calls === 1 ? never : undefined),
  }));
  await add();
  expect(events.join()).toBe('remove,wipe,start,add,remove,wipe,start,add');
});

it('shrinks to one member that lists no others, and grows again', async () => {
  const { remove, add, nodes, voters } = cluster(() => ({
    list: async (via, run) => run.cluster.nodes.filter((node) => node !== via && voters.has(node.name)),
  }));
  await remove(...nodes.slice(1));
  await add();
  expect([...voters]).toEqual(['n1', 'n2']);
});

describe('a join that fails', () => {
  it.each([
    [false, 'remove,wipe,start,add'],
    [true, 'remove,wipe,add'],
  ])('with addsBeforeStart %s, leaves a member that is down', async (addsBeforeStart, order) => {
    const { addAndKill, events, stopped, voters } = cluster(() => ({ addsBeforeStart }));
    await addAndKill();
    expect([events.join(), stopped.has('n2'), voters.has('n2')]).toEqual([order, true, true]);
  });

  it('kills the node as soon as it is listed, although the call is still open', async () => {
    const { addAndKill, voters, stopped, events } = cluster((usual) => ({
      list: async (_, run) => run.cluster.nodes.filter(({ name }) => voters.has(name)),
      add: async (node, via, run, signal) => {
        await usual.add(node, via, run, signal);
        await run.clock.sleep(500);
        events.push(stopped.has(node.name) ? 'found dead' : 'promote');
      },
    }));
    await addAndKill();
    expect(events.at(-1)).toBe('found dead');
  });

  it('waits for a slow call, so that the next attempt empties no voter', async () => {
    const { addAndKill, add, events } = cluster((usual) => ({
      add: (node, via, run, signal) => run.clock.sleep(500).then(() => usual.add(node, via, run, signal)),
    }));
    await addAndKill();
    await add();
    expect(events.join()).toBe('remove,wipe,start,add,remove,wipe,start,add');
  });
});

it('asks for a second removal while the first is pending', async () => {
  const { remove, nodes, voters } = cluster((usual) => ({
    remove: (node, ...rest) => (node.name === 'n2' ? never() : usual.remove(node, ...rest)),
  }));
  await expect(remove(nodes[1], nodes[2])).rejects.toThrow('members.remove');
  expect(voters).not.toContain('n3');
});

it('stops a leader that will not remove itself', async () => {
  const { remove, nodes, voters } = cluster((usual) => ({
    remove: (node, via, ...rest) => (node === via ? refuse() : usual.remove(node, via, ...rest)),
  }));
  await remove(nodes[0]);
  expect(voters).not.toContain('n1');
});

it('removes the leader last, and restarts it if the last member needs its vote', async () => {
  const { remove, nodes, events, voters } = cluster((usual) => ({
    remove: (node, via, ...rest) =>
      node === via && !events.includes('start') ? refuse() : usual.remove(node, via, ...rest),
  }));
  await remove(...nodes.slice(0, 4));
  expect([events.join(), [...voters]]).toEqual(['remove,remove,remove,start,remove', ['n5']]);
});

it('ignores the answers of an emptied node until it has joined', async () => {
  let isRefusing = true;
  const { run, add, nodes } = cluster((usual) => ({ add: (...args) => (isRefusing ? refuse() : usual.add(...args)) }));
  const { signal } = new AbortController();
  const client = await run.system.client.open({ node: nodes[1], process: 0, thread: 0 }, run, signal);
  const answers = async () => [
    (await client.invoke({ f: 'read', value: null }, signal)).type,
    await run.system.status?.(nodes[1], run, signal),
  ];
  await expect(add()).rejects.toThrow('members.add failed');
  expect(await answers()).toEqual(['fail', undefined]);
  isRefusing = false;
  await add();
  expect(await answers()).toEqual(['ok', { role: 'leader' }]);
});
