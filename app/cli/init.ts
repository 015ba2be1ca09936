import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Command } from 'commander';
import { usageError } from '../../src/options/option-spec.js';
import { EXIT, messageOf } from '../../src/errors.js';
import { lookUp } from '../shared/suggest.js';
import { messageWidth, notice, type CliContext } from '../shared/context.js';
import { commandWith } from './options.js';
import { adapterProject } from './init-adapter.js';
import { packageFolder } from '../shared/package-folder.js';

/** What is written, from which example, and what comes next. */
const FILES = {
  suite: {
    from: 'faultline.suite.yaml',
    to: 'faultline.suite.yaml',
    next:
      'See what it does (without --dry-run, it runs):\n    faultline test --suite faultline.suite.yaml --dry-run\n' +
      'Make it a nightly job on github or gitlab:\n    faultline init github',
  },
  github: {
    from: 'github-nightly.yml',
    to: '.github/workflows/faultline.yml',
    next: 'Commit it with faultline.suite.yaml; it runs every night, and on demand under Actions.',
  },
  gitlab: {
    from: 'gitlab-nightly.yml',
    to: '.gitlab/faultline.yml',
    next:
      "Add `include: '.gitlab/faultline.yml'` to .gitlab-ci.yml, commit both with faultline.suite.yaml, " +
      'and add a schedule under Build > Pipeline schedules.',
  },
} as const;

/** `faultline init`: writes a suite file, or the job that carries it out every night. Never replaces a file. */
export function initCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWith('init', {})
    .argument('[what]', `${Object.keys(FILES).join(', ')}, adapter`, 'suite')
    .argument('[name]', 'with adapter: the name of your database')
    .action((what: string, name: string | undefined) => {
      if (what === 'adapter') {
        const { files, next } = adapterProject(name, messageWidth(context));
        for (const [path, text] of Object.entries(files)) writeNew(path, text);
        notice(context, `${Object.keys(files).join(', ')} are written.\n${next}`);
        return done(EXIT.valid);
      }
      const { from, to, next } = lookUp<(typeof FILES)[keyof typeof FILES]>('file to write', what, FILES);
      writeNew(to, readFileSync(join(packageFolder(), 'examples/ci', from), 'utf8'));
      notice(context, `${to} is written.\n${next}`);
      if (what !== 'suite' && !existsSync(FILES.suite.to))
        notice(context, `There is no ${FILES.suite.to} yet: faultline init writes one.`);
      done(EXIT.valid);
    });
}

function writeNew(path: string, text: string): void {
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text, { flag: 'wx' });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST')
      throw usageError(`${path} is there already, and is left as it is`, 'Move it away to have a new one.');
    throw usageError(`${path} cannot be written: ${messageOf(error)}`, 'Run this in a folder that can be written.');
  }
}
