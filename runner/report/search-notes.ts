import { defined } from '../shared/defined.js';
import { plural, showCount } from '../shared/text.js';
import type { FailureGroup, Symptom, Tally } from '../store/searches.js';
import { revisionOf } from '../store/since.js';

/** Matches in `stale-read`, but not in a code such as `G-single`. */
const HYPHEN_AFTER_WORD = /(?<=[a-z]{2})-/g;

/** "stale read" */
export function symptomText({ verdict, kind, checker, anomaly, line }: Symptom): string {
  if (verdict === 'failed') return 'crashed';
  const detail = line ?? (anomaly ?? checker)?.replaceAll(HYPHEN_AFTER_WORD, ' ');
  if (verdict === 'invalid' && kind !== 'liveness') return detail ?? 'invalid';
  const word = verdict === 'unknown' ? 'undecided' : 'stuck';
  return detail === undefined || detail === word ? word : `${word} (${detail})`;
}

/** Describes a group without calling it one bug: different bugs often have the same symptom. */
export function groupText(group: FailureGroup): string {
  const { failures, kept } = group;
  const earlier = kept.filter(({ chunk }) => chunk < 0).length;
  const counts = [
    ...(failures > 0 ? [plural(failures, 'run')] : []),
    ...(earlier > 0 ? [plural(earlier, 'earlier failure')] : []),
  ];
  const stored = kept.length > 1 ? ` ${kept.length} are stored, as they may show different bugs.` : '';
  const shrunk = kept[0]?.shrunk;
  const small = shrunk && ` Shrunk to ${plural(shrunk.operations, 'operation')} and ${plural(shrunk.faults, 'fault')}.`;
  return `${symptomText(group)}${group.isKnown ? ' (known)' : ''}: ${counts.join(' and ')}.${stored}${small ?? ''}`;
}

/** Whether the groups tell more than the report of the first run does. */
export function hasGroupNotes({ groups }: Tally): boolean {
  return groups.length > 1 || groups.some(({ kept }) => kept.length > 1 || kept[0]?.shrunk !== undefined);
}

/** Says which failures of the last search have gone. Undefined if none has. */
export function fixedText({ earlier }: Tally, revision: string | undefined): string | undefined {
  if (earlier === undefined || earlier.passed === 0) return undefined;
  const { repeated, passed, changed } = earlier;
  const which = passed < repeated ? `${passed} of ${repeated} failing runs` : plural(passed, 'failing run');
  const since = revision === undefined ? '' : ` since ${revisionOf({ revision, started: '' })}`;
  const doubt = changed === 0 ? '' : " The entry's options or faultline's version changed, so this may not be a fix.";
  return `${which} of the last search no longer ${passed === 1 ? 'fails' : 'fail'}${since}.${doubt}`;
}

/** Says what a search without a failure has left out. */
export function cutShortText({ runs, planned, groups, lost }: Tally): string | undefined {
  if (runs >= planned || groups.some(({ isKnown }) => !isKnown) || lost !== undefined) return undefined;
  return `The search ended after ${showCount(runs)} of ${plural(planned, 'run')}.`;
}

/** The tally with other folders for its runs. Only the index and records need scenarios and `repeatedIds`. */
export function withDirs(tally: Tally, place: (dir: string) => string | undefined, keepsScenarios = true): Tally {
  const groups = tally.groups.map((group) => ({
    ...group,
    kept: group.kept.map(({ dir, shrunk, ...run }) => ({
      ...run,
      ...defined({
        dir: dir && place(dir),
        shrunk: shrunk && (keepsScenarios ? shrunk : { operations: shrunk.operations, faults: shrunk.faults }),
      }),
    })),
  }));
  const moved = { ...tally, groups };
  if (!keepsScenarios) delete moved.repeatedIds;
  return moved;
}
