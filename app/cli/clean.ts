import type { Command } from 'commander';
import { accessOf, HOST_OPTIONS } from '../../src/options/host-options.js';
import { parseFlags } from '../shared/load-options.js';
import { flag, list, text, usageError, type OptionSpec } from '../../src/options/option-spec.js';
import { EXIT, FaultlineError } from '../../src/errors.js';
import { lookUp } from '../shared/suggest.js';
import { clusters } from '../registry/built-ins.js';
import { printLine, type CliContext } from '../shared/context.js';
import { commandWith } from './options.js';

const OPTIONS = {
  cluster: {
    flag: '--cluster <names>',
    help: 'only what runs of these clusters left, with commas',
    defaultText: 'all',
    parse: list,
  } satisfies OptionSpec<readonly string[]>,
  dryRun: {
    flag: '--dry-run',
    help: 'say what would be removed, and remove nothing',
    parse: flag,
  } satisfies OptionSpec<boolean>,
  run: { flag: '--run <id>', help: 'only what this run left', parse: text } satisfies OptionSpec<string>,
  ...HOST_OPTIONS,
} as const;

/** `faultline clean`: removes what runs whose controller is gone left behind. Stored results are not touched. */
export function cleanCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWith('clean', OPTIONS).action(async (flags: Record<string, unknown>) => {
    const options = parseFlags(OPTIONS, flags);
    let count = 0;
    const failures: unknown[] = [];
    const left: string[] = [];
    const access = accessOf(options);
    const names =
      options.cluster === undefined || options.cluster.join() === 'all' ? Object.keys(clusters) : options.cluster;
    const providers = names.map((name) => lookUp('cluster', name, clusters));
    if (options.cluster !== undefined && access === undefined)
      for (const { name, hosts } of providers)
        if (hosts === true)
          throw usageError(`--cluster ${name}: it has no hosts to look at`, 'Name them: --hosts user@h1,user@h2.');
    for (const provider of providers) {
      try {
        const removed = await provider.clean({
          dryRun: options.dryRun === true,
          onFailure: (line) => left.push(line),
          ...(options.run === undefined ? {} : { runId: options.run }),
          ...(access === undefined ? {} : { access }),
        });
        for (const line of removed) printLine(context, line);
        count += removed.length;
      } catch (error) {
        failures.push(error);
      }
    }
    if (left.length > 0)
      failures.unshift(
        new FaultlineError(
          'left-behind',
          `not everything could be removed:\n${left.map((line) => `  ${line}`).join('\n')}`,
          { hint: 'faultline clean may be run again.' },
        ),
      );
    if (count === 0 && failures.length === 0) printLine(context, 'Nothing was left behind.');
    if (failures.length > 0) throw failures[0];
    done(EXIT.valid);
  });
}
