/** Reads `--nemesis`, and checks it against the fault table. */
import type { ClusterProvider } from '../../../src/control/provider.js';
import type { HostReport } from '../../../src/control/host-report.js';
import { ABANDON } from '../../../src/history/abandoned.js';
import { ADMIN } from '../../../src/history/admin.js';
import { FILE_ERROR } from '../../../src/history/file-errors.js';
import { traitsOf } from '../../../src/history/harm.js';
import { CONNECTION } from '../../../src/history/hits.js';
import { splitKind } from '../../../src/history/node-groups.js';
import type { ScopedFault } from '../../../src/history/scope.js';
import { nodeCountOf } from '../../../src/options/host-options.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import type { Nemesis } from '../../../src/plugin/nemesis.js';
import type { System } from '../../../src/plugin/system.js';
import { isBuiltInNemesis, nemeses } from '../../registry/built-ins.js';
import { traitsOfCluster } from '../../registry/cluster-facts.js';
import { guess, lookUp } from '../../shared/suggest.js';
import type { Plan, StoredPace } from '../../store/schema.js';
import type { FaultTable } from './fault-table.js';
import { GROUPS_HINT, kindIn } from './named-nodes.js';
import { chooseNames, nemesisOfFault } from './names.js';
import { isDeployment, obstacleText, type Reason } from './obstacles.js';
import type { NodeSources } from './roster.js';
import { parseScoped, SCOPE_HINT, scopedFault } from './scoped-faults.js';

/** The part of a plan that `--nemesis` controls. */
export type ChosenFaults = Pick<Plan, 'nemeses' | 'nemesisTraits' | 'paces' | 'admin'>;

/** The fault kinds that each nemesis is restricted to. An unlisted nemesis uses all its usual kinds. */
export type AskedKinds = Readonly<Record<string, readonly string[]>>;

/** Matches a kind that seems meant to name nodes, such as `n1` or `a+b`. */
const LOOKS_LIKE_NODES = /^[^:]*[+|=]|^n\d/;

/**
 * Chooses the nemeses and kinds of a run. `all` selects the nemeses that the table uses by default. Throws a usage
 * error for a named fault that the run cannot use.
 */
export function chooseNemeses(
  words: TestOptions['nemesis'] = ['all'],
  table: FaultTable,
  sources: NodeSources = { count: table.run.nodes ?? 0 },
): ChosenFaults {
  const asked = askedFaults(words, nemeses);
  const isNone = asked.names.join() === 'none';
  const names = isNone ? [] : chooseNames('nemesis', asked.names, nemesisNames(), defaultNemeses(table));
  for (const name of names) refuseNemesis(name, table);
  refuseKinds(asked.kinds, table);
  const paces = pacesOf(asked.kinds, words, table, sources);
  return {
    nemeses: [...names],
    nemesisTraits: traitsOfNamed(names),
    ...(Object.keys(paces).length > 0 ? { paces } : {}),
  };
}

/** The names that `--nemesis` knows. */
export function nemesisNames(): readonly string[] {
  return [...new Set([...Object.keys(nemeses), ADMIN])];
}

/** The nemeses from which `--nemesis all` selects. The others join a run through its rounds. */
export function ordinaryNemeses(): readonly Nemesis[] {
  return countedNemeses().filter((nemesis) => !isForWindows(nemesis));
}

/** The nemeses that count as kinds of fault. Steering only combines cuts, and is reported by itself. */
export function countedNemeses(): readonly Nemesis[] {
  return Object.values(nemeses).filter(({ steers }) => steers !== true);
}

/** The names of the nemeses that the rounds of a default run add for faults inside operations. */
export function windowNemeses(table: FaultTable): readonly string[] {
  return Object.values(nemeses)
    .filter(isForWindows)
    .map(({ name }) => name)
    .filter((name) => table.row(name).use === 'default');
}

/** At their own pace, they would keep the load wide all the time. A plug-in's nemesis is loaded in order to act. */
function isForWindows({ name, insideOperations }: Nemesis): boolean {
  return insideOperations === true && isBuiltInNemesis(name);
}

/** The names of the nemeses that `--nemesis all` selects. */
export function defaultNemeses(table: FaultTable): readonly string[] {
  const names = ordinaryNemeses().map(({ name }) => name);
  // A single node may have no rounds to add them. A simulated run must keep the history of its seed.
  const isSingleRealNode = table.run.nodes === 1 && traitsOfCluster(table.run.cluster).virtual === undefined;
  if (isSingleRealNode) names.push(ABANDON, CONNECTION);
  return [...new Set(names)].filter((name) => table.row(name).use === 'default');
}

