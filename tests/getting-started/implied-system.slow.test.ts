import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { BIN, lines, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const PACKAGE = new URL('../../dist/bundle/index.js', import.meta.url).href;

const systemNamed = (name: string): string =>
  `export const ${name} = defineSystem({ name: '${name}', start: () => ['true'], ports: ['client'], ` +
  "workloads: ['register'], client: defineClient({ connect: () => ({}), operations: { read() {}, write() {} } }) });";
const plugin = (name: string, ...parts: string[]): string =>
  file(name, lines(`import { defineChecker, defineClient, defineSystem } from '${PACKAGE}';`, ...parts));

plugin('one.mjs', systemNamed('mine'));
plugin('two.mjs', systemNamed('left'), systemNamed('right'));
plugin('checker.mjs', "export default defineChecker({ name: 'c', description: 'c', judges: 'safety', check() {} });");
file('one.json', '{ "plugin": "one.mjs" }');
file('one.yaml', lines('name: s', 'entries: [{ name: a, plugin: one.mjs }]'));
file('two.yaml', lines('name: s', 'entries: [{ name: a, plugin: two.mjs }]'));
file('client.mjs', lines('export const read = () => null;', 'export const write = () => undefined;'));

const faultline = (line: string, env = {}) =>
  execa(process.execPath, [BIN, ...line.split(' ')], { cwd: folder, env, reject: false, all: true });

describe('without --system', () => {
  it("asks where to find a plug-in's database", async () => {
    const { exitCode, all } = await faultline(
      `test --plugin ${join(import.meta.dirname, '../../examples/plugins/minikv.mjs')}`,
    );
    expect(all).toContain('the plug-ins describe minikv');
    expect(exitCode).toBe(254);
  });

  it.each([
    ['--plugin one.mjs', {}, 'mine'],
    ['--config one.json', {}, 'mine'],
    ['--suite one.yaml', {}, 'mine'],
    ['--seed 1', { FAULTLINE_PLUGIN: 'one.mjs' }, 'mine'],
    ['--plugin one.mjs --client client.mjs', {}, 'mine'],
    ['--plugin checker.mjs', {}, 'paxos'],
    ['--plugin two.mjs --system paxos', {}, 'paxos'],
  ])('%s %j tests %s', async (flags, env, system) => {
    const { stdout, stderr } = await faultline(`plan --json --links relays ${flags}`, env);
    expect(stdout, stderr).toContain(`"system":"${system}"`);
  });

  it.each(['test --plugin two.mjs', 'test --suite two.yaml', 'doctor --plugin two.mjs'])(
    '%s lists the systems',
    async (line) => {
      const { exitCode, all } = await faultline(line);
      expect(all).toMatch(/several\s+systems:\s+left\s+and\s+right/);
      expect(exitCode).toBe(254);
    },
  );
});
