import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { secretsIn } from './search.js';
import { redactor } from './passwords.js';

const hiderOf = (env: Record<string, string>, ...argv: string[]) => redactor([{ env, commands: [argv] }]);

it.each([
  ['?p=a%22bc "a\\"bc"', '?p=*** "***"'],
  ['Basic authentication: Basic bWU6czNjcmV0cw==', 'Basic authentication: Basic ***'],
  ['in /new and /old', 'in /new and /old'],
])('turns %s into %s', (text, expected) => {
  expect(hiderOf({ DBPWD: 'a"bc', PWD: '/new', OLDPWD: '/old' })(text)).toBe(expected);
});

it.each([
  [{ URL: 'postgres://app:p%40ss%2Fw0rd@db/app' }, 'p@ss/w0rd'],
  [{ URL: 'postgres://app:ab/cd+ef@db/app' }, 'ab/cd+ef'],
  [{ ARGS: '--requirepass "a\\"b c" --port 1' }, 'a"b c'],
  [{ CONFIG: 'port 1\nrequirepass a;b&c9\n' }, 'a;b&c9'],
  [{ ACL: 'user app on >s3cret ~*' }, 's3cret'],
  [{ NEO4J_AUTH: 'neo4j/s3cret' }, 's3cret'],
  [{ TOKEN: 'x9'.repeat(40_000) }, 'x9'.repeat(40_000)],
])('finds the password in variables (%#)', (env, password) => {
  expect(hiderOf(env)(`got ${password}.`)).toBe('got ***.');
});

it.each(['"s3cret"', "s3cret'", 's3cret\\', '\\"s3cret\\"'])('keeps the quotes around %s', (password) => {
  const line = `${JSON.stringify(password)} ${encodeURIComponent(password)} <${password}>`;
  expect(hiderOf({ PASSWORD: password })(line)).toBe('"***" *** <***>');
});

it('finds the password to which a script refers', () => {
  expect(hiderOf({ X: 's3cret' }, 'sh', '-c', 'redis-server --requirepass "$X"')('$X is s3cret')).toBe('$X is ***');
});

const PLACES = [
  'redis-server --requirepass @ --port 6379',
  `>>> 'requirepass "@"'`,
  'masterauth @',
  'sentinel auth-pass main @',
  '+ redis-cli -h db -a @ ping',
  '+ mysqladmin ping -p@',
  '+ etcdctl --user app:@ get',
  '"AUTH" "app" "@"',
  'RABBITMQ_DEFAULT_PASS=@',
  '{"dbSecret": "@"}',
  "ALTER ROLE app PASSWORD '@';",
  'The password is @',
];

const LOG = `2026-12-25 12:01:01.123456 UTC [1] LOG: exec postgres -D /data/shop_main
1:M 25 Dec 2026 12:00:01 * Ready to accept connections on 127.0.0.1:6379, key: 1, token 12
FATAL: password authentication failed for user "netbox" (using password: YES)
invalid password: must have 12 characters; see http://localhost:8080/help@en
root started patronictl as admin with scram-sha-256 and /certs/tls.key; secret files are in orders-db`;

describe.each(['1', '12', '123456', 'postgres', 'password', 'root', 'netbox', 'shop_main', 'patronictl', 'orders'])(
  'the ordinary password %s',
  (password) => {
    const env = { DB_USER: 'netbox', POSTGRES_DB: 'shop_main', PASSWORD_MIN_LENGTH: '25', TLS_KEY: '/certs/tls.key' };
    const commands = [['/bin/patronictl', '--requirepass', password, '--auth=scram-sha-256']];
    const hide = redactor([{ env, commands, names: ['orders-db'] }]);

    it('garbles nothing', () => expect(hide(LOG)).toBe(LOG));
    it('is hidden where it stands as a password', () => {
      expect(PLACES.map((place) => hide(place.replace('@', password)))).toEqual(
        PLACES.map((place) => place.replace('@', '***')),
      );
    });
  },
);

describe('any password', () => {
  const punctuation = fc.string({ unit: fc.constantFrom(...'"\'\\$&<>%#@:/;,=+*?!(){}[]|^`~ äß€k7'.split('')) });
  const passwords = fc.tuple(punctuation, punctuation).map(([a, b]) => `Zq${a}7w${b}Xk`);
  const sources = fc.constantFrom<(password: string) => (text: string) => string>(
    (password) => hiderOf({ DB_PASSWORD: password }),
    (password) => hiderOf({ URL: `amqp://app:${encodeURIComponent(password)}@queue/` }),
    (password) => hiderOf({}, 'redis-server', '--requirepass', password),
    (password) => hiderOf({}, 'server', `--password=${password}`),
    (password) => hiderOf({ CONFIG: JSON.stringify({ db: { password } }) }),
  );
  const json = (text: string): string => JSON.stringify(text).slice(1, -1);
  const printers = fc.constantFrom<(password: string) => string>(
    (password) => password,
    json,
    (password) => json(json(password)),
    (password) => json(password).replace(/[&<>ä]/g, (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`),
    encodeURIComponent,
    (password) => new URLSearchParams({ p: password }).toString().slice(2),
    (password) => password.replaceAll("'", "''"),
    (password) => password.replaceAll("'", "'\\''"),
    (password) => password.replace(/[^\wäß€]/g, '\\$&'),
    (password) => password.replaceAll('&', '&amp;').replaceAll('"', '&quot;'),
  );

  it('is hidden however it is given and escaped', () => {
    const property = fc.property(passwords, sources, printers, (password, source, print) => {
      expect(source(password)(`got ${print(password)} from n1`)).toBe('got *** from n1');
    });
    fc.assert(property, { seed: 1, numRuns: 300 });
  });

  it('leaves a log without it unchanged', () => {
    const numbers = fc.nat(9999).map(String);
    const property = fc.property(fc.oneof(passwords, numbers), sources, (password, source) => {
      expect(source(password)(LOG)).toBe(LOG);
    });
    fc.assert(property, { seed: 1, numRuns: 200 });
  });
});

// Quadratic time would take minutes for each.
it.each(['a', ' ', '\\', "'", '1 ', '://a:', 'password="', 'password=\\"', 'redis-cli ', 'mysql -p', 'Basic a', 'on '])(
  'reads a long line of %j',
  (piece) => {
    const line = piece.repeat(200_000 / piece.length);
    expect(hiderOf({ A_PASS: '1', B_PASS: String.raw`\\''\"x` })(line)).not.toBe('');
    expect(secretsIn(line).length).toBeLessThan(line.length);
  },
);

it.each([
  'redis://#@cache:6379',
  'etcdctl user add root:#',
  "ERR unknown command 'AUTH', with args beginning with: '#'",
  "CREATE USER app IDENTIFIED BY  '#'",
  'password:            #',
])('hides a short password in %s', (place) => {
  expect(hiderOf({ DB_PASSWORD: '12345678' })(place.replace('#', '12345678'))).toBe(place.replace('#', '***'));
});

it('learns a password from a command in capitals', () => {
  expect(hiderOf({}, 'sh', '-c', 'redis-cli CONFIG SET REQUIREPASS Zq8xLm2vRt')('got Zq8xLm2vRt')).toBe('got ***');
});
