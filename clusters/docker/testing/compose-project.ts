import { parse } from 'yaml';
import { databaseHints } from '../../../runner/registry/built-ins.js';
import type { Deployment } from '../../../src/internal.js';
import { layoutOf } from '../compose/choose/layout.js';
import type { ComposeFile, ImageFacts, Project } from '../compose/read/project.js';

const server = (command: string, ports: readonly number[], ...volumes: string[]): ImageFacts => ({
  entrypoint: ['docker-entrypoint.sh'],
  command: [command],
  exposed: ports.map((port) => `${port}/tcp`),
  volumes,
});

const IMAGES: Readonly<Record<string, ImageFacts>> = {
  postgres: server('postgres', [5432], '/var/lib/postgresql/data'),
  mariadb: server('mariadbd', [3306], '/var/lib/mysql'),
  redis: server('redis-server', [6379], '/data'),
  mongo: server('mongod', [27017], '/data/configdb', '/data/db'),
  rabbitmq: server('rabbitmq-server', [4369, 5671, 5672, 15672, 25672], '/var/lib/rabbitmq'),
  nats: server('nats-server', [4222, 6222, 8222]),
  etcd: server('etcd', [2379, 2380]),
  wordpress: server('apache2-foreground', [80], '/var/www/html'),
  pgbouncer: server('pgbouncer', [5432]),
  'private/db': server('start', [5432], '/db'),
};

/** The project `shop`, from the YAML of its services in the long form that `docker compose config` prints. */
export function projectOf(yaml: string, rest: Partial<ComposeFile> = {}, paths: Project['paths'] = {}): Project {
  const services = parse(yaml) as ComposeFile['services'];
  const images = Object.entries(services).map(
    ([name, { image = '' }]) => [name, IMAGES[image] ?? server('start', [])] as const,
  );
  return {
    name: 'shop',
    directory: '/shop',
    file: { name: 'shop', services, ...rest },
    images: Object.fromEntries(images),
    paths,
  };
}

/** The layout of a project, with the hints that the application gives. */
export function hintedLayout(project: Project, choice: Deployment): ReturnType<typeof layoutOf> {
  return layoutOf(project, { ...choice, databases: databaseHints() });
}
