import { messageOf } from '../../src/errors.js';
import { leastLoadMs, LONGEST_FAULT } from '../../src/plugin/limits.js';
import { isBuiltInNemesis } from '../registry/built-ins.js';
import { replacedParts } from '../registry/registered.js';
import { withMeaning } from '../report/console/plain-faults.js';
import { Progress } from '../report/console/progress.js';
import { isLive, wantsColor } from '../shared/style.js';
import { summaryText, type SummaryOptions } from '../report/console/summary.js';
import { restCommand } from '../report/rounds.js';
import type { NextStep } from '../shared/answer.js';
import { messageWidth, notice, type CliContext } from '../shared/context.js';
import { reportFailure } from '../shared/failure.js';
import { diskError } from '../shared/full-disk.js';
import { andList, formatDuration, plural, printable, shellWord } from '../shared/text.js';
import { testedText } from '../report/tested.js';
import { systemName } from '../store/deployed.js';
import { failedHolds } from '../store/failed-holds.js';
import { faultNames } from '../store/fault-names.js';
import { assumedElectionMs, expectedLoadMs } from '../store/round-length.js';
import { FILES, otherFindingsOf, type RunFolder } from '../store/run-folder.js';
import type { StoredPlan, StoredResults } from '../store/schema.js';
import { clientNodesOf } from '../store/tiers.js';
import { awaitsFailover, isOpenEnded } from '../store/timing.js';
import { NodeNames } from '../store/node-names.js';
import { keepsDataOf, keptFilesOf } from './node-files.js';
import { contendedLoad } from './plan/portfolio.js';
import type { JudgedRun } from './report-pages.js';
import { relativePath } from '../shared/paths.js';
import type { Target } from './target.js';
import type { TargetTraits } from './target-traits.js';

/** A run that has been checked and stored. */
export interface FinishedRun {
  readonly folder: RunFolder;
  readonly plan: StoredPlan;
  readonly results: StoredResults;
}

/** Writes the pages of a run. A failure is reported and does not change the verdict. */
export async function reportRun(folder: RunFolder, judged: JudgedRun, context: CliContext): Promise<void> {
  try {
    // Loaded on demand, so that the start of a run does not wait for it.
    const { writePages } = await import('./report-pages.js');
    await writePages(folder, judged);
  } catch (error) {
    // A run on a read-only disk can still be checked.
    if (diskError(error) !== undefined && !messageOf(error).includes('EROFS')) reportFailure(error, context);
    else notice(context, `faultline: could not write the report: ${messageOf(error)}`);
  }
}

/** The answer of a stored run for the console, with its pages and the command that repeats it. */
export function runSummary(run: FinishedRun, options: SummaryOptions): string {
  return summaryText(run.results, nextSteps(run), { ...options, tested: testedText(run.plan) });
}

/** The pages of a run, and the command that repeats it. */
export function nextSteps({ folder, plan, results }: FinishedRun): readonly NextStep[] {
  const page = (label: string, ...files: string[]): readonly NextStep[] =>
    files
      .filter((file) => folder.has(file))
      .slice(0, 1)
      .map((file) => [label, shortPath(folder.path(file))]);
  const run = shellWord(shortPath(folder.dir));
  // On real nodes, `replay` repeats the recorded faults and holds, so it needs some.
  const isRepeatable = plan.world !== undefined || results.faults.length > 0 || failedHolds(results).length > 0;
  const replays = results.verdict === 'invalid' && isRepeatable;
  const data = keepsDataOf(plan, results) ? keptFilesOf(folder) : undefined;
  const rest = restCommand(plan, results);
  const whole = plan.stepping?.isAll === true && results.verdict !== 'invalid' ? plan.origin : undefined;
  return [
    ...(rest === undefined ? [] : [['the rest', rest] as const]),
    ...(whole === undefined ? [] : [['full run', wholeReplayCommand(whole)] as const]),
    ...page('report', FILES.report),
    ...page('why', 'explain.html', 'messages.html'),
    ...(data === undefined ? [] : [['data', data] as const]),
    ['repeat', replays ? replayCommand(folder.dir) : plan.command],
    ...(results.verdict === 'invalid' && plan.deployed ? [['share', `faultline bundle ${run}`] as const] : []),
  ];
}

