/** Looks into the containers that a fault would stop, without changing them. */
import { posix } from 'node:path';
import type Docker from 'dockerode';
import { messageOf } from '../../../../src/internal.js';
import { allOf } from '../../../shared/async.js';
import { ENGINE_MS } from '../../deadline.js';
import { nameOf, plainPath, type Inspected } from '../../inspect.js';
import { helperIdentity } from '../../labels.js';
import { runOnce } from '../../program/exec.js';
import { readText } from '../../program/files.js';
import { argvOf } from '../../secrets.js';
import type { Stopped } from '../project.js';
import type { SeenFiles } from './files.js';
import { whyStopMayLoseData } from './losses.js';

const SETTINGS_OR_SCRIPT = /[\w./-]+\.(conf|sh)\b/g;

export interface LookSite {
  readonly docker: Docker;
  /** faultline's node image, if it has been built. */
  readonly image: string | undefined;
  /** The names of the volumes that are a tmpfs of their own. */
  readonly inMemory: readonly string[];
}

/** Returns undefined only if the data of all these containers is shown to survive a stop. */
export async function whyDataMayBeLost(containers: readonly Stopped[], site: LookSite): Promise<string | undefined> {
  const reasons = await allOf(
    containers.map(async (container) => {
      const why = await lookAt(container, site).catch(
        (error: unknown) => `may lose data, because its files could not be listed: ${messageOf(error)}`,
      );
      return why && `${nameOf(container.info)} ${why}`;
    }),
  );
  return reasons.find(Boolean);
}

async function lookAt({ info, service, mayKeepData }: Stopped, site: LookSite): Promise<string | undefined> {
  const ofHost = info.Mounts.filter(({ Type, Name = '' }) => Type !== 'tmpfs' && !site.inMemory.includes(Name));
  return whyStopMayLoseData({
    ...(await listFiles(info, site)),
    service: { ...service, files: await filesInCommand(info, site) },
    mayKeepData,
    createdMs: Date.parse(info.Created),
    hostMounts: ofHost.map(({ Destination }) => plainPath(Destination)),
  });
}

async function listFiles({ Id, HostConfig }: Inspected, { docker, image }: LookSite): Promise<SeenFiles> {
  if (image === undefined) throw new Error("faultline's node image is not built");
  if (HostConfig.PidMode === 'host') throw new Error("it is in the host's process namespace");
  const isGuest = HostConfig.PidMode?.startsWith('container:') === true;
  const access = { PidMode: `container:${Id}`, CapDrop: ['ALL'], CapAdd: ['SYS_PTRACE', 'DAC_OVERRIDE'] };
  const { exitCode, stdout, stderr } = await runOnce(
    docker,
    {
      Image: image,
      ...helperIdentity(`probe-${process.pid}`, 'files'),
      HostConfig: { ...access, NetworkMode: 'none' },
    },
    { argv: ['node', '/opt/faultline/container-files.js', ...(isGuest ? [Id] : [])], timeoutMs: ENGINE_MS },
  );
  if (exitCode !== 0) throw new Error(stderr.trim() || `exit code ${exitCode}`);
  return JSON.parse(stdout) as SeenFiles;
}

/** The text of the settings and scripts that a container's command names, by their paths. */
async function filesInCommand(info: Inspected, { docker }: LookSite): Promise<Record<string, string>> {
  const files: Record<string, string> = {};
  for (const word of new Set(argvOf(info).join(' ').match(SETTINGS_OR_SCRIPT))) {
    const path = posix.resolve('/', info.Config.WorkingDir, word);
    files[path] = await readText(docker.getContainer(info.Id), path).catch(() => '');
  }
  return files;
}
