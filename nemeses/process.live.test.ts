// @module-tag waiting
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { defineNemesis, Random, type StartedFault } from '../src/internal.js';
import { killNemesis } from './kill/index.js';
import { pauseNemesis } from './pause/index.js';
import { AtWork, TestRun } from './testing/run.js';

const ORDER = ['n2', 'n3', 'n1'];

let test: TestRun;
let kill: AtWork;
let pause: AtWork;

beforeEach(async () => {
  test = await TestRun.start(3);
  kill = new AtWork(killNemesis, test.run);
  pause = new AtWork(pauseNemesis, test.run);
});

afterEach(async () => {
  await test[Symbol.asyncDispose]();
});

describe('kill', () => {
  it.each([
    ['one', ['n2']],
    ['majority', ['n2', 'n3']],
    ['all', ['n1', 'n2', 'n3']],
    ['leader', ['n1']],
  ])('%s: kills and restarts its targets', async (kind, targets) => {
    test.primaries = async () => ['n1'];
    const value = await kill.start({ kind, order: ORDER });
    expect(value).toMatchObject({ kind, killed: targets });
    expect([...(value.targets ?? [])].sort()).toEqual(targets);
    expect(await test.states()).toEqual(
      ['n1', 'n2', 'n3'].map((name) => (targets.includes(name) ? 'stopped' : 'running')),
    );
    const names = targets.join(', ');
    expect(await kill.stop()).toMatchObject({
      effect: { observed: true, evidence: `${names}: gone` },
      healed: { observed: true, evidence: `${names}: running and answering again` },
    });
    expect(await test.states()).toEqual(['running', 'running', 'running']);
    expect(test.run.cluster.unexpectedExits()).toEqual([]);
  });

  it('picks the next node if its first choice is down, and leaves that one down', async () => {
    await test.node('n2').signal('SIGKILL');
    expect(await kill.start({ kind: 'one', order: ORDER })).toMatchObject({ targets: ['n3'], killed: ['n3'] });
    expect(await kill.stop()).toMatchObject({
      effect: { observed: true, evidence: 'n3: gone' },
      healed: { observed: true },
    });
    expect(await test.node('n2').state()).toBe('stopped');
  });

  it('of nodes that are all down has no effect, and leaves them down', async () => {
    for (const node of test.run.cluster.nodes) await node.signal('SIGKILL');
    expect(await kill.start({ kind: 'one', order: ORDER })).toMatchObject({ targets: ['n2'], killed: [] });
    expect(await kill.stop()).toMatchObject({
      effect: { observed: false, evidence: 'n2: already stopped' },
      healed: { observed: true },
    });
    expect(await test.states()).toEqual(['stopped', 'stopped', 'stopped']);
  });

  it('reports the state in which it found its targets', async () => {
    await test.node('n2').signal('SIGKILL');
    await kill.start({ kind: 'all', order: ORDER });
    const evidence = expect.stringMatching(/^(?=.*n1, n3: gone)(?=.*n2: already stopped)/) as unknown;
    expect(await kill.stop()).toMatchObject({
      effect: { observed: true, evidence },
      healed: { observed: true, evidence: 'n1, n3: running and answering again' },
    });
    expect(await test.states()).toEqual(['running', 'stopped', 'running']);
  });

  it('of a cut-off node heals without the others', async () => {
    await test.run.cluster.net.apply('other', [
      { from: 'n1', to: 'n2', drop: 'stall' },
      { from: 'n2', to: 'n1', drop: 'stall' },
    ]);
    await kill.start({ kind: 'one', order: ORDER });
    expect(await kill.stop()).toMatchObject({ effect: { observed: true }, healed: { observed: true } });
  });

  it('ends at once and reports the last output if the node crashes on restart', async () => {
    await kill.start({ kind: 'one', order: ORDER });
    const node = test.node('n2');
    const restart = node.restart.bind(node);
    node.restart = () => node.start({ argv: ['sh', '-c', 'echo disk is gone; exit 4'], logFile: 'node.log' });
    const end = await kill.stop();
    expect(end.healed).toEqual({
      observed: false,
      evidence: 'n2: started, but does not answer: it crashed immediately: disk is gone',
    });
    node.restart = restart;
    expect(await kill.heal()).toEqual([]);
  });

  it('counts as healed if another fault pauses the restarted node', async () => {
    await kill.start({ kind: 'one', order: ORDER });
    const node = test.node('n2');
    const restart = node.restart.bind(node);
    const patience = new AbortController();
    node.restart = async () => {
      await restart();
      await node.signal('SIGSTOP');
      setTimeout(() => patience.abort(), 300);
    };
    expect(await kill.running.invoke({ f: 'stop', value: null }, patience.signal)).toMatchObject({
      healed: { observed: true, evidence: 'n2: started, then paused by another fault' },
    });
  });

  it('stays active until its node can be restarted', async () => {
    await kill.start({ kind: 'one', order: ORDER });
    const node = test.node('n2');
    const restart = node.restart.bind(node);
    node.restart = () => Promise.reject(new Error('no more processes'));
    expect((await kill.stop()).healed).toEqual({
      observed: false,
      evidence: 'n2: could not be started: no more processes',
    });
    node.restart = restart;
    expect(await kill.heal()).toMatchObject([{ effect: { observed: true }, healed: { observed: true } }]);
    expect(await test.states()).toEqual(['running', 'running', 'running']);
  });

  it('that fails halfway is undone by heal', async () => {
    const node = test.node('n3');
    const signal = node.signal.bind(node);
    node.signal = () => Promise.reject(new Error('not permitted'));
    await expect(kill.start({ kind: 'all', order: ORDER })).rejects.toThrow('not permitted');
    node.signal = signal;
    expect(await test.states()).toEqual(['stopped', 'stopped', 'running']);
    expect(await kill.heal()).toMatchObject([{ effect: { observed: true }, healed: { observed: true } }]);
    expect(await test.states()).toEqual(['running', 'running', 'running']);
  });
});

