/**
 * The way from `--compose`, `--attach`, `--kube` or `--at` to a target:
 *
 * 1. The command's loader reads the client file or the test file of `--app`, if there is one.
 * 2. The cluster's `layout` chooses the nodes and starts nothing. For a compose file, see clusters/docker/compose/.
 * 3. Unless the client file has operations, recognize/ provisions the nodes without faults, and asks them for their
 *    database and its settings. If it has, and the tiers are in doubt, recognize/ tries the file at them instead. If
 *    the answers refute the choice, step 2 is repeated with them.
 * 4. The findings become the option `deployed`. target.ts makes a `Target` from it, and the plan stores it.
 */
import { parse } from 'node:path';
import type { Answers, Deployment, Guess, Layout } from '../src/control/deployment.js';
import { instanceOf } from '../src/control/instance-of.js';
import { BORROWED_NODES, isAddressedByUser } from '../src/control/ownership.js';
import { WrongGuess } from '../src/control/wrong-guess.js';
import { usageError } from '../src/options/option-spec.js';
import type { TestOptions } from '../src/options/test-options.js';
import { clusters, nemeses } from '../runner/registry/built-ins.js';
import { ownershipOn } from '../runner/registry/cluster-facts.js';
import { BUNDLED_SYSTEM, impliedSystem, refuseIdleDatabases } from '../runner/registry/implied-system.js';
import { filesProviding, namesFromPlugins } from '../runner/registry/registered.js';
import type { Target } from '../runner/run/target.js';
import { withCaveat } from '../runner/shared/caveat.js';
import { notice, type CliContext } from '../runner/shared/context.js';
import { defined } from '../runner/shared/defined.js';
import { portablePath } from '../runner/shared/paths.js';
import { lookUp } from '../runner/shared/suggest.js';
import { orList } from '../runner/shared/text.js';
import type { StoredDeployed } from '../runner/store/deployed.js';
import type { StoredPlan } from '../runner/store/schema.js';
import { asWebAddresses, speaksTls, withPorts } from './addresses.js';
import { forClientFile, hinted, planned } from './deployment.js';
import { deploymentKey, type DeploymentKey } from './deployment-key.js';
import { knownDatabase } from './known-database.js';
import type { TargetSource } from './outline.js';
import { ownNodesFor } from './own-nodes.js';
import type { Database } from './recognize/ask.js';
import type { FirstCopy } from './recognize/first-copy.js';
import { recognize, tryFileAtTiers, type Candidate } from './recognize/recognize.js';
import { refuseOptions } from './refuse-options.js';
import { sparedFaults, sparedOwnFaults, unsparedFaults } from './spared.js';
import { deployedParts, describedSystem } from './system.js';
import { targetOf } from './target.js';
import { requireCopyOrConsent, TO_TEST_APPLICATION, type CodeLoader, type UserCode } from './user-code.js';
import { warningsAbout } from './warnings.js';

/** Options, with what `targetResolver` found out about their nodes. */
export type TargetOptions = Partial<TestOptions> & Pick<TargetSource, 'deployed' | 'ownNodes'>;

/** Options that are ready for planning, and their target. */
export interface Resolved<Options = unknown> {
  readonly options: Options & TargetOptions;
  readonly target: Target;
}

/** What a command adds to the examination of a deployment. */
export interface ResolverHooks {
  readonly approve?: Approval;
  /** Without it, a copy is removed as soon as its settings have been read. */
  readonly firstCopy?: FirstCopy | undefined;
}

/** May throw to stop before anything connects to a node. */
type Approval = (options: TargetOptions, layout: Layout) => void;

/** The nodes of a deployment, and their database unless a client file has the operations. */
interface Findings {
  readonly layout: Layout;
  readonly database?: Database | undefined;
  /** The ports that have answered a handshake, if the first guess was wrong. */
  readonly ports?: Answers['ports'];
}

/** Asks running nodes whether a layout is right. Throws WrongGuess if it is not. */
type Check = (candidate: Candidate) => Promise<Database | undefined>;

const MAX_NAME_LENGTH = 40;
/** The nemesis `race`, alone or with a kind. */
const RACE_NEMESIS = /^race(?![\w-])/;

