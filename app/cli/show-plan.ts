import { any, clients, onNemesis, simulate, stagger, timeLimit } from '../../src/generator/index.js';
import type { Capability } from '../../src/control/capability.js';
import type { HostReport } from '../../src/control/host-report.js';
import type { Op } from '../../src/history/op.js';
import { Random } from '../../src/random/random.js';
import { realClock } from '../../src/time/clock.js';
import type { Run } from '../../src/plugin/run-context.js';
import { plannedPart } from '../run/record/test-run.js';
import { faultLengthText, shortLoadText } from '../run/plan/fault-length.js';
import type { PlannedRun } from '../run/plan/plan-of.js';

/** So many client operations are shown. */
const SHOWN = 15;

/**
 * What a seed would do, in words: the faults in full, and the first client operations, on a system that answers
 * everything at once.
 */
export function planText({ plan, parts }: PlannedRun, host?: HostReport): string {
  const ops = simulated({ plan, parts }, host);
  const faults = ops.filter((op) => typeof op.process === 'string' && op.type === 'invoke');
  const calls = ops.filter((op) => typeof op.process === 'number' && op.type === 'invoke');
  const count = faults.filter(({ f }) => f === 'start').length;
  const how = 'each lasts until its stop; the leader is looked up when a fault starts';
  return [
    `${plan.command}`,
    '',
    ...[shortLoadText(plan)].flatMap((short) => (short === undefined ? [] : [`Warning: ${short}.`, ''])),
    `Faults (${count}${faultLengthText(plan)}; ${how}):`,
    ...faults.map((op) =>
      (
        `  ${at(op)}  ${String(op.process).padEnd(18)} ${op.f.padEnd(5)} ` +
        `${op.f === 'start' ? JSON.stringify(op.value) : ''}`
      ).trimEnd(),
    ),
    '',
    `Client operations (${calls.length} in the load phase if none is held up; ` +
      `the first ${Math.min(SHOWN, calls.length)}):`,
    ...calls
      .slice(0, SHOWN)
      .map(
        (op) =>
          `  ${at(op)}  process ${String(op.process).padEnd(4)} ${op.f.padEnd(6)} ` +
          `${String(op.key ?? '').padEnd(5)} ${JSON.stringify(op.value)}`,
      ),
    '',
  ].join('\n');
}

/** The simulated history of the load phase. */
export function simulated({ plan, parts }: PlannedRun, host?: HostReport): readonly Op[] {
  const random = Random.fromSeed(plan.seed).fork('run');
  const run = imaginedRun(plan, parts, random, host);
  const work = parts.workload.generator(run);
  const faults = parts.nemeses.map((nemesis) =>
    onNemesis(nemesis.name, nemesis.create(run).generator(random.fork(`nemesis ${nemesis.name}`))),
  );
  const load = timeLimit(
    plan.timeMs,
    any(clients(plan.rate === 0 ? work : stagger(1000 / plan.rate, work, plan.together)), ...faults),
  );
  const maxOperations = plan.rate === 0 ? 10_000 : undefined;
  return simulate(load, {
    threads: plan.concurrency,
    nemeses: parts.nemeses.map(({ name }) => name),
    seed: plan.seed,
    ...(maxOperations === undefined ? {} : { maxOperations }),
  }).ops;
}

/** A run with nodes that have names only, and what the host can do: all that schedules look at. */
function imaginedRun(plan: PlannedRun['plan'], parts: PlannedRun['parts'], random: Random, host?: HostReport): Run {
  const nodes = Array.from({ length: plan.nodes }, (_, index) => ({ name: `n${index + 1}`, index }));
  const cluster = {
    provider: plan.cluster,
    nodes,
    supports: (capability: Capability) => host === undefined || host.capabilities.get(capability)?.ok === true,
  } as unknown as Run['cluster'];
  return { ...plannedPart(plan, parts), id: 'plan', random, clock: realClock(), cluster, log: () => undefined };
}

function at(op: Op): string {
  return `${(op.time / 1e9).toFixed(3).padStart(8)} s`;
}
