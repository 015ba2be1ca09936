/**
 * The bridges of a copy have no address, so its services reach nothing on the host, where the user's own servers are.
 * Drivers on this machine must still reach the addresses that those services announce. So each bridge gets an address
 * that is not the gateway, and that no setting can know. It disappears with the bridge.
 */
import { existsSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import type Docker from 'dockerode';
import type { ProvisionRequest } from '../../../../src/internal.js';
import { withDeadline } from '../../deadline.js';
import { helperIdentity, LABEL } from '../../labels.js';
import { bridgeOf } from '../../network/direct.js';
import { EXEC_TIMEOUT_MS, runOnce } from '../../program/exec.js';

type Request = Pick<ProvisionRequest, 'runId' | 'log'> & { readonly image: string };

/** Does nothing for an engine on another machine. Without such an address, clients go through a tunnel. */
export async function openBackDoors(docker: Docker, { runId, image, log }: Request): Promise<void> {
  const filters = { label: [`${LABEL.run}=${runId}`] };
  const networks = await withDeadline('listing networks', docker.listNetworks({ filters }));
  const closed = networks.filter(({ Id }) => lacksAddress(bridgeOf(Id)));
  const commands = await Promise.all(closed.map(({ Id }) => commandsFor(docker, Id)));
  if (commands.flat().length === 0) return;
  const { exitCode, stderr } = await runOnce(
    docker,
    {
      Image: image,
      ...helperIdentity(runId, 'bridges'),
      HostConfig: { NetworkMode: 'host', CapDrop: ['ALL'], CapAdd: ['NET_ADMIN'] },
    },
    { argv: ['sh', '-c', commands.flat().join(' && ')], timeoutMs: EXEC_TIMEOUT_MS },
  ).catch((error: unknown) => ({ exitCode: 1, stderr: String(error) }));
  if (exitCode !== 0) log(`this machine gets no address in the copy's networks: ${stderr.trim()}`);
}

/** The highest address of a subnet that is not taken, with its prefix. The engine hands out the lowest first. */
export function spareAddress(subnet: string, taken: readonly string[]): string | undefined {
  const [base = '', prefix] = subnet.split('/');
  const first = Buffer.from(base.split('.').map(Number)).readUInt32BE();
  for (let offset = 2 ** (32 - Number(prefix)) - 2; offset > 1; offset--) {
    const address = [24, 16, 8, 0].map((shift) => ((first + offset) >>> shift) & 255).join('.');
    if (!taken.includes(address)) return `${address}/${prefix}`;
  }
  return undefined;
}

function lacksAddress(bridge: string): boolean {
  const hasAddress = networkInterfaces()[bridge]?.some(({ family }) => family === 'IPv4') === true;
  return !hasAddress && existsSync(`/sys/class/net/${bridge}`);
}

async function commandsFor(docker: Docker, id: string): Promise<readonly string[]> {
  const { IPAM, Containers = {} } = await withDeadline('inspecting a network', docker.getNetwork(id).inspect());
  const { Subnet: subnet, Gateway: gateway = '' } = IPAM?.Config?.find(({ Subnet }) => Subnet?.includes('.')) ?? {};
  const taken = Object.values(Containers).map(({ IPv4Address }) => IPv4Address.replace(/\/.*/, ''));
  const address = subnet && spareAddress(subnet, [gateway, ...taken]);
  return address ? [`ip address add ${address} dev ${bridgeOf(id)}`] : [];
}