/** Tells the user of a command for one life, such as `replay`, how to apply it to the other findings of the run. */
export function noteOtherFindings(
  command: string,
  folder: RunFolder,
  results: Partial<StoredResults> | undefined,
  context: CliContext,
): void {
  const others = otherFindingsOf(folder, results ?? {});
  if (others.length === 0) return;
  const lines = others.map(
    ({ name, dir }) => `  ${printable(name)}: faultline ${command} ${shellWord(shortPath(dir))}`,
  );
  notice(context, ['This is the life with the first finding of its run. For the others, use:', ...lines].join('\n'));
}

export function replayCommand(dir: string): string {
  return `faultline replay ${shellWord(shortPath(dir))}`;
}

/** The command that repeats all of a stored run, even if its holds would show every failure. */
export function wholeReplayCommand(dir: string): string {
  return `${replayCommand(dir)} --whole`;
}

/** A path relative to the working directory if it lies below it. */
export function shortPath(path: string): string {
  const short = relativePath('.', path);
  return short.startsWith('..') ? path : short || '.';
}

/** The lines that are printed before a run starts. */
export function headerText(target: Target, plan: StoredPlan, folder: RunFolder, runId: string): string {
  const short = shortLoadText(plan);
  return [
    ...target.test.introduction(target, plan, runId),
    ...replacedParts(),
    ...(short === undefined ? [] : [`faultline: ${short}`]),
    `The run is stored in ${shortPath(folder.dir)}\n`,
  ].join('\n');
}

/** Introduces a run by its system, its workload and its faults. */
export function workloadIntroduction(target: Target, plan: StoredPlan, runId: string): readonly string[] {
  return [
    ...subjectLines(plan),
    ...(plan.hasFollowers === true ? ['Beside it, a follower at each node watches a log of changes.'] : []),
    faultsLine(plan),
    ...linksLines(plan),
    ...target.describe(plan, runId),
    ...scheduleLines(plan),
    ...fewerClientsLines(plan, target.traits),
    ...lengthLines(plan, target.traits),
  ];
}

function subjectLines(plan: StoredPlan): readonly string[] {
  const { nodes, cluster, workload, seed, bugs } = plan;
  const where = cluster === 'local' ? plural(nodes, 'local node') : `${plural(nodes, 'node')} (${cluster})`;
  const subject = `Testing ${systemName(plan)} on ${where} with the ${workload} workload and seed ${seed}.`;
  if (bugs.length === 0) return [subject];
  const planted = bugs.length === 1 ? `bug ${andList(bugs)} is` : `bugs ${andList(bugs)} are`;
  return [subject, `The planted ${planted} switched on.`];
}

/** The names are explained on real nodes, where a user's first run takes place. */
function faultsLine(plan: StoredPlan): string {
  const isExplained = (name: string): boolean => plan.world === undefined && isBuiltInNemesis(name);
  const names = faultNames(plan).map((name) => (isExplained(name) ? withMeaning(name) : name));
  return `Planned faults: ${names.join(', ') || 'none'}${faultLengthText(plan)}.`;
}

/** The usual schedule needs no mention. */
function scheduleLines({ schedule, script, part }: StoredPlan): readonly string[] {
  if (part !== undefined) return [`It plays part ${part.part} of ${part.of} of the schedule "${schedule?.join(',')}".`];
  if (schedule === undefined || script !== undefined || schedule.join() === 'mixed') return [];
  return [`The faults follow the schedule "${schedule.join(',')}" (see faultline schedules).`];
}

/** Rounds need built-in faults, and have more clients. A user who swaps in a nemesis would not expect the change. */
function fewerClientsLines(plan: StoredPlan, traits: TargetTraits): readonly string[] {
  const { nemeses, rounds, schedule, world, nodes, concurrency } = plan;
  const mayHaveLostRounds = rounds === undefined && schedule === undefined && world === undefined && nodes > 1;
  if (!mayHaveLostRounds || nemeses.length === 0 || nemeses.some(isBuiltInNemesis)) return [];
  const inRounds = contendedLoad(plan, traits, clientNodesOf(plan).length, false).concurrency;
  if (inRounds === concurrency) return [];
  return [
    `schedule: independent, because rounds need built-in faults. It has ${plural(concurrency, 'client')}; ` +
      `for as many as in rounds, use --concurrency ${inRounds}.`,
  ];
}

