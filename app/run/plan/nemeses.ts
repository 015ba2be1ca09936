import type { Capability } from '../../../src/control/capability.js';
import type { ClusterProvider } from '../../../src/control/provider.js';
import type { HostReport } from '../../../src/control/host-report.js';
import type { FaultlineError } from '../../../src/errors.js';
import { traitsOf } from '../../../src/history/harm.js';
import { nodeCountOf } from '../../../src/options/host-options.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import { leastNodes, type Nemesis } from '../../../src/plugin/nemesis.js';
import type { System } from '../../../src/plugin/system.js';
import { FULL_DISK_SPARED } from '../../deployed/spared.js';
import { clusters, nemeses } from '../../registry/built-ins.js';
import { CAPABILITY_TEXTS } from '../../shared/capability-texts.js';
import { guess, lookUp } from '../../shared/suggest.js';
import type { StoredPace, StoredPlan } from '../../store/schema.js';
import { systemNeeds } from '../../shared/system-needs.js';
import { GROUPS_HINT, kindIn } from './named-nodes.js';
import { hasLayer, LAYER_KINDS, usesLayer } from './power.js';
import { nemesisIn } from './rounds.js';

/** The fault kinds that each nemesis is restricted to. An unlisted nemesis uses all its kinds. */
export type AskedKinds = Readonly<Record<string, readonly string[]>>;

/**
 * Builds the part of a plan that `--nemesis` controls. `all` selects the nemeses that work with this system, node count
 * and host. Throws a usage error if an explicitly requested one does not.
 */
export function chooseNemeses(
  words: TestOptions['nemesis'],
  system: System,
  nodes: number | undefined,
  host: HostReport | undefined,
): Pick<StoredPlan, 'nemeses' | 'nemesisTraits' | 'paces'> {
  const isHindered = (nemesis: Nemesis): boolean => host !== undefined && obstacles(nemesis, host, system).length > 0;
  const able = ordinaryNemeses().flatMap((nemesis) =>
    (tooFew(nemesis, nodes) ?? whyIfNamed(nemesis, system, host)) !== undefined || isHindered(nemesis)
      ? []
      : nemesis.name,
  );
  const asked = askedFaults(words ?? ['all'], nemeses);
  const names = asked.names.join() === 'none' ? [] : chooseNames('nemesis', asked.names, Object.keys(nemeses), able);
  const chosen = names.map((name) => {
    const nemesis = lookUp<Nemesis>('nemesis', name, nemeses);
    const few = tooFew(nemesis, nodes);
    if (few !== undefined)
      throw usageError(
        `--nemesis ${name}: ${few}`,
        `${moreNodes(leastNodes(nemesis), host)}, or remove this fault from --nemesis.`,
      );
    if (host !== undefined && isHindered(nemesis)) throw unable(nemesis, host, system);
    return nemesis;
  });
  refuseKinds(asked.kinds, nemeses, system, nodes, host);
  const paces: Record<string, StoredPace> = {};
  for (const [name, kinds] of Object.entries(asked.kinds)) {
    const usual = words?.includes(name) === true ? usualKinds(name, words, system, nodes, host) : [];
    paces[name] = { quiet: 1, length: 1, kinds: [...new Set([...usual, ...kinds])] };
  }
  return { nemeses: [...names], nemesisTraits: traitsOf(chosen), ...(Object.keys(paces).length > 0 ? { paces } : {}) };
}

/** The nemeses from which `--nemesis all` selects. One that steers elections joins a run through its schedule. */
export function ordinaryNemeses(): readonly Nemesis[] {
  return Object.values(nemeses).filter(({ steers }) => steers !== true);
}

/** The kinds that the name of a nemesis stands for in this run. */
function usualKinds(
  name: string,
  words: readonly string[],
  system: System,
  nodes: number | undefined,
  host: HostReport | undefined,
): string[] {
  const { kinds = {}, kindsIfNamed = [], kindNeeds } = nemeses[name] ?? {};
  return Object.keys(kinds).filter(
    (kind) =>
      !kindsIfNamed.includes(kind) &&
      (kindNeeds?.[kind]?.includes('full-disk') !== true || words.includes(`${name}/${kind}`)) &&
      kindRefusal(nemeses[name], kind, system, nodes, host) === undefined,
  );
}

