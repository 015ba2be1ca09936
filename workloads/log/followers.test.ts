import { describe, expect, it } from 'vitest';
import { followersChecker } from '../../checkers/log/followers.js';
import { log } from '../../checkers/log/index.js';
import { COMPACTED, FOLLOWERS, gen, History, type CheckContext, type Op } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { followersLoad } from './followers.js';
import { logWorkload } from './index.js';

interface Setting {
  readonly bug?: 'drops-oldest-delete' | 'replays-after-outage' | 'delivers-nothing';
  /** Whether somebody else compacts the log every few records. */
  readonly isCompacted?: boolean;
  /** Whether a poll below the oldest offset goes on from there, instead of failing. */
  readonly skipsSilently?: boolean;
}

const NODES = 3;
const OPERATIONS = ['send', 'tombstone', 'poll', 'oldest', 'trim'];
/** While the log has this many records, the first node takes no writes and its watches are silent. */
const OUTAGE = { from: 50, to: 130 };
const CONTEXT = {} as CheckContext;

/** A store whose watches belong to a connection. Some of its writes and trims have an unknown outcome. */
function store({ bug, isCompacted, skipsSilently }: Setting) {
  const records: (gen.SimulatedCall & { readonly offset: number })[] = [];
  const watches = new Map<unknown, { readonly start: number; next: number; wasCut: boolean }>();
  let oldest = 0;
  const poll = ({ process, key, value }: gen.SimulatedCall, isCut: boolean): unknown => {
    const known = watches.get(process);
    const asked = Number(value);
    const watch = known?.next === asked ? known : { start: asked, next: asked, wasCut: false };
    const from = bug === 'replays-after-outage' && watch.wasCut ? watch.start : watch.next;
    watches.set(process, watch);
    watch.wasCut = isCut;
    if (isCut || bug === 'delivers-nothing') return [];
    if (from < oldest && !skipsSilently) return COMPACTED;
    const isDropped = bug === 'drops-oldest-delete' && records[oldest]?.f === 'tombstone';
    const found = records.slice(Math.max(from, oldest + Number(isDropped))).filter((record) => record.key === key);
    watch.next = (found.at(-1)?.offset ?? asked - 1) + 1;
    return found.map((record) => [record.offset, record.value]);
  };
  const change = (call: gen.SimulatedCall): unknown => {
    if (isCompacted && records.length % 7 === 0) oldest = records.length;
    if (call.f !== 'trim') return records.push({ ...call, offset: records.length }) - 1;
    oldest = Math.max(oldest, Number(call.value));
    return call.value;
  };
  return (call: gen.SimulatedCall): gen.SimulatedOutcome => {
    const latencyMs = 1 + 30 * call.draw(0);
    const timeout = { type: 'info', error: { code: 'timeout' }, latencyMs } as const;
    const isCut = Number(call.thread) % NODES === 0 && records.length >= OUTAGE.from && records.length < OUTAGE.to;
    if (call.f === 'oldest') return { type: 'ok', value: oldest, latencyMs };
    if (call.f !== 'poll' && isCut) return timeout;
    const value = call.f === 'poll' ? poll(call, isCut) : change(call);
    if (value === COMPACTED) return { type: 'fail', error: { code: COMPACTED }, latencyMs };
    return call.f !== 'poll' && call.draw(1) < 0.05 ? timeout : { type: 'ok', value, latencyMs };
  };
}

async function follow(setting: Setting, seed = 1) {
  const load = gen.timeLimit(30_000, followersLoad({ nodes: NODES, operations: OPERATIONS }));
  const { ops } = gen.simulate(load, { threads: 2 * NODES, seed, model: store(setting) });
  const notes = ops.map(({ index, time, ...value }): Op => ({
    index,
    time,
    process: FOLLOWERS,
    type: 'info',
    f: 'event',
    value,
  }));
  const result = await followersChecker().check(History.from(notes), CONTEXT);
  return { ...result, kinds: [...new Set(result.anomalies.map(({ kind }) => kind))], ops };
}

describe('the followers of a log', () => {
  it.each<Setting>([{}, { isCompacted: true }, { skipsSilently: true }])(
    'pass a correct store: %o',
    async (setting) => {
      for (let seed = 1; seed <= 5; seed++) {
        const { valid, ops } = await follow(setting, seed);
        expect(valid, `seed ${seed}`).toBe(true);
        // A trim waits for every follower, so none was left behind by the outage.
        expect(ops.findLast(({ f }) => f === 'trim')?.value).toBeGreaterThan(OUTAGE.to);
      }
    },
  );

  it('find a delete that is dropped at the oldest offset', async () => {
    const { kinds, anomalies } = await follow({ bug: 'drops-oldest-delete' });
    expect(kinds).toEqual(['follower-skip']);
    expect(anomalies[0]?.brief).toContain('missed a delete');
  });

  it('find a watch that goes back after an outage', async () => {
    expect((await follow({ bug: 'replays-after-outage' })).kinds).toEqual(['follower-rewind']);
  });

  it('do not pass a store whose watches deliver nothing', async () => {
    expect((await follow({ bug: 'delivers-nothing' })).valid).toBe('unknown');
  });
});

it('the workload log reads on after a compaction, and says what it could not check', async () => {
  const nodes = Array.from({ length: NODES }, () => ({}));
  const run = testRun({ concurrency: 6, cluster: { nodes }, system: { client: { operations: OPERATIONS } } });
  const phases = gen.phases(
    gen.limit(600, logWorkload.generator(run)),
    gen.timeLimit(60_000, logWorkload.final(run, [])),
  );
  const { ops } = gen.simulate(phases, { threads: 6, seed: 1, model: store({ isCompacted: true }) });
  const { valid, summary } = await log().check(History.from(ops), CONTEXT);
  expect(valid, summary).toBe(true);
  expect(summary).toMatch(/not checked: \d+ records compacted before any read/);
});