/** Opens the targets that options name, and prints what it finds. It examines each deployment once. */
export class TargetResolver {
  readonly #files = new Map<string, UserCode | undefined>();
  readonly #warned = new Set<string>();
  readonly #layouts = new Map<string, Promise<Layout>>();
  readonly #findings = new Map<string, Promise<Findings>>();

  constructor(
    private readonly context: CliContext,
    private readonly load: CodeLoader,
    private readonly hooks: ResolverHooks,
  ) {}

  async resolve<Options extends TargetOptions>(asked: Options): Promise<Resolved<Options>> {
    const own = await ownNodesFor(asked);
    const options: Options = { ...asked, ...(own && { ...own, ownNodes: { spared: sparedOwnFaults(asked.nemesis) } }) };
    const cluster = deploymentKey(options);
    const file = await this.#loadFile(options, cluster);
    const settled = cluster === undefined ? withSystem(options) : await this.#withDeployment(options, cluster, file);
    return { options: settled, target: targetOf(settled, file) };
  }

  async #withDeployment<Options extends TargetOptions>(
    options: Options,
    cluster: DeploymentKey,
    file: UserCode | undefined,
  ): Promise<Options & TargetOptions> {
    const deployment = deploymentOf(options, file);
    const ownership = ownershipOn(cluster, deployment);
    requireCopyOrConsent(file, ownership, options.yesHarmIt === true || options.dryRun === true);
    if (file?.system !== undefined) refuseOptions(options, file.system, options.app ?? 'a client file');
    const { layout, database, ports } =
      file?.system === undefined
        ? await this.#findDatabase(cluster, deployment, options)
        : await this.#findTiers(cluster, forClientFile(deployment), file, options);
    // An application has started, even if its pages or its proxy have not.
    const unstartedUsers = deployment.isApplication === true ? [] : (layout.unstartedUsers ?? []);
    const found: StoredDeployed = {
      name: folderName(isAddressedByUser(ownership) ? (database?.name ?? nameOfFile(options)) : layout.name) || cluster,
      deployment: { ...storedDeployment(deployment, ports), ...defined({ server: layout.server }) },
      instances: layout.instances,
      ...defined({ startMs: layout.startMs, caveat: layout.caveat, database }),
      ...(unstartedUsers.length > 0 && { unstartedUsers }),
      spared: sparedFaults(cluster, options.nemesis),
      ...(asksForRaces(options) && file?.status === undefined && { steered: true }),
    };
    const deployed = checkedAgainstDatabase(found, options, file);
    const nemesis = options.nemesis ?? (ownership.processes === 'out-of-reach' ? ['none'] : undefined);
    return {
      ...options,
      ...defined({ at: deployment.at, nemesis }),
      cluster,
      nodes: layout.instances.length,
      deployed,
    };
  }

  async #loadFile(options: TargetOptions, cluster: DeploymentKey | undefined): Promise<UserCode | undefined> {
    const { client, app, tests } = options;
    const key = JSON.stringify([client, app, tests]);
    const file = this.#files.get(key) ?? (await this.load(options));
    this.#files.set(key, file);
    const isClientFile = file !== undefined && client !== undefined;
    const warnings = isClientFile ? warningsAbout(file, cluster, options.ownNodes !== undefined) : [];
    for (const warning of warnings) this.#warn(warning);
    return file;
  }

  #warn(warning: string): void {
    if (!this.#warned.has(warning)) notice(this.context, warning);
    this.#warned.add(warning);
  }

  async #findDatabase(cluster: DeploymentKey, deployment: Deployment, options: TargetOptions): Promise<Findings> {
    const preferred = { ...deployment, ...defined({ database: knownDatabase(options.client)?.names[0] }) };
    const proposed = await this.#propose(cluster, preferred, options);
    const { unstartedUsers = [] } = proposed;
    if (options.client === undefined && unstartedUsers.length > 0)
      this.#warn(`Only the database is tested, and not ${orList(unstartedUsers)}. ${TO_TEST_APPLICATION}`);
    const { context } = this;
    const { firstCopy } = this.hooks;
    const check: Check = async (candidate) => {
      const database = await recognize(candidate, knownDatabase(preferred.database), { options, firstCopy }, context);
      notice(context, database.summary);
      return database;
    };
    const settle = (): Promise<Findings> => this.#settle(cluster, preferred, proposed, check, options);
    return once(this.#findings, [preferred, options.client], settle);
  }

  async #findTiers(
    cluster: DeploymentKey,
    deployment: Deployment,
    code: UserCode,
    options: TargetOptions,
  ): Promise<Findings> {
    const proposed = await this.#propose(cluster, deployment, options);
    const { context } = this;
    const { firstCopy } = this.hooks;
    const check: Check = async (candidate) => {
      const { name, instances, startMs, guess } = candidate.layout;
      if (guess === undefined || !hasDoubtfulTiers(guess)) return undefined;
      const draft = { name, deployment: {}, instances, spared: [], ...defined({ startMs }) };
      // The trial needs no control that could harm the data.
      const { system } = deployedParts(draft, BORROWED_NODES, code);
      const file = { tryOut: code.tryOut, system, chosen: options.workload ?? [] };
      await tryFileAtTiers(candidate, guess, file, { options, firstCopy }, context);
      return undefined;
    };
    const settle = (): Promise<Findings> => this.#settle(cluster, deployment, proposed, check, options);
    return once(this.#findings, [deployment, options.client, options.app], settle);
  }

  /** Chooses the nodes without starting anything. */
  async #propose(cluster: DeploymentKey, deployment: Deployment, options: TargetOptions): Promise<Layout> {
    const choose = (): Promise<Layout> => showLayout(cluster, deployment, this.context, options.verbose);
    const layout = await once(this.#layouts, deployment, choose);
    this.hooks.approve?.(options, layout);
    return layout;
  }

  /** Checks a layout. Each time that a copy refutes the guessed nodes, it starts over with a better guess. */
  async #settle(
    cluster: string,
    deployment: Deployment,
    layout: Layout,
    check: Check,
    options: TargetOptions,
  ): Promise<Findings> {
    const { context } = this;
    const { client, app, workload = [] } = options;
    const plugins = filesProviding({ cluster: [cluster], database: namesFromPlugins('database'), workload });
    const files = [client ?? [], app ?? [], plugins].flat();
    const candidate = { provider: lookUp('cluster', cluster, clusters), deployment: hinted(deployment), layout, files };
    try {
      return { layout, database: await check(candidate), ports: deployment.answers?.ports };
    } catch (error) {
      if (!(error instanceof WrongGuess)) throw withCaveat(error, layout.caveat);
      notice(context, `${error.message}. Choosing the nodes again.`);
      const better = { ...deployment, answers: mergeAnswers(deployment.answers, error.answers) };
      return this.#settle(cluster, better, await showLayout(cluster, better, context, options.verbose), check, options);
    }
  }
}

