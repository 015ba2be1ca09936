import { describe, expect, it } from 'vitest';
import { run } from '../../../tests/support/command.js';

type Access = readonly [f: 'r' | 'w', variable: number, version: number | null];
type Writer = (accesses: readonly Access[], committed?: boolean) => object;

const tagged: Writer = (accesses, committed = true) => ({
  events: accesses.map(([f, variable, version]) => ({ [f === 'r' ? 'Read' : 'Write']: { variable, version } })),
  committed,
});
const compact: Writer = (events, committed = true) => ({ committed, events });
const old: Writer = (accesses, success = true) => ({
  events: accesses.map(([f, variable, value]) => ({ write: f === 'w', variable, value: value ?? 0, success })),
  success,
});
const wrapped = (data: unknown): object => ({
  params: { id: 0, n_node: 2 },
  info: 'generated',
  start: 1,
  end: 2,
  data,
});

async function check(text: string, ...flags: string[]) {
  const { code, out, err } = await run(['check', '-', '--model', 'multi-register', ...flags], text);
  return { code, text: (out + err).replace(/\s+/g, ' ') };
}

describe.each<[string, Writer, (sessions: unknown) => string]>([
  ['sessions', tagged, (sessions) => JSON.stringify(sessions, null, 1)],
  ['tuples on one line', compact, (sessions) => JSON.stringify(sessions)],
  ['a wrapper', tagged, (sessions) => JSON.stringify(wrapped(sessions), null, 2)],
  ['an old wrapper on one line', old, (sessions) => JSON.stringify(wrapped(sessions))],
])('%s', (_, txn, write) => {
  // A history in which no write is seen proves nothing.
  const seen = [txn([['w', 9, 1]]), txn([['r', 9, 1]])];
  const codeOf = async (...sessions: object[][]): Promise<number> => (await check(write([...sessions, seen]))).code;

  it('keeps the order within a session, and none between sessions', async () => {
    const [writer, reader] = [txn([['w', 3, 1]]), txn([['r', 3, null]])];
    expect([await codeOf([], [writer], [reader]), await codeOf([writer, reader])]).toEqual([0, 1]);
  });

  it('finds a read of an aborted write', async () => {
    const reader = [txn([['r', 3, 1]])];
    const codes = [await codeOf(reader, [txn([['w', 3, 1]])]), await codeOf(reader, [txn([['w', 3, 1]], false)])];
    expect(codes).toEqual([0, 1]);
  });

  it('takes version 0 for the initial state, unless it is written', async () => {
    const reader = txn([['r', 3, 0]]);
    expect([await codeOf([reader, txn([['w', 3, 1]])]), await codeOf([txn([['w', 3, 0]]), reader])]).toEqual([0, 0]);
  });
});

it.each([
  ['[[{"events":[]}]]', 'session 0, transaction 0: expected "committed": true or false'],
  ['[[{"events":[],"committed":true}],7]', 'session 1: expected a list of transactions, found 7'],
  ['[[{"events":[["w",1,null]],"committed":true}]]', 'expected a read or a write'],
  ['[[{"events":[{"Delete":{"variable":1}}],"committed":true}]]', 'expected a read or a write'],
  ['[[{"events":[],\n"committed":true},]]', 'standard input:2:19: not JSON'],
  ['[[{"process":0,"type":"invoke","f":"read"}]]', 'this JSON has a nested list in place of an event'],
])('refuses %s', async (text, message) => {
  expect(await check(text)).toEqual({ code: 254, text: expect.stringContaining(message) as string });
});
