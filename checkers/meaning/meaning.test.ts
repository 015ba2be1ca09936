import { describe, expect, it } from 'vitest';
import { History, parseJson, tableOf, type CheckResult, type Op, type Verdict } from '../../src/internal.js';
import { consistency } from '../consistency/index.js';
import { eventual } from '../eventual/index.js';
import { checkLinearizable, checkPromise, Recorder } from '../library.js';
import { checkerVerdict } from '../testing/checker-verdict.js';
import { linearizable } from '../linearizable/index.js';
import { counter } from '../linearizable/lists-and-counters.js';
import { MODELS, type Guarantee } from '../model-table.js';
import { evidenceIn } from '../stats/evidence.js';
import { CONTEXT } from '../testing/script.js';
import { saysNothingThere } from './replies.js';

/** Calls one after the other by one client: `write 1`, `read > 1`, `read ! not-found`, or `write 1 ?` if in doubt. */
function events(calls: string): readonly Op[] {
  let process = 0;
  return calls.split('; ').flatMap((call, i): Op[] => {
    const [, f = '', argument = 'null', how, answer] = /^(\S+)(?: ([^>!? ]\S*))?(?: ([>!?]) ?(.*))?$/.exec(call) ?? [];
    const value = parseJson(argument);
    const invoke = { index: 2 * i, time: 2 * i, process, type: 'invoke', f, value } as const;
    if (how === '?') process++;
    const end: Partial<Op> =
      how === '!'
        ? { type: 'fail', ...(answer && { error: { code: answer } }) }
        : { type: how === '?' ? 'info' : 'ok', value: how === '>' ? parseJson(answer ?? '') : value };
    return [invoke, { ...invoke, index: 2 * i + 1, time: 2 * i + 1, ...end }];
  });
}

const historyOf = (calls: string): History => History.from([...events(calls)]);

async function check(model: string, calls: string, initial?: unknown): Promise<CheckResult> {
  const [name = '', promise] = model.split('/');
  const { checkTable } = (promise === undefined ? MODELS[name] : MODELS[name]!.promises[promise]) as Guarantee;
  return checkTable?.(tableOf(historyOf(calls).clientOperations()), { ...CONTEXT, initial }) as Promise<CheckResult>;
}

type Case = readonly [model: string, calls: string, valid: Verdict, initial?: unknown];

function verdicts(cases: readonly Case[]): void {
  it.for(cases)('%s: %s is %s', async ([model, calls, valid, initial]) => {
    expect((await check(model, calls, initial)).valid).toBe(valid);
    if (model === 'queue' || model.includes('/') || calls.includes('drain')) return;
    const result = checkLinearizable(events(calls), model, { initial, asRecorded: true, allowUnknown: true });
    expect(checkerVerdict(result)).toBe(valid);
  });
}

