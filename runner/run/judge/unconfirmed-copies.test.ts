import { expect, it } from 'vitest';
import { nemesis, type Event } from '../../../checkers/testing/run-events.js';
import { History } from '../../../src/history/history.js';
import type { CheckContext, Checker } from '../../../src/plugin/checker.js';
import { COPIES_UNSEEN } from '../../store/wait-notes.js';
import { unlessCopiesUnseen } from './unconfirmed-copies.js';

const UNSEEN: Event = { time: 0, process: 'runner', type: 'info', f: COPIES_UNSEEN, value: null };

/** Kills the nodes in turn, which takes four events each, and has a checker find something at an event. */
async function verdictOf(killed: readonly string[], found: number, notes: readonly Event[]) {
  const kills = killed
    .flatMap((node, i) => ['start', 'stop'].flatMap((f) => nemesis(i, f as 'start', { kind: 'one', targets: [node] })))
    .map((event) => ({ ...event, process: 'nemesis/kill' }));
  const history = History.from([...kills, ...notes].map((event, index) => ({ ...event, index })));
  const result = { valid: false, summary: '', anomalies: [{ kind: 'stale-read', message: '', ops: [0, found] }] };
  const checker: Checker = { name: 'some', description: '', judges: 'safety', check: async () => result };
  return (await unlessCopiesUnseen([checker], history)[0]?.check(history, {} as CheckContext))?.valid;
}

it.each([
  ['after the loss of a second node is in doubt', ['n1', 'n2'], 7, [UNSEEN], 'unknown'],
  ['before that loss stands', ['n1', 'n2'], 3, [UNSEEN], false],
  ['stands if only one node was ever lost', ['n1', 'n1'], 7, [UNSEEN], false],
  ['stands if the copies were seen', ['n1', 'n2'], 7, [], false],
])('a wrong answer %s', async (_, killed, found, notes, expected) => {
  expect(await verdictOf(killed, found, notes)).toBe(expected);
});