/** Gives the first estimate of a load that may take minutes. The progress line corrects it. */
export function lengthLines(plan: StoredPlan, traits: TargetTraits): readonly string[] {
  const { timing } = plan;
  if (timing === undefined || !awaitsFailover(plan) || timing.declared?.by === 'electionTimeoutMs') return [];
  const { declared } = timing;
  const load = formatDuration(expectedLoadMs(plan));
  const election = formatDuration(assumedElectionMs(plan));
  const basis = declared === undefined ? `if a failover takes ${election}` : `because ${declared.by} is ${election}`;
  return [[`length: about ${load} of load, ${basis}.`, ...blindProbeLines(plan, traits)].join(' ')];
}

/** Says why a system that names no leader takes longer. */
export function blindProbeLines(plan: StoredPlan, { remedies }: TargetTraits): readonly string[] {
  const { timing } = plan;
  if (timing === undefined || !awaitsFailover(plan) || timing.declared !== undefined || timing.namesLeader) return [];
  const quiet = formatDuration(timing.quietMs);
  const most = formatDuration(2 * timing.quietMs);
  return [
    `No leader is known, so every node is taken away for ${quiet} to provoke a failover, ` +
      `or for up to ${most} if the writes stop. With ${remedies.status}, faults can aim at the leader instead.`,
  ];
}

/** Says what the network between local nodes cannot do, and why. */
function linksLines({ links, linksNote }: StoredPlan): readonly string[] {
  if (links !== 'relays') return linksNote === undefined ? [] : [linksNote];
  const reason = linksNote === undefined ? '' : `, because ${linksNote}`;
  return [`The nodes talk through TCP relays${reason}. Relays can cut and slow connections, but cannot lose packets.`];
}

/** The bugs that are switched on, for the end of a line; empty if there are none. */
export function bugsText({ bugs }: StoredPlan): string {
  return bugs.length === 0 ? '' : `, bugs: ${bugs.join(', ')}`;
}

/**
 * The length of the faults and of the load phase, for the first line of a run; empty if faults have the usual length.
 */
export function faultLengthText({ faultLengthMs, timeMs, rounds }: StoredPlan): string {
  if (rounds !== undefined || faultLengthMs === undefined) return '';
  const most = formatDuration(faultLengthMs * LONGEST_FAULT);
  return `, each for ${formatDuration(faultLengthMs)} to ${most}, in ${formatDuration(timeMs)} of load`;
}

/** A warning, with the remedy, if the load phase is too short for a fault of the requested length. */
export function shortLoadText({ faultLengthMs, timeMs, script }: StoredPlan): string | undefined {
  if (faultLengthMs === undefined || script !== undefined || timeMs >= leastLoadMs(faultLengthMs)) return undefined;
  const load = formatDuration(timeMs);
  const fault = formatDuration(faultLengthMs);
  const least = Math.ceil(leastLoadMs(faultLengthMs) / 1000);
  const remedy = `use --time ${least}s or more, or a shorter --fault-length`;
  return `the load phase of ${load} is too short for a fault of ${fault}: ${remedy}`;
}

/** The progress line of a run, on standard error. */
export function progressOf(plan: StoredPlan, context: CliContext): Progress {
  return new Progress({
    write: (text) => context.err(text),
    onLine: context.progress,
    terminal: isLive(context.environment, context.terminal),
    columns: () => context.columns,
    color: hasColor(context),
    logWidth: messageWidth(context),
    totalMs: isOpenEnded(plan) ? expectedLoadMs(plan) : plan.timeMs,
    isOpenEnded: isOpenEnded(plan),
    playsOnce: plan.playsOnce,
    traits: plan.nemesisTraits,
    names: NodeNames.ofPlan(plan),
  });
}

/** The layout of a summary on standard error. */
export function summaryOptions(context: CliContext, verbose?: boolean): SummaryOptions {
  return { columns: context.columns, color: hasColor(context), verbose };
}

/** Whether messages are in color. */
export function hasColor({ environment, terminal }: CliContext): boolean {
  return wantsColor(environment, terminal);
}
