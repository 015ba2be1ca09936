import { namesNodes } from '../../../src/history/node-groups.js';
import type { Random } from '../../../src/random/random.js';
import { nemeses } from '../../registry/built-ins.js';
import type { StoredPlan } from '../../store/schema.js';
import type { Faults } from './dice.js';
import type { FaultTable } from './fault-table.js';
import { BLENDS, INDEPENDENT } from './portfolio.js';
import { namesRaces } from './races.js';
import { isPossible } from './rounds.js';
import { RACES, SEQUENCES } from './sequences.js';

/** The faults and sequences from which a run can fill its rounds. */
export class Repertoire {
  readonly faults: Faults;
  readonly #table: FaultTable;
  readonly #random: Random;
  /** Whether `--nemesis` names races, which play only in rounds. */
  readonly needsRounds: boolean;
  /** Whether races must not kill. If a system is killed only on request, --schedule is not enough for that. */
  readonly #sparesNodes: boolean;

  /** The `added` nemeses join those of the plan. `random` is only forked, to try sequences out. */
  constructor(plan: StoredPlan, added: readonly string[], table: FaultTable, random: Random) {
    const names = [...plan.nemeses, ...added];
    this.faults = plan.nodes === 1 ? [] : allowedFaults(names, table, plan.paces);
    this.#table = table;
    this.#random = random;
    this.needsRounds = namesRaces(plan);
    const asksForKills = this.needsRounds || plan.nemeses.includes('kill');
    this.#sparesNodes = !asksForKills && table.rule('kill', 'system') !== undefined;
  }

  /** Whether the run can follow a schedule. */
  allows(schedule: string): boolean {
    return schedule === INDEPENDENT ? !this.needsRounds : this.sequencesOf([schedule]).length > 0;
  }

  /** Returns the sequences that these blends and sequences stand for, as far as the run has their faults. */
  sequencesOf(names: readonly string[]): readonly string[] {
    return names
      .flatMap((name) => this.#candidates(name))
      .filter((sequence) => isPossible(sequence, this.faults, this.#random.fork('trial')));
  }

  /** A blend has only what the system promises to survive. A sequence that is requested by name need not be. */
  #candidates(name: string): readonly string[] {
    const blend = BLENDS[name];
    if (blend !== undefined) return suitable(blend.sequences, this.#table);
    if (this.#sparesNodes && name in RACES) return suitable([name], this.#table);
    return [name];
  }
}

/** Lists the kinds of these nemeses from which rounds may be drawn. `paces` has the kinds that `--nemesis` names. */
export function allowedFaults(names: readonly string[], table: FaultTable, paces?: StoredPlan['paces']): Faults {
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

/** Keeps the sequences that the system promises to survive. */
export function suitable(sequences: readonly string[], table: FaultTable): readonly string[] {
  return sequences.filter((name) => SEQUENCES[name]?.suits?.(table) !== false);
}
