import { existsSync, realpathSync } from 'node:fs';
import type { Command } from 'commander';
import { EXIT } from '../../src/errors.js';
import { flag, option, text, usageError } from '../../src/options/option-spec.js';
import { writeBundle } from '../bundle/bundle.js';
import { noteOtherFindings } from '../../runner/run/report.js';
import { notice, type CliContext } from '../../runner/shared/context.js';
import { setInvocation } from '../../runner/shared/invocation.js';
import { parseFlags } from '../../runner/shared/load-options.js';
import { printable, shellWord } from '../../runner/shared/text.js';
import { FILES, RunFolder } from '../../runner/store/run-folder.js';
import { commandWith } from './options.js';

const OPTIONS = {
  out: option({
    flag: '--out <file>',
    help: 'the zip archive to write; it must not exist',
    defaultText: 'NAME-SEED.zip',
    parse: text,
  }),
  asIs: option({
    flag: '--as-is',
    help: 'pack the files even if they have changed since the run, and say so in the text',
    parse: flag,
  }),
  sources: option({
    flag: '--sources',
    help: 'also pack the sources: build contexts, and all that an application mounts or its test file imports',
    parse: flag,
  }),
} as const;

/** `faultline bundle`: packs a bug report, and prints its text. */
export function bundleCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWith('bundle', OPTIONS)
    .argument('[run]', 'the folder of a stored run', 'results/latest')
    .action(async (path: string, flags: Record<string, unknown>) => {
      const folder = RunFolder.open(realpathSync(RunFolder.open(path).dir));
      const { suite, seed, life } = folder.fullPlan();
      // The lives of a run share its seed.
      const suffix = life === undefined || life.number === 1 ? '' : `-life-${life.number}`;
      const name = `${suite.replace(/[^\w.-]/g, '-')}-${seed}${suffix}.zip`;
      const options = parseFlags(OPTIONS, flags);
      const { out = name, asIs = false, sources = false } = options;
      if (!out.endsWith('.zip')) throw usageError(`--out ${out}: a bundle is a zip archive`, 'End its name in .zip.');
      if (existsSync(out)) throw usageError(`${out} already exists`, 'Choose another name with --out.');
      if (!folder.has(FILES.results))
        throw usageError('this run has no verdict', `Judge it first: faultline check ${shellWord(path)}`);
      // The pages are for another machine.
      setInvocation('faultline');
      const {
        text: issue,
        caveats,
        files,
      } = await writeBundle(folder, { out, asIs, withSources: sources }, context.signal);
      context.out(issue);
      const lines = [
        '',
        ...caveats.map((caveat) => `warning: ${caveat}`),
        `Wrote ${out}. Its README.md is the text for an issue.`,
        ...(files.length === 0 ? [] : ['Read these before you publish it. A secret without a label may remain:']),
        ...files.map((name) => `  ${name}`),
      ];
      notice(context, lines.map(printable).join('\n'));
      noteOtherFindings('bundle', folder, folder.results(), context);
      done(EXIT.valid);
    });
}
