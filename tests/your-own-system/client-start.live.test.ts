// @module-tag waiting
import { execa } from 'execa';
import { cpSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startStore } from '../../targets/client-file/testing/store.js';
import { EXIT } from '../../src/errors.js';
import { BIN, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
cpSync(join(import.meta.dirname, '../fixtures/slips/server.mjs'), join(folder, 'server.mjs'));

const OPERATIONS = `const url = ({ host, port }, key) => 'http://' + host + ':' + port + '/' + key;
export const read = async (db, key) => (await fetch(url(db, key))).text();
export const write = (db, key, value) => fetch(url(db, key), { method: 'PUT', body: String(value) });`;

/** A client file that starts the server in a mood. */
function clientFile(name: string, mood: string, more = ''): string {
  file(
    name,
    `import { fileURLToPath } from 'node:url';
export const durable = false;
export const recoveryMs = 3000;
export function start(node) {
  const { host, port } = node.listen('client');
  return [process.execPath, fileURLToPath(new URL('server.mjs', import.meta.url)), host, port, '${mood}'];
}
${OPERATIONS}
${more}`,
  );
  return name;
}

/** Runs a command that must end with this code, and returns its output. */
async function faultline(line: string, code: number = EXIT.valid, cwd = folder): Promise<string> {
  const env = { GITHUB_ACTIONS: '', GITLAB_CI: '', COLUMNS: '200' };
  const { exitCode, all } = await execa(process.execPath, [BIN, ...line.split(' ')], {
    cwd,
    env,
    reject: false,
    all: true,
  });
  expect(exitCode, all).toBe(code);
  return all;
}

const SHORT = '--nemesis none --time 1s --seed 1';

describe('a client file that exports start', () => {
  it('finds a bug, which check and replay find again', async () => {
    const options = '--nemesis pause --time 3s --seed 1 --results lost';
    await faultline(`test --client ${clientFile('lossy.mjs', 'loses')} ${options}`, EXIT.invalid);
    await faultline('check lost/latest', EXIT.invalid);
    expect(await faultline('replay lost/latest --results again', EXIT.invalid)).toContain('lossy');
  });

  it('passes the doctor', { tags: 'long' }, async () => {
    const output = await faultline(`doctor --client ${clientFile('sound.mjs', 'calm')}`);
    expect(output).toMatch(/Ready: [^]*Next: +\S+ test --client sound.mjs$/m);
  });

  it('gets a suite from init', async () => {
    const project = join(folder, 'project');
    mkdirSync(project);
    clientFile('project/adapter.mjs', 'calm', "export const name = 'store';");
    await faultline('init', EXIT.valid, project);
    expect(readFileSync(join(project, 'faultline.suite.yaml'), 'utf8')).toContain('client: adapter.mjs');
    expect(await faultline('plan --suite faultline.suite.yaml', EXIT.valid, project)).toContain('--client adapter.mjs');
  });

  it('may have several nodes and ports', async () => {
    const client = clientFile('three.mjs', 'calm', "export const nodes = 3, ports = ['client', 'peer'];");
    expect(await faultline(`plan --client ${client}`)).toMatch(/--client three.mjs [^]*--nodes 3 /);
  });

  it('may be named as a plug-in, and then replaces a built-in system', async () => {
    const client = clientFile('etcd.mjs', 'calm');
    expect(await faultline(`plan --plugin ${client} --system etcd`)).toMatch(/--client etcd.mjs [^]*--nodes 1 /);
  });

  it('yields to --system', { tags: 'long' }, async () => {
    const client = clientFile('paxos.mjs', 'calm');
    expect(await faultline(`plan --client ${client}`)).toMatch(
      /--seed \d+ --cluster local --client paxos.mjs [^]*--nodes 1 /,
    );
    expect(await faultline(`plan --client ${client} --system paxos`)).toMatch(/--client paxos.mjs [^]*--nodes 5 /);
    expect(await faultline(`plan --client ${client} --system paxso`, EXIT.usage)).toContain('unknown system');
  });

  it('yields to --at, which does not call start', async () => {
    const { host, port } = await startStore(undefined, { onTestFinished });
    file('helper.mjs', `${OPERATIONS}\nexport const start = () => process.exit(7), links = 'packets';`);
    await faultline(`test --client helper.mjs --at ${host}:${port} --time 1s`);
  });

  it('is refused if start returns a string instead of a command line', async () => {
    file('line.mjs', `${OPERATIONS}\nexport const start = () => 'mydb --port 1';`);
    expect(await faultline(`test --client line.mjs ${SHORT}`, EXIT.usage)).toContain('instead of a command line');
  });
});
