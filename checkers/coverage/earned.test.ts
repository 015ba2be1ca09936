import { describe, expect, it } from 'vitest';
import { USUAL_TRAITS } from '../../src/history/harm.js';
import { grudgeRecord, isolateFirst, type CheckContext, type Op, type Timing } from '../../src/internal.js';
import { CONTEXT, history } from '../testing/script.js';
import { coverage } from './index.js';

type Event = Omit<Op, 'index'>;

const at = (second: number, event: Omit<Event, 'time'>): Event => ({ ...event, time: second * 1e9 });
const leads = (second: number, node: string): Event[] => [
  at(second, { process: 'monitor', type: 'info', f: 'leader', value: { node, term: String(second) } }),
];

const round = (second: number, leader: string): Event[] => [
  at(second, { process: 'runner', type: 'info', f: 'round', value: { number: 1, sequence: 'depose', leader } }),
];

function write(from: number, to = from + 0.01, type: Op['type'] = 'ok'): Event[] {
  const call = { process: Math.round(from * 100), f: 'write', value: 1 };
  return [at(from, { ...call, type: 'invoke' }), at(to, { ...call, type })];
}

function isolating(node: string) {
  return grudgeRecord(isolateFirst([...new Set([node, 'n1', 'n2', 'n3'])]));
}

function fault(nemesis: string, target: string, from: number, to: number, more = {}): Event[] {
  const [process, seen] = [`nemesis/${nemesis}`, { observed: true, evidence: '' }];
  const grudge = nemesis === 'partition' ? { grudge: isolating(target) } : {};
  const value = { kind: 'one', targets: [target], ...grudge, ...more };
  return [
    at(from, { process, type: 'invoke', f: 'start', value }),
    at(from, { process, type: 'info', f: 'start', value }),
    at(to, { process, type: 'invoke', f: 'stop', value: null }),
    at(to, { process, type: 'info', f: 'stop', value: { ...value, effect: seen, healed: seen } }),
  ];
}

/** Judges events in a run in which two writes succeed every second from the first on. */
async function judge(events: readonly Event[][], timing: Partial<Timing> = {}, context: Partial<CheckContext> = {}) {
  const all = [...events, ...Array.from({ length: 160 }, (_, i) => write(i / 2 + 1.25))].flat();
  const nemeses = new Set(all.flatMap(({ process }) => /^nemesis\/(.*)/.exec(String(process))?.[1] ?? []));
  const { valid, summary, anomalies, details } = await coverage.check(history(...all.sort((a, b) => a.time - b.time)), {
    ...CONTEXT,
    nodes: ['n1', 'n2', 'n3'],
    nemeses: [...nemeses],
    nemesisTraits: USUAL_TRAITS,
    timing: { failover: true, namesLeader: true, quietMs: 30_000, adaptsBound: true, ...timing },
    ...context,
  });
  const uncounted = Object.values(details?.['uncounted'] as Record<string, string>);
  return {
    valid,
    summary,
    uncounted,
    words: details?.['failoverEvidence'],
    roundsWithFailover: details?.['failovers'],
    briefs: anomalies.flatMap(({ brief }) => brief ?? []),
  };
}

