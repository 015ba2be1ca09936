import { namesNodes } from '../../../src/history/node-groups.js';
import { scopeIn } from '../../../src/history/scope.js';
import { faultNote } from '../../../src/history/faults.js';
import type { StoredPlan, StoredScript, StoredTimedOp, TimedStep } from '../../../runner/store/schema.js';
import { retimed, scriptedSteps, scriptRound } from '../../../runner/store/script.js';

/** A scripted operation and its phase. */
export interface PlacedOp {
  readonly phase: 'load' | 'core' | 'final';
  readonly op: StoredTimedOp;
}

export type ScriptedPlan = StoredPlan & { readonly script: StoredScript };

/** All client operations of a script, in order. */
export function placedOps({ script }: ScriptedPlan): readonly PlacedOp[] {
  const placed = (phase: PlacedOp['phase'], ops: readonly StoredTimedOp[] = []): readonly PlacedOp[] =>
    ops.map((op) => ({ phase, op }));
  return [...placed('load', script.load), ...placed('core', script.core?.ops), ...placed('final', script.final)];
}

/** Replaces parts of the plan's script. */
export function withScript(plan: ScriptedPlan, parts: StoredScript): ScriptedPlan {
  return { ...plan, script: { ...plan.script, ...parts } };
}

/** Replaces the plan's operations. */
export function withOps(plan: ScriptedPlan, placed: readonly PlacedOp[]): ScriptedPlan {
  const of = (phase: PlacedOp['phase']): StoredTimedOp[] =>
    placed.filter((each) => each.phase === phase).map(({ op }) => op);
  const { core = null } = plan.script;
  return fitted(withScript(plan, { load: of('load'), final: of('final'), core: core && { ...core, ops: of('core') } }));
}

/** Drops the operations that `keeps` rejects. */
export function keepingOps(plan: ScriptedPlan, keeps: (placed: PlacedOp) => boolean): ScriptedPlan {
  return withOps(plan, placedOps(plan).filter(keeps));
}

/** Replaces the plan's faults, and drops nemeses that have none left. */
export function withFaults(plan: ScriptedPlan, steps: readonly TimedStep[]): ScriptedPlan {
  return fitted({
    ...plan,
    nemeses: plan.nemeses.filter((name) => steps.some(({ fault }) => fault === name)),
    script: { ...plan.script, round: scriptRound(steps) },
  });
}

/** How long the load phase continues after its last scheduled event. */
const TAIL_MS = 100;

/** Fits the length of the load phase to its last scheduled event. */
export function fitted(plan: ScriptedPlan): ScriptedPlan {
  const { load = [] } = plan.script;
  const last = Math.max(
    0,
    ...load.map(({ atMs, pauseMs = 0 }) => atMs + pauseMs),
    ...scriptedSteps(plan).map(({ to }) => to.atMs),
  );
  return { ...plan, timeMs: Math.ceil(last) + TAIL_MS };
}

/** Shortens every idle gap to at most `gapMs` milliseconds. */
export function squeezed(plan: ScriptedPlan, gapMs: number): ScriptedPlan {
  const { load = [], final = [], core = null } = plan.script;
  const steps = scriptedSteps(plan);
  const timesOf = (ops: readonly StoredTimedOp[]): number[] => ops.map(({ atMs }) => atMs);
  const moved = (ops: readonly StoredTimedOp[], map = compressor(timesOf(ops), gapMs)): StoredTimedOp[] =>
    ops.map((op) => ({ ...op, atMs: map(op.atMs) }));
  const inLoad = compressor([...timesOf(load), ...steps.flatMap(({ from, to }) => [from.atMs, to.atMs])], gapMs);
  return fitted(
    withScript(plan, {
      load: moved(load, inLoad),
      round: scriptRound(steps.map((step) => retimed(step, inLoad))),
      final: moved(final),
      core: core && { ...core, ops: moved(core.ops) },
    }),
  );
}

function compressor(moments: readonly number[], gapMs: number): (ms: number) => number {
  const sorted = [...new Set([0, ...moments])].sort((a, b) => a - b);
  const mapped = new Map<number, number>();
  let at = 0;
  sorted.forEach((moment, i) => {
    at += i === 0 ? 0 : Math.min(gapMs, moment - (sorted[i - 1] ?? 0));
    mapped.set(moment, at);
  });
  return (ms) => mapped.get(ms) ?? ms;
}

/** The nodes that the script's clients connect to. */
function nodesIn(plan: ScriptedPlan): readonly string[] {
  const ofThreads = placedOps(plan).map(({ op }) => `n${(op.thread % plan.nodes) + 1}`);
  return [...new Set(ofThreads)].sort();
}

/** Moves the plan to fewer nodes and renumbers them. Returns undefined if the script needs more nodes. */
export function onFewerNodes(plan: ScriptedPlan, nodes: number): ScriptedPlan | undefined {
  // A node's number decides its tier.
  if (plan.tiers !== undefined) return undefined;
  const used = nodesIn(plan);
  // A fault with named targets must keep its nodes and their names.
  const hasNames = (value: unknown): boolean =>
    namesNodes(faultNote(value)?.kind ?? '') || scopeIn(value) !== undefined;
  const isNamed = scriptedSteps(plan).some(({ value }) => hasNames(value));
  if (isNamed || used.length > nodes || plan.nodes <= nodes) return undefined;
  const all = Array.from({ length: plan.nodes }, (_, i) => `n${i + 1}`);
  const kept = [...used, ...all.filter((name) => !used.includes(name))].slice(0, nodes).sort();
  const names = new Map(kept.map((name, i) => [name, `n${i + 1}`]));
  const perNode = Math.ceil(plan.concurrency / plan.nodes);
  const thread = (old: number): number => {
    const place = Number((names.get(`n${(old % plan.nodes) + 1}`) ?? 'n1').slice(1)) - 1;
    return place + nodes * Math.floor(old / plan.nodes);
  };
  const moved = withOps(
    plan,
    placedOps(plan).map(({ phase, op }) => ({ phase, op: { ...op, thread: thread(op.thread) } })),
  );
  const { core = null } = moved.script;
  const ailments = Object.entries(core?.ailments ?? {}).flatMap(([name, ailment]) =>
    names.has(name) ? [[names.get(name) as string, ailment] as const] : [],
  );
  const quorum = core?.core.flatMap((name) => names.get(name) ?? []) ?? [];
  const parts = {
    round: scriptRound(scriptedSteps(plan).map((step) => ({ ...step, value: renamed(step.value, names) }))),
    core: core && { ...core, core: quorum, ailments: Object.fromEntries(ailments) },
  };
  return withScript({ ...moved, nodes, concurrency: perNode * nodes }, parts);
}

/** Renames the nodes in a value's lists, and drops those that were removed. */
function renamed(value: unknown, names: ReadonlyMap<string, string>): unknown {
  if (Array.isArray(value))
    return value.flatMap((item: unknown) => {
      const isNode = typeof item === 'string' && /^n\d+$/.test(item);
      return isNode ? (names.get(item) ?? []) : [renamed(item, names)];
    });
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, renamed(item, names)]));
}
