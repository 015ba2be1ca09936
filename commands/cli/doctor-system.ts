import { rmSync } from 'node:fs';
import type { ClusterProvider } from '../../src/control/provider.js';
import { EXIT } from '../../src/errors.js';
import { usageError } from '../../src/options/option-spec.js';
import { NS_PER_MS, realClock } from '../../src/time/clock.js';
import { impliesSystem } from '../../targets/own-nodes.js';
import type { Resolved, TargetOptions } from '../../targets/resolve.js';
import { examinationOf, examineTask, newFolder } from '../doctor/examine-system.js';
import { isFailure, neverChecked, type DoctorFinding } from '../doctor/finding.js';
import { groupsRemark } from '../doctor/groups.js';
import { racesFinding } from '../doctor/races.js';
import { tryNamespaces, type FirstTry } from '../doctor/try-namespaces.js';
import { targetResolver } from '../open/open-target.js';
import { clusters } from '../../runner/registry/built-ins.js';
import { hasLocalProcesses } from '../../runner/registry/cluster-facts.js';
import { runTask } from '../../runner/run/controller/outside.js';
import { planRun } from '../../runner/run/plan/plan.js';
import type { Target } from '../../runner/run/target.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { notice, printLine, showProgress, type CliContext } from '../../runner/shared/context.js';
import { lookUp } from '../../runner/shared/suggest.js';
import { ruleOutFullDisk } from '../../runner/shared/full-disk.js';
import { hang, hangCommand, plural, shellWord, wrap } from '../../runner/shared/text.js';
import { textWidth } from '../../runner/shared/answer.js';
import { TEST_OPTIONS, type TestOptions } from '../../src/options/test-options.js';
import { lookForLeftovers } from '../doctor/leftovers.js';
import { examiner } from '../doctor/examiner.js';
import { pluginFlags } from '../../runner/shared/plugin-files.js';
import { findingText } from './doctor-text.js';

/** The options of `faultline doctor --system`. */
export interface AdapterOptions {
  readonly system: string;
  readonly client?: string | undefined;
  readonly cluster?: readonly string[] | undefined;
  readonly links?: TestOptions['links'];
  readonly nodes?: number | undefined;
  readonly workload?: readonly string[] | undefined;
  readonly option?: Readonly<Record<string, unknown>> | undefined;
  readonly verbose?: boolean | undefined;
  readonly json?: boolean | undefined;
}

/** The findings that are about the adapter as a whole, and are not failures. */
interface Remarks {
  readonly races: DoctorFinding | undefined;
  readonly links: DoctorFinding | undefined;
}

/**
 * Checks the adapter of a system with each of its workloads, and prints each failure as soon as it is found. The exit
 * code is 1 if a check failed.
 */
export async function examineAdapter(asked: AdapterOptions, context: CliContext): Promise<number> {
  const provider = providerFor(asked);
  const { target, options } = await optionsFor(asked, provider, context);
  const plans = plansFor(target, options);
  const mentionLeftovers = lookForLeftovers(provider, context);
  const tries: FirstTry[] = [];
  for (const plan of plans) tries.push(await examinePlan(target, plan, asked, context));
  const findings = tries.flatMap((firstTry) => firstTry.findings);

  const [plan] = plans;
  const [firstTry] = tries;
  const links = plan && firstTry && (await linksAdvice(target, plan, firstTry, context));
  const races = plan && (await racesAdvice(target, plan, options, findings, context));
  printConclusion(findings, { races, links }, asked, context);
  await mentionLeftovers();
  return findings.some(isFailure) ? EXIT.invalid : EXIT.valid;
}

function providerFor({ cluster = ['local'] }: AdapterOptions): ClusterProvider {
  const provider = lookUp('cluster', cluster[0] ?? 'local', clusters);
  const startsRealNodes = provider.virtual === undefined && provider.hosts !== true;
  if (cluster.length === 1 && startsRealNodes) return provider;
  throw usageError(
    `--cluster ${cluster.join(',')}: checking an adapter needs exactly one cluster of processes or containers`,
    'Use --cluster local or docker.',
  );
}

/** The options of a run without faults. */
async function optionsFor(asked: AdapterOptions, provider: ClusterProvider, context: CliContext): Promise<Resolved> {
  const named = { system: asked.system, cluster: provider.name, client: asked.client };
  const { target, options } = await targetResolver(context)(named);
  const { links, option, workload = ['all'], nodes = target.system.nodes ?? 3 } = asked;
  return { target, options: { ...options, nemesis: ['none'], links, option, workload, nodes } };
}

/** Plans one run for each requested workload. */
function plansFor(target: Target, options: TargetOptions): readonly StoredPlan[] {
  // Workloads take turns across runs, so as many runs as the system has workloads cover all the requested ones.
  const names = new Set(target.system.workloads.map((_, number) => planRun(target, options, 1, number).workload));
  return [...names].map((name) => planRun(target, { ...options, workload: [name] }, 1, 0));
}

