import { describe, expect, it } from 'vitest';
import type { History } from '../src/internal.js';
import { coverage, liveness, stats } from './index.js';
import {
  NODES,
  context,
  op,
  phase,
  nemesis,
  seen,
  unseen,
  cut,
  cutEnd,
  run,
  type Event,
} from './testing/run-events.js';
import { CONTEXT, history } from './testing/script.js';

describe('liveness', () => {
  it('holds when every node and key is served again within the bound', async () => {
    const result = await liveness.check(
      run([
        ...op(210, 0, 'write', 'ok'),
        ...op(220, 1, 'write', 'info'),
        ...op(230, 2, 'write', 'ok'),
        ...op(700, 4, 'write', 'ok'),
      ]),
      context,
    );
    expect(result).toMatchObject({
      valid: true,
      details: { recoveryMs: { 'write at n1': 11, 'write at n2': 501, 'write at n3': 31 } },
    });
  });

  it('is broken when one node stays stuck, and says which and for how long', async () => {
    const result = await liveness.check(
      run([
        ...op(210, 0, 'write', 'ok'),
        ...op(220, 1, 'write', 'info'),
        ...op(230, 2, 'write', 'ok'),
        ...op(900, 4, 'write', 'open'),
      ]),
      context,
    );
    expect(result.valid).toBe(false);
    expect(result.summary).toBe('stuck: write at n2 had no success within 1 s after healing');
    expect(result.anomalies[0]?.message).toBe(
      'write at n2: no success for 2.78 s after healing finished (#8), in 2 attempts (0 failed, ' +
        '1 unknown, 1 never completed).',
    );
  });

  it('quotes the error that all attempts ended with', async () => {
    const refused = { error: { code: '22p02', message: 'invalid input syntax for type integer' } };
    const { anomalies } = await liveness.check(
      run([...op(210, 0, 'write', 'info', refused), ...op(900, 3, 'write', 'info', refused)]),
      context,
    );
    expect(anomalies[0]?.message).toMatch(
      /\(0 failed, 2 unknown, 0 never completed; "invalid input syntax for type integer"\)\.$/,
    );
  });

  it('is broken when writes stay stuck though reads are served', async () => {
    const reads = [0, 1, 2].flatMap((process) => op(210 + 10 * process, process, 'read', 'ok'));
    expect(await liveness.check(run([...reads, ...op(300, 3, 'write', 'info')]), context)).toMatchObject({
      valid: false,
      summary: 'stuck: write at n1 had no success within 1 s after healing',
    });
  });

  it('is broken when one client stays stuck while another at the same node is served', async () => {
    const ofNode = [0, 1, 2].flatMap((process) => op(210 + 10 * process, process, 'write', 'ok'));
    // With three clients, processes 3 and 9 are client 0, which was served as process 0. With six, they are client 3.
    const failing = [...op(300, 3, 'write', 'info'), ...op(400, 9, 'write', 'fail')];
    expect((await liveness.check(run([...ofNode, ...failing]), { ...context, concurrency: 3 })).valid).toBe(true);
    expect(await liveness.check(run([...ofNode, ...failing]), { ...context, concurrency: 6 })).toMatchObject({
      valid: false,
      summary: 'stuck: client 3 at n1 had no success within 1 s after healing',
    });
  });

  it('is broken when one key stays stuck', async () => {
    const finals = [0, 1, 2].flatMap((process) => op(210 + 10 * process, process, 'write', 'ok', { key: 'a' }));
    const result = await liveness.check(run([...finals, ...op(300, 3, 'write', 'info', { key: 'b' })]), context);
    expect(result.anomalies).toMatchObject([{ kind: 'stuck', key: 'b' }]);
  });

  it('is broken when the success comes after the bound', async () => {
    const result = await liveness.check(
      run([
        ...op(210, 0, 'write', 'ok'),
        ...op(220, 1, 'write', 'info'),
        ...op(230, 2, 'write', 'ok'),
        ...op(2000, 4, 'write', 'ok'),
      ]),
      context,
    );
    expect(result.anomalies[0]?.message).toMatch(/the first success came too late/);
  });

  it('is unknown if the history ends before the bound, or before healing', async () => {
    expect(
      (
        await liveness.check(
          run([...op(210, 0, 'write', 'ok'), ...op(220, 1, 'write', 'open'), ...op(230, 2, 'write', 'ok')], 400),
          context,
        )
      ).valid,
    ).toBe('unknown');
    expect((await liveness.check(history(phase(0, 'load'), ...op(1, 0, 'write', 'ok')), context)).valid).toBe(
      'unknown',
    );
    expect(
      await liveness.check(run([...op(210, 0, 'write', 'ok'), ...op(230, 2, 'write', 'ok')]), context),
    ).toMatchObject({ valid: 'unknown', summary: 'no operation was tried at n2 after healing' });
  });

  it('is broken if the phase ends exactly at the bound, but open for operations first tried near its end', async () => {
    const served = [...op(210, 0, 'write', 'ok'), ...op(230, 2, 'write', 'ok')];
    expect((await liveness.check(run([...served, ...op(240, 1, 'write', 'open')], 1190), context)).valid).toBe(false);
    expect((await liveness.check(run([...served, ...op(900, 1, 'write', 'open')], 1190), context)).valid).toBe(
      'unknown',
    );
  });

  it('counts an operation that has hung since before healing against its node', async () => {
    const hanging = history(
      phase(0, 'load'),
      ...op(10, 1, 'write', 'open'),
      phase(100, 'heal'),
      phase(200, 'final'),
      ...op(210, 0, 'write', 'ok'),
      phase(3000, 'done'),
    );
    expect(await liveness.check(hanging, context)).toMatchObject({
      valid: false,
      summary: 'stuck: anything at n2 had no success within 1 s after healing',
    });
  });
});

