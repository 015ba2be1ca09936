import type { Paint } from '../../shared/style.js';
import { hang, hangCommand, plural, printable, wrap } from '../../shared/text.js';
import {
  findingsTitle,
  HOW_TO_SET_ASIDE,
  knownOptions,
  symptomsText,
  type DistinctFinding,
} from '../distinct-findings.js';

/** The list of a batch's findings. It has no lines if there are none. */
export function distinctFindingLines(
  findings: readonly DistinctFinding[],
  width: number,
  paint: Paint,
): readonly string[] {
  if (findings.length === 0) return [];
  const hasNew = findings.some(({ isKnown }) => !isKnown);
  return [
    paint('bold', findingsTitle(findings)),
    ...findings.flatMap((finding) => ['', ...entryLines(finding, width, paint)]),
    ...(hasNew ? ['', ...wrap(HOW_TO_SET_ASIDE, width)] : []),
  ];
}

function entryLines(finding: DistinctFinding, width: number, paint: Paint): readonly string[] {
  const { name, isKnown, runs, brief, dir } = finding;
  const head = `  ${plural(runs, 'run')} `.padEnd(12);
  const indent = ' '.repeat(head.length);
  const title = hang(head, printable(isKnown ? `${name} (known)` : name), width);
  return [
    ...title.map((line) => paint(isKnown ? 'dim' : 'red', line)),
    ...hang(indent, printable(brief), width),
    ...hang(indent, printable(symptomsText(finding) ?? ''), width),
    ...(dir === undefined ? [] : [`${indent}${printable(dir)}/report.html`]),
    ...(isKnown ? [] : hangCommand(indent, knownOptions(finding), width)),
  ];
}