/** Whether a list of names is `all`, which is also the default of `--nemesis`. */
export function meansAll(names: readonly string[] = ['all']): boolean {
  return names.join() === 'all';
}

/** Validates an option's names against the known ones. The name `all` selects those in `able`. */
export function chooseNames(what: string, names: readonly string[], all: readonly string[], able = all) {
  if (meansAll(names)) return able;
  if (names.length === 0) throw usageError(`--${what}: no name given`, `Choose from: ${all.join(', ')}, all.`);
  const table = Object.fromEntries(all.map((name) => [name, name]));
  return [...new Set(names.map((name) => lookUp(what, name, table)))];
}

/**
 * Splits names such as `partition/leader` into nemesis and kind. A nemesis that is also listed alone needs no list
 * of kinds, except for those that run only if named. Throws a usage error for an unknown kind.
 */
export function askedFaults(
  words: readonly string[],
  nemeses: Readonly<Record<string, Nemesis>>,
): { readonly names: readonly string[]; readonly kinds: AskedKinds } {
  const kinds: Record<string, readonly string[]> = {};
  for (const [i, word] of words.entries()) {
    const name = nemesisIn(word);
    // The user has probably separated nodes with a comma instead of +.
    if (!(name in nemeses) && kindIn(words[i - 1] ?? '', nemeses).groups !== undefined)
      throw usageError(`unknown nemesis "${name}".${guess(name, Object.keys(nemeses))}`, GROUPS_HINT);
    if (!(name in nemeses) && name.includes(':')) throw usageError(`unknown nemesis "${name}"`, GROUPS_HINT);
    if (!word.includes('/')) continue;
    const { kinds: known, kindsIfNamed = [], kindGroups } = lookUp<Nemesis>('nemesis', name, nemeses);
    const { kind, groups } = kindIn(word, nemeses);
    if (kindGroups !== undefined && !(kind in known) && /[:+|=]|^n\d/.test(kind))
      throw usageError(
        `--nemesis ${word}: the kinds that take nodes are ${Object.keys(kindGroups).join(', ')}`,
        GROUPS_HINT,
      );
    lookUp(`kind of ${name}`, kind, known);
    if (kindGroups?.[kind] !== undefined && groups === undefined)
      throw usageError(`--nemesis ${word}: the nodes are missing`, GROUPS_HINT);
    if (!words.includes(name) || kindsIfNamed.includes(kind))
      kinds[name] = [...new Set([...(kinds[name] ?? []), word.slice(name.length + 1)])];
  }
  return { names: [...new Set(words.map(nemesisIn))], kinds };
}

function isDeployment(host: HostReport | undefined): boolean {
  return clusters[host?.provider ?? '']?.layout !== undefined;
}

function moreNodes(least: number, host: HostReport | undefined): string {
  return isDeployment(host) ? `Test a project with ${least} nodes or more` : `Use --nodes ${least} or more`;
}

function doctorHint(host: HostReport | undefined): string {
  if (isDeployment(host)) return 'Without --nemesis, the run uses every fault that is available.';
  return `Run faultline doctor --cluster ${host?.provider} to see what is available.`;
}

/** Throws a usage error if a requested fault kind does not work with this system, node count or host. */
export function refuseKinds(
  kinds: AskedKinds,
  nemeses: Readonly<Record<string, Nemesis>>,
  system: System,
  nodes: number | undefined,
  host: HostReport | undefined,
): void {
  for (const [name, asked] of Object.entries(kinds)) {
    for (const kind of asked) {
      const refusal = kindRefusal(nemeses[name], kind, system, nodes, host);
      if (refusal !== undefined) throw usageError(`--nemesis ${name}/${kind}: ${refusal[0]}`, refusal[1]);
    }
  }
}

