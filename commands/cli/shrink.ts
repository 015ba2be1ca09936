import { realpathSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import type { Command } from 'commander';
import { EXIT } from '../../src/errors.js';
import { duration, flag, integer, option, usageError, type OptionValues } from '../../src/options/option-spec.js';
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { realClock } from '../../src/time/clock.js';
import { withSecretOptions } from '../check/stored-secrets.js';
import { reopenTarget } from '../open/open-target.js';
import { readRunHistory } from '../../runner/run/read-run.js';
import { clusters } from '../../runner/registry/built-ins.js';
import { withStoredLinks } from '../../runner/run/plan/parts.js';
import { useStoredPlugins } from '../../runner/run/plan/stored-plugins.js';
import { exitCodeOf } from '../../runner/run/judge/judge.js';
import { noteOtherFindings } from '../../runner/run/report.js';
import { runAndStore } from '../../runner/run/run.js';
import { Pool } from '../search/pool.js';
import type { RecordedRun } from '../search/shrink/real/attempt.js';
import { shrinkRun, shrunkFrom, type PlanSize, type ShrinkTask, type Shrunk } from '../search/shrink/shrink.js';
import { failureOf } from '../search/summary.js';
import { notice, type CliContext } from '../../runner/shared/context.js';
import { defined } from '../../runner/shared/defined.js';
import { parseFlags } from '../../runner/shared/load-options.js';
import { plural } from '../../runner/shared/text.js';
import { FILES, RunFolder } from '../../runner/store/run-folder.js';
import { commandWith } from './options.js';
import { MAX_TRIES, REAL_DEFAULTS, RealShrink } from './shrink-real.js';

const OPTIONS = {
  timeLimit: option({
    flag: '--time-limit <duration>',
    help: 'start no attempt after this long, and keep the smallest failing run found',
    defaultText: '60s in simulation, 30m on real nodes',
    parse: duration(1000),
  }),
  tries: option({
    flag: '--tries <n>',
    help: 'attempts to reproduce the failure with each fault schedule; real nodes only',
    defaultText: '3',
    parse: integer(1, MAX_TRIES),
  }),
  jobs: TEST_OPTIONS.jobs,
  results: TEST_OPTIONS.results,
  verbose: TEST_OPTIONS.verbose,
  json: option({ flag: '--json', help: 'print the result as JSON', parse: flag }),
} as const;

type ShrinkOptions = OptionValues<typeof OPTIONS>;

/** `faultline shrink`: reduces a failing run and stores the smaller run with its report. */
export function shrinkCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWith('shrink', OPTIONS)
    .argument('[run]', 'the folder of a stored run (default: latest in the results folder)')
    .action(async (named: string | undefined, flags: Record<string, unknown>) => {
      const options = parseFlags(OPTIONS, flags);
      const path = named ?? join(options.results ?? 'results', 'latest');
      // The path may be `latest`, which will point at the result.
      const folder = RunFolder.open(realpathSync(RunFolder.open(path).dir));
      const stored = withSecretOptions(folder.fullPlan(), context);
      const results = folder.results();
      noteOtherFindings('shrink', folder, results, context);
      if (stored.app !== undefined)
        throw usageError(
          `${path}: a run with --app cannot be shrunk, because it already shows the smallest round that failed`,
          'To narrow a failure down, repeat the test with --tests NAME. Add --nemesis none to see if it needs faults.',
        );
      const flag = stored.deployed === undefined ? `--cluster ${stored.cluster}` : `--${stored.cluster}`;
      if (stored.ownership.data === 'users')
        throw usageError(
          `${path}: a run with ${flag} cannot be shrunk, because that would test your system many times`,
          'Repeat the test on a private copy with --compose docker-compose.yml, and shrink that run.',
        );
      await useStoredPlugins(stored, context);
      const { target } = await reopenTarget(stored, context);
      const plan = withStoredLinks(target, stored);
      if (results.verdict !== 'invalid')
        throw usageError(`${path}: this run is ${results.verdict}, not invalid`, 'Only an invalid run can be shrunk.');
      const { history } = await readRunHistory(folder.path(FILES.history), plan);
      const run = { target, folder, plan, history, results };
      if (clusters[plan.cluster]?.virtual !== undefined) done(await shrinkSimulated(run, options, context));
      else done(await new RealShrink(run, { ...REAL_DEFAULTS, ...defined(options) }, context).run());
    });
}

async function shrinkSimulated(run: RecordedRun, options: ShrinkOptions, context: CliContext): Promise<number> {
  const { target, plan, history, results } = run;
  const { timeLimit = 60_000, jobs } = options;
  // A script has every operation, so it needs all events.
  const ops = [...history.events()];
  const task = {
    target,
    plan,
    ops,
    failure: failureOf(results),
    signal: context.signal,
    ...progress(context, timeLimit),
  };
  const shrunk = await inVirtualTime(task, jobs);
  if (context.terminal) context.err('\r\u001b[2K');
  if (context.signal.aborted) return EXIT.interrupted;
  if (shrunk !== undefined) return conclude(shrunk, run, options, context);
  const reason = task.enough()
    ? 'the time ran out before the failure was reproduced. Use a longer --time-limit.'
    : 'the failure could not be reproduced. Check that faultline replay produces the same history.';
  notice(context, `faultline: the run was not shrunk, because ${reason}`);
  return EXIT.unknown;
}

async function inVirtualTime(task: ShrinkTask, jobs = availableParallelism()): Promise<Shrunk | undefined> {
  await using pool = new Pool(jobs);
  return await shrinkRun(task, pool);
}

/** Returns callbacks that report progress on standard error and enforce the time limit. */
function progress(context: CliContext, limitMs: number): Pick<ShrinkTask, 'enough' | 'onTrial' | 'onPass'> {
  const clock = realClock();
  let size = '';
  const write = (trials: number): void => {
    if (context.terminal) context.err(`\r\u001b[2K${plural(trials, 'run')} tried${size}`);
  };
  return {
    enough: () => clock.now() / 1e6 > limitMs,
    onTrial: write,
    onPass: (_, smaller) => {
      if (size.endsWith(` ${words(smaller)}`)) return;
      size = `, left: ${words(smaller)}`;
      if (!context.terminal) notice(context, `reduced to ${words(smaller)}\n`);
    },
  };
}

function words({ operations, faults, nodes }: PlanSize): string {
  return `${plural(operations, 'client operation')}, ${plural(faults, 'fault')}, ${plural(nodes, 'node')}`;
}

/** Runs the shrunk plan once more and stores the result. */
async function conclude(
  shrunk: Shrunk,
  { target, folder }: RecordedRun,
  options: ShrinkOptions,
  context: CliContext,
): Promise<number> {
  const { before, after, trials } = shrunk;
  notice(context, `from ${words(before)} to ${words(after)}, in ${plural(trials, 'run')}\n`);
  const again = await runAndStore(
    target,
    shrunkFrom(folder.dir, shrunk.plan),
    { root: options.results, verbose: options.verbose, argv: ['shrink', folder.dir] },
    context,
  );
  if (options.json === true)
    context.out(`${JSON.stringify({ dir: again.folder.dir, before, after, trials, results: again.results })}\n`);
  return exitCodeOf(again.results);
}
