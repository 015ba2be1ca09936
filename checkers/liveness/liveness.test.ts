import { describe, expect, it } from 'vitest';
import { asRefusal } from '../../src/history/answered.js';
import type { CheckContext, History, Op, OpError } from '../../src/internal.js';
import { CONTEXT, history } from '../testing/script.js';
import { liveness } from './index.js';

type Event = Omit<Op, 'index'>;

const NODES = ['n1', 'n2', 'n3'];
/** Three clients, one per node, and a bound of one second. */
const context: CheckContext = { ...CONTEXT, nodes: NODES, concurrency: 3 };
const LEFT_ALONE = { core: ['n1', 'n2'], ailments: { n3: 'cut' } };

function runner(ms: number, f: string, value: unknown): Event {
  return { time: ms * 1e6, process: 'runner', type: 'info', f, value };
}

/** An operation of a client, from one moment to another. */
function op(
  fromMs: number,
  process: number,
  type: 'ok' | 'info' | 'fail' | 'open',
  toMs = fromMs + 1,
): readonly Event[] {
  const invoke: Event = {
    time: fromMs * 1e6,
    process,
    type: 'invoke',
    f: 'write',
    value: 1,
    node: NODES[process % 3] ?? '',
  };
  return type === 'open' ? [invoke] : [invoke, { ...invoke, time: toMs * 1e6, type }];
}

/** A history in which n1 and n2 are the only healthy nodes from 200 ms to `untilMs`, after which all nodes recover. */
function alone(events: readonly Event[], untilMs = 1300, plan: unknown = LEFT_ALONE): History {
  const all = [
    runner(0, 'phase', 'load'),
    runner(100, 'phase', 'heal'),
    runner(200, 'phase', 'core'),
    runner(200, 'core', plan),
    ...events,
    runner(untilMs, 'phase', 'heal'),
    runner(untilMs + 10, 'phase', 'final'),
  ];
  const served = [0, 1, 2].flatMap((process) => op(untilMs + 20 + process * 2, process, 'ok'));
  return history(...[...all, ...served, runner(untilMs + 2000, 'phase', 'done')].sort((a, b) => a.time - b.time));
}

const first = op(210, 0, 'ok');

describe('liveness of a healthy quorum', () => {
  it('holds when each of its clients succeeds within the bound', async () => {
    expect(
      await liveness.check(alone([...first, ...op(220, 1, 'info', 600), ...op(610, 4, 'ok', 700)]), context),
    ).toMatchObject({ valid: true });
  });

  it('is violated when one client never succeeds, even if all recover later', async () => {
    const result = await liveness.check(alone([...first, ...op(220, 1, 'info', 700), ...op(710, 4, 'fail')]), context);
    expect(result).toMatchObject({
      valid: false,
      summary: 'stuck: client 1 at n2 in the healthy quorum had no success within 1 s after healing',
    });
    expect(result.anomalies).toMatchObject([
      {
        kind: 'stuck',
        message:
          'client 1 at n2 in the healthy quorum: no success for 1.08 s after n1, ' +
          'n2 became the only healthy nodes (n3 cut) (#3), in 2 attempts (1 failed, 1 unknown, 0 never completed).',
      },
    ]);
    expect(result.anomalies[0]?.ops).toContain(3);
  });

  it('is violated if the success comes too late or after the other nodes are back', async () => {
    expect((await liveness.check(alone([...first, ...op(220, 1, 'ok', 1290)]), context)).valid).toBe(false);
    expect((await liveness.check(alone([...first, ...op(220, 1, 'ok', 1305)]), context)).valid).toBe(false);
  });

  it('is not required of the faulty nodes', async () => {
    expect(
      (await liveness.check(alone([...first, ...op(220, 1, 'ok'), ...op(230, 2, 'info', 1290)]), context)).valid,
    ).toBe(true);
  });

  it('is open when the phase was too short to tell', async () => {
    expect((await liveness.check(alone([...first, ...op(220, 1, 'info', 400)], 500), context)).valid).toBe('unknown');
  });

  it('is not checked if the phase is missing or malformed', async () => {
    const { ops } = alone([]);
    const without = history(...ops.filter(({ f, value }) => f !== 'core' && value !== 'core'));
    expect((await liveness.check(without, context)).valid).toBe(true);
    expect((await liveness.check(alone([...op(220, 1, 'info', 1290)], 1300, { core: 'all' }), context)).valid).toBe(
      true,
    );
  });
});

