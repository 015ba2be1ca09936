import { answerText, textWidth, type Layout, type NextStep } from '../../shared/answer.js';
import { painter } from '../../shared/style.js';
import { inert, plural, printable, wrap } from '../../shared/text.js';
import type { StoredResults } from '../../store/schema.js';
import { livesTitle, recurrenceText, stoppedText } from '../lives.js';

/** The last lines of a run with several lives: each distinct finding, with its cause and its next steps. */
export function livesText(
  { lives, besidesKnown, advice }: StoredResults,
  stepsOf: (folder: string) => readonly NextStep[],
  layout: Layout,
): string {
  if (lives === undefined) return '';
  const totals = `${plural(lives.operations, 'operation')}, ${plural(lives.faults, 'fault')}`;
  const notes = [stoppedText(lives), besidesKnown && advice].filter((note) => note !== undefined);
  const head = [
    painter(layout.color)('bold', `${livesTitle(lives)} (${totals})`),
    ...notes.flatMap((note) => wrap(inert(printable(note)), textWidth(layout.columns))),
  ];
  const answers = lives.findings.map((finding) => {
    const { verdict, headline, name, cause, isKnown } = finding;
    const extent = [isKnown ? `${name} (known)` : name, recurrenceText(finding)];
    return answerText({ verdict, sentence: headline, extent, cause }, stepsOf(finding.folder), layout);
  });
  return `\n${[`${head.join('\n')}\n`, ...answers].join('\n')}`;
}
