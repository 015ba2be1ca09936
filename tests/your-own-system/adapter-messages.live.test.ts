import { execa } from 'execa';
import { expect, it } from 'vitest';
import { BIN, faultline, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const plugin = file(
  'my db.mjs',
  `import { defineSystem, defineWorkload } from 'faultline';
const workload = (name, generator) => defineWorkload({ name, description: name, generator, final: generator,
  operations: { read: 'null -> null' }, checkers: [{ checker: 'linearizable', options: { model: 'register' } }] });
export const broken = workload('broken', () => { throw new Error('no generator'); });
export const stackless = workload('stackless', () => { throw 'no generator'; });
export default defineSystem({
  name: 'mydb',
  workloads: ['register', 'broken', 'stackless'],
  options: { reads: 'quorum', log: ['sync', 'lazy'] },
  promise: ({ reads }) => { if (reads !== 'quorum') throw new Error('bad reads'); },
  start: () => ['true'],
  client: { connect: () => ({}), operations: { read: () => null, write: () => null } },
});`,
);

it.each([
  ['-o reads=snyc', 255, /system "mydb": promise: bad reads \(my.*db\.mjs:10\)/],
  ['-o log=lzay', 254, /not an allowed value\. Did you mean lazy\?/],
  ['-o raeds=sync', 254, /faultline\S* reference --plugin '.*my db\.mjs' lists/],
  ['--workload broken', 255, /no generator\n.*comes from the plug-in .*my db\.mjs/],
  ['--workload stackless', 255, /no generator\n.*may come from a plug-in \(.*my db\.mjs\)/],
  ['--workload register,append', 254, /append: mydb does not support this workload\n.*register, broken, stackless/],
  ['--workload regster', 254, /unknown workload "regster"\. Did you mean register\?/],
])(
  'explains %s in terms of the adapter',
  async (words, code, message) => {
    const { exitCode, stderr } = await faultline('plan', '--plugin', plugin, '--system', 'mydb', ...words.split(' '));
    expect(stderr).toMatch(message);
    expect(stderr).not.toContain('bug in faultline');
    expect(exitCode).toBe(code);
  },
  60_000,
);

it('ends doctor with a command that works without the variable that named the plug-in', { tags: 'long' }, async () => {
  const env = { FAULTLINE_PLUGIN: 'examples/adapter/kv.mjs', TMPDIR: folder };
  const { stdout } = await execa(process.execPath, [BIN, 'doctor', '--system', 'kv', '--workload', 'register'], {
    env,
  });
  const copied = await execa('sh', ['-c', `${stdout.split('Next:')[1]} --dry-run`]);
  expect(copied.stdout).toContain('--system kv');
});