describe('a failover', () => {
  const led = leads(0, 'n1');

  it('counts if a cut of the leader forced it', async () => {
    expect(await judge([led, fault('partition', 'n1', 2, 5), leads(4, 'n2')])).toMatchObject({
      valid: true,
      words: '1 failover',
    });
  });

  it.each([
    ['the leader was shut down', [fault('terminate', 'n1', 3, 3.5), fault('partition', 'n1', 2, 5), leads(4, 'n2')]],
    ['the leader handed over', [fault('transfer', 'n1', 3, 3.5), fault('partition', 'n1', 2, 5), leads(4, 'n2')]],
    ['it came long after the cut', [fault('partition', 'n1', 2, 5), leads(9, 'n2')]],
  ])('says nothing about cuts if %s', async (_, events) => {
    const { valid, briefs, roundsWithFailover } = await judge([led, round(1, 'n1'), ...events]);
    expect([valid, roundsWithFailover]).toEqual(['unknown', 1]);
    expect(briefs[0]).toContain('The leader was replaced only after a cut had healed, or by other faults.');
  });

  it.each([
    ['a follower was cut off', [fault('partition', 'n3', 2, 5), leads(4, 'n2')]],
    ['the same node won again', [fault('partition', 'n1', 2, 5), leads(4, 'n1')]],
  ])('is not seen, in the verdict or in the rounds, if %s', async (_, events) => {
    const { valid, briefs, roundsWithFailover } = await judge([led, round(1, 'n1'), ...events]);
    expect([valid, roundsWithFailover]).toEqual(['unknown', 0]);
    expect(briefs[0]).toContain('No failover was seen during a cut');
  });

  it('belongs to the round before the one that finds the new leader', async () => {
    const first = [round(1, 'n1'), fault('partition', 'n1', 2, 5)];
    const second = [round(5.2, 'n2'), fault('partition', 'n2', 6, 9), leads(8, 'n3')];
    expect(await judge([...first, ...second])).toMatchObject({ words: '2 failovers', roundsWithFailover: 2 });
  });

  it('is not required if the system was not to be partitioned', async () => {
    expect(await judge([led, fault('kill', 'n2', 2, 5)])).toMatchObject({ valid: true, words: 'no failover was seen' });
  });

  it.each(['downMs', 'stepMs'])('is ruled out by a changing cut only if its %s is long enough', async (step) => {
    const timing = { declared: { ms: 2000, by: 'electionTimeoutMs' } } as const;
    const withStep = async (ms: number) =>
      (await judge([led, fault('partition', 'n1', 2, 20, { [step]: ms })], timing)).valid;
    expect([await withStep(120), await withStep(2000)]).toEqual(['unknown', true]);
  });

  it("is ruled out by the timeout in a database's settings only if the cut hit the leader", async () => {
    const timing = { declared: { ms: 4000, by: 'detectionMs' }, needsLeaderCut: true } as const;
    const after = (node: string, end: number) => judge([led, fault('partition', node, 2, end)], timing);
    expect(await after('n3', 12)).toMatchObject({
      valid: 'unknown',
      summary: expect.stringContaining('never cut') as string,
    });
    expect((await after('n1', 4)).valid).toBe('unknown');
    expect(await after('n1', 7)).toMatchObject({
      valid: true,
      words: expect.stringContaining('leader was cut off') as string,
    });
  });

  describe('that the system is known to have', () => {
    const declared = { ms: 2000, by: '--fault-length' } as const;
    const known = { declared, needsFailover: true } as const;

    it.each([
      ['partition', 'n1'],
      ['partition', 'n3'],
      ['pause', 'n1'],
      ['terminate', 'n1'],
    ])('must be seen after a %s of %s, except in an older run', async (nemesis, node) => {
      const events = [led, fault(nemesis, node, 2, 70)];
      const { valid, briefs } = await judge(events, known);
      expect([valid, briefs[0]]).toEqual(['unknown', 'The system is expected to fail over, but no failover was seen.']);
      expect((await judge(events, { declared })).valid).toBe(true);
    });

    it.each([
      ['it was seen', [fault('partition', 'n1', 2, 9), leads(6, 'n2')]],
      ['only a follower was killed', [fault('kill', 'n2', 2, 9)]],
      ['no node was left to take over', [fault('kill', 'n1', 2, 9, { targets: ['n1', 'n2', 'n3'] })]],
    ])('is not missed if %s', async (_, events) => {
      expect((await judge([led, ...events], known)).valid).toBe(true);
    });
  });

  it('is not ruled out by long cuts that spare a node', async () => {
    const cuts = [fault('partition', 'n1', 2, 32), fault('partition', 'n2', 33, 63)];
    expect((await judge(cuts)).summary).toContain('n3 had no long cut');
    expect((await judge([led, ...cuts])).summary).toContain('the leader was cut off for at most 30 s');
  });
});

