/** Fixed histories of runs in which a broker mishandles a message while n1 is killed. */
import { History, NS_PER_MS, type Op } from '../../../src/internal.js';

/** A call that succeeds: process, node, name, argument and result. */
export type Call = readonly [process: number, node: string, f: string, value: unknown, result?: unknown];
export const KILL = 'kill';

/** Events are 100 ms apart. */
export function historyOf(steps: readonly (Call | typeof KILL)[], key?: string): History {
  const events = steps.flatMap((step): Omit<Op, 'index' | 'time'>[] => {
    if (step === KILL) {
      const fault = { process: 'nemesis/kill', value: { kind: 'leader', targets: ['n1'] } };
      return ['start', 'stop'].flatMap((f) => (['invoke', 'info'] as const).map((type) => ({ ...fault, f, type })));
    }
    const [process, node, f, value, result = value] = step;
    const call = { process, node, f, ...(key !== undefined && { key }) };
    return [
      { ...call, type: 'invoke', value },
      { ...call, type: 'ok', value: result },
    ];
  });
  return History.from(events.map((event, index) => ({ ...event, index, time: index * 100 * NS_PER_MS })));
}

/** The records of a poll, from offset 0 on. Undefined leaves a gap. */
export function records(...values: readonly unknown[]): readonly unknown[] {
  return values.flatMap((value, offset) => (value === undefined ? [] : [[offset, value]]));
}
