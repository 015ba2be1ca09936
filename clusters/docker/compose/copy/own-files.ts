import type Docker from 'dockerode';
import { FaultlineError } from '../../../../src/internal.js';
import { withDeadline } from '../../deadline.js';
import { helperIdentity, labelsOf } from '../../labels.js';
import { EXEC_TIMEOUT_MS, runOnce, type ExecRequest } from '../../program/exec.js';
import { escaped, unescaped, type ComposeFile, type Mount } from '../read/project.js';
import type { Source } from '../choose/source.js';
import type { Helper } from './volumes.js';

/** A path in the helper's container, such as `/from/0`, with the index of the host's file. */
const NUMBERED_MOUNT = /\/from\/(?:\.\/)?(\d+)/g;

/**
 * Copies the marked files into a volume of the run, with their owners and modes, and points their mounts at the copies.
 * Each is still a bind mount of a single file, so it behaves as in the original, and services that shared it still do.
 */
export async function mountOwnFiles(
  { engine: { docker, host }, project }: Source,
  { services }: ComposeFile,
  helper: Helper,
): Promise<void> {
  // The file sharing of macOS and Windows lets every user read and write. A private copy would be root's alone.
  const isShared = host === undefined && process.platform !== 'linux';
  const isPrivate = ({ source = '' }: Mount): boolean => {
    const path = project.paths[source];
    return path?.kind === 'file' && (path.mode & 0o004) === 0;
  };
  const mounts = Object.values(services)
    .flatMap(({ volumes = [] }) => volumes)
    .filter((mount) => mount['x-copy'] !== undefined && !(isShared && isPrivate(mount)));
  const paths = [...new Set(mounts.map(pathOf))];
  if (paths.length === 0) return;
  const Name = `faultline-${helper.runId}-files`;
  await withDeadline('creating a volume', docker.createVolume({ Name, Labels: labelsOf(helper.runId, 'volume') }));
  const { Mountpoint } = await withDeadline('inspecting a volume', docker.getVolume(Name).inspect());
  const run = (request: Omit<ExecRequest, 'timeoutMs'>, from: readonly string[] = []): Promise<void> =>
    runOn(docker, Name, from, request, helper);
  // The helper can read private files that faultline's user cannot.
  await run({ argv: ['cp', '-a', '/from/.', '/to'] }, paths);
  // MySQL ignores a .cnf file that everyone may write.
  const open = paths.flatMap((path, i) => (isShared && !path.endsWith('.cnf') ? `/to/${i}` : []));
  if (open.length > 0) await run({ argv: ['chmod', 'a+w', ...open] });
  for (const mount of mounts) {
    mount.source = escaped(`${Mountpoint}/${paths.indexOf(pathOf(mount))}`);
    mount.read_only = mount['x-copy'] === 'ro';
  }
}

const pathOf = ({ source = '' }: Mount): string => unescaped(source);

/** Runs a command that finds the volume at /to, and the host's files at /from/0, /from/1 and so on. */
async function runOn(
  docker: Docker,
  volume: string,
  from: readonly string[],
  request: Omit<ExecRequest, 'timeoutMs'>,
  { runId, image }: Helper,
): Promise<void> {
  const Mounts: Docker.MountSettings[] = [
    { Type: 'volume', Source: volume, Target: '/to' },
    ...from.map((Source, i) => ({ Type: 'bind', Source, Target: `/from/${i}`, ReadOnly: true }) as const),
  ];
  const { exitCode, stderr } = await runOnce(
    docker,
    { Image: image, ...helperIdentity(runId, 'files'), HostConfig: { NetworkMode: 'none', Mounts } },
    { ...request, timeoutMs: EXEC_TIMEOUT_MS },
  );
  if (exitCode === 0) return;
  const said = stderr.trim().replace(NUMBERED_MOUNT, (path, i: string) => from[Number(i)] ?? path);
  throw new FaultlineError('copy-start', `cannot copy a mounted file: ${said}`, {
    hint: 'Mount the file with :ro, so that it needs no copy.',
  });
}