describe("a plug-in's cut", () => {
  const GRUDGE = { grudge: { n1: ['n2', 'n3'], n2: ['n1'], n3: ['n1'] } };
  const NO_GRUDGE = 'The nemesis cut does not say which links it cut, so failover is untested.';
  const judgeCut = async (events: Event[][], needs: string[], timing: Partial<Timing> = {}) => {
    const { valid, briefs } = await judge([leads(0, 'n1'), ...events], timing, { nemesisTraits: { cut: { needs } } });
    return valid === true ? 'valid' : briefs[0];
  };

  it.each<[string, string[], Event[], Partial<Timing>]>([
    ['the leader changed, but was not its target', ['links'], leads(4, 'n2'), {}],
    ['its nemesis also kills', ['links', 'kill'], [], { declared: { ms: 1000, by: 'electionTimeoutMs' } }],
    ['its nemesis also kills, and the leader changed', ['links', 'kill'], leads(4, 'n2'), {}],
    ['it had to hit the leader', ['links'], [], { declared: { ms: 1000, by: 'detectionMs' }, needsLeaderCut: true }],
  ])('needs a grudge if %s', async (_, needs, events, timing) => {
    expect(await judgeCut([fault('cut', 'n3', 2, 7), events], needs, timing)).toBe(NO_GRUDGE);
    expect(await judgeCut([fault('cut', 'n3', 2, 7, GRUDGE), events], needs, timing)).toBe('valid');
  });

  it('needs none if its targets show the failover', async () => {
    expect(await judgeCut([fault('cut', 'n1', 2, 7), leads(4, 'n2')], ['links'])).toBe('valid');
  });

  it('is not asked for one if it was too short anyway', async () => {
    expect(await judgeCut([fault('cut', 'n1', 2, 7)], ['links'])).toContain('may have been too short');
  });
});

describe('a fault that could not have exposed a bug', () => {
  const kill = fault('kill', 'n1', 20, 21);

  it('is a kill before the first write', async () => {
    const { valid, uncounted } = await judge([fault('kill', 'n1', 0.5, 1), kill]);
    expect([valid, uncounted]).toEqual([true, ['no write had been acknowledged yet']]);
  });

  it('is not made up for by abandoned writes, although those alone are a test', async () => {
    const abandon = fault('abandon', 'n1', 20, 22, { targets: [] });
    expect((await judge([abandon])).valid).toBe(true);
    expect((await judge([fault('pause', 'n1', 2, 3), abandon])).valid).toBe('unknown');
  });

  it('is not made up for by a cut request', async () => {
    const request = fault('request', 'n1', 20, 22, { hits: [{ timeNs: 21e9, from: 'n1', to: 'n2' }] });
    expect((await judge([request])).valid).toBe(true);
    expect((await judge([fault('pause', 'n1', 2, 3), request])).valid).toBe('unknown');
  });

  it('is a pause that is shorter than any timeout', async () => {
    const { valid, uncounted, briefs } = await judge([fault('pause', 'n1', 2, 3), kill]);
    expect([valid, uncounted]).toEqual([true, ['it ended after 1 s, before any known timeout']]);
    expect(briefs).toEqual([expect.stringContaining('No pause fault could have exposed a bug')]);
  });

  it.each<[string, Event[][], Partial<Timing>]>([
    ['a declared timeout', [], { declared: { ms: 900, by: 'detectionMs' } }],
    ["a client's timeout", [write(2.1, 2.9, 'info')], {}],
    ['a measured failover', [leads(0, 'n2'), fault('partition', 'n2', 10, 12), leads(10.8, 'n3')], {}],
  ])('is no pause that outlasts %s', async (_, events, timing) => {
    expect((await judge([fault('pause', 'n1', 2, 3), ...events], timing)).uncounted).toEqual([]);
  });

  it('is a pause that held up no client, if there is no failover', async () => {
    const pauses = [fault('pause', 'n1', 2, 3), write(2.2, 3.1), fault('pause', 'n1', 5, 6)];
    expect((await judge(pauses, { failover: false })).uncounted).toEqual(['no operation had to wait for it']);
  });

  it('is a pause that only a long reader outlasted', async () => {
    const reader = write(1.9, 4).map((event) => ({ ...event, f: 'read', pauseMs: 2000 }));
    const { uncounted } = await judge([fault('pause', 'n1', 2, 3), reader], { failover: false });
    expect(uncounted).toEqual(['no operation had to wait for it']);
  });

  it('does not make a run valid on its own', async () => {
    expect(await judge([fault('pause', 'n1', 2, 3)])).toMatchObject({
      valid: 'unknown',
      summary: expect.stringContaining('no fault counts') as string,
    });
  });
});

