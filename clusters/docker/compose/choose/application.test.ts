import { describe, expect, it } from 'vitest';
import { databaseHints } from '../../../../runner/registry/built-ins.js';
import type { Deployment, FaultlineError } from '../../../../src/internal.js';
import { projectOf } from '../../testing/compose-project.js';
import { limitsOf } from '../copy/draft.js';
import type { ImageFacts, Project } from '../read/project.js';
import { select } from './source.js';

const STARTED = '{ condition: service_started }';
const after = (...names: string[]): string => `depends_on: { ${names.map((name) => `${name}: ${STARTED}`).join()} }`;
const ports = (...targets: number[]): string => `ports: [${targets.map((port) => `{ target: ${port} }`).join()}]`;
const built = (folder = '.'): string => `build: { context: /shop/${folder} }`;
const sources = (target: string): string => `volumes: [{ type: bind, source: /shop, target: ${target} }]`;
const run = (line: string): string => `command: ${JSON.stringify(line.split(' '))}`;
const image = (command: string, ...exposed: number[]): ImageFacts => ({
  entrypoint: [],
  command: command.split(' '),
  exposed: exposed.map((port) => `${port}/tcp`),
  volumes: [],
});
const NGINX = image('nginx', 80);
const API = `api: { ${built()}, ${ports(3000)}, ${after('db')} }`;

type Images = Project['images'];

async function choose(yaml: string, choice: Deployment = {}, images: Images = {}, paths: Project['paths'] = {}) {
  const plain = projectOf(yaml.replaceAll(/^ +/gm, ''), {}, { '/shop': { kind: 'folder' }, ...paths });
  const project = { ...plain, images: { ...plain.images, ...images } };
  const known = { project, failures: new Map(), inspect: async () => undefined, fetch: async () => false };
  const deployment = { isApplication: true, hasOperations: true, needsUsers: true, databases: databaseHints() };
  return select(known, { ...deployment, ...choice });
}

/** The nodes with clients have a port, `*` marks those with data, and `!` those that are never killed. */
async function summaryOf(...args: Parameters<typeof choose>): Promise<string> {
  const { layout, needs } = await choose(...args);
  const nodes = layout.nodes.map(({ label, hasClients, port, isStateless, whyNotStopped }) =>
    [label, hasClients ? `:${port}` : '', isStateless ? '' : '*', whyNotStopped ? '!' : ''].join(''),
  );
  const jobs = [...needs].flatMap(([name, { setup }]) => (setup === 'job' ? name : []));
  const fronts =
    layout.guess?.fronts?.map(({ services, isOutsider }) => services.join() + (isOutsider ? '?' : '')) ?? [];
  const labeled = (label: string, names: string[]): string => (names.length > 0 ? `; ${label} ${names.join(' ')}` : '');
  return `${nodes.join(' ')}${labeled('jobs', jobs)}${labeled('tries', fronts)}`;
}

const RAILS = "[bash, -c, 'rm -f tmp/pids/server.pid && rails db:prepare && rails s -b 0.0.0.0']";
const DJANGO = `
  nginx: { image: nginx, ${ports(443, 80)}, ${after('web')} }
  web: { ${built()}, ${run('gunicorn --workers 4 shop.wsgi --bind 0.0.0.0:8000')}, ${after('db', 'broker')} }
  celery: { ${built()}, ${run('celery -A shop worker')}, ${after('db', 'broker')} }
  beat: { ${built()}, ${run('celery -A shop beat')}, ${after('broker')} }
  monitor: { ${built()}, ${run('celery -A shop flower')}, ${ports(5555)}, ${after('broker')} }
  release: { ${built()}, ${run('python manage.py migrate --noinput')}, ${after('db')} }
  broker: { image: rabbitmq, ${ports(15672)} }
  db: { image: postgres }`;
const WITH_PAGES = `
  web: { ${built('web')}, ${ports(5173)}, ${after('backend')} }
  backend: { ${built('backend')}, ${ports(8000)}, ${after('db')}, environment: { ORIGIN: 'http://web:5173' } }
  db: { image: postgres }`;

