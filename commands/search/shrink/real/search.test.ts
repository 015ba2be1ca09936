import { expect, it } from 'vitest';
import type { StoredPlan } from '../../../../runner/store/schema.js';
import { FaultSearch, type Witness } from './search.js';

/** Each letter is a round, which starts at its index. */
function witness(rounds: string, toNs = Infinity, fromNs = toNs): Witness {
  const keeping = (parts: readonly number[]) => {
    const text = parts.map((i) => rounds[i]).join('');
    return { plan: {} as StoredPlan, text, id: text };
  };
  const startsNs = Array.from(rounds, (_, i) => i);
  return { schedule: { startsNs, canRepeat: true, withFewerSteps: [], keeping }, proof: { fromNs, toNs } };
}

async function search(original: Witness, fails: (rounds: string, nth: number) => boolean, budget = Infinity) {
  const tried: string[] = [];
  let smallest: string | undefined;
  const faultSearch = new FaultSearch({
    tries: 2,
    mustStop: () => tried.length >= budget,
    attempt: async ({ text }, nth) => {
      tried.push(text);
      if (!fails(text, nth)) return undefined;
      smallest = text;
      return witness(text);
    },
  });
  await faultSearch.run(original);
  return { tried, smallest, wasStopped: faultSearch.wasStopped };
}

it('begins with the round of the finding, and ends by asking whether it needs a fault', async () => {
  const { tried } = await search(witness('abcdef', 3.5), (rounds) => rounds.includes('d'));
  expect(tried).toEqual(['d', '', '']);
});

it('begins without faults if the finding came before the first', async () => {
  expect((await search(witness('abc', -1), () => true)).tried).toEqual(['']);
});

it('tries the rounds around a write that was missed much later, before the whole run', async () => {
  const { tried, smallest } = await search(witness('abcdef', 9, 0.5), (rounds) => rounds.includes('b'));
  expect(smallest).toBe('b');
  expect(tried).not.toContain('abcdef');
});

it('finds two distant rounds that fail only every other time', async () => {
  const { smallest } = await search(witness('abcdefgh'), (rounds, nth) => /b.*g/.test(rounds) && nth === 2);
  expect(smallest).toBe('bg');
});

it('tells a finding that does not recur from a search that was cut short', async () => {
  const tried = ['d', 'ddd', 'cd', 'd', 'ddd', 'cd', 'abcd', 'abcd'];
  expect(await search(witness('abcd'), () => false, tried.length)).toEqual({ tried, wasStopped: false });
  expect(await search(witness('abcd'), () => false, 1)).toEqual({ tried: ['d'], wasStopped: true });
});