describe('coverage', () => {
  const load = (...middle: readonly Event[]): History =>
    history(phase(0, 'load'), ...op(1, 0, 'write', 'ok'), ...middle);

  it('is valid if a fault took effect while operations succeeded', async () => {
    const result = await coverage.check(
      load(...nemesis(10, 'start', cut), ...op(20, 1, 'write', 'ok'), ...nemesis(30, 'stop', cutEnd)),
      context,
    );
    expect(result).toMatchObject({
      valid: true,
      details: {
        faults: 1,
        effective: 1,
        healed: 1,
        byKind: { 'partition/one': { started: 1, effective: 1, healed: 1 } },
      },
    });
  });

  it.each([
    ['never injected a fault', []],
    ['n1: out of reach', nemesis(30, 'stop', { ...cut, effect: unseen, healed: unseen, obstacle: 'n1: out of reach' })],
    [
      'injected 1 fault with no observed effect',
      [...nemesis(10, 'start', cut), ...nemesis(30, 'stop', { ...cut, effect: unseen, healed: seen })],
    ],
    [
      'none of 1 operation succeeded during the faults',
      [...nemesis(10, 'start', cut), ...op(20, 1, 'write', 'info'), ...nemesis(1010, 'stop', cutEnd)],
    ],
    ['was never ended', [...nemesis(5, 'start', cut), ...nemesis(6, 'stop', cutEnd), ...nemesis(10, 'start', cut)]],
  ])('is unknown: %s', async (why, events) => {
    const result = await coverage.check(load(...events), context);
    expect(result.valid).toBe('unknown');
    expect(result.summary).toContain(why);
  });

  it('is unknown if nothing succeeded before healing, regardless of later successes', async () => {
    const run = (type: 'ok' | 'fail') =>
      history(
        phase(0, 'load'),
        ...op(1, 0, 'write', type),
        ...nemesis(10, 'start', cut),
        ...nemesis(20, 'stop', cutEnd),
        phase(30, 'heal'),
        phase(40, 'final'),
        ...op(50, 0, 'write', 'ok'),
        phase(60, 'done'),
      );
    expect(await coverage.check(run('fail'), context)).toMatchObject({
      valid: 'unknown',
      summary: 'none of 1 operation succeeded before everything was healed',
    });
    expect((await coverage.check(run('ok'), context)).valid).toBe(true);
  });

  it('requires no success during faults that are too short to recover from', async () => {
    expect(
      (
        await coverage.check(
          load(...nemesis(10, 'start', cut), ...op(20, 1, 'write', 'info'), ...nemesis(1009, 'stop', cutEnd)),
          context,
        )
      ).valid,
    ).toBe(true);
  });

  it('only warns if one nemesis in five has no effect', async () => {
    const others = ['kill', 'pause', 'disk', 'clock'].flatMap((name, i) =>
      nemesis(40 + 10 * i, 'start', cut)
        .concat(nemesis(45 + 10 * i, 'stop', cutEnd))
        .map((event) => ({ ...event, process: `nemesis/${name}` as const })),
    );
    const events = load(...others, ...op(90, 1, 'write', 'ok'));
    const among = (nemeses: readonly string[]) => coverage.check(events, { ...context, nemeses });
    const borne = await among(['kill', 'pause', 'disk', 'clock', 'transfer']);
    expect(borne).toMatchObject({ valid: true, anomalies: [{ kind: 'no-effect' }] });
    expect(borne.anomalies[0]?.brief).toBe(
      'No transfer fault took effect, but other kinds did. A longer run helps to test this kind too.',
    );
    expect(borne.summary).toContain('nemesis transfer never injected a fault');
    expect((await among(['kill', 'pause', 'disk', 'transfer'])).valid).toBe('unknown');
    expect((await among(['kill', 'pause', 'disk', 'clock', 'transfer', 'members'])).valid).toBe('unknown');
  });

  describe('with several nemeses that all took effect', () => {
    const nemeses = ['partition', 'kill', 'pause', 'disk', 'clock', 'slow'];
    const bitten = nemeses.flatMap((name, i) => [
      ...nemesis(40 + 10 * i, 'start', cut, name),
      ...nemesis(45 + 10 * i, 'stop', cutEnd, name),
    ]);
    const detour = { from: 'n2', to: 'n1', address: '127.0.0.1:7001', remedy: 'Dial elsewhere' };
    const judged = (value: unknown) => {
      const note: Event = { time: 2e8, process: 'runner', type: 'info', f: 'links', value };
      return coverage.check(load(...bitten, ...op(150, 1, 'write', 'ok'), note), { ...context, nemeses });
    };

    it.each([
      ['nodes used the links', { used: true, detours: [] }],
      ['a later version notes something else', { carried: 5 }],
    ])('is valid if %s', async (_, value) => {
      expect(await judged(value)).toMatchObject({ valid: true, anomalies: [] });
    });

    const named = /^n2 is connected to n1 at 127\.0\.0\.1:7001, which bypasses the links .*\. Dial elsewhere$/;
    it.each([
      ['the nodes sent nothing over them', { used: false, detours: [] }, 1, /^the nodes sent nothing over the links/],
      ['some also talk past them', { used: true, detours: [detour, { ...detour, from: 'n3' }] }, 2, named],
    ])('is unknown if %s', async (_, value, count, summary) => {
      const { valid, summary: said, anomalies } = await judged(value);
      expect([valid, said]).toEqual(['unknown', expect.stringMatching(summary)]);
      expect(anomalies.map(({ kind }) => kind)).toEqual(Array(count).fill('past-links'));
    });
  });

  describe('of faults aimed at the leader', () => {
    const lost = { kind: 'leader', targets: ['n1'], leader: null, note: 'mydb does not say who leads' };
    const late = { kind: 'leader', targets: ['n1'], leader: 'n2' };
    const found = { kind: 'leader', targets: ['n2'], leader: 'n2' };
    const bitten = (ms: number, value: object): readonly Event[] => [
      ...nemesis(ms, 'start', value),
      ...op(ms + 1, 1, 'write', 'ok'),
      ...nemesis(ms + 10, 'stop', { ...value, effect: seen, healed: seen }),
    ];
    const alone = { ...context, kinds: { partition: ['leader'] } };

    it('counts those that hit another node as faults at any node', async () => {
      const result = await coverage.check(load(...bitten(10, lost), ...bitten(30, found)), context);
      const byKind = { 'partition/node': { started: 1 }, 'partition/leader': { started: 1 } };
      expect(result).toMatchObject({ valid: true, anomalies: [], details: { byKind } });
      expect(result.summary).toContain('(1 × partition/node and 1 × partition/leader)');
    });

    it.each([
      [lost, 'the leader was never found: mydb does not say who leads'],
      [late, 'the leader was never hit: the leader n2 was down or held by another fault'],
    ])('is unknown if none hit it and no others were requested, and warns otherwise', async (value, why) => {
      const events = load(...bitten(10, value));
      const summary = `nemesis partition: ${why}`;
      expect(await coverage.check(events, alone)).toMatchObject({ valid: 'unknown', summary });
      const among = await coverage.check(events, context);
      expect(among).toMatchObject({ valid: true, anomalies: [{ message: why }] });
      expect(among.summary).toContain(`; ${why}`);
      expect((await coverage.check(events, { ...context, nodes: ['n1'] })).anomalies).toEqual([]);
      expect((await coverage.check(load(...bitten(10, value), ...bitten(30, found)), alone)).valid).toBe(true);
    });
  });

  it('requires no success under a fault that takes down every node', async () => {
    const all = { kind: 'all', targets: NODES };
    const result = await coverage.check(
      load(
        ...nemesis(10, 'start', all),
        ...op(20, 1, 'write', 'info'),
        ...nemesis(30, 'stop', { ...all, effect: seen, healed: seen }),
      ),
      context,
    );
    expect(result.valid).toBe(true);
  });

  it('lists failed, ineffective and unhealed faults, and counts leader changes', async () => {
    const leader = (ms: number, node: string, term: string): Event => ({
      time: ms * 1e6,
      process: 'monitor',
      type: 'info',
      f: 'leader',
      value: { node, term },
    });
    const failure: readonly Event[] = nemesis(50, 'start', null).map((event) =>
      event.type === 'info' ? { ...event, error: { code: 'nemesis-error', message: 'no such node' } } : event,
    );
    const result = await coverage.check(
      load(
        leader(2, 'n1', '1.1'),
        ...nemesis(10, 'start', cut),
        ...op(20, 1, 'write', 'ok'),
        leader(25, 'n2', '2.2'),
        ...nemesis(30, 'stop', { ...cutEnd, healed: unseen }),
        ...nemesis(40, 'start', cut),
        ...nemesis(45, 'stop', { ...cut, effect: unseen, healed: seen }),
        ...failure,
      ),
      context,
    );
    expect(result.valid).toBe(true);
    expect(result.anomalies.map(({ kind }) => kind)).toEqual(['no-effect', 'healing-not-seen', 'nemesis-failed']);
    expect(result.details).toMatchObject({ leaderChanges: 1, faults: 2, effective: 1 });
  });

  it('is not required without nemeses', async () => {
    expect(await coverage.check(load(), { ...context, nemeses: [] })).toMatchObject({
      valid: true,
      summary: 'no faults were requested',
    });
  });
});

