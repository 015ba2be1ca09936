import { CLUSTER_CAPABILITIES, type Capability } from '../../src/control/capability.js';
import type { HostReport, Support } from '../../src/control/host-report.js';
import { groupBy } from '../../src/history/group-by.js';
import type { Nemesis } from '../../src/plugin/nemesis.js';
import type { System } from '../../src/plugin/system.js';
import { outlineOf } from '../../targets/outline.js';
import type { DoctorFinding } from '../doctor/finding.js';
import { clusters, nemeses, systems } from '../../runner/registry/built-ins.js';
import { FaultTable, type FaultedTarget } from '../../runner/run/plan/fault-table.js';
import { countedNemeses } from '../../runner/run/plan/nemeses.js';
import {
  bringsCapability,
  HIT_MESSAGES,
  needOf,
  obstacleToMessages,
  usesClockFile,
  whyNotSteered,
  type Obstacle,
} from '../../runner/run/plan/obstacles.js';
import { hasLayer } from '../../runner/run/plan/power.js';
import { definitions } from '../../runner/shared/columns.js';
import { andList, hang, printableLines, wrapMessage } from '../../runner/shared/text.js';

const MARKS = { ok: 'ok', failed: 'FAILED', 'not-checked': 'skipped' } as const;
/** Matches the line breaks before the indented log lines with which the detail of a finding may end. */
const BEFORE_LOG_LINE = /\n(?= {4})/;

/** Shows the result of one check of an adapter or a client. */
export function findingText({ check, status, detail, remedy = '' }: DoctorFinding, width: number): string {
  const head = `  ${MARKS[status].padEnd(7)} ${check.padEnd(11)} `;
  const [words = '', ...log] = detail.split(BEFORE_LOG_LINE);
  return [
    ...hang(head, words, width),
    ...printableLines(log.join('\n')).filter((line) => line !== ''),
    ...hang('fix: '.padStart(head.length), remedy, width),
  ].join('\n');
}

/** Whether tests can run on the cluster, although perhaps not with every fault. */
export function isReady({ facts }: HostReport): boolean {
  return facts.every(({ ok }) => ok);
}

/** The fault table of a system on this host, with any number of nodes. */
export function hostTable(report: HostReport, system: System): FaultTable {
  return new FaultTable(subjectOf(system), { cluster: report.provider }, report);
}

/** A host is examined for an adapter, which is spared nothing. */
function subjectOf(system: System): FaultedTarget {
  return { system, spared: [], traits: outlineOf({ system: system.name }).traits };
}

/** What a fault lacks as a whole, or else what every one of its kinds lacks. */
export function obstaclesOf({ name, kinds }: Nemesis, table: FaultTable): readonly Obstacle[] {
  const ofNemesis = table.obstacles(name);
  if (ofNemesis.length > 0) return ofNemesis;
  const [first = [], ...others] = Object.keys(kinds).map((kind) => table.obstacles(`${name}/${kind}`));
  return first.filter(({ capability }) => others.every((each) => each.some((one) => one.capability === capability)));
}

/** The capabilities that a fault needs from the system, because the host lacks them. */
export function neededFromSystem({ needs }: Nemesis, report: HostReport): readonly Capability[] {
  return needs.filter((capability) => report.capabilities.get(capability)?.ok !== true);
}

/** Lists the clusters that are ready, then their missing features with remedies. `verbose` lists every check. */
export function doctorText(reports: readonly HostReport[], system: System, width: number, verbose: boolean): string {
  const ready = reports.filter(isReady);
  const unready = reports.filter((report) => !isReady(report));
  const names = (some: readonly HostReport[]): string => some.map(({ provider }) => provider).join(' or ');
  const headline = [
    ...(ready.length === 0 ? [] : [`Ready to test with --cluster ${names(ready)}.`]),
    ...(unready.length === 0 ? [] : [`Not ready for --cluster ${names(unready)}.`]),
  ];
  const sections = [...unready, ...ready].map((report) => clusterLines(report, system, width, verbose).join('\n'));
  const more = verbose ? [] : ['Add --verbose to see every check.'];
  return `${[wrapMessage(headline.join(' '), width), ...sections, ...more].join('\n\n')}\n`;
}

function clusterLines(report: HostReport, system: System, width: number, verbose: boolean): readonly string[] {
  const title = wrapMessage(`${report.provider}: ${statusOf(report, system)}`, width);
  if (verbose) return [title, ...definitions(allChecks(report, system), width)];
  return [
    title,
    ...linksLines(report, width),
    ...clockLines(report, width),
    ...powerLines(report, width),
    ...racesLines(report, system, width),
    ...windowsLines(report, system, width),
    ...missingLines(report, width),
  ];
}

function statusOf(report: HostReport, system: System): string {
  if (!isReady(report)) return 'not ready';
  const all = countedNemeses();
  const table = hostTable(report, system);
  const available = all.filter((nemesis) => obstaclesOf(nemesis, table).length === 0);
  return `${available.length} of ${all.length} kinds of fault available for ${system.name}`;
}

function linksLines({ facts }: HostReport, width: number): readonly string[] {
  return facts
    .filter(({ what, ok }) => what === 'links' && ok)
    .flatMap(({ detail, remedy }) => hang('  links: ', remedy === undefined ? detail : `${detail}. ${remedy}`, width));
}

/** If clock faults are limited, `missingLines` says why and how to get them for other systems. */
function clockLines(report: HostReport, width: number): readonly string[] {
  if (!isReady(report) || report.capabilities.get('clock')?.ok === true) return [];
  const names = Object.values(systems)
    .filter((system) => usesClockFile(system, report))
    .map(({ name }) => name);
  if (names.length === 0) return [];
  return hang('  clock faults: ', `only for ${andList(names)}, which need no libfaketime`, width);
}

