import { describe, expect, it } from 'vitest';
import type { Door } from './doors.js';
import { settleDoubts } from './doubtful-settings.js';
import { placedSettings } from './taps/mentions.js';
import { explicitSettings, type Variables } from './variables.js';

const DOORS: Door[] = ['db', 'search'].map((service) => {
  return {
    placeholder: `{${service}}`,
    service,
    node: 'n2',
    port: 1,
    published: [],
    isDatabase: true,
    usualVariables: {},
  };
});

function settle(variables: Variables, isEnforced: boolean) {
  const settings = Object.entries(variables).map(([name, value]) => ({ name, value, source: '.env' }));
  return settleDoubts(settings, DOORS, isEnforced);
}

describe('a setting that may name a database', () => {
  it.each([
    ['DSN', 'user:pw@tcp(staging:3306)/shop'],
    ['ConnectionStrings__Shop', 'Host=staging;Database=shop'],
    ['SHOP', 'Server=tcp:staging,1433;Database=shop'],
    ['DATABASE_URL', 'ecto://me:pw@staging/shop'],
    ['STORE', 'psql://staging/shop'],
    ['TURSO_URL', 'libsql://staging'],
    ['ACCELERATE', 'prisma+postgres://staging/?api_key=k'],
    ['SPRING_DATASOURCE_URL', 'jdbc:oracle:thin:@staging:1521/shop'],
    ['UPSTASH_REDIS_REST_URL', 'https://staging'],
    ['SEARCH_URL', 'https://staging:9200'],
    ['SQL_HOST', 'staging'],
    ['RDS_HOSTNAME', 'staging'],
    ['SHOP_DB_HOST', 'staging'],
    ['REDIS_ADDR', 'staging:6379'],
    ['PGSERVICE', 'staging'],
  ])('on another machine is refused: %s=%s', (name, value) => {
    expect(() => settle({ [name]: value }, true)).toThrow(`${name} in .env may name a database at staging,`);
    expect(settleDoubts(explicitSettings({ [name]: value }), DOORS, true)).toEqual({ ports: [], paths: [] });
  });

  it.each([
    ['DATABASE_URL', 'sqlite:///db.sqlite3'],
    ['DATABASE_URL', 'file:./dev.db'],
    ['DB_CONNECTION', 'sqlite'],
    ['DB_DATABASE', 'database/database.sqlite'],
    ['ConnectionStrings__Default', 'Data Source=app.db'],
    ['SPRING_DATASOURCE_URL', 'jdbc:h2:file:./data/shop'],
    ['DB_FILE', 'data.json'],
    ['DB_SOCKET', '/run/mysqld/mysqld.sock'],
    ['DATABASE_URL', 'postgres:///shop?host=/folder'],
    ['DATABASE_URL', 'postgres://127.0.0.1:{db}/shop?host=/folder'],
    ['DSN', 'dbname=shop user=me'],
    ['DSN', 'me:pw@unix(/tmp/mysql.sock)/shop'],
  ])('on the disk is left to the kernel, or else refused: %s=%s', (name, value) => {
    expect(settle({ [name]: value }, true).paths).toEqual([value]);
    expect(() => settle({ [name]: value }, false)).toThrow(`${name} in .env may name a database in a file`);
  });

  it.each<Variables>([{ DATABASE_URL: 'http://localhost:8080' }, { SHOP_DB_HOST: '::1', SHOP_DB_PORT: '8080' }])(
    'on this machine has its port closed, or else is refused: %j',
    (variables) => {
      expect(settle(variables, true).ports).toEqual([8080]);
      expect(() => settle(variables, false)).toThrow('at localhost:8080');
    },
  );

  it('in a command is refused too', () => {
    const settings = placedSettings('SQL_HOST=staging npm start', []);
    expect(() => settleDoubts(settings, DOORS, true)).toThrow('a command may name a database at staging');
  });
});

it('has no doubt about the other settings of a usual project', () => {
  const variables = {
    DATABASE_URL: 'ecto://me:p@ss@127.0.0.1:{db}/shop?note=a@b',
    SQL_HOST: 'localhost',
    ADMINER_DB_SERVER: 'db',
    TEST_DATABASE_URL: 'sqlite://:memory:',
    DB_CONNECTION: 'pgsql',
    DB_DATABASE: 'shop',
    DB_PASSWORD: 'a@b:1',
    DB_SSL_CA_FILE: './ca.pem',
    MYSQL_ROOT_HOST: '%',
    POSTGRES_HOST_AUTH_METHOD: 'trust',
    LOCK_DSN: 'flock',
    SPRING_DATASOURCE_URL: 'jdbc:h2:mem:test',
    PGADMIN_HOST: 'pgadmin',
    REDIS_HOSTS: 'local:redis:6379',
    MARIADB_ROOT_HOST: '172.%',
    SENTRY_DSN: 'https://key@errors.example.com/1',
    MAILER_DSN: 'smtp://mail.example.com',
    TMDB_API_URL: 'https://films.example.com',
    DBUS_SESSION_BUS_ADDRESS: 'unix:path=/run/user/1000/bus',
    DOCKER_HOST: 'tcp://engine.example.com:2376',
  };
  expect(settle(variables, false)).toEqual({ ports: [], paths: [] });
});
