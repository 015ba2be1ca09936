/** Runs the Docker and Podman of Debian 13 beside this machine's own engine. They have no route to any network. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type Docker from 'dockerode';
import { execa } from 'execa';
import { messageOf, realClock, waitUntil } from '../../../src/internal.js';
import { connectEngine } from '../engine/connect.js';
import { followTransfer } from '../image/build.js';
import { tagsOf } from '../image/request.js';
import { debian13Obstacle } from './debian-13.js';
import { findBase, SERVERS } from './stand-in.js';

export interface EngineKind {
  readonly name: string;
  readonly command: readonly string[];
  /** The cgroup in which it puts its containers. */
  readonly cgroup: string;
  /** The content of the file /engine/settings.json. */
  readonly settings?: object;
}

export interface OtherEngine extends AsyncDisposable {
  /** For DOCKER_HOST. */
  readonly address: string;
  readonly docker: Docker;
  /** The folder with its images and containers. */
  readonly data: string;
  /** Ends the engine, but keeps its data until it is disposed of. */
  stop(): Promise<void>;
}

const SCRIPT = fileURLToPath(new URL('other-engine.sh', import.meta.url));
const NAMESPACES = ['--mount', '--net', '--pid', '--uts', '--ipc', '--fork', '--kill-child'];
const START_MS = 120_000;

export const DOCKER_26: EngineKind = {
  name: 'Docker 26',
  command: ['dockerd', '--host=unix:///engine/socket', '--data-root=/engine/data', '--cgroup-parent=/other-engine'],
  cgroup: 'other-engine',
};

/** Debian has no Docker 29. What changed for clients there is the image store and the oldest version of the API. */
export const DOCKER_29_DEFAULTS: EngineKind = {
  name: "Docker 26 with Docker 29's defaults",
  command: ['env', 'DOCKER_MIN_API_VERSION=1.44', ...DOCKER_26.command, '--config-file=/engine/settings.json'],
  cgroup: DOCKER_26.cgroup,
  settings: { features: { 'containerd-snapshotter': true } },
};

export const PODMAN: EngineKind = {
  name: 'Podman',
  command: ['podman', '--root=/engine/data', 'system', 'service', '--time=0', 'unix:///engine/socket'],
  cgroup: 'libpod_parent',
};

/** A one-line reason why these engines cannot run here, or undefined if they can. */
export async function otherEnginesObstacle(): Promise<string | undefined> {
  const obstacle = await debian13Obstacle();
  if (obstacle !== undefined) return obstacle;
  const { failed } = await execa('unshare', [...NAMESPACES, 'true'], { reject: false });
  return failed ? 'needs to create namespaces' : undefined;
}

/** Starts an engine without images. Disposing of it ends its namespaces, and with them all its processes and mounts. */
export async function startEngine(root: string, kind: EngineKind): Promise<OtherEngine> {
  const { name, command, cgroup, settings = {} } = kind;
  const folder = await mkdtemp(join(tmpdir(), 'fl-engine-'));
  await writeFile(join(folder, 'settings.json'), JSON.stringify(settings));
  const address = `unix://${folder}/socket`;
  const child = execa('unshare', [...NAMESPACES, 'sh', SCRIPT, root, folder, ...command], { reject: false, all: true });
  const stop = async (): Promise<void> => {
    child.stdin.end();
    await child;
    await removeCgroups(cgroup);
  };
  const dispose = async (): Promise<void> => {
    await stop();
    await rm(folder, { recursive: true, force: true });
  };
  const connect = () => connectEngine({ DOCKER_HOST: address });
  try {
    await waitUntil(name, () => connect().then(Boolean, () => false), { clock: realClock(), timeoutMs: START_MS });
    const { docker } = await connect();
    return { address, docker, data: join(folder, 'data'), stop, [Symbol.asyncDispose]: dispose };
  } catch (cause) {
    await dispose();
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

/** Returns the names of the base image with Debian's servers. `image build` finds it by these. */
export async function baseImageTags(): Promise<readonly string[]> {
  const { docker } = await connectEngine();
  return tagsOf(await docker.getImage(await findBase(SERVERS)).inspect());
}
