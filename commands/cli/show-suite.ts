import { itemCommand } from '../batch/batch-item.js';
import type { Batch } from '../batch/batch.js';
import { timeSentences } from '../batch/suite/time.js';
import { replacedParts } from '../../runner/registry/registered.js';
import { shortLoadText } from '../../runner/run/report.js';
import { columns } from '../../runner/shared/columns.js';
import { runnableCommand } from '../../runner/shared/invocation.js';
import { hang, plural } from '../../runner/shared/text.js';

/** The dry run of a suite: the command of each run, and the time that they take together. */
export function suiteText({ name, items, options, seed, command }: Batch, width: number): string {
  const rows = items.map((item) => [item.name, item.expected, runnableCommand(itemCommand(item))]);
  const warnings = items.flatMap((item) => {
    const short = shortLoadText(item.planned(0));
    return short === undefined ? [] : [`Warning: in ${item.name}, ${short}.`];
  });
  const time = timeSentences(items, options.budget).join(' ');
  const paragraphs = [
    [`${name}: ${plural(items.length, 'run')}, with seeds from ${seed}`, ...replacedParts()],
    columns([['ENTRY', 'EXPECTED', 'COMMAND'], ...rows]),
    warnings,
    time === '' ? [] : hang('Time: ', time, width),
    [`With these seeds: ${runnableCommand(command)}`],
  ];
  const texts = paragraphs.filter((lines) => lines.length > 0).map((lines) => lines.join('\n'));
  return `${texts.join('\n\n')}\n`;
}
