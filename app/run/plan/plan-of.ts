import type { ClusterProvider } from '../../../src/control/cluster.js';
import type { HostReport } from '../../../src/control/host-report.js';
import { RUN_MATTERS } from '../../../src/control/machine.js';
import { messageOf } from '../../../src/errors.js';
import { traitsOf } from '../../../src/history/harm.js';
import { accessOf, nodeCountOf } from '../../../src/options/host-options.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import { noticedFaultMs, recoveryLimitMs } from '../../../src/plugin/limits.js';
import { leastNodes, type Nemesis } from '../../../src/plugin/nemesis.js';
import type { System } from '../../../src/plugin/system.js';
import type { Workload } from '../../../src/plugin/workload.js';
import { clusters, nemeses, systems, workloads } from '../../registry/built-ins.js';
import { pluginsInUse } from '../../registry/registered.js';
import { guess, lookUp } from '../../shared/suggest.js';
import { shellWord } from '../../shared/text.js';
import { faultNames } from '../../store/fault-names.js';
import type { StoredPlan } from '../../store/schema.js';
import type { RunParts } from '../record/provision.js';
import { askedFaults, obstacles, refuseKinds, settledNodes, tooFew, unable } from './nemeses.js';
import { promisedCheckers } from './promised.js';
import { partsOf } from './resolve.js';
import { swarm, type Pinned } from './swarm.js';

/** Without --time, the load phase is this many times as long as a fault: enough for two faults and pauses. */
const FAULTS_IN_LOAD = 4;

/** A plan with what it names. */
export interface PlannedRun {
  readonly plan: StoredPlan;
  readonly parts: RunParts;
}

/**
 * Makes the plan of the run with the given number, from 0: it has its own seed, and the workloads take turns. With
 * `host`, `all` nemeses are those that it can make, and any other is refused. Throws FaultlineError (usage) that names
 * the option.
 */
