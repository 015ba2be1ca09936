import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { withReplayedHolds, withStartCommand, withTestFile } from '../../applications/entries/stored-run.js';
import { EXIT } from '../../src/errors.js';
import type { History } from '../../src/history/history.js';
import { flag, integer, option, usageError, type OptionValues } from '../../src/options/option-spec.js';
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { withSecretOptions } from '../check/stored-secrets.js';
import { requireConsent } from '../../targets/consent.js';
import { journalDigest } from '../../runner/formats/journal.js';
import { reopenTarget } from '../open/open-target.js';
import { clusters } from '../../runner/registry/built-ins.js';
import { withStoredLinks } from '../../runner/run/plan/parts.js';
import { useStoredPlugins } from '../../runner/run/plan/stored-plugins.js';
import { firstDifference } from '../../runner/run/course.js';
import { exitCodeOf, worstExitCode } from '../../runner/run/judge/judge.js';
import { noteUnkept } from '../../runner/run/keep-running.js';
import { readRunHistory } from '../../runner/run/read-run.js';
import { faultsOf } from '../../runner/run/record/script.js';
import { noteOtherFindings } from '../../runner/run/report.js';
import { runAndStore, type HeldRun, type StoreOptions } from '../../runner/run/run.js';
import type { Target } from '../../runner/run/target.js';
import { notice, type CliContext } from '../../runner/shared/context.js';
import { defined } from '../../runner/shared/defined.js';
import { parseFlags } from '../../runner/shared/load-options.js';
import { version } from '../../runner/shared/version.js';
import { adminNames } from '../../runner/store/fault-names.js';
import { FILES, RunFolder } from '../../runner/store/run-folder.js';
import { hasEndedEarly } from '../../runner/store/run-row.js';
import type { StoredPlan, StoredResults } from '../../runner/store/schema.js';
import { scriptRound } from '../../runner/store/script.js';
import { isOpenEnded } from '../../runner/store/timing.js';
import { earlierRun, type EarlierRun } from '../../runner/store/earlier-run.js';
import { failureOfHolds, hasRecurred, recurrenceText } from '../check/recurrence.js';
import { withPinnedPoints } from '../search/shrink/pinned-points.js';
import { commandWith } from './options.js';

const OPTIONS = {
  times: option({
    flag: '--times <n>',
    help: 'replay at most this many times, stopping when the failure recurs; real nodes only',
    defaultText: '1',
    parse: integer(1, 1000),
  }),
  whole: option({
    flag: '--whole',
    help: 'with --app, repeat the faults and the random rounds too, even if every failure has a hold',
    parse: flag,
  }),
  keepRunning: option({
    flag: '--keep-running',
    help: 'keep the nodes of the last replay up after its verdict, until Ctrl-C',
    defaultText: 'as in the stored run',
    parse: flag,
  }),
  start: {
    ...TEST_OPTIONS.start,
    help: 'start the application of a run with --start by this command',
    defaultText: 'as in the stored run',
  },
  startIn: { ...TEST_OPTIONS.startIn, defaultText: 'as in the stored run' },
  yesHarmIt: TEST_OPTIONS.yesHarmIt,
  results: TEST_OPTIONS.results,
  verbose: TEST_OPTIONS.verbose,
  json: option({ flag: '--json', help: 'print one JSON document per run', parse: flag }),
} as const;

/**
 * `faultline replay`: repeats a stored run. A simulation reproduces the history byte for byte. On real nodes, the same
 * faults are injected at the same times. An application that failed only at holds gets only those.
 */
export function replayCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWith('replay', OPTIONS)
    .argument('[run]', 'the folder of a stored run (default: latest in the results folder)')
    .action(async (named: string | undefined, flags: Record<string, unknown>) => {
      const options = parseFlags(OPTIONS, flags);
      const path = named ?? join(options.results ?? 'results', 'latest');
      // The path may be `latest`, which will point at the replay.
      const folder = RunFolder.open(realpathSync(RunFolder.open(path).dir));
      const earlier = earlierRun(folder, context);
      noteOtherFindings('replay', folder, earlier.results, context);
      const stored = {
        ...withSecretOptions(folder.fullPlan(), context),
        ...defined({ keepRunning: options.keepRunning }),
      };
      const found = withTestFile(stored, folder, earlier, context);
      const whole = withStartCommand(found, options, context);
      await useStoredPlugins(whole, context);
      const replayed = { dir: folder.dir, results: earlier.results ?? {} };
      const plan = await withReplayedHolds(whole, replayed, options.whole === true);
      const { target, layout } = await reopenTarget(plan, context, options.yesHarmIt);
      const { attach, kube } = plan.deployed?.deployment ?? {};
      const nemesis = [...plan.nemeses, ...adminNames(plan)];
      const time = isOpenEnded(plan) ? undefined : plan.timeMs;
      if (layout !== undefined && nemesis.length > 0)
        requireConsent({ attach, kube, nemesis, time }, layout, { ...flags, attach, kube });
      noteUnkept([plan], context);
      const replay = clusters[plan.cluster]?.virtual === undefined ? replayLive : replayVirtual;
      done(await replay({ ...earlier, folder, target }, withStoredLinks(target, plan), options, context));
    });
}