describe('the services of an application', () => {
  it.each<[string, string, string, Images?]>([
    [
      'Rails with Sidekiq and mounted sources',
      'web:3000 db* redis*! sidekiq',
      `web: { ${built()}, ${sources('/rails')}, ${ports(1234, 3000)}, ${after('db', 'redis')}, command: ${RAILS} }
       sidekiq: { ${built()}, ${sources('/rails')}, ${run('bundle exec sidekiq')}, ${after('db', 'redis')} }
       db: { image: postgres, ${ports(5432)} }
       redis: { image: redis }`,
      { sidekiq: image('rails s', 3000) },
    ],
    [
      'Django with Celery and nginx',
      'nginx:80 beat broker*! celery db* web; jobs release; tries nginx web',
      DJANGO,
      { nginx: NGINX },
    ],
    [
      'Next.js with Prisma',
      'frontend:3000 db*; jobs prisma',
      `frontend: { ${built()}, ${ports(3000)}, ${after('db')} }
       prisma: { ${built()}, ${run('npx prisma migrate deploy')}, ${after('db')} }
       adminer: { image: adminer, ${ports(8080)}, ${after('db')} }
       db: { image: postgres }`,
    ],
    [
      'Spring with MySQL, a debugger and metrics',
      'orders:8081 mysql*; jobs flyway',
      `orders: { image: acme/orders, ${ports(5005, 8081)}, environment: { URL: 'jdbc:mysql://mysql:3306/shop' } }
       flyway: { image: flyway/flyway, ${after('mysql')} }
       mysql: { image: 'mysql:8' }
       metrics: { image: prom/mysqld-exporter, ${ports(9104)}, ${after('mysql')} }
       grafana: { image: grafana/grafana, ${ports(3000)} }`,
    ],
    [
      'Go with SQLite',
      'notes:8080*',
      `notes: { ${built()}, volumes: [{ type: volume, source: data, target: /data }] }`,
      { notes: image('/notes', 8080) },
    ],
    [
      'Laravel with php-fpm and nginx',
      'webserver:80 app db* mailhog*! queue scheduler',
      `webserver: { image: 'nginx:alpine', ${ports(80)}, ${sources('/var/www')} }
       app: { ${built()}, ${sources('/var/www')}, environment: { DB_HOST: db, MAIL_HOST: mailhog } }
       queue: { ${built()}, ${run('php artisan queue:work')}, ${after('db')} }
       scheduler: { ${built()}, ${run('php artisan schedule:work')}, ${after('db')} }
       mailhog: { image: mailhog/mailhog, ${ports(8025)} }
       pma: { image: phpmyadmin, ${ports(80)}, ${after('db')} }
       db: { image: mariadb }`,
      { webserver: NGINX, app: image('php-fpm', 9000), queue: image('php-fpm', 9000) },
    ],
    [
      'a worker that a script restarts',
      'api:3000 db* shipper',
      `${API}
       shipper: { ${built()}, command: [sh, -c, 'while true; do ./ship; sleep 1; done'], ${after('db')} }
       db: { image: postgres }`,
    ],
    ['FastAPI with React', 'backend:8000 db* web; tries backend web?', WITH_PAGES],
    [
      'twins, and a worker that has their image and its port',
      'api1:3000 api2:3000 db* relay',
      `api1: { image: shop, ${ports(3000)}, ${after('db')} }
       api2: { image: shop, ${after('db')} }
       relay: { image: shop, ${run('node outbox.js')}, ${after('db')} }
       db: { image: postgres }`,
      { relay: image('node server.js', 3000) },
    ],
    [
      'several build contexts behind a gateway',
      'gateway:8080 kafka*! kafka-consumer orders orders-db* stock stock-db*!; tries gateway orders stock',
      `gateway: { ${built('gateway')}, ${ports(8080)}, ${after('orders', 'stock')} }
       orders: { ${built('orders')}, expose: ['8080'], ${after('orders-db', 'kafka')} }
       stock: { ${built('stock')}, expose: ['8080'], ${after('stock-db')} }
       kafka-consumer: { ${built('consumer')}, ${after('kafka')} }
       orders-db: { image: postgres }
       stock-db: { image: mongo }
       kafka: { image: apache/kafka }
       kafka-ui: { image: provectuslabs/kafka-ui, ${ports(8080)}, ${after('kafka')} }`,
    ],
    [
      'replicas on a stock image, whose proxy needs the engine',
      'api-1:4000 api-2:4000 db* pool',
      `api: { image: 'node:22', scale: 2, ${sources('/app')}, environment: { PORT: '4000', PGHOST: pool } }
       traefik: { image: traefik, ${ports(80)}, volumes: [{ type: bind, source: /var/run/docker.sock, target: /s }] }
       pool: { image: pgbouncer, ${after('db')} }
       db: { image: postgres }`,
    ],
    [
      "other makers' servers, and the project's own tests",
      'api:3000 db* s3*! search*!; jobs createbuckets',
      `api: { ${built()}, ${ports(3000)}, ${after('db', 's3', 'search')} }
       s3: { image: minio/minio, ${ports(9000)} }
       createbuckets: { image: minio/mc, ${after('s3')} }
       search: { image: other/finder, ${ports(7700)} }
       e2e: { ${built('e2e')}, ${after('api')} }
       db-test: { image: postgres }
       db: { image: postgres }`,
    ],
    [
      'workers that look like jobs or consoles, and a job that looks like a worker',
      'api:3000 cron csv-exporter db* mail-worker sync-consumer; jobs init-queue',
      `${API}
       mail-worker: { ${built()}, command: [sh, -c, 'until psql -h db; do sleep 1; done; node mail.js'] }
       cron: { ${built()}, command: [sh, -c, 'cron && tail -f /var/log/cron.log'] }
       csv-exporter: { ${built()}, ${run('node csv.js')}, ${after('db')} }
       sync-consumer: { image: acme/sync, ${after('db')} }
       init-queue: { ${built()}, ${run('node topics.js')}, ${after('db')} }
       db: { image: postgres }`,
    ],
    [
      'a stand-in for a payment provider',
      'api:3000 bank*! db*',
      `api: { ${built()}, ${ports(3000)}, ${after('db', 'bank')} }
       bank: { ${built()}, ${run('node bank.js')} }
       db: { image: postgres }`,
    ],
  ])('%s', async (_, expected, yaml, images) => {
    expect(await summaryOf(yaml, {}, images)).toBe(expected);
  });

  it('names each tier like its service, and twins like all of them', async () => {
    const { layout } = await choose(`
      api-1: { image: shop, ${ports(3000)} }
      api-2: { image: shop }
      mail-worker: { image: shop, scale: 2 }
      db: { image: postgres }`);
    expect(layout.instances.map(({ tier }) => tier)).toEqual(['api', 'api', 'db', 'mail-worker', 'mail-worker']);
  });

  it('prints short lines', async () => {
    const { layout } = await choose(DJANGO, { service: ['web'] });
    expect(layout.lines).toEqual([
      'Requests go to web, port 8000',
      'Also under test: beat, broker, celery, db',
      'Never killed: broker (it is not known to keep its data)',
      "To test such a kill anyway: export const alsoKill = ['broker']",
      'Not started: nginx, monitor',
    ]);
  });

  it('prefers the API to its pages, and follows the trial', async () => {
    const { layout } = await choose(WITH_PAGES);
    expect(layout.guess?.fronts?.map(({ above }) => above)).toEqual([[], ['backend']]);
    expect(await summaryOf(WITH_PAGES, { answers: { serving: ['backend'] } })).toBe('backend:8000 db*');
    expect(await summaryOf(WITH_PAGES, { answers: { serving: ['web'] } })).toBe('web:5173 backend db*');
    expect(await summaryOf(WITH_PAGES, { answers: { silent: ['backend'] } })).toBe('web:5173 backend db*');
    expect(await summaryOf(WITH_PAGES, { port: 8000 })).toBe('backend:8000 db*');
  });

  it('keeps the nodes of a plan', async () => {
    const { instances } = (await choose(DJANGO, { answers: { serving: ['web'] } })).layout;
    const { layout } = await choose(DJANGO, { planned: instances });
    expect(layout.instances).toEqual(instances);
    expect(layout.guess).toBeUndefined();
  });

  it.each<[string, Deployment, RegExp]>([
    [`api: { ${built()} }\nui: { ${built('ui')}, ${ports(80)} }`, {}, /which port api .* export const port/],
    [`db: { image: postgres }\nmail-worker: { ${built()} }`, {}, /no service seems to answer HTTP/],
    [
      `db: { image: postgres }\nadminer: { image: adminer, ${ports(8080)} }`,
      {},
      /only databases \(db\).*--start 'npm start' --at [^]*as a service[^]*depends_on: \[db\]/,
    ],
    [`db: { image: postgres }\nshop-test: { ${built()}, ${after('db')} }`, {}, /which port shop-test/],
    [DJANGO, { service: ['db'] }, /db runs postgres/],
    [DJANGO, { service: ['wbe'] }, /"wbe", because there is no such service/],
    [DJANGO, { neverKill: ['cache'] }, /the test file names "cache" in neverKill/],
    [DJANGO, { alsoKill: ['cache'] }, /the test file names "cache" in alsoKill/],
    [DJANGO, { leaveOut: ['cache'] }, /the test file names "cache" in leaveOut/],
    [`${API}\ndb: { image: postgres, network_mode: host }`, {}, /add to the test file/],
  ])('refuses without a word about client files (%#)', async (yaml, choice, expected) => {
    const text = await choose(yaml, choice).then(String, (error: FaultlineError) => `${error.message} ${error.hint}`);
    expect(text).toMatch(expected);
    expect(text).not.toMatch(/client/);
  });
});

