import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { BIN, run, scratchFolder } from '../../tests/support/command.js';

const { folder, file } = scratchFolder();

it.each([
  [['test', '--queue', 'redis://:hunter2@127.0.0.1:1'], '--queue needs --suite'],
  [['worker', '--jobs', '--queue=redis://:hunter2@127.0.0.1:1'], 'redis://:***@127.0.0.1:1'],
  [['test', '--suite', 'redis://:hunter2@127.0.0.1:1'], ':***@127.0.0.1:1'],
  [['worker'], 'a worker needs a queue'],
  [['worker', '--queue', 'redis://:hunter2'], 'the URL of the queue has no valid host'],
  [['worker', '--queu=redis://:hunter2@127.0.0.1:1'], "unknown option '--queu=redis://***'"],
])('refuses %j without showing a password', { timeout: 60_000 }, async (argv, message) => {
  const { code, err } = await run(argv);
  expect(err).toContain(message);
  expect(err).not.toContain('hunter2');
  expect(code).toBe(254);
});

it('keeps the password after a misspelled flag out of the JUnit file', { timeout: 60_000 }, async () => {
  const junit = join(folder, 'junit.xml');
  await run(['test', '--queu=redis://:hunter2@127.0.0.1:1', '--junit', junit]);
  expect(readFileSync(junit, 'utf8')).toContain('redis://***');
  expect(readFileSync(junit, 'utf8')).not.toContain('hunter2');
});

it('reads FAULTLINE_QUEUE, but lets no program inherit it', { timeout: 60_000 }, async () => {
  const plugin = file(
    'prints.mjs',
    `import { execSync } from 'node:child_process';
    export { default } from ${JSON.stringify(join(import.meta.dirname, '../../tests/fixtures/campaign/fragile.mjs'))};
    execSync('env', { stdio: 'inherit' });`,
  );
  const options = { env: { FAULTLINE_QUEUE: 'redis://:hunter2' }, reject: false };
  const { stdout, stderr } = await execa(process.execPath, [BIN, 'worker', '--plugin', plugin], options);
  expect(stdout).toContain('PATH=');
  expect(stdout).not.toContain('hunter2');
  expect(stderr).toContain('the URL of the queue has no valid host');
});
