import type { Key } from '../../../src/history/op.js';
import type { Random } from '../../../src/random/random.js';
import { clusters } from '../../../runner/registry/built-ins.js';
import { retimed, scriptedSteps, scriptRound } from '../../../runner/store/script.js';
import { ddmin } from './ddmin.js';
import {
  fitted,
  onFewerNodes,
  placedOps,
  squeezed,
  withFaults,
  withOps,
  type ScriptedPlan,
  keepingOps,
  withScript,
} from './script-edit.js';
import type { Trials } from './trials.js';

/** One way to shrink a failing plan. It returns a plan that fails in the same way, possibly the original. */
export interface Pass {
  /** A noun phrase for the part being reduced, such as `faults`. */
  readonly name: string;
  shrink(plan: ScriptedPlan, tools: ShrinkTools): Promise<ScriptedPlan>;
}

export interface ShrinkTools {
  readonly trials: Trials;
  readonly random: Random;
  /** The key of the anomaly, if it has one. */
  readonly key: Key | undefined;
  /** The settings that must stay as they are. */
  readonly pinned?: { readonly options: readonly string[]; readonly nodes: boolean } | undefined;
}

/** A candidate that removes a lot is also tried with this many other seeds for the fate of its messages. */
const RESEEDS = 4;

/** Returns the first candidate that fails in the same way. If none does, tries them again with reseeded worlds. */
async function firstOf(
  plan: ScriptedPlan,
  candidates: readonly ScriptedPlan[],
  { trials, random }: ShrinkTools,
  reseeds = RESEEDS,
): Promise<ScriptedPlan> {
  const found = await trials.first(candidates);
  if (found >= 0) return candidates[found] ?? plan;
  const others = reseeded(candidates, { trials, random }, reseeds);
  return others[await trials.first(others)] ?? plan;
}

/** Returns `count` copies of each simulated plan, with other seeds for the fate of its messages. */
export function reseeded(
  plans: readonly ScriptedPlan[],
  { trials, random }: Omit<ShrinkTools, 'key'>,
  count: number,
): readonly ScriptedPlan[] {
  return plans.flatMap((plan, i) => {
    const virtual = clusters[plan.cluster]?.virtual;
    if (virtual === undefined) return [];
    return Array.from({ length: count }, (_, n) => ({
      ...plan,
      world: virtual.reseed(plan.world, random.fork(`${trials.count} ${i} ${n}`)),
    }));
  });
}

const otherKeys: Pass = {
  name: 'other keys',
  shrink: (plan, tools) =>
    tools.key === undefined
      ? Promise.resolve(plan)
      : firstOf(plan, [keepingOps(plan, ({ op }) => op.key === tools.key)], tools),
};

const phases: Pass = {
  name: 'phases',
  shrink: async (plan, tools) => {
    const without = await firstOf(plan, [withScript(plan, { core: null, final: [] })], tools, 1);
    if (without !== plan) return without;
    const noCore = plan.script.core === null ? plan : await firstOf(plan, [withScript(plan, { core: null })], tools, 1);
    return (noCore.script.final ?? []).length === 0
      ? noCore
      : firstOf(noCore, [withScript(noCore, { final: [] })], tools, 1);
  },
};

/** Tries to cut off the end of the load phase: half of it, then a quarter of the rest, then a tenth. */
const lateThings: Pass = {
  name: 'end of the load',
  shrink: async (plan, tools) => {
    let kept = plan;
    for (const part of [0.5, 0.75, 0.9]) {
      const end = kept.timeMs * part;
      const early = scriptedSteps(kept)
        .filter(({ from }) => from.atMs < end)
        .map((step) => retimed(step, (ms) => Math.min(ms, end)));
      const candidate = keepingOps(withFaults(kept, early), ({ phase, op }) => phase !== 'load' || op.atMs < end);
      if ((await tools.trials.first([candidate])) === 0) kept = candidate;
    }
    return kept;
  },
};

const faults: Pass = {
  name: 'faults',
  shrink: async (plan, { trials }) =>
    withFaults(
      plan,
      await ddmin(scriptedSteps(plan), (candidates) => trials.first(candidates.map((each) => withFaults(plan, each)))),
    ),
};

const clients: Pass = {
  name: 'clients',
  shrink: async (plan, { trials }) => {
    const threads = [...new Set(placedOps(plan).map(({ op }) => op.thread))];
    const of = (kept: readonly number[]): ScriptedPlan => keepingOps(plan, ({ op }) => kept.includes(op.thread));
    return of(await ddmin(threads, (candidates) => trials.first(candidates.map(of))));
  },
};

