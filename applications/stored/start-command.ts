/** The command with which a replay starts the application of a run with `--start`. */
import { defined, loadOptions, printable, type CliContext, type StoredPlan } from '../../runner/index.js';
import { usageError } from '../../src/options/option-spec.js';
import { TEST_OPTIONS, type TestOptions } from '../../src/options/test-options.js';
import { HIDDEN } from '../../src/secrets/passwords.js';

type Given = Pick<TestOptions, 'start' | 'startIn'>;

/** The options of the replay replace the stored ones. Throws a usage error if the stored command cannot be used. */
export function withStartCommand(plan: StoredPlan, given: Given, { environment }: CliContext): StoredPlan {
  const { deployed } = plan;
  const stored = deployed?.deployment.start;
  if (deployed === undefined || stored === undefined) {
    if ((given.start ?? given.startIn) === undefined) return plan;
    throw usageError('this run did not start an application with --start', 'Remove --start and --start-in.');
  }
  const start = given.start ?? (stored.includes(HIDDEN) ? configuredCommand(stored, environment) : shown(stored));
  const deployment = { ...deployed.deployment, start, ...defined({ startIn: given.startIn }) };
  return { ...plan, deployed: { ...deployed, deployment } };
}

function configuredCommand(stored: string, environment: CliContext['environment']): string {
  const { start } = loadOptions(TEST_OPTIONS, { flags: {}, environment });
  if (start !== undefined) return start;
  throw usageError(
    'this run needs its --start again, because secrets are not stored',
    `Add --start, or set FAULTLINE_START. The command was: ${printable(stored)}`,
  );
}

/** The replay prints the command, which may be someone else's. Control characters could hide a part of it. */
function shown(command: string): string {
  if (!/(?![\n\t])[\p{Cc}\p{Cf}]/u.test(command)) return command;
  throw usageError('the command of --start in this run has invisible characters', 'Name your own with --start.');
}
