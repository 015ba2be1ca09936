import type { Command } from 'commander';
import { EXIT } from '../../src/errors.js';
import { flag } from '../../src/options/option-spec.js';
import type { BugInfo, ControlInfo } from '../../src/plugin/system.js';
import { bugCatalogues } from '../../runner/registry/bug-catalogues.js';
import { textWidth } from '../../runner/shared/answer.js';
import type { CliContext } from '../../runner/shared/context.js';
import { parseFlags } from '../../runner/shared/load-options.js';
import { unknownName } from '../../runner/shared/suggest.js';
import { clipWords, hang, hangCommand, wrap } from '../../runner/shared/text.js';
import { commandWith } from './options.js';
import { pluginFlags } from '../../runner/shared/plugin-files.js';

const OPTIONS = {
  verbose: { flag: '--verbose', help: 'show the details of every bug', parse: flag },
  json: { flag: '--json', help: 'print the list as JSON', parse: flag },
} as const;

/** A bug, or a setting in which a bug does no harm. */
type Entry = (BugInfo | ControlInfo) & { readonly system: string };

/** Width of the name column. The few longer names overflow it instead of narrowing every other row. */
const NAME_WIDTH = 26;
const LABEL_WIDTH = 13;

/** `faultline bugs`: lists the bugs that can be switched on, and the settings in which some must be harmless. */
export function bugsCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWith('bugs', OPTIONS)
    .argument('[name]', 'the bug to explain')
    .action((name: string | undefined, flags: Record<string, unknown>) => {
      const { json, verbose } = parseFlags(OPTIONS, flags);
      const entries = entriesNamed(name);
      const width = textWidth(context.columns);
      if (json === true) context.out(`${JSON.stringify(entries, null, 2)}\n`);
      else if (name === undefined && verbose !== true) context.out(overview(entries, width));
      else context.out(entries.map((entry) => details(entry, width)).join('\n'));
      done(EXIT.valid);
    });
}

/** Returns the entries with this name (several systems may share one), or all entries if there is no name. */
function entriesNamed(name: string | undefined): readonly Entry[] {
  const all = (['bugs', 'controls'] as const).flatMap((list) =>
    [...bugCatalogues.values()].flatMap((system) =>
      (system[list] ?? []).map((entry) => ({ system: system.name, ...entry })),
    ),
  );
  if (name === undefined) return all;
  const names = all.map((entry) => entry.name);
  if (!names.includes(name)) throw unknownName('bug', name, names, '`faultline bugs` lists them all.');
  return all.filter((entry) => entry.name === name);
}

function overview(entries: readonly Entry[], width: number): string {
  const line = (entry: Entry): string => {
    const head = `  ${entry.name.padEnd(NAME_WIDTH)}  `;
    const text = 'bug' in entry ? `${entry.bug} in a setting that hides it` : entry.symptom;
    return head + clipWords(entry.survives === undefined ? text : `(harmless) ${text}`, width - head.length);
  };
  return [
    ...[...new Set(entries.map(({ system }) => system))].flatMap((system) => [
      `Bugs of --system ${system}`,
      ...entries.filter((entry) => entry.system === system).map(line),
      '',
    ]),
    ...wrap('`faultline bugs NAME` explains a bug and shows how to run it.', width),
    '',
  ].join('\n');
}

function details(entry: Entry, width: number): string {
  const label = (name: string): string => `  ${name}`.padEnd(LABEL_WIDTH);
  const { meaning, fields, flags } = 'bug' in entry ? describeControl(entry) : describeBug(entry);
  return [
    `${entry.name} (${entry.system})`,
    ...hang('  ', meaning, width),
    '',
    ...Object.entries(fields).flatMap(([name, text]) => hang(label(name), text, width)),
    ...hangCommand(label('run'), `faultline test${pluginFlags()} --system ${entry.system} ${flags}`, width),
    '',
  ].join('\n');
}

interface Description {
  readonly meaning: string;
  /** Texts by label; empty ones are not shown. */
  readonly fields: Readonly<Record<string, string>>;
  readonly flags: string;
}

function describeBug(bug: BugInfo): Description {
  const setting = Object.entries(bug.setting ?? {}).map(([name, value]) => `-o ${name}=${JSON.stringify(value)}`);
  const fields = {
    ...(bug.survives === undefined
      ? { symptom: bug.symptom, verdict: bug.kind === 'safety' ? 'invalid' : 'stuck' }
      : { cost: bug.symptom, harmless: bug.survives }),
    part: bug.part,
    faults: bug.faults.join(', '),
    workloads: bug.workloads.join(', '),
    defaults: setting.join(' '),
  };
  return { meaning: bug.meaning, fields, flags: `--bug ${bug.name}` };
}

function describeControl({ bug, faults, survives }: ControlInfo): Description {
  return {
    meaning: `The bug ${bug} in a setting that hides it.`,
    fields: { harmless: survives, faults: faults.length === 0 ? 'none' : `only ${faults.join(', ')}` },
    flags: `--bug ${bug} --nemesis ${faults.join(',') || 'none'}`,
  };
}
