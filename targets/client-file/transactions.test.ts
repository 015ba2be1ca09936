import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { within, type FaultlineError, type Node } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { readExports } from './exports.js';
import { systemOf } from './system.js';
import { outcomeOf } from './values.js';

type Exports = Record<string, unknown>;
type Step = readonly [f: string, key: string, value: number];
type Data = Map<string, unknown>;
interface Transfer {
  readonly from: number;
  readonly to: number;
  readonly amount: number;
}

const FILE = 'transactions.test.ts';
const connect = ({ host }: { readonly host: string }) => ({ host });
const any = () => null;

function apply(data: Data, steps: readonly Step[]): readonly unknown[] {
  return steps.map(([f, key, value]) =>
    f === 'r' ? data.get(key) : data.set(key, f === 'w' ? value : [data.get(key) ?? [], value].flat()).get(key),
  );
}

/** A store with snapshot isolation, whose snapshots are `lagMs` old. */
function snapshots(lagMs = 0) {
  const commits: { readonly at: number; readonly writes: Data }[] = [];
  return (_db: unknown, steps: readonly Step[]) => {
    const seen = commits.filter(({ at }) => at <= performance.now() - lagMs);
    const data: Data = new Map(seen.flatMap(({ writes }) => [...writes]));
    const results = apply(data, steps);
    const keys = steps.filter(([f]) => f !== 'r').map(([, key]) => key);
    if (commits.slice(seen.length).some(({ writes }) => keys.some((key) => writes.has(key)))) return false;
    commits.push({ at: performance.now(), writes: new Map(keys.map((key) => [key, data.get(key)])) });
    return results;
  };
}

function withoutBegin() {
  const data: Data = new Map();
  return (_db: unknown, steps: readonly Step[]) => apply(data, steps);
}

/** `stored` is what the driver makes of a number. */
function bankOf(stored: (balance: number) => unknown = Number) {
  let accounts: number[] = [];
  return {
    setup: () => (accounts = Array.from({ length: 8 }, () => stored(100) as number)),
    transfer: (_db: unknown, { from, to, amount }: Transfer) => {
      const [source = 0, target = 0] = [accounts[from], accounts[to]];
      if (source < amount) return false;
      accounts = accounts.with(from, source - amount).with(to, target + amount);
      return true;
    },
    balances: (_db: unknown): unknown => accounts,
  };
}

/** A run of the file's first workload on two nodes. */
function runOf(exports: Exports, recoveryMs = 20) {
  const system = systemOf(readExports(FILE, { connect, ...exports }));
  const nodes = ['n1', 'n2'].map((name) => ({ name, endpoint: () => ({ host: name, port: 1 }) }) as unknown as Node);
  const parts = { cluster: { nodes }, system: { ports: ['client'], recoveryMs }, workload: system.workloads[0] };
  const run = testRun({ id: 'run1', log: any, ...parts });
  onTestFinished(() => system.client.teardown?.(run));
  return { system, nodes, run };
}

/** Runs the trial, and returns a function that makes calls at the first node. */
async function tried(exports: Exports, recoveryMs?: number) {
  const { system, nodes, run } = runOf(exports, recoveryMs);
  const { client } = system;
  await client.setup?.(run, within(60_000));
  const opened = await client.open({ process: 0, thread: 0, node: nodes[0] as Node }, run, within(9000));
  return (f: string, value: unknown, more = {}) => opened.invoke({ f, key: 'k', value, ...more }, within(9000));
}

it('probes a database with a single writer one node at a time', async () => {
  const store = withoutBegin();
  let isBusy = false;
  const txn = async (db: unknown, steps: readonly Step[]) => {
    if (isBusy) return false;
    isBusy = true;
    await sleep(1);
    isBusy = false;
    return store(db, steps);
  };
  const { system, run } = runOf({ txn });
  await expect(system.probe?.(run, within(60_000))).resolves.toBeUndefined();
});

const complaintOf = (exports: Exports): Promise<string> =>
  tried(exports).then(
    () => 'no complaint',
    ({ message, hint }: FaultlineError) => `${message} | ${hint}`,
  );

