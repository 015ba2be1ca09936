import { randomBytes } from 'node:crypto';
import type Docker from 'dockerode';
import { FaultlineError, reportsTimeout, timeoutHint, type Support } from '../../../src/internal.js';
import { GATE_AT, throughGate } from '../../shared/power/boot-gate.js';
import { sweepRun } from '../clean.js';
import { reasonOf } from '../deadline.js';
import type { Engine, EngineFacts } from '../engine/connect.js';
import { helperIdentity } from '../labels.js';
import { EXEC_TIMEOUT_MS, runOnce } from '../program/exec.js';
import { inMemory, makeVolume, mountLayer, type LayerSite } from './mount.js';

export const POWER_LAYER: Support = { ok: true, by: 'a FUSE layer under the data volumes' };

const WRITER = `echo unsynced > /data/file
[ "$(cat /proc/sys/kernel/random/boot_id)" = "$(cat /proc/sys/kernel/domainname)" ] && echo renewed`;
const KEEPS_BOOT_ID = 'a container would keep its boot ID through a power failure';

/** For each engine and image where the layer works, so that a suite tries it only once. */
const working = new Set<string>();

/** Tries a power failure the way that a run does: one container mounts the layer, and another one writes to it. */
export async function probePower({ docker, facts, describe }: Engine, image: string): Promise<Support> {
  const key = `${describe} ${image}`;
  if (working.has(key)) return POWER_LAYER;
  const runId = `probe-${process.pid}-${randomBytes(2).toString('hex')}`;
  const ignore = (): void => undefined;
  let loss: Error | undefined;
  try {
    await tryCut({ docker, runId, name: 'trial', image, log: ignore, onLost: (error) => (loss = error) });
    working.add(key);
    return POWER_LAYER;
  } catch (error) {
    const cause = error instanceof FaultlineError ? (error.cause ?? error) : error;
    return powerObstacle(reasonOf(loss ?? cause), facts);
  } finally {
    // `faultline clean` removes what cannot be removed now.
    await sweepRun(docker, runId).catch(ignore);
  }
}

async function tryCut(site: LayerSite): Promise<void> {
  const carrier = await makeVolume(site, '', inMemory(2 ** 20));
  await using layer = await mountLayer(site, { carrier, store: carrier });
  const Source = await makeVolume(site, '-data', layer.volumeOptions());
  const gate = await makeVolume(site, '-boot', layer.gateOptions);
  const Mounts = [
    { Type: 'volume', Source, Target: '/data' },
    { Type: 'volume', Source: gate, Target: GATE_AT.alone, ReadOnly: true, VolumeOptions: { NoCopy: true } },
  ] as Docker.MountSettings[];
  const { stdout, stderr } = await runOnce(
    site.docker,
    {
      Image: site.image,
      ...helperIdentity(site.runId, 'writer'),
      WorkingDir: throughGate(GATE_AT.alone, '/data'),
      HostConfig: { NetworkMode: 'none', Mounts },
    },
    { argv: ['sh', '-c', WRITER], timeoutMs: EXEC_TIMEOUT_MS },
  );
  const { hasData } = await layer.cache.cut({});
  if (!hasData) throw new Error(stderr.trim() || 'its mount is not shared with other containers');
  if (!stdout.includes('renewed')) throw new Error(KEEPS_BOOT_ID);
}

/** Explains why the layer cannot be mounted, from what the engine or the layer said. */
export function powerObstacle(said: string, { security }: Pick<EngineFacts, 'security'>): Support {
  const no = (why: string, remedy: string): Support => ({ ok: false, why, remedy });
  const first =
    said
      .trim()
      .split('\n')[0]
      ?.replace(/^trial: (.* has failed: )?/, '') ?? '';
  if (security.includes('rootless') || security.includes('userns'))
    return no(
      'the containers of a rootless or user-remapped engine cannot share a FUSE mount',
      'Use an engine that runs as root, without userns-remap.',
    );
  if (first.includes('boot ID')) return no(first, 'Use an engine on x86-64 or arm64 whose runtime is runc.');
  if (reportsTimeout(first)) return no(`the trial of the power layer took too long: ${first}`, timeoutHint());
  if (/\/dev\/fuse.*no such (file|device)|(ENOENT|ENODEV).*\/dev\/fuse/is.test(said))
    return no("the engine's host has no /dev/fuse", 'Run sudo modprobe fuse on that host.');
  if (/not (a )?shared/.test(said))
    return no(
      "the engine's data folder is not on a shared mount",
      'Run sudo mount --make-rshared / on its host, and restart the engine. ' +
        'If that is Docker Desktop, use an engine on a Linux host instead.',
    );
  return no(
    `the engine cannot mount a FUSE file system: ${first}`,
    'It must allow a container with /dev/fuse, SYS_ADMIN, SYS_PTRACE, --pid host and no AppArmor profile.',
  );
}