describe('pause', () => {
  it.each([
    ['one', ['n2']],
    ['majority', ['n2', 'n3']],
    ['all', ['n1', 'n2', 'n3']],
    ['leader', ['n3']],
  ])('%s: pauses and resumes its targets', async (kind, targets) => {
    test.primaries = async () => ['n3'];
    expect(await pause.start({ kind, order: ORDER })).toMatchObject({ kind, paused: targets });
    expect(await test.states()).toEqual(
      ['n1', 'n2', 'n3'].map((name) => (targets.includes(name) ? 'paused' : 'running')),
    );
    const names = targets.join(', ');
    expect(await pause.stop()).toMatchObject({
      effect: { observed: true, evidence: `${names}: confirmed paused` },
      healed: { observed: true, evidence: `${names}: running again` },
    });
    expect(await test.states()).toEqual(['running', 'running', 'running']);
  });

  it('records only the node it hit if there is no leader and its next choice is down', async () => {
    test.primaries = async () => [];
    await test.node('n2').signal('SIGKILL');
    expect(await pause.start({ kind: 'leader', order: ORDER })).toEqual({
      kind: 'leader',
      targets: ['n3'],
      paused: ['n3'],
      leader: null,
      note: 'there is currently no leader',
    });
    await pause.stop();
  });

  it('of nodes that are all down has no effect', async () => {
    await kill.start({ kind: 'all', order: ORDER });
    await pause.start({ kind: 'one', order: ORDER });
    expect(await pause.stop()).toMatchObject({
      effect: { observed: false, evidence: 'n2: already stopped' },
      healed: { observed: true },
    });
    await kill.stop();
  });

  it('does not resume a node that another fault paused', async () => {
    const other = new AtWork(pauseNemesis, test.run);
    await other.start({ kind: 'all', order: ORDER });
    await pause.start({ kind: 'one', order: ORDER });
    expect(await pause.stop()).toMatchObject({ effect: { observed: false, evidence: 'n2: already paused' } });
    expect(await test.node('n2').state()).toBe('paused');
    expect(await other.heal()).toHaveLength(1);
  });
});

