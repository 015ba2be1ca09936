// @module-tag waiting
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, it } from 'vitest';
import { freePort } from '../../clusters/host/sockets.js';
import { EXIT } from '../../src/errors.js';
import { BIN, faultline, scratchFolder } from '../support/command.js';

const SERVER = join(import.meta.dirname, '../fixtures/slips/server.mjs');
const { folder, file } = scratchFolder();

const OPTIONS = '--nemesis none --time 3s --liveness-bound 3s --seed 1'.split(' ');

const START = `start(node) {
  const { host, port } = node.listen('client');
  return [process.execPath, ${JSON.stringify(SERVER)}, host, String(port), 'calm'];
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

/** The same flaw in a file that opens its connections itself. */
const DIRECT = `import { once } from 'node:events';
  import { request } from 'node:http';
  import { text } from 'node:stream/consumers';
  let calls = 0;
  async function ask({ host, port }, method, key, body) {
    if (/(^|-)k\\d{1,4}$/.test(key) && ++calls > 60) throw new Error('no connection is free');
    const [response] = await once(request({ host, port, method, path: '/' + key }).end(body), 'response');
    const answer = await text(response);
    return response.statusCode === 404 ? null : answer;
  }
  export const read = (db, key) => ask(db, 'GET', key);
  export const write = (db, key, value) => ask(db, 'PUT', key, String(value));`;

describe.concurrent('a client in JavaScript that stays broken', { timeout: 120_000 }, () => {
  it.for(Object.entries(FORMS))('is blamed instead of the server with %s', async ([flag, source], { expect }) => {
    const name = flag.slice(2);
    const results = ['--results', join(folder, name)];
    const { exitCode, stdout, stderr } = await faultline(
      'test',
      flag,
      file(`${name}.mjs`, source),
      ...OPTIONS,
      ...results,
    );
    const output = `${stdout} ${stderr}`.replaceAll(/\s+/g, ' ');
    expect(output).toMatch(/no longer completes \w+ at n1, but a fresh copy of it does/);
    expect(exitCode, output).toBe(EXIT.unknown);
  });

  it("is blamed instead of a server of the user's, which its fresh copy may reach", async ({
    expect,
    onTestFinished,
  }) => {
    const port = await freePort();
    const server = execa(process.execPath, [SERVER, '127.0.0.1', `${port}`, 'calm'], { reject: false });
    onTestFinished(() => void server.kill());
    await expect.poll(() => fetch(`http://127.0.0.1:${port}`).then(Boolean, () => false)).toBe(true);
    const client = file('direct.mjs', DIRECT);
    // The server is no child of this command, so the fence does not take it for the client's own.
    const { exitCode, all } = await execa(BIN, ['test', '--at', `127.0.0.1:${port}`, '--client', client, ...OPTIONS], {
      cwd: folder,
      reject: false,
      all: true,
    });
    expect(all.replaceAll(/\s+/g, ' ')).toMatch(/no longer completes \w+ at \S+, but a fresh copy of it does/);
    expect(exitCode, all).toBe(EXIT.unknown);
  });
});
