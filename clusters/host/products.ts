/** How applications name the common databases. */
import type { Protocol } from '../../src/internal.js';
import type { Variables } from './variables.js';

export interface Product {
  /** Matches the name of a known database. */
  readonly name: RegExp;
  readonly port: number;
  /** Set if the proxy for statements can read it. */
  readonly protocol?: Protocol;
  /** Set if applications keep their main data there, as opposed to a cache or messages. */
  readonly keeps?: 'rows' | 'documents';
  /** Matches the scheme of its URLs, without a driver such as `+asyncpg`. */
  readonly scheme: RegExp;
  /** Matches the start of the variables for its host and its port, such as the `PG` of `PGHOST`. */
  readonly prefix: RegExp;
  /** The variables that applications and tools commonly read, for a server with this environment and command. */
  usualVariables(port: string, env: Variables, argv: readonly string[]): Variables;
}

const HOST = '127.0.0.1';

export const PRODUCTS: readonly Product[] = [
  {
    name: /^postgres/,
    port: 5432,
    protocol: 'postgres',
    keeps: 'rows',
    scheme: /^(postgres(ql)?|pgsql|postgis)$/,
    prefix: /^(PG|POSTGRES(QL)?|DB|DATABASE)_?$/,
    usualVariables(port, { POSTGRES_USER: user = 'postgres', POSTGRES_PASSWORD: password, POSTGRES_DB: name = user }) {
      return {
        DATABASE_URL: `postgresql://${login(user, password)}${HOST}:${port}/${name}`,
        PGHOST: HOST,
        PGPORT: port,
        PGUSER: user,
        ...(password !== undefined && { PGPASSWORD: password }),
        PGDATABASE: name,
      };
    },
  },
  {
    name: /^(mysql|mariadb)/,
    port: 3306,
    protocol: 'mysql',
    keeps: 'rows',
    scheme: /^(mysql2?|mariadb|trilogy)$/,
    prefix: /^(MYSQL|MARIADB|DB|DATABASE)_?$/,
    usualVariables(port, env) {
      const setting = (name: string): string | undefined => env[`MARIADB_${name}`] ?? env[`MYSQL_${name}`];
      const user = setting('USER');
      const account = user === undefined ? login('root', setting('ROOT_PASSWORD')) : login(user, setting('PASSWORD'));
      return {
        DATABASE_URL: `mysql://${account}${HOST}:${port}/${setting('DATABASE') ?? ''}`,
        MYSQL_HOST: HOST,
        MYSQL_PORT: port,
        MYSQL_TCP_PORT: port,
      };
    },
  },
  {
    name: /^(redis|valkey)/,
    port: 6379,
    protocol: 'redis',
    scheme: /^(rediss?|valkeys?)$/,
    prefix: /^(REDIS|VALKEY)_?$/,
    usualVariables(port, { REDIS_PASSWORD }, argv) {
      const password = /--requirepass[ =]["']?([^\s"'$]+)/.exec(argv.join(' '))?.[1] ?? REDIS_PASSWORD;
      return { REDIS_URL: `redis://${login('', password)}${HOST}:${port}`, REDIS_HOST: HOST, REDIS_PORT: port };
    },
  },
  {
    name: /^mongo/,
    port: 27_017,
    keeps: 'documents',
    scheme: /^mongodb$/,
    prefix: /^(MONGO(DB)?|DB|DATABASE)_?$/,
    usualVariables(port, env) {
      const { MONGO_INITDB_ROOT_USERNAME: user, MONGO_INITDB_ROOT_PASSWORD: password } = env;
      const options = user === undefined ? 'directConnection=true' : 'directConnection=true&authSource=admin';
      const url = `mongodb://${login(user, password)}${HOST}:${port}/${env['MONGO_INITDB_DATABASE'] ?? ''}?${options}`;
      return { MONGODB_URI: url, MONGO_URL: url };
    },
  },
  {
    name: /^rabbitmq/,
    port: 5672,
    scheme: /^amqps?$/,
    prefix: /^(RABBITMQ|AMQP)_?$/,
    usualVariables(port, { RABBITMQ_DEFAULT_USER: user, RABBITMQ_DEFAULT_PASS: password }) {
      const url = `amqp://${login(user, password)}${HOST}:${port}`;
      return { AMQP_URL: url, RABBITMQ_URL: url };
    },
  },
];

/** The part of a URL before its host. */
function login(user = '', password?: string): string {
  if (password !== undefined) return `${encodeURIComponent(user)}:${encodeURIComponent(password)}@`;
  return user === '' ? '' : `${encodeURIComponent(user)}@`;
}
