import { describe, expect, it } from 'vitest';
import { USUAL_TRAITS } from '../../../src/history/harm.js';
import { History } from '../../../src/history/history.js';
import type { Op } from '../../../src/history/op.js';
import type { CheckContext, CheckResult } from '../../../src/plugin/checker.js';
import type { LogPatterns } from '../../../src/plugin/log-patterns.js';
import type { System } from '../../../src/plugin/system.js';
import { knownSecrets } from '../../../src/secrets/known.js';
import { OWN_TRAITS } from '../../../tests/support/implied-target.js';
import { outlineOf } from '../../../targets/outline.js';
import { systems } from '../../registry/built-ins.js';
import { syntheticRun } from '../../report/testing/synthetic-run.js';
import type { LogSize } from '../../store/log-growth.js';
import type { StoredPlan } from '../../store/schema.js';
import { logCheckers } from './log-findings.js';
import { plannedPatterns } from '../plan/node-checks.js';

type Event = Omit<Op, 'index'>;
/** Text that n1 logs at a second of the run. The load lasts from 1 to 60. */
type Written = readonly [s: number, text: string];

const PLAN = { ...syntheticRun({ seed: 1, operations: 10 }).plan, nodes: 3, nemesisTraits: USUAL_TRAITS };
const PATTERNS: LogPatterns = { logPatterns: [/^panic: /, /corrupt/, /Aborted/] };
const PANIC = 'panic: nil map\n';
const CORRUPT = 'page 7 is corrupt\n';
const TORN = 'dropping a corrupt record at the tail\n';

/** A fault from second 10 to 12. */
function fault(nemesis: string, kind: string, more: object = {}, healed = true): Event[] {
  const common = { process: `nemesis/${nemesis}`, value: null };
  return [
    { ...common, time: 10e9, type: 'invoke', f: 'start' },
    { ...common, time: 11e9, type: 'info', f: 'start', value: { kind, targets: ['n1'], ...more } },
    { ...common, time: 12e9, type: 'invoke', f: 'stop' },
    { ...common, time: 12e9, type: 'info', f: 'stop', value: { healed: { observed: healed, evidence: '' } } },
  ];
}
const KILL = fault('kill', 'one');
const RAN_ON = fault('disk', 'bit-flip', { damage: { n1: {} } });
const REFUSED = fault('disk', 'bit-flip', { damage: { n1: {} }, refused: ['n1'] });

interface Setting {
  readonly faults?: readonly Event[];
  readonly patterns?: LogPatterns;
  readonly plan?: object;
  /** The log arrives only at the end of the run, as it does over SSH. */
  readonly isCopied?: boolean;
}

async function search(written: readonly Written[], setting: Setting = {}): Promise<CheckResult> {
  const { faults = [], patterns = PATTERNS, isCopied = false } = setting;
  const note = (s: number, value: string): Event => ({
    time: s * 1e9,
    process: 'runner',
    type: 'info',
    f: 'phase',
    value,
  });
  const ticks = Array.from({ length: 58 }, (_, s) => ({ ...note(s + 2, ''), f: 'tick' }));
  const events = [note(1, 'load'), ...faults, ...ticks, note(60, 'done')].sort((a, b) => a.time - b.time);
  const ops = events.map((event, index) => ({ ...event, index }));
  const upTo = (time: number) => Buffer.from(written.flatMap(([s, text]) => (s * 1e9 < time ? text : [])).join(''));
  const sizes = (isCopied ? ops.slice(-1) : ops).map(({ index, time }): LogSize => [
    index,
    time / 1e6,
    upTo(time).length,
  ]);
  const all = upTo(Infinity);
  const chunks = Array.from({ length: all.length / 1000 + 1 }, (_, i) => all.subarray(i * 1000, (i + 1) * 1000));
  const log = { node: 'n1', path: 'nodes/n1/log/db.log', sizes, content: () => chunks };
  const plan = { ...PLAN, ...setting.plan, logPatterns: plannedPatterns(patterns as System) } as StoredPlan;
  const [checker] = logCheckers(plan, outlineOf(plan).traits, { nodeLogs: () => [log], zeroWallMs: 0 });
  return checker?.check(History.from(ops), {} as CheckContext) as Promise<CheckResult>;
}