describe('kill and pause', () => {
  it('on the same node: a paused node is killed, leaving nothing to resume', async () => {
    await pause.start({ kind: 'one', order: ORDER });
    await kill.start({ kind: 'one', order: ORDER });
    expect(await pause.stop()).toMatchObject({
      effect: { observed: true },
      healed: { observed: true, evidence: 'n2: killed meanwhile' },
    });
    expect(await test.node('n2').state()).toBe('stopped');
    expect(await kill.stop()).toMatchObject({
      effect: { observed: true, evidence: 'n2: gone (was paused)' },
      healed: { observed: true },
    });
    expect(await test.states()).toEqual(['running', 'running', 'running']);
  });

  it('on the same node: a restarted node is not the one that was paused', async () => {
    await pause.start({ kind: 'one', order: ORDER });
    await kill.start({ kind: 'one', order: ORDER });
    await kill.stop();
    expect(await pause.stop()).toMatchObject({
      healed: { observed: true, evidence: 'n2: killed and restarted meanwhile' },
    });
  });

  it('wait for a node to come back if the other fault holds them all', async () => {
    // The node may be paused before it answers, and the kill then waits for it until this limit.
    Object.assign(test.run.system, { startMs: 1000 });
    await kill.start({ kind: 'all', order: ORDER });
    const paused = pause.start({ kind: 'one', order: ORDER });
    await kill.stop();
    expect(['n1', 'n2', 'n3']).toContain((await paused).targets?.[0]);
    expect(await pause.stop()).toMatchObject({ effect: { observed: true }, healed: { observed: true } });
  });

  it('leave everything running after repeatedly hitting all nodes at once', async () => {
    for (let round = 0; round < 4; round++) {
      await Promise.all([kill.start({ kind: 'majority', order: ORDER }), pause.start({ kind: 'all', order: ORDER })]);
      await Promise.all(round % 2 === 0 ? [kill.stop(), pause.stop()] : [pause.heal(), kill.heal()]);
      expect(await test.states()).toEqual(['running', 'running', 'running']);
    }
    expect(test.run.cluster.unexpectedExits()).toEqual([]);
  });
});

describe('a nemesis with a start function', () => {
  const seen = { observed: true, evidence: 'seen' };
  const stop: StartedFault['stop'] = async () => ({ effect: seen, healed: seen });
  const kinds = { one: 'One node.', all: { description: 'All nodes.', count: (n: number) => n } };
  const draft = { name: 'custom', description: '', needs: ['kill'] as const, kinds, start: async () => ({ stop }) };
  const atWork = (more: object = {}): AtWork => new AtWork(defineNemesis({ ...draft, ...more }), test.run);
  const order = ['n1', 'n2', 'n3'];

  it('shares no node with another fault that ends programs', async () => {
    const [custom, killer] = [atWork(), new AtWork(killNemesis, test.run)];
    expect(await custom.start({ kind: 'one', order })).toEqual({ kind: 'one', targets: ['n1'] });
    expect(await killer.start({ kind: 'one', order })).toMatchObject({ killed: ['n2'] });
    expect(await custom.start({ kind: 'all', order })).toEqual({ kind: 'all', targets: ['n1', 'n3'] });
    await Promise.all([custom.heal(), killer.heal()]);
  });

  it('is stopped again after its stop threw, but not after it succeeded', async () => {
    let attempts = 0;
    const flaky: typeof stop = (signal) => (++attempts === 1 ? Promise.reject(new Error('busy')) : stop(signal));
    const custom = atWork({ start: async () => ({ size: 3, stop: flaky }) });
    await custom.start({ kind: 'one', order });
    await expect(custom.stop()).rejects.toThrow('busy');
    expect(await custom.heal()).toEqual([{ kind: 'one', targets: ['n1'], size: 3, effect: seen, healed: seen }]);
    expect(await custom.heal()).toEqual([]);
  });

  it('fails, and has no effect, if start returns no stop', async () => {
    const custom = atWork({ start: async () => undefined });
    await expect(custom.start({ kind: 'one', order })).rejects.toThrow('start must return { stop }');
    expect(await custom.stop()).toMatchObject({ effect: { observed: false } });
  });

  it('schedules no kind that the system does not promise to survive', () => {
    const system = { ...test.run.system, unbearable: { 'custom/one': 'no', 'custom/all': 'no' } };
    const schedule = defineNemesis(draft)
      .create({ ...test.run, system })
      .generator(Random.fromSeed(1));
    expect(schedule.next({ free: [] } as never)).toEqual({ kind: 'done' });
  });

  it.each([
    [{ kinds: undefined }, 'kinds is missing'],
    [{ kinds: {} }, 'at least one kind'],
    [{ kinds: { one: { description: '', count: 1 } } }, 'kinds.one.count is invalid'],
    [{ needs: ['kil'] }, 'needs.0 is invalid'],
    [{ start: 'now' }, 'start is invalid'],
  ])('is refused with %j', (more, message) => {
    expect(() => atWork(more)).toThrow(message);
  });
});