describe('an answer that nothing is there', () => {
  verdicts([
    ['register', 'write 6; read ! key-does-not-exist', false],
    ['register', 'read ! key-does-not-exist; write 6; read > 6', true],
    ['register', 'write 6 ?; read ! not-found; read > 6', true],
    ['register', 'write 6 ?; read > 6; read ! not-found', false],
    ['register', 'write 6; read ! timeout; read !; read ! enotfound; read > 6', true],
    ['register', 'write 6; read ! 404', 'unknown'],
    ['register', 'read ! 404; write 6; write 7; read ! 404; read > 6', false],
    ['register', 'read ! not-found; read > 0; write 6; read > 6', true, 0],
    ['register', 'read > "not-found"; write 6; read > 6', true],
    ['register', 'write "empty"; read > "empty"', true],
    ['register/sequential', 'write 6; read ! no-such-key', false],
    ['register/read-your-writes', 'write 6; read ! no-such-key', false],
    ['register/monotonic-writes', 'write 6; read ! no-such-key', true],
    ['cas-register', 'write 6; cas [6,7] ! key-does-not-exist', false],
    ['cas-register', 'cas [6,7] ! key-does-not-exist; write 6; cas [5,7] ! precondition-failed', true],
    ['cas-register', 'write 6; cas [5,7] ! not-found', 'unknown'],
    ['cas-register', 'write 6; cas [5,7] !; cas [6,7] ! not-found', false],
    ['cas-register', 'write 6; cas [5,7] ! connection-refused; cas [5,7] ! not-found', 'unknown'],
    ['kv', 'put "a"; get ! ErrNoKey', false],
    ['kv', 'get ! ErrNoKey; append "a"; get > "a"', true],
    ['set', 'add 6; read ! not-found', false],
    ['set', 'add 6; remove 6 ! not-found', false],
    ['set', 'add 6; remove 7 ! not-found; read > [6]', true],
    ['append-list', 'append 6; read ! not-found', false],
    ['counter', 'add 6; read ! not-found', false],
    ['counter', 'read ! not-found; add 6; read > 6', true],
    ['fifo-queue', 'enqueue 6; dequeue ! empty', false],
    ['fifo-queue', 'enqueue 6; dequeue > 6; dequeue ! empty; dequeue > "empty"', true],
    ['fifo-queue', 'enqueue 6; dequeue ?; dequeue ! empty', true],
    ['fifo-queue', 'enqueue 6; dequeue ! empty; drain > [6]', false],
    ['unordered-queue', 'enqueue 6; dequeue ! exhausted; dequeue > 6', 'unknown'],
    ['queue', 'enqueue 6; dequeue ! empty; dequeue > 6; drain > []', true],
    ['stack', 'push 6; pop ! EmptyStackException', false],
    ['priority-queue', 'insert 6; extract-min ! empty', false],
  ]);

  it.each([
    ['["key-does-not-exist","key","does","not","exist"]', '', 'surely'],
    ['{"errorCode":100,"message":"Key not found"}', '', 'surely'],
    ['["not-found",7,"n2"]', '', 'surely'],
    ['KEY_NOT_FOUND', '', 'surely'],
    ['NoSuchKey', '', 'surely'],
    ['error', 'not found', 'surely'],
    ['{"code":20}', '', 'maybe'],
    ['not-found', 'table "registers" is not there yet', undefined],
    ['leader-not-found', '', undefined],
    ['error', 'host key not found', undefined],
    ['timeout', 'key not found in the cache', undefined],
    ['er-key-not-found', 'Cannot find record', undefined],
    ['KeyNotFound', 'No keys found for HMAC', undefined],
    ['no-node', '', 'maybe'],
    ['ErrKeyNotFound', '', 'surely'],
    ['error', 'key "colour" does not exist', 'surely'],
    ['error', 'Key r/17 not found', 'surely'],
    ['KeeperException$NoNodeException', '', 'surely'],
    ['NoNodeAvailableException', '', undefined],
    ['error', 'no such keyspace', undefined],
    ['error', 'key range not found', undefined],
    ['error', 'routing key not found', undefined],
    ['not-found', 'stream "registers" was not found', undefined],
    ['open-failed', 'NoNode for /service/current', undefined],
    ['no-primary', 'n1: key not found', undefined],
    ['resource-exhausted', '', undefined],
    ['error', 'empty reply from server', undefined],
  ])('takes the error %s %s of a read as %s', (code, message, certainty) => {
    expect(saysNothingThere('read', { code, message })).toBe(certainty);
  });

  it('is shown as it was recorded', async () => {
    const [finding] = (await check('cas-register', 'write 6; cas [6,7] ! no-such-key')).anomalies;
    expect(finding?.brief).toBe('The system answered cas with "no-such-key", although 6 had been written.');
    expect(finding?.message).toContain('cas 6 → 7 → "no-such-key" (#2–#3, process 0, failed)');
  });

  it('is not shown as a total that the system returned', async () => {
    const [finding] = (await check('counter', 'add 6; read ! not-found')).anomalies;
    expect(finding?.brief).toContain('answered "not-found", which is a total of 0');
  });

  it('is shown by its message if its code says nothing', () => {
    const error = { code: 'exception', message: 'no such key' };
    const history = events('write 6; read !').map((op) => (op.type === 'fail' ? { ...op, error } : op));
    expect(checkLinearizable(history, 'register').anomalies[0]?.brief).toContain('with "no such key"');
  });

  it('counts as a read, and is not left out', () => {
    const table = tableOf(historyOf('read ! not-found; write 6; read ! timeout').clientOperations());
    expect(evidenceIn(table, [MODELS['register']?.sequential ?? []].flat())).toMatchObject({
      failed: 1,
      lack: undefined,
    });
  });

  it('counts in runs', async () => {
    const run = { ...CONTEXT, nodes: ['n1'] };
    for (const checker of [linearizable({ model: 'register' }), consistency({ level: 'sequential' })])
      expect((await checker.check(historyOf('write 6; read ! not-found'), run)).valid).toBe(false);
    expect((await counter.check(historyOf('add 6; read ! not-found'), run)).valid).toBe(false);
  });

  it.each<[string, string, string | undefined, boolean]>([
    ['read', 'exception', 'Not Found', true],
    ['read', 'not-found', 'nothing answers at this address', true],
    ['read', 'http-404', undefined, true],
    ['read', 'no-node', 'there is no node to connect to', true],
    ['read', 'enotfound', 'getaddrinfo ENOTFOUND n2', true],
    ['read', 'exception', 'empty', true],
    ['read', 'open-failed', 'key not found', true],
    ['cas', 'not-found', undefined, true],
    ['cas', 'row-not-found', undefined, true],
    ['dequeue', 'exception', 'empty', true],
    ['dequeue', 'no-message', undefined, true],
    ['read', 'exception', 'store: key not found', false],
    ['cas', 'key-not-found', undefined, false],
    ['dequeue', 'empty', undefined, false],
    ['dequeue', 'exception', 'Queue is empty', false],
  ])('in a run, a %s that fails with %s (%s) after a write leaves the verdict %s', async (f, code, message, valid) => {
    const calls = f === 'dequeue' ? 'enqueue 6; dequeue !' : `write 6; ${f === 'cas' ? 'cas [5,7]' : f} !`;
    const error = { code, ...(message && { message }) };
    const history = History.from(events(calls).map((op) => (op.type === 'fail' ? { ...op, error } : op)));
    const checkers =
      f === 'dequeue'
        ? [linearizable({ model: 'fifo-queue' })]
        : [linearizable({ model: 'cas-register' }), consistency({ level: 'sequential' })];
    for (const checker of checkers)
      expect((await checker.check(history, { ...CONTEXT, nodes: ['n1'] })).valid).toBe(valid);
  });

  it('is recorded by the library', async () => {
    const recorder = new Recorder();
    await recorder.run(0, 'write', 6, () => null);
    const read = recorder.run(0, 'read', null, () => Promise.reject(new Error('no such key')), {
      isFailure: () => true,
    });
    await expect(read).rejects.toThrow();
    expect(checkPromise('sequential', recorder.history).valid).toBe(false);
    const missing = { f: 'read', type: 'fail', error: 'not-found', start: 2, end: 3 } as const;
    expect(checkLinearizable([{ f: 'write', value: 6, start: 0, end: 1 }, missing], 'register').valid).toBe(false);
  });
});