describe('the entrance of an application', () => {
  const DB = 'db: { image: postgres }';
  const STORES = `${DB}\nredis: { image: redis }`;
  const expose = (port: number): string => `expose: ['${port}']`;

  it.each<[string, string]>([
    ['shop-test', ports(80)],
    ['vault', ports(80)],
    ['insight', expose(80)],
    ['cli', expose(80)],
    ['jobs', expose(80)],
  ])('may be called %s if there is no other', async (name, port) => {
    const yaml = `${name}: { image: node, ${port}, ${after('db')} }
      mail: { image: axllent/mailpit, ${ports(8025)} }
      e2e: { ${built('e2e')} }
      ${DB}`;
    expect(await summaryOf(yaml)).toBe(`${name}:80 db*`);
  });

  it('is not named like a test if there is another', async () => {
    expect(await summaryOf(`${API}\napi-test: { ${built()}, ${ports(3000)} }\n${DB}`)).toBe('api:3000 db*');
  });

  it.each<[string, number, number[]]>([
    [ports(5678), 5678, []],
    [expose(1234), 1234, []],
    [ports(5678), 8000, [8000]],
    [ports(443), 443, [80]],
    [ports(9229, 8443), 8443, []],
    [ports(443, 80), 80, []],
  ])('with %s has the port %d, if its image exposes %j', async (port, expected, exposed) => {
    const yaml = `shop: { ${built()}, ${port}, ${after('db')} }\n${DB}`;
    expect(await summaryOf(yaml, {}, { shop: image('./shop', ...exposed) })).toBe(`shop:${expected} db*`);
  });

  it.each<[string, string, string, Images?]>([
    [
      'a host name under .test, beside servers of other makers',
      'shop.test:80 db* redis*! search*! sockets*!',
      `shop.test: { ${built()}, ${ports(80, 5173)}, ${after('db', 'redis', 'search', 'sockets', 'selenium')} }
       search: { image: getmeili/meilisearch, ${ports(7700)} }
       sockets: { image: soketi/soketi, ${ports(6001, 9601)} }
       selenium: { image: selenium/standalone-chromium }
       ${STORES}`,
    ],
    [
      'a product on the port of a debugger, with a worker and a helper',
      'flows:5678 db* flows-runner flows-worker redis*!; tries flows flows-runner',
      `flows: { image: acme/flows, ${ports(5678)}, ${after('db', 'redis')} }
       flows-worker: { image: acme/flows, ${run('worker')}, ${after('db', 'redis', 'flows')} }
       flows-runner: { image: acme/runners, ${after('flows')} }
       ${STORES}`,
      { flows: image('flows', 5678), 'flows-worker': image('flows', 5678), 'flows-runner': image('launch', 5680) },
    ],
    [
      'a service that publishes only its debugger',
      'api:3000 db* mailer; tries api mailer',
      `${API}\nmailer: { ${built()}, ${ports(9229)}, ${after('db', 'api')} }\n${DB}`,
    ],
    [
      'one service for writes and one for reads',
      'ballot:80 db* redis*! tally worker; tries ballot tally',
      `ballot: { ${built('ballot')}, ${ports(80)}, ${after('redis')} }
       tally: { ${built('tally')}, ${ports(80, 9229)}, ${after('db')} }
       worker: { ${built('worker')}, ${after('db', 'redis')} }
       ${STORES}`,
    ],
    [
      'a proxy for TLS, before a server whose port is only in a script',
      'traefik:80 celeryworker django postgres* redis*! media; tries traefik media?',
      `django: { ${built()}, ${run('/start')}, ${after('postgres', 'redis')} }
       celeryworker: { ${built()}, ${run('/start-celeryworker')}, ${after('postgres', 'redis')} }
       flower: { ${built()}, ${run('/start-flower')}, ${after('postgres', 'redis')} }
       traefik: { ${built('traefik')}, ${ports(80, 443, 5555)}, ${after('django')} }
       media: { image: nginx, ${after('django')} }
       awscli: { ${built('aws')} }
       postgres: { ${built('postgres')} }
       redis: { image: redis }`,
      { postgres: image('postgres', 5432), traefik: image('traefik', 80), media: NGINX },
    ],
    [
      'PHP inside its web server',
      'php:80 db*',
      `php: { ${built()}, ${ports(80, 443)}, environment: { SERVER_NAME: 'localhost, php:80', URL: 'pgsql://db:5432' } }
       ${DB}`,
      { php: image('frankenphp run --config /etc/caddy/Caddyfile', 80, 443, 2019) },
    ],
    [
      'a development server with its consoles',
      'django:8000 db* mailpit*! redis*!',
      `django: { ${built()}, ${run('/start')}, ${ports(8000)}, ${after('db', 'redis', 'mailpit')} }
       flower: { ${built()}, ${run('/start-flower')}, ${ports(5555)} }
       mailpit: { image: axllent/mailpit, ${ports(8025)} }
       ${STORES}`,
    ],
    [
      'a web server beside one for streams',
      'web:3000 db* redis*! sidekiq streaming; tries web streaming',
      `web: { image: acme/social, ${run('bundle exec puma')}, ${ports(3000)}, ${after('db', 'redis')} }
       streaming: { image: acme/social-streaming, ${run('node streams.js')}, ${ports(4000)}, ${after('db', 'redis')} }
       sidekiq: { image: acme/social, ${run('bundle exec sidekiq')}, ${after('db', 'redis')} }
       ${STORES}`,
    ],
    [
      'a web server beside one for WebSockets',
      'web:8000 cable db* redis*! worker; tries web cable',
      `web: { ${built()}, ${ports(8000)}, ${after('db', 'redis')} }
       cable: { ${built()}, ${run('puma -p 28080 cable.ru')}, ${ports(28_080)}, ${after('db', 'redis')} }
       worker: { ${built()}, ${run('sidekiq')}, ${after('db', 'redis')} }
       ${STORES}`,
    ],
    [
      'a product with a helper that publishes nothing',
      'photos-server:2283 db* photos-learning redis*!; tries photos-server photos-learning',
      `photos-server: { image: acme/photos-server, ${ports(2283)}, ${after('db', 'redis')} }
       photos-learning: { image: acme/photos-learning }
       ${STORES}`,
      { 'photos-learning': image('python -m learning', 3003) },
    ],
    [
      "a server that uses a database's image for its tools",
      'api:8000* db*',
      `api: { image: postgres, ${run('node server.js')}, ${ports(8000)}, ${after('db')} }
       db: { image: postgres }`,
    ],
    [
      'an API with a dashboard and a job that prepares it',
      'api:8000 dashboard db* redis*! worker; jobs prestart; tries api dashboard',
      `api: { image: store, ${ports(8000)}, depends_on: { prestart: { condition: service_completed_successfully } } }
       prestart: { image: store, ${run('bash prestart.sh')}, ${after('db')} }
       worker: { image: store, ${run('celery worker')}, ${after('db', 'redis')} }
       dashboard: { image: acme/store-dashboard, ${ports(80)} }
       adminer: { image: adminer, ${ports(8080)}, ${after('db')} }
       ${STORES}`,
    ],
    [
      'a gateway before the servers of a platform',
      'kong:8000 auth db* rest; tries kong rest',
      `kong: { image: kong, ${ports(8000, 8443)}, environment: { ROUTES: 'http://rest:3000 http://auth:9999' } }
       rest: { image: postgrest/postgrest, ${after('db')} }
       auth: { image: acme/auth, ${after('db')} }
       ${DB}`,
      { rest: image('postgrest', 3000) },
    ],
  ])('is found in %s', async (_, expected, yaml, images) => {
    expect(await summaryOf(yaml, {}, images)).toBe(expected);
  });
});

