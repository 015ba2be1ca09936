import { resolve } from 'node:path';
import type { Command } from 'commander';
import { parseFlags } from '../shared/load-options.js';
import { flag, text, type OptionSpec } from '../../src/options/option-spec.js';
import { EXIT } from '../../src/errors.js';
import { storedRuns } from '../store/run-index.js';
import { verdictWord } from '../store/run-row.js';
import type { CliContext } from '../shared/context.js';
import { commandWith } from './options.js';
import { columns } from '../shared/columns.js';

const OPTIONS = {
  results: {
    flag: '--results <dir>',
    help: 'folder of stored runs',
    defaultText: 'results',
    parse: text,
  } satisfies OptionSpec<string>,
  json: { flag: '--json', help: 'one JSON object a run on standard output', parse: flag } satisfies OptionSpec<boolean>,
} as const;

/** `faultline list`: the stored runs, oldest first. */
export function listCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWith('list', OPTIONS).action((flags: Record<string, unknown>) => {
    const options = parseFlags(OPTIONS, flags);
    const root = options.results ?? 'results';
    const { rows, damaged } = storedRuns(root);
    const path = ({ dir }: { readonly dir: string }): string => resolve(root, dir);
    for (const run of damaged) context.err(`faultline: ${run.message}\n`);
    if (options.json === true)
      for (const row of rows) context.out(`${JSON.stringify({ ...row, verdict: verdictWord(row), dir: path(row) })}\n`);
    else if (rows.length === 0) context.out('No stored runs.\n');
    else
      for (const line of columns([
        ['VERDICT', 'SEED', 'WORKLOAD', 'NEMESES', 'BUGS', 'FOLDER'],
        ...rows.map((row) => [
          verdictWord(row),
          String(row.seed),
          row.workload,
          row.nemeses.join(',') || 'none',
          row.bugs.join(',') || '-',
          path(row),
        ]),
      ]))
        context.out(`${line}\n`);
    done(EXIT.valid);
  });
}