describe('the result of a change', () => {
  verdicts([
    ['register', 'write "x" > {"v":"x","n":3}; read > {"v":"x","n":3}', true],
    ['register', 'write "x" > "x3"; write "y" > "y4"; read > "x3"', false],
    ['register', 'write > 8; read > 8', true],
    ['register', 'write > 8; read', false],
    ['register', 'write > 8; write ?; read', false],
    ['register', 'write > 8; write ?; read > 9', 'unknown'],
    ['register', 'write "x" > "x3"; read > "x3"; write "y" > "y4"; read > "y"', 'unknown'],
    ['register', 'write 2 > 1; read > 2; write 1 > 2; read > 1; write > 3; read', true],
    ['register', 'write 2 > 1; write 1 > 2; read > 2', false],
    ['register', 'write 1 > "OK"; write 2 > true; write 3 > null; write > "OK"; read', true],
    ['register', 'write 1; write 2 > false; read > 1', true],
    ['register', 'write 1; write 2 > false; read > 2', 'unknown'],
    ['register', 'write 1; write 2 > "timeout"; read > 1', 'unknown'],
    ['register', 'write 1; write 2; write 1; write 2 > 3; read > 2', 'unknown'],
    ['register', 'write 1 > 1; write 2 > 2; write 7 > 3; read > 7', true],
    ['register', 'write 0 > 0; write 0 > 0; write 7 > 0; read > 7', true],
    ['register', 'write false; read > false', true],
    ['register/sequential', 'write > 8; read', false],
    ['cas-register', 'write 4; cas [5,6] > false; read > 4', true],
    ['cas-register', 'write 4; cas [5,6] > false; read > 6', false],
    ['cas-register', 'write 4; cas [5,6] > {"succeeded":false}; cas [5,6] > [false,4]; read > 4', true],
    ['cas-register', 'write 4; cas [5,6] > 0; cas [4,6] > 1; read > 6', true],
    ['cas-register', 'write 4; cas [5,6] > 0', 'unknown'],
    ['cas-register', 'write 4; cas [5,6] > 17', false],
    ['cas-register', 'write 4; cas [5,6] > true', false],
    ['cas-register', 'write 4; cas [4,null] > [4,6]; read > 6', true],
    ['cas-register', 'write 4; cas > [4,6]; read > 4', false],
    ['cas-register', 'write 4; cas [null,6] > [4,6]; read > 6', true],
    ['cas-register', 'write 4; cas [4,6] > [5,6]; read > 6', 'unknown'],
    ['cas-register/cache', 'write 4; cas [5,6] > false; read > 4', true],
    ['kv', 'put "a" > "a1"; get > "a1"', true],
    ['kv', 'put "a" > ""; append "b" > "ab"; get > "ab"', true],
    ['mutex', 'acquire > true; acquire > false; release > true; release > false', true],
    ['mutex', 'acquire > true; acquire > true', false],
    ['owner-mutex', 'acquire "a"; acquire "b" > "held"; release "a"', true],
    ['fenced-mutex', 'acquire > 0; acquire > false; release 0; acquire > 1', true],
    ['set', 'add > 8; read > [8]', true],
    ['set', 'add > 8; read > []', false],
    ['set', 'add "x" > "x1"; read > ["x1"]', true],
    ['set', 'add 8 > 1; add 1 > 1; read > [1,8]', true],
    ['set', 'add 8 > true; add 8 > false; read > [8]', true],
    ['append-list', 'append > 8; append > 9; read > [8,9]', true],
    ['append-list', 'append 8 > 1; append 9 > false; read > [8]', true],
    ['counter', 'add 2; add 3 > false; read > 2', true],
    ['fifo-queue', 'enqueue 8 > false; dequeue', true],
    ['fifo-queue', 'enqueue 8 > false; dequeue > 8', false],
    ['fifo-queue', 'enqueue 1 > 0; enqueue 0 > 1; dequeue > 1; dequeue > 0', true],
    ['fifo-queue', 'enqueue > 8; enqueue > 9; drain > [9,8]', false],
    ['queue', 'enqueue 8; enqueue 9 > false; drain > [8]', true],
    ['queue', 'enqueue > 8; enqueue > 9; drain > [8]', false],
    ['stack', 'push 8; push 9 > false; pop > 8', true],
    ['multi-register', 'txn [["w","x",null]] > [["w","x",8]]; txn [["r","x",null]] > [["r","x",8]]', true],
  ]);

  it('is mentioned if it only acknowledges', async () => {
    const { extent } = await check('register', 'write 6 > 41; read > 6');
    expect(extent?.remarks).toEqual(['results of write were taken as acknowledgements']);
  });

  it('is named if the verdict depends on it', async () => {
    const { reason } = await check('register', 'write 1; write 2 > false; read > 2');
    expect(reason?.message).toBe('write 2 → false (#2–#3, process 0): it is unclear whether it took effect.');
  });

  it('means nothing in a run', async () => {
    const history = historyOf('write 1 > false; read > 1');
    const result = await linearizable({ model: 'register' }).check(history, { ...CONTEXT, nodes: ['n1'] });
    expect(result.valid).toBe(true);
  });

  it('counts if reads may lag', async () => {
    const calls = events('add > 8; remove 7 ! not-found; read > [8]');
    const history = History.from(calls.map((op) => (op.f === 'read' ? { ...op, final: true } : op)));
    expect((await eventual({ model: 'set' }).check(history, CONTEXT)).valid).toBe(true);
  });
});

