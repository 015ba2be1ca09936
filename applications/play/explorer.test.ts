import { expect, it } from 'vitest';
import type { Operation } from '../../src/history/op.js';
import { Random } from '../../src/random/random.js';
import { readAppFile } from '../file.js';
import { Explorer } from './explorer.js';
import type { Script } from './script.js';

const PATHS: Readonly<Record<string, string>> = { buy: '/buy', rename: '/7', describe: '/7', refund: '/refund' };

/** Ten items can be bought, and only a purchase can be refunded. */
function played(script: Script): Operation[] {
  let sold = 0;
  return script.flatMap((volley, step) =>
    volley.map(({ f, value }, process) => {
      const isRefused = (f === 'buy' && sold === 10) || (f === 'refund' && sold === 0);
      if (f === 'buy' && !isRefused) sold++;
      const body = f === 'rename' ? `name=${value}` : '';
      const requests = [{ method: 'POST', path: PATHS[f] ?? '/', body, node: 'n1', status: isRefused ? 409 : 200 }];
      const event = { f, value, process, time: 0 };
      return {
        invoke: { ...event, type: 'invoke', index: 4 * step + process },
        completion: { ...event, type: 'ok', index: 4 * step + 2 + process, value: null, requests },
      };
    }),
  );
}

/** The scenarios in the order of their first round, such as `buy1 | buy2 refund3`. */
function explored(rounds: number, seed = 1) {
  const actions = Object.fromEntries(Object.keys(PATHS).map((f) => [f, () => undefined]));
  const [test] = readAppFile('app.mjs', { tests: { shop: { actions, read: () => undefined } } }).tests;
  const explorer = new Explorer(test!, Random.fromSeed(seed));
  const scenarios = new Set<string>();
  for (let i = 0; i < rounds; i++) {
    const { script, timing } = explorer.next();
    explorer.learn(played(script));
    const volleys = script.map((volley) => volley.map(({ f, value }) => `${f}${value ?? ''}`).sort());
    if (timing !== 'serial') scenarios.add(volleys.map((volley) => volley.join('+')).join(' '));
  }
  return { scenarios: [...scenarios], explorer };
}

it('plays double clicks first, and then the actions that share a path', () => {
  const { scenarios } = explored(90);
  const doubles = ['buy1+buy1', 'describe1+describe1', 'refund1+refund1', 'rename1+rename1'];
  expect(scenarios.slice(0, 4).sort()).toEqual(doubles);
  expect(scenarios.slice(4, 6).sort()).toEqual(['describe2+rename1', 'rename1+rename2']);
});

it('races for the last item, and after what an action needs', () => {
  const { scenarios } = explored(400);
  expect(scenarios).toContain('buy1 buy2 buy3 buy4 buy5 buy6 buy7 buy8 buy9 buy10+buy10');
  expect(scenarios).toContain('buy1 refund2+refund2');
});

it('gets to every scenario, in an order that depends on the seed', () => {
  const { scenarios, explorer } = explored(2000);
  const { played: count, planned } = explorer.progress;
  expect(count).toBe(planned);
  expect(explorer.hasTriedLittle).toBe(false);
  expect(explored(2000, 2).scenarios).not.toEqual(scenarios);
  expect(explored(20).explorer.hasTriedLittle).toBe(true);
});
