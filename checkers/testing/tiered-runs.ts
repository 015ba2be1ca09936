/** Building blocks for histories of systems with tiers and groups. Times are in seconds. */
import { USUAL_TRAITS } from '../../src/history/harm.js';
import type { CheckContext, History, Op, Tier } from '../../src/internal.js';
import type { Event } from './run-events.js';
import { CONTEXT, history } from './script.js';

/** `tier('volume', 'n4 n5')` has no clients and keeps data, unless `traits` says otherwise. */
export function tier(name: string, nodes: string, traits: Partial<Tier> = {}): Tier {
  return { name, nodes: nodes.split(' '), hasClients: false, keepsData: true, ...traits };
}

export const GATEWAY = { hasClients: true, keepsData: false };

export function note(second: number, process: 'monitor' | 'runner', f: string, value: unknown): readonly Event[] {
  return [{ time: second * 1e9, process, type: 'info', f, value }];
}

export function leads(second: number, node: string, group?: string): readonly Event[] {
  return note(second, 'monitor', 'leader', { node, term: String(second), ...(group !== undefined && { group }) });
}

export function write(second: number, type: Op['type'] = 'ok'): readonly Event[] {
  const call = { process: Math.round(second * 100), f: 'write', value: 1 };
  return [
    { ...call, time: second * 1e9, type: 'invoke' },
    { ...call, time: (second + 0.01) * 1e9, type },
  ];
}

/** A fault that took effect and was healed. */
export function fault(nemesis: string, targets: string, from: number, to: number, more = {}): readonly Event[] {
  const process = `nemesis/${nemesis}`;
  const seen = { observed: true, evidence: '' };
  const value = { kind: 'one', targets: targets.split(' '), ...more };
  return [
    { time: from * 1e9, process, type: 'invoke', f: 'start', value },
    { time: from * 1e9, process, type: 'info', f: 'start', value },
    { time: to * 1e9, process, type: 'invoke', f: 'stop', value: null },
    { time: to * 1e9, process, type: 'info', f: 'stop', value: { effect: seen, healed: seen, ...value } },
  ];
}

/** A partition that cuts the links between `targets` and `others` in both directions. */
export function cut(targets: string, others: string, from: number, to: number, more = {}): readonly Event[] {
  const deaf = (side: string, unheard: string) => side.split(' ').map((node) => [node, unheard.split(' ')] as const);
  const grudge = Object.fromEntries([...deaf(targets, others), ...deaf(others, targets)]);
  return fault('partition', targets, from, to, { grudge, ...more });
}

/** The same cut as the kind `between` records it. */
export function between(a: string, b: string, from: number, to: number): readonly Event[] {
  return cut(a, b, from, to, { kind: `between:${a.replaceAll(' ', '+')}/${b.replaceAll(' ', '+')}` });
}

export function historyOf(events: readonly (readonly Event[])[]): History {
  return history(...events.flat().sort((a, b) => a.time - b.time));
}

/** The context of a run that requested exactly the nemeses in its history. `layout` may be a number of equal nodes. */
export function contextOf({ ops }: History, layout: number | readonly Tier[]): CheckContext {
  const tiers = typeof layout === 'number' ? undefined : layout;
  const count = typeof layout === 'number' ? layout : layout.flatMap(({ nodes }) => nodes).length;
  const nemeses = new Set(ops.flatMap(({ process }) => /^nemesis\/(.*)/.exec(String(process))?.[1] ?? []));
  return {
    ...CONTEXT,
    nodes: Array.from({ length: count }, (_, i) => `n${i + 1}`),
    tiers,
    withoutData: tiers?.flatMap(({ nodes, hasClients }) => (hasClients ? [] : nodes)) ?? [],
    nemeses: [...nemeses],
    nemesisTraits: USUAL_TRAITS,
    timing: { failover: true, namesLeader: true, quietMs: 10_000, adaptsBound: true },
  };
}