describe('stats', () => {
  it('counts by function, node and outcome, with latencies', async () => {
    const result = await stats.check(
      history(
        ...op(1, 0, 'write', 'ok'),
        ...op(5, 1, 'write', 'info'),
        ...op(9, 2, 'read', 'ok'),
        ...op(11, 3, 'read', 'open'),
      ),
      CONTEXT,
    );
    expect(result).toMatchObject({
      valid: true,
      summary: '4 operations: 2 ok, 0 failed, 2 unknown, though there was no fault',
      details: {
        byFunction: { write: { total: 2, ok: 1, info: 1, latencyMs: { p50: 1, max: 1 } }, read: { ok: 1, open: 1 } },
        byNode: { n1: { total: 2 } },
      },
    });
  });

  it('warns about unknown outcomes in a run without faults, and says why', async () => {
    const doubtful = [
      ...op(1, 0, 'write', 'ok'),
      ...op(5, 1, 'write', 'info', { error: { code: '55p03', message: 'canceling statement due to lock timeout' } }),
    ];
    const noted = await stats.check(history(...doubtful), CONTEXT);
    expect(noted).toMatchObject({
      valid: true,
      summary:
        '2 operations: 1 ok, 0 failed, 1 unknown, though there was no fault: ' +
        '"canceling statement due to lock timeout"',
      anomalies: [{ kind: 'doubt-without-fault', ops: [2] }],
    });
    expect((await stats.check(history(...nemesis(0, 'start', cut), ...doubtful), CONTEXT)).anomalies).toEqual([]);
  });

  it('does not blame the adapter for unknown outcomes in a run with administrative calls', async () => {
    const value = { kind: 'failover', isAdminCall: true, seed: 1 };
    const events = nemesis(0, 'start', value, 'admin').map((event) => ({ ...event, value }));
    const operations = [...op(3, 0, 'write', 'ok'), ...op(5, 1, 'write', 'info')];
    expect(await stats.check(history(...events, ...operations), CONTEXT)).toMatchObject({
      summary: '2 operations: 1 ok, 0 failed, 1 unknown',
      anomalies: [],
    });
  });

  it.each([
    ['cut', []],
    ['hold', [{ kind: 'doubt-without-fault' }]],
  ])('warns about unknown outcomes in a stepped run only if no reply was lost (%s)', async (kind, anomalies) => {
    const note: Event = { time: 2e8, process: 'runner', type: 'info', f: 'held', value: { kind } };
    const operations = [...op(3, 0, 'write', 'ok'), ...op(5, 1, 'write', 'info')];
    expect(await stats.check(history(...operations, note), CONTEXT)).toMatchObject({ anomalies });
  });

  it('is unknown if a frequent operation never succeeded, if nothing did, or if nothing was tried', async () => {
    const tried = (times: number) =>
      stats.check(
        history(
          ...op(1, 0, 'write', 'ok'),
          ...Array.from({ length: times }, (_, i) => op(5 + 2 * i, 1, 'read', 'fail')).flat(),
        ),
        CONTEXT,
      );
    expect(await tried(5)).toMatchObject({ valid: 'unknown', summary: 'read (5 attempts) never succeeded' });
    expect(await tried(4)).toMatchObject({
      valid: true,
      summary: 'read (4 attempts) never succeeded',
      anomalies: [{ kind: 'never-succeeded' }],
    });
    expect((await stats.check(history(...op(1, 0, 'write', 'info')), CONTEXT)).summary).toBe(
      'none of 1 operation ever succeeded',
    );
    expect((await stats.check(history(), CONTEXT)).valid).toBe('unknown');
  });
});