function kindRefusal(
  nemesis: Nemesis | undefined,
  kind: string,
  system: System,
  nodes: number | undefined,
  host: HostReport | undefined,
): readonly [why: string, remedy: string] | undefined {
  const { name, kindNodes = {}, kindNeeds = {} } = nemesis ?? {};
  const unbearable = system.unbearable?.[`${name} ${kindIn(`${name}/${kind}`).kind}`];
  if (unbearable !== undefined)
    return [`${system.name} is not designed to survive this fault: ${unbearable}`, 'Remove it from the options.'];
  const least = kindNodes[kind] ?? 1;
  if (nodes !== undefined && nodes < least)
    return [
      `it needs ${least} nodes, but the run has ${nodes}`,
      `${moreNodes(least, host)}, or choose another kind of fault (faultline reference lists them).`,
    ];
  if (host === undefined) return undefined;
  if (LAYER_KINDS.includes(`${name}/${kind}`) && !usesLayer(system, clusters[host.provider])) {
    const who = hasLayer(clusters[host.provider]) ? system.name : `the ${host.provider} cluster`;
    return [
      `it needs faultline's own file system under the data folder, but ${who} simulates power failures itself`,
      'Use --nemesis power, or test a system without powerLoss on the local cluster, in Docker or with --compose.',
    ];
  }
  const [obstacle] = obstacles({ needs: kindNeeds[kind] ?? [] }, host, system);
  if (obstacle === undefined) return undefined;
  return [
    `it needs to ${CAPABILITY_TEXTS[obstacle.capability]}, but ${obstacle.why}`,
    [obstacle.remedy, doctorHint(host)].flatMap((text) => text ?? []).join(' '),
  ];
}

/** A capability that a nemesis needs and that neither the host nor the system provides. */
export interface Obstacle {
  readonly capability: Capability;
  readonly why: string;
  readonly remedy?: string;
}

/** Lists the reasons why a nemesis or fault kind is unavailable. The list is empty if it is available. */
export function obstacles(nemesis: Pick<Nemesis, 'needs'>, host: HostReport, system: System): readonly Obstacle[] {
  // A system that says why it loses writes in a power failure lets the user see that happen.
  const isShown = system.survivesPower !== undefined && nemesis.needs.includes('power-loss');
  return nemesis.needs.flatMap((capability): readonly Obstacle[] => {
    const senseless = isShown ? undefined : whySenseless(capability, system);
    // The remedies are about adapters.
    if (senseless !== undefined && isDeployment(host)) return [{ capability, why: senseless.why }];
    if (senseless !== undefined) return [{ capability, ...senseless }];
    if (system.capabilities?.includes(capability) === true) return [];
    const support = host.capabilities.get(capability);
    if (support?.ok === true)
      return support.libcOnly !== undefined && system.readsClock === 'vdso'
        ? [{ capability, why: `${support.libcOnly}, and ${system.name} is one`, remedy: 'Use nodes on x86-64.' }]
        : [];
    if (support === undefined)
      return [{ capability, why: `neither the ${host.provider} cluster nor ${system.name} can` }];
    return [{ capability, why: support.why, ...(support.remedy === undefined ? {} : { remedy: support.remedy }) }];
  });
}

/** Returns the run's node count, or undefined if the seed draws it (in simulation without --nodes). */
export function settledNodes(
  options: Partial<Pick<TestOptions, 'nodes' | 'hosts'>>,
  provider: ClusterProvider,
  system: System,
): number | undefined {
  return provider.virtual === undefined || options.nodes !== undefined ? nodeCountOf(options, system.nodes) : undefined;
}

/** Explains why a nemesis runs only if `--nemesis` names it, if that is so. */
function whyIfNamed({ name, needs }: Nemesis, system: System, host: HostReport | undefined): string | undefined {
  const clock =
    needs.includes('clock') && system.readsClock === undefined ? host?.capabilities.get('clock') : undefined;
  const limit = clock?.ok === true && system.capabilities?.includes('clock') !== true ? clock.libcOnly : undefined;
  const unsure = limit && `${limit}, so it runs only if named or if the adapter sets readsClock: 'libc'`;
  return system.onlyIfNamed?.[name] ?? unsure;
}

/** Returns a message if there are too few nodes for a nemesis. */
function tooFew(nemesis: Nemesis, nodes: number | undefined): string | undefined {
  const least = leastNodes(nemesis);
  return nodes === undefined || nodes >= least ? undefined : `it needs ${least} nodes, but the run has ${nodes}`;
}

