// @module-tag own-process
import { createSocket, type Socket } from 'node:dgram';
import { EventEmitter } from 'node:events';
import { expect, it, onTestFinished, vi } from 'vitest';
import { messageOf, reportsTimeout } from '../../../src/internal.js';
import { run } from '../helpers/run-tool.js';
import { tryNetem } from './netem.js';

vi.mock('node:dgram');
vi.mock('../helpers/run-tool.js', { spy: true });

/** How many milliseconds a datagram takes without netem, and with it to the delayed address and to any other. */
interface Host {
  readonly usual: number;
  readonly delayed: number;
  readonly other: number;
}

/** Returns why the trial fails on this host, or undefined if it passes. */
async function trialOn({ usual, delayed, other }: Host): Promise<string | undefined> {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const tc = vi.mocked(run).mockClear().mockResolvedValue('');
  const travelMs = (address: string): number => {
    if (tc.mock.calls.length === 0) return usual;
    return address === '127.0.0.2' ? delayed : other;
  };
  vi.mocked(createSocket).mockImplementation(() => socketWith(travelMs));
  const failure = tryNetem().then(() => undefined, messageOf);
  await vi.runAllTimersAsync();
  return failure;
}

function socketWith(travelMs: (address: string) => number): Socket {
  const events = new EventEmitter();
  return Object.assign(events, {
    bind: (_port: number, _host: string, bound: () => void) => bound(),
    address: () => ({ port: 1 }),
    send: (_text: string, _port: number, to: string) => setTimeout(() => events.emit('message'), travelMs(to)),
    close: () => undefined,
  }) as unknown as Socket;
}

it('passes if netem delays only the intended datagrams', async () => {
  expect(await trialOn({ usual: 1, delayed: 31, other: 1 })).toBeUndefined();
});

it('reports a timeout if the host is slow without netem', async () => {
  expect(await trialOn({ usual: 20, delayed: 50, other: 20 })).toSatisfy(reportsTimeout);
});

it('reports its measurements, and no timeout, if netem delays every datagram', async () => {
  const why = await trialOn({ usual: 1, delayed: 31, other: 31 });
  expect(why).toBe('measured 31.0 ms with a delay of 30 ms, and 31.0 ms without one');
});