describe('a matching line', () => {
  it('is found behind any number of known ones, and leads', async () => {
    const { anomalies } = await search([[5, PANIC.repeat(150) + CORRUPT]], { plan: { known: ['nil map'] } });
    expect(anomalies.map(({ quote }) => quote)).toEqual(['page 7 is corrupt', 'panic: nil map']);
  });

  it('is quoted with its place and the fault before it', async () => {
    const { anomalies } = await search(
      [
        [0, 'up\n\n'],
        [13.5, PANIC],
        [20, PANIC],
      ],
      { faults: KILL },
    );
    expect(anomalies.map(({ message }) => message)).toEqual([
      'n1 logged "panic: nil map" at nodes/n1/log/db.log:3. ' +
        'The last fault began about 4.00 s earlier: n1 killed and down for 1.00 s.',
    ]);
  });

  it.each<[string, Written[], Event[], boolean]>([
    ['at the start', [[0, PANIC]], [], true],
    ['during the teardown', [[61, PANIC]], [], false],
    ['just before a disk fault', [[8.5, PANIC]], RAN_ON, true],
    ['during a disk fault', [[10.5, PANIC]], fault('disk', 'slow-fsync'), false],
    ['just after it', [[13.5, PANIC]], fault('disk', 'fsync-error'), false],
    ['long after it', [[30, PANIC]], fault('disk', 'fsync-error'), true],
    ['long after one that was not healed', [[30, PANIC]], fault('disk', 'full-disk', {}, false), false],
    ['during a disk fault of another node', [[10.5, PANIC]], fault('disk', 'full-disk', { targets: ['n2'] }), true],
    ['about files, after a slow disk', [[30, CORRUPT]], fault('disk', 'slow-fsync'), true],
    ['about files that were damaged', [[30, CORRUPT + 'Aborted\n']], REFUSED, false],
    ['about something else, after the damage was refused', [[30, PANIC]], REFUSED, true],
    [
      'about something else, after a torn write',
      [[30, PANIC]],
      fault('disk', 'torn-tail', { damage: { n1: {} } }),
      true,
    ],
    ['after the node ran on damage', [[30, PANIC]], RAN_ON, false],
    [
      'about files from a damaged peer',
      [[30, CORRUPT]],
      fault('disk', 'truncate', { targets: ['n2'], damage: { n2: {} } }),
      false,
    ],
    ['about a tail that is repaired after a kill', [[11.5, TORN]], KILL, false],
    ['about a tail that is repaired after a power failure', [[11.5, TORN]], fault('power', 'all'), false],
    ['about a tail, if the node does not come back', [[11.5, TORN]], fault('kill', 'one', {}, false), true],
    ['about a tail, long after a kill', [[30, TORN]], KILL, true],
    ['about a panic over a tail', [[11.5, `panic: ${TORN}`]], KILL, true],
    ['about other corruption after a kill', [[11.5, CORRUPT]], KILL, true],
  ])('%s', async (_, written, faults, counts) => {
    expect((await search(written, { faults })).valid).toBe(!counts);
  });

  it('does not count if a container printed it before the load', async () => {
    const plan = { deployed: { instances: [] } };
    expect(
      (
        await search(
          [
            [0, PANIC],
            [20, PANIC],
          ],
          { plan },
        )
      ).valid,
    ).toBe(true);
    expect(
      (
        await search(
          [
            [0, PANIC],
            [20, CORRUPT],
          ],
          { plan },
        )
      ).valid,
    ).toBe(false);
  });

  it('is placed by timestamps in a log that was copied at the end', async () => {
    const causeOf = async (text: string) =>
      (await search([[0, text]], { faults: KILL, isCopied: true })).details?.['cause'];
    expect(await causeOf(`1970-01-01T00:00:15Z working\n${PANIC}`)).toContain('about 5.00 s earlier: n1 killed');
    expect(await causeOf(PANIC)).toContain('no timestamp');
    expect((await search([[61, PANIC]], { isCopied: true })).valid).toBe(true);
    const { valid, anomalies } = await search([[30, PANIC]], { faults: REFUSED, isCopied: true });
    expect([valid, anomalies[0]?.brief]).toEqual([true, expect.stringContaining('may explain it')]);
  });
});

describe('patterns', () => {
  const filler = 'x'.repeat(3_000_000);
  it.each<[string, LogPatterns, string, number[]]>([
    ['a string is no regular expression', { logPatterns: ['a.b('] }, 'axb(\na.b(\n', [2]],
    ['the flags g and y', { logPatterns: [/bad/giy] }, 'a BAD\nb bad\nc bad\n', [1, 2, 3]],
    ['colors and CRLF', { logPatterns: [/^bad end$/] }, 'ok\r\n\x1b[31mbad\x1b[0m end\r\n', [2]],
    ['an unfinished line', { logPatterns: ['bad'] }, 'ok\nbad', [2]],
    ['exceptions', { logPatterns: ['bad'], ignoredLogPatterns: [/quorum/g] }, 'bad quorum\nbad quorum\nbad\n', [3]],
    ['a huge line', { logPatterns: [/.*bad/] }, `${filler}bad${filler}bad\nbad\n`, [1, 2]],
    ['a match across two pieces', { logPatterns: ['bad'] }, `${'x'.repeat(16_383)}bad\n`, [1]],
    ['an anchor in a huge line', { logPatterns: [/^x/] }, `y${filler}\n`, []],
  ])('%s', async (_, patterns, text, lines) => {
    const { anomalies } = await search([[5, text]], { patterns });
    expect(anomalies.map(({ message }) => Number(/log:(\d+)/.exec(message)?.[1]))).toEqual(lines);
    for (const { brief, message } of anomalies)
      expect([brief, message.length < 500]).toEqual([expect.stringMatching(/^(?=.*(bad|a\.b)).{1,120}$/i), true]);
  });

  it('never show a password', async () => {
    knownSecrets().addPasswords(['hunter2-secret']);
    const result = await search([[5, 'panic: hunter2-secret at postgres://me:other-secret@db/x\n']]);
    expect([result.valid, JSON.stringify(result)]).toEqual([false, expect.not.stringContaining('-secret')]);
  });

  it('are not searched for in a run whose plan has none', () => {
    expect(logCheckers(PLAN, OWN_TRAITS, {})).toEqual([]);
  });
});

