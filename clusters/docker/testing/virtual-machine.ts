/**
 * A Docker host with Debian 13's own kernel, systemd, cgroup v2 and AppArmor. QEMU emulates its processors, so it is
 * ten or more times slower than this machine. It can reach nothing outside itself.
 */
import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { execa } from 'execa';
import { messageOf, realClock, shellWord, waitUntil } from '../../../src/internal.js';
import { freePort } from '../../host/sockets.js';
import { DOCKER_26, loadImages, otherEnginesObstacle, startEngine } from './other-engines.js';

export interface VirtualMachine extends AsyncDisposable {
  /** The variables that select its engine as a remote host, with an ordinary user's login. */
  readonly overSsh: Readonly<Record<string, string>>;
  /** The variables that select its engine through a socket on this machine, as with Docker Desktop. */
  readonly overSocket: Readonly<Record<string, string>>;
  /** Runs a shell command as the guest's root, and returns its output. */
  run(command: string): Promise<string>;
}

const QEMU = 'qemu-system-x86_64';
const BOOT_MS = 900_000;
/** The last two only make the emulation faster. */
const KERNEL_OPTIONS = 'root=/dev/vda rw console=ttyS0 quiet net.ifnames=0 mitigations=off tsc=reliable';

/** A one-line reason why the machine cannot run here, or undefined if it can. */
export async function virtualMachineObstacle(): Promise<string | undefined> {
  const { failed } = await execa(QEMU, ['--version'], { reject: false });
  return failed ? 'needs qemu-system-x86' : otherEnginesObstacle();
}

/** Boots the Debian in `root`, with copies of some images of this machine. Its disks go into the new `folder`. */
export async function bootMachine(root: string, folder: string, images: readonly string[]): Promise<VirtualMachine> {
  await mkdir(folder);
  await makeDisks(root, folder, images);
  const port = await freePort();
  const ssh = await writeSshCommand(root, folder, port);
  const socket = join(folder, 'docker.sock');
  const controller = new AbortController();
  const untilStopped = { reject: false, all: true, stdin: 'ignore', cancelSignal: controller.signal } as const;

  const emulator = execa(QEMU, emulatorOptions(root, folder, port), untilStopped);
  const stop = async (): Promise<void> => {
    controller.abort();
    await emulator;
  };
  const run = async (command: string): Promise<string> => (await execa(ssh, ['root@guest', command])).stdout;
  const isReady = (): Promise<boolean> | boolean => {
    if ((emulator.nodeChildProcess.exitCode ?? emulator.nodeChildProcess.signalCode) !== null)
      throw new Error('QEMU has exited');
    return run('docker version').then(Boolean, () => false);
  };
  const wait = { clock: realClock(), timeoutMs: BOOT_MS, intervalMs: 2000 };
  try {
    await waitUntil("the guest's engine", isReady, wait);
    void execa(ssh, ['-N', '-L', `${socket}:/run/docker.sock`, 'root@guest'], untilStopped);
    await waitUntil('the forwarded socket', () => existsSync(socket), wait);
  } catch (cause) {
    await stop();
    throw new Error(`${messageOf(cause)}\n${(await emulator).all}`, { cause });
  }
  return {
    overSsh: { DOCKER_HOST: 'ssh://dev@guest', PATH: `${join(folder, 'bin')}${delimiter}${process.env['PATH']}` },
    overSocket: { DOCKER_HOST: `unix://${socket}` },
    run,
    [Symbol.asyncDispose]: stop,
  };
}

/** The guest's engine unpacks the images outside the emulator, where that takes seconds. */
async function makeDisks(root: string, folder: string, images: readonly string[]): Promise<void> {
  await using engine = await startEngine(root, DOCKER_26);
  await loadImages(engine, images);
  await engine.stop();
  await execa`mkfs.ext4 -q -d ${root} ${join(folder, 'system')} 4G`;
  await execa`mkfs.ext4 -q -d ${engine.data} ${join(folder, 'images')} 8G`;
}

/** Writes a command `ssh` that knows the host `guest`, and returns its path. */
async function writeSshCommand(root: string, folder: string, port: number): Promise<string> {
  const knownHosts = join(folder, 'known_hosts');
  const settings = join(folder, 'ssh_config');
  const command = join(folder, 'bin/ssh');
  const hostKey = await readFile(join(root, 'etc/ssh/ssh_host_ed25519_key.pub'), 'utf8');
  await writeFile(knownHosts, `guest ${hostKey}`);
  const lines = [
    'Host guest',
    'HostName 127.0.0.1',
    `Port ${port}`,
    'HostKeyAlias guest',
    `UserKnownHostsFile "${knownHosts}"`,
    `IdentityFile "${join(root, 'etc/ssh/login')}"`,
    'IdentitiesOnly yes',
    'BatchMode yes',
    'ConnectTimeout 60',
    // The default takes seconds under emulation.
    'KexAlgorithms curve25519-sha256',
  ];
  await writeFile(settings, lines.join('\n'));
  await mkdir(join(folder, 'bin'));
  await writeFile(command, `#!/bin/sh\nexec /usr/bin/ssh -F ${shellWord(settings)} "$@"\n`, { mode: 0o755 });
  return command;
}

function emulatorOptions(root: string, folder: string, port: number): string[] {
  const disk = (name: string): string[] => ['-drive', `file=${join(folder, name)},format=raw,if=virtio,cache=unsafe`];
  return [
    ['-accel', 'tcg,thread=multi,tb-size=1024'],
    ['-cpu', 'Nehalem', '-smp', '2', '-m', '4G'],
    ['-nodefaults', '-display', 'none', '-serial', 'stdio'],
    ['-kernel', join(root, 'vmlinuz'), '-initrd', join(root, 'initrd.img'), '-append', KERNEL_OPTIONS],
    disk('system'),
    disk('images'),
    ['-device', 'virtio-rng-pci'],
    // With `restrict`, the only connections are those that this machine opens to the guest's SSH port.
    ['-nic', `user,model=virtio-net-pci,restrict=on,hostfwd=tcp:127.0.0.1:${port}-:22`],
  ].flat();
}