describe('a delete', () => {
  verdicts([
    ['kv', 'put "a"; delete; get > "a"', false],
    ['kv', 'put "a"; delete; get; append "b"; get > "b"', true],
    ['kv', 'put ""; delete > true; delete > false', true],
    ['kv', 'put 6; get > 6; delete > true; get; delete > false; put {"n":7}; get > {"n":7}', true],
    ['kv', 'put 6; delete; get > 6', false],
    ['kv', 'put 6; get ! not-found', false],
    ['append-string', 'put "a"; del; get ! not-found', true],
    ['register', 'write 6; remove; read', true],
    ['register', 'write 6; delete ?; read > 6; read', true],
    ['register', 'write 6; delete ! timeout; read', false],
    ['register', 'write 6; delete > false', false],
    ['register', 'write 6; delete ! not-found', false],
    ['register', 'write 6; delete > 1; delete > 0', true],
    ['register', 'delete > 0; delete > 1', false],
    ['register', 'write 6; delete > true; delete > true; read', true],
    ['register', 'write 6; delete > true; delete > false; delete > true', false],
    ['register', 'write 6; delete > 31; delete > 32; read', true],
    ['register', 'write 0; delete > 0; write 1; delete > 1; delete; read', true],
    ['register', 'write 0; delete > 0; write 1; delete > 1; read', 'unknown'],
    ['register', 'write 0; delete > 1; delete > 0; write 1; delete > 1; read > 1', false],
    ['register', 'write false; delete > false; read', 'unknown'],
    ['register', 'write 6; delete 5; read > 6', 'unknown'],
    ['register', 'write 6; delete; read > 0', true, 0],
    ['register', 'read > 3; delete; read', true, 3],
    ['cas-register', 'write 6; delete; cas [6,7]', false],
    ['cas-register', 'write 6; delete; cas [null,7]; read > 7', true],
    ['register/sequential', 'write 6; delete > true; delete > false; read > 6', false],
  ]);

  it('is shown as it was recorded', async () => {
    const [finding] = (await check('kv', 'put "a"; delete; get > "a"')).anomalies;
    expect(finding?.message).toContain('delete (#2–#3, process 0)');
  });
});

describe('a transaction of another name', () => {
  verdicts([
    ['multi-register', 'write [["w",3,1]]; read [["r",3,null]] > [["r",3,1]]', true],
    ['multi-register', 'update [["w",3,1]]; audit [["r",3,null]] > [["r",3,null]]', false],
    ['multi-register', 'put [["w",3,1]]; put [["w",3,1]]; get [["r",3,null]] > [["r",3,1]]', true],
    ['list-append/serializable', 'append [["append",3,1]]; scan [["r",3,null]] > [["r",3,[1]]]', true],
    ['list-append/read-committed', 'append [["append",3,1]] !; scan [["r",3,null]] > [["r",3,[1]]]', false],
  ]);
});
