import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Door } from './doors.js';
import { redirect, redirectCommand } from './environment.js';
import { PRODUCTS } from './products.js';
import { settingsFor, type Setting, type Variables } from './variables.js';

function door(service: string, port: number, published: number[], usualVariables: Variables = {}): Door {
  const product = PRODUCTS.find((one) => one.port === port);
  const isDatabase = product !== undefined;
  return { placeholder: `{${service}}`, service, node: 'n2', port, published, isDatabase, product, usualVariables };
}

const DOORS = [door('db', 5432, [5433]), door('cache', 6379, [6379]), door('mail', 1025, [1025])];
const inFile = (variables: Variables): Setting[] =>
  Object.entries(variables).map(([name, value]) => ({ name, value, source: '.env' }));

describe('the variables of an application', () => {
  it.each([
    ['postgres://me:p@ss@localhost:5433/shop?ssl=off', 'postgres://me:p@ss@127.0.0.1:{db}/shop?ssl=off'],
    ['postgresql+asyncpg://[::1]:5433/shop', 'postgresql+asyncpg://127.0.0.1:{db}/shop'],
    ['jdbc:postgresql://db/shop', 'jdbc:postgresql://127.0.0.1:{db}/shop'],
    ['redis://localhost/1', 'redis://127.0.0.1:{cache}/1'],
    ['smtp://0.0.0.0:1025', 'smtp://127.0.0.1:{mail}'],
    ['localhost:6379,ssl=false', '127.0.0.1:{cache},ssl=false'],
    ['Host=localhost;Port=5433;Database=shop', 'Host=127.0.0.1;Port={db};Database=shop'],
    ['host=localhost user=me port=5433', 'host=127.0.0.1 user=me port={db}'],
    ['port=5433 dbname=x host=localhost', 'port={db} dbname=x host=127.0.0.1'],
    ['host=db dbname=x', 'host=127.0.0.1 port={db} dbname=x'],
    ['me:pw@tcp(localhost:5433)/shop', 'me:pw@tcp(127.0.0.1:{db})/shop'],
    ['http://localhost:3000', undefined],
    ['smtp://mail.example.com:1025', undefined],
  ])('lead from %s to %s', (value, expected) => {
    expect(redirect(inFile({ STORE: value }), DOORS)['STORE']).toBe(expected);
  });

  it.each<[Variables, Variables]>([
    [
      { DB_HOST: 'localhost', DB_PORT: '5433' },
      { DB_HOST: '127.0.0.1', DB_PORT: '{db}' },
    ],
    [{ REDIS_HOST: 'localhost' }, { REDIS_HOST: '127.0.0.1', REDIS_PORT: '{cache}' }],
    [{ SMTP_PORT: '1025' }, { SMTP_PORT: '{mail}' }],
    [{ SMTP_HOST: 'mail.example.com', SMTP_PORT: '1025', HOST: 'localhost', PORT: '1025' }, {}],
  ])('pair hosts with ports in %j', (variables, expected) => {
    expect(redirect(inFile(variables), DOORS)).toEqual(expected);
  });

  it.each<Variables>([
    { DATABASE_URL: 'postgres://me:secret@db.example.com/shop' },
    { DIRECT_URL: 'postgres://localhost:5432/shop' },
    { EVENTS: 'mongodb+srv://events.example.com' },
    { DB_HOST: 'db.example.com' },
    { DSN: 'host=localhost port=6543 dbname=x' },
    { PGHOST: '/var/run/postgresql' },
  ])('are refused with %j', (variables) => {
    expect(() => redirect(inFile(variables), DOORS)).toThrow(/^--start: \w+ in \.env names a database at [^@]+$/);
  });

  it('may overrule the address of another database, whose port is then closed', () => {
    const explicit = { DATABASE_URL: 'postgres://127.0.0.1:{db}/shop' };
    const settings = inFile({ DATABASE_URL: 'postgres://db.example.com:6543/shop' });
    expect(redirect(settings, DOORS, explicit)).toEqual(explicit);
    expect(() => redirect([], DOORS, { DB_PORT: '{dbb}' })).toThrow('no port of the copy');
  });

  it('of startEnv lead to the copy too', () => {
    const explicit = { STORE: 'postgres://localhost:5433/shop', DB_PORT: '5433' };
    expect(redirect(inFile({ DB_HOST: 'localhost', DB_PORT: '1' }), DOORS, explicit)).toEqual({
      STORE: 'postgres://127.0.0.1:{db}/shop',
      DB_HOST: '127.0.0.1',
      DB_PORT: '{db}',
    });
  });

  it.each<Variables>([{ STORE: 'postgres://localhost:6543/shop' }, { DB_HOST: 'db.example.com' }, { PGPORT: '6543' }])(
    'of startEnv are refused with %j',
    (explicit) => {
      expect(() => redirect([], DOORS, explicit)).toThrow('in startEnv names a database');
    },
  );

  it('keep a host whose port is a placeholder, and may be emptied', () => {
    const explicit = { DB_PORT: '{db}', MONGO_HOST: '' };
    const settings = inFile({ DB_HOST: 'localhost', DB_PORT: '6543', MONGO_HOST: 'localhost' });
    expect(redirect(settings, DOORS, explicit)).toEqual(explicit);
  });

  it.each([
    ['PGPORT=5433 PORT=1025 python3 s.py', 'PGPORT={db} PORT=1025 python3 s.py'],
    ["export DB_HOST='localhost'; export DB_PORT=5433; x", 'export DB_HOST=127.0.0.1; export DB_PORT={db}; x'],
    ['REDIS_HOST=localhost x', 'REDIS_HOST=127.0.0.1 REDIS_PORT={cache} x'],
    ['DB_HOST=localhost DB_PORT=$PGPORT x', 'DB_HOST=localhost DB_PORT=$PGPORT x'],
  ])('are rewritten in %s', (line, expected) => {
    expect(redirectCommand(line, '--start', DOORS)).toBe(expected);
  });

  it.each([
    'PGPORT=5433 DB_HOST=localhost DB_PORT=6543 x',
    'PGPORT=6543 x',
    "DSN='host=localhost port=6543 dbname=x' x",
  ])('are refused in %s', (line) => {
    expect(() => redirectCommand(line, '--start', DOORS)).toThrow('localhost:6543, which is not in the copy');
  });

  it.each<[string, Variables, string]>([
    ['cd backend && node --env-file=.env s.js', {}, 'backend/.env'],
    ['NODE_ENV=test npm start', {}, '.env.test'],
    ['npm start', { NODE_ENV: 'test' }, '.env.test'],
  ])('of %s with %j come from %s', (line, startEnv, source) => {
    const folder = mkdtempSync(join(tmpdir(), 'variables-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    mkdirSync(join(folder, 'backend'));
    writeFileSync(join(folder, source), 'A=1\n');
    expect(settingsFor([line], folder, {}, startEnv)).toEqual([{ name: 'A', value: '1', source }]);
  });

  it('are read by the rules of dotenv', () => {
    const folder = mkdtempSync(join(tmpdir(), 'variables-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const lines = ['A=`a b`', 'EMPTY=', 'B=5433#c', '  # N=1', 'stray', 'export C=${H}:1', '', 'H = db', 'L=$L'];
    writeFileSync(join(folder, '.env'), lines.join('\r\n'));
    const variables = Object.fromEntries(settingsFor(['x'], folder, {}).map(({ name, value }) => [name, value]));
    expect(variables).toEqual({ A: 'a b', B: '5433', C: 'db:1', H: 'db', L: '$L' });
  });

  it('may have braces that are no ports', () => {
    const explicit = { FORMAT: '{name} {level}', REPORT: '{id}', LINK: 'http://localhost:3000/{id}' };
    expect(redirect([], DOORS, explicit)).toEqual(explicit);
    expect(() => redirect([], DOORS, { STORE: 'redis://127.0.0.1:{cach}' })).toThrow('no port of the copy');
  });

  it('include the usual ones that are unset and can mean only one service', () => {
    const doors = [
      door('db', 5432, [], { DATABASE_URL: 'first', PGPORT: '{db}', PGUSER: 'postgres' }),
      door('legacy', 3306, [], { DATABASE_URL: 'second' }),
    ];
    expect(redirect(inFile({ PGUSER: 'shop' }), doors)).toEqual({ PGPORT: '{db}' });
  });

  it('are also rewritten in a command', () => {
    expect(redirectCommand('DB=redis://localhost npm start', '--start', DOORS)).toContain('127.0.0.1:{cache} npm');
    expect(() => redirectCommand('psql postgres://db.example.com', 'prepare', DOORS)).toThrow('not in the copy');
  });

  it('come from the files of its folder, with their references expanded', () => {
    const folder = mkdtempSync(join(tmpdir(), 'variables-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, '.env'), 'AT=1\nA=env\nB="redis://localhost:${AT}/$DB"\nC=${NONE:-3}$unknown\n');
    writeFileSync(join(folder, '.env.local'), 'A=local\n');
    writeFileSync(join(folder, 'own.env'), 'D=own\n');
    const settings = settingsFor(['node --env-file=own.env api.js'], folder, { DB: '2' });
    expect(Object.fromEntries(settings.map(({ name, value }) => [name, value]))).toMatchObject({
      A: 'local',
      B: 'redis://localhost:1/2',
      C: '3$unknown',
      D: 'own',
    });
  });
});
