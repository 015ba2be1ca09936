import { spawn, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { FaultlineError, messageOf, realClock } from '../../../src/internal.js';
import { dispatcher, serveStandardInput } from '../helpers/requests.js';
import { BootGate } from './boot-gate.js';
import { setBootId } from './boot-id.js';
import { CachedFolder } from './cached-folder.js';
import { FuseServer } from './fuse-server.js';
import { LAYER_REQUESTS } from './layer-requests.js';

const WRITE_BACK_EVERY_MS = 1000;

/** Writes at once, because the process may be about to kill itself. */
function say(line: string): void {
  try {
    fs.writeSync(1, `${line}\n`);
  } catch {
    // The controller is gone.
  }
}

/** Node waits for its threads when it exits, and one of them may be blocked on the device. */
function die(): void {
  process.kill(process.pid, 'SIGKILL');
}

/** Mounts a FUSE file system, and returns the device on which its requests arrive. */
function mountDevice(mountPoint: string): number {
  const device = fs.openSync('/dev/fuse', 'r+');
  const owner = `user_id=${process.getuid?.()},group_id=${process.getgid?.()}`;
  const options = `fd=3,rootmode=40000,${owner},allow_other,default_permissions`;
  const { status, stderr, error } = spawnSync(
    'mount',
    ['-i', '-n', '-t', 'fuse', '-o', options, 'faultline', mountPoint],
    {
      stdio: ['ignore', 'ignore', 'pipe', device],
      encoding: 'utf8',
    },
  );
  if (status !== 0) throw new Error(error?.message ?? stderr.trim().split('\n')[0]);
  return device;
}

async function detach(mountPoint: string): Promise<void> {
  const child = spawn('umount', ['-n', '--no-canonicalize', '--lazy', mountPoint], { stdio: 'ignore' });
  await new Promise((done) => child.once('exit', done).once('error', done));
}

/** Mounts the files of `folder` at `mountPoint`, and serves them. `unmount` resolves once they are detached. */
function mount(folder: string, mountPoint: string, onUnmounted: () => void) {
  // The working directory remains the real folder, even if the mount covers it.
  process.chdir(folder);
  process.umask(0);
  const clock = realClock();
  const device = mountDevice(mountPoint);
  const cached = new CachedFolder('.', () => clock.now() / 1e6);
  const server = new FuseServer(device, cached, clock);
  server.serve(onUnmounted);
  setInterval(() => cached.writeBack(), WRITE_BACK_EVERY_MS).unref();
  const unmount = async (): Promise<void> => {
    await detach(mountPoint);
    cached.tree.removeLimbo();
  };
  return { server, unmount };
}

/**
 * Serves the requests on standard input. When that closes, or after any error, it unmounts and ends. A layer for
 * containers also mounts their boot gate at `gatePoint`.
 */
function main(folder: string, mountPoint: string, gatePoint: string | undefined): void {
  let ending: Promise<unknown> | undefined;
  const end = (): void => {
    ending ??= Promise.all([unmount(), gatePoint && detach(gatePoint)]).finally(die);
  };
  const fail = (error: unknown): void => {
    if (ending === undefined) say(JSON.stringify({ event: 'failed', why: messageOf(error) }));
    end();
  };
  const onUnmounted = (): void => fail('its folder was unmounted');
  const gate = gatePoint === undefined ? undefined : new BootGate(mountDevice(gatePoint));
  const { server, unmount } = mount(folder, mountPoint, onUnmounted);
  gate?.serve(onUnmounted);
  process.on('uncaughtException', fail);
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.on(signal, end);
  const perform = dispatcher(LAYER_REQUESTS, {
    flush: () => server.flush(),
    freezeAfter: ({ steps, patienceMs, onlyData }) => server.freezeAfter(steps, patienceMs, onlyData),
    freezeBeforeSync: ({ skipped, patienceMs }) => server.freezeBeforeSync(skipped, patienceMs),
    setTrap: ({ trap }) => server.setTrap(trap),
    checkTrap: () => server.checkTrap(),
    failHeld: () => server.failHeld(),
    endError: ({ evicts }) => server.endError(evicts),
    watchRead: ({ path, at }) => server.watchRead(path, at),
    wasRead: () => server.wasRead(),
    cut: async (request) => {
      const loss = await server.cut(request);
      gate?.reboot();
      return loss;
    },
  });
  serveStandardInput(perform, (error) => {
    if (error instanceof FaultlineError) return { code: error.code, message: error.message, ours: true };
    // A cut that stopped halfway has left files that no disk could have.
    fail(error);
    return { code: 'layer', message: messageOf(error) };
  }).on('close', end);
  void server.noticeSyncs(mountPoint).then((noticesSyncs) => say(JSON.stringify({ event: 'ready', noticesSyncs })));
}

/**
 * Renews the boot ID, mounts a scratch folder, writes a file, cuts the power and checks that the file is gone. It must
 * run in namespaces of its own.
 */
async function tryOnly(): Promise<void> {
  await setBootId(process.pid, randomUUID());
  const scratch = await mkdtemp(join(tmpdir(), 'faultline-power-'));
  try {
    const { server, unmount } = mount(scratch, scratch, () => undefined);
    try {
      await writeFile(join(scratch, 'file'), 'unsynced');
      await server.cut({});
      const left = await readFile(join(scratch, 'file')).catch(() => undefined);
      if (left !== undefined) throw new Error('the kernel kept a file that was taken back');
    } finally {
      await unmount();
    }
  } finally {
    fs.rmSync(scratch, { recursive: true, force: true });
  }
}

const [, , first = '', second = first, third] = process.argv;
try {
  if (first === '--try') await tryOnly().then(() => say('a FUSE file system over the data folder'));
  else main(resolve(first), resolve(second), third);
} catch (error) {
  say(first === '--try' ? messageOf(error) : JSON.stringify({ event: 'failed', why: messageOf(error) }));
  process.exitCode = 1;
}
