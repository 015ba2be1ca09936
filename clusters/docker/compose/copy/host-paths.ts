import { createReadStream, existsSync, readFileSync, type Stats } from 'node:fs';
import { lstat, readdir, readlink, stat } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type Docker from 'dockerode';
import type { Pack } from 'tar-stream';
import { FaultlineError } from '../../../../src/internal.js';
import { allOf } from '../../../shared/async.js';
import { reasonOf, removeContainer, withDeadline } from '../../deadline.js';
import type { Engine } from '../../engine/connect.js';
import { helperIdentity, labelsOf } from '../../labels.js';
import type { Copy } from './copy.js';
import { OF_THE_MACHINE } from './mounts.js';
import { escaped, unescaped } from '../read/project.js';
import type { Helper } from './volumes.js';

const UPLOAD_MS = 5 * 60_000;

/**
 * The engine looks up mounted paths on its own host, which may lack them or have other files there. This sends those
 * to a volume of the run, and points the copy at them. Returns the copy's seeds, with the engine's paths.
 */
export async function sendHostPaths(engine: Engine, { file, seeds }: Copy, helper: Helper): Promise<Copy['seeds']> {
  if (engine.isHere && !isInContainer()) return seeds;
  const services = Object.values(file.services);
  const binds = services.flatMap(({ volumes = [] }) => volumes).filter(({ type }) => type === 'bind');
  const used = services.flatMap(({ configs = [], secrets = [] }) => [
    ...configs.map(({ source }) => file.configs?.[source]),
    ...secrets.map(({ source }) => file.secrets?.[source]),
  ]);
  const resources = used.filter((resource) => resource !== undefined);
  const sources = [...binds.map(({ source }) => source), ...resources.map((resource) => resource['file'])];
  const named = sources.filter((source) => typeof source === 'string').map(unescaped);
  const missing = await missingOnEngine([...named, ...seeds.values()], engine, helper);
  if (missing.length === 0) return seeds;
  const folder = await upload(engine.docker, missing, helper);
  const moved = (path: string): string => (missing.includes(path) ? `${folder}/${missing.indexOf(path)}` : path);
  for (const mount of binds) mount.source = escaped(moved(unescaped(mount.source ?? '')));
  for (const resource of resources) {
    if (typeof resource['file'] === 'string') resource['file'] = escaped(moved(unescaped(resource['file'])));
  }
  return new Map([...seeds].map(([volume, path]) => [volume, moved(path)]));
}

async function missingOnEngine(named: readonly string[], engine: Engine, helper: Helper): Promise<string[]> {
  const paths = [...new Set(named)].filter((path) => !OF_THE_MACHINE.test(path) && existsSync(path));
  const areShared = await allOf(paths.map((path) => isShared(engine, path, helper)));
  return paths.filter((_, i) => areShared[i] !== true);
}

/** A container in the host's network has the host's name too, but not its files. */
function isInContainer(): boolean {
  return existsSync('/proc/self/mountinfo') && readFileSync('/proc/self/mountinfo', 'utf8').includes(' /etc/hosts ');
}

/** Whether the engine finds the same file or folder at this path, judging by the time of its last change. */
async function isShared({ docker, host }: Engine, path: string, helper: Helper): Promise<boolean> {
  const mount = { Type: 'bind', Source: path, Target: '/there', ReadOnly: true } as const;
  const header = await withMount(docker, mount, helper, async (container) => {
    const answer = (await withDeadline(
      'looking at a mount',
      container.infoArchive({ path: '/there' }),
    )) as IncomingMessage;
    return String(answer.resume().headers['x-docker-container-path-stat']);
  }).catch(() => undefined);
  if (header === undefined) return false;
  // The file sharing of macOS may lag behind.
  if (host === undefined && process.platform !== 'linux') return true;
  const { mtime } = JSON.parse(Buffer.from(header, 'base64').toString()) as { readonly mtime: string };
  return Math.abs(Date.parse(mtime) - (await stat(path)).mtimeMs) < 2;
}

/** Returns the engine's folder in which the paths are called 0, 1 and so on. */
async function upload(docker: Docker, paths: readonly string[], helper: Helper): Promise<string> {
  const Name = `faultline-${helper.runId}-mounts`;
  await withDeadline('creating a volume', docker.createVolume({ Name, Labels: labelsOf(helper.runId, 'volume') }));
  await withMount(docker, { Type: 'volume', Source: Name, Target: '/to' }, helper, async (container) => {
    for (const [i, path] of paths.entries()) {
      const archive = (await import('tar-stream')).pack();
      const failed = new AbortController();
      const packed = stat(path).then((stats) => packExactly(archive, path, String(i), stats));
      const sent = container.putArchive(Readable.from(archive), { path: '/to', abortSignal: failed.signal });
      const both = Promise.all([packed.then(() => archive.finalize()), sent]);
      await withDeadline('copying', both, UPLOAD_MS).catch((cause: unknown) => {
        failed.abort();
        const message = `the engine cannot see ${path}, and sending it there failed: ${reasonOf(cause)}`;
        const hint =
          "Mount only what the service needs, or share that path with the engine's host under the same name.";
        throw new FaultlineError('copy-start', message, { cause, hint });
      });
    }
  });
  return (await withDeadline('inspecting a volume', docker.getVolume(Name).inspect())).Mountpoint;
}

/** Windows reports no execute bits. MySQL ignores settings in a file that others may write. */
function modeOf(path: string, { mode }: Stats): number {
  if (process.platform !== 'win32') return mode & 0o7777;
  return path.endsWith('.cnf') ? 0o644 : 0o777;
}

/** Keeps owners, modes and links, as a mount would. */
async function packExactly(archive: Pack, path: string, name: string, stats: Stats): Promise<void> {
  const header = { name, mode: modeOf(path, stats), uid: stats.uid, gid: stats.gid, mtime: stats.mtime };
  if (stats.isSymbolicLink()) archive.entry({ ...header, type: 'symlink', linkname: await readlink(path) });
  if (stats.isFile()) {
    const entry = archive.entry({ ...header, size: stats.size });
    await pipeline(createReadStream(path), entry as unknown as NodeJS.WritableStream);
  }
  if (!stats.isDirectory()) return;
  archive.entry({ ...header, type: 'directory' });
  for (const child of await readdir(path))
    await packExactly(archive, join(path, child), `${name}/${child}`, await lstat(join(path, child)));
}

/** Calls `use` with a temporary container that has the mount and is never started. */
async function withMount<T>(
  docker: Docker,
  mount: Docker.MountSettings,
  { runId, image }: Helper,
  use: (container: Docker.Container) => Promise<T>,
): Promise<T> {
  const options = { Image: image, ...helperIdentity(runId, 'mount'), HostConfig: { Mounts: [mount] } };
  const container = await withDeadline('creating a container', docker.createContainer(options));
  return use(container).finally(() => removeContainer(container));
}