describe('liveness of a node that refuses one function', () => {
  /** Writes and reads at n1 and n2 before and after healing; `refused` says which writes at n2 fail. */
  function pair(refused: (ms: number) => boolean): History {
    const tries = [10, 30, 50, 210, 600, 1250].flatMap((ms) => [
      ...op(ms, 0, 'ok'),
      ...op(ms + 4, 1, refused(ms) ? 'fail' : 'ok').map((event) =>
        event.type === 'fail' ? { ...event, error: { code: 'not-primary' } } : event,
      ),
      ...op(ms + 8, 1, 'ok').map((event) => ({ ...event, f: 'read' })),
    ]);
    return history(
      runner(0, 'phase', 'load'),
      ...tries.slice(0, 18),
      runner(100, 'phase', 'heal'),
      runner(200, 'phase', 'final'),
      ...tries.slice(18),
      runner(1400, 'phase', 'done'),
    );
  }

  it('points out a primary-only operation if it never succeeded at that node', async () => {
    const { summary, anomalies } = await liveness.check(
      pair(() => true),
      context,
    );
    expect(summary).toBe(
      'stuck: write at n2 had no success within 1 s after healing; in the whole run, write succeeded only at n1',
    );
    expect(anomalies[0]?.message).toContain(
      'In the whole run write succeeded at n1 and never at n2, where other operations did. ' +
        'If only the primary accepts it, every client must send it there',
    );
  });

  it('omits that hint if it succeeded before the faults', async () => {
    const { summary, anomalies } = await liveness.check(
      pair((ms) => ms > 100),
      context,
    );
    expect(summary).toBe('stuck: write at n2 had no success within 1 s after healing');
    expect(anomalies[0]?.message).not.toContain('If only the primary accepts');
  });
});

it('does not blame the node that a stuck client was only given', async () => {
  const events = [...op(110, 0, 'ok'), ...op(120, 1, 'fail'), ...op(130, 2, 'ok')];
  const routed = events.map((event) => ({ ...event, routed: true as const }));
  const run = history(runner(100, 'phase', 'final'), ...routed, runner(2000, 'phase', 'done'));
  expect((await liveness.check(run, context)).anomalies.map(({ brief }) => brief)).toEqual([
    'Stuck: write from clients given n2 had no success within 1 s after all faults had ended.',
  ]);
});

describe('a final phase with nothing but failures', () => {
  const SOLD = asRefusal('book', { code: 'sold', message: 'seat 4 is taken' });

  /** One client books `soldKey` during the load, and tries the key `seat` for two seconds after it. */
  function judged(error: OpError, soldKey: string, sale: 'ok' | 'info' | 'fail' = 'ok', f = 'book') {
    const call = (events: readonly Event[], key: string): Event[] => events.map((event) => ({ ...event, f, key }));
    const attempts = Array.from({ length: 20 }, (_, i) => call(op(200 + 100 * i, 0, 'fail'), 'seat'))
      .flat()
      .map((event) => (event.type === 'fail' ? { ...event, error } : event));
    const events = [...call(op(10, 0, sale), soldKey), runner(100, 'phase', 'final'), ...attempts];
    return liveness.check(history(...events), { ...CONTEXT, nodes: ['n1'], concurrency: 1 });
  }

  it.each(['ok', 'info'] as const)('is not stuck if a write that ended as %s explains the refusals', async (sale) => {
    expect(await judged(SOLD, 'seat', sale)).toMatchObject({ valid: true, anomalies: [{ kind: 'only-refused' }] });
  });

  it.each<[string, Parameters<typeof judged>]>([
    ['only another key was written', [SOLD, 'other']],
    ['the write to the key had failed', [SOLD, 'seat', 'fail']],
    ['they are no refusals', [{ code: 'no-leader' }, 'seat']],
    ['a lock is never granted', [asRefusal('acquire', { code: 'held' }), 'seat', 'ok', 'acquire']],
  ])('is stuck if %s', async (_, args) => {
    expect((await judged(...args)).valid).toBe(false);
  });
});