describe('the writes that the faults met', () => {
  const kill = fault('kill', 'n1', 29, 30);
  const read = (second: number): Event[] => write(second).map((event) => ({ ...event, f: 'read' }));
  const ending = (type: Op['type'], f: string, code: string) => (second: number) =>
    write(second, second + 0.01, type).map((event, i) => ({ ...event, f, ...(i === 1 && { error: { code } }) }));
  const refusal = ending('fail', 'acquire', 'held');
  const timeout = ending('info', 'write', 'timeout');
  /** `count` calls, a tenth of a second apart. */
  const calls = (count: number, call: (second: number) => Event[], from = 1): Event[] =>
    Array.from({ length: count }, (_, i) => call(from + i / 10)).flat();

  async function gapIn(events: readonly Event[][], context: Partial<CheckContext> = {}) {
    const all = [...events.flat(), ...read(29.5)].sort((a, b) => a.time - b.time);
    const { valid, anomalies } = await coverage.check(history(...all), {
      ...CONTEXT,
      nodes: ['n1', 'n2', 'n3'],
      nemeses: ['kill'],
      nemesisTraits: USUAL_TRAITS,
      timing: { failover: false, namesLeader: false, quietMs: 30_000, adaptsBound: true },
      ...context,
    });
    return valid === true ? undefined : anomalies[0];
  }

  it('must number 20, however many reads and later writes there are', async () => {
    expect(await gapIn([kill, calls(20, write)])).toBeUndefined();
    expect(await gapIn([kill, calls(19, write), calls(100, read, 10), calls(100, write, 31)])).toMatchObject({
      kind: 'few-writes',
      brief: 'Only 19 writes were acknowledged before the last fault ended, so the run tested too little.',
      message: 'too few writes were acknowledged: the run needed 20, and the clients tried 19',
    });
  });

  it('must number one for each second of a short run', async () => {
    const early = fault('kill', 'n1', 4.5, 5);
    expect(await gapIn([early, calls(5, write)])).toBeUndefined();
    expect((await gapIn([early, calls(4, write)]))?.kind).toBe('few-writes');
  });

  it('do not include those that only met a fault which does not count', async () => {
    const events = [fault('kill', 'n1', 4.5, 5), calls(2, write), calls(50, write, 10)];
    expect(await gapIn([...events, kill])).toBeUndefined();
    expect((await gapIn([...events, fault('pause', 'n3', 29, 30)]))?.kind).toBe('few-writes');
  });

  it('are blamed on their error if most went unanswered', async () => {
    expect(await gapIn([kill, calls(13, write), calls(40, timeout, 10)])).toMatchObject({
      kind: 'writes-failed',
      message: expect.stringContaining('tried 53. The 40 unanswered writes ended with "timeout"') as string,
    });
  });

  it('may be few if the system refused many more by its rules', async () => {
    expect(await gapIn([kill, calls(1, write), calls(20, refusal, 10)])).toBeUndefined();
    expect((await gapIn([kill, calls(13, write), calls(10, refusal, 10)]))?.kind).toBe('few-writes');
  });

  it('do not include those that returned false, unless false is what they wrote', async () => {
    const answeredFalse = (argument: unknown) => (second: number) =>
      write(second).map((event, i) => ({ ...event, value: i === 0 ? argument : false }));
    expect(await gapIn([kill, calls(100, answeredFalse(null))])).toMatchObject({
      kind: 'writes-refused',
      message: 'the system refused 100 writes and accepted none',
    });
    expect((await gapIn([calls(100, answeredFalse(null))], { nemeses: [] }))?.kind).toBe('writes-refused');
    expect((await gapIn([kill, calls(20, answeredFalse(null)), calls(1, write, 31)]))?.kind).toBe('writes-refused');
    expect(await gapIn([kill, calls(1, write), calls(100, answeredFalse(null), 10)])).toBeUndefined();
    expect(await gapIn([kill, calls(100, answeredFalse(false))])).toBeUndefined();
  });

  it('may be few in a shrunk run, and in a run of an older version', async () => {
    expect(await gapIn([kill, calls(2, write)], { hasFixedLoad: true })).toBeUndefined();
    expect(await gapIn([kill, calls(2, write)], { timing: undefined })).toBeUndefined();
  });

  it('are not required of a workload that only reads', async () => {
    const cut = fault('partition', 'n1', 29, 30);
    expect(await gapIn([cut, calls(5, read)], { nemeses: ['partition'] })).toBeUndefined();
  });
});

