import type Docker from 'dockerode';
import type { FaultlineError } from '../../../src/internal.js';
import { AGENT_REQUESTS } from '../../shared/helpers/agent-requests.js';
import { connectHelper } from '../../shared/helpers/helper-client.js';
import type { VisitingAgent } from '../../shared/links/visited-net.js';
import { removeContainer, withDeadline } from '../deadline.js';
import { helperIdentity } from '../labels.js';
import { ATTACHED, startAttached } from '../program/exec.js';

export interface AgentSite {
  readonly docker: Docker;
  readonly runId: string;
  /** faultline's node image. */
  readonly image: string;
  readonly log: (message: string) => void;
  readonly onLost: (error: FaultlineError) => void;
}

/** Starts an agent in the network namespace that a container has until it ends. Its removal leaves its rules. */
export async function startAgent(
  { docker, runId, image, log, onLost }: AgentSite,
  name: string,
  id: string,
): Promise<VisitingAgent> {
  const container = await withDeadline(
    `${name}: creating the agent`,
    docker.createContainer({
      ...ATTACHED,
      ...helperIdentity(runId, 'net', name),
      Image: image,
      Entrypoint: [],
      Cmd: ['node', '/opt/faultline/link-agent.js', JSON.stringify({ runId, self: name, lingerMs: 0 })],
      HostConfig: {
        NetworkMode: `container:${id}`,
        CpuShares: 8192,
        CapDrop: ['ALL'],
        CapAdd: ['NET_ADMIN', 'NET_RAW'],
        LogConfig: { Type: 'none', Config: {} },
      },
    }),
  );
  let isNeeded = true;
  const client = connectHelper(AGENT_REQUESTS, {
    ...(await startAttached(docker, container, `${name}: the agent`, (said) => log(`agent of ${name}: ${said}`))),
    name,
    home: { name: 'network', hint: 'Its container or the engine stopped, so the run is void.' },
    onEvent: (event) => log(`agent of ${name}: ${JSON.stringify(event)}`),
    onGone: (error) => {
      if (isNeeded) onLost(error);
    },
  });
  const remove = async (): Promise<void> => {
    isNeeded = false;
    await removeContainer(container, `the agent of ${name}`).finally(() => client[Symbol.asyncDispose]());
  };
  return { client, remove };
}
