import type { Command } from 'commander';
import { accessOf, HOST_OPTIONS, nodeCountOf } from '../../src/options/host-options.js';
import { traitsOfCluster } from '../../runner/registry/cluster-facts.js';
import { parseFlags } from '../../runner/shared/load-options.js';
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { flag, integer, list, text, type OptionValues } from '../../src/options/option-spec.js';
import type { Capability } from '../../src/control/capability.js';
import type { HostReport } from '../../src/control/host-report.js';
import { EXIT, messageOf, hintOf } from '../../src/errors.js';
import { clusters, nemeses, systems } from '../../runner/registry/built-ins.js';
import { ownNodesFor } from '../../targets/own-nodes.js';
import { BUNDLED_SYSTEM, impliedSystem } from '../../runner/registry/implied-system.js';
import { hasPluginOf, namesFromPlugins } from '../../runner/registry/registered.js';
import type { System } from '../../src/plugin/system.js';
import { factorOfEnvironment, useTimeoutFactor } from '../../src/time/timeout-factor.js';
import { notice, type CliContext } from '../../runner/shared/context.js';
import { checkDeployment } from './doctor-deployment.js';
import { checkPods } from './doctor-kube.js';
import { examineAdapter } from './doctor-system.js';
import { defined } from '../../runner/shared/defined.js';
import { chooseLinks } from '../../runner/run/plan/links.js';
import { meansAll } from '../../runner/run/plan/names.js';
import type { Obstacle } from '../../runner/run/plan/obstacles.js';
import { lookForLeftovers } from '../doctor/leftovers.js';
import { commandWith } from './options.js';
import { lookUp } from '../../runner/shared/suggest.js';
import { doctorText, hostTable, isReady, neededFromSystem, obstaclesOf } from './doctor-text.js';
import { orList } from '../../runner/shared/text.js';
import { textWidth } from '../../runner/shared/answer.js';

const OPTIONS = {
  cluster: {
    flag: '--cluster <names>',
    help: 'clusters to check, separated by commas',
    defaultText: 'all',
    parse: list,
  },
  nodes: {
    flag: '--nodes <n>',
    help: 'number of nodes the run will use',
    defaultText: "5; with --system, the system's default or 3",
    parse: integer(1, 99),
  },
  system: {
    flag: '--system <name>',
    help: "check this system's adapter on real nodes instead of checking the host",
    defaultText: 'the only system of --plugin',
    parse: text,
  },
  compose: {
    ...TEST_OPTIONS.compose,
    help: 'show the nodes and faults of this compose file, and try the client on a copy',
  },
  kube: {
    ...TEST_OPTIONS.kube,
    help: 'show which faults these pods allow and which Role they need, without changing anything',
  },
  helperImage: TEST_OPTIONS.helperImage,
  at: { ...TEST_OPTIONS.at, help: 'try the client at these host:port addresses, separated by commas' },
  service: { ...TEST_OPTIONS.service, help: TEST_OPTIONS.service.help.replace(', --attach', '') },
  client: TEST_OPTIONS.client,
  app: { ...TEST_OPTIONS.app, help: "try this file's tests with one client and no faults; needs --compose or --at" },
  tests: { ...TEST_OPTIONS.tests, help: 'the tests of --app to try, separated by commas' },
  yesHarmIt: { ...TEST_OPTIONS.yesHarmIt, help: 'try a test file that exports onlyInCopy outside a private copy' },
  start: TEST_OPTIONS.start,
  startIn: { ...TEST_OPTIONS.startIn, defaultText: 'the working folder' },
  workload: {
    flag: '--workload <names>',
    help: 'workloads to check the client with; needs --system, --compose or --at',
    defaultText: 'all that the system supports',
    parse: list,
  },
  callTimeout: { ...TEST_OPTIONS.callTimeout, help: 'the call timeout that a client file must keep within' },
  livenessBound: {
    ...TEST_OPTIONS.livenessBound,
    help: 'how long the broker of a client file may take to deliver its remaining messages',
  },
  pull: TEST_OPTIONS.pull,
  timeoutFactor: TEST_OPTIONS.timeoutFactor,
  links: TEST_OPTIONS.links,
  option: TEST_OPTIONS.option,
  ...HOST_OPTIONS,
  verbose: { flag: '--verbose', help: 'show every check, including those that passed', parse: flag },
  json: { flag: '--json', help: 'print one JSON object per cluster (for a system, per check)', parse: flag },
} as const;

type DoctorOptions = OptionValues<typeof OPTIONS>;

/**
 * `faultline doctor`: reports the capabilities of this host or its Docker engine, and how to add missing ones. Exits
 * with 0 if every requested cluster is usable.
 */