/** What a plan stores about these nemeses, so that it can be judged without them. */
export function traitsOfNamed(names: readonly string[]): ReturnType<typeof traitsOf> {
  return traitsOf(names.flatMap((name) => nemeses[name] ?? []));
}

/** Returns the run's node count, or undefined if the seed draws it (in simulation without --nodes). */
export function settledNodes(
  options: Partial<Pick<TestOptions, 'nodes' | 'hosts'>>,
  provider: ClusterProvider,
  system: System,
): number | undefined {
  const isDrawn = provider.virtual !== undefined && options.nodes === undefined;
  return isDrawn ? undefined : nodeCountOf(options, system.nodes);
}

/**
 * Splits names such as `partition/leader` into nemesis and kind. A nemesis that is also listed alone needs no list
 * of kinds, except for those that run only if named. A word with a scope adds no kind to the list. Throws a usage error
 * for an unknown kind.
 */
export function askedFaults(
  words: readonly string[],
  known: Readonly<Record<string, Nemesis>>,
): { readonly names: readonly string[]; readonly kinds: AskedKinds } {
  const kinds: Record<string, readonly string[]> = {};
  for (const [i, word] of words.entries()) {
    const name = nemesisOfFault(word);
    if (!(name in known)) refuseStrayNodes(word, words[i - 1] ?? '', known);
    if (word === name) continue;
    if (parseScoped(word, known) !== undefined) {
      kinds[name] ??= [];
      continue;
    }
    const nemesis = lookUp('nemesis', name, known);
    const kind = checkedKind(word, nemesis, known);
    const isImplied = words.includes(name) && nemesis.kindsIfNamed?.includes(kind) !== true;
    if (!isImplied) kinds[name] = [...new Set([...(kinds[name] ?? []), word.slice(name.length + 1)])];
  }
  return { names: [...new Set(words.map(nemesisOfFault))], kinds };
}

/** Explains how to name nodes if an unknown nemesis looks like an attempt to do so. */
function refuseStrayNodes(word: string, previousWord: string, known: Readonly<Record<string, Nemesis>>): void {
  const name = nemesisOfFault(word);
  const unknown = `unknown nemesis "${name}".${guess(name, Object.keys(known))}`;
  // The user has probably separated nodes with a comma instead of +.
  if (kindIn(previousWord, known).groups !== undefined) throw usageError(unknown, GROUPS_HINT);
  if (parseScoped(previousWord, known) !== undefined) throw usageError(unknown, SCOPE_HINT);
  if (word.startsWith(`${name}:`)) throw usageError(unknown, `${SCOPE_HINT} ${GROUPS_HINT}`);
}

/** Returns the kind in a word of `--nemesis`, without the nodes that it names. */
function checkedKind(word: string, { kinds, kindGroups }: Nemesis, known: Readonly<Record<string, Nemesis>>): string {
  const { kind, groups } = kindIn(word, known);
  if (kindGroups !== undefined && !(kind in kinds) && LOOKS_LIKE_NODES.test(kind)) {
    const takingNodes = Object.keys(kindGroups).join(', ');
    throw usageError(`--nemesis ${word}: the kinds that take nodes are ${takingNodes}`, GROUPS_HINT);
  }
  lookUp(`kind of ${nemesisOfFault(word)}`, kind in kinds ? kind : splitKind(kind).kind, kinds);
  if (kindGroups?.[kind] !== undefined && groups === undefined)
    throw usageError(`--nemesis ${word}: the nodes are missing`, GROUPS_HINT);
  return kind;
}

/** Throws a usage error if a run cannot have a nemesis. `planRaces` refuses steering that cannot work. */
function refuseNemesis(name: string, table: FaultTable): void {
  const tooFew = table.rule(name, 'nodes');
  if (tooFew !== undefined)
    throw usageError(`--nemesis ${name}: ${tooFew.why}`, `${tooFew.remedy}, or remove this fault from --nemesis.`);
  const spared = table.rule(name, 'tiers');
  if (spared !== undefined) throw usageError(`--nemesis ${name}: ${spared.why}`, 'Remove this fault from --nemesis.');
  const declared = table.rules(name).find(({ cause, use }) => cause === 'system' && use === 'never');
  if (declared !== undefined)
    throw usageError(`--nemesis ${name}: ${notBorne(declared, table)}`, 'Remove this fault from --nemesis.');
  const obstacles = table.obstacles(name);
  if (obstacles.length === 0) return;
  const distinct = obstacles.filter((obstacle) => obstacle === obstacles.find(({ why }) => why === obstacle.why));
  const reasons = distinct.map(obstacleText).join('; ');
  const remedies = new Set(obstacles.flatMap(({ remedy }) => remedy ?? []));
  throw usageError(
    `--nemesis ${name} is not available on the ${table.host?.provider} cluster: ${reasons}`,
    [...remedies, doctorHint(table.host)].join(' '),
  );
}

