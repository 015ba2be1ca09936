import { expect, it, onTestFinished, vi } from 'vitest';
import type { Cluster, Node } from '../../src/control/cluster.js';
import type { FrontTier } from '../../src/control/deployment.js';
import { WrongGuess } from '../../src/control/wrong-guess.js';
import { usageError } from '../../src/options/option-spec.js';
import type { Clock } from '../../src/time/clock.js';
import { confirmFront } from './fronts.js';

const GATEWAY = { services: ['gateway'], above: [] };
const CONSOLE = { services: ['console'], above: [] };
const STORE = { services: ['store'], above: ['gateway', 'console'] };
const PATIENCE_MS = 60_000;

const sleep = (ms: number, signal: AbortSignal): Promise<void> =>
  new Promise((resolve, reject) => {
    setTimeout(resolve, ms);
    signal.addEventListener('abort', () => reject(new Error('aborted')));
  });

/** `delays` has the time after which a service answers. Any other is refused once its patience is over. */
async function ask(fronts: readonly FrontTier[], delays: Readonly<Record<string, number>>, ended: string[] = []) {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const nodes = ['gateway', 'console', 'store', 'loader'].map(
    (name) => ({ name, instance: { service: name } }) as Node,
  );
  const exits = ended.map((node) => ({ node, code: 0 }));
  const cluster = { nodes, unexpectedExits: () => exits } as unknown as Cluster;
  const tried: string[] = [];
  const attempt = async ([node]: readonly Node[], signal: AbortSignal): Promise<void> => {
    const name = node?.name ?? '';
    tried.push(name);
    await sleep(delays[name] ?? PATIENCE_MS, signal);
    if (!(name in delays)) throw usageError(`no answer at ${name}`, 'Fix it.');
  };
  const startMs = Date.now();
  const time = { clock: { sleep } as Clock, signal: new AbortController().signal };
  const outcome = confirmFront(cluster, { parts: [], doubtful: ['loader'], fronts }, attempt, time)
    .catch((error: unknown) => error)
    .then((error) => ({ error, tried, ms: Date.now() - startMs }));
  await vi.runAllTimersAsync();
  return outcome;
}

it('sends nothing to the lower tiers if the first answers', async () => {
  expect(await ask([GATEWAY, STORE], { gateway: 100, store: 0 })).toEqual({
    error: undefined,
    tried: ['gateway'],
    ms: 100,
  });
});

it('prefers a tier that starts slowly to one that it depends on', async () => {
  expect(await ask([GATEWAY, STORE], { gateway: 20_000, store: 0 })).toMatchObject({ error: undefined, ms: 20_000 });
});

it('moves the clients to a lower tier without waiting in full for the first', async () => {
  const { error, ms } = await ask([GATEWAY, STORE], { store: 0 });
  expect(error).toBeInstanceOf(WrongGuess);
  expect(error).toMatchObject({ answers: { serving: ['store'] } });
  expect(ms).toBeLessThan(PATIENCE_MS);
});

it('asks for --service if two tiers answer and neither depends on the other', async () => {
  const { error } = await ask([GATEWAY, CONSOLE, STORE], { gateway: 0, console: 3000 });
  expect(error).toMatchObject({ message: 'gateway and console answer the client, but do different jobs' });
  expect(error).not.toBeInstanceOf(WrongGuess);
  expect((await ask([GATEWAY, CONSOLE, STORE], { gateway: 0 })).error).toBeUndefined();
});

it('reports the error of the first tier if none answers', async () => {
  expect((await ask([GATEWAY, STORE], {})).error).toMatchObject({
    message: 'no answer at gateway',
    hint: 'Fix it.\n  The client got no answer from store either.',
  });
});

it('drops a doubtful node that has ended like a job', async () => {
  const { error } = await ask([GATEWAY], { gateway: 0 }, ['loader', 'store']);
  expect((error as WrongGuess).answers).toEqual({ dropped: { loader: 'ends like a job' } });
});

it('neither tries nor keeps an application once the cluster behind it has answered', async () => {
  const fronts: FrontTier[] = [
    { services: ['store'], above: [] },
    { services: ['gateway'], above: ['store'], isOutsider: true },
  ];
  expect(await ask(fronts, { store: 0, gateway: 0 })).toMatchObject({
    error: { answers: { serving: ['store'] } },
    tried: ['store'],
  });
});