describe('the exports', () => {
  const [txn, bank] = [any, bankOf()];

  it.each<[Exports, string]>([
    [{ txn }, 'list-append'],
    [{ multiRegister: { txn } }, 'multi-register'],
    [{ txn, 'multi-register': { txn } }, 'list-append multi-register'],
    [{ listAppend: { txn }, bank }, 'list-append bank'],
    [{ txn, transfer: any, balances: any, balance: any, banks: [], bank: { name: 'x' } }, 'list-append'],
  ])('%o choose %s', (exports, names) => {
    expect(Object.keys(readExports(FILE, exports).workloads).sort()).toEqual(names.split(' ').sort());
  });

  it.each<[unknown, string, string | undefined]>([
    [undefined, 'list-append', undefined],
    ['Snapshot Isolation', 'list-append', 'snapshot-isolation'],
    ['snapshot-isolation', 'register', undefined],
    // The plan refuses these two.
    ['read-committed', 'bank', 'read-committed'],
    ['monotonic-reads', 'list-append', 'monotonic-reads'],
    [{ listAppend: 'serializable', register: 'sequential' }, 'list-append', 'serializable'],
  ])('with the promise %o give %s %s', (promise, workload, expected) => {
    expect(readExports(FILE, { read: any, write: any, txn, bank, promise }).promise(workload)).toBe(expected);
  });
});

describe('the trial', () => {
  const promise = 'snapshot-isolation';
  const bank = bankOf();
  const byAccount = (db: unknown) => new Map((bank.balances(db) as number[]).map((each, i) => [i, String(each)]));

  it.each<[string, Exports, string]>([
    ['lists', { txn: snapshots(), promise }, 'no complaint'],
    ['registers', { multiRegister: { txn: snapshots() } }, 'no complaint'],
    ['lists without BEGIN', { txn: withoutBegin(), promise }, 'txn is not one transaction'],
    ['registers without BEGIN', { multiRegister: { txn: withoutBegin() } }, 'txn is not one transaction'],
    ['lists without BEGIN or promise', { txn: withoutBegin() }, 'no complaint'],
    ['a txn that always gives up', { txn: () => false }, 'Throw every error that is not a conflict'],
    ['a bank', { bank }, 'no complaint'],
    ['balances by account', { bank: { ...bank, balances: byAccount } }, 'no complaint'],
    ['a bank that adds to strings', { bank: bankOf(String) }, 'Convert what the driver returns'],
    ['a bank without its group', bank, 'export const bank = { transfer, balances };'],
    [
      'a transfer with four parameters',
      { bank: { ...bank, transfer: (a: 0, b: 0, c: 0, d: 0) => [a, b, c, d] } },
      'too many',
    ],
  ])('of %s', async (_, exports, text) => {
    expect(await complaintOf(exports)).toContain(text);
  });

  it('gives old snapshots time to catch up', async () => {
    await tried({ txn: snapshots(100), promise }, 15_000);
  });
});

it.each([
  ['snapshot-isolation', undefined],
  ['serializable+external-reads', undefined],
  ['strong-session-snapshot-isolation', 'n2'],
  ['serializable+linearizable-keys', 'n2'],
  ['strict-serializable', 'n2'],
])('at %s, a transaction that only reads goes to %s instead of its own node', async (promise, reader) => {
  const call = await tried({ txn: snapshots(), promise, primary: 'n2' });
  const [wrote, saw] = [await call('txn', [['append', 'x', 1]]), await call('txn', [['r', 'x', null]])];
  expect([wrote.node, saw.node]).toEqual(['n2', reader]);
});

it.each([false, null, undefined])('takes balances that are %s for an aborted read, not for an empty bank', (result) => {
  const outcome = outcomeOf({ keyless: true, result: 'list' }, { f: 'balances', value: null }, result);
  expect(outcome).toMatchObject({ type: 'fail', error: { code: 'aborted' } });
});

describe('a long reader', () => {
  it.each([
    [{}, false],
    [{ extraSteps: [] }, false],
    [{ extraSteps: ['pause'] }, true],
  ])('runs with the exports %j: %s', (exports, pauses) => {
    const { client } = systemOf(readExports(FILE, { connect, txn: withoutBegin(), ...exports }));
    expect(client.pauses?.(testRun({ operations: { txn: {} } }))).toBe(pauses);
    expect(client.pauses?.(testRun({ operations: { balances: {} } }))).toBe(false);
  });

  it.each(['read', 'step'])('has a step for its pause, and may return one result for each %s', async (each) => {
    const data: Data = new Map();
    let lastSteps: readonly Step[] = [];
    const txn = (_db: unknown, steps: readonly Step[]) => {
      lastSteps = steps;
      return apply(data, each === 'step' ? steps : steps.filter(([f]) => f !== 'pause'));
    };
    const call = await tried({ txn, extraSteps: ['pause'] });
    await call('txn', [['append', 'b', 7]]);
    const outcome = await call(
      'txn',
      [
        ['r', 'a', null],
        ['r', 'b', null],
      ],
      { pauseMs: 1500 },
    );
    expect(lastSteps.map(([f, , value]) => [f, value])).toEqual([
      ['r', null],
      ['pause', 1500],
      ['r', null],
    ]);
    expect(outcome).toMatchObject({
      type: 'ok',
      value: [
        ['r', 'a', []],
        ['r', 'b', [7]],
      ],
    });
  });
});
