import type { Deployment, Instance } from '../../../../src/internal.js';
import type { NodeService } from '../../../shared/choose/nodes.js';
import { addSetting, settingsFile, type Audience } from '../../../shared/choose/refusal.js';
import { lastCheckOf, type Inspected } from '../../inspect.js';

export const NO_MEMORY = 'ran out of memory, and the kernel killed it';
const ERLANG_PORTS = [4369, 25_672];
const READ_ONLY = /read-only file system|EROFS/i;
const OFFLINE =
  /unreachable|resol(ve|ution)|no such host|EAI_AGAIN|ENOTFOUND|ENETUNREACH|UnknownHost|bad address|download/i;

/** Why a container is not ready, if it is not. The text completes "it". */
export function problemOf(info: Inspected): string | undefined {
  const { State } = info;
  if (State.Error !== '') return `cannot be run (${State.Error})`;
  if (!State.Running || State.Restarting) return State.OOMKilled ? NO_MEMORY : `exited with code ${State.ExitCode}`;
  if (State.Health === undefined || State.Health.Status === 'healthy') return undefined;
  const said = lastCheckOf(info)?.Output.trim().split('\n').at(-1) ?? '';
  return `fails its health check${said && ` (${said})`}`;
}

/** What may help a service that said this and did not start. */
export function remediesFor(output: string, isOffline: boolean, audience: Audience = {}): string[] {
  if (READ_ONLY.test(output))
    return [
      'It writes to a read-only mount, such as a folder that is too large to copy. Mount a volume where it writes.',
      'A second file can add that volume: --compose FILE,OVERRIDE.',
    ];
  const empty = 'Check that it can start with empty volumes.';
  const internet = allowInternet(audience);
  if (!isOffline) return [empty];
  return OFFLINE.test(output) ? [internet] : [empty, internet];
}

/** The remedy for a program whose output suggests that it misses the internet. */
export function remedyIfOffline(output: string, deployment: Deployment): string | undefined {
  return deployment.internet !== true && OFFLINE.test(output) ? allowInternet(deployment) : undefined;
}

const allowInternet = (audience: Audience): string =>
  `If it needs the internet, ${addSetting('internet = true', audience)}`;

/** Describes a node that listens only on the ports in `open`, and not on its own. The text completes "it". */
export function closedPortProblem(
  node: Instance & NodeService,
  open: readonly number[],
  deployment: Deployment,
): string {
  const problem = `accepts no connections from outside on port ${node.port}`;
  if (open.length === 0 || node.isPortCertain) return problem;
  const early = earlyPorts(deployment);
  const advice = open.some((port) => early.includes(port)) ? '' : ` (${portRemedy(node, deployment)})`;
  return `${problem}, only on ${[...new Set(open)].join(', ')}${advice}`;
}

/** Patroni, RabbitMQ and a Kafka broker that is also a controller open these long before the port for clients. */
function earlyPorts({ databases = [] }: Deployment): number[] {
  const backEnds = databases.flatMap(({ tiers = [] }) => tiers).filter(({ hasClients }) => !hasClients);
  const others = databases.flatMap(({ otherPorts = [] }) => otherPorts);
  const ofBackEnds = backEnds.map(({ port }) => port).filter((port) => !databases.some((usual) => usual.port === port));
  return [...ERLANG_PORTS, ...others, ...ofBackEnds];
}

/** Where to correct the port on which a node was expected to listen. */
function portRemedy({ hasClients, isOutside }: Instance, audience: Audience): string {
  if (hasClients) return `set \`port\` in ${settingsFile(audience)}`;
  return isOutside ? 'correct `outside` in the test file' : 'correct its `ports` or `expose`';
}
