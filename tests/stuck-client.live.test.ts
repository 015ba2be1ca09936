// @module-tag waiting
import { join } from 'node:path';
import { describe, it } from 'vitest';
import { EXIT } from '../src/errors.js';
import { faultline, scratchFolder } from './command.js';

const SERVER = JSON.stringify(join(import.meta.dirname, 'slips/server.mjs'));
const { folder, file } = scratchFolder();

const START = `start(node) {
  const { host, port } = node.listen('client');
  return [process.execPath, ${SERVER}, host, String(port), 'calm'];
}`;

/** The pool is in a module of its own, and loses its only connection well into the load. */
file(
  'driver.mjs',
  `let calls = 0;
  export async function ask({ host, port }, method, key, body) {
    if (/(^|-)k\\d{1,4}$/.test(key) && ++calls > 60) throw new Error('no connection is free');
    const response = await fetch('http://' + host + ':' + port + '/' + key, { method, body });
    return response.status === 404 ? null : response.text();
  }`,
);

const FORMS = {
  '--client': `import { ask } from './driver.mjs';
    export function ${START}
    export const read = (db, key) => ask(db, 'GET', key);
    export const write = (db, key, value) => ask(db, 'PUT', key, value);`,
  '--plugin': `import { defineSystem } from 'faultline';
    import { ask } from './driver.mjs';
    export default defineSystem({ name: 'pooled', workloads: ['register'], nodes: 1, ${START},
      client: {
        connect: ({ node }) => node.endpoint('client'),
        operations: {
          read: (db, { key }) => ask(db, 'GET', key),
          write: (db, { key, value }) => ask(db, 'PUT', key, value),
        },
      },
    });`,
};

describe.concurrent('a client in JavaScript that stays broken', { timeout: 120_000 }, () => {
  it.for(Object.entries(FORMS))('is blamed instead of the server with %s', async ([flag, source], { expect }) => {
    const name = flag.slice(2);
    const options = '--nemesis none --time 3s --liveness-bound 3s --seed 1'.split(' ');
    const results = ['--results', join(folder, name)];
    const { exitCode, stdout, stderr } = await faultline(
      'test',
      flag,
      file(`${name}.mjs`, source),
      ...options,
      ...results,
    );
    const output = `${stdout} ${stderr}`.replaceAll(/\s+/g, ' ');
    expect(output).toMatch(/no longer completes \w+ at n1, but a fresh copy of it does/);
    expect(exitCode, output).toBe(EXIT.unknown);
  });
});
