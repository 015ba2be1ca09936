import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { ndjsonLine } from '../../runner/formats/formats.js';
import { ednLine } from '../../runner/formats/write-edn.js';
import { rangeStoreEvents } from '../../workloads/predicates/testing/store.js';
import { lines, run, scratchFolder } from '../support/command.js';

type Step = readonly [f: string, subject: unknown, value: unknown];

const { file, folder } = scratchFolder();
const event = (process: number, type: string, steps: readonly Step[]): string => {
  const value = steps.map(([f, subject, seen]) => [f, subject, Array.isArray(subject) && type !== 'ok' ? null : seen]);
  return JSON.stringify({ process, type, f: 'rangeTxn', value });
};
const inTurn = (...all: readonly (readonly Step[])[]): string[] =>
  all.flatMap((steps) => ['invoke', 'ok'].map((type) => event(9, type, steps)));
const together = (...all: readonly (readonly Step[])[]): string[] =>
  ['invoke', 'ok'].flatMap((type) => all.map((steps, process) => event(process, type, steps)));
const ending = (type: string, steps: readonly Step[]): string[] => [event(8, 'invoke', steps), event(8, type, steps)];

async function check(events: readonly string[], ...flags: string[]) {
  const { code, out, err } = await run(['check', '-', '--model', 'predicates', ...flags], lines(...events));
  return { code, raw: out + err, text: (out + err).replace(/\s+/g, ' ') };
}

const insert = (id: number, bucket: number): Step => ['insert', id, bucket];
const update = (id: number, bucket: number): Step => ['update', id, bucket];
const remove = (id: number): Step => ['delete', id, null];
/** Each row is written as its id followed by its bucket: 31 is row 3 in bucket 1. */
const select = (from: number, to: number, ...rows: number[]): Step => [
  'select',
  [from, to],
  rows.map((row) => [Math.floor(row / 10), row % 10]),
];
const locking = ([, range, rows]: Step): Step => ['select-for-update', range, rows];

const OPENING = inTurn([insert(1, 1), insert(2, 2), insert(3, 1)]);
const after = (...events: readonly string[][]): string[] => [...OPENING, ...events.flat()];

const SKEW = after(together([select(1, 1, 11, 31), insert(4, 1)], [select(1, 1, 11, 31), insert(5, 1)]));
const PHANTOM = after(together([select(1, 1, 11, 31), select(1, 1, 11, 31, 41)], [insert(4, 1)]));
const VANISHED = after(together([select(1, 1, 11, 31), locking(select(1, 1, 11))], [remove(3)]));
const MISSED = after(together([select(1, 2, 11, 22)], [update(3, 2)]));
const TWICE = after(together([select(1, 2, 11, 31, 22, 32)], [update(3, 2)]));
const LAGGING = after(inTurn([remove(3)], [select(1, 1)], [select(1, 1, 11)]));
const LONE = [insert(6, 2), insert(7, 3)];

