import { describe, expect, it } from 'vitest';
import { databaseHints } from '../../../../runner/registry/built-ins.js';
import { hintOf, messageOf } from '../../../../src/errors.js';
import type { Deployment } from '../../../../src/internal.js';
import { projectOf } from '../../testing/compose-project.js';
import { select } from './source.js';

const DB = 'db: { image: postgres }';
const AFTER_DB = 'depends_on: { db: { condition: service_started } }';

function selectFrom(services: readonly string[], choice: Deployment = {}) {
  const project = projectOf([...services, DB].join('\n'));
  const images = { project, failures: new Map(), inspect: async () => undefined, fetch: async () => false };
  return select(images, { isApplication: true, databases: databaseHints(), ...choice });
}

describe('a dev container', () => {
  describe.each([
    'entrypoint: [docker-entrypoint.sh], command: [sleep, infinity]',
    'entrypoint: [docker-entrypoint.sh], command: [sleep, infinity], ports: [{ target: 3000 }]',
    'entrypoint: [tail, -f, /dev/null]',
    'entrypoint: [], command: [/bin/sh, -c, "while sleep 1000; do :; done"]',
    'entrypoint: [], command: [sh, -c, "npm ci && tail -f /dev/null"]',
    'entrypoint: [sh, -c, "trap : TERM; sleep infinity & wait"]',
    'entrypoint: [/bin/bash], tty: true',
    'command: [bash, -l], tty: true',
    'command: [node], stdin_open: true',
  ])('with %s', (idling) => {
    const services = [`dev: { image: node, ${idling}, ${AFTER_DB} }`];

    it('is refused with the remedy', async () => {
      const error: unknown = await selectFrom(services).catch((refusal: unknown) => refusal);
      expect(messageOf(error)).toMatch(/^dev starts no server/);
      expect(hintOf(error)).toContain("export const command = 'npm start'");
    });

    it('gets the command, and then the requests', async () => {
      const { project, layout } = await selectFrom(services, { command: [{ line: 'npm start' }], port: 3000 });
      const { entrypoint = [], command } = project.file.services['dev'] ?? {};
      expect(entrypoint?.filter((word) => word !== 'docker-entrypoint.sh')).toEqual([]);
      expect(command).toEqual(['npm', 'start']);
      expect(layout.lines[0]).toBe('Requests go to dev, port 3000');
    });
  });

  it('is refused behind a proxy too', async () => {
    const proxy =
      'nginx: { image: nginx, ports: [{ target: 80 }], depends_on: { app: { condition: service_started } } }';
    await expect(selectFrom([proxy, 'app: { image: node, command: [sleep, 1d] }'])).rejects.toThrow(/app starts no/);
  });

  it('does not stand in the way of a server beside it', async () => {
    const services = ['api: { image: node, ports: [{ target: 80 }] }', 'tools: { image: node, command: [sleep, 1d] }'];
    expect((await selectFrom(services)).layout.lines[0]).toBe('Requests go to api, port 80');
  });

  it('is started if its own entry point may serve in the background', async () => {
    const app = 'app: { build: { context: /none }, command: [sleep, 1d], ports: [{ target: 80 }] }';
    expect((await selectFrom([app])).idle).toEqual(['app']);
  });

  it('is started if its script sleeps only once the server has ended', async () => {
    const app = 'app: { image: node, command: [sh, -c, "node app.js || sleep 1d"], ports: [{ target: 80 }] }';
    expect((await selectFrom([app])).layout.lines.join()).not.toContain('no server');
  });

  it('gets the command instead of an outside service', async () => {
    const services = ['dev: { image: node, command: [sleep, 1d] }', 'pay-api: { image: node }'];
    const choice = { command: [{ line: 'npm start' }], port: 3000, outside: { 'pay-api': 4000 } };
    expect((await selectFrom(services, choice)).project.file.services['dev']?.command).toEqual(['npm', 'start']);
  });

  it('must be named if there are several', async () => {
    const services = ['one', 'two'].map((name) => `${name}: { image: node, command: [sleep, 1d] }`);
    await expect(selectFrom(services, { command: [{ line: 'npm start' }] })).rejects.toThrow(/not clear which/);
  });
});
