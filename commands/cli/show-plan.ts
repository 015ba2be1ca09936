import type { Capability } from '../../src/control/capability.js';
import type { Cluster } from '../../src/control/cluster.js';
import type { HostReport } from '../../src/control/host-report.js';
import { any, clients, simulate, sleep, timeLimit } from '../../src/generator/index.js';
import { isAdminEvent } from '../../src/history/admin.js';
import type { Op } from '../../src/history/op.js';
import { NS_PER_MS, realClock } from '../../src/time/clock.js';
import { replacedParts } from '../../runner/registry/registered.js';
import { blindProbeLines, faultLengthText, shortLoadText } from '../../runner/run/report.js';
import { partsOf } from '../../runner/run/plan/parts.js';
import { postponing } from '../../runner/run/record/gates.js';
import { clientSchedule } from '../../runner/run/record/load-phase.js';
import { faultSchedule, keepsOwnPace } from '../../runner/run/record/rounds/paced-faults.js';
import { usesClockFile } from '../../runner/run/plan/obstacles.js';
import { usesLayer } from '../../runner/run/plan/power.js';
import { buildRun, clusterNeeds, type RunParts } from '../../runner/run/record/provision.js';
import type { Target } from '../../runner/run/target.js';
import { isCheckedDuringLoad } from '../../runner/store/checked-load.js';
import { assumedElectionMs, expectedLoadMs } from '../../runner/store/round-length.js';
import { instancesOf, type StoredPlan } from '../../runner/store/schema.js';
import { isOpenEnded, loadLimitMs } from '../../runner/store/timing.js';
import { formatDuration, hang, hangCommand, plural, showTime, wrapMessage } from '../../runner/shared/text.js';
import { roundsLines } from './show-rounds.js';

/** Maximum number of client operations to show. */
const MAX_SHOWN = 15;
/** Matches a JSON string, or a comma outside of one. */
const STRING_OR_COMMA = /"(?:\\.|[^"\\])*"|,/g;

/** Describes all planned faults and the first client operations, assuming that the system responds instantly. */
export function planText(target: Target, plan: StoredPlan, host?: HostReport, width = Infinity): string {
  const ops = simulated(target, plan, host);
  const { before = [], after = callsLines(plan, ops, width) } = target.test.preview?.(plan) ?? {};
  const text = [
    ...replacedParts(),
    ...target.describe(plan, 'RUN'),
    ...before,
    '',
    ...warningLines(plan),
    ...earlyEndLines(target, plan),
    ...(plan.rounds === undefined
      ? []
      : [loadText(plan), ...blindProbeLines(plan, target.traits), '', ...roundsLines(plan, width)]),
    ...faultsLines(plan, ops, width),
    ...adminLines(plan),
    '',
    ...after,
    '',
  ].join('\n');
  return [...hangCommand('', plan.command, width), wrapMessage(text, width)].join('\n');
}

function warningLines(plan: StoredPlan): readonly string[] {
  const shortLoad = shortLoadText(plan);
  return shortLoad === undefined ? [] : [`Warning: ${shortLoad}.`, ''];
}

function earlyEndLines({ test }: Target, plan: StoredPlan): readonly string[] {
  const { calmMs, burst } = plan;
  if (!isCheckedDuringLoad(plan) || !test.endsAtViolation)
    return calmMs === undefined ? [] : [`The first ${formatDuration(calmMs)} have no faults.`, ''];
  const calm = calmMs === undefined ? '' : ` Its first ${formatDuration(calmMs)} have no faults.`;
  const rate = burst === undefined || burst.contention ? '' : ` It begins at ${burst.rate} operations a second.`;
  return [`The load ends at its first violation.${calm}${rate}`, ...contentionLines(plan), ''];
}

function contentionLines({ burst }: StoredPlan): readonly string[] {
  if (burst?.contention === undefined) return [];
  const { clients, operations, shapingMs } = burst.contention;
  const limits = `${formatDuration(burst.ms)} or ${plural(operations, 'operation')}`;
  return [
    `It begins with a contention of ${plural(clients, 'client')}, for at most ${limits}.`,
    ...(shapingMs === undefined ? [] : [`Then it changes its shape for ${formatDuration(shapingMs)}, without faults.`]),
  ];
}

function loadText(plan: StoredPlan): string {
  const most = formatDuration(loadLimitMs(plan));
  if (plan.playsOnce === true) return `The load lasts until the last round is over, and at most ${most}.`;
  if (!isOpenEnded(plan)) return `The load lasts ${most}.`;
  const election = formatDuration(assumedElectionMs(plan));
  const condition = plan.timing?.failover === true ? ` if an election takes ${election}` : '';
  return (
    `The load lasts about ${formatDuration(expectedLoadMs(plan))}${condition}. ` +
    `It goes on until the owed rounds are over, but for at most ${most}.`
  );
}

