import { join, posix } from 'node:path';
import { isIPv4 } from 'node:net';
import {
  FaultlineError,
  messageOf,
  type Endpoint,
  type Net,
  type ProvisionRequest,
  type UnexpectedExit,
} from '../../src/index.js';
import { connectHelper } from '../shared/helpers/helper-client.js';
import { undoAll, type Undo } from '../shared/undo.js';
import { linkCapabilities, meansFound, meansOf, needsLinks, type LinkMeans } from '../shared/links/means.js';
import { AgentNet } from '../shared/links/agent-net.js';
import { download } from './access/files.js';
import { Host } from './access/host.js';
import { SshCluster } from './cluster.js';
import { capabilitiesOf, meansOfHosts, namedHosts } from './examine.js';
import type { ExamineRequest } from './host/examine.js';
import {
  hostFactsSchema,
  KEEPER_REQUESTS,
  type HostFacts,
  type KeeperClient,
  type KeeperConfig,
} from './host/keeper-requests.js';
import { CalibratedNet, UNTOUCHED } from './net.js';
import { SshNode } from './node.js';
import { ask, attachCommand, install, removeFolder, visit, type Installed } from './programs.js';
import { Tether } from './tether.js';
import { openTunnels } from './tunnel.js';

/** The first port of a node's program, if nothing else is asked for and it is free. */
const FIRST_PORT = 7001;
/** A host undoes everything when it has not heard of the controller for so long. */
export const SILENCE_MS = 20_000;

/** What is to be undone, in this order; the parts of a stage at once. */
interface Stages {
  /** Ends programs and faults. */
  readonly quiet: Undo[];
  /** Copies files here. */
  readonly collect: Undo[];
  /** Ends keepers. */
  readonly leave: Undo[];
  readonly remove: Undo[];
  readonly disconnect: Undo[];
}

/** A node under way: its host with all that was found out of it. */
interface Seat {
  readonly name: string;
  readonly index: number;
  readonly installed: Installed;
  readonly address: string;
  readonly ports: ReadonlyMap<string, number>;
  readonly facts: HostFacts;
}

/**
 * Copies our programs to the hosts and starts a keeper on each; no program of the system runs yet. Throws
 * FaultlineError (`host-key`, `ssh-login`, `ssh-connect`, `host-node`, `same-host`, `port-in-use` ...), with nothing
 * left behind.
 */
export async function provisionSsh(request: ProvisionRequest): Promise<SshCluster> {
  const { hosts, credentials } = await namedHosts(request.access, request.nodeCount);
  const undo: Stages = { quiet: [], collect: [], leave: [], remove: [], disconnect: [] };
  const lost = new AbortController();
  const exits: UnexpectedExit[] = [];
  try {
    const seats = await allOf(
      hosts.map((address, index) => {
        const host = new Host(address, credentials);
        undo.disconnect.push({ what: host.name, undo: () => host[Symbol.asyncDispose]() });
        return takeSeat(host, index, request, undo.remove);
      }),
    );
    request.signal.throwIfAborted();
    refuseTwins(seats);
    const keepers = await allOf(seats.map((seat) => startKeeper(seat, request, { undo, exits, lost })));
    request.signal.throwIfAborted();
    const nodes = await allOf(
      seats.map(async (seat, i) => {
        const endpoints = await endpointsOf(seat, request, undo.disconnect);
        const peer = (to: string, port: string): Endpoint => peerOf(seats, to, port);
        return new SshNode({
          name: seat.name,
          index: seat.index,
          runDir: request.runDir,
          installed: seat.installed,
          keeper: at(keepers, i),
          ports: seat.ports,
          endpoints,
          peer,
          packages: request.packages ?? [],
          lost: lost.signal,
        });
      }),
    );
    const reports = seats.map(({ installed, facts }) => ({ name: installed.host.name, facts }));
    const links = await linksOf(seats, keepers, meansOfHosts(reports), request);
    return new SshCluster({
      nodes,
      net: links.net,
      capabilities: new Map([...capabilitiesOf(reports), ...linkCapabilities(links.means)]),
      exits,
      undo: Object.values(undo),
      lost: lost.signal,
    });
  } catch (error) {
    await undoAll(Object.values(undo)).catch((failure: unknown) =>
      request.log(`not everything could be removed: ${messageOf(failure)} (faultline clean --cluster ssh tries again)`),
    );
    throw error;
  }
}

