import { accessSync, constants } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import {
  FaultlineError,
  spawn,
  spawnSync,
  stretched,
  type ClusterContext,
  type ProvisionRequest,
  type Support,
  type WriteCache,
} from '../../../src/internal.js';
import { endsWithin } from '../../shared/async.js';
import { toolEnvironment } from '../../shared/helpers/run-tool.js';
import { NO_PERL } from '../../shared/power/boot-id.js';
import { connectLayer, LAYER_PROGRAM } from '../../shared/power/layer.js';
import { cachedCommand } from '../../shared/programs/bundle-files.js';
import { namespaces } from './enclosure.js';

const DEVICE = '/dev/fuse';
const TRIAL_MS = 30_000;
const UNMOUNT_MS = 10_000;

export const POWER_LAYER: Support = { ok: true, by: 'a FUSE file system over the data folder' };

let support: Support | undefined;

/** Whether nodes with their own namespaces can lose power. With `isQuick`, it only looks at the device. */
export function powerSupport(isQuick = false): Support {
  return deviceRefusal() ?? (isQuick ? POWER_LAYER : (support ??= tryLayer()));
}

function deviceRefusal(): { readonly ok: false; readonly why: string; readonly remedy: string } | undefined {
  try {
    accessSync(DEVICE, constants.R_OK | constants.W_OK);
    return undefined;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EACCES')
      return { ok: false, why: `${DEVICE} is for root only`, remedy: `Allow it with "sudo chmod 666 ${DEVICE}".` };
    const remedy = `Run sudo modprobe fuse, or start this container with --device ${DEVICE}.`;
    return { ok: false, why: `there is no ${DEVICE}`, remedy };
  }
}

function tryLayer(): Support {
  const { argv, env } = namespaces.enclose([...cachedCommand(LAYER_PROGRAM), '--try']);
  const { status, stdout, stderr, error } = spawnSync(argv[0], argv.slice(1), {
    env: { ...toolEnvironment(), ...env },
    encoding: 'utf8',
    timeout: stretched(TRIAL_MS),
    killSignal: 'SIGKILL',
  });
  if (status === 0) return POWER_LAYER;
  const [line = ''] = (error?.message ?? (stdout || stderr)).trim().split('\n');
  if (line.endsWith(NO_PERL))
    return { ok: false, why: 'without Perl, a cut would ignore sync and keep the boot ID', remedy: 'Install Perl.' };
  return { ok: false, why: `the file layer does not work: ${line}`, remedy: 'Run with sudo, or use --cluster docker.' };
}

/**
 * Mounts the layer over a node's data folder. It must precede the node's namespaces, which inherit the mount. The
 * kernel removes the mount with the controller's namespaces, however the run ends.
 */
export async function mountLayer(
  name: string,
  { runDir, clock }: Pick<ProvisionRequest, 'runDir' | 'clock'>,
  { defer, onLost }: Pick<ClusterContext, 'defer' | 'onLost'>,
): Promise<WriteCache> {
  // A replay may have been planned on another machine.
  const refusal = deviceRefusal();
  if (refusal !== undefined)
    throw new FaultlineError('power-layer', `cannot cut the power: ${refusal.why}`, {
      kind: 'usage',
      hint: refusal.remedy,
    });
  const folder = join(runDir, 'nodes', name, 'data');
  await mkdir(folder, { recursive: true });
  const [node, ...program] = cachedCommand(LAYER_PROGRAM);
  // Its own process group keeps the terminal's signals from it, since the nodes need it until they have stopped.
  const child = spawn(node, [...program, folder], {
    env: toolEnvironment(),
    stdio: ['pipe', 'pipe', 'ignore'],
    detached: true,
  });
  const ended = new Promise((done) => child.once('exit', done).once('error', done));
  const lose = (error: Error): void => {
    onLost(error);
    // A program that waits for a hung layer cannot be killed.
    child.kill('SIGKILL');
  };
  const connecting = connectLayer({ name, input: child.stdin, output: child.stdout, onLost: lose });
  defer('collect', async () => {
    await connecting.then((layer) => layer[Symbol.asyncDispose]()).catch(() => undefined);
    if (!(await endsWithin(ended, UNMOUNT_MS, clock))) child.kill('SIGKILL');
  });
  return connecting;
}
