import type { BugInfo } from '../../src/plugin/system.js';
import { firstFind, scheduleControl, type ScheduleControl, type ScheduleTrial } from '../search/schedule-score.js';
import { printLine, type CliContext } from '../../runner/shared/context.js';
import { plural } from '../../runner/shared/text.js';
import { controlText } from './mutants-text.js';

interface Request {
  readonly system: string;
  readonly bugs: readonly BugInfo[];
  readonly seeds: readonly number[];
  readonly runs: number;
  /** The number of runs of the correct system. */
  readonly control: number;
  readonly atLeast: number;
  readonly json: boolean;
}

/**
 * `faultline mutants --schedule`: prints how many bugs a schedule finds within one, two and more runs. Returns whether
 * it found enough and accused no correct system.
 */
export async function measureSchedule(trial: ScheduleTrial, request: Request, context: CliContext): Promise<boolean> {
  const { system, bugs, seeds, runs, json } = request;
  const print = (line: string): void => (json ? context.err(`${line}\n`) : printLine(context, line));
  const mutants: { name: string; foundInRun: (number | null)[] }[] = [];
  print(`${'BUG'.padEnd(34)} FOUND IN RUN, FOR EACH SEED`);
  for (const bug of bugs) {
    const foundInRun = await Promise.all(seeds.map((seed) => firstFind(trial, bug, seed, runs)));
    mutants.push({ name: bug.name, foundInRun });
    print(`${bug.name.padEnd(34)} ${foundInRun.map((n) => n ?? '-').join(' ')}`);
  }
  const finds = mutants.flatMap(({ foundInRun }) => foundInRun.flatMap((n) => n ?? []));
  const within = Array.from({ length: runs }, (_, i) => finds.filter((n) => n <= i + 1).length / seeds.length);
  const means = within.map((n) => n.toFixed(1)).join(', ');
  print(`Found within 1, 2, ... runs (mean of ${plural(seeds.length, 'seed')}): ${means}`);
  const control = { system, ...(await scheduleControl(trial, seeds[0] ?? 1, request.control)) };
  if (control.runs > 0) print(`${controlText(control)} ${serviceText(control)}`);
  if (json) context.out(`${JSON.stringify({ schedule: trial.options.schedule, seeds, mutants, within, control })}\n`);
  return control.failures.length === 0 && (within.at(-1) ?? 0) >= request.atLeast;
}

function serviceText({ operations, succeeded, aimed, replaced }: ScheduleControl): string {
  const share = `${Math.round((100 * succeeded) / Math.max(1, operations))}% of its operations succeeded.`;
  return aimed === 0 ? share : `${share} ${replaced} of ${plural(aimed, 'round')} aimed at the leader replaced it.`;
}
