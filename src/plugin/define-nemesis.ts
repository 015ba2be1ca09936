import { z } from 'zod';
import { CAPABILITIES, type Capability } from '../control/capability.js';
import type { Node } from '../control/cluster.js';
import { FaultlineError } from '../errors.js';
import type { Generator } from '../generator/types.js';
import { harmOf } from '../history/harm.js';
import { scopeSchema, type Scope } from '../history/scope.js';
import type { Random } from '../random/random.js';
import { assertShape, checked, METHOD } from './define.js';
import { FaultLifecycle, NO_FAULT, type Fault } from './fault-lifecycle.js';
import { whySpared } from './fault-limits.js';
import { faultSchedule, paceFor, type ScheduledKind } from './fault-schedule.js';
import { chooseTargets, releaseNode, reserveNode, type FaultStart, type TargetRule } from './fault-targets.js';
import { GroupTurns } from './known-groups.js';
import type { FaultEnd, FaultValue, GroupRule, Hits, Nemesis } from './nemesis.js';
import { joinKind, splitKind } from '../history/node-groups.js';
import { nodesInScope, within } from './scoped-run.js';
import type { Run } from './system.js';

/** One kind of fault that a nemesis injects. Runs that do not meet its conditions skip it. */
export interface FaultKind extends Pick<TargetRule, 'count' | 'perTier' | 'atLeader'> {
  readonly description: string;
  /** The minimum number of nodes. Defaults to 1. */
  readonly minNodes?: number;
  /** The capabilities that this kind requires in addition to the `needs` of its nemesis. */
  readonly needs?: readonly Capability[];
  /** In a system with tiers, restricts the targets. By default, any node can be one. */
  readonly hits?: Hits;
  /** An additional condition that the run must meet. */
  readonly when?: (run: Run) => boolean;
  /**
   * If set, a run uses this kind only if `--nemesis` names it, as `nemesis/kind`. It is then favored by default. Where
   * a function returns false, independent faults include the kind anyway.
   */
  readonly onlyIfNamed?: boolean | ((run: Run) => boolean);
  /** If set with `onlyIfNamed`, `--nemesis` must name nodes, as `nemesis/kind:n1+n2/n3`. `start` gets `groups`. */
  readonly groups?: GroupRule;
  /** Whether it comes early and often: the usual schedule plays all favored kinds before each of the others. */
  readonly favored?: (run: Run) => boolean;
  /** Multiplies the usual length of a fault. */
  readonly lengthFactor?: number | ((run: Run) => number);
}

/** The result of `start`. Everything except `stop` is recorded in the history. */
export interface StartedFault extends Partial<FaultValue> {
  /** Heals the fault, even if the signal is aborted, and reports the evidence. If it throws, it is retried later. */
  readonly stop: (signal: AbortSignal) => Promise<Pick<FaultEnd, 'effect' | 'healed'>>;
}

/** The short form of a nemesis. faultline schedules its faults and makes sure that they are healed. */
export type NemesisDraft<Kind extends string = string, Drawn = object> = DraftBase<Kind, Drawn> &
  (ByStart<Kind, Drawn> | ByPrepare<Kind, Drawn>);

interface DraftBase<Kind extends string, Drawn> extends Pick<Nemesis, 'name' | 'description' | 'needs' | 'stateLabel'> {
  /** The kinds of fault, by name. A string is short for `{ description }`. */
  readonly kinds: Readonly<Record<Kind, string | FaultKind>>;
  /** Additional random parameters of a fault, such as a delay. The schema validates them when the fault starts. */
  readonly parameters?: {
    readonly schema: z.ZodType<Drawn>;
    draw(kind: NoInfer<Kind>, random: Random, run: Run): object;
  };
  /** Replaces the usual schedule. A start whose value is null means the first kind, with the nodes in their order. */
  schedule?(run: Run, random: Random): Generator;
  /** If set, no fault starts until all earlier ones have been healed. */
  readonly oneAtATime?: true;
}

interface ByStart<Kind extends string, Drawn> {
  /** Injects one fault into the nodes that its kind selects, and returns `{ stop }` to heal it. */
  start(
    fault: NoInfer<FaultStart<Kind> & Drawn> & { readonly nodes: readonly [Node, ...Node[]] },
    run: Run,
    signal: AbortSignal,
  ): Promise<StartedFault>;
}

interface ByPrepare<Kind extends string, Drawn> {
  /** Replaces `start` for a fault that selects its own targets, or that must be healed even if only partly injected. */
  prepare(fault: NoInfer<FaultStart<Kind> & Drawn>, run: Run): Fault;
}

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
  start: METHOD.optional(),
  prepare: METHOD.optional(),
});
const START = z.object({ kind: z.string(), order: z.array(z.string()).min(1), scope: scopeSchema.exactOptional() });

