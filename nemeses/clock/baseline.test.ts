import { expect, it } from 'vitest';
import { realClock } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { clockNemesis } from './index.js';

const { signal } = new AbortController();
const BUMP = { f: 'start', value: { kind: 'bump', order: ['n1', 'n2'], offsetsMs: [60_000] } } as const;
const STOP = { f: 'stop', value: null } as const;
const SEEN = { effect: { observed: true }, healed: { observed: true } };

/** Two nodes whose clocks are an hour ahead to begin with. `calls` lists what is done to them. */
function stage(more: object = {}) {
  const clock = realClock();
  const calls: string[] = [];
  const nodes = ['n1', 'n2'].map((name) => {
    let skewMs = 0;
    return {
      name,
      state: async () => 'running' as const,
      prepareClock: async () => void calls.push(`prepare ${name}`),
      setClock: async ({ offsetMs }: { offsetMs: number }) => {
        calls.push(`set ${name}`);
        skewMs = offsetMs;
      },
      programWallMs: async () => {
        calls.push(`read ${name}`);
        return clock.wallMs() + 3_600_000 + skewMs;
      },
    };
  });
  const run = { clock, cluster: { nodes }, system: { name: 'fake' }, ...more };
  return { nemesis: clockNemesis.create(testRun(run)), nodes, calls };
}

it('sets a prepared clock without reading it first, and still confirms the skew', async () => {
  const { nemesis, calls } = stage();
  await nemesis.prepare?.(signal);
  expect(calls.splice(0).slice(0, 2)).toEqual(['prepare n1', 'prepare n2']);
  await nemesis.invoke(BUMP, signal);
  expect(calls[0]).toBe('set n1');
  expect(await nemesis.invoke(STOP, signal)).toMatchObject(SEEN);
});

it('measures again for a later fault that was not prepared', async () => {
  const { nemesis, calls } = stage();
  await nemesis.prepare?.(signal);
  await nemesis.invoke(BUMP, signal);
  await nemesis.invoke(STOP, signal);
  calls.length = 0;
  await nemesis.invoke(BUMP, signal);
  expect(calls[0]).toBe('read n1');
  await nemesis.invoke(STOP, signal);
});

it('does not take a skewed clock for the baseline', async () => {
  const { nemesis } = stage();
  await nemesis.invoke(BUMP, signal);
  await nemesis.prepare?.(signal);
  await nemesis.invoke(STOP, signal);
  await nemesis.invoke(BUMP, signal);
  expect(await nemesis.invoke(STOP, signal)).toMatchObject(SEEN);
});

it('leaves alone the nodes outside the scope that the user has named', async () => {
  const scoped = [{ label: 'bump:store', kinds: ['bump'], scope: { sort: 'tier', name: 'store', nodes: ['n2'] } }];
  const { nemesis, calls } = stage({ paces: { clock: { quiet: 1, length: 1, kinds: [], scoped } } });
  await nemesis.prepare?.(signal);
  expect(new Set(calls)).toEqual(new Set(['prepare n2', 'read n2']));
});

it('prepares the other nodes if one refuses', async () => {
  const { nemesis, nodes, calls } = stage();
  Object.assign(nodes[0] ?? {}, { prepareClock: () => Promise.reject(new Error('its program could not be frozen')) });
  await nemesis.prepare?.(signal);
  expect(calls).toContain('read n2');
});