const operations: Pass = {
  name: 'operations',
  shrink: async (plan, { trials }) =>
    withOps(
      plan,
      await ddmin(placedOps(plan), (candidates) => trials.first(candidates.map((each) => withOps(plan, each)))),
    ),
};

/** Removes the simulated world's disturbances, all at once or else one at a time. */
const world: Pass = {
  name: 'background faults',
  shrink: async (plan, tools) => {
    const virtual = clusters[plan.cluster]?.virtual;
    if (virtual === undefined) return plan;
    const steps = virtual.calmer(plan.world);
    let kept = plan;
    for (const calm of steps.whole) {
      kept = await firstOf(kept, [{ ...kept, world: calm }], tools);
      if (kept !== plan) return kept;
    }
    for (const calmer of steps.single) kept = await firstOf(kept, [{ ...kept, world: calmer(kept.world) }], tools, 2);
    return kept;
  },
};

/** The maximum number of times that the period of message disturbances is halved. */
const HALVINGS = 6;

/** Confines message disturbances to as few links and as short a period as possible. */
const messages: Pass = {
  name: 'message faults',
  shrink: async (plan, { trials }) => {
    const virtual = clusters[plan.cluster]?.virtual;
    if (virtual === undefined) return plan;
    const on = (links: readonly string[]): ScriptedPlan => ({ ...plan, world: virtual.confine(plan.world, { links }) });
    const links = virtual.troubledLinks(plan.world, plan.nodes);
    const few = links.length === 0 ? links : await ddmin(links, (candidates) => trials.first(candidates.map(on)));
    let kept = few.length === links.length ? plan : on(few);
    let from = 0;
    let to = kept.timeMs + 1000;
    for (let i = 0; few.length > 0 && i < HALVINGS; i++) {
      const middle = (from + to) / 2;
      const halves = (
        [
          [from, middle],
          [middle, to],
        ] as const
      ).map((timeMs) => ({ timeMs, plan: { ...kept, world: virtual.confine(kept.world, { timeMs }) } }));
      const half = halves[await trials.first(halves.map((each) => each.plan))];
      if (half === undefined) break;
      kept = half.plan;
      [from, to] = half.timeMs;
    }
    return kept;
  },
};

const options: Pass = {
  name: 'system options',
  shrink: async (plan, tools) => {
    let kept = plan;
    const pinned = ['bugs', ...(tools.pinned?.options ?? [])];
    for (const name of Object.keys(plan.systemOptions).filter((each) => !pinned.includes(each))) {
      const rest = Object.fromEntries(Object.entries(kept.systemOptions).filter(([other]) => other !== name));
      kept = await firstOf(kept, [{ ...kept, systemOptions: rest }], tools, 1);
    }
    return kept;
  },
};

const nodes: Pass = {
  name: 'nodes',
  shrink: async (plan, tools) => {
    const fewer = tools.pinned?.nodes === true ? undefined : onFewerNodes(plan, 3);
    return fewer === undefined ? plan : firstOf(plan, [fewer], tools);
  },
};

const gaps: Pass = {
  name: 'idle time',
  shrink: async (plan, tools) => {
    let kept = plan;
    for (const gapMs of [1000, 400, 150, 50]) {
      const next = await firstOf(kept, [squeezed(kept, gapMs)], tools, 2);
      if (next === kept) break;
      kept = next;
    }
    return kept;
  },
};

const lengths: Pass = {
  name: 'length of faults',
  shrink: async (plan, { trials }) => {
    let kept = plan;
    for (const [i, step] of scriptedSteps(plan).entries()) {
      const fromMs = step.from.atMs;
      for (const part of [0.2, 0.5]) {
        const shortened = retimed(step, (ms) => fromMs + part * (ms - fromMs));
        const shorter = fitted(withScript(kept, { round: scriptRound(scriptedSteps(kept).with(i, shortened)) }));
        if ((await trials.first([shorter])) !== 0) continue;
        kept = shorter;
        break;
      }
    }
    return kept;
  },
};

/** The passes that run once, starting with those that remove the most. */
export const FIRST_PASSES: readonly Pass[] = [
  phases,
  lateThings,
  otherKeys,
  faults,
  clients,
  operations,
  world,
  options,
  nodes,
  messages,
  gaps,
];
/** The passes that repeat until the plan stops shrinking. */
export const LATER_PASSES: readonly Pass[] = [
  phases,
  faults,
  clients,
  operations,
  world,
  messages,
  lengths,
  gaps,
  nodes,
];