/** Throws a usage error if a requested kind of fault does not work with this system, node count or host. */
export function refuseKinds(asked: AskedKinds, table: FaultTable): void {
  const faults = Object.entries(asked).flatMap(([name, kinds]) => kinds.map((kind) => `${name}/${kind}`));
  for (const fault of faults) {
    const refusal = refusalOf(fault, table);
    if (refusal !== undefined) throw usageError(`--nemesis ${fault}: ${refusal.why}`, refusal.remedy);
  }
}

/** Puts into words why a run cannot use a kind although it is named, if that is so. */
function refusalOf(fault: string, table: FaultTable): Required<Reason> | undefined {
  // A deployment is spared only what was not named when it was resolved. Naming it afterward comes too late.
  const declared = table.rule(`${nemesisOfFault(fault)}/${kindIn(fault).kind}`, 'system', 'deployment');
  if (declared !== undefined) return { why: notBorne(declared, table), remedy: 'Remove it from the options.' };
  const tooFew = table.rule(fault, 'nodes');
  if (tooFew !== undefined) {
    const remedy = `${tooFew.remedy}, or choose another kind of fault (faultline reference lists them).`;
    return { why: tooFew.why, remedy };
  }
  const spared = table.rule(fault, 'tiers');
  if (spared?.use === 'never') return { why: spared.why, remedy: 'Choose another kind of fault.' };
  // What the cluster lacks is reported only once it has been examined, and thus after all mistakes in the options.
  if (table.host === undefined) return undefined;
  const lacking = table.rule(fault, 'layer', 'pods');
  if (lacking !== undefined) return { why: lacking.why, remedy: lacking.remedy ?? '' };
  const [obstacle] = table.obstacles(fault);
  if (obstacle === undefined) return undefined;
  return { why: obstacleText(obstacle), remedy: [obstacle.remedy ?? [], doctorHint(table.host)].flat().join(' ') };
}

function notBorne({ why }: Reason, { system }: FaultTable): string {
  return `${system.name} is not designed to survive this fault: ${why}`;
}

function doctorHint(host: HostReport | undefined): string {
  if (isDeployment(host)) return 'Without --nemesis, the run uses every fault that is available.';
  return `Run faultline doctor --cluster ${host?.provider} to see what is available.`;
}

/** Restricts each nemesis to its requested kinds. One that is also listed alone keeps its usual kinds beside them. */
function pacesOf(
  asked: AskedKinds,
  words: readonly string[],
  table: FaultTable,
  sources: NodeSources,
): Record<string, StoredPace> {
  const paces: Record<string, StoredPace> = {};
  for (const [name, kinds] of Object.entries(asked)) {
    const usual = words.includes(name) ? usualKinds(name, words, table) : [];
    const scoped = scopedFaultsOf(name, words, table, sources);
    paces[name] = {
      quiet: 1,
      length: 1,
      kinds: [...new Set([...usual, ...kinds])],
      ...(scoped.length > 0 && { scoped }),
    };
  }
  return paces;
}

function scopedFaultsOf(
  name: string,
  words: readonly string[],
  table: FaultTable,
  sources: NodeSources,
): readonly ScopedFault[] {
  const parsed = words.flatMap((word) => (nemesisOfFault(word) === name ? (parseScoped(word) ?? []) : []));
  refuseKinds({ [name]: parsed.flatMap(({ kind }) => kind ?? []) }, table);
  return parsed.map((word) => scopedFault(word, usualKinds(name, [], table), sources, table));
}

/** The kinds that the name of a nemesis stands for in this run. */
function usualKinds(name: string, words: readonly string[], table: FaultTable): readonly string[] {
  const { kinds, kindNeeds } = lookUp<Nemesis>('nemesis', name, nemeses);
  return Object.keys(kinds).filter((kind) => {
    const fault = `${name}/${kind}`;
    // A kind in the list of a plan counts as named, which for this one would move the data into memory.
    const fillsDisk = kindNeeds?.[kind]?.includes('full-disk') === true;
    // A target may get some kinds only where they are named, which may be in a scope.
    const isUnspared = table.unspared.includes(fault);
    const mountsLayer = fault === FILE_ERROR;
    if ((fillsDisk || isUnspared || mountsLayer) && !words.includes(fault)) return false;
    return table.rule(fault, 'nemesis') === undefined && refusalOf(fault, table) === undefined;
  });
}