/** Runs the checks of one workload, with a progress line between the findings. */
async function examinePlan(
  target: Target,
  plan: StoredPlan,
  asked: AdapterOptions,
  context: CliContext,
): Promise<FirstTry> {
  const title = titleOf(plan);
  if (asked.verbose === true && asked.json !== true) printLine(context, title);
  showProgress(context, `Checking ${title}`);

  const dir = newFolder();
  const clock = realClock();
  const startNs = clock.now();
  const findings: DoctorFinding[] = [];
  let answeredMs = 0;
  const receive = (finding: DoctorFinding): void => {
    showProgress(context, '');
    if (isFailure(finding)) ruleOutFullDisk(finding.detail, dir, hasLocalProcesses(plan.cluster));
    if (finding.check === 'answers') answeredMs = (clock.now() - startNs) / NS_PER_MS;
    const heading = findings.some(isFailure) ? undefined : `Not ready: ${title}`;
    findings.push(finding);
    printFinding(finding, heading, asked, context);
    showProgress(context, `Checking ${title}: ${findings.length} done`);
  };
  try {
    await runTask(target, examineTask, examinationOf(plan, dir), receive, context.signal);
  } finally {
    showProgress(context, '');
  }

  if (findings.some(isFailure)) notice(context, `The data and logs of the nodes are in ${dir}`);
  else rmSync(dir, { recursive: true, force: true });
  return { findings, answeredMs };
}

/** "paxos, workload register, 3 nodes (local, links: relays)" */
function titleOf({ system, workload, nodes, cluster, links }: StoredPlan): string {
  const size = nodes === 1 ? 'one node' : `${nodes} nodes`;
  const place = links === undefined ? cluster : `${cluster}, links: ${links}`;
  return `${system}, workload ${workload}, ${size} (${place})`;
}

/** Without --json or --verbose, only a failure is printed, below `heading` if there is one. */
function printFinding(
  finding: DoctorFinding,
  heading: string | undefined,
  { json, verbose }: AdapterOptions,
  context: CliContext,
): void {
  if (json === true) {
    context.out(`${JSON.stringify(finding)}\n`);
    return;
  }
  if (verbose !== true) {
    if (!isFailure(finding)) return;
    if (heading !== undefined) printLine(context, heading);
  }
  context.out(`${findingText(finding, textWidth(context.columns))}\n`);
}

/** If relays were used although nobody asked for them, says why, or what happens in namespaces. */
async function linksAdvice(
  target: Target,
  plan: StoredPlan,
  first: FirstTry,
  context: CliContext,
): Promise<DoctorFinding | undefined> {
  const hasRelaysByDefault = plan.links === 'relays' && plan.linksNote !== undefined;
  if (!hasRelaysByDefault || target.system.links === 'relays') return undefined;
  const dir = newFolder();
  showProgress(context, `Trying ${plan.system} in namespaces`);
  try {
    return await tryNamespaces(target, examinationOf({ ...plan, links: 'packets' }, dir), first, context.signal);
  } finally {
    showProgress(context, '');
    rmSync(dir, { recursive: true, force: true });
  }
}

/** Says whether a default run would steer elections, unless the adapter has failed a check. */
async function racesAdvice(
  target: Target,
  plan: StoredPlan,
  options: TargetOptions,
  findings: readonly DoctorFinding[],
  context: CliContext,
): Promise<DoctorFinding | undefined> {
  if (findings.some(isFailure)) return undefined;
  const host = await examiner(context)(target, { ...options, dryRun: true });
  return racesFinding(target, plan, host, findings);
}

function printConclusion(
  findings: readonly DoctorFinding[],
  remarks: Remarks,
  asked: AdapterOptions,
  context: CliContext,
): void {
  if (asked.json !== true) {
    context.out(`${conclusion(findings, remarks, asked, textWidth(context.columns)).join('\n')}\n`);
    return;
  }
  for (const remark of [remarks.races, remarks.links]) {
    if (remark !== undefined) context.out(`${JSON.stringify(remark)}\n`);
  }
}

function conclusion(
  findings: readonly DoctorFinding[],
  { races, links }: Remarks,
  asked: AdapterOptions,
  width: number,
): readonly string[] {
  const failed = findings.filter(isFailure).length;
  const skipped = findings.filter(({ status }) => status === 'not-checked');
  const passed = plural(findings.length - failed - skipped.length, 'check');
  const more = asked.verbose === true ? '' : ' Add --verbose to see every check.';
  const linksLines = [...hang('Links: ', links?.detail ?? '', width), ...hang('       ', links?.remedy ?? '', width)];
  if (failed > 0) {
    const counts = `${passed} passed, ${failed} failed, ${skipped.length} skipped.${more}`;
    return ['', ...wrap(counts, width), ...linksLines];
  }
  // With --verbose, the skipped checks have been printed already.
  const unshown = asked.verbose === true ? [] : neverChecked(findings);
  return [
    ...hang('Ready: ', `the adapter of ${asked.system} passed ${passed}.${more}`, width),
    ...new Set(unshown.map((finding) => findingText(finding, width))),
    ...hang('Groups: ', groupsRemark(findings), width),
    ...hang('Races: ', races?.detail ?? '', width),
    ...linksLines,
    ...hangCommand('Next:  ', testCommand(asked), width),
  ];
}

/** The command that tests the same setup under faults. */
function testCommand(asked: AdapterOptions): string {
  const { client, cluster, links, nodes, workload, option = {} } = asked;
  const system = impliesSystem(asked) ? undefined : asked.system;
  const flags = Object.entries({ system, client, cluster, links, nodes, workload }).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, String(value)],
  );
  const settings = TEST_OPTIONS.option.format(option).flatMap((setting) => ['-o', setting]);
  return `faultline test${pluginFlags()} ${[...flags, ...settings].map(shellWord).join(' ')}`;
}
