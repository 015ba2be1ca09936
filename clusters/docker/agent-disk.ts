import type Docker from 'dockerode';
import { FaultlineError, messageOf, waitUntil, type Clock, type Disk, type DiskFault } from '../../src/internal.js';
import { remoteFiles } from '../shared/disks/remote-files.js';
import { delaying, effectIn, FAILING, straceArguments, type Tampering } from '../shared/disks/sync-trace.js';
import { fullDiskEffect } from '../shared/disks/volume.js';
import type { AgentClient } from '../shared/helpers/agent-requests.js';
import { reasonOf, removeContainer, withDeadline } from './deadline.js';
import { helperIdentity } from './labels.js';
import { demultiplexed } from './program/log.js';
import { tracingSettings } from './program/tracing.js';

const ATTACH_MS = 5000;
/**
 * Prints the IDs of all other processes, then replaces the shell with an strace attached to them. It avoids subshells,
 * which would be listed too.
 */
const TRACE_ALL =
  'for p in /proc/[0-9]*; do p=${p#/proc/}; [ "$p" = $$ ] || { pids="$pids $p"; set -- "$@" -p "$p"; }; done; ' +
  'echo "tracing$pids" >&2; exec strace "$@"';

export interface AgentDiskSpec {
  readonly docker: Docker;
  readonly runId: string;
  readonly node: string;
  /** An image that contains strace. */
  readonly image: string;
  /** Without it, only the faults of fsync are possible. */
  readonly agent?: AgentClient;
  /** The paths of the program's volumes, if someone else has defined them. */
  readonly volumePaths?: readonly string[];
  readonly clock: Clock;
  /** The container of the node's program, if it has one. */
  readonly program: () => string | undefined;
}

/**
 * A node's data volume, accessed through the agent in its holder. To delay or fail fsync, strace runs in a container
 * that joins the program's process namespace.
 */
export function agentDisk(spec: AgentDiskSpec): Disk {
  const refuse = async (): Promise<never> => noFiles(spec.node);
  return {
    ...(spec.agent === undefined
      ? { list: refuse, read: refuse, patch: refuse, truncate: refuse, rename: refuse, replace: refuse }
      : remoteFiles(spec.agent)),
    fill: async () => fill(spec.agent ?? noFiles(spec.node), spec.volumePaths),
    slow: (delayMs) => trace(spec, delaying(delayMs)),
    failSync: () => trace(spec, FAILING),
  };
}

/** Throws FaultlineError `unsupported` for a node whose data does not belong to faultline. */
export function noFiles(node: string): never {
  throw new FaultlineError('unsupported', `${node}: faultline does not touch the files of an attached container`, {
    hint: 'Test a private copy with --compose.',
  });
}

async function fill(agent: AgentClient, paths?: readonly string[]): Promise<DiskFault> {
  let filled: string;
  try {
    filled = `${(await agent.fill()).ballastBytes} of ballast`;
  } catch (error) {
    // The disk may be full even if the response was lost.
    if (
      await agent.free().then(
        () => true,
        () => false,
      )
    )
      throw error;
    filled = `ballast (size unknown: ${messageOf(error)})`;
  }
  let end: ReturnType<typeof fullDiskEffect> | undefined;
  return {
    by: 'ballast file',
    end: async () => (end ??= fullDiskEffect(await agent.free(), `the disk was full with ${filled}`, paths)),
  };
}

async function trace(spec: AgentDiskSpec, tampering: Tampering): Promise<DiskFault> {
  const { docker, runId, node, image, clock } = spec;
  const program = spec.program();
  if (program === undefined) throw new FaultlineError('not-running', `${node}: its program is not running`);
  const container = await withDeadline(
    `${node}: creating the tracer`,
    docker.createContainer({
      Image: image,
      Entrypoint: [],
      Cmd: ['sh', '-c', TRACE_ALL, 'sh', ...straceArguments(tampering)],
      ...helperIdentity(runId, 'disk', node),
      HostConfig: {
        ...(await tracingSettings(docker, program)),
        NetworkMode: 'none',
        CapDrop: ['ALL'],
        // Without the second, strace cannot name the open files of a program that does not run as root.
        CapAdd: ['SYS_PTRACE', 'DAC_OVERRIDE'],
        RestartPolicy: { Name: 'no' },
      },
    }),
  );
  const remove = async (): Promise<void> => removeContainer(container, `the tracer of ${node}`);
  const logs = async (): Promise<string> =>
    demultiplexed(await withDeadline('reading the tracer', container.logs({ stdout: true, stderr: true }))).toString(
      'utf8',
    );
  try {
    await withDeadline(`${node}: starting the tracer`, container.start());
    await waitUntil(`${node}: the tracer`, async () => hasAttached(await logs()), {
      clock,
      timeoutMs: ATTACH_MS,
      intervalMs: 30,
    });
  } catch (cause) {
    const said = await logs().catch(() => '');
    // The first failed call may have crashed the program before we checked. And a tracer that cannot be removed stays
    // active.
    const gone =
      !effectIn(said, tampering).observed &&
      (await remove().then(
        () => true,
        () => false,
      ));
    if (gone)
      throw new FaultlineError('tracer', `${node}: strace cannot attach: ${said.trim() || reasonOf(cause)}`, {
        cause,
      });
  }
  let end: { readonly observed: boolean; readonly evidence: string } | undefined;
  return {
    by: 'strace',
    end: async () => {
      if (end !== undefined) return end;
      // SIGINT detaches strace. If the program has exited, so has the tracer.
      await withDeadline(`${node}: stopping the tracer`, container.kill({ signal: 'SIGINT' }), ATTACH_MS).catch(
        () => undefined,
      );
      await withDeadline(`${node}: stopping the tracer`, container.wait() as Promise<unknown>, ATTACH_MS).catch(
        () => undefined,
      );
      const said = await logs();
      await remove();
      end = effectIn(said, tampering);
      return end;
    },
  };
}

/** Whether strace has attached to every target process that still exists. */
function hasAttached(said: string): boolean {
  const processes = /^tracing (.*)$/m.exec(said)?.[1]?.split(' ');
  return processes?.every((pid) => said.includes(`Process ${pid} attached`) || said.includes(`, ${pid}): `)) === true;
}
