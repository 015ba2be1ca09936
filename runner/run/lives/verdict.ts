/** Adds what the other lives have shown to the results of the one that gives the verdict. */
import { basename } from 'node:path';
import { hideInRecord } from '../../../src/secrets/hide.js';
import { namedResults } from '../../report/named-results.js';
import { defined } from '../../shared/defined.js';
import type { ListedFinding, Lives } from '../../store/lives.js';
import type { StoredResults } from '../../store/schema.js';
import type { FinishedRun } from '../report.js';
import { detourText } from './detours.js';
import type { Distinct } from './findings.js';
import { namesOf } from './sighting.js';

/** The totals of the lives so far. */
export interface Tally extends Omit<Lives, 'findings'> {
  /** The sequences whose rounds have counted. */
  readonly sequences: string[];
  /** The errors of lives that got no verdict. */
  readonly troubles: string[];
}

/** `last` are the results of the latest life that was not young. */
export function resultsOfRun(
  lead: StoredResults,
  last: StoredResults,
  findings: readonly Distinct<FinishedRun>[],
  { sequences, troubles, ...totals }: Tally,
): StoredResults {
  const { rounds } = lead;
  const untested = rounds?.untested && {
    ...rounds.untested,
    sequences: rounds.untested.sequences.filter((name) => !sequences.includes(name)),
    ...defined({ missed: rounds.untested.missed?.filter(({ sequence }) => !sequences.includes(sequence)) }),
  };
  return {
    ...lead,
    ...(lead.besidesKnown !== undefined &&
      (lead !== last || totals.stopped !== undefined) &&
      besidesKnown(last, totals.stopped)),
    ...(rounds && untested && { rounds: { ...rounds, untested } }),
    troubles: [...lead.troubles, ...hideInRecord(troubles)],
    lives: { ...totals, findings: findings.map((one) => listed(one, findings)) },
  };
}

/** A life that a known finding has cut short says nothing about the rest, but the last life does. */
function besidesKnown(
  last: StoredResults,
  stopped: string | undefined,
): Pick<StoredResults, 'besidesKnown' | 'advice'> {
  const setAside = 'All findings of this run are set aside with --known';
  if (stopped === undefined && (last.besidesKnown ?? last.verdict) === 'valid')
    return { besidesKnown: 'valid', advice: `${setAside}, and its other checks passed.` };
  const gap =
    stopped === undefined ? `Its last life ended like this: ${last.headline}` : `It stopped because ${stopped}.`;
  return { besidesKnown: 'unknown', advice: `${setAside}, but it cannot rule out others. ${gap}` };
}

function listed(
  { example, sightings, lives, detours }: Distinct<FinishedRun>,
  all: readonly Distinct<FinishedRun>[],
): ListedFinding {
  const withOwnEntry = new Set(all.map(({ sightings: [first] }) => first.name));
  const [{ name, isKnown }] = sightings;
  const { headline, cause, kind } = namedResults(example.results);
  return {
    name,
    verdict: kind === 'liveness' ? 'stuck' : 'invalid',
    headline,
    ...defined({ cause }),
    folder: basename(example.folder.dir),
    lives,
    symptoms: [...new Set(sightings.flatMap(namesOf))].filter((other) => !withOwnEntry.has(other)),
    avoided: detours.map((detour) => detourText(detour, 'did')),
    ...(isKnown && { isKnown }),
  };
}
