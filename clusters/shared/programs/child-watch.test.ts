import { PassThrough } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { NS_PER_S, realClock } from '../../../src/internal.js';
import { ChildWatch } from './child-watch.js';
import type { ListedProcess } from './process-list.js';

const SEGV = 11;
const exitCode = (code: number): number => code << 8;

function processOf(pid: number, parent: number, kind: 'fork' | 'program', ports: string, command: string): string {
  return `${pid} ${parent} ${kind} ${ports} ${Buffer.from(command.replaceAll(' ', '\0')).toString('hex')}`;
}

const NPM = processOf(2, 1, 'program', '', 'npm start');
const SERVER = processOf(3, 2, 'program', '80', 'node api.js');
const BACKEND = processOf(4, 3, 'fork', '', 'node api.js');
const WORKER = processOf(5, 1, 'program', '', 'python3 /app/worker.py --password x');
const LATER = processOf(6, 1, 'program', '81', 'socat');
const SLEEP = processOf(7, 1, 'program', '', '/bin/sleep 60');
const ended = (who: string, status: number | 'unknown', ms = 20_000): string => `ended ${who} ${status} ${ms}`;

/** The names of the processes that are reported if the watcher prints these lines once the node is ready. */
async function deathsAfter(lines: readonly string[], { mayEnd = false, hasCrashed = false } = {}): Promise<string[]> {
  const names: string[] = [];
  const clock = Object.assign(Object.create(realClock()) as ReturnType<typeof realClock>, {
    sleep: async () => undefined,
    after: () => () => undefined,
  });
  const watch = new ChildWatch(
    { setupMs: 10_000, includesForks: true, onDeath: ({ name }) => names.push(name) },
    clock,
  );
  const running = [NPM, SERVER, BACKEND, WORKER, SLEEP].map((who) => `running ${who}`);
  const output = new PassThrough().end([...running, 'watching', ...lines].join('\n'));
  await watch.follow(output, { logPath: '', mayEnd: () => mayEnd, hasCrashed: async () => hasCrashed });
  await setImmediate();
  return names;
}

describe('the watch of a node', () => {
  it.each([
    ['a server, but not the wrapper that passes its status on', [ended(SERVER, 256), ended(NPM, 256)], 'node api.js'],
    ['a server whose status is unknown', [ended(SERVER, 'unknown')], 'node api.js'],
    ['a worker that fails', [ended(WORKER, exitCode(3))], 'python3 worker.py'],
    ['a worker whose status is unknown', [ended(WORKER, 'unknown')], 'python3 worker.py'],
    ['a bad memory access of a fork', [ended(BACKEND, SEGV)], 'node api.js'],
  ])('reports %s', async (_, lines, name) => {
    expect(await deathsAfter(lines)).toEqual([name]);
  });

  it.each([
    ['a server that is recycled', [ended(SERVER, 0)]],
    ['the exit code of a fork', [ended(BACKEND, exitCode(1))]],
    ['a step of the setup', [ended(WORKER, exitCode(1), 3000)]],
    ['a job that has succeeded before', [ended(WORKER, 0), ended(WORKER, exitCode(1))]],
    ['a program that the ready node did not have', [ended(LATER, exitCode(1))]],
    ['a step of the setup whose status is unknown', [ended(WORKER, 'unknown', 3000)]],
    ['a fork whose status is unknown', [ended(BACKEND, 'unknown')]],
    ['a long sleep whose status is unknown', [ended(SLEEP, 'unknown')]],
  ])('ignores %s', async (_, lines) => {
    expect(await deathsAfter(lines)).toEqual([]);
  });

  it.each([{ mayEnd: true }, { hasCrashed: true }])('ignores a death if the program has %o', async (state) => {
    expect(await deathsAfter([ended(SERVER, SEGV)], state)).toEqual([]);
  });
});

describe('the watch of a node that only has lists of its processes', () => {
  const listed = (pid: number, command: string, more: Partial<ListedProcess> = {}): ListedProcess => ({
    pid,
    parent: 1,
    start: '1',
    isFork: false,
    ports: [],
    command,
    ...more,
  });
  const shell = listed(1, 'sh run.sh');
  const server = listed(2, 'node api.js', { ports: [80] });
  const fork = listed(3, 'node api.js', { parent: 2, isFork: true, ports: [80] });
  const worker = listed(4, 'node worker.js');
  const ready = [shell, server, fork, worker];

  /** The names that are reported if the processes change like this, some seconds after the node was ready. */
  async function deathsAfter(seconds: number, ...later: readonly (readonly ListedProcess[])[]): Promise<string[]> {
    const names: string[] = [];
    const lists = [ready, ...later];
    const clock = Object.assign(Object.create(realClock()) as ReturnType<typeof realClock>, {
      now: () => (lists.length === later.length ? 0 : seconds * NS_PER_S),
      sleep: async () => undefined,
      after: () => () => undefined,
    });
    const watch = new ChildWatch({ setupMs: 0, includesForks: true, onDeath: ({ name }) => names.push(name) }, clock);
    const incarnation = { logPath: '', mayEnd: () => false, hasCrashed: async () => false };
    const list = async () => lists.shift() ?? [];
    await watch.poll(list, incarnation, () => lists.length === 0).done;
    await setImmediate();
    return names;
  }

  it.each([
    ['a server, however soon', 1, [[shell, worker]], 'node api.js'],
    [
      'a server that was listed while it exited',
      1,
      [
        [shell, listed(2, ''), worker],
        [shell, worker],
      ],
      'node api.js',
    ],
    ['a worker', 20, [[shell, server, fork]], 'node worker.js'],
    ['a worker whose PID is used again', 20, [[shell, server, fork, { ...worker, start: '2' }]], 'node worker.js'],
  ])('reports the end of %s', async (_, seconds, lists, name) => {
    expect(await deathsAfter(seconds, ...lists)).toEqual([name]);
  });

  it.each([
    ['a fork that has inherited the port', 20, [[shell, server, worker]]],
    ['a program that soon ends', 3, [[shell, server, fork]]],
    ['a list that has failed', 20, [[], ready]],
    ['the list of another start of the node', 20, [[{ ...shell, start: '2' }]]],
  ])('ignores %s', async (_, seconds, lists) => {
    expect(await deathsAfter(seconds, ...lists)).toEqual([]);
  });
});
