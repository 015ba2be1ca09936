import type { Random } from '../../../src/random/random.js';
import { isBuiltInNemesis } from '../../registry/built-ins.js';
import { defined } from '../../shared/defined.js';
import { PROBE, TOUR, type Round, type Step } from '../../store/rounds.js';
import { diceOf, type Dice, type Faults } from './dice.js';
import { namesTargets } from './named-nodes.js';
import { nemesisOfFault, RACE } from './names.js';
import { CUT, killOfSuccessor, replaced, SEQUENCES } from './sequences.js';
import { tourRounds, visit, type Tour } from './tours.js';

/** From this round on, every third is a single fault of the least used nemesis. */
const SINGLES_FROM = 12;
const SINGLE_EVERY = 3;

const MID_UPDATE = 'power/mid-update';
/** A cut in the middle of an update follows every third sequence. */
const MID_UPDATE_EVERY = 3;

/** What a list of rounds is made of. */
interface RoundsRequest {
  /** Sequences that come once, before the others. */
  readonly openings?: readonly string[];
  readonly sequences: readonly string[];
  /** Nemeses that must appear even if the sequences do not use them. */
  readonly singles: readonly string[];
  readonly faults: Faults;
  /** Set if the rounds must reach each of several tiers. */
  readonly tour?: Tour | undefined;
  /** The least number of rounds. */
  readonly count: number;
}

export function nemesesIn(rounds: readonly Round[]): ReadonlySet<string> {
  return new Set(rounds.flatMap(({ steps }) => steps.map(({ fault }) => nemesisOfFault(fault))));
}

/** Whether a run allows all the faults that a sequence requires. */
export function isPossible(sequence: string, faults: Faults, random: Random): boolean {
  return SEQUENCES[sequence]?.steps(diceOf(faults, random)).every(({ fault }) => fault !== '') === true;
}

/**
 * Adds to a blend what only the layer under the data folder can test: an early cut of all nodes, which loses what was
 * replicated only in memory, and many cuts in the middle of an update, since each meets only one step.
 */
export function withPowerCuts(sequences: readonly string[], faults: Faults): readonly string[] {
  if (!faults.includes(MID_UPDATE)) return sequences;
  const others = sequences.filter((name) => name !== 'blackout');
  const blend = faults.includes('power/all') ? others.toSpliced(1, 0, 'blackout') : sequences;
  const firstCutAfter = Math.min(1, blend.length - 1);
  return blend.flatMap((name, i) => (i % MID_UPDATE_EVERY === firstCutAfter ? [name, MID_UPDATE] : name));
}

/**
 * Draws the rounds of a run. The first measures an election, a tour reaches every tier, and the sequences follow in
 * order and then shuffled.
 */
export function drawRounds(request: RoundsRequest, random: Random): Round[] {
  const { openings = [], sequences, singles, faults, tour, count } = request;
  const list = new RoundList(faults, random.shuffle(singles), diceOf(faults, random), tour);
  const probe = sequences.length === 0 ? undefined : probeFault(sequences, faults);
  if (probe !== undefined) list.addProbe(probe);

  // The user has named these nodes or loaded a plug-in's nemesis on purpose, so even a short run must reach them.
  const requested = [...faults.filter(namesTargets), ...singles.filter((name) => !isBuiltInNemesis(name))];
  for (const name of requested) list.addSingle(name);

  if (tour !== undefined) {
    for (const name of openings) list.addSequence(name);
    list.rounds.push(...tourRounds(tour, faults));
  }
  if (sequences.length === 0) {
    for (let i = 0; i < count; i++) list.addRarestSingle();
    return list.rounds;
  }

  const deck = tour === undefined ? [...openings, ...sequences] : [...sequences];
  const total = count + list.rounds.filter(({ sequence }) => sequence === TOUR).length;
  while (list.rounds.length < total) {
    const hasSingles = tour !== undefined || list.rounds.length >= SINGLES_FROM;
    if (hasSingles && list.rounds.length % SINGLE_EVERY === 0) list.addRarestSingle();
    if (deck.length === 0) deck.push(...random.shuffle(sequences));
    const sequence = deck.shift() ?? '';
    if (sequence === MID_UPDATE) list.addMidUpdate();
    else list.addSequence(sequence);
  }
  return list.rounds;
}

