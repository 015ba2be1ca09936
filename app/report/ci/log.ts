import type { ReportedBatch, ReportedRun } from '../batch.js';
import { clip, plural, printable, printableLines } from '../../shared/text.js';
import { findingOf, findingText, leftOutText, nameList, verdictText, type Surroundings } from './finding.js';

/** How a CI service folds the output of one run in its log. Both give whole lines. */
export interface CiLog {
  /** Opens a section; `number` tells it from the others of this log. */
  begin(title: string, number: number): string;
  end(number: number): string;
}

/** No CI service: a line on top of each run. */
export const plainLog: CiLog = {
  begin: (title) => `\n${printable(title)}\n`,
  end: () => '',
};

/**
 * Workflow commands of GitHub Actions (docs.github.com, "Workflow commands"): a line of output that begins with `::`.
 */
function command(name: string, properties: Readonly<Record<string, string>>, message: string): string {
  const pairs = Object.entries(properties)
    .map(([key, value]) => `${key}=${escapeData(value).replaceAll(':', '%3A').replaceAll(',', '%2C')}`)
    .join(',');
  return `::${name}${pairs === '' ? '' : ` ${pairs}`}::${escapeData(message)}\n`;
}

function escapeData(text: string): string {
  return text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
}

/**
 * Runs in groups that can be folded. Within one no line is a command: what a tested system answers is printed there,
 * and must not be obeyed. `token` is something that it cannot know.
 */
export function githubLog(token: string): CiLog {
  return {
    begin: (title) => `${command('group', {}, printable(title))}${command('stop-commands', {}, token)}`,
    end: () => `::${token}::\n${command('endgroup', {}, '')}`,
  };
}

/** GitHub's runner keeps ten annotations of each level from a step, and 4,096 characters of each. */
const MAX_ANNOTATIONS = 10;
const MAX_MESSAGE = 4096;

/** The last two places of a level wait for the end: for what concerns the whole batch, and to say there is more. */
const ANNOTATED_AT_ONCE = MAX_ANNOTATIONS - 2;

type Level = 'error' | 'warning';

/** A message on the page of a workflow run, and beside a line of a file if it names one. */
export interface Annotation {
  readonly file?: string;
  readonly line?: string;
  readonly title: string;
  readonly message: string;
}

/** At most `room` annotations. If there are more, the last one names the rest. */
export function annotationLines(level: Level, all: readonly Annotation[], room = MAX_ANNOTATIONS): string {
  const rest = all.slice(room - 1).map(({ title }) => title);
  const more = { title: plural(rest.length, `more ${level}`), message: `See the job's summary for ${nameList(rest)}.` };
  return (all.length <= room ? all : [...all.slice(0, room - 1), more])
    .map(({ message, title, ...place }) =>
      command(level, { ...place, title: printable(title) }, clip(printableLines(message).join('\n'), MAX_MESSAGE)),
    )
    .join('');
}

/** The annotations of one step. Both functions return whole lines, or nothing. */
export interface Annotator {
  /** For a run that has just ended, so that its annotation survives a killed job. */
  run(run: ReportedRun, batch: Surroundings): string;
  /** What is incomplete, what was left out, and the runs that had to wait. */
  end(batch: ReportedBatch): string;
}

/** A failed or crashed run is an error, and one without a verdict a warning. */
export function githubAnnotator(): Annotator {
  const seen: Record<Level, Annotation[]> = { error: [], warning: [] };
  const finish = (level: Level, first: readonly Annotation[]): string => {
    const shown = Math.min(seen[level].length, ANNOTATED_AT_ONCE);
    return annotationLines(level, [...first, ...seen[level].slice(shown)], MAX_ANNOTATIONS - shown);
  };
  return {
    run(run, batch) {
      if (run.outcome === 'passed') return '';
      const level = run.outcome === 'failed' || run.outcome === 'crashed' ? 'error' : 'warning';
      const message = findingText(findingOf(run, batch), MAX_MESSAGE - 20);
      const annotation = { title: `${run.name}: ${verdictText(run)}`, message };
      return seen[level].push(annotation) > ANNOTATED_AT_ONCE ? '' : annotationLines(level, [annotation]);
    },
    end(batch) {
      const problems = (batch.problems ?? []).map(({ name, message }) => ({ title: `${name}: incomplete`, message }));
      const [title, message] = [`${plural(batch.leftOut.length, 'run')} left out`, leftOutText(batch)];
      return finish('error', problems) + finish('warning', message === undefined ? [] : [{ title, message }]);
    },
  };
}

const CLEAR = '\u001b[0K';

/**
 * Runs in collapsed sections of a GitLab job's log (docs.gitlab.com, "Custom collapsible sections"). `now` gives
 * seconds since 1970.
 */
export function gitlabLog(now: () => number): CiLog {
  return {
    begin: (title, number) =>
      `${CLEAR}section_start:${now()}:faultline_run_${number}[collapsed=true]\r${CLEAR}${printable(title)}\n`,
    end: (number) => `${CLEAR}section_end:${now()}:faultline_run_${number}\r${CLEAR}\n`,
  };
}
