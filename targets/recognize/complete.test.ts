import { expect, it, vi } from 'vitest';
import { ownershipOn } from '../../runner/registry/cluster-facts.js';
import { testClock } from '../../clusters/sim/testing/clock.js';
import { EXIT, SeparateServers, type Call, type DeployedSystem, type Outcome } from '../../src/internal.js';
import { FaultlineError } from '../../src/errors.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { workloads } from '../../runner/registry/built-ins.js';
import { setUpWhenComplete, whileForming } from './complete.js';

/** Sets up a known database whose writes end as given, in virtual time. */
function setUp(invoke: (call: Call) => Promise<Outcome>, workload = 'set', more = {}): Promise<void> {
  const clock = testClock();
  const cluster = {
    provider: 'at',
    ownership: ownershipOn('at'),
    nodes: [{ name: 'n1', state: async () => 'running' as const }],
    ...more,
  };
  const run = testRun({ clock, cluster, workload, concurrency: 1 });
  const client = { open: async () => ({ invoke, [Symbol.asyncDispose]: async () => undefined }) };
  return setUpWhenComplete(
    { client, workloads: [workload] } satisfies DeployedSystem,
    run,
    new AbortController().signal,
  );
}

const denied: Outcome = { type: 'fail', error: { code: 'noperm', message: 'no permission' } };

it('gives no verdict on a database that refuses every write', async () => {
  await expect(setUp(async () => denied)).rejects.toMatchObject({
    message: 'the database accepts no writes: no permission',
    exitCode: EXIT.usage,
  });
});

it('waits for a database that accepts writes a moment later', async () => {
  const invoke = vi.fn().mockResolvedValueOnce(denied).mockResolvedValue({ type: 'ok' });
  await setUp(invoke);
  expect(invoke).toHaveBeenCalledTimes(3);
});

it.each(Object.keys(workloads))('tries a write of %s unless it would turn up in the history', async (workload) => {
  const invoke = vi.fn().mockResolvedValue({ type: 'ok' });
  await setUp(invoke, workload);
  const writes = invoke.mock.calls.filter(([call]) => (call as Call).f !== 'read');
  expect(writes.length > 0).toBe(workload !== 'queue');
});

it('tries no operation that a client may lack', async () => {
  const invoke = vi.fn().mockResolvedValue({ type: 'ok' });
  await setUp(invoke, 'log');
  expect(invoke.mock.calls.map(([call]) => (call as Call).f)).toEqual(['send', 'poll']);
});

it('gives no verdict on a database that refuses every read', async () => {
  const invoke = async ({ f }: Call): Promise<Outcome> => (f === 'read' ? denied : { type: 'ok', value: null });
  await expect(setUp(invoke)).rejects.toThrow('the database accepts no reads: no permission');
});

it.each([
  ['full\n(killed by the kernel: out of memory)', 'n1 ran out of memory during startup, and the kernel killed it'],
  ['full', 'n1 exited during startup (SIGKILL):\nfull'],
])('blames a node that dies during the trial, and not the refused connection (%#)', async (tail, message) => {
  const exits: object[] = [];
  const invoke = async (): Promise<Outcome> => (exits.push({ node: 'n1', signal: 'SIGKILL', tail }), denied);
  const copy = { provider: 'compose', ownership: ownershipOn('compose'), unexpectedExits: () => exits };
  await expect(setUp(invoke, 'set', copy)).rejects.toMatchObject({ message, exitCode: EXIT.usage });
});

it.each([
  ['attach', [], 'aaaaaa', 0],
  ['compose', [], 'aaaaaa', 2],
  ['compose', [], 'abcccc', 4],
  ['compose', ['join'], 'aaaaaa', 4],
])('with %s and the jobs %j, accepts that servers stay apart (%s)', async (provider, running, reasons, finalAt) => {
  let turn = 0;
  const attempt = whileForming(
    { ownership: ownershipOn(provider), jobs: async () => ({ running }) },
    () => Promise.reject(new SeparateServers(`they do not form one cluster: ${reasons[turn]}`, '')),
    { now: () => turn * 10e9 },
  );
  const isFinal = () =>
    attempt(new AbortController().signal).catch((error: unknown) => error instanceof SeparateServers);
  while (!(await isFinal())) turn++;
  expect(turn).toBe(finalAt);
});

it('also waits if a plug-in says that the servers are not one cluster', async () => {
  const refusal = new FaultlineError('separate', 'a and b do not form one cluster', { kind: 'usage' });
  const attempt = whileForming({ ownership: ownershipOn('compose') }, () => Promise.reject(refusal));
  await expect(attempt(new AbortController().signal)).rejects.toMatchObject({ code: 'forming' });
});
