import {
  FaultlineError,
  hashString,
  type Capability,
  type ClusterContext,
  type ClusterParts,
  type ProvisionRequest,
  type SimulationRequest,
  type Support,
} from '../../src/internal.js';
import { SimClock } from './clock.js';
import { exchange } from './exchange.js';
import { unit } from './fates.js';
import { SimDisk } from './disk/index.js';
import { SimNetwork, type Receiver } from './network.js';
import { DATA_DIR, SimNode } from './node.js';
import { simSettingSchema, type SimSetting } from './setting.js';

/** Every capability except those that systems provide themselves. */
const SIMULATED: readonly Capability[] = [
  'links',
  'link-delay',
  'link-bandwidth',
  'link-loss',
  'link-duplicate',
  'link-reorder',
  'kill',
  'terminate',
  'pause',
  'out-of-memory',
  'clock',
  'disk-damage',
  'full-disk',
  'slow-disk',
  'power-loss',
];
export const SIM_CAPABILITIES = new Map<Capability, Support>(
  SIMULATED.map((capability) => [
    capability,
    {
      ok: true,
      by: 'simulation',
      ...(capability === 'links' && { holds: true }),
      ...(capability === 'link-delay' && { hitsMessages: true }),
    },
  ]),
);

/** Creates nodes in virtual time. Throws FaultlineError `not-simulated` if the system does not support simulation. */
export async function provisionSim(request: ProvisionRequest, context: ClusterContext): Promise<ClusterParts> {
  const { clock, random, simulation } = request;
  if (!(clock instanceof SimClock)) throw new FaultlineError('not-simulated', 'a simulated cluster needs virtual time');
  if (simulation === undefined)
    throw new FaultlineError('not-simulated', 'this system does not run in a simulation', {
      hint: 'Use --cluster local or --cluster docker.',
      kind: 'usage',
    });
  const setting = simSettingSchema.parse(simulation.setting ?? {});
  const { names } = context;
  const receivers = new Map<string, Receiver>();
  const { trace } = simulation;
  const net = new SimNetwork({
    nodes: names,
    clock,
    seed: request.random.fork('links').int(2 ** 31),
    setting: setting.network,
    receivers,
    describe: (message) => simulation.programs.describe(message),
    sortOf: (message) => simulation.programs.sortOf(message),
    ...(trace === undefined ? {} : { trace }),
  });
  const nodes = names.map((name, index) => simNode(name, index, { request, setting, net, context, simulation, clock }));
  for (const node of nodes) receivers.set(node.name, node);
  const clients = random.fork('clients');
  const key = random.fork('latency').int(2 ** 31);
  const byTime = (from: string, node: string): number => unit(key ^ hashString(from + node), 0, clock.now() | 0);
  const draw = simulation.independentLatency === true ? byTime : () => clients.float();
  const clientNetwork = { clock, trace, clientMs: setting.network.clientMs, draw };
  clock.onStorm(context.onLost);
  context.defer('stop', () => {
    for (const node of nodes) node.dispose();
    clock.stop();
  });
  return {
    nodes,
    net,
    capabilities: SIM_CAPABILITIES,
    powerCut: ({ name }) => nodeNamed(nodes, name).powerCut(),
    moment: (moment, signal) => net.moments.next(moment, signal),
    exchange: (call) => exchange(clientNetwork, nodeNamed(nodes, call.endpoint.host), call),
  };
}

function nodeNamed(nodes: readonly SimNode[], name: string): SimNode {
  const node = nodes.find((each) => each.name === name);
  if (node === undefined) throw new FaultlineError('no-such-node', `there is no node "${name}" in this simulation`);
  return node;
}

interface Parts {
  readonly request: ProvisionRequest;
  readonly setting: SimSetting;
  readonly net: SimNetwork;
  readonly context: ClusterContext;
  readonly simulation: SimulationRequest;
  readonly clock: SimClock;
}

function simNode(name: string, index: number, { request, setting, net, context, simulation, clock }: Parts): SimNode {
  const random = request.random.fork(name);
  const { trace, programs, clockErrorRate } = simulation;
  return new SimNode({
    name,
    index,
    clock,
    random,
    simulation: programs,
    disk: new SimDisk({
      node: name,
      folder: DATA_DIR,
      model: setting.disk,
      random: random.fork('disk'),
      onAct: (act) => net.moments.act(act, name),
    }),
    rateError: setting.clocks.drift * clockErrorRate * (2 * random.fork('rate').float() - 1),
    startMs: setting.startMs,
    ports: request.ports,
    send: (to, message) => net.send(name, to, message),
    onState: (value) => {
      if (value === 'stopped') net.forget(name);
      trace?.({ kind: 'state', node: name, atNs: clock.now(), aspect: 'process', value });
    },
    onRole: (value) => trace?.({ kind: 'state', node: name, atNs: clock.now(), aspect: 'role', value }),
    onUnexpectedExit: (exit) => {
      context.onUnexpectedExit(exit);
      request.log(`${exit.node} exited: ${exit.tail}`);
    },
    log: (text) => simulation.log?.(name, text),
  });
}
