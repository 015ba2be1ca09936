import { once } from 'node:events';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { findCompose } from '../../clusters/docker/compose/read/resolve.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';

const EXAMPLES = join(import.meta.dirname, '../../examples/plugins');
const PLUGIN = '--plugin minikv.mjs';
const SHORT = '--time 2s --rate 100 --seed 1';
const { folder } = scratchFolder();
const lacksCompose = await findCompose().then(
  () => false,
  () => true,
);

/** Starts a server, and copies the plug-in to a folder outside the project with that server's port as its default. */
async function project({ flags = [] as string[], edit = (source: string) => source } = {}) {
  const server = execa(process.execPath, [join(EXAMPLES, 'minikv-server.mjs'), '0', ...flags], { reject: false });
  onTestFinished(() => void server.kill());
  const port = /\d+(?=\n)/.exec(String(await once(server.stdout, 'data')))?.[0] ?? '';
  const cwd = mkdtempSync(join(folder, 'project'));
  const write = (name: string, text: string): void => writeFileSync(join(cwd, name), text);
  write('minikv.mjs', edit(readFileSync(join(EXAMPLES, 'minikv.mjs'), 'utf8').replace('7411', port)));
  const env = { DOCKER_HOST: `unix://${cwd}/no-engine` };
  const faultline = async (line: string) => {
    const { exitCode, all } = await execa(process.execPath, [BIN, ...line.split(' ')], {
      ...{ cwd, env, reject: false, all: true },
    });
    return { exitCode, all: all.replace(/\s+/g, ' ') };
  };
  return { port, write, faultline, read: (name: string) => readFileSync(join(cwd, name), 'utf8') };
}

describe('a known database from outside the project', () => {
  it('is recognized at its URL, is VALID, removes its data, and is named like a built-in one', async () => {
    const { port, faultline, read } = await project();
    const { exitCode, all } = await faultline(`test ${PLUGIN} --at minikv://127.0.0.1 ${SHORT}`);
    expect(exitCode, all).toBe(EXIT.valid);
    expect(all).toContain('minikv 1.0: reads and writes are linearizable.');
    expect(all).toContain(`n1 = 127.0.0.1:${port}`);
    expect(all).toContain('to a new bucket');
    expect(await (await fetch(`http://127.0.0.1:${port}`)).json()).toMatchObject({ buckets: 0 });
    expect(read('results/latest/report.html')).toContain('minikv 1.0');
    expect((await faultline('list')).all).toContain('results/minikv');
    expect((await faultline(`test ${PLUGIN} --at minikv://127.0.0.1 --client mini`)).all).toContain('minikv, redis');
  });

  it('is INVALID if it forgets writes, also when it is checked or run again', async () => {
    const { port, faultline } = await project({ flags: ['--forgetful'] });
    const { exitCode, all } = await faultline(`test ${PLUGIN} --at 127.0.0.1:${port} ${SHORT}`);
    expect(exitCode, all).toBe(EXIT.invalid);
    expect(all).toMatch(/faultline\S* test .*--plugin minikv\.mjs/);
    const checked = await faultline('check results/latest');
    expect(checked.exitCode, checked.all).toBe(EXIT.invalid);
  });

  it('comes from faultline.json and from a suite', { tags: 'long' }, async () => {
    const { faultline, write } = await project();
    const entry = { name: 'mine', plugin: 'minikv.mjs', at: 'minikv://127.0.0.1', time: '2s' };
    write('suite.json', JSON.stringify({ name: 'nightly', entries: [entry] }));
    const suite = await faultline('test --suite suite.json');
    expect([suite.exitCode, suite.all]).toEqual([EXIT.valid, expect.stringContaining('minikv 1.0')]);
    expect((await faultline('doctor --at minikv://127.0.0.1')).all).toContain('the address has no port');
    write('faultline.json', JSON.stringify({ plugin: 'minikv.mjs' }));
    const doctor = await faultline('doctor --at minikv://127.0.0.1');
    expect([doctor.exitCode, doctor.all]).toEqual([EXIT.valid, expect.stringContaining('minikv 1.0')]);
  });

  it('replaces the built-in one of the same name', { tags: 'long' }, async () => {
    const { faultline } = await project({ edit: (source) => source.replace("name: 'minikv'", "name: 'etcd'") });
    const { exitCode, all } = await faultline(`test ${PLUGIN} --at etcd://127.0.0.1 --client etcd ${SHORT}`);
    expect(exitCode, all).toBe(EXIT.valid);
    expect(all).toContain('the database etcd of minikv.mjs replaces the built-in one');
  });

  it.skipIf(lacksCompose)('is preferred to the other services of a compose file', async () => {
    const { port, faultline, write, read } = await project();
    write('compose.yaml', 'services: { db: { image: postgres }, kv: { image: acme/minikv } }');
    const { all } = await faultline(`init compose ${PLUGIN}`);
    expect(all).toContain(`Nodes: kv (a database); clients connect to port ${port}`);
    expect(all).toContain(`test --compose compose.yaml --client client.mjs ${PLUGIN}`);
    expect(read('client.mjs')).toMatch(/^export const nodes = \['kv'\];/m);
  });

  it.each([
    [/port: \d+,/, '', 'database "minikv": port is missing'],
    [/port: \d+,/, "port: 1, schemes: ['a b'],", 'schemes.0 is invalid: expected one lowercase word'],
    ["=== 'minikv'", "=== 'other'", 'does not answer like minikv, redis, etcd'],
    ['(await ask(endpoint', '(await asks(endpoint', 'recognizes: asks is not defined (minikv.mjs:'],
    ['summary: `', 'sumary: `', 'inspect().summary is missing'],
    ["workloads: ['register'],", '', 'system().workloads is missing'],
  ])('is refused with %s changed to "%s"', async (from, to, message) => {
    const { port, faultline } = await project({ edit: (source) => source.replace(from, to) });
    const { exitCode, all } = await faultline(`test ${PLUGIN} --at 127.0.0.1:${port} ${SHORT}`);
    expect([exitCode, all]).toEqual([EXIT.usage, expect.stringContaining(message)]);
  });
});
