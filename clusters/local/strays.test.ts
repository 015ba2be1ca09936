import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Cluster, Node } from '../../src/internal.js';
import { RUN_VARIABLE } from '../shared/programs/ledger.js';
import { environmentOf, findProcess, listProcesses, signalProcess } from '../shared/programs/process-table.js';
import { answers, Folder, freshRunId, nodeAt, provisionTest, startProgram, strayPids } from './testing/cluster.js';
import { eventually } from './testing/sockets.js';

describe.skipIf(process.platform !== 'linux')('processes that have left the group of their program', () => {
  let folder: Folder;
  let cluster: Cluster;
  let node: Node;
  let runId: string;

  beforeEach(async () => {
    folder = await Folder.make();
    runId = freshRunId();
    cluster = await provisionTest(folder.path, 2, { runId });
    node = nodeAt(cluster, 0);
  });

  afterEach(async () => {
    await cluster[Symbol.asyncDispose]();
    await folder[Symbol.asyncDispose]();
  });

  const states = (pids: readonly number[]): readonly string[] => pids.map((pid) => findProcess(pid)?.state ?? 'dead');
  const ofTheRun = (): readonly string[] =>
    listProcesses()
      .filter(({ pid, state }) => state !== 'dead' && environmentOf(pid, RUN_VARIABLE) === runId)
      .map(({ state }) => state);

  it('are paused and resumed with it, even if their parent has exited', async () => {
    await startProgram(node, 'strays');
    const pids = await strayPids(node);
    expect(pids.map((pid) => findProcess(pid)?.pgid)).toEqual(pids);
    await node.signal('SIGSTOP');
    expect([await node.state(), ...states(pids)]).toEqual(['paused', 'stopped', 'stopped']);
    await node.signal('SIGCONT');
    expect([await node.state(), ...states(pids)]).toEqual(['running', 'alive', 'alive']);
    await answers(node);
  });

  it.each([0, 1])('keep the program from counting as paused while one of them runs (%i)', async (i) => {
    await startProgram(node, 'strays');
    const pid = (await strayPids(node))[i] ?? 0;
    await node.signal('SIGSTOP');
    signalProcess(pid, 'SIGCONT');
    await eventually('that it goes on', () => findProcess(pid)?.state === 'alive');
    expect(await node.state()).toBe('running');
    await node.signal('SIGSTOP');
    expect(await node.state()).toBe('paused');
  });

  it.each(['SIGKILL', 'SIGTERM'] as const)('exit with it: %s', async (signal) => {
    await startProgram(node, 'strays');
    const pids = await strayPids(node);
    await node.signal('SIGSTOP');
    await node.signal(signal);
    expect([await node.state(), ...states(pids)]).toEqual(['stopped', 'dead', 'dead']);
    expect(cluster.unexpectedExits()).toEqual([]);
  });

  it('do not include those of another node or of a command', async () => {
    await startProgram(node, 'strays');
    await startProgram(nodeAt(cluster, 1), 'strays');
    const others = await strayPids(nodeAt(cluster, 1));
    const command = node.exec(['sh', '-c', 'read line; echo done'], { input: '\n' });
    await node.signal('SIGSTOP');
    expect((await command).stdout).toBe('done');
    await node.signal('SIGKILL');
    expect(states(others)).toEqual(['alive', 'alive']);
  });

  it('are all paused and killed, however fast they fork', async () => {
    await startProgram(node, 'breed');
    for (let times = 0; times < 10; times++) {
      await node.signal('SIGSTOP');
      expect([await node.state(), new Set(ofTheRun())]).toEqual(['paused', new Set(['stopped'])]);
      await node.signal('SIGCONT');
    }
    await node.signal('SIGKILL');
    expect(ofTheRun()).toEqual([]);
  });
});
