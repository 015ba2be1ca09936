import { readdirSync, rmSync } from 'node:fs';
import { availableFaults, type AvailableFaults } from '../../applications/entries/plan.js';
import type { HostReport } from '../../src/control/host-report.js';
import { EXIT } from '../../src/errors.js';
import type { TargetOptions } from '../../targets/resolve.js';
import { examineDeployment } from '../doctor/examine-deployment.js';
import { newFolder } from '../doctor/examine-system.js';
import { isFailure, notChecked, ok, type DoctorFinding } from '../doctor/finding.js';
import { groupsRemark } from '../doctor/groups.js';
import { racesFinding } from '../doctor/races.js';
import { targetResolver } from '../open/open-target.js';
import { runCommand } from '../../runner/run/plan/from-options.js';
import { configure } from '../../runner/run/plan/configure.js';
import { FaultTable } from '../../runner/run/plan/fault-table.js';
import { defaultNemeses } from '../../runner/run/plan/nemeses.js';
import { planRun } from '../../runner/run/plan/plan.js';
import { workloadPeriod } from '../../runner/run/plan/workloads.js';
import { pluginsInUse } from '../../runner/registry/registered.js';
import type { Target } from '../../runner/run/target.js';
import { textWidth } from '../../runner/shared/answer.js';
import { notice, showProgress, type CliContext } from '../../runner/shared/context.js';
import { ruleOutFullDisk } from '../../runner/shared/full-disk.js';
import { andList, hang, hangCommand, plural } from '../../runner/shared/text.js';
import { showWaits } from '../../runner/shared/waiting.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { doctorText, findingText, isReady, missingLines } from './doctor-text.js';
import { examiner } from '../doctor/examiner.js';

/** Where the results go: either findings as lines of JSON, or text. */
class Output {
  readonly width: number;
  readonly #context: CliContext;
  readonly #isJson: boolean;

  constructor(context: CliContext, isJson: boolean) {
    this.width = textWidth(context.columns);
    this.#context = context;
    this.#isJson = isJson;
  }

