/** The note about the faults that `--nemesis all` skips. */
import type { HostReport } from '../../../src/control/host-report.js';
import { groupBy } from '../../../src/history/group-by.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import { ownershipOn, traitsOfCluster } from '../../registry/cluster-facts.js';
import { tiersOfNodes } from '../../store/tiers.js';
import type { Target } from '../target.js';
import { FULL_DISK_SPARED } from '../target-traits.js';
import { configure } from './configure.js';
import type { Cause, Rule } from './fault-rules.js';
import { FaultTable } from './fault-table.js';
import { meansAll } from './names.js';
import { countedNemeses, settledNodes } from './nemeses.js';
import { isDeployment, obstacleText } from './obstacles.js';
import { workloadsOf } from './workloads.js';

type Options = Partial<TestOptions>;

type LeftOut = Pick<Rule, 'fault' | 'why'>;

/** The causes for which a single kind is mentioned. The others hold for most runs, and would only be noise. */
const NOTEWORTHY: readonly Cause[] = ['system', 'deployment', 'tiers', 'capability'];

/** Returns the note for these options, if they leave the choice of faults open. A dry run lists the faults instead. */
export function leftOutNote(target: Target, options: Options, host: HostReport): string | undefined {
  if (options.dryRun === true || !meansAll(options.nemesis)) return undefined;
  // Such a test gets few kinds of fault on purpose.
  if (target.test.hasFixedFaults && options.verbose !== true) return undefined;
  return leftOutText(firstTable(target, options, host), host, options.verbose === true);
}

/** The fault table for the first workload of these options. */
function firstTable(target: Target, options: Options, host: HostReport): FaultTable {
  const { system, provider, instances } = target;
  const { promiseFor, survivesPower, declaredTiers } = configure(system, options);
  const promise = promiseFor(workloadsOf(target, options)[0] ?? '');
  const nodes = settledNodes(options, provider, system);
  const tiers = tiersOfNodes({ ...declaredTiers, instances });
  const { damage } = options;
  return new FaultTable(target, { cluster: provider.name, nodes, tiers, damage, promise, survivesPower }, host);
}

/**
 * Says that `--nemesis all` skips some faults here. `verbose` adds what is missing and why. Returns undefined if
 * nothing is missing.
 */
export function leftOutText(table: FaultTable, host: HostReport, verbose: boolean): string | undefined {
  const names = countedNemeses().map(({ name }) => name);
  const leftOut = names.flatMap((name) => leftOutOf(name, table));
  if (leftOut.length === 0) return undefined;
  if (!verbose) return shortNote(leftOut, host);
  const available = names.filter((name) => table.row(name).use === 'default').length;
  const partly = available === names.length ? ', some in part' : '';
  const count = `${available} of ${names.length} kinds of fault available${partly}`;
  return longNote(count, leftOut, host);
}

/** Says for each nemesis that is not among these why default runs lack it, if they do. */
export function whyLeftOut(table: FaultTable, planned: readonly string[]): Readonly<Record<string, string>> {
  const others = countedNemeses().filter(({ name }) => !planned.includes(name));
  const rules = others.map(({ name }) => table.row(name)).filter((row) => row.use !== 'default');
  return Object.fromEntries(rules.map((rule) => [rule.fault, reasonOf(rule, table)]));
}

function reasonOf({ why, obstacles: [obstacle] = [] }: Rule, { run }: FaultTable): string {
  if (obstacle === undefined) return why;
  const { processes } = run.ownership ?? ownershipOn(run.cluster);
  return processes === 'out-of-reach' ? 'faultline has only the addresses of the nodes' : obstacleText(obstacle);
}

/** Returns the nemesis itself if it is left out, and otherwise those of its kinds that are. */
function leftOutOf(name: string, table: FaultTable): readonly LeftOut[] {
  const row = table.row(name);
  if (row.use === 'default') return table.rulesForKinds(name).filter(({ cause }) => NOTEWORTHY.includes(cause));
  const isCurable = row.cause === 'capability' && row.remedy !== undefined && table.system.durable !== false;
  const ifNamed = table.rules(name).find(({ use }) => use === 'if named');
  // The remedy alone would not bring the fault into the run.
  if (isCurable && ifNamed !== undefined) return [{ fault: name, why: `${row.why}, and ${ifNamed.why}` }];
  return [row];
}

function longNote(count: string, leftOut: readonly LeftOut[], host: HostReport): string {
  const reasons = [...groupBy(leftOut, ({ why }) => why)].map(
    ([why, alike]) => `${alike.map(({ fault }) => fault).join(', ')} (${why})`,
  );
  const details = isDeployment(host) ? '' : `; for details, run ${doctorCommand(host)}`;
  return `${count}, without ${reasons.join(', ')}${details}\n`;
}

function shortNote(leftOut: readonly LeftOut[], host: HostReport): string {
  // `doctor` examines the host, so it cannot explain what the system or the number of nodes rules out.
  const doctorHelps = !isDeployment(host) && [...host.capabilities.values()].some((support) => !support.ok);
  const more = doctorHelps
    ? `Some faults are not available here. To see why, run ${doctorCommand(host)}.`
    : 'Some faults are left out of this run. To see which, add --verbose.';
  const couldFillDisk = host.capabilities.get('full-disk')?.ok === true;
  const sparesFullDisk = couldFillDisk && leftOut.some(({ why }) => why === FULL_DISK_SPARED);
  const fullDisk = sparesFullDisk ? `The full disk is skipped: ${FULL_DISK_SPARED}\n` : '';
  return `${more}\n${fullDisk}${noKillsNote(host)}${noClocksNote(host)}`;
}

/** The containers of a project get clock faults unless the engine rules them out, as on arm64. */
function noClocksNote(host: HostReport): string {
  const clock = host.capabilities.get('clock');
  const isProject = isDeployment(host) && traitsOfCluster(host.provider).containers === true;
  return isProject && clock?.ok === false ? `This run has no clock faults: ${clock.why}\n` : '';
}

/** The request for consent has announced kills. A provider of pods names those that it spares by itself. */
function noKillsNote({ provider, capabilities }: HostReport): string {
  const kill = capabilities.get('kill');
  const areAnnounced = ownershipOn(provider).processes === 'borrowed' && traitsOfCluster(provider).pods !== true;
  return areAnnounced && kill?.ok === false ? `No node is stopped: ${kill.why}\n` : '';
}

function doctorCommand({ provider }: HostReport): string {
  return provider === 'local' ? 'faultline doctor' : `faultline doctor --cluster ${provider}`;
}
