import { z } from 'zod';
import { CAPABILITIES } from '../control/capability.js';
import type { Node } from '../control/cluster.js';
import { FaultlineError } from '../errors.js';
import { harmOf } from '../history/harm.js';
import { joinKind } from '../history/node-groups.js';
import { isScope, type Scope } from '../history/scope.js';
import { assertShape, checked } from './define.js';
import { METHOD } from './shapes.js';
import { drawFault, leastInScope, possibleTargets, sparedNodes, usualSchedule } from './fault-draws.js';
import { FaultLifecycle, NO_FAULT, type Fault } from './fault-lifecycle.js';
import { chooseTargets, releaseNode, reserveNode, type FaultStart } from './fault-targets.js';
import { GroupTurns } from './known-groups.js';
import {
  parseKind,
  spelledOut,
  type ByStart,
  type DraftBase,
  type FaultKind,
  type NemesisDraft,
  type StartedFault,
} from './nemesis-draft.js';
import type { FaultEnd, FaultValue, Nemesis } from './nemesis.js';
import { scopedRun } from './scoped-run.js';
import type { Run } from './system.js';

export type { FaultKind, NemesisDraft, StartedFault } from './nemesis-draft.js';

const NEEDS = z.array(z.enum(Object.keys(CAPABILITIES)));
const KIND = z.looseObject({
  description: z.string(),
  minNodes: z.int().positive().optional(),
  needs: NEEDS.optional(),
  hits: z.enum(['data', 'replicas']).optional(),
  when: METHOD.optional(),
  onlyIfNamed: z.boolean().or(METHOD).optional(),
  favored: METHOD.optional(),
  count: METHOD.optional(),
  lengthFactor: z.number().positive().or(METHOD).optional(),
});
const DRAFT = z.looseObject({
  needs: NEEDS,
  kinds: z
    .record(z.string(), z.preprocess(spelledOut, KIND))
    .refine((kinds) => Object.keys(kinds).length > 0, 'at least one kind is needed'),
  parameters: z.looseObject({ schema: z.looseObject({ safeParse: METHOD }), draw: METHOD }).optional(),
  schedule: METHOD.optional(),
  owesFaults: METHOD.optional(),
  getReady: METHOD.optional(),
  start: METHOD.optional(),
  prepare: METHOD.optional(),
});
const START = z.object({
  kind: z.string(),
  order: z.array(z.string()).min(1),
  scope: z.custom<Scope>(isScope).exactOptional(),
});

/**
 * Defines a nemesis, the component that injects faults. Use the short form (see docs/guide/extending.md), or
 * provide `create` for full control. Throws FaultlineError `bad-plugin` (usage) if the definition is invalid.
 */
export function defineNemesis<Kind extends string, Drawn = object>(draft: NemesisDraft<Kind, Drawn>): Nemesis;
export function defineNemesis(nemesis: Nemesis): Nemesis;
export function defineNemesis(draft: Nemesis | NemesisDraft): Nemesis {
  if ('create' in draft || !('start' in draft || 'prepare' in draft)) return checked('nemesis', draft);
  assertShape('nemesis', DRAFT, draft);
  const { name, description, needs, stateLabel } = draft;
  const draw: Nemesis['drawFault'] = (kind, random, run) => drawFault(draft, kind, random, run);
  return checked('nemesis', {
    ...(draft.schedule === undefined && { drawFault: draw }),
    name,
    description,
    needs,
    ...(stateLabel !== undefined && { stateLabel }),
    ...(draft.insideOperations === true && { insideOperations: true }),
    ...(draft.owesFaults && { owesFaults: draft.owesFaults }),
    ...kindFields(draft),
    create: (run) => lifecycleOf(draft, run),
  });
}

/** A draft has one record for each kind, while a Nemesis has one field for each property of the kinds. */
function kindFields(draft: NemesisDraft) {
  const kinds = Object.entries(draft.kinds).map(([name, kind]) => [name, spelledOut(kind)] as const);
  const byKind = <T>(pick: (kind: FaultKind) => T): Record<string, T> =>
    Object.fromEntries(kinds.map(([name, kind]) => [name, pick(kind)]));
  const kindsIfNamed = kinds.filter(([, kind]) => kind.onlyIfNamed).map(([name]) => name);
  const groupRules = kinds.flatMap(([name, { groups }]) => (groups ? [[name, groups] as const] : []));
  const hitRules = kinds.flatMap(([name, { hits }]) => (hits ? [[name, hits] as const] : []));
  return {
    kinds: byKind((kind) => kind.description),
    kindNeeds: byKind((kind) => kind.needs ?? []),
    kindNodes: byKind((kind) => kind.minNodes ?? 1),
    ...(draft.schedule === undefined && { kindScopeNodes: byKind((kind) => leastInScope(draft, kind)) }),
    kindsAtLeader: kinds.filter(([, kind]) => kind.atLeader).map(([name]) => name),
    ...(hitRules.length > 0 && { kindHits: Object.fromEntries(hitRules) }),
    ...(kindsIfNamed.length > 0 && { kindsIfNamed }),
    ...(groupRules.length > 0 && { kindGroups: Object.fromEntries(groupRules) }),
  };
}