/** A system that follows from the plug-ins becomes an option, so that the commands to repeat a run name it. */
function withSystem<Options extends TargetOptions>(options: Options): Options {
  // Each of these shows that the nodes are meant to be faultline's own.
  if ((options.system ?? options.cluster ?? options.bug) === undefined) refuseIdleDatabases();
  const system = options.system ?? impliedSystem();
  return system === BUNDLED_SYSTEM ? options : { ...options, system };
}

function hasDoubtfulTiers({ fronts, doubtful }: Guess): boolean {
  return fronts !== undefined && (fronts.length > 1 || doubtful.length > 0);
}

/** The instances of a plan have their tiers. The export `tiers` may also be private data of the client file. */
function storedDeployment(deployment: ReturnType<typeof deploymentOf>, ports: Answers['ports']) {
  const stored: { -readonly [Key in keyof typeof deployment]: (typeof deployment)[Key] } = {
    ...deployment,
    ...(ports && deployment.port === undefined && { ports: { ...ports, ...deployment.ports } }),
  };
  delete stored.tiers;
  delete stored.tapsStatements;
  delete stored.prepare;
  delete stored.command;
  delete stored.startEnv;
  delete stored.startMs;
  delete stored.mayReach;
  delete stored.needsPrivileges;
  return stored;
}

/** The options overrule the settings of the client file. */
function deploymentOf(options: TargetOptions, file: UserCode | undefined) {
  const { attach, kube, helperImage, pull, service, start } = options;
  const at = options.at && addressesFor(options.at, options, file);
  const compose = options.compose?.map((path) => portablePath(path));
  const startIn = options.startIn && portablePath(options.startIn);
  const named = defined({ compose, attach, kube, helperImage, at, pull, service, start, startIn });
  const isStepped = options.app !== undefined && options.stepping !== 'off';
  return { ...defined(file?.choice ?? {}), ...named, ...(isStepped && { tapsStatements: true }) };
}

