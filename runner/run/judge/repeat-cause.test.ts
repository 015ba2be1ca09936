import { describe, expect, it } from 'vitest';
import { History } from '../../../src/history/history.js';
import { nemesis, phase, type Event } from '../../../checkers/testing/run-events.js';
import { judgeRun } from '../../../tests/support/implied-target.js';
import { syntheticRun } from '../../report/testing/synthetic-run.js';
import type { StoredPlan } from '../../store/schema.js';

const PLAN = { ...syntheticRun({ seed: 1, operations: 10 }).plan, nodes: 2, nemeses: ['pause'], progress: false };
const NODES = ['n1', 'n2'].map((name) => ({ name, unexpectedExits: [] }));
const USERS = { client: 'client.mjs' };
const NEXT_RUN = "Run it again with the driver's retries turned off.";

/** A successful call between two times in milliseconds. `value` is its argument or, for a read, its result. */
function call(from: number, to: number, f: string, value: unknown, node = 'n1'): readonly Event[] {
  const common = { process: from, f, key: 'k', node };
  return [
    { ...common, time: from * 1e6, type: 'invoke', value: f === 'read' ? null : value },
    { ...common, time: to * 1e6, type: 'ok', value },
  ];
}

function fault(name: string, targets: readonly string[], end = {}): readonly Event[] {
  const value = { kind: 'one', targets };
  return [...nemesis(900, 'start', value, name), ...nemesis(3000, 'stop', { ...value, ...end }, name)];
}

function judged(parts: readonly (readonly Event[])[], changes: Partial<StoredPlan>) {
  const phases = [phase(0, 'load'), phase(9000, 'heal'), phase(9100, 'final'), phase(9900, 'done')];
  const events = [...phases, ...parts.flat()].sort((a, b) => a.time - b.time);
  const history = History.from(events.map((event, index) => ({ ...event, index })));
  const facts = { runId: 'r', nodes: NODES, troubles: [], interrupted: false, durationMs: 1 };
  return judgeRun({ ...PLAN, workload: 'register', ...changes }, history, facts);
}

/** The write of 1 ends at `end`, and `node` then returns its value again. */
function comeback(end: number, node = 'n1'): readonly Event[] {
  const between = [call(1002, 1003, 'read', 1), call(1004, 1005, 'cas', [1, 2]), call(1006, 1007, 'read', 2)];
  return [call(1000, end, 'write', 1), ...between, call(5000, 5001, 'read', 1, node)].flat();
}

const PAUSE = fault('pause', ['n1']);

describe('the cause of a write that ran twice', () => {
  it.each([
    ['register', comeback(4000)],
    ['append', [...call(1000, 4000, 'append', 1), ...call(5000, 5001, 'read', [1, 1])]],
    ['set', [...call(1000, 4000, 'add', 1), ...call(5000, 5001, 'read', [1, 1])]],
    ['counter', [...call(1000, 4000, 'add', 1), ...call(5000, 5001, 'read', 2)]],
  ])("suspects a user's driver but no built-in client, in the workload %s", async (workload, calls) => {
    const ofUser = await judged([PAUSE, calls], { workload, ...USERS });
    expect(ofUser.cause).toMatch(/driver may have sent (it|a write) twice/);
    expect(ofUser.advice).toContain(NEXT_RUN);
    const builtIn = await judged([PAUSE, calls], { workload });
    expect(builtIn.cause).toContain('The system is to blame');
    expect(builtIn.advice ?? '').not.toContain('driver');
  });

  it('points to the server if the call was quick and met no fault', async () => {
    const { cause } = await judged([comeback(1010)], USERS);
    expect(cause).toContain('took 10 ms and met no fault. That points to the server');
  });

  it('points to the driver only if a reply to a client was cut, and nothing else', async () => {
    const cut = (to: string) => fault('request', ['n1'], { hits: [{ timeNs: 1001e6, from: 'n1', to }] });
    const causeOf = async (...faults: (readonly Event[])[]) => (await judged([...faults, comeback(4000)], USERS)).cause;
    expect(await causeOf(cut('client'))).toContain('That points to the driver');
    expect(await causeOf(cut('n2'))).toContain('may have sent it twice');
    expect(await causeOf(cut('client'), PAUSE)).toContain('may have sent it twice');
  });

  it('names both explanations of a stale read that a repeat would also explain', async () => {
    const ofUser = await judged([PAUSE, comeback(4000, 'n2')], USERS);
    expect(ofUser.headline).toContain('n2 returned 1');
    expect(ofUser.cause).toContain('If the driver sent it twice');
    expect(ofUser.advice).toContain(NEXT_RUN);
    const builtIn = await judged([PAUSE, comeback(4000, 'n2')], {});
    expect(builtIn.cause).not.toMatch(/driver|built-in/);
  });
});
