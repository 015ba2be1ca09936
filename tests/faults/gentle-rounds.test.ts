import { afterEach, expect, it, vi } from 'vitest';
import { systems } from '../../runner/registry/built-ins.js';
import { lookUp } from '../../runner/shared/suggest.js';
import type { Round } from '../../runner/store/rounds.js';
import { isRunnerNote } from '../../src/history/notes.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { planRun, runInMemory } from '../support/implied-target.js';

const OPTIONS = {
  cluster: 'sim',
  nodes: 3,
  schedule: ['abandoned-calls'],
  workload: ['register'],
  time: 9000,
  rate: 50,
};
const ABANDONING: Round = {
  sequence: 'abandoned-calls',
  steps: [{ fault: 'abandon/writes', at: 'any', to: { ms: 500 } }],
  calm: 100,
};
const READ_ONLY_MS = 1500;

afterEach(() => void vi.restoreAllMocks());

/** Makes the service answer only reads for a while after its first write. The result tells when that ends. */
function refuseWritesAfterFirst(): () => number {
  const { client } = lookUp('system', 'paxos', systems);
  const open = client.open.bind(client);
  let untilNs: number | undefined;
  vi.spyOn(client, 'open').mockImplementation(async (context, run, signal) => {
    const real = await open(context, run, signal);
    return {
      async invoke(call, callSignal) {
        if (call.f === 'read') return real.invoke(call, callSignal);
        if (run.clock.now() < (untilNs ?? 0)) return { type: 'fail', error: { code: 'read-only' } };
        const outcome = await real.invoke(call, callSignal);
        if (outcome.type === 'ok') untilNs ??= run.clock.now() + READ_ONLY_MS * NS_PER_MS;
        return outcome;
      },
      [Symbol.asyncDispose]: () => real[Symbol.asyncDispose](),
    };
  });
  return () => untilNs ?? NaN;
}

it('begins a gentle round as soon as a write succeeds, and not while only reads do', async () => {
  const writableNs = refuseWritesAfterFirst();
  const plan = { ...planRun(OPTIONS, 1, 0), nemeses: ['abandon'], rounds: [ABANDONING] };
  const { ops } = await runInMemory(plan, new AbortController().signal);
  const roundNs = ops.find((op) => isRunnerNote(op, 'round'))?.time ?? NaN;
  const delayMs = (roundNs - writableNs()) / NS_PER_MS;
  expect(delayMs).toBeGreaterThan(0);
  expect(delayMs).toBeLessThan(500);
});