function addressesFor(at: readonly string[], { client }: TargetOptions, file: UserCode | undefined): readonly string[] {
  if (file?.choice.isApplication === true) return asWebAddresses(at);
  return withPorts(at, file?.system === undefined && speaksTls(client));
}

function once<T>(cache: Map<string, T>, input: object, compute: () => T): T {
  const key = JSON.stringify(input);
  const value = cache.get(key) ?? compute();
  cache.set(key, value);
  return value;
}

/** Chooses the nodes of a deployment, and prints the choice. */
export async function showLayout(
  cluster: string,
  deployment: Deployment,
  context: CliContext,
  verbose = false,
): Promise<Layout> {
  const provider = lookUp('cluster', cluster, clusters);
  const layout = await provider.layout?.(hinted(deployment), context.signal, (line) => notice(context, line));
  if (layout === undefined)
    throw usageError(`--${cluster}: a plug-in has replaced the cluster ${cluster}`, "Rename the plug-in's cluster.");
  const { lines, details = [] } = layout;
  if (lines.length > 0) notice(context, lines.join('\n'));
  if (verbose && details.length > 0) notice(context, ['Services:', ...details].join('\n  '));
  return { ...layout, instances: layout.instances.map(instanceOf) };
}

/** The later answers overrule the earlier ones. */
function mergeAnswers(earlier: Answers | undefined, later: Answers): Answers {
  return {
    ...earlier,
    ...later,
    silent: [...(earlier?.silent ?? []), ...(later.silent ?? [])],
    dropped: { ...earlier?.dropped, ...later.dropped },
    clusters: [...(later.clusters ?? []), ...(earlier?.clusters ?? [])],
  };
}

function nameOfFile({ client = '', app }: TargetOptions): string {
  return parse(app ?? client).name.replace(/\.faultline$/, '');
}

/** Makes a name fit for the folder of results. It may become empty. */
function folderName(name: string): string {
  return name
    .replace(/[^\w.-]+/g, '-')
    .replace(/^[_.-]+/, '')
    .slice(0, MAX_NAME_LENGTH);
}

/** Whether the options name steered elections. Each kind of the nemesis is also a schedule. */
function asksForRaces({ schedule = [], nemesis = [] }: TargetOptions): boolean {
  const schedules = ['races', ...Object.keys(nemeses['race']?.kinds ?? {})];
  return schedule.some((name) => schedules.includes(name)) || nemesis.some((name) => RACE_NEMESIS.test(name));
}

/** Refuses the `-o` options that the database does not take, and adds the faults that it gets only by name. */
function checkedAgainstDatabase(
  found: StoredDeployed,
  options: TargetOptions,
  file: UserCode | undefined,
): StoredDeployed {
  const { database } = found;
  const known = database && describedSystem(found, file);
  if (database && known) refuseOptions(options, known, database.name);
  const unspared = unsparedFaults(options.nemesis, known);
  return { ...found, ...(unspared.length > 0 && { unspared }) };
}

/** Checks that the deployment of a stored run, if it has one, still has the same nodes, and returns them. */
export async function confirmNodes(
  plan: StoredPlan,
  file: UserCode | undefined,
  context: CliContext,
  yesHarmIt?: boolean,
): Promise<Layout | undefined> {
  if (plan.deployed === undefined) return undefined;
  requireCopyOrConsent(file, ownershipOn(plan.cluster, plan.deployed.deployment), yesHarmIt);
  const unstored = { ...file?.commands, ...(plan.stepping && { tapsStatements: true }) };
  const layout = await showLayout(plan.cluster, { ...planned(plan.deployed), ...unstored }, context);
  const before = labelsOf(plan.deployed);
  const now = labelsOf(layout);
  if (before !== now)
    throw usageError(`this run tested ${before}, but the nodes are now ${now}`, 'Start a new run with faultline test.');
  return layout;
}

const labelsOf = ({ instances }: Pick<Layout, 'instances'>): string => instances.map(({ label }) => label).join(', ');
