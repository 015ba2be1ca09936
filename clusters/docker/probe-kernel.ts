import { readFileSync } from 'node:fs';
import type Docker from 'dockerode';
import { FaultlineError, stretched, TIMEOUT_FACTOR_VARIABLE, timeoutFactor, type Support } from '../../src/internal.js';
import { helperIdentity } from './labels.js';
import { packetSupport, remedyOf, type LinkMeans } from '../shared/links/means.js';
import { runOnce } from './program/exec.js';

const SCRIPT = new URL('./probe-kernel.sh', import.meta.url);
const PROBE_MS = 90_000;

/** The features of the engine's kernel and of the tools in the node image. */
export interface KernelProbe extends LinkMeans {
  readonly faketime: Support;
  readonly strace: Support;
}

/**
 * Runs all probes in a temporary container, which takes half a second. Throws FaultlineError `image-start` if the
 * container does not start, or the error of a timeout.
 */
export async function probeKernel(docker: Docker, image: string, signal: AbortSignal): Promise<KernelProbe> {
  signal.throwIfAborted();
  const options = {
    Image: image,
    ...helperIdentity(`probe-${process.pid}`, 'kernel'),
    Env: [`${TIMEOUT_FACTOR_VARIABLE}=${timeoutFactor()}`],
    HostConfig: {
      NetworkMode: 'none',
      CapDrop: ['ALL'],
      CapAdd: ['NET_ADMIN', 'NET_RAW', 'SYS_PTRACE'],
      RestartPolicy: { Name: 'no' },
    },
  };
  const { exitCode, stdout, stderr } = await runOnce(docker, options, {
    argv: ['sh', '-c', readFileSync(SCRIPT, 'utf8')],
    timeoutMs: PROBE_MS,
  }).catch((cause: unknown) => {
    if (cause instanceof FaultlineError && cause.code === 'engine-timeout') throw cause;
    if (cause instanceof FaultlineError && cause.code === 'exec-timeout') throw lateProbe(cause);
    throw new FaultlineError(
      'image-start',
      `cannot start a container from the node image ${image}: ${(cause as Error).message}`,
      { cause, hint: 'To rebuild it, run faultline image remove, then faultline image build.' },
    );
  });
  const answers = new Map(
    stdout.split('\n').map((line) => [line.split(' ')[0] ?? '', line.split(' ').slice(1).join(' ')]),
  );
  if (!answers.has('faketime'))
    throw new FaultlineError(
      'image-start',
      `the node image ${image} does not work (exit code ${exitCode}): ${stderr.trim() || stdout.trim()}`,
      { hint: 'To rebuild it, run faultline image remove, then faultline image build.' },
    );
  return probeOf((name) => {
    const [code = '', ...words] = (answers.get(name) ?? '').split(' ');
    return { ok: code === '0', said: words.join(' ') || 'failed without output' };
  });
}

/** The message of the cause would quote the whole script. */
function lateProbe(cause: FaultlineError): FaultlineError {
  const message = `the trial of the engine's kernel did not finish within ${stretched(PROBE_MS) / 1000} s`;
  return new FaultlineError(cause.code, message, { cause, hint: cause.hint });
}

/** `answer` returns the result and output of the named probe. */
export function probeOf(answer: (name: string) => { readonly ok: boolean; readonly said: string }): KernelProbe {
  const support = (by: string, name: string, remedy: string, right?: string): Support => {
    const { ok, said } = answer(name);
    return ok ? { ok, by } : { ok, why: `${name}: ${said}`, remedy: remedyOf(said, remedy, right) };
  };
  const packets = answer('packets');
  return {
    nft: support('nftables', 'nft', "The engine's kernel needs nf_tables."),
    packets: packetSupport(
      !packets.ok ? { why: packets.said } : { by: packets.said === 'netem' ? 'netem' : 'nfqueue' },
    ),
    duplicate: support('nftables dup', 'duplicate', "The engine's kernel needs nft_dup_ipv4."),
    rawSockets: support('raw sockets', 'sockets', 'The engine must permit raw sockets within containers.', 'NET_RAW'),
    faketime: support('libfaketime', 'faketime', 'Rebuild the image with faultline image build --force.'),
    strace: support('strace', 'strace', "The engine's kernel must permit ptrace within containers.", 'SYS_PTRACE'),
  };
}