export function planOf(
  options: Partial<TestOptions>,
  firstSeed: number,
  number: number,
  host?: HostReport,
): PlannedRun {
  const system = lookUp('system', options.system ?? 'paxos', systems);
  const provider = lookUp('cluster', options.cluster ?? 'local', clusters);
  if (options.image !== undefined && provider.containers !== true)
    throw usageError(`--image: the cluster ${provider.name} does not run images`, 'Take --cluster docker.');
  const access = accessOf(options);
  if (provider.hosts !== true && access !== undefined)
    throw usageError(`--hosts: the cluster ${provider.name} makes its own nodes`, 'Take --cluster ssh.');
  if (provider.hosts === true && access === undefined)
    throw usageError(
      `--cluster ${provider.name}: it needs hosts`,
      'Name them: --hosts user@h1,user@h2,user@h3, or a file with one a line.',
    );
  const nodes = nodeCountOf(options, system.nodes);
  const names = chosen('workload', options.workload ?? system.workloads.slice(0, 1), system.workloads);
  const workload = lookUp('workload', names[number % names.length] ?? '', workloads);
  refuseUnknownOperations(system, workload);
  const settled = settledNodes(options, provider, system);
  const able = Object.fromEntries(
    Object.entries(nemeses).filter(
      ([, nemesis]) =>
        tooFew(nemesis, settled) === undefined && (host === undefined || obstacles(nemesis, host, system).length === 0),
    ),
  );
  const asked = askedFaults(options.nemesis ?? ['all'], nemeses);
  const nemesisNames = chosen('nemesis', asked.names, Object.keys(nemeses), Object.keys(able));
  for (const name of nemesisNames.filter((each) => !Object.hasOwn(able, each))) {
    const nemesis = lookUp<Nemesis>('nemesis', name, nemeses);
    const few = tooFew(nemesis, settled);
    if (few !== undefined)
      throw usageError(`--nemesis ${name}: ${few}`, `Give --nodes ${leastNodes(nemesis)} or more, or leave it out.`);
    if (host !== undefined) throw unable(nemesis, host, system);
  }
  refuseKinds(asked.kinds, nemeses, system, settled, host);
  const bugs = options.bug ?? [];
  const known = Object.fromEntries((system.bugs ?? []).map((bug) => [bug.name, bug]));
  for (const bug of bugs) lookUp(`bug of ${system.name}`, bug, known);
  const settings = bugs.map((bug) => known[bug]?.setting ?? {});
  const systemOptions = {
    ...(Object.assign({}, ...settings) as object),
    ...options.option,
    ...(bugs.length === 0 ? {} : { bugs }),
  };
  const parsed = system.options.safeParse(systemOptions);
  if (!parsed.success) {
    const issue = parsed.error.issues[0];
    const unknown = issue?.code === 'unrecognized_keys' ? issue.keys[0] : undefined;
    const told =
      unknown === undefined
        ? `${issue?.path.join('.') ?? ''}: ${issue?.message ?? messageOf(parsed.error)}`
        : `${unknown}: ${system.name} has no such option.${guess(unknown, Object.keys((system.options as { readonly shape?: object }).shape ?? {}))}`;
    throw usageError(`-o ${told}`, `faultline reference lists the options of ${system.name}.`);
  }
  const promise = system.promise?.(parsed.data);
  const judges = promisedCheckers(workload, promise);
  if (options.failFast === true && !judges.some((judge) => judge.monitor !== undefined))
    throw usageError(
      `--fail-fast: nothing watches for violations of ${promise === undefined ? 'what this workload promises' : `${promise} consistency`} during a run`,
      'Leave it out: the history is judged at the end.',
    );
  refuseMatter(options.about, provider, system);
  const concurrency = options.concurrency ?? { count: 2, perNode: true };
  const seed = (firstSeed + number) % 2 ** 32;
  const faultLengthMs = options.faultLength ?? (provider.virtual === undefined ? noticedFaultMs(system) : undefined);
  const isStretched = faultLengthMs !== undefined && nemesisNames.length > 0;
  const plan: StoredPlan = {
    format: 1,
    seed,
    suite: options.name ?? `${system.name}-${workload.name}`,
    system: system.name,
    systemOptions,
    ...(pluginsInUse().length === 0 ? {} : { plugins: [...pluginsInUse()] }),
    bugs: [...bugs],
    cluster: provider.name,
    nodes,
    workload: workload.name,
    nemeses: [...nemesisNames],
    nemesisTraits: traitsOf(nemesisNames.flatMap((name) => nemeses[name] ?? [])),
    timeMs: options.time ?? Math.max(30_000, isStretched ? FAULTS_IN_LOAD * faultLengthMs : 0),
    ...(isStretched ? { faultLengthMs } : {}),
    concurrency: concurrency.perNode ? concurrency.count * nodes : concurrency.count,
    rate: options.rate ?? 100,
    callTimeoutMs: options.callTimeout ?? 2000,
    livenessBoundMs: options.livenessBound ?? recoveryLimitMs(system),
    ...(options.basePort === undefined ? {} : { basePort: options.basePort }),
    ...(options.damage === 'majority' ? { damage: options.damage } : {}),
    ...(options.image === undefined ? {} : { image: options.image }),
    ...(access === undefined ? {} : { access: { ...access, hosts: [...access.hosts] } }),
    keepData: options.keepData === true,
    ...(options.failFast === true ? { failFast: true } : {}),
    ...(promise === undefined ? {} : { promise }),
    ...(Object.keys(asked.kinds).length === 0
      ? {}
      : {
          paces: Object.fromEntries(
            Object.entries(asked.kinds).map(([name, kinds]) => [name, { quiet: 1, length: 1, kinds: [...kinds] }]),
          ),
        }),
    command: '',
  };
  const parts: RunParts = {
    system,
    systemOptions: parsed.data,
    provider,
    workload,
    nemeses: nemesisNames.map((name) => lookUp<Nemesis>('nemesis', name, nemeses)),
  };
  if (provider.virtual === undefined) return { plan: { ...plan, command: commandOf(plan) }, parts };
  if (system.simulate === undefined)
    throw usageError(
      `--cluster ${provider.name}: ${system.name} does not run in a simulation`,
      'Take --cluster local or docker.',
    );
  const drawn = swarm(plan, parts, pinnedBy(options));
  // A command repeats the choices that were made for the user; the seed repeats the others.
  return { plan: { ...drawn, command: virtualCommandOf(plan, options) }, parts: partsOf(drawn) };
}

/** A client that does not know an operation shows nothing of it. Throws FaultlineError (usage). */
function refuseUnknownOperations({ name, client }: System, workload: Workload): void {
  const missing = Object.keys(workload.operations).filter(
    (f) => client.operations?.includes(f) === false && workload.optional?.includes(f) !== true,
  );
  if (missing.length > 0)
    throw usageError(
      `--workload ${workload.name}: ` +
        `the client of ${name} does not know ${missing.map((f) => `${f} (${workload.operations[f]})`).join(', ')}; ` +
        `it knows ${client.operations?.join(', ')}`,
      `Add it to the operations of its client, or take ${workload.name} out of the workloads of ${name}.`,
    );
}

/**
 * Only runs that are drawn from their seeds are about something, and not every system has everything. Throws
 * FaultlineError (usage).
 */
function refuseMatter(about: TestOptions['about'], provider: ClusterProvider, { name, simulate }: System): void {
  if (about === undefined) return;
  if (provider.virtual === undefined)
    throw usageError(
      `--about ${about}: only runs in virtual time are about something`,
      'Give --cluster sim, or choose the faults by --nemesis.',
    );
  const { matters = RUN_MATTERS } = simulate ?? {};
  if (!matters.includes(about))
    throw usageError(`--about ${about}: there is no such matter with ${name}`, `Known are: ${matters.join(', ')}.`);
}

