import { describe, expect, it } from 'vitest';
import type { Operation } from '../../src/history/op.js';
import type { Protocol } from '../../src/control/statements.js';
import type { Explained, Trace, Traced } from '../../runner/store/stepping.js';
import { A_READ } from '../round.js';
import { explain } from './explain.js';
import { CURES } from './patterns/cures.js';
import { readingOf } from './reading.js';

const LINE = /^(?<call>[AB])(?: (?<mark>held|cut|waited|unsent))?: (?<text>.*?)(?: → (?<result>.*))?$/;
const ACT = { f: 'act', value: 1 };
const REDIS = /^(GET|SET|DEL|INCR|LPUSH|EVAL) /;

/** Explains a trace that has a line such as `A held: SELECT n FROM a → 1` for each statement. */
function explained(
  script: string,
  extra: Partial<Trace> = {},
  dialect: Protocol = 'postgres',
  status = 500,
): Explained {
  const open = new Set<string>();
  const statements = script.split(/\n\s*/).map((line): Traced => {
    const { call = '', mark, text = '', result } = LINE.exec(line)?.groups ?? {};
    const protocol = REDIS.test(text) ? 'redis' : dialect;
    const [command = '', ...values] = protocol === 'redis' ? text.split(' ') : [text];
    const { verb, tables, writes } = readingOf({ protocol, text: command, values });
    if (verb === 'begin') open.add(call);
    const inTransaction = open.has(call) && protocol !== 'redis';
    if (verb === 'commit' || verb === 'rollback' || mark === 'cut') open.delete(call);
    return {
      by: call === 'A' ? 'first' : 'second',
      ...{ database: protocol, protocol, text, verb, tables, writes },
      ...(result !== undefined && { result }),
      ...(result?.startsWith('ERROR') && { isError: true }),
      ...(inTransaction && { inTransaction }),
      ...(mark !== undefined && { mark: mark as 'held' }),
    };
  });
  const kind = script.includes(' cut: ') ? 'cut' : 'hold';
  const calls = { first: ACT, ...(kind === 'hold' && { second: ACT }) };
  const hold = { test: 'test', kind, prefix: [], ...calls, shape: '', occurrence: 0 } as const;
  const event = { ...ACT, index: 0, time: 0, process: 0 };
  const requests = [{ method: 'POST', path: '/', node: 'n1', status }];
  const call: Operation = { invoke: { ...event, type: 'invoke' }, completion: { ...event, type: 'ok', requests } };
  return explain({ hold, statements, total: statements.length, ...extra }, [call]);
}

/** Both calls read, and then both write. */
function race(read: string, write: string): Explained {
  return explained(`A held: ${read}\nB: ${read}\nB: ${write}\nA: ${write}`);
}

const linesOf = ({ statements }: Explained): string[] => statements.map(({ by, text }) => `${by} ${text}`);

