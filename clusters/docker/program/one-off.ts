import type Docker from 'dockerode';
import type { CommandChanges } from '../../../src/internal.js';
import { withDeadline } from '../deadline.js';

/** Creates a container with the image, user, volumes and network of another, and a changed command. */
export function createOneOff(
  docker: Docker,
  { Id, Image, Path, Args, Config, HostConfig }: Docker.ContainerInspectInfo,
  { args, env }: CommandChanges,
  identity: Pick<Docker.ContainerCreateOptions, 'name' | 'Labels'>,
): Promise<Docker.Container> {
  const kept = Config.Env.filter((entry) => !Object.keys(env).some((name) => entry.startsWith(`${name}=`)));
  const { NetworkMode, GroupAdd, Tmpfs, LogConfig } = HostConfig;
  const creating = docker.createContainer({
    ...identity,
    Image,
    Entrypoint: [Path],
    Cmd: [...Args, ...args],
    Env: [...kept, ...Object.entries(env).map(([name, value]) => `${name}=${value}`)],
    User: Config.User,
    WorkingDir: Config.WorkingDir,
    HostConfig: { VolumesFrom: [Id], NetworkMode, GroupAdd, Tmpfs, LogConfig },
  });
  return withDeadline('creating a one-off container', creating);
}
