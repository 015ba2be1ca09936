import { describe, expect, it } from 'vitest';
import { databaseHints } from '../../../../runner/registry/built-ins.js';
import type { ServiceCommand } from '../../../../src/internal.js';
import { projectOf } from '../../testing/compose-project.js';
import { select } from '../choose/source.js';
import { copyOf } from '../copy/copy.js';
import { changesToCopy } from './carry-over.js';
import { servicesBefore } from './prepare.js';

const SHOP = `
  nginx: { image: nginx, ports: [{ target: 80 }], depends_on: { web: { condition: service_started } } }
  web:
    image: shop
    expose: ['8000']
    environment: { DATABASE_URL: 'postgres://db/shop' }
    deploy: { replicas: 2 }
    depends_on: { worker: { condition: service_started }, keys: { condition: service_completed_successfully } }
  worker: { image: shop, command: [celery, worker] }
  keys: { image: openssl }
  e2e: { image: playwright, depends_on: { web: { condition: service_started } } }
  db: { image: postgres }`;

/** For each command, its service and those that are up before it. */
async function orderOf(prepare: readonly ServiceCommand[]): Promise<string[]> {
  const project = projectOf(SHOP);
  const images = { project, failures: new Map(), inspect: async () => undefined, fetch: async () => false };
  const selection = await select(images, { isApplication: true, databases: databaseHints(), prepare });
  const copy = copyOf(project, selection.layout.nodes, {
    choice: selection.deployment,
    labels: () => ({}),
    holder: () => ({}),
  });
  const { steps } = selection.preparation;
  return steps.map(({ service }, i) => {
    const before = [...servicesBefore(steps.slice(i), selection, copy)].filter((name) => !name.endsWith('-holder'));
    return `${service} after ${before.sort().join(', ')}`;
  });
}

describe('the preparation of a copy', () => {
  it('runs behind the proxy, after the database and the jobs, and before the workers', async () => {
    expect(await orderOf([{ line: 'migrate' }])).toEqual(['web after db, keys']);
  });

  it('starts the application for a later command that depends on it', async () => {
    const [, seeding] = await orderOf([{ line: 'migrate' }, { service: 'e2e', line: 'seed' }]);
    expect(seeding).toBe('e2e after db, keys, web-1, web-2, worker');
  });

  it('refuses a service that does not exist', async () => {
    await expect(orderOf([{ service: 'api', line: 'migrate' }])).rejects.toThrow(/names "api" in prepare/);
  });

  it('passes on what a command wrote outside the mounts', () => {
    const modified = ['/app', '/app/db.sqlite3', '/srv'].map((Path) => ({ Path, Kind: 0 }));
    const added = ['/app/var', '/app/var/a', '/app/__pycache__', '/srv/new', '/srv/new/volume', '/srv/new/key'];
    const changes = [...modified, ...added.map((Path) => ({ Path, Kind: 1 })), { Path: '/app/old', Kind: 2 }];
    const copied = changesToCopy(changes, ['/srv/new/volume']).map(({ Path }) => Path);
    expect(copied).toEqual(['/app/db.sqlite3', '/app/var', '/srv/new/key']);
  });
});