/** If power failures are limited, `missingLines` says why and how to get them. */
function powerLines(report: HostReport, width: number): readonly string[] {
  const support = report.capabilities.get('power-loss');
  if (support === undefined || !isReady(report) || !hasLayer(clusters[report.provider])) return [];
  const text = support.ok ? 'available for any program (--nemesis power)' : 'only for systems with their own powerLoss';
  return hang('  power failures: ', text, width);
}

/** If the links cannot be cut at all, `missingLines` says why. */
function racesLines(report: HostReport, system: System, width: number): readonly string[] {
  if (!isReady(report) || report.capabilities.get('links')?.ok !== true) return [];
  const obstacle = whyNotSteered({}, subjectOf(system), report);
  const text =
    obstacle === undefined
      ? 'available for systems whose status has a role and a term (--schedule races)'
      : `not available: ${obstacle.why}. ${obstacle.remedy ?? ''}`;
  return hang('  steered elections: ', text, width);
}

/** If one of these faults is unavailable, `missingLines` says why. */
function windowsLines(report: HostReport, system: System, width: number): readonly string[] {
  if (!isReady(report)) return [];
  const table = hostTable(report, system);
  const inside = Object.values(nemeses).filter(({ insideOperations }) => insideOperations === true);
  // The schedule windows tests the nodes, and not the drivers of their clients.
  const all = inside.filter(({ needs }) => !needs.includes('client-links'));
  const available = all.filter((nemesis) => obstaclesOf(nemesis, table).length === 0);
  const missing = all.filter((nemesis) => !available.includes(nemesis));
  const names = (some: readonly Nemesis[]): readonly string[] => some.map(({ name }) => name).sort();
  const rest = missing.length === 0 ? ' (--schedule windows)' : `, but not ${names(missing).join(' or ')}`;
  return hang('  faults inside an operation: ', andList(names(available)) + rest, width);
}

interface Problem {
  readonly text: string;
  readonly remedy: string | undefined;
}

/** Problems with the same remedy are listed together. Capabilities matter only once the cluster is ready. */
export function missingLines(report: HostReport, width: number): readonly string[] {
  const problems = isReady(report) ? missingCapabilities(report) : failedFacts(report);
  const remedies = new Set(problems.flatMap(({ remedy }) => remedy ?? []));
  // Problems without a remedy come last, so that they do not appear to belong to another problem's fix.
  return [...remedies, undefined].flatMap((remedy) => [
    ...problems.filter((problem) => problem.remedy === remedy).flatMap(({ text }) => hang('  - ', text, width)),
    ...hang('  fix: ', remedy ?? '', width),
  ]);
}

type Ability = readonly [need: string, support: Support];

/** The capabilities of the host, and whether links that can delay messages can also hit single ones. */
function abilitiesOf(report: HostReport): readonly Ability[] {
  return [...report.capabilities].flatMap(([name, support]): readonly Ability[] => {
    const ability: Ability = [CLUSTER_CAPABILITIES[name], support];
    if (name !== 'link-delay' || !support.ok) return [ability];
    const obstacle = obstacleToMessages(report);
    return [ability, [HIT_MESSAGES, obstacle === undefined ? support : { ...obstacle, ok: false }]];
  });
}

/** Groups the missing capabilities by reason. */
function missingCapabilities(report: HostReport): readonly Problem[] {
  const missing = abilitiesOf(report).flatMap(([need, support]) => (support.ok ? [] : { ...support, need }));
  const groups = groupBy(missing, ({ why, remedy }) => JSON.stringify([why, remedy]));
  return [...groups.values()].map((alike) => {
    const [{ why, remedy }] = alike;
    return { text: `cannot ${alike.map(({ need }) => need).join(', ')}: ${why}`, remedy };
  });
}

function failedFacts({ facts }: HostReport): readonly Problem[] {
  return facts.filter(({ ok }) => !ok).map(({ what, detail, remedy }) => ({ text: `${what}: ${detail}`, remedy }));
}

type Row = readonly [term: string, text: string];

function allChecks(report: HostReport, system: System): readonly Row[] {
  const table = hostTable(report, system);
  const faults = report.capabilities.size === 0 ? [] : Object.values(nemeses);
  return [
    ...report.facts.map(({ what, ok, detail, remedy }) => row(ok ? 'yes' : 'no', what, detail, remedy)),
    ...abilitiesOf(report).map(([need, support]) =>
      support.ok ? row('yes', need, support.by) : row('no', need, support.why, support.remedy),
    ),
    ...faults.map((nemesis) => faultRow(nemesis, report, table)),
  ];
}

function faultRow(nemesis: Nemesis, report: HostReport, table: FaultTable): Row {
  const name = `fault ${nemesis.name}`;
  const lacking = obstaclesOf(nemesis, table).map(needOf);
  if (lacking.length > 0) return row('no', name, `cannot ${lacking.join(', ')}`);
  const obstacle = table.rule(nemesis.name, 'steering');
  if (obstacle !== undefined) return row('no', name, obstacle.why, obstacle.remedy);
  const needs = neededFromSystem(nemesis, report);
  if (needs.length === 0) return row('yes', name, nemesis.description);
  const able = Object.values(systems)
    .filter((system) => needs.every((capability) => bringsCapability(system, capability, report)))
    .map((system) => system.name);
  const abilities = needs.map((capability) => CLUSTER_CAPABILITIES[capability]).join(' and ');
  return row('if', name, `the system itself can ${abilities}, as ${able.join(' and ')} can`);
}

function row(mark: 'yes' | 'no' | 'if', name: string, text: string, remedy?: string): Row {
  return [`${mark.padEnd(3)} ${name}`, remedy === undefined ? text : `${text} (${remedy})`];
}
