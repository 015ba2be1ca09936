import { describe, expect, it } from 'vitest';
import { checkerOf } from '../../runner/registry/built-ins.js';
import { Engine, type Running } from '../../checkers/isolation/testing/engine.js';
import type { Step } from '../../checkers/isolation/testing/steps.js';
import {
  settingsOf,
  STORE_BUGS,
  STORE_MODES,
  type StoreOptions,
} from '../../checkers/isolation/testing/store-options.js';
import { CONTEXT } from '../../checkers/testing/script.js';
import { gen, History, Random, type CheckResult, type Op, type Workload } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { listAppendWorkload } from '../list-append/index.js';
import { multiRegisterWorkload } from '../multi-register/index.js';

const CLIENTS = 8;

/** Runs a workload's transactions step by step against the simulated store, and judges them at `level`. */
function judged(workload: Workload, options: StoreOptions, level: string): Promise<CheckResult> {
  const load = gen.clients(gen.limit(1500, workload.generator(testRun({ concurrency: CLIENTS }))));
  const calls = gen.simulate(load, { threads: 1, seed: 1 }).ops.filter(({ type }) => type === 'invoke');
  const random = Random.fromSeed(1);
  const engine = new Engine(
    settingsOf({ ...options, hasLists: workload === listAppendWorkload }),
    random.fork('store'),
  );
  const sessions = Array.from({ length: CLIENTS }, (_, process) => engine.session(process));
  const open = new Map<number, { readonly call: Op; readonly txn: Running }>();
  const ops: Op[] = [];
  while (calls.length + open.size > 0) {
    const process = random.int(CLIENTS);
    const record = (op: Op) => ops.push({ ...op, process, index: ops.length, time: ops.length });
    const { call = calls.shift(), txn } = open.get(process) ?? {};
    if (call === undefined) continue;
    const steps = call.value as readonly Step[];
    if (txn === undefined) {
      const numbered = (name: unknown) => 3 * Number(String(call.key).slice(1)) + 'abc'.indexOf(String(name));
      const stored = steps.map(([f, name, value]): Step => [f, numbered(name), value]);
      open.set(process, { call, txn: engine.start(sessions[process] ?? engine.session(process), stored, false) });
      record(call);
    } else if (txn.outcome === undefined) engine.advance(txn);
    else {
      const value = txn.outcome === 'ok' ? steps.map(([f, name], i) => [f, name, txn.results[i]?.[2]]) : steps;
      record({ ...call, type: txn.outcome, value });
      open.delete(process);
    }
  }
  return checkerOf({ checker: 'isolation', options: { model: workload.name, level } }).check(
    History.from(ops),
    CONTEXT,
  );
}

describe.each([listAppendWorkload, multiRegisterWorkload])('$name', (workload) => {
  const kinds = ['lost-update', 'write-skew', 'long-fork', 'fractured-read', 'internal', 'stale-read'] as const;
  // These bugs of the store need writes without a read.
  const ofLists = workload === listAppendWorkload ? (['dirty-write', 'read-skew'] as const) : [];

  it.each([...kinds, 'torn-transaction' as const, ...ofLists])('reveals the bug %s', async (bug) => {
    const { anomalies } = await judged(workload, { bug, bugRate: 0.2 }, STORE_BUGS[bug].promise);
    expect(anomalies.map(({ kind }) => kind)).toContain(bug);
  });

  it('reveals a read that changes within its transaction', async () => {
    const { anomalies } = await judged(workload, { mode: 'read-committed' }, 'snapshot-isolation');
    expect(anomalies.map(({ kind }) => kind)).toContain('internal');
  });

  it.each(STORE_MODES)('clears a store that keeps %s', async (mode) => {
    expect(await judged(workload, { mode }, mode)).toMatchObject({ valid: true });
  });
});