/** Waits for all, also when one fails: what the others make must be known before it is undone. */
async function allOf<T>(works: readonly Promise<T>[]): Promise<readonly T[]> {
  const ends = await Promise.allSettled(works);
  const failed = ends.find((end) => end.status === 'rejected');
  if (failed !== undefined) throw failed.reason;
  return ends.flatMap((end) => (end.status === 'fulfilled' ? [end.value] : []));
}

async function takeSeat(
  host: Host,
  index: number,
  { runId, ports, basePort }: ProvisionRequest,
  removals: Undo[],
): Promise<Seat> {
  const name = `n${index + 1}`;
  const installed = await install(host, `${runId}-${name}`);
  removals.push({ what: installed.folder, undo: () => removeFolder(installed) });
  const count = Math.max(1, ports.length);
  const examination: ExamineRequest = {
    ports: { first: basePort ?? FIRST_PORT, count, fixed: basePort !== undefined },
    packets: false,
  };
  const facts = hostFactsSchema.parse(await ask(installed, 'examine', examination));
  const address = host.address.peerAddress ?? installed.address;
  if (!isIPv4(address) || (address.startsWith('127.') && index > 0)) {
    throw new FaultlineError(
      'no-address',
      `${host.name}: at ${address === '' ? 'no address that it tells' : address} the other hosts do not reach it`,
      { kind: 'usage', hint: `Say where they do, with an IPv4 address: ${host.name}=10.0.0.${index + 1}` },
    );
  }
  const first = facts.firstPort;
  if (first === null)
    throw new FaultlineError(
      'port-in-use',
      `${host.name}: of its ports from ${basePort ?? FIRST_PORT} on, ${count} in a row are not free`,
      {
        kind: 'usage',
        hint: 'Give another --base-port; faultline clean --cluster ssh --hosts ... removes what killed runs left.',
      },
    );
  return { name, index, installed, address, ports: new Map(ports.map((port, i) => [port, first + i])), facts };
}

/** Two names may be one machine: cuts between them would cut nothing. */
function refuseTwins(seats: readonly Seat[]): void {
  for (const seat of seats) {
    const twin = seats.find((other) => other.index < seat.index && other.address === seat.address);
    if (twin !== undefined)
      throw new FaultlineError(
        'same-host',
        `${twin.installed.host.name} and ${seat.installed.host.name} are one machine, ${seat.address}`,
        {
          kind: 'usage',
          hint:
            'Every node needs a host of its own. If they are two behind one address, say where they reach each ' +
            'other: user@host=10.0.0.1',
        },
      );
  }
}