  json(finding: DoctorFinding): void {
    if (this.#isJson) this.#context.out(`${JSON.stringify(finding)}\n`);
  }

  text(...lines: readonly string[]): void {
    if (!this.#isJson) this.#context.out(`${lines.join('\n')}\n`);
  }
}

/** `faultline doctor --compose` or `--at`: shows the nodes and the possible faults, and tries the client or `--app`. */
export async function checkDeployment(
  { json = false, verbose = false, ...asked }: TargetOptions,
  context: CliContext,
): Promise<number> {
  const output = new Output(context, json);
  const { width } = output;
  // The trial of an application makes one call at a time, so it needs no proxy at the databases.
  const tried: TargetOptions = asked.app === undefined ? asked : { ...asked, stepping: 'off' };
  const { target, options } = await targetResolver(context)(tried);
  const host = await examiner(context)(target, options);
  if (!isReady(host)) {
    context.err(doctorText([host], target.system, width, verbose));
    return EXIT.crash;
  }

  const next = hangCommand('Next:   ', runCommand({ ...asked, plugin: pluginsInUse() }), width);
  if (asked.app !== undefined) {
    showApplicationFaults(target, options, host, output);
    const findings = await tryClient(target, plansFor(target, options), verbose, output, context);
    const tests = target.test.findings ?? [];
    const hasFailed = findings.some(isFailure);
    if (hasFailed) output.text('Not ready.');
    else output.text(...hang('Ready:  ', `${andList(tests)} passed with one client and no faults.`, width), ...next);
    return hasFailed ? EXIT.invalid : EXIT.valid;
  }

  const hasFaults = !isOutOfReach(target);
  const faults = hasFaults ? faultsOf(target, options, host) : ok('faults', 'none, because --at has only addresses');
  const missing = verbose && hasFaults ? missingLines(host, width) : [];
  output.json(faults);
  output.text(...hang('Faults: ', faults.detail, width), ...missing);

  const plans = plansFor(target, options);
  const findings = await tryClient(target, plans, verbose, output, context);
  const failed = findings.find(isFailure);
  if (failed !== undefined) {
    output.text(`Not ready for the workload ${failed.workload}.`);
    return EXIT.invalid;
  }

  const [plan] = plans;
  const races = hasFaults && plan !== undefined ? racesFinding(target, plan, host, findings) : undefined;
  if (races !== undefined) output.json(races);
  const workloads = plans.map(({ workload }) => workload).join(', ');
  output.text(
    ...hang('Groups: ', groupsRemark(findings), width),
    ...hang('Races:  ', races?.detail ?? '', width),
    ...hang('Ready:  ', `the client passed ${plural(findings.length, 'check')} for ${workloads}.`, width),
    ...next,
  );
  return EXIT.valid;
}

function isOutOfReach({ ownership }: Target): boolean {
  return ownership.processes === 'out-of-reach';
}

function showApplicationFaults(target: Target, options: TargetOptions, host: HostReport, output: Output): void {
  const findings = isOutOfReach(target)
    ? [ok('faults', 'none. --at finds the races of concurrent requests, and --start or --compose adds faults.')]
    : faultFindings(availableFaults(planRun(target, options, 1, 0, host), tableOf(target, options, host)));
  for (const finding of findings) {
    output.json(finding);
    output.text(...hang(finding.status === 'ok' ? 'Faults: ' : '        No ', finding.detail, output.width));
  }
}

function faultFindings({ planned, missing }: AvailableFaults): readonly DoctorFinding[] {
  return [ok('faults', planned), ...missing.map((detail) => notChecked('missing-faults', detail))];
}

function tableOf(target: Target, options: TargetOptions, host: HostReport): FaultTable {
  const { survivesPower } = configure(target.system, options);
  return new FaultTable(target, { cluster: target.provider.name, nodes: options.nodes, survivesPower }, host);
}

/** Lists the nemeses of a default run. */
function faultsOf(target: Target, options: TargetOptions, host: HostReport): DoctorFinding {
  const table = tableOf(target, options, host);
  return ok('faults', (defaultNemeses(table).join(', ') || 'none') + powerRemark(table));
}

/** Says why a default run does not cut the power, if it does not. */
function powerRemark(table: FaultTable): string {
  const row = table.row('power');
  if (row.use === 'default') return '';
  if (row.use === 'if named') return `. Not by default: power (${row.why})`;
  const remedy = row.remedy === undefined ? '' : `. ${row.remedy}`;
  return `. No power failures: ${row.why}${remedy}`;
}

/** Plans one run without faults for each workload. */
function plansFor(target: Target, options: TargetOptions): readonly StoredPlan[] {
  const calm = { ...options, nemesis: ['none'] };
  const cycle = Array.from({ length: workloadPeriod(target, calm) }, (_, number) => planRun(target, calm, 1, number));
  return [...new Map(cycle.map((plan) => [plan.workload, plan])).values()];
}

/** Checks the client with each plan, and prints the findings as they come. The nodes' logs are kept after a failure. */
async function tryClient(
  target: Target,
  plans: readonly StoredPlan[],
  verbose: boolean,
  output: Output,
  context: CliContext,
): Promise<readonly DoctorFinding[]> {
  const findings: DoctorFinding[] = [];
  const dir = newFolder();
  try {
    using display = showWaits(context);
    const listeners = { waiting: display.waiting, announce: (text: string) => notice(context, text) };
    for await (const finding of examineDeployment(target, plans, dir, context.signal, listeners)) {
      showProgress(context, '');
      if (isFailure(finding)) ruleOutFullDisk(finding.detail, dir, false);
      output.json(finding);
      const beginsWorkload = finding.workload !== findings.at(-1)?.workload;
      if (verbose && beginsWorkload && plans[0]?.app === undefined) output.text(`Workload ${finding.workload}`);
      if (verbose || isFailure(finding)) output.text(findingText(finding, output.width));
      findings.push(finding);
    }
  } finally {
    const hasUsefulLogs = findings.some(isFailure) && readdirSync(dir).length > 0;
    if (hasUsefulLogs) notice(context, `The logs of the nodes are in ${dir}`);
    else rmSync(dir, { recursive: true, force: true });
  }
  return findings;
}
