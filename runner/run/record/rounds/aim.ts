/** Decides which nodes a step of a round hits. */
import { scopeOfTier, type Scope } from '../../../../src/history/scope.js';
import { scopedRun } from '../../../../src/plugin/scoped-run.js';
import type { Random } from '../../../../src/random/random.js';
import { forFewerNodes, type Step } from '../../../store/rounds.js';
import type { Recording } from '../recording.js';
import type { Place } from './places.js';

/** The fault of a step, with its random parameters. */
export interface DrawnFault {
  readonly kind: string;
  readonly scope: Scope | undefined;
  readonly drawn: object;
}

/** Draws the fault of a step, or a smaller one that fits the place. Returns undefined if the run allows neither. */
export function drawIn(
  place: Place,
  step: Step,
  random: Random,
  { run, parts }: Pick<Recording, 'run' | 'parts'>,
): DrawnFault | undefined {
  const [name = '', kind = ''] = step.fault.split(/\/(.*)/s);
  const nemesis = parts.nemeses.find((one) => one.name === name);
  const draw = (form: string, scope: Scope | undefined): DrawnFault | undefined => {
    const drawn = nemesis?.drawFault?.(form, random, scopedRun(run, scope));
    return drawn && { kind: form, scope, drawn };
  };
  const tier = run.tiers?.find((one) => one.name === step.tier);
  if (tier !== undefined) return draw(kind, scopeOfTier(tier));
  if (nemesis?.steers === true) return draw(kind, place.scope);
  // The nodes that vote on the leader of a tier may be in another, so its faults reach the whole system.
  if (place.scope?.sort !== 'group') return draw(kind, undefined);
  return draw(kind, place.scope) ?? draw(forFewerNodes(kind), place.scope) ?? draw(kind, undefined);
}

/** The nodes that the aims of a step refer to. */
interface Roles {
  readonly leader: string | undefined;
  /** The leader, or the nodes that stand in for it. */
  readonly leaders: readonly string[];
  /** The targets of the step that `of` names. */
  readonly same: readonly string[];
  /** The targets of all steps so far. */
  readonly hit: readonly string[];
  /** The nodes that have clients. */
  readonly front: readonly string[];
  /** The nodes of the tier or group in which the round plays. */
  readonly local: readonly string[];
}

/** Orders the nodes so that the step's targets come first. */
export function orderFor({ at, beside = 'any' }: Step, nodes: readonly string[], roles: Roles): readonly string[] {
  const { leader, leaders, same, hit, front, local } = roles;
  const prefers: Record<Step['at'], (node: string) => boolean> = {
    leader: (node) => leaders.includes(node),
    follower: (node) => node !== leader && !hit.includes(node),
    same: (node) => same.includes(node),
    others: (node) => !same.includes(node),
    rest: (node) => !hit.includes(node),
    front: (node) => front.includes(node),
    any: () => true,
  };
  const rank = (node: string): number =>
    4 * Number(prefers[at](node)) + 2 * Number(prefers[beside](node)) + Number(local.includes(node));
  return nodes.toSorted((a, b) => rank(b) - rank(a));
}