/** Explains why a capability is pointless for this system on any host, if it is. */
function whySenseless(capability: Capability, system: System): Pick<Obstacle, 'why' | 'remedy'> | undefined {
  const { name, durable, peerPorts } = system;
  if (durable === false && ['kill', 'terminate', 'out-of-memory', 'power-loss', 'disk-damage'].includes(capability))
    return {
      why: `${name} loses its data when its program exits`,
      remedy: 'If the data should survive a restart, remove durable: false from the adapter.',
    };
  // Nodes with their own addresses can talk on ports that the adapter does not declare.
  if (peerPorts.length === 0 && !systemNeeds(system).includes('addresses') && capability.startsWith('link'))
    return {
      why: `the nodes of ${name} do not talk to each other`,
      remedy: "If they do, declare ports: ['client', 'peer'] and connect them through node.peer.",
    };
  return undefined;
}

/** Creates the error for an explicitly requested nemesis that is unavailable. */
function unable(nemesis: Nemesis, host: HostReport, system: System): FaultlineError {
  const found = obstacles(nemesis, host, system);
  const reasons = found
    .map(({ capability, why }) => `it needs to ${CAPABILITY_TEXTS[capability]}, but ${why}`)
    .join('; ');
  const remedies = found.flatMap(({ remedy }) => remedy ?? []);
  return usageError(
    `--nemesis ${nemesis.name} is not available on the ${host.provider} cluster: ${reasons}`,
    [...new Set(remedies), doctorHint(host)].join(' '),
  );
}

/**
 * Reports how many kinds of fault `--nemesis all` covers here. `verbose` adds which are missing and why. Returns
 * undefined if none is missing.
 */
export function leftOutText(
  system: System,
  nodes: number | undefined,
  host: HostReport,
  verbose = false,
): string | undefined {
  const leftOut = ordinaryNemeses().flatMap((nemesis) => {
    const { name, kindNeeds = {} } = nemesis;
    const [obstacle] = obstacles(nemesis, host, system);
    const ifNamed = whyIfNamed(nemesis, system, host);
    // The remedy alone would not bring the fault into the run.
    if (obstacle?.remedy !== undefined && ifNamed !== undefined && system.durable !== false)
      return [{ what: name, why: `${obstacle.why}, and ${ifNamed}` }];
    const whole = obstacle?.why ?? tooFew(nemesis, nodes) ?? ifNamed;
    if (whole !== undefined) return [{ what: name, why: whole }];
    const unbearable = Object.entries(system.unbearable ?? {})
      .filter(([kind]) => kind.startsWith(`${name} `))
      .map(([what, why]) => ({ what, why }));
    return [
      ...unbearable,
      ...Object.entries(kindNeeds).flatMap(([kind, needs]) =>
        obstacles({ needs }, host, system)
          .slice(0, 1)
          .map(({ why }) => ({ what: `${name} ${kind}`, why })),
      ),
    ];
  });
  const reasons = [...new Set(leftOut.map(({ why }) => why))].map(
    (reason) => `${leftOut.flatMap(({ what, why }) => (why === reason ? [what] : [])).join(', ')} (${reason})`,
  );
  if (leftOut.length === 0) return undefined;
  const all = ordinaryNemeses().map(({ name }) => name);
  const available = all.filter((name) => !leftOut.some(({ what }) => what === name)).length;
  const partly = available === all.length ? ', some in part' : '';
  const count = `${available} of ${all.length} kinds of fault available${partly}`;
  const doctor = `faultline doctor${host.provider === 'local' ? '' : ` --cluster ${host.provider}`}`;
  const details = isDeployment(host) ? '' : `; for details, run ${doctor}`;
  if (verbose) return `${count}, without ${reasons.join(', ')}${details}\n`;
  // `doctor` examines the host, so it cannot explain what the system or the number of nodes rules out.
  const isHost = !isDeployment(host) && [...host.capabilities.values()].some((support) => !support.ok);
  const isSpared = leftOut.some(({ why }) => why === FULL_DISK_SPARED) && host.capabilities.get('full-disk')?.ok;
  const spared = isSpared === true ? `The full disk is skipped: ${FULL_DISK_SPARED}\n` : '';
  return `${count}; ${isHost ? `${doctor} shows how to get more` : '--verbose shows what is left out'}\n${spared}`;
}
