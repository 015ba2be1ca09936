import { printable } from '../../shared/text.js';
import type { CiLog } from './log.js';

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