async function startKeeper(
  seat: Seat,
  request: ProvisionRequest,
  { undo, exits, lost }: { readonly undo: Stages; readonly exits: UnexpectedExit[]; readonly lost: AbortController },
): Promise<KeeperClient> {
  const { name, index, installed, address, ports } = seat;
  const { host, folder } = installed;
  const { runId, runDir, clock, needs } = request;
  const log = (message: string): void => request.log(`${name} (${host.name}): ${message}`);
  const config: KeeperConfig = {
    runId,
    node: name,
    index,
    folder,
    ports: Object.fromEntries(ports),
    links: needsLinks(needs),
    clock: needs.includes('clock') && seat.facts.clock.ok,
    silenceMs: SILENCE_MS,
    address,
  };
  const tether = new Tether({
    open: () => host.open(attachCommand(installed, config)),
    patienceMs: SILENCE_MS,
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
      hint: `Was ${host.name} restarted, or out of reach for ${SILENCE_MS / 1000} s? The run is void.`,
    },
    onEvent: (event) => {
      if (event['event'] === 'unexpected-exit') exits.push(event['exit'] as UnexpectedExit);
      else if (event['event'] === 'links-gone' && !over)
        lost.abort(
          new FaultlineError(
            'links-gone',
            `${name}: the agent that puts faults on the links of ${host.name} is gone: ${String(event['why'])}`,
            { hint: 'With it went the faults in force: the run is void.' },
          ),
        );
      // What `onGone` tells needs no other word.
      else if (!over && event['event'] !== 'healed') log(JSON.stringify(event));
    },
    onGone: (error) => lost.abort(error),
  });
  undo.quiet.push({
    what: name,
    undo: async () => {
      over = true;
      await keeper.quiet();
    },
  });
  undo.collect.push({ what: `the files of ${name}`, undo: () => collect(installed, name, runDir, log) });
  // A keeper removes its folder itself; what a dead one left is swept, by programs that do not lie in that folder: it
  // may have given up and removed it.
  undo.leave.push({
    what: folder,
    undo: async () => {
      const left = await keeper.leave().then(
        () => true,
        () => false,
      );
      await keeper[Symbol.asyncDispose]();
      tether.close();
      if (left)
        undo.remove.splice(
          undo.remove.findIndex(({ what }) => what === folder),
          1,
        );
      else await visit(host, 'sweep', { dryRun: false, runId });
    },
  });
  await tether.start();
  await keeper.state();
  return keeper;
}

/** Copies logs and data into the run's folder, for whoever wants to know what a node had. */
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
  closings: Undo[],
): Promise<ReadonlyMap<string, Endpoint>> {
  if (access?.jump === undefined)
    return new Map([...ports].map(([name, port]) => [name, { host: host.address.host, port }]));
  const tunnels = await openTunnels(host, ports);
  closings.push({ what: 'tunnels', undo: async () => tunnels[Symbol.asyncDispose]() });
  return tunnels.endpoints;
}

function peerOf(seats: readonly Seat[], to: string, port: string): Endpoint {
  const seat = seats.find(({ name }) => name === to);
  const number = seat?.ports.get(port);
  if (seat === undefined || number === undefined)
    throw new FaultlineError('no-such-port', `there is no port "${port}" of a node "${to}"`);
  return { host: seat.address, port: number };
}

/** The links, and by what their faults are made, as the agents have found. */
async function linksOf(
  seats: readonly Seat[],
  keepers: readonly KeeperClient[],
  promised: LinkMeans,
  { needs, peerPorts, clock }: ProvisionRequest,
): Promise<{ readonly net: Net; readonly means: LinkMeans }> {
  if (!needsLinks(needs)) return { net: UNTOUCHED, means: promised };
  const numbers = [...new Set(seats.flatMap(({ ports }) => peerPorts.flatMap((port) => ports.get(port) ?? [])))];
  const spared = [...new Set(seats.map(({ installed }) => installed.sshPort))];
  const trials = await allOf(
    seats.map(async ({ name }, i) => {
      const peers = seats
        .filter((other) => other.name !== name)
        .map((other) => ({ name: other.name, address: other.address }));
      return [name, await at(keepers, i).setup({ peers, peerPorts: numbers, spared })] as const;
    }),
  );
  const means = meansFound(promised, new Map(trials), needs);
  const net = new CalibratedNet(
    new AgentNet(
      seats.map(({ name, address }, i) => ({ name, address, agent: at(keepers, i) })),
      clock,
      (states) => meansOf(means, states),
    ),
  );
  await net.calibrate();
  return { net, means };
}

function at<T>(items: readonly T[], index: number): T {
  const item = items[index];
  if (item === undefined) throw new FaultlineError('no-nodes', `there is no node ${index + 1}`);
  return item;
}