describe('the services that tests name', () => {
  const TWO = `
    ballot: { ${built('ballot')}, ${ports(80)}, ${after('db')} }
    tally: { ${built('tally')}, ${ports(1234, 8080)}, ${after('db')} }
    ui: { ${built('ui')}, ${ports(5173)} }
    db: { image: postgres }`;
  const WITH_BANK = `api: { ${built()}, ${ports(3000)} }\nbank: { image: node, ${ports(80)} }`;

  it('reaches another server at its HTTP port, whatever the port of the first is', async () => {
    const { layout } = await choose(TWO, { service: ['ballot'], port: 81 });
    expect(layout.nodes.find(({ label }) => label === 'tally')).toMatchObject({ port: 8080, hasHttpPort: true });
  });

  it('keeps a service that is started only for api.at', async () => {
    const { layout } = await choose(TWO, { answers: { serving: ['ballot'] }, addressed: ['ui', 'ballot'] });
    expect(layout.lines).toEqual([
      'Requests go to ballot, port 80',
      'Reached with api.at: ui (port 5173)',
      'Also under test: db, tally, ui',
    ]);
  });

  it.each<[string[], string[][]]>([
    [['ballot'], [[], ['tally']]],
    [
      ['tally', 'ballot'],
      [[], ['ballot']],
    ],
  ])('has no doubt about the front if they name %j', async (addressed, above) => {
    const { layout } = await choose(TWO, { addressed, leaveOut: ['ui'] });
    expect(layout.guess?.fronts?.map((front) => front.above)).toEqual(above);
  });

  it('starts an outside service, and takes it neither for a front nor for a store', async () => {
    const { layout } = await choose(WITH_BANK, { outside: { bank: 4000 }, addressed: ['bank'] });
    expect(layout.guess).toBeUndefined();
    expect(layout.nodes).toMatchObject([
      { label: 'api', hasClients: true },
      { label: 'bank', port: 4000, hasClients: false, isOutside: true },
    ]);
    expect(layout.nodes.map(({ whyNotStopped }) => whyNotStopped).join()).toMatch(/in memory.*an outside service/);
  });

  it.each<[Deployment, RegExp]>([
    [{ outside: { bnak: 80 } }, /"bnak" in outside, but there is no such service The services are api, bank, mailer/],
    [{ outside: { bank: 80 }, service: ['bank'] }, /bank is an outside service/],
    [{ outside: { bank: 80 }, leaveOut: ['bank'] }, /bank cannot be a node, because it is in leaveOut/],
    [{ addressed: ['mailer'] }, /which port mailer answers HTTP Declare that port/],
  ])('refuses %j', async (choice, expected) => {
    const refused = choose(`${WITH_BANK}\nmailer: { ${built()} }`, choice);
    expect(await refused.then(String, (error: FaultlineError) => `${error.message} ${error.hint}`)).toMatch(expected);
  });
});