it('does not claim that a system has no failover because its client has a fixed primary', async () => {
  const cut = [fault('partition', 'n1', 2, 3)];
  expect((await judge(cut, { failover: false })).words).toBe('this system has no failover');
  expect((await judge(cut, { failover: false, isFailoverHidden: true })).words).toBe('failovers cannot be observed');
  expect((await judge(cut, { failover: false, isPrimaryFixed: true })).words).toMatch(/^failover was not tested/);
});

it.each([
  [['kill', 'pause', 'disk', 'clock', 'memory', 'power'], true],
  [['kill', 'power'], 'unknown'],
])('a power failure that finds no data leaves a run of %j %s', async (nemeses, expected) => {
  const others = ['kill', 'pause', 'disk', 'clock'].map((name, i) => fault(name, 'n1', 2 + 5 * i, 3 + 5 * i));
  const futile = fault('power', 'n1', 30, 31).map((event): Event => ({
    ...event,
    value: { kind: 'one', targets: ['n1'], effect: { observed: false, evidence: '' }, obstacle: 'no data' },
  }));
  const { valid, summary } = await judge([...others, futile], { failover: false }, { nemeses });
  expect([valid, summary]).toEqual([expected, expect.stringContaining('nemesis power: no data')]);
});

it.each([
  ['its clock cannot be moved', ': its clock cannot be moved.'],
  ['it returned no status within 400 ms', ', but other kinds did. This kind timed out.'],
])('tells a timeout from an obstacle: %s', async (obstacle, words) => {
  const working = ['kill', 'pause', 'disk', 'memory'];
  const others = working.map((name, i) => fault(name, 'n1', 2 + 5 * i, 3 + 5 * i));
  const futile = fault('clock', 'n1', 30, 31).map((event): Event => ({
    ...event,
    value: { kind: 'bump', targets: ['n1'], effect: { observed: false, evidence: '' }, obstacle },
  }));
  const { briefs } = await judge([...others, futile], { failover: false }, { nemeses: [...working, 'clock'] });
  expect(briefs).toContain(`No clock fault took effect${words}`);
});

it.each([
  [['kill', 'clock'], false, true],
  [['kill', 'clock'], true, 'unknown'],
  [['clock'], false, 'unknown'],
])(
  'a clock that the program never reads leaves a run of %j (named: %s) %s',
  async (nemeses, namesNemeses, expected) => {
    const effect = { observed: false, evidence: '' };
    const unread = fault('clock', 'n1', 30, 31).map((event): Event => ({
      ...event,
      value: {
        kind: 'bump',
        targets: ['n1'],
        effect,
        ...(event.f === 'stop' && { isUnnoticed: true, obstacle: 'it was not read' }),
      },
    }));
    const others = nemeses.includes('kill') ? [fault('kill', 'n1', 2, 3)] : [];
    const { valid, summary } = await judge([...others, unread], { failover: false }, { nemeses, namesNemeses });
    expect([valid, summary]).toEqual([expected, expect.stringContaining('nemesis clock: it was not read')]);
  },
);

