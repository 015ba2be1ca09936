/** Sets aside the findings that --known names. They keep a run INVALID, but leave its headline to any other finding. */
import type { Anomaly } from '../../../src/plugin/checker.js';
import type { CheckerOutcome, Judgement } from '../../registry/built-ins.js';
import { isNamed } from '../../shared/finding-names.js';
import { isKnown, type Finding } from '../../shared/findings.js';
import { plural } from '../../shared/text.js';
import { NodeNames } from '../../store/node-names.js';
import { hasEndedEarly } from '../../store/run-row.js';
import type { Plan, StoredChecker, StoredResults } from '../../store/schema.js';
import type { Evidence } from './evidence.js';

type Nameable = Parameters<typeof isNamed>[0];

const ALL_KNOWN = 'All findings of this run are set aside with --known';

/** The values of --known that name a finding. */
function knownNames(finding: Nameable, plan: Plan): readonly string[] {
  return (plan.known ?? []).filter((name) => isNamed(finding, name, NodeNames.ofPlan(plan).all));
}

export function isKnownIn(plan: Plan, finding: Nameable): boolean {
  return knownNames(finding, plan).length > 0;
}

/** Marks the known findings. A run whose only new finding is that it got stuck counts as stuck. */
export function markKnown(judgement: Judgement, plan: Plan): Judgement {
  if (plan.known === undefined || judgement.valid !== false) return judgement;
  const marked = (finding: Anomaly): Finding => {
    const knownAs = knownNames(finding, plan);
    return knownAs.length === 0 ? finding : { ...finding, knownAs };
  };
  const outcomes = judgement.outcomes.map((outcome): CheckerOutcome => {
    if (outcome.status !== 'judged' || outcome.result.valid !== false || outcome.judges === 'coverage') return outcome;
    return { ...outcome, result: { ...outcome.result, anomalies: outcome.result.anomalies.map(marked) } };
  });
  const withNews = outcomes.filter((outcome) => outcome.status === 'judged' && hasNewFinding(outcome.result));
  const kind = (['safety', 'liveness'] as const).find((each) => withNews.some(({ judges }) => judges === each));
  return { ...judgement, outcomes, kind: kind ?? judgement.kind };
}

/** A violation without findings has no name, so it is never known, unless it only restates the losses of `lost`. */
function hasNewFinding(result: Pick<StoredChecker, 'valid' | 'details'> & { anomalies: readonly Finding[] }): boolean {
  const { valid, anomalies, details } = result;
  if (valid !== false) return false;
  return anomalies.length === 0 ? details?.['onlyLosses'] !== true : !anomalies.every(isKnown);
}

/** If all findings of a run are known, returns the verdict on the rest of it. `gone` names servers that went away. */
export function besidesKnown(
  results: Evidence['results'] & Pick<StoredResults, 'tests'>,
  gone: string | undefined,
): Pick<StoredResults, 'besidesKnown' | 'advice'> {
  const judging = results.checkers.filter(({ judges }) => judges !== 'coverage');
  const hasKnown = judging.some(({ anomalies }) => anomalies.some(isKnown));
  if (results.verdict !== 'invalid' || !hasKnown || judging.some(hasNewFinding)) return {};
  const gap = gone ?? gapOfLoad(results) ?? gapOfTests(results) ?? results.checkers.map(gapOfCheck).find(Boolean);
  if (gap === undefined) return { besidesKnown: 'valid', advice: `${ALL_KNOWN}, and its other checks passed.` };
  return { besidesKnown: 'unknown', advice: `${ALL_KNOWN}, but it cannot rule out others: ${gap}.` };
}

function gapOfLoad(results: Evidence['results'] & Pick<StoredResults, 'tests'>): string | undefined {
  if (results.interrupted) return 'it was interrupted';
  // A load of several tests ends early only when each has failed.
  if (results.tests !== undefined || !hasEndedEarly(results)) return undefined;
  return 'the load ended early, at what then looked like another finding';
}

function gapOfTests({ tests }: Pick<StoredResults, 'tests'>): string | undefined {
  const weak = tests?.find(({ verdict }) => verdict === 'unknown');
  return weak && `the test ${weak.name} proved too little`;
}

function gapOfCheck({ name, judges, valid, summary, extent }: StoredChecker): string | undefined {
  if (valid === true) return undefined;
  if (valid === 'crash') return `the checker ${name} crashed`;
  if (valid === 'unknown' || judges === 'coverage') return summary.replace(/\.$/, '') || `${name} reached no verdict`;
  const { undecided = 0, unit = '' } = extent ?? {};
  return undecided === 0 ? undefined : `${plural(undecided, unit)} remained undecided`;
}
