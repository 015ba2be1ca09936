import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EXIT } from '../../src/errors.js';
import { usageError } from '../../src/options/option-spec.js';
import { NS_PER_MS, realClock } from '../../src/time/clock.js';
import { targetResolver } from '../deployed/resolve.js';
import { examinationOf, examineTask } from '../doctor/examine-system.js';
import type { DoctorFinding } from '../doctor/finding.js';
import { racesFinding } from '../doctor/races.js';
import { tryNamespaces, type FirstTry } from '../doctor/try-namespaces.js';
import { clusters } from '../registry/built-ins.js';
import { runTask } from '../run/controller/outside.js';
import { planRun } from '../run/plan/plan.js';
import { partsOf, targetOf } from '../run/plan/target.js';
import type { StoredPlan } from '../store/schema.js';
import { notice, printLine, showProgress, type CliContext } from '../shared/context.js';
import { lookUp } from '../shared/suggest.js';
import { ruleOutFullDisk } from '../shared/full-disk.js';
import { hang, printableLines, hangCommand, plural, shellWord, wrap } from '../shared/text.js';
import { textWidth } from '../shared/answer.js';
import { TEST_OPTIONS, type TestOptions } from '../../src/options/test-options.js';
import { lookForLeftovers } from '../doctor/leftovers.js';
import { examiner } from '../doctor/examiner.js';
import { pluginFlags } from '../shared/plugin-files.js';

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

const MARKS = { ok: 'ok', failed: 'FAILED', 'not-checked': 'skipped' } as const;

/**
 * Checks the adapter of a system with each of its workloads, and prints each failure as soon as it is found. The exit
 * code is 1 if a check failed.
 */
export async function examineAdapter(asked: AdapterOptions, context: CliContext): Promise<number> {
  const { cluster = ['local'], json = false } = asked;
  const provider = lookUp('cluster', cluster[0] ?? 'local', clusters);
  if (cluster.length !== 1 || provider.virtual !== undefined || provider.hosts === true)
    throw usageError(
      `--cluster ${cluster.join(',')}: checking an adapter needs exactly one cluster of processes or containers`,
      'Use --cluster local or docker.',
    );
  const target = await targetResolver(context)({ system: asked.system, cluster: provider.name, client: asked.client });
  const { system } = targetOf(target);
  const { links, option, workload = ['all'], nodes = system.nodes ?? 3 } = asked;
  const options = { ...target, nemesis: ['none'], links, option, workload, nodes };
  // Workloads take turns across runs, so one plan per workload covers all the requested ones.
  const names = new Set(system.workloads.map((_, number) => planRun(options, 1, number).workload));
  const plans = [...names].map((name) => planRun({ ...options, workload: [name] }, 1, 0));
  const mentionLeftovers = lookForLeftovers(provider, context);
  const tries: FirstTry[] = [];
  for (const plan of plans) tries.push(await examinePlan(plan, asked, context));
  const findings = tries.flatMap((one) => one.findings);
  const advice = plans[0] && tries[0] && (await linksAdvice(plans[0], tries[0], context));
  const races =
    plans[0] === undefined || findings.some(isFailure)
      ? undefined
      : racesFinding(plans[0], system, await examiner(context)({ ...options, dryRun: true }), findings);
  if (!json) context.out(`${conclusion(findings, { advice, races }, asked, textWidth(context.columns)).join('\n')}\n`);
  else for (const one of [races, advice]) if (one !== undefined) context.out(`${JSON.stringify(one)}\n`);
  await mentionLeftovers();
  return findings.some(isFailure) ? EXIT.invalid : EXIT.valid;
}