function lifecycleOf(draft: NemesisDraft, run: Run): FaultLifecycle {
  const turns = new GroupTurns(run, draft.name);
  return new FaultLifecycle({
    oneAtATime: draft.oneAtATime,
    generator: (random) => draft.schedule?.(run, random) ?? usualSchedule(draft, run, random),
    getReady: async (signal) => draft.getReady?.(possibleTargets(draft, run), run, signal),
    prepare: async (value) => {
      const parsed = parseStart(draft, run, value);
      const kind = spelledOut(draft.kinds[parsed.kind] ?? '');
      const spared = sparedNodes(draft, kind, run);
      const scope = kind.atLeader === true ? turns.next(parsed.scope, spared) : parsed.scope;
      const start = { ...parsed, ...(scope && { scope }), order: orderWithin(parsed.order, scope, spared) };
      const view = scopedRun(run, start.scope);
      const fault = 'prepare' in draft ? draft.prepare(start, view) : new PlainFault(draft, view, start);
      return start.scope === undefined ? fault : recordingScope(fault, start.scope);
    },
  });
}

function orderWithin(order: readonly string[], scope: Scope | undefined, spared: readonly string[]): readonly string[] {
  const nodes = scope?.nodes ?? order;
  const inScope = new Set([...order.filter((node) => nodes.includes(node)), ...nodes]);
  return [...inScope].filter((node) => !spared.includes(node));
}

function recordingScope(fault: Fault, scope: Scope): Fault {
  return {
    begin: async (signal) => ({ ...(await fault.begin(signal)), scope }),
    end: async (signal) => ({ ...(await fault.end(signal)), scope }),
    get inForce() {
      return fault.inForce;
    },
    get course() {
      return fault.course;
    },
  };
}

/** Parses the value of a `start`. Throws FaultlineError `nemesis-value` if this nemesis cannot execute it. */
function parseStart(draft: NemesisDraft, run: Run, recorded: unknown): FaultStart {
  const bad = (what: string, hint = 'A start must have a kind and an order of nodes.'): FaultlineError =>
    new FaultlineError('nemesis-value', `the start of a ${draft.name} fault: ${what}`, { hint });
  const kinds = Object.keys(draft.kinds);
  const nodes = run.cluster.nodes.map(({ name }) => name);
  const value = draft.schedule === undefined ? recorded : (recorded ?? { kind: kinds[0], order: nodes });
  const start = START.safeParse(value);
  const drawn = draft.parameters?.schema.safeParse(value);
  if (!start.success || drawn?.success === false) {
    const issues = [start, drawn].flatMap((result) => result?.error?.issues ?? []);
    throw bad([...new Set(issues.map(({ path, message }) => `${path.join('.')}: ${message}`))].join('; '));
  }
  const named = parseKind(draft, start.data.kind);
  if (!kinds.includes(named.kind)) throw bad(`no kind "${named.kind}"`, `Use one of: ${kinds.join(', ')}.`);
  const stranger = [...start.data.order, ...(named.groups?.flat() ?? [])].find((node) => !nodes.includes(node));
  if (stranger !== undefined) throw bad(`no node "${stranger}"`, `The nodes are: ${nodes.join(', ')}.`);
  return { ...start.data, ...named, ...drawn?.data };
}

/** A fault defined by a `start` function. If the nemesis stops programs, the nodes are reserved until healed. */
class PlainFault implements Fault {
  #value: FaultValue;
  #started: StartedFault | undefined;

  constructor(
    private readonly draft: DraftBase<string, object> & ByStart<string, object>,
    private readonly run: Run,
    private readonly start: FaultStart,
  ) {
    this.#value = { kind: start.kind };
  }

  get inForce(): boolean {
    return this.#started !== undefined;
  }

  async begin(signal: AbortSignal): Promise<FaultValue> {
    const { draft, run, start } = this;
    const endsPrograms = harmOf(draft).losesData === true;
    const rule = { ...spelledOut(draft.kinds[start.kind] ?? ''), unreserved: endsPrograms };
    const chosen = await chooseTargets(run, start, rule, signal);
    const nodes = endsPrograms ? await this.#reserve(chosen.nodes) : chosen.nodes;
    this.#value = {
      ...chosen.value,
      ...(start.groups && { kind: joinKind(start.kind, start.groups) }),
      targets: nodes.map(({ name }) => name),
    };
    const [first, ...others] = nodes;
    if (first === undefined) return this.#value;
    const started = await draft.start({ ...start, nodes: [first, ...others] }, run, signal);
    const { stop, ...details } = { ...started };
    if (typeof stop !== 'function')
      throw new FaultlineError('bad-plugin', `nemesis "${draft.name}": start must return { stop }`, { kind: 'usage' });
    this.#started = started;
    this.#value = { ...this.#value, ...details };
    return this.#value;
  }

  async end(signal: AbortSignal): Promise<FaultEnd> {
    const { effect, healed } = { ...(this.#started === undefined ? NO_FAULT : await this.#started.stop(signal)) };
    this.#started = undefined;
    for (const node of this.run.cluster.nodes) releaseNode(node, this);
    return { ...this.#value, effect, healed };
  }

  /** Leaves out nodes that another fault holds, and those that crashed: restarting one would hide its crash. */
  async #reserve(nodes: readonly Node[]): Promise<readonly Node[]> {
    const states = await Promise.all(nodes.map((node) => node.state()));
    return nodes.filter((node, i) => states[i] !== 'stopped' && reserveNode(node, this.draft.name, this) === undefined);
  }
}
