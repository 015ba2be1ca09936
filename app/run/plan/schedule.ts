import type { HostReport } from '../../../src/control/host-report.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import { kindsOn } from '../../../src/plugin/nemesis.js';
import type { System } from '../../../src/plugin/system.js';
import { Random } from '../../../src/random/random.js';
import { nemeses } from '../../registry/built-ins.js';
import { lookUp } from '../../shared/suggest.js';
import type { StoredPlan } from '../../store/schema.js';
import { meansAll, obstacles } from './nemeses.js';
import { BLENDS, INDEPENDENT, PORTFOLIO } from './portfolio.js';
import { drawRounds, isPossible, nemesesIn, nemesisIn, type Faults } from './rounds.js';
import { SEQUENCES } from './sequences.js';

/** Every name that `--schedule` takes. */
export const SCHEDULES: Readonly<Record<string, { readonly description: string }>> = {
  portfolio: { description: `Takes turns, one per run: ${PORTFOLIO.join(', ')}.` },
  ...BLENDS,
  ...SEQUENCES,
  [INDEPENDENT]: { description: 'Lets every nemesis inject faults at its own pace, without regard to the others.' },
};

/** Without --time, rounds get at most a minute, or this many times `detectionMs` up to five minutes. */
const DETECTIONS = 25;
const MAX_ROUNDS = 120;

export type PlannedSchedule = Pick<StoredPlan, 'schedule' | 'rounds' | 'nemeses' | 'timeMs' | 'leastTimeMs'>;

/**
 * Chooses the schedule of a plan and draws its rounds. `turn` is the position in the portfolio. Throws a usage error if
 * the run does not allow a schedule that was requested by name.
 */
export function planSchedule(
  plan: StoredPlan,
  options: Partial<TestOptions>,
  { system, host, turn }: { system: System; host: HostReport | undefined; turn: number },
): PlannedSchedule {
  const asked = checkedNames(options.schedule ?? [INDEPENDENT]);
  const unchanged = { timeMs: plan.timeMs, nemeses: plan.nemeses };
  if (options.schedule === undefined || plan.nemeses.length === 0) return unchanged;
  const random = Random.fromSeed(plan.seed).fork('schedule');
  const faults = plan.nodes === 1 ? [] : allowedFaults(plan, system, host);
  const sequencesOf = (name: string): readonly string[] =>
    (BLENDS[name]?.sequences ?? [name]).filter((each) => isPossible(each, faults, random.fork('trial')));
  const isAllowed = (name: string): boolean => name === INDEPENDENT || sequencesOf(name).length > 0;
  const portfolio = PORTFOLIO.filter(isAllowed);
  const schedule = asked[0] === 'portfolio' ? [portfolio[turn % portfolio.length] ?? INDEPENDENT] : [...asked];
  const refused = schedule.find((name) => !isAllowed(name));
  if (refused !== undefined)
    throw usageError(
      `--schedule ${refused} needs ${plan.nodes === 1 ? 'more than one node' : 'faults that this run does not have'}`,
      `Choose from: ${Object.keys(SCHEDULES).filter(isAllowed).join(', ')}.`,
    );
  if (schedule[0] === INDEPENDENT) return { schedule, ...unchanged };
  const slowMs = Math.min(300_000, DETECTIONS * (options.faultLength ?? system.detectionMs ?? 0));
  const length =
    options.time === undefined
      ? { timeMs: Math.max(60_000, slowMs, plan.timeMs), leastTimeMs: 30_000 }
      : { timeMs: plan.timeMs };
  const usesAll = schedule.includes('mixed') || !meansAll(options.nemesis);
  const singles = usesAll ? [...new Set(faults.map(nemesisIn))] : [];
  const count = Math.min(MAX_ROUNDS, 4 + Math.ceil(length.timeMs / 2000));
  const rounds = drawRounds({ sequences: schedule.flatMap(sequencesOf), singles, faults, count }, random);
  const used = nemesesIn(rounds);
  const acting = plan.nemeses.filter((name) => usesAll || used.has(name));
  return { schedule, rounds, nemeses: acting, ...length };
}

function checkedNames(names: readonly string[]): readonly string[] {
  if (names.length === 0) throw usageError('--schedule: no name given', 'faultline schedules lists them.');
  for (const name of names) lookUp('schedule', name, SCHEDULES);
  const alone = names.find((name) => name === INDEPENDENT || name === 'portfolio');
  if (alone !== undefined && names.length > 1)
    throw usageError(`--schedule ${alone} cannot be mixed with other schedules`, 'Use a separate run or suite entry.');
  return names;
}

/** Lists the kinds of fault from which the rounds of a plan may be drawn. */
export function allowedFaults(plan: StoredPlan, system: System, host: HostReport | undefined): Faults {
  return plan.nemeses.flatMap((name) => {
    const nemesis = nemeses[name];
    if (nemesis?.drawFault === undefined) return [];
    const isAllowed = (kind: string): boolean =>
      system.unbearable?.[`${name} ${kind}`] === undefined &&
      plan.paces?.[name]?.kinds?.includes(kind) !== false &&
      (host === undefined || obstacles({ needs: nemesis.kindNeeds?.[kind] ?? [] }, host, system).length === 0);
    return kindsOn(plan.nodes, nemesis).flatMap((kind) => (isAllowed(kind) ? `${name}/${kind}` : []));
  });
}
