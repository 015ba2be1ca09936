/** Makes the value with which a step starts its fault. */
import { clientNodes } from '../../../../src/control/cluster.js';
import { isRecord } from '../../../../src/history/is-record.js';
import type { Random } from '../../../../src/random/random.js';
import { defined } from '../../../shared/defined.js';
import type { Cue } from '../../../steps/triggers/trigger.js';
import { pausesClients, stopsNode, type Step } from '../../../store/rounds.js';
import { drawIn, orderFor } from './aim.js';
import type { StepContext } from './round-context.js';
import type { Hit } from './round-record.js';

/** Delays grow with the length of an election only up to this, because the clients' timeouts do not grow. */
const MAX_DELAY_UNIT_MS = 1500;

/** A fault that is ready to start. */
export interface AimedFault extends Pick<Hit, 'leader' | 'rivals'> {
  /** The nodes in the order in which it takes them. */
  readonly targets: readonly string[];
  /** Returns the value of its start, with further parameters. Call it last, because lengths depend on elections. */
  value(parameters: object | undefined): unknown;
}

/** The fault of a step that has a `value`. It needs no leader. */
export function fixedFault({ value }: Step): AimedFault {
  return { targets: orderIn(value), leader: undefined, rivals: [], value: () => value };
}

/** Draws the fault of the step at `index`, and aims it. Returns undefined if the run does not allow it. */
export async function drawnFault(context: StepContext, step: Step, index: number): Promise<AimedFault | undefined> {
  const { recording, timer, admin, round, place, record } = context;
  const random = context.random.fork(index);
  const fault = drawIn(place, step, random, recording);
  if (fault === undefined) return undefined;
  const { kind, scope, drawn } = fault;
  // Asking would delay a fault that must overlap another, and might already find the successor.
  const host = record.hits.get(record.hostOf(index) ?? -1);
  const leader = host?.leader ?? (await place.leaders.current(timer.signal));
  const { rivals } = place.leaders;
  const order = aimed(context, step, leader, random).filter((node) => scope?.nodes.includes(node) ?? true);
  // Every second round begins in the middle of a call of administration. Those calls pause with the clients.
  const mayMeetCall = index === 0 && admin.hasCalls && !pausesClients(round);
  if (mayMeetCall && random.float() < 0.5) await admin.meetCall(random);
  const value = (parameters: object | undefined): unknown => {
    const delayMs = Math.round(Math.min(timer.unitMs, MAX_DELAY_UNIT_MS) * (step.delay ?? 0));
    const delay = delayMs > 0 ? { delayMs, jitterMs: 0 } : {};
    return { kind, order, ...defined({ scope }), ...drawn, ...delay, ...parameters, ...step.with };
  };
  return { targets: order, leader, rivals, value };
}

/** Adapts the value of a start to the event that it follows. */
export function withCue(value: unknown, cue: Cue | undefined): unknown {
  if (cue === undefined || !isRecord(value)) return value;
  const { first } = cue;
  const order = orderIn(value);
  const takesFirst = first !== undefined && order.includes(first);
  return { ...value, ...(takesFirst && { order: [first, ...order.filter((node) => node !== first)] }), ...cue.with };
}

function orderIn(value: unknown): readonly string[] {
  return isRecord(value) && Array.isArray(value['order']) ? (value['order'] as string[]) : [];
}

/** Orders the nodes so that the step's targets come first. */
function aimed(context: StepContext, step: Step, leader: string | undefined, random: Random): readonly string[] {
  const { recording, record, place, probe } = context;
  const { cluster, system } = recording.run;
  const same = record.hits.get(step.of ?? 0)?.targets ?? [];
  // If that node is down, no other may take its place.
  if (system.survivesOneLoss === true && step.at === 'same' && stopsNode(step.fault)) return same;
  const { node, scope } = place;
  const nodes = random.shuffle(cluster.nodes.map(({ name }) => name));
  const known = node ?? leader;
  const size = scope?.sort === 'group' ? scope.nodes.length : nodes.length;
  return orderFor(step, nodes, {
    leaders: probe?.nodes ?? (known === undefined ? [] : [known]),
    leader,
    same,
    // A fault that affects every node singles none out.
    hit: [...record.hits.values()].flatMap(({ targets }) => (targets.length < size ? targets : [])),
    front: clientNodes(cluster).map(({ name }) => name),
    local: scope?.nodes ?? [],
  });
}