/** Makes the first `depose` end with its optional kill, so that one early round partitions, skews a clock and kills. */
export function withEarlyKill(rounds: Round[], faults: Faults): Round[] {
  const first = rounds.find(({ sequence }) => sequence === 'depose');
  if (first === undefined || !faults.includes('kill/one')) return rounds;
  if (nemesesIn([first]).has('kill')) return rounds;
  return rounds.with(rounds.indexOf(first), { ...first, steps: [...first.steps, killOfSuccessor('kill/one', 1)] });
}

/** The fault with which the first round removes the leader, if the run has one. */
function probeFault(sequences: readonly string[], faults: Faults): string | undefined {
  const allowed = [CUT, 'kill/one', 'pause/one'].find((fault) => faults.includes(fault));
  if (allowed !== undefined) return allowed;
  // Steering cannot do without the length of an election, and it cuts links anyway.
  const steers = sequences.some((name) => faults.includes(`${RACE}/${name}`));
  return steers ? CUT : undefined;
}

/** The rounds that have been drawn so far. */
class RoundList {
  readonly rounds: Round[] = [];
  readonly #faults: Faults;
  readonly #dice: Dice;
  /** The number of steps of each nemesis that gets single faults. Of two equally rare ones, the earlier goes first. */
  readonly #uses: Map<string, number>;
  readonly #tour: Tour | undefined;
  #visits = 0;

  constructor(faults: Faults, singles: readonly string[], dice: Dice, tour: Tour | undefined) {
    this.#tour = tour;
    this.#faults = faults;
    this.#dice = dice;
    this.#uses = new Map(singles.map((name) => [name, 0]));
  }

  addProbe(fault: string): void {
    const step: Step = { fault, at: 'leader', to: replaced(0.3), standby: true };
    this.#add(PROBE, [fault === CUT ? { ...step, with: { drop: 'stall' } } : step]);
  }

  addSequence(name: string): void {
    this.#add(name, SEQUENCES[name]?.steps(this.#dice) ?? []);
  }

  /** Adds a round with one fault. `name` is that fault, or a nemesis of which any kind will do. */
  addSingle(name: string): void {
    const dice = this.#dice;
    const candidates = this.#faults.filter((allowed) => allowed === name || nemesisOfFault(allowed) === name);
    // A plug-in's fault may need all nodes in its order.
    const unaimed = candidates.filter((fault) => !namesTargets(fault) && isBuiltInNemesis(nemesisOfFault(fault)));
    const inTier = this.#tour && visit(this.#tour, this.#visits++, unaimed, dice);
    if (inTier !== undefined) return this.#add('single', inTier.steps, inTier);
    const fault = dice.fault(...candidates);
    this.#add('single', [{ fault, at: dice.pick('leader', 'any'), to: { plus: dice.between(1, 2) } }]);
  }

  addRarestSingle(): void {
    const byUses = [...this.#uses].sort(([, a], [, b]) => a - b);
    const rarest = byUses[0]?.[0];
    if (rarest !== undefined) this.addSingle(rarest);
  }

  addMidUpdate(): void {
    this.#add('single', [{ fault: MID_UPDATE, at: this.#dice.pick('leader', 'any'), to: {} }]);
  }

  #add(sequence: string, steps: readonly Step[], { between }: Pick<Round, 'between'> = {}): void {
    const calm = this.#dice.between(0.1, 0.3);
    const { patient } = SEQUENCES[sequence] ?? {};
    this.rounds.push({ sequence, steps: [...steps], calm, ...defined({ patient, between }) });
    for (const { fault } of steps) {
      const name = nemesisOfFault(fault);
      const uses = this.#uses.get(name);
      if (uses !== undefined) this.#uses.set(name, uses + 1);
    }
  }
}
