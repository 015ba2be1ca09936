import { readdirSync, rmSync } from 'node:fs';
import type { HostReport } from '../../src/control/host-report.js';
import { EXIT } from '../../src/errors.js';
import { targetResolver, type TargetOptions } from '../deployed/resolve.js';
import { examineDeployment } from '../doctor/examine-deployment.js';
import { ok, type DoctorFinding } from '../doctor/finding.js';
import { racesFinding } from '../doctor/races.js';
import { runCommand } from '../run/plan/from-options.js';
import { configure } from '../run/plan/configure.js';
import { FaultTable } from '../run/plan/fault-table.js';
import { defaultNemeses } from '../run/plan/nemeses.js';
import { planRun } from '../run/plan/plan.js';
import { targetOf } from '../run/plan/target.js';
import { workloadPeriod } from '../run/plan/workloads.js';
import { pluginsInUse } from '../registry/registered.js';
import { textWidth } from '../shared/answer.js';
import { notice, showProgress, type CliContext } from '../shared/context.js';
import { ruleOutFullDisk } from '../shared/full-disk.js';
import { hang, hangCommand, plural } from '../shared/text.js';
import { showWaits } from '../shared/waiting.js';
import { findingText, isFailure, newFolder } from './doctor-system.js';
import { doctorText, isReady, missingLines } from './doctor-text.js';
import { examiner } from '../doctor/examiner.js';

/** `faultline doctor --compose` or `--at`: shows the nodes and the possible faults, and tries the client. */
export async function checkDeployment(
  { json = false, verbose = false, ...asked }: TargetOptions,
  context: CliContext,
): Promise<number> {
  const width = textWidth(context.columns);
  const print = (lines: readonly string[]): void => void (json || context.out(`${lines.join('\n')}\n`));
  const options = await targetResolver(context)(asked);
  const host = await examiner(context)(options);
  if (!isReady(host)) {
    context.err(doctorText([host], targetOf(options).system, width, verbose));
    return EXIT.crash;
  }
  const faults = faultsOf(options, host);
  if (json) context.out(`${JSON.stringify(faults)}\n`);
  print([...hang('Faults: ', faults.detail, width), ...(verbose && !asked.at ? missingLines(host, width) : [])]);

  const calm = { ...options, nemesis: ['none'] };
  const cycle = Array.from({ length: workloadPeriod(calm) }, (_, number) => planRun(calm, 1, number));
  const plans = new Map(cycle.map((plan) => [plan.workload, plan]));
  const findings: DoctorFinding[] = [];
  const dir = newFolder();
  try {
    using display = showWaits(context);
    for await (const finding of examineDeployment([...plans.values()], dir, context.signal, display.waiting)) {
      showProgress(context, '');
      if (isFailure(finding)) ruleOutFullDisk(finding.detail, dir, false);
      if (json) context.out(`${JSON.stringify(finding)}\n`);
      if (verbose && finding.workload !== findings.at(-1)?.workload) print([`Workload ${finding.workload}`]);
      if (verbose || isFailure(finding)) print([findingText(finding, width)]);
      findings.push(finding);
    }
  } finally {
    if (findings.some(isFailure) && readdirSync(dir).length > 0) notice(context, `The logs of the nodes are in ${dir}`);
    else rmSync(dir, { recursive: true, force: true });
  }
  const failed = findings.find(isFailure);
  if (failed !== undefined) {
    print([`Not ready for the workload ${failed.workload}.`]);
    return EXIT.invalid;
  }
  const passed = `the client passed ${plural(findings.length, 'check')} for ${[...plans.keys()].join(', ')}.`;
  const next = runCommand({ ...asked, plugin: pluginsInUse() });
  const races = cycle[0] && !asked.at ? racesFinding(cycle[0], targetOf(options).system, host, findings) : undefined;
  if (json && races !== undefined) context.out(`${JSON.stringify(races)}\n`);
  const steering = hang('Races:  ', races?.detail ?? '', width);
  print([...steering, ...hang('Ready:  ', passed, width), ...hangCommand('Next:   ', next, width)]);
  return EXIT.valid;
}

function faultsOf(options: TargetOptions, host: HostReport): DoctorFinding {
  if (options.at !== undefined) return ok('faults', 'none, because --at has only addresses');
  const target = targetOf(options);
  const { survivesPower } = configure(target.system, options);
  const table = new FaultTable(target, { cluster: target.provider.name, nodes: options.nodes, survivesPower }, host);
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