/** Lists the independent faults. A run with rounds has some only if one of its nemeses cannot join the rounds. */
function faultsLines(plan: StoredPlan, ops: readonly Op[], width: number): readonly string[] {
  const faults = ops.filter((op) => typeof op.process === 'string' && op.type === 'invoke' && !isAdminEvent(op));
  const lines = faults.flatMap((op) => faultLines(op, width));
  const count = faults.filter(({ f }) => f === 'start').length;
  if (plan.rounds !== undefined && count === 0) return lines;
  const how = 'each lasts until its stop; the leader is looked up when a fault starts';
  return [`Faults (${count}${faultLengthText(plan)}; ${how}):`, ...lines];
}

function adminLines({ admin }: StoredPlan): readonly string[] {
  if (admin === undefined) return [];
  return ['', `Administrative calls (one at a time, less than a second apart): ${admin.calls.join(', ')}`];
}

function callsLines(plan: StoredPlan, ops: readonly Op[], width: number): readonly string[] {
  const calls = ops.filter((op) => typeof op.process === 'number' && op.type === 'invoke');
  const shown = calls.slice(0, MAX_SHOWN);
  const isEstimate = isOpenEnded(plan) || plan.playsOnce === true;
  const count = isEstimate ? `about ${calls.length}` : calls.length;
  return [
    `Client operations (${count} in the load phase if none is delayed; the first ${shown.length}):`,
    ...shown.flatMap((op) => callLines(op, width)),
  ];
}

/** The simulated history of the load phase. A workload that steers itself needs real answers, so it makes no calls. */
function simulated(target: Target, plan: StoredPlan, host?: HostReport): readonly Op[] {
  const parts = partsOf(target, plan);
  const run = buildRun(plan, parts, {
    id: 'plan',
    clock: realClock(),
    cluster: imagined(plan, parts, host),
    log: () => {},
  });
  const work = parts.workload.steersItself ? sleep(plan.timeMs) : clientSchedule(plan, parts, run);
  const independent = parts.nemeses.filter((nemesis) => keepsOwnPace(nemesis, plan));
  const isCalm = (timeNs: number): boolean => timeNs < (plan.calmMs ?? 0) * NS_PER_MS;
  const faults = independent.map((nemesis) =>
    postponing(isCalm, faultSchedule(nemesis.name, nemesis.create(run), run)),
  );
  const load = timeLimit(plan.timeMs, any(clients(work), ...faults));
  const limit = plan.rate === 0 ? { maxOperations: 10_000 } : {};
  return simulate(load, { threads: plan.concurrency, nemeses: run.nemeses, seed: plan.seed, ...limit }).ops;
}

/** Builds a stub cluster with node names and host capabilities, which is all that schedules need. */
function imagined(plan: StoredPlan, parts: RunParts, host?: HostReport): Cluster {
  const { system, provider } = parts;
  const nodes = Array.from({ length: plan.nodes }, (_, index) => ({
    name: `n${index + 1}`,
    index,
    instance: instancesOf(plan)?.[index],
    disk: usesLayer(system, provider) ? { cache: {} } : {},
  }));
  const canFill = clusterNeeds(plan, parts).includes('full-disk');
  const supports = (capability: Capability): boolean => {
    if (capability === 'full-disk' && !canFill) return false;
    if (capability === 'clock' && usesClockFile(system, host)) return true;
    return host === undefined || host.capabilities.get(capability)?.ok === true;
  };
  return { provider: plan.cluster, ownership: plan.ownership, nodes, supports } as unknown as Cluster;
}

function faultLines({ time, process, f, value }: Op, width: number): readonly string[] {
  return row(`  ${at(time)}  ${pad(process, 18)} ${pad(f, 5)}`, f === 'start' ? JSON.stringify(value) : '', width);
}

function callLines({ time, process, f, key, value }: Op, width: number): readonly string[] {
  return row(
    `  ${at(time)}  process ${pad(process, 4)} ${pad(f, 6)} ${pad(key ?? '', 5)}`,
    JSON.stringify(value),
    width,
  );
}

/** JSON that does not fit beside `head` goes below it, with spaces between its parts so that it can wrap. */
function row(head: string, json: string, width: number): readonly string[] {
  const line = `${head} ${json}`.trimEnd();
  if (line.length <= width) return [line];
  const spaced = json.replace(STRING_OR_COMMA, (token) => (token === ',' ? ', ' : token));
  return [head.trimEnd(), ...hang(' '.repeat(16), spaced, width)];
}

const at = (timeNs: number): string => showTime(timeNs).padStart(10);
const pad = (cell: string | number, width: number): string => String(cell).padEnd(width);
