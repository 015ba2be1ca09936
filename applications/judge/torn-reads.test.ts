import { expect, it } from 'vitest';
import type { Operation } from '../../src/history/op.js';
import { NS_PER_S } from '../../src/time/clock.js';
import { failureIn } from './failure.js';

/** A call from one second to another, with a request for each status. */
function call(f: string, from: number, to: number, statuses: readonly (number | undefined)[]): Operation {
  const method = f === 'read' ? 'GET' : 'POST';
  const requests = statuses.map((status) => ({ method, path: '/', node: 'n1', ...(status && { status }) }));
  const at = (second: number) => ({ process: from, f, value: 101, index: second, time: second * NS_PER_S });
  const type = statuses.at(-1) === 200 ? 'ok' : 'info';
  return { invoke: { ...at(from), type: 'invoke' }, completion: { ...at(to), type, requests } };
}

const RULES = {
  always: { always: (sum: number) => sum === 100 },
  model: {
    model: class {
      read = () => 100;
    },
  },
};

it.each([
  ['overlaps a transfer', [call('move', 1, 3, [200]), call('read', 2, 4, [200, 200])], false],
  ['follows a transfer', [call('move', 1, 2, [200]), call('read', 3, 4, [200, 200])], true],
  ['follows one that got a 500', [call('move', 1, 2, [500]), call('read', 3, 4, [200, 200])], true],
  ['closely follows one that may go on', [call('move', 1, 2, [undefined]), call('read', 3, 4, [200, 200])], false],
  ['comes long after such a one', [call('move', 1, 2, [undefined]), call('read', 30, 31, [200, 200])], true],
  ['has a single request', [call('move', 1, 3, [200]), call('read', 2, 4, [200])], true],
  ['was only repeated after a login', [call('move', 1, 3, [200]), call('read', 2, 4, [401, 200])], true],
])('decides whether a wrong sum counts if its read %s', (_, round, counts) => {
  for (const [name, rule] of Object.entries(RULES)) {
    const failure = failureIn({ name, calls: 2, actions: {}, ...rule }, round, 5000);
    expect(failure).toEqual(counts ? expect.objectContaining({ broken: name }) : undefined);
  }
});
