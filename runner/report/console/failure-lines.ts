import { hangCommand, wrapLines } from '../../shared/text.js';
import type { CiFinding } from '../ci/finding.js';

const LABEL_WIDTH = 9;

/** What went wrong in a run, where its report is, and how to repeat it. All lines are indented by `margin` columns. */
export function failureLines(finding: CiFinding, margin: number, width: number): readonly string[] {
  const { sentence, quote, notes, place, command } = finding;
  const indent = ' '.repeat(margin);
  const head = (label: string): string => indent + label.padEnd(LABEL_WIDTH);
  const noteLines = ([label, text]: CiFinding['notes'][number]): readonly string[] =>
    wrapLines(text, width - margin - LABEL_WIDTH).map((line, i) => head(i > 0 ? '' : label) + line);
  return [
    ...wrapLines([sentence, ...quote].join('\n'), width - margin).map((line) => indent + line),
    ...notes.flatMap(noteLines),
    ...(place === undefined ? [] : [head(place.label) + place.path]),
    ...hangCommand(head('repeat'), command, width),
  ];
}
