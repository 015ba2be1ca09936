// @module-tag own-process
import type Docker from 'dockerode';
import { beforeEach, expect, it, vi } from 'vitest';
import type { Inspected } from '../../inspect.js';
import { execIn } from '../../program/exec.js';
import { EarlyChecks } from './health.js';

vi.mock('../../program/exec.js');
const exec = vi.mocked(execIn);
const exitsWith = (exitCode: number) => exec.mockResolvedValue({ exitCode, stdout: '', stderr: '' });
beforeEach(() => void exec.mockReset());

const open = async () => true;
const checksAt = (clock = { now: () => 0 }) =>
  new EarlyChecks({ getContainer: () => ({}) } as unknown as Docker, clock);

function container(state: object = {}, Test = ['CMD', 'ping']): Inspected {
  const State = { Running: true, StartedAt: 'noon', Health: { Status: 'starting', Log: [] }, ...state };
  return { Id: 'db', State, Config: { Healthcheck: { Test } } } as unknown as Inspected;
}

it.each([
  [
    ['CMD', 'ping', '-q'],
    ['ping', '-q'],
  ],
  [
    ['CMD-SHELL', 'ping || exit 1'],
    ['/bin/sh', '-c', 'ping || exit 1'],
  ],
])('runs %j as the engine would', async (test, argv) => {
  exitsWith(0);
  await checksAt().run(container({}, test), open);
  expect(exec.mock.calls[0]?.[1].argv).toEqual(argv);
});

it('counts a pass until the container restarts or the engine has checked it', async () => {
  const checks = checksAt();
  const statusOf = (state: object = {}) => checks.amend(container(state)).State.Health?.Status;
  expect(statusOf()).toBe('starting');
  exitsWith(0);
  await checks.run(container(), open);
  expect(statusOf()).toBe('healthy');
  expect(statusOf({ StartedAt: 'later' })).toBe('starting');
  expect(statusOf({ Health: { Status: 'starting', Log: [{ End: 'later' }] } })).toBe('starting');
});

it('counts a pass on Podman, which has no log before its first check', async () => {
  const checks = checksAt();
  const starting = container({ Health: { Status: 'starting', Log: null } });
  exitsWith(0);
  await checks.run(starting, open);
  expect(checks.amend(starting).State.Health?.Status).toBe('healthy');
});

it('runs no check before the port is open, or after the verdict of the engine', async () => {
  exitsWith(0);
  await checksAt().run(container(), async () => false);
  await checksAt().run(container({ Health: { Status: 'unhealthy', FailingStreak: 3, Log: [] } }), open);
  expect(exec).not.toHaveBeenCalled();
});

it('checks a container after a pause, but not during it', async () => {
  const Health = { Status: 'unhealthy', FailingStreak: 0, Log: [] };
  const checks = checksAt();
  exitsWith(0);
  await checks.run(container({ Health }), open);
  expect(checks.amend(container({ Health })).State.Health?.Status).toBe('healthy');
  expect(checks.amend(container({ Health, Paused: true })).State.Health?.Status).toBe('unhealthy');
});

it('repeats a failing check less and less often', async () => {
  let seconds = 0;
  const checks = checksAt({ now: () => seconds * 1e9 });
  exitsWith(1);
  for (; seconds < 30; seconds++) await checks.run(container(), open);
  expect(exec).toHaveBeenCalledTimes(7);
  expect(checks.amend(container()).State.Health?.Status).toBe('starting');
});

it('repeats a slow check only after twice its length', async () => {
  let seconds = 0;
  const checks = checksAt({ now: () => seconds * 1e9 });
  exec.mockImplementation(async () => {
    seconds += 3;
    return { exitCode: 1, stdout: '', stderr: '' };
  });
  for (; seconds < 9; seconds++) await checks.run(container(), open);
  expect(exec).toHaveBeenCalledTimes(1);
});

it('looks for the port often at first, and then once a second', async () => {
  let ms = 0;
  const checks = checksAt({ now: () => ms * 1e6 });
  const looks: number[] = [];
  const closed = async () => {
    looks.push(ms);
    return false;
  };
  for (; ms < 4000; ms += 50) await checks.run(container(), closed);
  expect(looks).toEqual([0, 250, 750, 1750, 2750, 3750]);
});

const NOT_IN_PATH = 'OCI runtime exec failed: exec: "etcdctl": executable file not found in $PATH: unknown';

it.each([
  [['CMD', 'etcdctl', 'endpoint', 'health'], NOT_IN_PATH, 'etcdctl'],
  [['CMD-SHELL', 'curl -f localhost || exit 1'], '/bin/sh: 1: curl: not found\n', 'curl'],
  [['CMD', 'bash', '-c', 'curl localhost'], 'bash: line 1: curl: command not found\n', 'curl'],
  [['CMD-SHELL', 'curl localhost || wget -q localhost'], '/bin/sh: curl: not found\n', undefined],
  [['CMD', '/health.sh'], '/health.sh: 3: curl: not found\n', undefined],
  [['CMD', 'ping'], 'leader: not found\n', undefined],
])('knows whether %j lacks its program after "%s"', async (test, stdout, program) => {
  exec.mockResolvedValue({ exitCode: 1, stdout, stderr: '' });
  const checks = checksAt();
  await checks.run(container({}, test), open);
  expect(checks.missingIn(container())).toBe(program);
});

it('believes the engine about a missing program only if that is still missing once the node listens', async () => {
  const Health = { Status: 'unhealthy', FailingStreak: 3, Log: [{ Output: NOT_IN_PATH }] };
  const info = container({ Health }, ['CMD', 'etcdctl']);
  const missingAfter = async (exitCode: number, isListening = open) => {
    exec.mockResolvedValue({ exitCode, stdout: exitCode === 0 ? '' : NOT_IN_PATH, stderr: '' });
    const checks = checksAt();
    await checks.run(info, isListening);
    return checks.missingIn(info);
  };
  expect(await missingAfter(127)).toBe('etcdctl');
  expect(await missingAfter(127, async () => false)).toBeUndefined();
  expect(await missingAfter(0)).toBeUndefined();
});
