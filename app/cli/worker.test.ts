import { expect, it } from 'vitest';
import { run } from '../../tests/command.js';

it.each([
  [['test', '--queue', 'redis://:hunter2@127.0.0.1:1'], '--queue needs --suite'],
  [['worker'], 'a worker needs a queue'],
  [['worker', '--queue', 'redis://:hunter2'], 'the URL of the queue has no valid host'],
  [['worker', '--queu=redis://:hunter2@127.0.0.1:1'], "unknown option '--queu=redis://***'"],
])('refuses %j without showing a password', { timeout: 60_000 }, async (argv, message) => {
  const { code, err } = await run(argv);
  expect(err).toContain(message);
  expect(err).not.toContain('hunter2');
  expect(code).toBe(254);
});
