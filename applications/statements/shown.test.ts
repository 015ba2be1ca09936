import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Protocol, Reply, Statement, StatementValue } from '../../src/control/statements.js';
import { readingOf } from './reading.js';
import { Shown } from './shown.js';

const SEEN = [
  '/carts/r7k2-104/items?name=J%C3%BCrgen',
  '{"item":"red shoe","price":1250}',
  { id: 4711, tags: ['new'] },
];

function statement(protocol: Protocol, text: string, ...values: StatementValue[]): Statement {
  return { id: '1', connection: '1', database: 'db', protocol, text, values };
}

const sql = (text: string, ...values: StatementValue[]): Statement => statement('postgres', text, ...values);
const mysql = (text: string, ...values: StatementValue[]): Statement => statement('mysql', text, ...values);
const redis = (text: string, ...values: StatementValue[]): Statement => statement('redis', text, ...values);
const failure = (code: string, message: string): Partial<Reply> => ({ error: { code, message } });

function lineOf(sent: Statement, reply: Partial<Reply> = {}, shown = new Shown(SEEN)): string {
  const { text, result } = shown.of(sent, { inTransaction: false, ...reply });
  return result === undefined ? text : `${text} → ${result}`;
}

const columns = (write: (i: number) => string): string => Array.from({ length: 30 }, (_, i) => write(i)).join(', ');

describe('the text of a statement', () => {
  it.each([
    [sql(`SELECT data->'new'->>'name' FROM a`), `SELECT data->'new'->>'name' FROM a`],
    [
      sql('SELECT "carts".* FROM "carts" WHERE "carts"."id" = $1 LIMIT $2 /*action=add*/', 'r7k2-104', '1'),
      "SELECT * FROM carts WHERE id = 'r7k2-104' LIMIT 1",
    ],
    [
      sql(`SELECT ${columns((i) => `"public"."Cart"."c${i}"`)} FROM "public"."Cart" WHERE id = $1 FOR UPDATE`, '4711'),
      'SELECT … FROM Cart WHERE id = 4711 FOR UPDATE',
    ],
    [
      sql('SELECT COUNT(*) AS "__count" FROM a INNER JOIN b ON (a.id = b.a_id)\n  WHERE b.name = \'Jürgen\''),
      "SELECT COUNT(*) FROM a INNER JOIN b ON (a.id = b.a_id) WHERE b.name = 'Jürgen'",
    ],
    [
      sql('INSERT INTO a VALUES ($1,$2) ON CONFLICT (id) DO UPDATE SET n = a.n || excluded.n', null, '["red shoe",3]'),
      `INSERT INTO a VALUES (NULL, '["red shoe",3]') ON CONFLICT (id) DO UPDATE SET n = a.n || excluded.n`,
    ],
    [
      mysql('UPDATE `a` SET `price`=?, b = "other", c = 471 WHERE `id`=? OR d = ?', '1250.00', '471', 'other'),
      'UPDATE a SET price=1250.00, b = <a>, c = <b> WHERE id=<b> OR d = <a>',
    ],
    [
      sql('DELETE FROM a WHERE n = $1; DELETE FROM b WHERE n = $1;', '1', '2'),
      'DELETE FROM a WHERE n = 1; DELETE FROM b WHERE n = 2',
    ],
    [sql('SELECT 1 FROM a WHERE token = $1 AND id = 1', 'abcdef'), 'SELECT 1 FROM a WHERE token = <a> AND id = 1'],
    [redis('SET', 'lock:carts:r7k2-104', 'f00d-1', 'PX', '1000', 'NX'), 'SET lock:carts:r7k2-104 <a> PX 1000 NX'],
    [
      sql('SELECT coalesce(sum(payments.amount_in_cents), $1::INTEGER) AS coalesce_1 FROM payments', '0'),
      'SELECT coalesce(sum(amount_in_cents), 0::INTEGER) FROM payments',
    ],
    [redis('INCR', 'logins:mary.smith@example.com'), 'INCR logins:<a>'],
    [redis('GET', 'session:letmein'), 'GET session:<a>'],
    [redis('EVALSHA', '0a1b', '3', 'jobs:1', 'jobs:2', 'jobs:3', 'x'), 'EVALSHA (script) jobs:1 jobs:2 …'],
  ])('%#', (sent, text) => {
    expect(lineOf(sent)).toBe(text);
  });

  it('keeps every clause of a long statement', () => {
    const update = lineOf(sql(`UPDATE a SET ${columns((i) => `column${i} = ${i}`)} WHERE id = 4711 AND version = 3`));
    expect(update).toMatch(/^UPDATE a SET column0 = 0, .* … WHERE id = 4711 AND version = 3$/);
    const lists = `(${columns((i) => `column${i}`)}) VALUES (${columns(String)})`;
    const insert = lineOf(sql(`INSERT INTO a ${lists} ON CONFLICT DO NOTHING RETURNING ${columns((i) => `c${i}`)}`));
    expect(insert).toMatch(/^INSERT INTO a \(column0, .* …\) VALUES \(0, .* …\) ON CONFLICT DO NOTHING RETURNING …$/);
    expect(Math.max(update.length, insert.length)).toBeLessThanOrEqual(200);
  });

  it('has the same stand-in for a value throughout a round', () => {
    const shown = new Shown(SEEN);
    expect(lineOf(sql('SELECT id FROM a'), { rows: 1, values: ['905'] }, shown)).toBe('SELECT id FROM a → <a>');
    expect(lineOf(redis('DEL', 'row:906', 'row:905'), {}, shown)).toBe('DEL row:<b> row:<a>');
  });

  it('has only the ending of a long id, unless that would make two ids alike', () => {
    const ids = ['cart-1b93lc1-000056', 'user-1b93lc1-000056'];
    expect(lineOf(sql('SELECT f($1, $2)', ...ids), {}, new Shown(ids))).toBe(`SELECT f('…000056', '${ids[1]}')`);
  });

  it('hides a secret even if the test has read it', () => {
    const shown = new Shown([{ password: 'correct-horse-9' }]);
    expect(lineOf(sql('SELECT f($1)', 'correct-horse-9'), {}, shown)).toBe('SELECT f(<a>)');
  });
});

