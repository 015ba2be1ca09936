import { answerText, textWidth, type Layout, type NextStep } from '../../shared/answer.js';
import {
  besidesStory,
  briefOf,
  FEW_EDGES,
  groupFindings,
  isInWords,
  isKnown,
  proofLines,
  titleOf,
} from '../../shared/findings.js';
import { figuresText } from '../../shared/result-answer.js';
import { painter } from '../../shared/style.js';
import { hang, inert, printable, printableLines } from '../../shared/text.js';
import type { StoredResults } from '../../store/schema.js';
import { decisiveFindings, knownFindings } from '../../analysis/results.js';
import { answerOf } from '../answer.js';
import { namedResults } from '../named-results.js';
import { racesText } from '../../analysis/round-words.js';
import { earlyEndText, roundsLine } from '../rounds.js';
import { troublesOf } from '../verdict.js';
import { NodeNames } from '../../store/node-names.js';
import { groupsLine, tiersLine } from '../reach-words.js';
import { testLines } from './app-tests.js';
import { detailsText } from './details.js';

/** How the summary of a run is printed. */
export interface SummaryOptions extends Layout {
  /** Also print every checker's result and the tables. */
  readonly verbose?: boolean | undefined;
  /** What the verdict is about, which only the plan knows. */
  readonly tested?: string | undefined;
}

/** Without --verbose, these limits keep a run within 30 lines. The report has everything. */
const MAX_WARNINGS = 2;
const MAX_LINES_EACH = 3;
/** Among more faults than this, a steered election may have nothing to do with the finding. */
const MAX_SHRUNK = 3;

/** The end of a run's console output: warnings, then the answer. Ends in a newline. */
export function summaryText(stored: StoredResults, steps: readonly NextStep[], options: SummaryOptions): string {
  const results = namedResults(stored);
  const figures = figuresText(results.checkers.flatMap((checker) => checker.figures ?? []));
  const allFigures = figures === '' ? [] : ['', ...hang('Figures: ', printable(figures), textWidth(options.columns))];
  const before =
    options.verbose === true
      ? [detailsText(results, options), ...allFigures].join('\n')
      : notesText(results, figures, options);
  const answer = { ...answerOf(results), tested: options.tested };
  return `\n${inert(before)}${before === '' ? '' : '\n\n'}${answerText(answer, steps, options)}`;
}

/** The kinds of safety violation in a run, such as "stale read: 4 keys". Undefined if there are none. */
export function foundText(results: StoredResults): string | undefined {
  const decisive = results.kind === 'safety' ? decisiveFindings(results) : [];
  const groups = [decisive.filter((finding) => !isKnown(finding)), knownFindings(results)].flatMap(groupFindings);
  return groups.length === 0 ? undefined : groups.map(({ label }) => label).join(' · ');
}

function notesText(results: StoredResults, figures: string, { columns, color }: Layout): string {
  const paint = painter(color);
  const row = (label: string, text: string): string => {
    const lines = printableLines(text.trim()).flatMap((line, i) =>
      hang((i === 0 ? `  ${label}` : '').padEnd(11), line, textWidth(columns) - 2),
    );
    const shown = lines.slice(0, MAX_LINES_EACH).join('\n') + (lines.length > MAX_LINES_EACH ? ' …' : '');
    return shown.replace(label, paint(label === 'warning' ? 'yellow' : 'dim', label));
  };
  const warnings = warningsOf(results);
  const more = warnings.length - MAX_WARNINGS;
  const earlyEnd = earlyEndText(results);
  const notes = [
    ...warnings.slice(0, MAX_WARNINGS).map((warning) => row('warning', warning)),
    ...(more > 0 ? [row('warning', `${more} more: see the report, or add --verbose`)] : []),
  ];
  const stuck = results.stuck && `stuck: ${results.stuck}`;
  if (results.tests !== undefined) {
    const above = [...notes, ...(stuck === undefined ? [] : [row('found', stuck)])];
    return [above.join('\n'), testLines(results, { columns, color }).join('\n')].filter(Boolean).join('\n\n');
  }
  const found = foundText(results);
  const { rounds, reach } = results;
  const tiers = reach && tiersLine(reach);
  const groups = reach && groupsLine(reach);
  return [
    ...notes,
    ...(earlyEnd === undefined ? [] : [row('note', earlyEnd)]),
    ...(rounds === undefined ? [] : [row('rounds', roundsLine(rounds))]),
    ...(rounds?.races === undefined ? [] : [row('races', racesText(rounds.races))]),
    ...(tiers === undefined ? [] : [row('tiers', tiers)]),
    ...(groups === undefined ? [] : [row('groups', groups)]),
    ...(figures === '' ? [] : [row('figures', figures)]),
    ...(found === undefined ? [] : [row('found', found)]),
    ...(stuck === undefined ? [] : [row('', stuck)]),
    ...raceLines(results, textWidth(columns)),
    ...exampleLines(results, textWidth(columns)),
  ].join('\n');
}

/** The story of a failure that was shrunk to one steered election. */
function raceLines({ verdict, faults }: StoredResults, width: number): readonly string[] {
  const [race, ...others] = faults.filter(({ story }) => story !== undefined);
  if (verdict !== 'invalid' || race === undefined || others.length > 0 || faults.length > MAX_SHRUNK) return [];
  return hang('  race     ', printable(`${race.kind}: ${race.story}`), width - 2);
}

/** The proof of the headline, if it has a description in words. Bare event numbers are left to the report. */
function exampleLines(results: StoredResults, width: number): readonly string[] {
  const [lead] = decisiveFindings(results);
  if (lead === undefined || !isInWords(lead)) return [];
  const proof = proofLines(lead, width - 4, FEW_EDGES).map((line) => `    ${line}`);
  const others = besidesStory(decisiveFindings(results)).flatMap(({ anomalies: [example] }) =>
    example ? hang(`  ${printable(titleOf(example))}: `, printable(briefOf(example)), width) : [],
  );
  return ['', ...others, `  ${printable(titleOf(lead))}, for example:`, ...proof];
}

/** Problems that the verdict does not mention. The latest comes first, because faultline's own are added last. */
function warningsOf(results: StoredResults): readonly string[] {
  const names = new NodeNames(results);
  // The answer for an application tells only of its failed tests, if it has any.
  const hasFailedTest = results.tests?.some(({ verdict }) => verdict === 'invalid') === true;
  const isCrashReported = !hasFailedTest && decisiveFindings(results).some(({ kind }) => kind === 'crash');
  const crashed = results.nodes
    .filter(({ unexpectedExits }) => unexpectedExits.length > 0)
    .map(({ name }) => names.title(name));
  // Only the notes that limit what a pass means have a short sentence.
  const notes = results.verdict === 'valid' ? results.checkers.flatMap(({ anomalies }) => anomalies) : [];
  return [
    ...troublesOf(results).toReversed(),
    ...(crashed.length === 0 || isCrashReported
      ? []
      : [`${crashed.join(', ')} exited during the run: see the logs in the report.`]),
    ...notes.flatMap(({ brief }) => brief ?? []),
  ];
}
