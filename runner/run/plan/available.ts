import { FILE_ERROR } from '../../../src/history/file-errors.js';
import { namesNodes } from '../../../src/history/node-groups.js';
import type { Random } from '../../../src/random/random.js';
import { nemeses } from '../../registry/built-ins.js';
import { CRASH_POINTS, stopsNode, type Round } from '../../store/rounds.js';
import type { Plan } from '../../store/schema.js';
import { mayNeedSnapshot } from '../../store/snapshots.js';
import { errorRounds, pointRounds, type PointOptions } from './crash-points.js';
import { diceOf, faultsFor, type Faults } from './dice.js';
import type { FaultTable } from './fault-table.js';
import { RACE } from './names.js';
import { INDEPENDENT, isDefaultSchedule, SUBJECTS } from './portfolio.js';
import { cyclesOneKind } from './power-cycles.js';
import { namesRaces } from './races.js';
import { FAULT_SEQUENCES, MAINTENANCE, RACES, SEQUENCES } from './sequences.js';

/** The faults and sequences from which a run can fill its rounds. */
export class Available {
  readonly faults: Faults;
  /** See `FaultSupply`. */
  readonly losses: Faults;
  readonly table: FaultTable;
  readonly pointRounds: readonly Round[];
  readonly errorRounds: readonly Round[];
  readonly #isSingleNode: boolean;
  readonly hasPowerCycles: boolean;
  readonly #random: Random;
  /** Whether the run has faults that play only in rounds. */
  readonly needsRounds: boolean;
  /** Whether races must not kill. If a system is killed only on request, --schedule is not enough for that. */
  readonly #sparesNodes: boolean;

  /** The `added` nemeses join those of the plan. `random` is only forked, to try sequences out. */
  constructor(plan: Plan, added: readonly string[], table: FaultTable, random: Random, options: PointOptions) {
    const names = [...plan.nemeses, ...added];
    const allowed = allowedFaults(names, table, plan.paces);
    this.losses = table.system.survivesOneLoss === true ? allowed.filter(stopsNode) : [];
    this.errorRounds = errorRounds(options, table, allowed);
    // These faults have rounds of their own, and play in no other.
    const apart = [...this.losses, FILE_ERROR];
    this.faults = allowed.filter((fault) => !apart.includes(fault));
    this.#isSingleNode = plan.nodes === 1;
    this.pointRounds = pointRounds(options, table, this.faults);
    this.hasPowerCycles = this.faults.includes('power/one') || cyclesOneKind(plan);
    this.table = table;
    this.#random = random;
    this.needsRounds = nemesisForRounds(plan, table) !== undefined;
    const asksForKills = namesRaces(plan) || plan.nemeses.includes('kill');
    this.#sparesNodes = !asksForKills && table.rule('kill', 'system') !== undefined;
  }

  /** Whether the run can follow a schedule. */
  allows(schedule: string): boolean {
    if (schedule === INDEPENDENT) return !this.needsRounds;
    const hasErrors = this.errorRounds.length > 0;
    const hasPoints = this.pointRounds.length > 0 || hasErrors;
    if (schedule === CRASH_POINTS) return hasPoints;
    // A single node has no sequences.
    if (this.#isSingleNode) return isDefaultSchedule(schedule) && (this.hasPowerCycles || hasPoints);
    if (isDefaultSchedule(schedule) && (this.losses.length > 0 || hasErrors)) return true;
    if (isDefaultSchedule(schedule)) return this.playable(Object.keys({ ...FAULT_SEQUENCES, ...RACES })).length > 0;
    return this.sequencesOf([schedule]).length > 0;
  }

  /** Returns the sequences that these subjects and sequences stand for, as far as the run has their faults. */
  sequencesOf(names: readonly string[]): readonly string[] {
    return names.flatMap((name) => {
      const subject = SUBJECTS[name];
      if (subject !== undefined) return this.playable(subject.sequences);
      if (this.#sparesNodes && name in RACES) return this.playable([name]);
      if (MAINTENANCE[name]?.suits?.(this.table) === false) return [];
      // The system need not promise to survive a sequence that is requested by name.
      return this.#isPossible(name) ? [name] : [];
    });
  }

  /** Keeps the sequences whose faults the run has, and that the system promises to survive. */
  playable(sequences: readonly string[]): readonly string[] {
    return suitable(sequences, this.table).filter((name) => this.#isPossible(name));
  }

  #isPossible(sequence: string): boolean {
    return isPossible(sequence, faultsFor(SEQUENCES[sequence], this), this.#random.fork('trial'));
  }
}

/** Returns a nemesis of the plan that plays only in rounds. At its own pace, a kill would not wait for a recovery. */
export function nemesisForRounds(plan: Plan, { system }: FaultTable): string | undefined {
  if (namesRaces(plan)) return RACE;
  return system.survivesOneLoss === true ? plan.nemeses.find(stopsNode) : undefined;
}

/** Whether a run allows all the faults that a sequence requires. */
export function isPossible(sequence: string, faults: Faults, random: Random): boolean {
  return SEQUENCES[sequence]?.steps(diceOf(faults, random)).every(({ fault }) => fault !== '') === true;
}

/** Lists the kinds of these nemeses from which rounds may be drawn. `paces` has the kinds that `--nemesis` names. */
export function allowedFaults(names: readonly string[], table: FaultTable, paces?: Plan['paces']): Faults {
  return names.flatMap((name) => {
    const nemesis = nemeses[name];
    if (nemesis?.drawFault === undefined) return [];
    const named = paces?.[name]?.kinds;
    const isAllowed = (kind: string): boolean => {
      const { use } = table.row(`${name}/${kind}`);
      return named === undefined ? use === 'default' : named.includes(kind) && use !== 'never';
    };
    const withNodes = named?.filter(namesNodes) ?? [];
    const withScope = paces?.[name]?.scoped?.map(({ label }) => label) ?? [];
    const kinds = new Set([...Object.keys(nemesis.kinds).filter(isAllowed), ...withNodes, ...withScope]);
    return [...kinds].map((kind) => `${name}/${kind}`);
  });
}

/** Keeps the sequences that can work on the system, and that it promises to survive. */
export function suitable(sequences: readonly string[], table: FaultTable): readonly string[] {
  return sequences.filter((name) => {
    const { goals = [], suits } = SEQUENCES[name] ?? {};
    if (goals.includes('snapshot') && !mayNeedSnapshot(table.system)) return false;
    return suits?.(table) !== false;
  });
}
