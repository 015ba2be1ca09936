import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { OWN_USER, SYSTEM_PATH } from '../../links/testing/obstacle.js';
import { bundleFolder } from '../../programs/bundle-files.js';
import { connectLayer, LAYER_PROGRAM } from '../layer.js';

/** Runs a command in namespaces of its own, where it may mount. Its mounts vanish with it. */
export const ENCLOSED = ['unshare', ...OWN_USER, '--mount'] as const;
export const ENV = { PATH: SYSTEM_PATH };

/** A one-line reason why the layer cannot be mounted here, or undefined if it can. */
export function fuseObstacle(): string | undefined {
  // Not the layer's own trial, or a broken layer would skip its tests.
  const script = 'exec 3<>/dev/fuse && mount -i -n -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 trial /tmp';
  const { status, stderr, error } = spawnSync(ENCLOSED[0], [...ENCLOSED.slice(1), 'sh', '-c', script], { env: ENV });
  return status === 0 ? undefined : `needs FUSE: ${error?.message ?? String(stderr).split('\n')[0]}`;
}

/**
 * Makes a folder for PATH with the tools for mounting, but without Perl. The layer then ignores `sync`, with which any
 * process on this machine could make a test's changes durable.
 */
export function pathWithoutPerl(folder: string): string {
  mkdirSync(folder);
  for (const tool of ['mount', 'umount', 'unshare', 'fallocate']) {
    const paths = SYSTEM_PATH.split(':').map((place) => join(place, tool));
    symlinkSync(paths.find(existsSync) ?? tool, join(folder, tool));
  }
  return folder;
}

/** Starts the layer's program over a folder. Without `enclosure`, this process must be allowed to mount. */
export async function mountLayer(folder: string, enclosure: readonly string[] = [], PATH = SYSTEM_PATH) {
  const [command = '', ...args] = [...enclosure, process.execPath, join(bundleFolder(), LAYER_PROGRAM), folder];
  const child = spawn(command, args, { env: { PATH }, stdio: ['pipe', 'pipe', 'inherit'] });
  const ended = once(child, 'exit');
  const losses: string[] = [];
  const onLost = ({ message }: Error): void => void losses.push(message);
  const cache = await connectLayer({
    name: 'n1',
    input: child.stdin,
    output: child.stdout,
    onLost,
    mayMissSyncs: true,
  });
  const dispose = async (): Promise<void> => {
    await cache[Symbol.asyncDispose]();
    await ended;
  };
  return { cache, child, losses, [Symbol.asyncDispose]: dispose };
}
