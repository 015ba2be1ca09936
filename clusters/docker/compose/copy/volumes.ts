import type Docker from 'dockerode';
import { FaultlineError } from '../../../../src/internal.js';
import { helperIdentity } from '../../labels.js';
import { runOnce } from '../../program/exec.js';
import { readText } from '../../program/files.js';
import { projectName } from './draft.js';
import type { Service } from '../read/project.js';

/** A project's folder may have hundreds of thousands of files. */
const COPY_MS = 10 * 60_000;

export interface Helper {
  readonly runId: string;
  readonly image: string;
}

/** Copies host folders into the volumes that replace them, with their owners and modes. */
export async function seedVolumes(
  docker: Docker,
  seeds: ReadonlyMap<string, string>,
  { runId, image }: Helper,
): Promise<void> {
  if (seeds.size === 0) return;
  const mounts = [...seeds].flatMap(([volume, folder]): Docker.MountSettings[] => [
    { Type: 'bind', Source: folder, Target: `/from/${volume}`, ReadOnly: true },
    { Type: 'volume', Source: `${projectName(runId)}_${volume}`, Target: `/to/${volume}` },
  ]);
  const { exitCode, stderr } = await runOnce(
    docker,
    { Image: image, ...helperIdentity(runId, 'seed'), HostConfig: { NetworkMode: 'none', Mounts: mounts } },
    { argv: ['cp', '-a', '/from/.', '/to'], timeoutMs: COPY_MS },
  );
  if (exitCode !== 0)
    throw new FaultlineError('copy-start', `cannot copy a mounted folder: ${stderr.trim()}`, {
      hint: 'Mount the folder with :ro, so that it needs no copy.',
    });
}

/**
 * Gives a container's user the volumes that replace folders of the host, and the one that the copy has added for its
 * data. The user could write to those folders, but a new volume belongs to root or to the image's default user.
 */
export async function handOverVolumes(
  docker: Docker,
  { Id, Config, Mounts }: Docker.ContainerInspectInfo,
  { volumes = [] }: Service,
  addedVolume: string | undefined,
  { runId, image }: Helper,
): Promise<void> {
  const [user = ''] = Config.User.split(':');
  const binds = volumes.filter(({ type }) => type === 'bind').map(({ target }) => target.replace(/\/$/, ''));
  const mounts = Mounts.filter(
    ({ Name, RW, Destination }) =>
      Name?.startsWith('faultline-') === true && RW && [...binds, addedVolume].includes(Destination),
  ).map(({ Name = '' }, i) => ({ Type: 'volume', Source: Name, Target: `/volumes/${i}` }) as const);
  if (mounts.length === 0 || ['', '0', 'root'].includes(user)) return;
  const accounts = await readText(docker.getContainer(Id), '/etc/passwd').catch(() => '');
  const uid =
    accounts
      .split('\n')
      .find((line) => line.startsWith(`${user}:`))
      ?.split(':')[2] ?? user;
  const { exitCode, stderr } = await runOnce(
    docker,
    { Image: image, ...helperIdentity(runId, 'chown'), HostConfig: { NetworkMode: 'none', Mounts: mounts } },
    // An overlay stores each file that is touched, even if its owner stays the same.
    { argv: ['find', '/volumes', '!', '-user', uid, '-exec', 'chown', '-h', '--', uid, '{}', '+'], timeoutMs: COPY_MS },
  );
  if (exitCode !== 0)
    throw new FaultlineError('copy-start', `cannot give the user ${user} its volumes: ${stderr.trim()}`, {
      hint: `Check that the image ${Config.Image} has this user.`,
    });
}