it.each([
  [2, 'A longer run helps to test this kind too.'],
  [3, 'The last of 3 tries reported "n1: 0 calls of fsync failed with EIO".'],
])('advises on a nemesis that had no effect in %i tries', async (tries, words) => {
  const others = ['kill', 'pause', 'clock', 'memory'].map((name, i) => fault(name, 'n1', 2 + 5 * i, 3 + 5 * i));
  const effect = { observed: false, evidence: 'n1: 0 calls of fsync failed with EIO' };
  const unnoticed = Array.from({ length: tries }, (_, i) => fault('disk', 'n1', 30 + 5 * i, 31 + 5 * i))
    .flat()
    .map((event): Event => ({ ...event, value: { kind: 'fsync-error', targets: ['n1'], effect } }));
  const { briefs } = await judge([...others, unnoticed], { failover: false });
  expect(briefs).toContain(`No disk fault took effect, but other kinds did. ${words}`);
});

it('does not warn that the leader was never found in a system that has none', async () => {
  const astray = [fault('pause', 'n1', 2, 20, { kind: 'leader', leader: null, note: 'it names none' })];
  const warning = 'The leader was never found, so faults at the leader were not tested.';
  expect((await judge(astray, { failover: false })).briefs).toContain(warning);
  expect((await judge(astray, { failover: false, namesLeader: false })).briefs).not.toContain(warning);
});

describe('the network faults of nodes that were not watched', () => {
  const value = { used: true, detours: [], unwatched: 'they run a 32-bit program' };
  const unwatched = [at(90, { process: 'runner', type: 'info', f: 'links', value })];
  const cut = fault('partition', 'n1', 10, 15);
  const secondCut = fault('partition', 'n1', 40, 45);
  const kill = fault('kill', 'n2', 30, 32);
  const noFailover = { failover: false };

  it.each([
    ['a leader that was cut off was replaced', [leads(0, 'n1'), leads(12, 'n2')]],
    ['a call failed', [write(11, 11.1, 'info')]],
    ['calls stalled in two cuts', [write(11, 15.1), secondCut, write(41, 43, 'info')]],
  ])('count if %s', async (_, events) => {
    const result = await judge([unwatched, cut, fault('slow', 'n1', 20, 22), ...events], noFailover);
    expect(result).toMatchObject({ valid: true, uncounted: [], briefs: [] });
  });

  it.each([
    ['nothing happened', []],
    ['calls also failed without faults', [write(5, 5.1, 'info'), write(11, 11.1, 'info')]],
    ['calls were also slow without faults', [write(3, 6), write(11, 15.1), secondCut, write(41, 45.1)]],
    ['a call stalled in only one cut', [write(11, 15.1), secondCut]],
    ['slow calls succeeded within their cuts', [write(11, 13), secondCut, write(41, 43)]],
    ['a call failed while a node was down', [fault('kill', 'n2', 9, 12), write(11, 11.1, 'info')]],
    ['the replaced leader was also paused', [leads(0, 'n1'), fault('pause', 'n1', 10, 13), leads(12, 'n2')]],
  ])('are listed as not tested if %s', async (_, events) => {
    const { valid, uncounted, briefs } = await judge([unwatched, cut, kill, ...events]);
    expect([valid, ...new Set(uncounted)]).toEqual([true, expect.stringContaining('separated the nodes')]);
    expect(briefs).toEqual([expect.stringMatching(/^Network faults were not tested: .* a 32-bit program\.$/)]);
  });

  it.each([
    ['no other fault took effect', [], {}],
    ['the user named them', [kill], { namesNemeses: true }],
  ])('leave the verdict unknown without evidence if %s', async (_, events, context) => {
    expect(await judge([unwatched, cut, ...events], noFailover, context)).toMatchObject({
      valid: 'unknown',
      briefs: ['The nodes may have bypassed the links, so network faults were not tested.'],
    });
  });
});
