import { describe, expect, it } from 'vitest';
import { databaseHints } from '../../../../runner/registry/built-ins.js';
import type { Deployment } from '../../../../src/internal.js';
import { projectOf } from '../../testing/compose-project.js';
import { select } from './source.js';

const DB = 'db: { image: postgres }';
const USES_DB = 'depends_on: { db: { condition: service_started } }';

async function nodesOf(services: readonly string[], choice: Deployment = {}): Promise<string> {
  const project = projectOf([DB, ...services].join('\n'), {}, { '/shop': { kind: 'folder' } });
  const images = { project, failures: new Map(), inspect: async () => undefined, fetch: async () => false };
  const deployment = { isApplication: true, hasOperations: true, start: 'npm start', databases: databaseHints() };
  const { layout } = await select(images, { ...deployment, ...choice });
  return layout.nodes.map(({ name, label, whyNotStopped }) => `${name}=${label}${whyNotStopped ? '!' : ''}`).join(' ');
}

describe('the services beside an application of --start', () => {
  it('are its databases and helpers, but no consoles', async () => {
    const services = [
      'mail: { image: axllent/mailpit, ports: [{ target: 1025 }, { target: 8025 }] }',
      'pdf: { image: gotenberg/gotenberg, ports: [{ target: 3000 }] }',
      `adminer: { image: adminer, ports: [{ target: 8080 }], ${USES_DB} }`,
    ];
    expect(await nodesOf(services)).toMatch(/^n2=db n3=mail! n4=pdf!$/);
  });

  it('are killed if alsoKill names them', async () => {
    const services = ['broker: { image: redis }'];
    expect(await nodesOf(services)).toContain('broker!');
    expect(await nodesOf(services, { alsoKill: ['broker'] })).not.toContain('!');
  });

  it('must not include the application itself, unless the test file says what to do with it', async () => {
    const services = [`web: { build: { context: /shop }, ports: [{ target: 3000 }], ${USES_DB} }`];
    await expect(nodesOf(services)).rejects.toThrow('already has it as web');
    expect(await nodesOf(services, { leaveOut: ['web'] })).toBe('n2=db');
    expect(await nodesOf(services, { alsoStart: ['web'] })).toContain('web');
  });
});
