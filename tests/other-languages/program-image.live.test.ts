// @module-tag waiting
// A client program that runs in a container of the copy.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { connectEngine } from '../../clusters/docker/engine/connect.js';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { findBase, makeImage, SERVERS } from '../../clusters/docker/testing/stand-in.js';
import { titled } from '../../clusters/shared/links/testing/obstacle.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';
import { startStore, STORE } from '../fixtures/programs/setting.js';

const obstacle = await composeObstacle();
const { folder, file } = scratchFolder();
const template = (name: string): string =>
  readFileSync(join(import.meta.dirname, '../../examples/programs/python', name), 'utf8');

const PROJECT = `
services:
  store:
    image: \${IMAGE}
    command: [node, /usr/local/bin/store.mjs, '8080']
    environment: { STALE: '\${STALE:-}' }
    ports: ['8080']
`;

describe.skipIf(obstacle)(titled('a client that is an image', obstacle), { timeout: 400_000 }, () => {
  let image = '';
  let hiding = '';
  const faultline = (words: string, env = {}) =>
    execa(process.execPath, [BIN, ...words.split(' ')], { cwd: folder, env, reject: false, all: true });

  beforeAll(async () => {
    const scripts = () => ({
      // Only the copy's network knows this name.
      'client.py': template('client.py').replace('node.host', 'node.service'),
      // A firewall would reset the connection, so only a relay shows this mistake.
      'hiding.py': `import client, faultline, http.client
def read(db, key):
    try: return client.read(db, key)
    except http.client.RemoteDisconnected: return None
faultline.serve(connect=client.connect, read=read, write=client.write)`,
      'faultline.py': template('faultline.py'),
      'store.mjs': readFileSync(STORE, 'utf8'),
    });
    const changes = ['ENTRYPOINT []', 'CMD ["python3", "/usr/local/bin/client.py"]'];
    image = await makeImage({ name: 'program', base: SERVERS, scripts, changes }, await findBase(SERVERS));
    const hides = ['ENTRYPOINT []', 'CMD ["python3", "/usr/local/bin/hiding.py"]'];
    hiding = await makeImage({ name: 'hiding', base: SERVERS, scripts, changes: hides }, await findBase(SERVERS));
    file('compose.yaml', PROJECT);
  });

  async function expectVerdict(stale: string, verdict: number): Promise<void> {
    const words = `test --compose compose.yaml --client image:${image} --nemesis pause --time 8s`;
    const { exitCode, all } = await faultline(words, { IMAGE: image, STALE: stale });
    expect(exitCode, all).toBe(verdict);
    const { docker } = await connectEngine();
    expect(await docker.listContainers({ all: true, filters: { ancestor: [image] } })).toEqual([]);
  }

  it('passes a correct store', { tags: 'long' }, () => expectVerdict('', EXIT.valid));
  it("resolves the copy's names, and finds a store that loses writes", () => expectVerdict('1', EXIT.invalid));

  it('is used again in a replay', async () => {
    const { exitCode, all } = await faultline('replay results/latest', { IMAGE: image, STALE: '1' });
    expect(exitCode, all).toBe(EXIT.invalid);
  });

  it('is refused if it hides the end of a connection', { tags: 'long' }, async () => {
    const words = `test --compose compose.yaml --client image:${hiding} --nemesis none --time 3s`;
    const { exitCode, all } = await faultline(words, { IMAGE: image });
    expect(all).toContain('read hides errors');
    expect(exitCode).toBe(EXIT.usage);
  });

  it('is refused outside a copy', async () => {
    using store = await startStore();
    const { exitCode, all } = await faultline(`test --at ${store.address} --client image:${image} --time 3s`);
    expect(all).toContain('an image can be the client only in the copy of a project');
    expect(exitCode).toBe(EXIT.usage);
  });

  it('is never pulled', async () => {
    const { exitCode, all } = await faultline('test --compose compose.yaml --client image:faultline-test/none');
    expect(all).toContain('the engine has no image faultline-test/none');
    expect(exitCode).toBe(EXIT.usage);
  });
});