type ReplayOptions = OptionValues<typeof OPTIONS>;

interface Original extends EarlierRun {
  readonly folder: RunFolder;
  readonly target: Target;
}

/** Runs the plan again and compares the two histories. */
async function replayVirtual(
  original: Original,
  plan: StoredPlan,
  options: ReplayOptions,
  context: CliContext,
): Promise<number> {
  const { folder, run } = original;
  // A history that cannot be compared is reported before anything is stored.
  await historyIn(folder, plan);
  const again = await repeat({ ...plan, origin: plan.origin ?? folder.dir }, original, options, context);
  const digestOf = (stored: RunFolder): Promise<string> => journalDigest(stored.path(FILES.history));
  const isIdentical = (await digestOf(folder)) === (await digestOf(again.folder));
  const difference = isIdentical
    ? undefined
    : firstDifference(await historyIn(folder, plan), await historyIn(again.folder, plan));
  if (difference === undefined) {
    const how = isIdentical ? 'byte for byte' : 'apart from notes and wording';
    notice(context, `the same history, ${how}: ${again.results.events} events\n`);
    return exitCodeOf(again.results);
  }
  const by = run.version ?? version();
  const why =
    by === version()
      ? 'the code has changed since, or the run was cut short'
      : `the run was recorded by faultline ${by}, and this is ${version()}`;
  notice(context, `the history differs from event ${difference} on: ${why}\n`);
  return worstExitCode([exitCodeOf(again.results), EXIT.unknown]);
}

async function historyIn(folder: RunFolder, plan: StoredPlan): Promise<History> {
  const { history } = await readRunHistory(folder.path(FILES.history), plan);
  return history;
}

/** Injects the same faults at the same times. The timing of clients and the network is not reproducible. */
async function replayLive(
  original: Original,
  plan: StoredPlan,
  options: ReplayOptions,
  context: CliContext,
): Promise<number> {
  const { results = {} } = original;
  const { times = 1 } = options;
  const hasOnlyHolds = plan.stepping?.isAll === true;
  const scripted = { ...(hasOnlyHolds ? plan : await withRecordedFaults(plan, original)), command: '' };
  const before = hasOnlyHolds ? failureOfHolds(plan) : results;
  const replays: StoredResults[] = [];
  const isLast = (all: readonly StoredResults[]): boolean => all.length === times || hasRecurred(before, all);
  let hold: HeldRun['hold'];
  while (!isLast(replays) && hold === undefined && !context.signal.aborted) {
    if (times > 1) context.err(`\nreplay ${replays.length + 1} of ${times}\n`);
    const again = await repeat(scripted, original, options, context, (latest) => isLast([...replays, latest]));
    replays.push(again.results);
    hold = again.hold;
  }
  const code = worstExitCode(replays.map((replay) => exitCodeOf(replay)));
  if (context.signal.aborted && hold === undefined) return EXIT.interrupted;
  const recurrence = recurrenceText(before, replays, hasOnlyHolds);
  if (recurrence !== undefined) notice(context, `\n${recurrence}`);
  await hold?.();
  return code;
}

async function withRecordedFaults(plan: StoredPlan, { folder, results }: Original): Promise<StoredPlan> {
  const history = await historyIn(folder, plan);
  const faults = plan.script?.round?.steps ?? faultsOf(history);
  // A violation may have ended the load before its first fault.
  const isCutShort = results !== undefined && hasEndedEarly(results);
  // An application's races need no faults.
  if (faults.length === 0 && !isCutShort && plan.app === undefined)
    throw usageError(
      `${folder.dir}: this run has no faults to replay`,
      'Use faultline test --seed to repeat its plan.',
    );
  // Rounds are played again, because the leader will not be the same node at the same time.
  if (plan.rounds !== undefined) return { ...withPinnedPoints(plan, history), origin: folder.dir };
  // A load without --time goes on beyond its usual length while faults are owed.
  const lastMs = faults.reduce((most, { to }) => Math.max(most, Math.ceil(to.atMs)), 0);
  const timeMs = plan.mayRunLonger === true ? Math.max(plan.timeMs, lastMs) : plan.timeMs;
  return { ...plan, timeMs, script: { ...plan.script, round: scriptRound(faults) }, origin: folder.dir };
}

async function repeat(
  plan: StoredPlan,
  { folder, target }: Original,
  options: ReplayOptions,
  context: CliContext,
  keepIf?: StoreOptions['keepIf'],
) {
  const run = await runAndStore(
    target,
    plan,
    { root: options.results, verbose: options.verbose, argv: ['replay', folder.dir], ...defined({ keepIf }) },
    context,
  );
  if (options.json === true) context.out(`${JSON.stringify({ dir: run.folder.dir, results: run.results })}\n`);
  return run;
}
