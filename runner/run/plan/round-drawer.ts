import type { Random } from '../../../src/random/random.js';
import { isBuiltInNemesis } from '../../registry/built-ins.js';
import { defined } from '../../shared/defined.js';
import { isRace, nemesesIn, PROBE, MESSAGE_SEQUENCES, SINGLE, type Round, type Step } from '../../store/rounds.js';
import { diceOf, faultsFor, withLosses, type Dice, type Faults, type FaultSupply } from './dice.js';
import { namesTargets } from './named-nodes.js';
import { nemesisOfFault, RACE } from './names.js';
import { MID_UPDATE } from './power.js';
import { CUT, replaced, SEQUENCES } from './sequences.js';
import { faultInTier, type Tiered } from './tier-rounds.js';

/** Sequences change places only within blocks of this size, so that the best ones still come early. */
const BLOCK = 3;
/** A fault that only has to take effect need not last for the whole election of a slow system. */
const BRIEF_MS = 5000;
/** The faults of these nemeses count only if they outlast a timeout. */
const NEED_TIME = ['partition', 'pause'];
const CRASHING = ['kill', 'power'];

/** What a run allows. */
export interface DrawerSetting extends FaultSupply {
  /** Keeps the sequences that a run can play without being asked to. */
  readonly playable?: (sequences: readonly string[]) => readonly string[];
  readonly leaseMs?: number | undefined;
  readonly tiered?: Tiered | undefined;
}

/** Draws the rounds of one plan, and remembers what it has drawn. */
export class RoundDrawer {
  readonly faults: Faults;
  readonly dice: Dice;
  readonly #drawn: Round[] = [];
  #faultsInTiers = 0;

  constructor(
    private readonly setting: DrawerSetting,
    private readonly random: Random,
  ) {
    this.faults = setting.faults;
    this.dice = diceOf(setting.faults, random);
  }