/** Runs the checks of one workload, with a progress line between the findings. */
async function examinePlan(plan: StoredPlan, asked: AdapterOptions, context: CliContext): Promise<FirstTry> {
  const { json = false, verbose = false } = asked;
  const size = plan.nodes === 1 ? 'one node' : `${plan.nodes} nodes`;
  const links = plan.links === undefined ? '' : `, links: ${plan.links}`;
  const title = `${plan.system}, workload ${plan.workload}, ${size} (${plan.cluster}${links})`;
  const findings: DoctorFinding[] = [];
  const clock = realClock();
  const startNs = clock.now();
  let answeredMs = 0;
  const receive = (finding: DoctorFinding): void => {
    showProgress(context, '');
    if (isFailure(finding)) ruleOutFullDisk(finding.detail, dir, plan.cluster === 'local');
    if (finding.check === 'answers') answeredMs = (clock.now() - startNs) / NS_PER_MS;
    if (!json && !verbose && isFailure(finding) && !findings.some(isFailure)) printLine(context, `Not ready: ${title}`);
    findings.push(finding);
    if (json) context.out(`${JSON.stringify(finding)}\n`);
    else if (verbose || isFailure(finding)) context.out(`${findingText(finding, textWidth(context.columns))}\n`);
    showProgress(context, `Checking ${title}: ${findings.length} done`);
  };
  if (verbose && !json) printLine(context, title);
  showProgress(context, `Checking ${title}`);
  const dir = newFolder();
  await runTask(examineTask, examinationOf(plan, dir), receive, context.signal).finally(() =>
    showProgress(context, ''),
  );
  if (findings.some(isFailure)) notice(context, `The data and logs of the nodes are in ${dir}`);
  else rmSync(dir, { recursive: true, force: true });
  return { findings, answeredMs };
}

/** If relays were used although nobody asked for them, says why, or what happens in namespaces. */
async function linksAdvice(plan: StoredPlan, first: FirstTry, context: CliContext): Promise<DoctorFinding | undefined> {
  if (plan.links !== 'relays' || plan.linksNote === undefined || partsOf(plan).system.links === 'relays')
    return undefined;
  const dir = newFolder();
  showProgress(context, `Trying ${plan.system} in namespaces`);
  try {
    return await tryNamespaces(examinationOf({ ...plan, links: 'packets' }, dir), first, context.signal);
  } finally {
    showProgress(context, '');
    rmSync(dir, { recursive: true, force: true });
  }
}

export function newFolder(): string {
  const dir = mkdtempSync(join(tmpdir(), 'faultline-doctor-'));
  // The system may run as another user, who must be able to reach its subfolder.
  chmodSync(dir, 0o711);
  return dir;
}

export function isFailure({ status }: DoctorFinding): boolean {
  return status === 'failed';
}

function conclusion(
  findings: readonly DoctorFinding[],
  { advice, races }: Readonly<Record<'advice' | 'races', DoctorFinding | undefined>>,
  asked: AdapterOptions,
  width: number,
): readonly string[] {
  const failed = findings.filter(isFailure).length;
  const skipped = findings.filter(({ status }) => status === 'not-checked');
  const passed = plural(findings.length - failed - skipped.length, 'check');
  const more = asked.verbose === true ? '' : ' Add --verbose to see every check.';
  const links = [...hang('Links: ', advice?.detail ?? '', width), ...hang('       ', advice?.remedy ?? '', width)];
  if (failed > 0)
    return ['', ...wrap(`${passed} passed, ${failed} failed, ${skipped.length} skipped.${more}`, width), ...links];
  return [
    ...hang('Ready: ', `the adapter of ${asked.system} passed ${passed}.${more}`, width),
    ...new Set(asked.verbose === true ? [] : skipped.map((finding) => findingText(finding, width))),
    ...hang('Races: ', races?.detail ?? '', width),
    ...links,
    ...hangCommand('Next:  ', testCommand(asked), width),
  ];
}

/** The command that tests the same setup under faults. */
function testCommand({ system, client, cluster, links, nodes, workload, option = {} }: AdapterOptions): string {
  const flags = Object.entries({ system, client, cluster, links, nodes, workload }).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, String(value)],
  );
  const settings = TEST_OPTIONS.option.format(option).flatMap((setting) => ['-o', setting]);
  return `faultline test${pluginFlags()} ${[...flags, ...settings].map(shellWord).join(' ')}`;
}

export function findingText({ check, status, detail, remedy = '' }: DoctorFinding, width: number): string {
  const head = `  ${MARKS[status].padEnd(7)} ${check.padEnd(11)} `;
  const [words = '', ...log] = detail.split(/\n(?= {4})/);
  return [
    ...hang(head, words, width),
    ...printableLines(log.join('\n')).filter((line) => line !== ''),
    ...hang('fix: '.padStart(head.length), remedy, width),
  ].join('\n');
}