/** What the user has chosen, so it is not drawn. The length of the faults determines that of the load phase. */
function pinnedBy(options: Partial<TestOptions>): Pinned {
  const all = (options.nemesis ?? ['all']).join() === 'all';
  const time = options.time !== undefined || options.faultLength !== undefined;
  return {
    nodes: options.nodes !== undefined,
    nemeses: !all,
    time,
    rate: options.rate !== undefined,
    options: Object.keys(options.option ?? {}),
    ...(options.about === undefined ? {} : { about: options.about }),
  };
}

/** The command that repeats a plan whose world was drawn from its seed. */
function virtualCommandOf(plan: StoredPlan, options: Partial<TestOptions>): string {
  const { nodes, nemeses, time, rate, options: names, about } = pinnedBy(options);
  return [
    `faultline test --seed ${plan.seed} --system ${plan.system} --cluster ${plan.cluster} --workload ${plan.workload}`,
    ...(about === undefined ? [] : [`--about ${about}`]),
    ...(nodes ? [`--nodes ${plan.nodes}`] : []),
    ...(nemeses ? [`--nemesis ${faultNames(plan).join(',') || 'none'}`] : []),
    ...(time ? [`--time ${plan.timeMs}ms`] : []),
    ...faultLengthWords(plan),
    ...(rate ? [`--rate ${plan.rate}`] : []),
    ...(options.concurrency === undefined
      ? []
      : [`--concurrency ${options.concurrency.count}${options.concurrency.perNode ? 'n' : ''}`]),
    ...(options.callTimeout === undefined ? [] : [`--call-timeout ${plan.callTimeoutMs}ms`]),
    ...(options.livenessBound === undefined ? [] : [`--liveness-bound ${plan.livenessBoundMs}ms`]),
    ...(plan.failFast === true ? ['--fail-fast'] : []),
    ...(plan.damage === undefined ? [] : [`--damage ${plan.damage}`]),
    ...names.map((name) => `-o ${shellWord(`${name}=${textOf(plan.systemOptions[name])}`)}`),
    ...plan.bugs.map((bug) => `--bug ${bug}`),
  ].join(' ');
}

function faultLengthWords({ faultLengthMs }: StoredPlan): readonly string[] {
  return faultLengthMs === undefined ? [] : [`--fault-length ${faultLengthMs}ms`];
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/** `all` means those that can be had. */
function chosen(what: string, names: readonly string[], all: readonly string[], able = all): readonly string[] {
  if (names.length === 1 && names[0] === 'all') return able;
  if (names.length === 1 && names[0] === 'none' && what === 'nemesis') return [];
  if (names.length === 0) throw usageError(`--${what}: no name given`, `Known are: ${all.join(', ')}, all.`);
  const table = Object.fromEntries(all.map((name) => [name, name]));
  return [...new Set(names.map((name) => lookUp(what, name, table)))];
}

function accessWords(access: StoredPlan['access']): readonly string[] {
  if (access === undefined) return [];
  const { hosts, key, jump, knownHosts } = access;
  const named = [
    ['--hosts', hosts.join(',')],
    ['--ssh-key', key],
    ['--ssh-jump', jump],
    ['--ssh-known-hosts', knownHosts],
  ] as const;
  return named.flatMap(([flag, value]) => (value === undefined ? [] : [`${flag} ${shellWord(value)}`]));
}

/** The command that repeats a plan. */
function commandOf(plan: StoredPlan): string {
  const { bugs, ...options } = plan.systemOptions;
  const words = [
    'faultline test',
    ...(plan.plugins ?? []).map((name) => `--plugin ${shellWord(name)}`),
    `--seed ${plan.seed} --system ${plan.system} --cluster ${plan.cluster} --nodes ${plan.nodes} ` +
      `--workload ${plan.workload}`,
    `--nemesis ${faultNames(plan).join(',') || 'none'} --time ${plan.timeMs}ms --concurrency ` +
      `${plan.concurrency} --rate ${plan.rate}`,
    `--call-timeout ${plan.callTimeoutMs}ms --liveness-bound ${plan.livenessBoundMs}ms`,
    ...faultLengthWords(plan),
    ...(plan.failFast === true ? ['--fail-fast'] : []),
    ...(plan.basePort === undefined ? [] : [`--base-port ${plan.basePort}`]),
    ...(plan.damage === undefined ? [] : [`--damage ${plan.damage}`]),
    ...(plan.image === undefined ? [] : [`--image ${plan.image}`]),
    ...accessWords(plan.access),
    ...Object.entries(options).map(([name, value]) => `-o ${shellWord(`${name}=${textOf(value)}`)}`),
    ...(Array.isArray(bugs) ? bugs.map((bug) => `--bug ${String(bug)}`) : []),
  ];
  return words.join(' ');
}