it.each([
  ['paxos', true, '{"level":"error","node":1,"message":"the replica failed: RangeError: slot 3 is compacted"}'],
  ['paxos', false, '{"level":"error","node":1,"message":"the disk failed: EIO. Its contents are unknown"}'],
  ['synod', true, "synod-server: TypeError: Cannot read properties of undefined (reading 'ballot')"],
  ['etcd', true, 'panic: tocommit(2392) is out of range [lastIndex(2181)].'],
  ['etcd', false, 'panic: tocommit(2392) is out of range [lastIndex(0)].'],
  ['etcd', false, '{"level":"info","msg":"starting an etcd server","initial-corrupt-check":false}'],
  ['nats', true, 'SIGSEGV: segmentation violation'],
  ['nats', false, '[7] [WRN] Filestore [_meta_] Recovering stream state from index errored: corrupt state file'],
  ['redis', true, '7:M # Redis 7.0.15 crashed by signal: 11, si_code: 0'],
  ['redis', true, "7:M # ==> db.c:189 'de != NULL' is not true"],
  ['redis', false, '7:M # !!! Warning: short read while loading the AOF file appendonly.aof.1.incr.aof!!!'],
  ['rabbitmq', true, '[error] <0.271.0>     exception exit: wal_checksum_validation_failure'],
  ['rabbitmq', false, '[error] <0.271.0>   crasher: wal_compute_checksums => true'],
  ['postgres', true, '[9] PANIC:  could not locate a valid checkpoint record'],
  ['postgres', true, '[9] LOG:  server process (PID 12) was terminated by signal 11: Segmentation fault'],
  ['postgres', false, '[9] LOG:  server process (PID 12) was terminated by signal 9: Killed'],
  ['postgres', false, '[9] LOG:  incorrect resource manager data checksum in record at 0/15FA3A0'],
  ['mariadb', true, '261226 19:00:00 [ERROR] mariadbd got signal 11 ;'],
  ['mariadb', true, '0x7f  InnoDB: Assertion failure in file btr0cur.cc line 310'],
  ['mariadb', true, '8 [ERROR] [MY-013183] [InnoDB] Assertion failure: row0sel.cc:5292:!use_semi_consistent thread 1'],
  ['mariadb', true, '8 [ERROR] [MY-011899] [InnoDB] [FATAL] Unable to read page [page id: space=5, page number=7]'],
  ['mariadb', true, '2026-01-01T00:00:00.1Z 8 [ERROR] [FATAL] InnoDB: Apparent corruption of an index page'],
  ['mariadb', false, '0 [ERROR] [MY-012872] [InnoDB] [FATAL] Semaphore wait has lasted > 600 seconds.'],
  ['mariadb', false, '0 [ERROR] [MY-013183] [InnoDB] Assertion failure: srv0srv.cc:1878:ib::fatal triggered thread 1'],
  ['mariadb', false, '2026-01-01T00:00:00.1Z 0 [ERROR] [FATAL] InnoDB: Semaphore wait has lasted > 600 seconds.'],
  ['mariadb', false, '0x7f  InnoDB: Assertion failure in thread 1 in file ut0ut.cc line 918'],
  ['mariadb', false, '[InnoDB] [FATAL] Over 95 percent of the buffer pool is occupied by lock heaps or the adaptive'],
  ['mariadb', false, '0 [ERROR] [FATAL] InnoDB: innodb_fatal_semaphore_wait_threshold was exceeded for dict_sys.latch'],
  ['mariadb', false, '0 [Note] Recovering after a crash using tc.log'],
])('the patterns of %s count (%s) the line %s', async (name, counts, line) => {
  expect((await search([[5, line]], { patterns: systems[name] as System })).valid).toBe(!counts);
});