describe('the kills of an application', () => {
  const MOUNTED = 'volumes: [{ type: bind, source: /conf, target: /etc/db.conf, read_only: true }]';

  it.each<[string, string | undefined, string?]>([
    ['image: postgres', undefined],
    [`image: postgres, ${run('postgres -c synchronous_commit=off')}`, 'synchronous_commit=off'],
    [`image: postgres, ${MOUNTED}`, 'fsync=off', 'fsync = off'],
    [`image: postgres, ${MOUNTED}`, undefined, '#fsync = off'],
    ['image: postgres, tmpfs: [/var/lib/postgresql/data]', 'tmpfs'],
    ['image: patroni', 'failover'],
    ['image: mariadb', undefined],
    [`image: mysql, ${run('--innodb-flush-log-at-trx-commit=0')}`, 'trx-commit=0'],
    ['image: redis', 'no appendonly'],
    [`image: redis, ${run('redis-server --appendonly yes')}`, 'appendfsync always'],
    [`image: valkey/valkey, ${run('valkey-server --appendonly yes --appendfsync always')}`, undefined],
    [`image: redis, ${MOUNTED}, ${run('redis-server /etc/db.conf')}`, undefined, 'appendonly yes\nappendfsync always'],
    [`image: redis, ${MOUNTED}`, 'no appendonly', 'appendonly yes\nappendfsync always'],
    ['image: mongo', 'not known'],
    ['image: memcached', 'not known'],
  ])('%s: %s', async (db, reason, text = '') => {
    const { layout } = await choose(`${API}\ndb: { ${db} }`, {}, {}, { '/conf': { kind: 'file', mode: 0o644, text } });
    const reasons = layout.instances.map(({ whyNotStopped }) => whyNotStopped);
    expect(reasons).toEqual([undefined, reason && expect.stringContaining(reason)]);
  });

  it('kills a service in alsoKill, although it may lose data', async () => {
    const yaml = `${API}\ndb: { image: redis }`;
    expect(await summaryOf(yaml)).toBe('api:3000 db*!');
    expect(await summaryOf(yaml, { alsoKill: ['db'] })).toBe('api:3000 db*');
  });

  it.each<[string, Deployment, string]>([
    ['image: redis', { neverKill: ['db'] }, 'it is in neverKill'],
    ['image: redis, tmpfs: [/data]', {}, 'its data is on the tmpfs /data'],
  ])('neither follows nor suggests alsoKill for %s with %o', async (db, choice, reason) => {
    const { layout } = await choose(`${API}\ndb: { ${db} }`, { ...choice, alsoKill: ['db'] });
    expect(layout.lines).toContain(`Never killed: db (${reason})`);
    expect(layout.lines.join()).not.toContain('alsoKill');
  });

  it('spares the services in neverKill, even the only one', async () => {
    expect(await summaryOf(`${API}\ndb: { image: postgres }`, { neverKill: ['db'] })).toBe('api:3000 db*!');
    const { layout } = await choose(`api: { ${built()}, ${ports(80)} }`, { neverKill: ['api'] });
    const nodes = layout.nodes.map((node) => ({ ...node, volumes: [] }));
    const limits = limitsOf(nodes, { architecture: 'amd64', hasCgroups: true });
    expect(limits.get('kill')).toMatchObject({ ok: false, why: 'api is never killed (it is in neverKill)' });
  });
});

it('says which service handles the requests behind a proxy', async () => {
  const { layout } = await choose(DJANGO, {}, { nginx: NGINX });
  expect(layout.instances.filter(({ isBehindProxy }) => isBehindProxy).map(({ label }) => label)).toEqual(['web']);
});
