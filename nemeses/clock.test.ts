import { expect, it } from 'vitest';
import { realClock } from '../src/internal.js';
import { testRun } from '../src/plugin/testing/run.js';
import { clockNemesis } from './clock/index.js';
import { AtWork } from './testing/run.js';

it("shifts and resets a node's clock, even if its state can no longer be read", async () => {
  const clock = realClock();
  let offsetMs = 0;
  let isEngineSlow = false;
  const node = {
    name: 'n1',
    index: 0,
    state: async () => (isEngineSlow ? Promise.reject(new Error('no answer within 30 s')) : ('running' as const)),
    setClock: async (setting: { offsetMs: number }) => {
      offsetMs = setting.offsetMs;
      isEngineSlow = true;
    },
  };
  const system = { name: 'fake', status: async () => ({ wallMs: clock.wallMs() + offsetMs }) };
  const run = { clock, cluster: { nodes: [node], unexpectedExits: () => [] }, system };
  const nemesis = new AtWork(clockNemesis, testRun(run));
  await nemesis.start({ kind: 'bump', order: ['n1'], offsetsMs: [60_000] });
  expect(offsetMs).toBe(60_000);
  expect(await nemesis.stop()).toMatchObject({ effect: { observed: true }, healed: { observed: true } });
  expect(offsetMs).toBe(0);
});