describe('check of range queries', () => {
  it.each<[string, string[], string, string, string]>([
    ['write skew', SKEW, 'serializable', 'write skew on a predicate (G2)', 'repeatable-read'],
    ['write skew', SKEW, 'serializable', 'T1 did not find row 5, but T2 inserted it', 'snapshot-isolation'],
    ['a phantom', PHANTOM, 'snapshot-isolation', 'phantom (PMP)', 'repeatable-read'],
    ['a row that vanishes', VANISHED, 'repeatable-read', 'the same with FOR UPDATE did not.', 'read-committed'],
    ['a missed row', MISSED, 'snapshot-isolation', 'did not find row 3, which only moved', 'read-committed'],
    ['a row in two versions', TWICE, 'repeatable-read', 'Duplicate row', 'read-committed'],
    ['a row that is there twice', after(inTurn([select(2, 2, 22, 22)])), 'read-committed', 'found row 2 twice', ''],
    ['a row that was never written', after(inTurn([select(2, 2, 22, 92)])), 'read-uncommitted', 'Foreign row', ''],
    ['a row outside the range', after(inTurn([select(2, 2, 22, 11)])), 'read-committed', 'does not meet', ''],
    [
      'a delete that failed',
      after(ending('fail', [remove(3)]), inTurn([select(1, 1, 11)])),
      'read-committed',
      'G1a',
      '',
    ],
    ['a replica without the first rows', LAGGING, 'strict-serializable', 'missed the insert of row 1', 'serializable'],
    [
      'a delete of a row outside the snapshot',
      after(together([select(2, 3, 22), ['delete-where', [3, 3], 1]], LONE)),
      'snapshot-isolation',
      'DELETE WHERE bucket = 3 → 1 row',
      'read-committed',
    ],
  ])('finds %s', async (_, events, promise, finding, allowing) => {
    const { code, text } = await check(events, '--promise', promise, '--init', 'null');
    expect(text).toContain(finding);
    expect(code).toBe(1);
    if (allowing !== '') expect((await check(events, '--promise', allowing)).code).toBe(0);
  });

  it('does not assume that a delete with an unknown outcome found its row', async () => {
    const doubtful = ending('info', [['delete-where', [3, 3], null], insert(8, 1)]);
    for (const last of [select(1, 3, 11, 22, 31, 62, 73, 81), select(1, 3, 11, 22, 31, 62, 81)])
      expect((await check(after(inTurn(LONE), doubtful, inTurn([last])))).code).toBe(0);
  });

  it('prints statements for two sessions', async () => {
    const { raw } = await check(VANISHED, '--promise', 'snapshot-isolation');
    expect(
      /-- T1[^]*?\n\n/
        .exec(raw)?.[0]
        .split('\n')
        .map((line) => line.trim())
        .join('\n'),
    ).toBe(`-- T1
CREATE TABLE phantoms (id INT PRIMARY KEY, bucket INT);
CREATE INDEX phantoms_bucket ON phantoms (bucket);
INSERT INTO phantoms (id, bucket) VALUES (3, 1);
BEGIN; -- at the isolation level that was tested
SELECT id, bucket FROM phantoms WHERE bucket = 1; -- returns (3, 1)
-- T2
BEGIN; -- at the isolation level that was tested
DELETE FROM phantoms WHERE id = 3;
COMMIT;
-- T1
SELECT id, bucket FROM phantoms WHERE bucket = 1 FOR UPDATE; -- returns nothing
COMMIT;

`);
  });

  it('takes the snapshot early if a locking query saw more than a later plain one', async () => {
    const reader = [select(2, 2, 22), locking(select(1, 1, 11, 31, 41)), select(1, 1, 11, 31)];
    const { text } = await check(after(together(reader, [insert(4, 1)])), '--promise', 'snapshot-isolation');
    expect(text).toMatch(/bucket = 2; -- returns nothing -- T2 .* COMMIT; -- T1 .* FOR UPDATE; -- returns \(4, 1\)/);
  });

  it('prints no statements for a race within one', async () => {
    expect((await check(MISSED)).text).not.toContain('CREATE TABLE');
  });

  it('has the statements in the page of explanations', async () => {
    await check(SKEW, '--explain', `${folder}/why.html`);
    expect(readFileSync(`${folder}/why.html`, 'utf8')).toContain('<pre>CREATE TABLE phantoms');
  });

  it('is unknown if a row may be absent before its insert or after its delete', async () => {
    const { code, text } = await check(together([insert(1, 1)], [remove(1)], [select(1, 1)], [select(1, 1, 11)]));
    expect(text).toContain('does not show whether it ran before the insert of a row or after its change');
    expect(code).toBe(2);
  });

  it.each<[string[], string]>([
    [after(inTurn([update(3, 2)], [remove(3)])), 'write row 3'],
    [inTurn([insert(1, 1), remove(1)]), 'writes row 1 twice'],
    [after(inTurn([['delete-where', [1, 1], 1]])), 'its count does not say which did'],
    [inTurn([['append', 1, 1]]), 'there is no step "append"'],
    [inTurn([['insert', 1, 'x']]), 'a bucket must be an integer, not "x"'],
    [[event(0, 'invoke', [insert(1, 1)]), event(0, 'ok', [insert(2, 1)])], 'must return the steps that it was given'],
  ])('refuses a history that has no exact verdict: %#', async (events, complaint) => {
    const { code, text } = await check(events);
    expect(text).toContain(complaint);
    expect(code).toBe(254);
  });

  it('refuses a group with too many rows and queries', async () => {
    const rows = Array.from({ length: 10_000 }, (_, id) => insert(id, 1));
    const queries = Array.from({ length: 5001 }, () => select(2, 2));
    expect((await check(inTurn(rows, queries))).text).toContain('at most 50,000,000 can be checked');
  });

  it('is suggested for such a history under another model', async () => {
    const { err } = await run(['check', '-', '--model', 'list-append'], lines(...SKEW));
    expect(err).toContain('--model predicates');
  });
});

