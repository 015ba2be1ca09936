import { EventEmitter } from 'node:events';
import { join, posix } from 'node:path';
import { isIPv4 } from 'node:net';
import {
  FaultlineError,
  messageOf,
  stretched,
  type ChildDeath,
  type ClusterContext,
  type ClusterParts,
  type Endpoint,
  type ProvisionRequest,
  type UnexpectedExit,
} from '../../src/internal.js';
import { allOf } from '../shared/async.js';
import { connectHelper } from '../shared/helpers/helper-client.js';
import { linkCapabilities, needsLinks } from '../shared/links/means.js';
import { linkUp } from '../shared/links/link-up.js';
import { FIRST_PORT, numberPorts } from '../shared/ports.js';
import { download } from './access/files.js';
import { Host } from './access/host.js';
import { capabilitiesOf, meansOfHosts, namedHosts } from './examine.js';
import type { ExamineRequest } from './host/examine.js';
import {
  hostFactsSchema,
  KEEPER_REQUESTS,
  type HostFacts,
  type KeeperClient,
  type KeeperConfig,
} from './host/keeper-requests.js';
import { SshNode, type Deaths } from './node.js';
import { ask, attachCommand, install, removeFolder, visit, type Installed } from './programs.js';
import { Tether } from './tether.js';
import { openTunnels } from './tunnel.js';

/** How long the controller may be silent before a host cleans up. */
const SILENCE_MS = 20_000;

/** A node that is being set up, with the facts about its host. */
interface Seat {
  readonly name: string;
  readonly index: number;
  readonly installed: Installed;
  readonly address: string;
  readonly ports: ReadonlyMap<string, number>;
  readonly facts: HostFacts;
}

/**
 * Copies faultline's programs to the hosts and starts a keeper on each, but does not start the system. On failure it
 * leaves nothing behind and throws FaultlineError `host-key`, `ssh-login`, `ssh-connect`, `host-node`, `same-host` or
 * `port-in-use`, among others.
 */
export async function provisionSsh(request: ProvisionRequest, context: ClusterContext): Promise<ClusterParts> {
  const { hosts, credentials } = await namedHosts(request.access, request.nodeCount);
  /** The folders on the hosts that no keeper has removed yet. */
  const folders = new Set<Installed>();
  context.defer('remove', async () => void (await allOf([...folders].map(removeFolder))));
  const seats = await allOf(
    hosts.map((address, index) => {
      const host = new Host(address, credentials);
      context.defer('disconnect', () => host[Symbol.asyncDispose]());
      return takeSeat(host, index, request, folders);
    }),
  );
  request.signal.throwIfAborted();
  refuseTwins(seats);
  const members = await allOf(
    seats.map(async (seat) => {
      const deaths: Deaths = new EventEmitter();
      return { ...seat, deaths, agent: await startKeeper(seat, request, context, folders, deaths) };
    }),
  );
  request.signal.throwIfAborted();
  const nodes = await allOf(
    members.map(
      async ({ agent, ...seat }) =>
        new SshNode({
          ...seat,
          runDir: request.runDir,
          keeper: agent,
          endpoints: await endpointsOf(seat, request, context),
          peer: (to, port) => peerOf(seats, to, port),
          packages: request.packages ?? [],
          lost: context.lost,
        }),
    ),
  );
  const reports = seats.map(({ installed, facts }) => ({ name: installed.host.name, facts }));
  if (!needsLinks(request.needs)) return { nodes, capabilities: capabilitiesOf(reports) };
  const peerPorts = seats.flatMap(({ ports }) => request.peerPorts.flatMap((port) => ports.get(port) ?? []));
  const spared = seats.map(({ installed }) => installed.sshPort);
  const ownPorts = seats.flatMap(({ ports }) => [...ports.values()]);
  const links = { ...request, between: 'hosts', peerPorts, spared, ownPorts } as const;
  const { net, means } = await linkUp(members, links, meansOfHosts(reports));
  return { nodes, net, capabilities: new Map([...capabilitiesOf(reports), ...linkCapabilities(means)]) };
}

async function takeSeat(
  host: Host,
  index: number,
  { runId, ports, portNumbers = {}, basePort }: ProvisionRequest,
  folders: Set<Installed>,
): Promise<Seat> {
  const name = `n${index + 1}`;
  const installed = await install(host, `${runId}-${name}`);
  folders.add(installed);
  const count = Math.max(1, ports.length);
  const examination: ExamineRequest = {
    ports: { first: basePort ?? FIRST_PORT, count, fixed: basePort !== undefined },
    numbers: Object.values(portNumbers),
    packets: false,
  };
  const facts = hostFactsSchema.parse(await ask(installed, 'examine', examination));
  const address = host.address.peerAddress ?? installed.address;
  if (!isIPv4(address) || (address.startsWith('127.') && index > 0)) {
    throw new FaultlineError(
      'no-address',
      `${host.name}: the other hosts cannot reach it ${address === '' ? 'without an address' : `at ${address}`}`,
      { kind: 'usage', hint: `Add an IPv4 address that they can reach, such as ${host.name}=10.0.0.${index + 1}` },
    );
  }
  const [taken] = facts.takenPorts;
  if (taken !== undefined)
    throw new FaultlineError(
      'port-in-use',
      `${host.name}: the adapter's port ${taken} is in use${taken < 1024 ? ' or reserved for root' : ''}`,
      { kind: 'usage', hint: 'Stop the service that listens there, or change the number in the adapter.' },
    );
  const first = facts.firstPort;
  if (first === null)
    throw new FaultlineError(
      'port-in-use',
      `${host.name}: cannot find ${count} consecutive free ports starting at ${basePort ?? FIRST_PORT}`,
      {
        kind: 'usage',
        hint: 'Use another --base-port, or clean up after killed runs with faultline clean --cluster ssh --hosts ...',
      },
    );
  return { name, index, installed, address, ports: numberPorts({ ports, portNumbers }, first), facts };
}

