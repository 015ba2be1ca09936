/** What the console and the pages say about a run with several lives. */
import { andList, plural } from '../shared/text.js';
import type { ListedFinding, Lives } from '../store/lives.js';
import { findingsTitle } from './distinct-findings.js';

/** "3 distinct findings in 6 lives" */
export function livesTitle({ findings, count }: Lives): string {
  return `${findingsTitle(findings.map(({ isKnown = false }) => ({ isKnown })))} in ${count} lives`;
}

/** The phrase for the extent of a valid run, whose other figures are those of its long life. */
export function youngLivesText({ young }: Lives): string | undefined {
  return young === 0 ? undefined : `${plural(young, 'young cluster')} met the hardest faults first`;
}

/** Where else a finding showed, and what that cost the rest of the run. */
export function recurrenceText({ lives, symptoms, avoided }: ListedFinding): string {
  const where = `It showed in ${lives.length === 1 ? 'life' : 'lives'} ${andList(lives.map(String), lives.length)}`;
  const names = symptoms.length === 0 ? '' : `, also as ${andList(symptoms)}`;
  const detours = avoided.length === 0 ? '' : ` Later lives ${andList(avoided, avoided.length)}.`;
  return `${where}${names}.${detours}`;
}

export function stoppedText({ stopped }: Lives): string | undefined {
  return stopped === undefined ? undefined : `The run did not play all of its faults, because ${stopped}.`;
}
