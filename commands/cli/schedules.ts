import type { Command } from 'commander';
import { EXIT } from '../../src/errors.js';
import { SCHEDULES } from '../../runner/run/plan/schedule.js';
import { textWidth } from '../../runner/shared/answer.js';
import { definitions } from '../../runner/shared/columns.js';
import type { CliContext } from '../../runner/shared/context.js';
import { commandWith } from './options.js';

/** `faultline schedules`: lists the values of `--schedule`. */
export function schedulesCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWith('schedules', {}).action(() => {
    const rows = Object.entries(SCHEDULES).map(([name, { description }]) => [name, description] as const);
    context.out(['Values of --schedule:', ...definitions(rows, textWidth(context.columns)), ''].join('\n'));
    done(EXIT.valid);
  });
}