describe("a history in the form of Elle's closed-predicate", () => {
  const history = (...txns: readonly (readonly [asked: string, answered: string])[]): string[] => [
    '{:process 5, :type :invoke, :f :init, :value {4 0, :q 1}}',
    '{:process 5, :type :ok, :f :init, :value {4 0, :q 1}}',
    ...txns.map(([asked], process) => `{:process ${process}, :type :invoke, :f :txn, :value [${asked}]}`),
    ...txns.map(([, answered], process) => `{:process ${process}, :type :ok, :f :txn, :value [${answered}]}`),
  ];
  const same = (steps: string) => [steps, steps] as const;

  it.each<[string, string[], number]>([
    [
      'No violation',
      history(same('[:delete 4] [:w :q 6]'), ['[:rp [:mod 2 0] nil] [:r 4 nil]', '[:rp [:mod 2 0] {:q 6}] [:r 4 nil]']),
      0,
    ],
    ['Fractured read', history(same('[:delete 4] [:insert 7 3]'), ['[:rp :true nil]', '[:rp :true {:q 1}]']), 1],
    ['Missed row: SELECT WHERE bucket = 1 did not find row q', history(['[:rp [:= 1] nil]', '[:rp [:= 1] {}]']), 1],
  ])('gives %s', async (verdict, events, exit) => {
    const { code, text } = await check(events, '--promise', 'serializable');
    expect(text).toContain(verdict);
    expect(code).toBe(exit);
  });
});

describe.each([
  ['ndjson', ndjsonLine],
  ['edn', ednLine],
])('a history of a simulated store, as %s', (format, line) => {
  it.each([
    ['strict-serializable', 'strict-serializable', 'No violation'],
    ['snapshot-isolation', 'strong-snapshot-isolation', 'No violation'],
    ['snapshot-isolation', 'serializable', 'Write skew on a predicate'],
    ['read-committed', 'monotonic-view', 'No violation'],
    ['read-committed', 'snapshot-isolation', 'Phantom'],
  ] as const)('at %s, judged as %s, gives %s', async (mode, promise, verdict) => {
    const events = [
      ...rangeStoreEvents({ mode, transactions: 1500, unknown: 0.05, statements: ['select', 'delete-where'] }),
    ];
    const path = file(`${mode}.${format}`, lines(...events.map((each) => line(each).trimEnd())));
    const keyed = format === 'edn' ? ['--keyed'] : [];
    const { out, err } = await run(['check', path, '--model', 'predicates', '--promise', promise, ...keyed]);
    expect(out + err).toMatch(new RegExp(`VALID +${verdict}`));
  });
});

describe('a history that could be misjudged', () => {
  const init = (type: string) =>
    ['invoke', type].map((each) => JSON.stringify({ process: 7, type: each, f: 'init', value: [[1, 1]] }));
  const lone = (count: number | null): Step => ['delete-where', [2, 2], count];
  const FAILED = ending('fail', [insert(4, 1)]);

  it.each([
    ['has no query', after(), '', 2, 'no query could have returned a row'],
    ['queries only an unused range', after(inTurn([select(7, 8)])), '', 2, 'no query could have returned a row'],
    [
      'loses a row that the transaction has seen',
      after(inTurn([select(1, 1, 11, 31), select(1, 1, 11)])),
      '--promise repeatable-read',
      1,
      'did not find row 3',
    ],
    ['moves a row whose insert failed', after(FAILED, inTurn([update(4, 2)])), '', 1, 'that inserted it failed'],
    ['deletes a row whose insert failed', after(FAILED, inTurn([remove(4)])), '', 1, 'that inserted it failed'],
    ['moves a row that was never inserted', after(inTurn([update(4, 2)])), '', 254, 'which was never inserted'],
    ['has an init that may have failed', [...init('info'), ...inTurn([select(1, 1)])], '', 2, 'proves nothing'],
    ['has an init after the query', [...inTurn([select(1, 1)]), ...init('ok')], '', 0, 'No violation'],
    ['lacks a row of init', [...init('ok'), ...inTurn([select(1, 1)])], '', 1, 'must see the rows of init'],
    ['repeats a delete after a timeout', after(ending('info', [lone(null)]), inTurn([lone(1)])), '', 0, 'No violation'],
    ['comes with --init', SKEW, '--init {"1":1}', 254, 'Begin the history with an operation init'],
  ])('%s', async (_, events, flags, expected, said) => {
    const { code, text } = await check(events, ...flags.split(' ').filter(Boolean));
    expect(text).toContain(said);
    expect(code).toBe(expected);
  });
});