/** Rejects two names for the same machine, since a cut between them would have no effect. */
function refuseTwins(seats: readonly Seat[]): void {
  for (const seat of seats) {
    const twin = seats.find((other) => other.index < seat.index && other.address === seat.address);
    if (twin !== undefined)
      throw new FaultlineError(
        'same-host',
        `${twin.installed.host.name} and ${seat.installed.host.name} are the same machine, ${seat.address}`,
        {
          kind: 'usage',
          hint:
            'Each node needs its own host. If two hosts share this address, add the addresses at which they reach ' +
            'each other: user@host=10.0.0.1',
        },
      );
  }
}

async function startKeeper(
  seat: Seat,
  request: ProvisionRequest,
  { defer, onLost, onUnexpectedExit }: ClusterContext,
  folders: Set<Installed>,
  deaths: Deaths,
): Promise<KeeperClient> {
  const { name, index, installed, address, ports } = seat;
  const { host, folder } = installed;
  const { runId, runDir, clock, needs } = request;
  const log = (message: string): void => request.log(`${name} (${host.name}): ${message}`);
  const silenceMs = stretched(SILENCE_MS);
  const config: KeeperConfig = {
    runId,
    node: name,
    index,
    folder,
    ports: Object.fromEntries(ports),
    links: needsLinks(needs),
    clock: needs.includes('clock') && seat.facts.clock.ok,
    silenceMs,
    address,
  };
  const tether = new Tether({
    open: () => host.open(attachCommand(installed, config)),
    patienceMs: silenceMs,
    clock,
    log,
  });
  let over = false;
  const keeper = connectHelper(KEEPER_REQUESTS, {
    name,
    input: tether.input,
    output: tether.output,
    home: {
      name: 'host',
      hint: `${host.name} may have restarted or been unreachable for ${silenceMs / 1000} s. The run is void.`,
    },
    onEvent: (event) => {
      if (event['event'] === 'unexpected-exit') onUnexpectedExit(event['exit'] as UnexpectedExit);
      else if (event['event'] === 'child-death') deaths.emit('death', event['death'] as ChildDeath);
      else if (event['event'] === 'links-gone' && !over)
        onLost(
          new FaultlineError(
            'links-gone',
            `${name}: the agent that injects link faults on ${host.name} is gone: ${String(event['why'])}`,
            { hint: 'The active faults were lost with it, so the run is void.' },
          ),
        );
      // `onGone` already reports `healed`.
      else if (!over && event['event'] !== 'healed') log(JSON.stringify(event));
    },
    onGone: onLost,
  });
  defer('stop', async () => {
    over = true;
    await keeper.quiet();
  });
  defer('collect', () => collect(installed, name, runDir, log));
  // A live keeper removes its own folder. After a dead one, sweep with a fresh copy of the programs, because it may
  // have removed the folder before exiting.
  defer('release', async () => {
    const left = await keeper.leave().then(
      () => true,
      () => false,
    );
    await keeper[Symbol.asyncDispose]();
    tether.close();
    if (left) folders.delete(installed);
    else await visit(host, 'sweep', { dryRun: false, runId });
  });
  await tether.start();
  await keeper.state();
  return keeper;
}

/** Copies a node's logs and data into the run's folder for later inspection. */
async function collect(
  { host, folder }: Installed,
  name: string,
  runDir: string,
  log: (message: string) => void,
): Promise<void> {
  await download(host, posix.join(folder, 'nodes', name), join(runDir, 'nodes', name)).catch((error: unknown) =>
    log(`its files could not be collected: ${messageOf(error)}`),
  );
}

/**
 * Where the controller reaches a node's ports: at the host itself or, behind a jump host, through the ssh connection.
 */
async function endpointsOf(
  { installed: { host }, ports }: Seat,
  { access }: ProvisionRequest,
  { defer }: ClusterContext,
): Promise<ReadonlyMap<string, Endpoint>> {
  if (access?.jump === undefined)
    return new Map([...ports].map(([name, port]) => [name, { host: host.address.host, port }]));
  const tunnels = await openTunnels(host, ports);
  defer('disconnect', () => tunnels[Symbol.asyncDispose]());
  return tunnels.endpoints;
}

function peerOf(seats: readonly Seat[], to: string, port: string): Endpoint {
  const seat = seats.find(({ name }) => name === to);
  const number = seat?.ports.get(port);
  if (seat === undefined || number === undefined)
    throw new FaultlineError('no-such-port', `there is no port "${port}" on node "${to}"`);
  return { host: seat.address, port: number };
}