describe('the result of a statement', () => {
  const select = sql('SELECT * FROM a');
  it.each([
    [select, { rows: 0 }, 'no rows'],
    [select, { rows: 1, values: ['3', null] }, '3, NULL'],
    [select, { rows: 1, values: ['1', '2', '3', '4'] }, '1 row'],
    [select, { rows: 2, values: ['3'] }, '2 rows'],
    [sql('DELETE FROM a RETURNING id'), { rows: 1, values: ['3'] }, '1 row'],
    [mysql('COMMIT'), { rows: 0 }, undefined],
    [redis('GET', 'a'), { values: [null] }, 'nil'],
    [redis('SET', 'a', '1'), { values: ['OK'] }, 'OK'],
    [select, failure('40P01', 'deadlock detected'), 'ERROR: deadlock detected'],
    [
      select,
      failure('23505', 'duplicate key value violates unique constraint "a_pkey"'),
      'ERROR: duplicate key value violates unique constraint (a_pkey)',
    ],
    [select, failure('23000', "Duplicate entry 'x-1' for key 'a.name'"), 'ERROR: Duplicate entry (a.name)'],
    [select, failure('P0001', 'no account for letmein'), 'ERROR: <a>'],
  ])('%#', (sent, reply, result) => {
    expect(lineOf(sent, reply).split(' → ')[1]).toBe(result);
  });
});

describe('a value that the test has not seen', () => {
  const quoted = (text: string): string => `'${text.replaceAll("'", "''")}'`;
  const escaped = (text: string): string => text.replace(/['"\\]/g, '\\$&');
  const select = sql('SELECT a FROM b');

  /** `text` is the secret with anything around it. */
  const places = (secret: string, text: string): readonly (readonly [Statement, Partial<Reply>?])[] => [
    [sql('UPDATE a SET b = $1', text)],
    [sql('UPDATE a SET b = $1', JSON.stringify({ item: [text], [text]: 1 }))],
    [sql(`UPDATE a SET b = ${quoted(text)}, c = E'${escaped(text)}', d = $tag$${text}$tag$`)],
    [sql(`UPDATE a SET b = ${quoted(text).slice(0, -1)}`)],
    [sql(`SELECT 1 /* /* */ ${secret} */ FROM a -- ${text}`)],
    [mysql(`UPDATE a SET b = '${escaped(text)}', c = "${escaped(text)}", d = ? # ${text}`, text)],
    [mysql(`UPDATE a SET b = 0x${secret.replaceAll('-', '')}, c = _binary'${escaped(text)}' /* ${secret}`)],
    [mysql(`UPDATE a SET b = 'C:\\', c = '${secret}'`)],
    [sql(`UPDATE a SET b = 'it\\'s ${secret}'`)],
    [select, { rows: 1, values: ['1', text] }],
    [select, failure('22P02', `invalid input syntax for type uuid: "${text}"`)],
    [select, failure('23000', `Duplicate entry '${text}' for key 'name'`)],
    [select, failure('P0001', text)],
    [redis('SET', `cart:${secret}`, text, 'EX', '5'), { values: [text] }],
    [redis('MGET', secret, `cart_${secret}`, `cart:${secret}:items`, `{${secret}}:1`)],
    [redis('HSET', 'cart:1', text, text), failure('ERR', `ERR no such thing ${secret}`)],
    [redis('EVAL', `return ${quoted(text)}`, '1', `lock:${secret}`, text), failure(secret, secret)],
    [redis('AUTH', text)],
  ];

  it('never comes out, wherever it is', () => {
    const secrets = fc.oneof(
      fc.uuid(),
      ...[/^[a-f\d]{31}\d$/, /^[a-z]{20}$/, /^[1-9]\d{5}$/, /^[A-Za-z]{4}\d[\w-]{15}$/].map((form) =>
        fc.stringMatching(form),
      ),
    );
    const around = fc.string({ unit: fc.constantFrom(...`'"\\\`$?;:,()[]{}-/*# a1`), maxLength: 5 });
    fc.assert(
      fc.property(secrets, around, around, (secret, before, after) => {
        const shown = new Shown(SEEN);
        const stored = places(secret, before + secret + after).map(([sent, reply]) =>
          [lineOf(sent, reply, shown), ...readingOf(sent).tables].join(' '),
        );
        expect(stored.filter((text) => text.includes(secret.slice(0, 6)) || text.includes(secret.slice(-6)))).toEqual(
          [],
        );
      }),
    );
  });
});

it.each(['(', "'", '/*', '$a$ $b', 'a.', 'SELECT ', 'FROM a,', ';'])('reads and shows %s, however often', (piece) => {
  const sent = sql(`SELECT ${piece.repeat(2000)}`);
  expect(lineOf(sent).length).toBeLessThanOrEqual(200);
});