/**
 * Defines a nemesis, the component that injects faults. Use the short form (see docs/use/your-own-nemesis.md), or
 * provide `create` for full control. Throws FaultlineError `bad-plugin` (usage) if the definition is invalid.
 */
export function defineNemesis<Kind extends string, Drawn = object>(draft: NemesisDraft<Kind, Drawn>): Nemesis;
export function defineNemesis(nemesis: Nemesis): Nemesis;
export function defineNemesis(draft: Nemesis | NemesisDraft): Nemesis {
  if ('create' in draft || !('start' in draft || 'prepare' in draft)) return checked('nemesis', draft);
  assertShape('nemesis', DRAFT, draft);
  const { name, description, needs, stateLabel } = draft;
  const drawFault: Nemesis['drawFault'] = (kind, random, run) => drawParameters(draft, kind, random, run);
  return checked('nemesis', {
    ...(draft.schedule === undefined && { drawFault }),
    name,
    description,
    needs,
    ...(stateLabel !== undefined && { stateLabel }),
    ...kindFields(draft),
    create: (run) => lifecycleOf(draft, run),
  });
}

/** Returns undefined if the run cannot have a fault of this kind. */
function drawParameters(draft: NemesisDraft, kind: string, random: Random, run: Run): object | undefined {
  const isPossible = possibleKinds(draft, run, [kind]).some(({ name }) => name === kind);
  if (!isPossible) return undefined;
  return draft.parameters?.draw(parseKind(draft, kind).kind, random, run) ?? {};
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
    prepare: async (value) => {
      const parsed = parseStart(draft, run, value);
      const kind = spelledOut(draft.kinds[parsed.kind] ?? '');
      const spared = sparedNodes(draft, kind, run);
      const scope = kind.atLeader === true ? turns.next(parsed.scope, spared) : parsed.scope;
      const start = { ...parsed, ...(scope && { scope }), order: orderWithin(parsed.order, scope, spared) };
      const view = within(run, start.scope);
      const fault = 'prepare' in draft ? draft.prepare(start, view) : new PlainFault(draft, view, start);
      return start.scope === undefined ? fault : recordingScope(fault, start.scope);
    },
  });
}

/** The nodes of the tiers that a kind of fault must not hit. */
function sparedNodes(draft: NemesisDraft, { needs = [], hits }: FaultKind, run: Run): readonly string[] {
  const demands = { needs: [...draft.needs, ...needs], hits };
  return (run.tiers ?? []).flatMap((tier) => (whySpared(tier, demands, run.damage) === undefined ? [] : tier.nodes));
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

function spelledOut(kind: string | FaultKind): FaultKind {
  return typeof kind === 'string' ? { description: kind } : kind;
}

/** A plug-in's own kind may have a colon in its name. */
function parseKind({ kinds }: NemesisDraft, text: string): ReturnType<typeof splitKind> {
  return text in kinds ? { kind: text } : splitKind(text);
}

function usualSchedule(draft: NemesisDraft, run: Run, random: Random): Generator {
  const nodes = run.cluster.nodes.map(({ name }) => name);
  return faultSchedule({
    random,
    pace: paceFor(run, draft.name),
    kinds: possibleKinds(draft, run, run.paces?.[draft.name]?.kinds ?? []),
    choose: (kind, chance) => ({
      kind,
      order: chance.shuffle(nodes),
      ...draft.parameters?.draw(parseKind(draft, kind).kind, chance, run),
    }),
  });
}

/** The kinds whose conditions the run meets, and that its system promises to survive. `asked` has the named kinds. */
function possibleKinds(draft: NemesisDraft, run: Run, asked: readonly string[]): readonly ScheduledKind[] {
  const { cluster, system } = run;
  // The only node of a tier still has other nodes to be cut off from.
  const size = Math.max(nodesInScope(run).length, Math.min(2, cluster.nodes.length));
  const isSupported = (need: Capability): boolean =>
    cluster.supports(need) || system.capabilities?.includes(need) === true;
  return Object.entries(draft.kinds).flatMap(([name, kind]) => {
    const { minNodes = 1, needs = [], when, onlyIfNamed = false, favored, lengthFactor = 1 } = spelledOut(kind);
    if (minNodes > size || system.unbearable?.[`${draft.name} ${name}`] !== undefined) return [];
    if (!needs.every(isSupported) || when?.(run) === false) return [];
    const spared = sparedNodes(draft, spelledOut(kind), run);
    if (nodesInScope(run).every((node) => spared.includes(node.name))) return [];
    const mustBeNamed = typeof onlyIfNamed === 'function' ? onlyIfNamed(run) : onlyIfNamed;
    const names = mustBeNamed ? asked.filter((text) => parseKind(draft, text).kind === name) : [name];
    if (names.length === 0) return [];
    const factor = typeof lengthFactor === 'number' ? lengthFactor : lengthFactor(run);
    return names.map((name) => ({ name, lengthFactor: factor, isFavored: favored?.(run) ?? onlyIfNamed !== false }));
  });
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