describe('a read that misses a write', () => {
  it.each([
    ['SELECT 1 FROM a WHERE name = <a> → no rows', 'INSERT INTO a VALUES (<a>)', 'unique'],
    ['SELECT id FROM a WHERE name = 1 FOR UPDATE → no rows', 'INSERT INTO a VALUES (1)', 'unique'],
    ['SELECT max(n) FROM a → 3', 'INSERT INTO a VALUES (4)', 'numbering'],
    ['SELECT count(*) FROM a → 2', 'INSERT INTO a VALUES (1)', 'parentLock'],
    ['SELECT id FROM a WHERE starts < 5 AND ends > 3 → no rows', 'INSERT INTO a VALUES (3, 5)', 'parentLock'],
    ['SELECT n FROM a → 1', 'UPDATE a SET n = n - 1', 'conditional'],
    ['SELECT n FROM a → 1', 'UPDATE a SET n = 2', 'lockingRead'],
    ['SELECT n FROM a → no rows', 'INSERT INTO a VALUES (1) ON CONFLICT (id) DO UPDATE SET n = 1', 'relativeUpsert'],
    ['GET count:1 → 1', 'SET count:1 2', 'atomicCommand'],
  ] as const)('%s, and then %s', (read, write, cure) => {
    const found = race(read, write);
    expect(found.story).toMatch(/^A and B both read (a|count:\*) without seeing the other's write, and then both/);
    expect(found.cure).toBe(CURES[cure]);
  });

  it.each([
    ['SELECT v FROM a WHERE k = <a> AND (t >= <b>) → 1 row', 'REPLACE INTO a (k, v) VALUES (<c>, <d>)'],
    ["SELECT v FROM a WHERE k = '…000035' LIMIT 1 → 1", "UPDATE a SET v = 2 WHERE k = '…000036'"],
    ["SELECT v FROM a WHERE k = '…000035' → 1", "UPDATE a SET v = 2 WHERE k = 'ANN-4AZV-000036'"],
    ['SELECT v FROM a WHERE k = <a> → 1', 'UPDATE a SET v = 2 WHERE k = 2'],
    ['SELECT v FROM a WHERE (k = 1) → 1', 'DELETE FROM a WHERE k = 2'],
    ['SELECT k, v FROM a WHERE k = 1 → 1 row', 'UPDATE a SET w = NULL WHERE k = 1'],
  ])('is not blamed if %s is about other data than %s', (read, write) => {
    const found = race(read, write);
    expect(found.story).toBe('B ran while A was held after its SELECT from a.');
    expect(found.cure).toBeUndefined();
  });

  it.each([
    ['SELECT v FROM a WHERE k = <a> → 1', 'REPLACE INTO a (k, v) VALUES (<a>, <b>)'],
    ["SELECT v FROM a WHERE k = '1' → 1", 'UPDATE a SET v = 2 WHERE k = 1'],
    ['SELECT v FROM a WHERE k = 1 AND v = 1 OR v = 2 → 1', 'UPDATE a SET v = 2 WHERE k = 2'],
    ['SELECT v FROM a WHERE k = 1 AND v = 1 … → 1', 'UPDATE a SET v = 2 WHERE k = 2'],
    ['SELECT v FROM a WHERE k = 1 + 1 → 1', 'UPDATE a SET v = 2 WHERE k = 2'],
    ['SELECT v FROM a WHERE k = 1 → 1', 'UPDATE a SET k = 1 WHERE k = 2'],
    ['SELECT v FROM a WHERE k = 1 → no rows', 'INSERT INTO a (k) VALUES (2), (1)'],
    ['SELECT * FROM a WHERE k = 1 → 1 row', 'UPDATE a SET w = 2 WHERE k = 1'],
    ['SELECT v FROM a WHERE w IS NULL → 1', 'UPDATE a SET w = 2 WHERE k = 1'],
    ['SELECT v FROM a WHERE k = 1 → 1', 'UPDATE a SET w = 2, … WHERE k = 1'],
  ])('is blamed if %s may be about the data of %s', (read, write) => {
    expect(race(read, write).story).toMatch(/^A and B both read a/);
  });

  it.each([
    ["'ann'", "'ANN'"],
    ["'…000082'", "'SIGNUPS-LV4AZV-000082'"],
    ['<a>', "'ANN'"],
    ['<a>', "'…000082'"],
  ])('is blamed if the names %s and %s may differ only in case', (one, other) => {
    const found = explained(`A held: SELECT id FROM a WHERE name = ${one} → no rows
      B: SELECT id FROM a WHERE name = ${other} → no rows
      B: INSERT INTO a (name) VALUES (${other}) → 1 row
      A: INSERT INTO a (name) VALUES (${one}) → 1 row`);
    expect(found.story).toBe("A and B both read a without seeing the other's write, and then both inserted into it.");
  });

  it('is the search for other rows if each call then updates its own', () => {
    const search = (id: number): string => `SELECT … FROM a WHERE id != ${id} AND stage = 'live' → no rows`;
    const found = explained(`A: ${search(2)}
      A held: SELECT … FROM a WHERE id = 2 → 1 row
      B: ${search(1)}
      B: SELECT … FROM a WHERE id = 1 → 1 row
      B: UPDATE a SET stage='live' WHERE id = 1 → 1 row
      A: UPDATE a SET stage='live' WHERE id = 2 → 1 row`);
    expect(linesOf(found).filter((line) => line.includes("stage = 'live'"))).toHaveLength(2);
    expect(found.cure).toBe(CURES.parentLock);
  });

  it.each([
    ["'live'", "'live'"],
    ['TRUE', "'t'"],
  ])('is not cured by locking the rows with %s if an update has set another to %s', (sought, set) => {
    const found = explained(`A held: SELECT id FROM a WHERE stage = ${sought} → 1
      B: SELECT id FROM a WHERE stage = ${sought} → 1
      B: UPDATE a SET at=5, stage=${set} WHERE id = 2 → 1 row
      B: UPDATE a SET at=5, stage=NULL WHERE id = 1 → 1 row
      A: UPDATE a SET at=6, stage=${set} WHERE id = 3 → 1 row
      A: UPDATE a SET at=6, stage=NULL WHERE id = 1 → 1 row`);
    expect(found.cure).toBe(CURES.parentLock);
  });

  it('is cured by locking its row if both updates only repeat the value that it has searched for', () => {
    const found = race('SELECT n FROM a WHERE owner = 7 → 1', 'UPDATE a SET owner = 7, n = 2 WHERE id = 1');
    expect(found.cure).toBe(CURES.lockingRead);
  });

  it('is found among many statements, although another table was held', () => {
    const rest = (call: string): string => `${call}: BEGIN
      ${call}: INSERT INTO assignees VALUES (1, <q>) → 1 row
      ${call}: INSERT INTO comments VALUES (<r>) → 1 row
      ${call}: UPDATE issues SET updated_at = <s> WHERE id = <q> → 1 row
      ${call}: COMMIT`;
    const found = explained(`A: SELECT * FROM assignees WHERE issue = <q> → no rows
      A held: SELECT * FROM issues → 1 row
      B: SELECT * FROM assignees WHERE issue = <q> → no rows
      B: SELECT * FROM issues → 1 row
      ${rest('B')}
      ${rest('A')}`);
    expect(linesOf(found)).toEqual([
      'first SELECT * FROM assignees WHERE issue = <a>',
      'first SELECT * FROM issues',
      'second SELECT * FROM assignees WHERE issue = <a>',
      'second BEGIN',
      'second INSERT INTO assignees VALUES (1, <a>)',
      'second INSERT INTO comments VALUES (<b>)',
      'second UPDATE issues SET updated_at = <c> WHERE id = <a>',
      'second COMMIT',
      'first BEGIN',
      'first INSERT INTO assignees VALUES (1, <a>)',
      'first INSERT INTO comments VALUES (<b>)',
      'first COMMIT',
    ]);
    expect(found.cure).toBe(CURES.unique);
  });

  it('may come after that write, from an older snapshot', () => {
    const found = explained(`A: BEGIN
      A held: SELECT * FROM users → 1 row
      B: SELECT * FROM likes → no rows
      B: INSERT INTO likes VALUES (1) → 1 row
      A: SELECT * FROM likes → no rows
      A: INSERT INTO likes VALUES (1) → 1 row
      A: COMMIT`);
    expect(found.cure).toBe(CURES.unique);
  });

  it('may lead to a write to another table', () => {
    const found = explained(`A held: SELECT open FROM polls → true
      B: UPDATE polls SET open = false → 1 row
      A: INSERT INTO votes VALUES (1) → 1 row`);
    expect(found.story).toBe("A read polls without seeing B's UPDATE of polls, and then wrote votes.");
    expect(found.cure).toBe(CURES.lockedCheck);
  });

  it('ends in an update for which MySQL counts no row, unless that update has checked the old value', () => {
    const cureOf = (update: string): string | undefined =>
      explained(`A held: SELECT n FROM a → 1\nB: ${update} → 1 row\nA: ${update} → no rows`, {}, 'mysql').cure;
    expect(cureOf('UPDATE a SET n = 2 WHERE id = 1')).toBe(CURES.lockingRead);
    expect(cureOf('UPDATE a SET n = 2 WHERE n = 1')).toBeUndefined();
  });

  it('is not claimed if it concerns neither the table of the hold nor that of the write', () => {
    const found = explained(`A: SELECT * FROM users → 1 row
      A held: INSERT INTO orders VALUES (1) → 1 row
      B: UPDATE users SET visits = 2 → 1 row
      B: SELECT * FROM orders JOIN items ON true → no rows
      A: INSERT INTO items VALUES (1) → 1 row`);
    expect(found.story).toMatch(/^A committed its INSERT into orders and its INSERT into items separately/);
  });

  it('is not claimed if that write was rolled back', () => {
    const found = explained(`A held: SELECT n FROM a → 1
      B: BEGIN
      B: UPDATE a SET n = 2 → 1 row
      B: ROLLBACK
      A: UPDATE a SET n = 2 → 1 row`);
    expect(found.story).toBe('B ran while A was held after its SELECT from a.');
    expect(found.cure).toBeUndefined();
  });
});

describe('a race', () => {
  const STORY = "A and B both read cache without seeing the other's write, and then both wrote it.";

  /** Both calls fill a cache. `early` comes before the hold, and `meanwhile` during it. */
  const besideCache = (early: string, meanwhile: string): Explained =>
    explained(`A: ${early}
      A held: SELECT v FROM cache WHERE k = <a> → no rows
      B: SELECT v FROM cache WHERE k = <a> → no rows
      B: REPLACE INTO cache (k, v) VALUES (<a>, 1) → 1 row
      B: ${meanwhile}
      A: REPLACE INTO cache (k, v) VALUES (<a>, 1) → 1 row`);

  it.each([
    ['SELECT * FROM pages WHERE id = 1', 'DELETE FROM pages WHERE id = 1'],
    ['DELETE FROM pages WHERE id = 1', 'SELECT * FROM pages WHERE id = 1'],
    ['UPDATE pages SET n = 1 WHERE id = 1', 'UPDATE pages SET n = 2 WHERE id = 1'],
  ])('is only a candidate if %s has also come before %s', (early, meanwhile) => {
    const found = besideCache(early, meanwhile);
    expect(found.story).toBe(`${STORY} This is only a candidate for the cause, because the calls also raced on pages.`);
    expect(found.cure).toBeUndefined();
    expect(linesOf(found)).toEqual(expect.arrayContaining([`first ${early}`, `second ${meanwhile}`]));
  });

  it.each([
    ['SELECT * FROM pages WHERE id = 1', 'DELETE FROM pages WHERE id = 2'],
    ['UPDATE pages SET n = 1 WHERE id = 1', 'UPDATE pages SET n = 2 WHERE id = 2'],
    ['INSERT INTO logs VALUES (1)', 'INSERT INTO logs VALUES (2)'],
  ])('is the cause if the order of %s and %s does not matter', (early, meanwhile) => {
    expect(besideCache(early, meanwhile).story).toBe(STORY);
  });

  it("is shown beside the rival that names the test's data", () => {
    const found = explained(`A: SELECT * FROM users WHERE id = 1 → 1 row
      A: SELECT * FROM pages WHERE title = '…000019' → 1 row
      A held: SELECT v FROM cache → 1
      B: UPDATE users SET edits = 2 WHERE id = 1 → 1 row
      B: UPDATE pages SET latest = 2 WHERE id = 7 → 1 row
      B: UPDATE cache SET v = 2 → 1 row
      A: UPDATE cache SET v = 2 → 1 row`);
    expect(found.story).toMatch(/also raced on pages and users\.$/);
    expect(found.statements.flatMap(({ tables }) => tables)).toEqual([
      'pages',
      'cache',
      'users',
      'pages',
      'cache',
      'cache',
    ]);
  });

  it('is the cause if the held call has simply come second on the other tables', () => {
    const found = explained(`A held: SELECT n FROM a → 1
      B: UPDATE a SET n = 2 → 1 row
      B: SELECT n FROM b → 1
      B: UPDATE b SET n = 2 → 1 row
      A: UPDATE a SET n = 2 → 1 row
      A: SELECT n FROM b → 2
      A: UPDATE b SET n = 3 → 1 row`);
    expect(found.story).toBe("A read a without seeing B's UPDATE of a, and then wrote a.");
  });
});

describe('other races', () => {
  it('a lease that expires', () => {
    const script = `A: SET lock:a:1 <a> PX 1000 NX → OK
      A held: SELECT max(n) FROM a → NULL
      B: SET lock:a:1 <b> PX 1000 NX → OK
      B: SELECT max(n) FROM a → NULL
      B: INSERT INTO a VALUES (1) → 1 row
      B: DEL lock:a:1 → 1
      A: INSERT INTO a VALUES (1) → 1 row
      A: DEL lock:a:1 → 0`;
    const found = explained(script, { leaseMs: 1000 });
    expect(found.story).toBe("A's lock lock:a:* expired after 1 s, B took it, and A went on to write a without it.");
    expect(found.statements).toHaveLength(8);
    expect(explained(script.replace('<b> PX 1000 NX → OK', '<b> PX 1000 NX → nil'), { leaseMs: 1000 }).cure).not.toBe(
      CURES.lease,
    );
  });

  it.each([
    [
      'versionedKey',
      `A: GET price:1 → nil
      A held: SELECT price FROM prices → 1
      B: UPDATE prices SET price = 2 → 1 row
      B: DEL price:1 → 0
      A: SET price:1 1 → OK`,
    ],
    [
      'versionedKey',
      `A: BEGIN
      A: UPDATE prices SET price = 2 → 1 row
      A held: DEL price:1 → 1
      B: SELECT price FROM prices → 1
      B: SET price:1 1 → OK
      A: COMMIT`,
    ],
    [
      'recount',
      `A: BEGIN
      A: INSERT INTO comments VALUES (1) → 1 row
      A held: UPDATE issues SET n = (SELECT count(*) FROM comments) → 1 row
      B: BEGIN
      B: INSERT INTO comments VALUES (2) → 1 row
      B waited: UPDATE issues SET n = (SELECT count(*) FROM comments) → 1 row
      A: COMMIT
      B: COMMIT`,
    ],
    [
      'transaction',
      `A held: UPDATE accounts SET n = n - 1 WHERE id = 1 → 1 row
      B: SELECT n FROM accounts → 2 rows
      A: UPDATE accounts SET n = n + 1 WHERE id = 2 → 1 row`,
    ],
    [
      'snapshot',
      `A held: SELECT total FROM orders → 1
      B: BEGIN
      B: INSERT INTO items VALUES (1) → 1 row
      B: UPDATE orders SET total = 2 → 1 row
      B: COMMIT
      A: SELECT * FROM items → 2 rows`,
    ],
    [
      'violation',
      `A held: SELECT * FROM tags → no rows
      B: INSERT INTO tags VALUES (1) → 1 row
      A: INSERT INTO tags VALUES (1) → ERROR: duplicate key value violates unique constraint`,
    ],
    [
      'retry',
      `A held: SELECT n FROM a → 1
      B: UPDATE a SET n = 2 → 1 row
      A: UPDATE a SET n = 2 → ERROR: could not serialize access due to concurrent update`,
    ],
  ] as const)('%s', (cure, script) => {
    expect(explained(script).cure).toBe(CURES[cure]);
  });

  it('a read of MySQL after a wait, from the snapshot before it', () => {
    const script = `A: BEGIN
      A held: SELECT id FROM events FOR UPDATE → 1
      B: BEGIN
      B: SELECT id FROM events → 1
      B waited: SELECT id FROM events FOR UPDATE → 1
      A: INSERT INTO seats VALUES (1) → 1 row
      A: COMMIT
      B: SELECT count(*) FROM seats → 0
      B: INSERT INTO seats VALUES (2) → 1 row
      B: COMMIT`;
    expect(explained(script, {}, 'mysql').cure).toBe(CURES.earlyLock);
    expect(explained(script).cure).not.toBe(CURES.earlyLock);
  });

  it('a deadlock, with the statements that took the locks', () => {
    const found = explained(`A: BEGIN
      A held: UPDATE a SET n = 1 → 1 row
      B: BEGIN
      B: UPDATE b SET n = 2 → 1 row
      B waited: UPDATE a SET n = 2 → ERROR: deadlock detected
      A: UPDATE b SET n = 1 → 1 row
      B: ROLLBACK
      A: COMMIT`);
    expect(found.cure).toBe(CURES.lockOrder);
    expect(linesOf(found).filter((line) => line.includes('UPDATE'))).toHaveLength(4);
  });
});

describe('an error of the database', () => {
  const VIOLATION = 'duplicate key value violates unique constraint';
  const failing = (error: string, before: string, status?: number): Explained => {
    const script = `A held: SELECT * FROM likes → no rows
      B: INSERT INTO likes VALUES (1) → 1 row
      ${before}
      A: INSERT INTO likes VALUES (1) → ERROR: ${error}`;
    return explained(script, {}, 'postgres', status);
  };
  const COUNT = 'A: UPDATE posts SET likes = likes + 1 → 1 row';

  it.each([VIOLATION, 'deadlock detected', 'could not serialize access'])(
    'has no cure if its call has already changed a counter: %s',
    (error) => {
      const found = failing(error, COUNT);
      expect(found.story).toContain("A's UPDATE of posts had already been committed, and stayed.");
      expect(found.cure).toBeUndefined();
      expect(linesOf(found)).toContain('first UPDATE posts SET likes = likes + 1');
    },
  );

  it('has its cure if that change was rolled back', () => {
    const script = `A held: BEGIN
      B: INSERT INTO likes VALUES (1) → 1 row
      ${COUNT}
      A: INSERT INTO likes VALUES (1) → ERROR: ${VIOLATION}
      A: ROLLBACK`;
    expect(explained(script).cure).toBe(CURES.violation);
  });

  it('is not to be caught if the application has already made a refusal of it', () => {
    expect(failing(VIOLATION, 'A: SELECT 1 → 1', 409).cure).toBeUndefined();
  });
});

it('does not say that an old value stayed in a cache that was cleared afterward', () => {
  const found = explained(`A held: SELECT price FROM prices → 1
    B: DEL price:1 → 0
    B: UPDATE prices SET price = 2 → 1 row
    A: SET price:1 1 → OK
    B: DEL price:1 → 1`);
  expect(found.story).not.toContain('stayed in the cache');
});

describe('a lost reply', () => {
  it.each([
    ['UPDATE a SET n = n + 1 WHERE id = 2', 'transaction'],
    ['LPUSH queue:default <a>', 'outbox'],
    ['DEL price:1', 'versionedKey'],
    ['INCR count:1', undefined],
  ] as const)('before %s', (unsent, cure) => {
    const found = explained(`A cut: UPDATE a SET n = n - 1 WHERE id = 1 → 1 row\nA unsent: ${unsent}`);
    expect(found.story).toMatch(/^A's UPDATE of a took effect, but a reply was lost, and A never sent/);
    expect(found.cure).toBe(cure && CURES[cure]);
  });

  it('to a COMMIT, after which the client repeats its request', () => {
    const attempt = (id: string, mark: string): string =>
      `A: BEGIN\nA: INSERT INTO charges VALUES (${id}, 5) → 1 row\nA${mark}: COMMIT`;
    const found = explained(`${attempt('<a>', ' cut')}\n${attempt('<b>', '')}`, { isRepeated: true });
    expect(found.story).toContain('the client repeated its request, so it was executed twice');
    expect(found.cure).toBe(CURES.idempotency);
    expect(found.statements).toHaveLength(6);
  });

  it('after which the driver sends the command again', () => {
    expect(explained('A cut: INCR count:1 → 1\nA: INCR count:1 → 2').cure).toBe(CURES.resend);
  });

  it('inside a transaction has committed nothing', () => {
    const found = explained('A: BEGIN\nA cut: INSERT INTO a VALUES (1) → 1 row\nA unsent: INSERT INTO b VALUES (1)');
    expect(found.story).toBe('A got no reply to its INSERT into a, which the database had executed.');
    expect(found.cure).toBeUndefined();
  });

  it('can end the second of two transactions', () => {
    const update = (id: number): string => `UPDATE a SET n = n + 1 WHERE id = ${id} → 1 row`;
    const found = explained(`A: BEGIN\nA: ${update(1)}\nA: COMMIT\nA: BEGIN\nA cut: ${update(2)}\nA unsent: COMMIT`);
    expect(found.story).toContain('its next UPDATE of a was in another transaction, which never committed');
    expect(found.cure).toBe(CURES.transaction);
  });
});

it('shows at most twelve statements, and always the one that was held', () => {
  const writes = Array.from({ length: 30 }, (_, i) => `A: UPDATE a SET n = ${i} → 1 row`);
  const { statements } = explained([...writes, 'A held: SELECT n FROM a → 29'].join('\n'));
  expect(statements).toHaveLength(12);
  expect(statements.at(-1)?.mark).toBe('held');
});

it('names a cache as the possible cause if a write has overtaken a read', () => {
  const hold = {
    test: 'test',
    kind: 'hold',
    prefix: [],
    first: A_READ,
    second: ACT,
    shape: '',
    occurrence: 0,
  } as const;
  expect(explained('A held: SELECT n FROM a → 1\nB: UPDATE a SET n = 2', { hold }).cure).toBe(CURES.checkedFill);
});
