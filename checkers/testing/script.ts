import { History, parseJson, type CheckContext, type Op } from '../../src/internal.js';

/**
 * Events from lines `process f json` (an invocation) or `process ok|fail|info json`; the time of event i is i
 * milliseconds.
 */
export function script(...lines: readonly string[]): readonly Op[] {
  const asked = new Map<number, string>();
  return lines.map((line, index) => {
    const [process = '', word = '', json = 'null'] = line.split(' ');
    const completes = word === 'ok' || word === 'fail' || word === 'info';
    if (!completes) asked.set(Number(process), word);
    const f = asked.get(Number(process)) ?? '';
    return {
      index,
      time: index * 1e6,
      process: Number(process),
      type: completes ? word : 'invoke',
      f,
      value: parseJson(json),
    };
  });
}

/** Builds a history from events, numbering them consecutively. */
export function history(...events: readonly (Omit<Op, 'index'> & { readonly index?: number })[]): History {
  return History.from(events.map((event, index) => ({ ...event, index })));
}

/** A context whose limits are high enough for all tests. */
export const CONTEXT: CheckContext = {
  timeLimitMs: 20_000,
  memoryLimitBytes: 2 ** 29,
  nodes: [],
  nemeses: [],
  livenessBoundMs: 1000,
};