  /** The round that removes the leader to measure an election, if the run has a fault for that. */
  probe(): Round[] {
    const faults = withLosses(this.setting);
    // Steering cannot do without the length of an election, and it cuts links anyway.
    const forRaces = faults.some((name) => nemesisOfFault(name) === RACE) ? CUT : undefined;
    const fault = [CUT, 'kill/one', 'pause/one'].find((name) => faults.includes(name)) ?? forRaces;
    if (fault === undefined) return [];
    const step: Step = { fault, at: 'leader', to: replaced(0.3), load: 'standby' };
    return [this.#round(PROBE, [fault === CUT ? { ...step, with: { drop: 'stall' } } : step])];
  }

  /** A round for each of the sequences that the user has asked for. */
  requested(sequences: readonly string[]): Round[] {
    return sequences.map((name) => {
      const dice = diceOf(faultsFor(SEQUENCES[name], this.setting), this.random);
      return this.#round(name, SEQUENCES[name]?.steps(dice, this.setting.leaseMs) ?? []);
    });
  }

  /** A round for each of these sequences that the run can play. */
  each(sequences: readonly string[]): Round[] {
    const rounds = this.requested(this.#playable(sequences));
    return rounds.map((round) => {
      if (isRace(round) || round.goals?.includes('snapshot')) return { ...round, optional: true };
      // The calm counts in elections, so in a slow system it would be longer than a fault for single requests.
      return MESSAGE_SEQUENCES.includes(round.sequence) ? { ...round, calm: 0 } : round;
    });
  }

  /** The same for the sequences that have no round yet. */
  once(sequences: readonly string[]): Round[] {
    const isNew = (name: string): boolean => !this.#drawn.some(({ sequence }) => sequence === name);
    return this.each([...new Set(sequences)].filter(isNew));
  }

  /** The same for one sequence, with faults that leave every program running, if the run has enough of those. */
  onceWithoutCrashes(sequence: string): Round[] {
    const faults = this.faults.filter((fault) => !CRASHING.includes(nemesisOfFault(fault)));
    const steps = SEQUENCES[sequence]?.steps(diceOf(faults, this.random)) ?? [];
    const isPlayable = steps.every(({ fault }) => fault !== '');
    return this.once([sequence]).map((round) => (isPlayable ? { ...round, steps: [...steps] } : round));
  }

  /** This many rounds of the sequences, in a random order. */
  repeats(sequences: readonly string[], count: number): Round[] {
    return this.each(this.shuffled(this.#playable(sequences), count));
  }

  /** This many names. Each comes once before any comes again. */
  shuffled(names: readonly string[], count: number): string[] {
    const deck: string[] = [];
    while (names.length > 0 && deck.length < count) deck.push(...this.random.shuffle(names));
    return deck.slice(0, count);
  }

  /** Varies the order of sequences a little. The first stays, because a slow system may have time for no other. */
  varied(sequences: readonly string[]): string[] {
    const starts = [...sequences.keys()].filter((i) => i % BLOCK === 1);
    const others = starts.flatMap((start) => this.random.shuffle(sequences.slice(start, start + BLOCK)));
    return [...sequences.slice(0, 1), ...others];
  }

  /** In a system with tiers, aims each round at a random one, whether or not that has elections. */
  inAnyTier(rounds: readonly Round[]): readonly Round[] {
    const tiers = this.setting.tiered?.tiers;
    if (tiers === undefined) return rounds;
    return rounds.map((round) => {
      const tier = this.random.pick(tiers).name;
      return { ...round, steps: round.steps.map((step) => ({ ...step, tier })) };
    });
  }

  /** Aims each round at a random one of these groups. A system without that group gets the round somewhere else. */
  inAnyGroup(rounds: readonly Round[], groups: readonly string[]): readonly Round[] {
    return groups.length === 0 ? rounds : rounds.map((round) => ({ ...round, group: this.random.pick(groups) }));
  }

  /** A round with one fault. `name` is that fault, or a nemesis whose kinds then take turns. */
  single(name: string): Round {
    const { dice } = this;
    const { tiered } = this.setting;
    const kinds = withLosses(this.setting).filter((allowed) => allowed === name || nemesisOfFault(allowed) === name);
    // A plug-in's fault may need all nodes in its order.
    const unaimed = kinds.filter((fault) => !namesTargets(fault) && isBuiltInNemesis(nemesisOfFault(fault)));
    const inTier = tiered && faultInTier(tiered, this.#faultsInTiers++, unaimed, dice);
    if (inTier !== undefined) return this.#round(SINGLE, inTier.steps, inTier);
    const unused = kinds.filter((kind) => !this.#drawn.some(({ steps }) => steps.some(({ fault }) => fault === kind)));
    const fault = dice.pick(...(unused.length > 0 ? unused : kinds));
    return this.#round(SINGLE, [{ fault, at: dice.pick('leader', 'any'), to: { plus: dice.between(1, 2) } }]);
  }

  /** For each nemesis, a fault that is owed unless another of that nemesis takes effect. Unused nemeses come first. */
  untilEffective(nemeses: readonly string[]): Round[] {
    const used = nemesesIn(this.#drawn);
    const names = this.random.shuffle(nemeses).toSorted((a, b) => Number(used.has(a)) - Number(used.has(b)));
    return names.map((name) => {
      const round = this.single(name);
      const steps = NEED_TIME.includes(name) ? round.steps : round.steps.map(briefly);
      return { ...round, steps, owed: 'until-effective' };
    });
  }

  midUpdate(): Round {
    return this.#round(SINGLE, [{ fault: MID_UPDATE, at: this.dice.pick('leader', 'any'), to: {} }]);
  }

  #playable(sequences: readonly string[]): readonly string[] {
    return this.setting.playable?.(sequences) ?? sequences;
  }

  #round(sequence: string, steps: readonly Step[], { between }: Pick<Round, 'between'> = {}): Round {
    const calm = this.dice.between(0.1, 0.3);
    const { patient, goals = [] } = SEQUENCES[sequence] ?? {};
    const round = {
      sequence,
      steps: [...steps],
      calm,
      ...(goals.length > 0 && { goals: [...goals] }),
      ...defined({ patient, between }),
    };
    this.#drawn.push(round);
    return round;
  }
}

function briefly(step: Step): Step {
  return { ...step, to: { ...step.to, mostMs: Math.min(BRIEF_MS, step.to.mostMs ?? Infinity) } };
}
