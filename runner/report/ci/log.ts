import type { ReportedBatch, ReportedRun } from '../batch.js';
import { clip, plural, printable, printableLines } from '../../shared/text.js';
import { casesOf } from './app-tests.js';
import { findingOf, findingText, leftOutText, nameList, verdictText, type Surroundings } from './finding.js';

/** Folds the output of each run in a CI service's log. Both methods return whole lines. */
export interface CiLog {
  /** Opens a section. `number` must be unique within the log. */
  begin(title: string, number: number): string;
  end(number: number): string;
}

/** Outside CI, each run just gets a title line. */
export const plainLog: CiLog = {
  begin: (title) => `\n${printable(title)}\n`,
  end: () => '',
};

/** Formats a workflow command of GitHub Actions (docs.github.com, "Workflow commands"). */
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
 * Puts each run in a collapsible group. Workflow commands are disabled inside it, because it contains output of the
 * system under test. That system must not be able to guess `token`.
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

/** The last two annotations of each level are reserved for problems of the whole batch and the overflow notice. */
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
  /** Annotates a run as soon as it ends, so that the annotation survives a killed job. */
  run(run: ReportedRun, batch: Surroundings): string;
  /** Annotates the batch's problems, the runs left out, and the runs whose annotations were held back. */
  end(batch: ReportedBatch): string;
}

/** A failed or crashed run is an error, and one without a verdict a warning. So is each test of an application. */
export function githubAnnotator(): Annotator {
  const seen: Record<Level, Annotation[]> = { error: [], warning: [] };
  const finish = (level: Level, first: readonly Annotation[]): string => {
    const shown = Math.min(seen[level].length, ANNOTATED_AT_ONCE);
    return annotationLines(level, [...first, ...seen[level].slice(shown)], MAX_ANNOTATIONS - shown);
  };
  const annotate = (run: ReportedRun, batch: Surroundings): string => {
    if (run.outcome === 'passed') return '';
    const level = run.outcome === 'failed' || run.outcome === 'crashed' ? 'error' : 'warning';
    const message = findingText(findingOf(run, batch), MAX_MESSAGE - 20);
    const annotation = { title: `${run.name}: ${verdictText(run)}`, message };
    seen[level].push(annotation);
    return seen[level].length > ANNOTATED_AT_ONCE ? '' : annotationLines(level, [annotation]);
  };
  return {
    run(run, batch) {
      const annotations = casesOf(run).map((one) => annotate(one, batch));
      return annotations.join('');
    },
    end(batch) {
      const problems = (batch.problems ?? []).map(({ name, message }) => ({ title: `${name}: incomplete`, message }));
      const title = `${plural(batch.leftOut.length, 'run')} left out`;
      const message = leftOutText(batch);
      return finish('error', problems) + finish('warning', message === undefined ? [] : [{ title, message }]);
    },
  };
}

const CLEAR = '\u001b[0K';

/**
 * Puts each run in a collapsed section of a GitLab job's log (docs.gitlab.com, "Custom collapsible sections"). `now`
 * returns seconds since 1970.
 */
export function gitlabLog(now: () => number): CiLog {
  return {
    begin: (title, number) =>
      `${CLEAR}section_start:${now()}:faultline_run_${number}[collapsed=true]\r${CLEAR}${printable(title)}\n`,
    end: (number) => `${CLEAR}section_end:${now()}:faultline_run_${number}\r${CLEAR}\n`,
  };
}
