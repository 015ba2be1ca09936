/** Runs the Docker and Podman of Debian 13 beside this machine's own engine. They have no route to any network. */
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type Docker from 'dockerode';
import { execa } from 'execa';
import { messageOf, realClock, waitUntil } from '../../../src/index.js';
import { connectEngine } from '../engine/connect.js';
import { followTransfer } from '../image/build.js';
import { debianObstacle } from '../image/debian.js';

export interface EngineKind {
  readonly name: string;
  readonly command: readonly string[];
  /** The cgroup in which it puts its containers. */
  readonly cgroup: string;
}

export interface OtherEngine extends AsyncDisposable {
  /** For DOCKER_HOST. */
  readonly address: string;
  readonly docker: Docker;
}

const SUITE = 'trixie';
const PACKAGES = 'docker.io,podman,runc,netavark,aardvark-dns,catatonit,iptables,nftables,iproute2,mount';
const KEY = `/usr/share/keyrings/debian-archive-${SUITE}-automatic.gpg`;
const SCRIPT = fileURLToPath(new URL('other-engine.sh', import.meta.url));
const NAMESPACES = ['--mount', '--net', '--pid', '--uts', '--ipc', '--fork', '--kill-child'];
const START_MS = 120_000;

const PODMAN_SETTINGS = `[containers]
# A build asks for very high limits by default, which a machine need not allow.
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]

[engine]
# crun refuses a machine that has both versions of cgroups.
runtime = "runc"
# There is no systemd.
cgroup_manager = "cgroupfs"
events_logger = "file"
`;

export const DOCKER_26: EngineKind = {
  name: 'Docker 26',
  command: ['dockerd', '--host=unix:///engine/socket', '--data-root=/engine/data', '--cgroup-parent=/other-engine'],
  cgroup: 'other-engine',
};

export const PODMAN: EngineKind = {
  name: 'Podman',
  command: ['podman', '--root=/engine/data', 'system', 'service', '--time=0', 'unix:///engine/socket'],
  cgroup: 'libpod_parent',
};

/** A one-line reason why these engines cannot run here, or undefined if they can. */
export async function otherEnginesObstacle(): Promise<string | undefined> {
  const obstacle = debianObstacle();
  if (obstacle !== undefined) return obstacle;
  if (!existsSync(KEY)) return 'needs a debian-archive-keyring that knows Debian 13';
  if ((await debianMirror()) === undefined) return 'needs a Debian package source, and `apt-get update`';
  const { failed } = await execa('unshare', [...NAMESPACES, 'true'], { reject: false });
  return failed ? 'needs to create namespaces' : undefined;
}

/** The source from which this machine gets its Debian packages. */
async function debianMirror(): Promise<string | undefined> {
  const args = ['indextargets', '--format', '$(REPO_URI)', 'Label: Debian'];
  const { stdout, failed } = await execa('apt-get', args, { reject: false, lines: true });
  return failed ? undefined : stdout[0];
}

/** Installs Debian 13 with both engines in a folder, unless that already has them. */
export async function installEngines(root: string): Promise<void> {
  const settings = join(root, 'etc/containers/containers.conf');
  if (existsSync(settings)) return;
  const mirror = (await debianMirror()) ?? '';
  const options = ['--variant=apt', '--dpkgopt=force-unsafe-io', `--include=${PACKAGES}`];
  // The mounts of mmdebstrap end with their namespace, even if it is killed.
  await execa('unshare', ['--mount', 'mmdebstrap', ...options, SUITE, root, mirror], { stdin: 'ignore' });
  await writeFile(settings, PODMAN_SETTINGS);
}

/** Starts an engine without images. Disposing of it ends its namespaces, and with them all its processes and mounts. */
export async function startEngine(root: string, { name, command, cgroup }: EngineKind): Promise<OtherEngine> {
  const folder = await mkdtemp(join(tmpdir(), 'fl-engine-'));
  const address = `unix://${folder}/socket`;
  const child = execa('unshare', [...NAMESPACES, 'sh', SCRIPT, root, folder, ...command], { reject: false, all: true });
  const stop = async (): Promise<void> => {
    child.stdin.end();
    await child;
    await removeCgroups(cgroup);
    await rm(folder, { recursive: true, force: true });
  };
  const connect = () => connectEngine({ DOCKER_HOST: address });
  try {
    await waitUntil(name, () => connect().then(Boolean, () => false), { clock: realClock(), timeoutMs: START_MS });
    return { address, docker: (await connect()).docker, [Symbol.asyncDispose]: stop };
  } catch (cause) {
    await stop();
    throw new Error(`${messageOf(cause)}\n${(await child).all}`, { cause });
  }
}

/** Cgroups outlive the namespaces. The kernel refuses to remove one that is still in use. */
async function removeCgroups(name: string): Promise<void> {
  const isBelow = ['-regex', `/sys/fs/cgroup/\\([^/]*/\\)?${name}\\(/.*\\)?`];
  await execa('find', ['/sys/fs/cgroup', '-type', 'd', ...isBelow, '-delete'], { reject: false });
}

/** Copies images from this machine's own engine. */
export async function loadImages({ docker }: OtherEngine, tags: readonly string[]): Promise<void> {
  const local = await connectEngine();
  for (const tag of tags) {
    const archive = await local.docker.getImage(tag).get();
    await followTransfer('load-failed', `cannot load ${tag}`, await docker.loadImage(archive));
  }
}