export function doctorCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWith('doctor', OPTIONS).action(async (flags: Record<string, unknown>) => {
    const options = parseFlags(OPTIONS, flags);
    const factor = Math.max(options.timeoutFactor ?? 1, factorOfEnvironment());
    const timeoutFactor = factor === 1 ? undefined : factor;
    useTimeoutFactor(factor);
    done(await runDoctor({ ...options, timeoutFactor }, flags['plugin'] !== undefined, context));
  });
}

/**
 * Checks a deployment, an adapter or the host, depending on the flags. Returns the exit code. A plug-in that only a
 * variable or a file names does not ask for its adapter, because the host could then never be checked in that project.
 */
async function runDoctor(options: DoctorOptions, namesPlugin: boolean, context: CliContext): Promise<number> {
  const { compose, at, service, client, app, tests, start, startIn, system, cluster } = options;
  if (options.kube !== undefined) return checkPods({ ...options, cluster: cluster?.join() }, context);
  const namesDeployment = (compose ?? at ?? service ?? app ?? tests ?? start ?? startIn) !== undefined;
  const mayMeanFile = !namesDeployment && (namesPlugin || (client ?? system) !== undefined);
  const own = mayMeanFile ? await ownNodesFor({ client, system }) : undefined;
  if (own !== undefined) return examineAdapter({ ...options, ...own }, context);
  const hasOnlyClient = client !== undefined && system === undefined && !hasPluginOf('system');
  if (namesDeployment || hasOnlyClient) return checkDeployment({ ...options, cluster: cluster?.join() }, context);
  const meansAdapter = hasPluginOf('system') && (namesPlugin || client !== undefined);
  if (system !== undefined || meansAdapter)
    return examineAdapter({ ...options, system: system ?? impliedSystem() }, context);
  return checkHost(options, context);
}

/** Examines each cluster for the bundled Paxos service. */
async function checkHost(options: DoctorOptions, context: CliContext): Promise<number> {
  const system = lookUp('system', BUNDLED_SYSTEM, systems);
  const access = accessOf(options);
  const reports: HostReport[] = [];
  const mentions: (() => Promise<void>)[] = [];
  for (const name of clusterNames(options, access !== undefined)) {
    const provider = lookUp('cluster', name, clusters);
    mentions.push(lookForLeftovers(provider, context));
    const { links } = chooseLinks(options, system, provider);
    const request = { nodeCount: nodeCountOf(options), ...defined({ access, links }), signal: context.signal };
    const report = await provider.examine(request).catch((error: unknown) => unusable(name, error));
    reports.push(report);
    if (options.json === true) context.out(`${JSON.stringify(plain(report, system))}\n`);
  }
  if (options.json !== true)
    context.out(doctorText(reports, system, textWidth(context.columns), options.verbose === true));
  const adapters = namesFromPlugins('system').map((name) => `--system ${name}`);
  if (adapters.length > 0)
    notice(context, `Only the host was checked. To check your adapter, add ${orList(adapters)}.`);
  await Promise.all(mentions.map((mention) => mention()));
  return reports.every(isReady) ? EXIT.valid : EXIT.crash;
}

function clusterNames({ cluster }: DoctorOptions, hasHosts: boolean): readonly string[] {
  if (cluster !== undefined && !meansAll(cluster)) return cluster;
  const withOwnNodes = Object.values(clusters).filter((provider) => provider.layout === undefined);
  // Skip clusters that need --hosts if there are none; nothing is wrong with this machine.
  return withOwnNodes.filter(({ hosts }) => hosts !== true || hasHosts).map(({ name }) => name);
}

/** Builds the report for a cluster that could not be examined. */
function unusable(provider: string, error: unknown): HostReport {
  const what = traitsOfCluster(provider).containers === true ? 'engine' : 'host';
  const fact = { what, ok: false, detail: messageOf(error), ...defined({ remedy: hintOf(error) }) };
  return { provider, facts: [fact], capabilities: new Map() };
}

/** Converts a report to JSON data, with the status of every capability and nemesis. */
function plain(report: HostReport, system: System): unknown {
  const table = hostTable(report, system);
  const obstacles: Record<string, readonly Obstacle[]> = {};
  const systemHelps: Record<string, readonly Capability[]> = {};
  for (const nemesis of Object.values(nemeses)) {
    const lacking = obstaclesOf(nemesis, table);
    obstacles[nemesis.name] = lacking;
    const fromSystem = neededFromSystem(nemesis, report);
    if (lacking.length === 0 && fromSystem.length > 0) systemHelps[nemesis.name] = fromSystem;
  }
  const capabilities = Object.fromEntries(report.capabilities);
  return { provider: report.provider, facts: report.facts, capabilities, obstacles, systemHelps };
}
