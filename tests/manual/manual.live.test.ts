import { describe, expect, it } from 'vitest';
import { run } from '../support/command.js';
import { CASE_PAGES, isRun, PAGES, readPage, textOf } from '../support/doc-commands.js';

/** docs.live.test.ts runs the commands of most guides. The others take too long, or need servers and hosts. */
describe('a command on the other pages', () => {
  const commands = [...PAGES, ...CASE_PAGES]
    .flatMap((page) => readPage(textOf(page)).commands.filter((command) => !isRun(page, command)))
    .flatMap(({ command }) => /(?:^|\s)faultline (\w[^|>&;]+)/.exec(command)?.[1]?.trim() ?? []);

  const wordsOf = (command: string) => command.split(/\s+/).map((word) => word.replace(/^['"]|['"]$/g, ''));

  it.each([...new Set(commands)])('has only options that exist: %s', async (command) => {
    const words = wordsOf(command);
    const help = await run([...words.slice(0, /^(image|explore) \w/.test(command) ? 2 : 1), '--help']);
    expect(help.out).toMatch(new RegExp(`^Usage: .* ${words[0] ?? ''}`));
    expect(help.out.match(/--?[a-z][\w-]*/g)).toEqual(
      expect.arrayContaining(words.filter((word) => /^--?[a-z]/.test(word))),
    );
  });

  const tests = [...new Set(commands)].filter((command) => wordsOf(command)[0] === 'test');
  // Even a dry run contacts the engine, the hosts or the Kubernetes cluster.
  const localTests = tests.filter((command) => !/--cluster (docker|ssh)|--(compose|attach|at|kube) /.test(command));

  it.each(localTests)('passes a dry run: %s', { tags: 'long' }, async (command) => {
    const words = wordsOf(command);
    const { code, err } = await run([...words, ...(words.includes('--runs') ? ['--runs', '2'] : []), '--dry-run']);
    // A fault that this machine cannot inject is not a mistake of the page.
    if (!/doctor/.test(err)) expect(code, err).toBe(0);
  });
});
