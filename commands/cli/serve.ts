import { statSync } from 'node:fs';
import type { Command } from 'commander';
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { parseFlags } from '../../runner/shared/load-options.js';
import { integer, text, type OptionSpec } from '../../src/options/option-spec.js';
import { EXIT, FaultlineError } from '../../src/errors.js';
import { notice, type CliContext } from '../../runner/shared/context.js';
import { commandWith } from './options.js';

const OPTIONS = {
  results: TEST_OPTIONS.results,
  port: {
    flag: '--port <n>',
    help: 'port to listen on; 0 picks a free port',
    defaultText: '8420',
    parse: integer(0, 65_535),
  } satisfies OptionSpec<number>,
  host: {
    flag: '--host <address>',
    help: 'address to listen on; a non-loopback address lets others read the results',
    defaultText: '127.0.0.1',
    parse: text,
  } satisfies OptionSpec<string>,
} as const;

/** `faultline serve`: serves the results browser until it is interrupted. */
export function serveCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWith('serve', OPTIONS).action(async (flags: Record<string, unknown>) => {
    const { results: root = 'results', port = 8420, host = '127.0.0.1' } = parseFlags(OPTIONS, flags);
    if (statSync(root, { throwIfNoEntry: false })?.isDirectory() !== true)
      throw new FaultlineError('no-results', `${root} is not a folder`, {
        kind: 'usage',
        hint: 'Point --results to a folder of stored runs, or run faultline test to create one.',
      });
    // Loaded on demand, because no other command needs it.
    const { listen } = await import('../server/listen.js');
    const { url, local, ended } = await listen({ root, host, port, signal: context.signal });
    if (!local)
      notice(context, `faultline: anyone who can reach ${host} can read all results in ${root}; there is no password`);
    context.out(`${url}\n`);
    context.err('Press Ctrl-C to stop.\n');
    await ended;
    done(EXIT.valid);
  });
}
