import { complaint, type ReportedRun } from '../batch.js';
import { printable } from '../../shared/text.js';

/** How a CI service folds the output of one run in its log. Both give whole lines. */
export interface CiLog {
  /** Opens a section; `number` tells it from the others of this log. */
  begin(title: string, number: number): string;
  end(number: number): string;
}

/** No CI service: a line on top of each run. */
export const plainLog: CiLog = {
  begin: (title) => `\n${title}\n`,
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

/** An annotation of the workflow run for a run that did not pass: an error, or a warning for one that shows nothing. */
export function githubAnnotation(run: ReportedRun): string {
  if (run.outcome === 'passed') return '';
  const text = [complaint(run), `seed ${run.seed}`, run.command].map(printable).join('\n');
  return command(
    run.outcome === 'failed' || run.outcome === 'crashed' ? 'error' : 'warning',
    { title: printable(`${run.name}: ${run.verdict}`) },
    text,
  );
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
