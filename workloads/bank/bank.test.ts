import { expect, it } from 'vitest';
import { checkerOf } from '../../runner/registry/built-ins.js';
import { CONTEXT } from '../../checkers/testing/script.js';
import { BANK, gen, History, type Op } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { bankWorkload } from './index.js';

const RUN = testRun({ concurrency: 4 });
const LOAD = 600;

type Flaw = 'none' | 'lag' | 'torn' | 'unchecked' | 'idle' | 'forgets' | 'repeats' | 'applies-failed';

/** The kinds of finding in a run against a bank in memory, which loses some answers. */
async function findingsWith(flaw: Flaw): Promise<readonly string[]> {
  const log = [Array.from({ length: BANK.accounts }, (): number => BANK.balance)];
  let [calls, withdrawn] = [0, log[0]];
  const model = ({ f, value, draw }: gen.SimulatedCall): gen.SimulatedOutcome => {
    const now = log.at(-1) as number[];
    const isLoad = ++calls <= LOAD;
    const seen = flaw === 'torn' ? withdrawn : flaw === 'lag' && isLoad ? (log.at(-9) ?? log[0]) : now;
    if (f === 'balances') return { type: 'ok', value: draw(0) < 0.2 ? seen : now, latencyMs: 1 };
    const { from, to, amount } = value as Record<'from' | 'to' | 'amount', number>;
    const refusal = { type: 'fail', error: { code: 'insufficient-funds' }, latencyMs: 1 } as const;
    const strikes = isLoad && draw(0) < 0.1;
    const moved =
      flaw === 'idle' || (strikes && flaw === 'forgets') ? 0 : strikes && flaw === 'repeats' ? 2 * amount : amount;
    if ((now[from] as number) < moved && flaw !== 'unchecked') return refusal;
    const isInDoubt = calls % 200 === 0;
    if (!isInDoubt || draw(1) < 0.5) {
      withdrawn = now.with(from, (now[from] as number) - moved);
      log.push(withdrawn.with(to, (now[to] as number) + moved));
    }
    return strikes && flaw === 'applies-failed' ? refusal : { type: isInDoubt ? 'info' : 'ok', latencyMs: 1 };
  };
  const phases = gen.phases(gen.limit(LOAD, bankWorkload.generator(RUN)), bankWorkload.final(RUN, []));
  const events: readonly object[] = gen.simulate(gen.clients(phases), { threads: 4, seed: 1, model }).ops;
  const note = { process: 'runner', type: 'info', f: 'phase', value: 'final' };
  const ops = events.toSpliced(2 * LOAD, 0, note).map((op, index) => ({ ...op, index, time: index }) as Op);
  const results = await Promise.all(
    bankWorkload.checkers.map((ref) => checkerOf(ref).check(History.from(ops), { ...CONTEXT, livenessBoundMs: 0 })),
  );
  return results.flatMap(({ valid, anomalies }) =>
    valid === false ? anomalies.map(({ kind }) => kind) : String(valid),
  );
}

it.each<[Flaw, string]>([
  ['none', 'true'],
  ['lag', 'true'],
  ['torn', 'wrong-total'],
  ['unchecked', 'negative-balance'],
  ['idle', 'wrong-balance'],
  ['forgets', 'wrong-balance'],
  ['repeats', 'wrong-balance'],
  ['applies-failed', 'wrong-balance'],
])('a bank with the flaw %s gives %s', async (flaw, found) => {
  expect(await findingsWith(flaw)).toEqual([found]);
});
