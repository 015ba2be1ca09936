import type Docker from 'dockerode';
import { FaultlineError } from '../../../src/index.js';
import { helperIdentity } from '../labels.js';
import { EXEC_TIMEOUT_MS, runOnce } from '../program/exec.js';
import { readText } from '../program/files.js';
import type { Service } from './project.js';

/**
 * Gives a container's user the volumes that replace folders of the host. The user could write to those folders, but a
 * new volume belongs to root or to the image's default user.
 */
export async function handOverVolumes(
  docker: Docker,
  { Id, Config, Mounts }: Docker.ContainerInspectInfo,
  { volumes = [] }: Service,
  { runId, image }: { readonly runId: string; readonly image: string },
): Promise<void> {
  const [user = ''] = Config.User.split(':');
  const mounts = Mounts.filter(
    ({ Name, RW, Destination }) =>
      Name?.startsWith('faultline-') === true &&
      RW &&
      volumes.some(({ type, target }) => type === 'bind' && target.replace(/\/$/, '') === Destination),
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
    { argv: ['chown', '-R', '--', uid, '/volumes'], timeoutMs: EXEC_TIMEOUT_MS },
  );
  if (exitCode !== 0)
    throw new FaultlineError('copy-start', `cannot give the user ${user} its volumes: ${stderr.trim()}`, {
      hint: `Check that the image ${Config.Image} has this user.`,
    });
}
