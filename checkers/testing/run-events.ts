/** Building blocks for histories of whole runs: client operations, phases and faults. */
import type { CheckContext, History, Op } from '../../src/internal.js';
import { CONTEXT, history } from './script.js';

export type Event = Omit<Op, 'index'>;

export const NODES = ['n1', 'n2', 'n3'];
export const context: CheckContext = { ...CONTEXT, nodes: NODES, nemeses: ['partition'] };

/** Client operations from `ms` on, lasting 1 ms. */
export function op(
  ms: number,
  process: number,
  f: string,
  type: 'ok' | 'fail' | 'info' | 'open',
  more: Partial<Op> = {},
): readonly Event[] {
  const invoke: Event = {
    time: ms * 1e6,
    process,
    type: 'invoke',
    f,
    value: 1,
    node: NODES[process % 3] ?? 'n1',
    ...more,
  };
  return type === 'open' ? [invoke] : [invoke, { ...invoke, time: (ms + 1) * 1e6, type }];
}

export function phase(ms: number, value: string): Event {
  return { time: ms * 1e6, process: 'runner', type: 'info', f: 'phase', value };
}

export function nemesis(ms: number, f: 'start' | 'stop', value: unknown, name = 'partition'): readonly Event[] {
  const invoke: Event = { time: ms * 1e6, process: `nemesis/${name}`, type: 'invoke', f, value: null };
  return [invoke, { ...invoke, type: 'info', value }];
}

export const seen = { observed: true, evidence: 'seen' };
export const unseen = { observed: false, evidence: 'nothing changed' };
export const cut = { kind: 'one', targets: ['n1'] };
export const cutEnd = { ...cut, effect: seen, healed: seen };

export function run(finals: readonly Event[], end = 3000): History {
  return history(
    phase(0, 'load'),
    ...op(10, 0, 'write', 'ok'),
    ...op(20, 1, 'write', 'ok'),
    ...op(30, 2, 'write', 'ok'),
    phase(100, 'heal'),
    phase(200, 'final'),
    ...finals,
    phase(end, 'done'),
  );
}
