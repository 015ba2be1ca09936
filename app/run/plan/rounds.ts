import { namesNodes } from '../../../src/history/node-groups.js';
import type { Random } from '../../../src/random/random.js';
import { isBuiltInNemesis } from '../../registry/built-ins.js';
import { defined } from '../../shared/defined.js';
import type { Round, Step } from '../../store/rounds.js';
import { nemesisIn, RACE } from './names.js';
import { CUT, replaced, SEQUENCES, type Dice } from './sequences.js';

/** The faults that a run allows, as `nemesis/kind`. */
export type Faults = readonly string[];

/** What replaces a fault that needs five nodes or a power failure. */
const STAND_INS: readonly (readonly [RegExp, string])[] = [
  [/majority-minority$/, 'one-node'],
  [/minority$/, 'one'],
  [/^power\//, 'kill/'],
];

/** From this round on, every third is a single fault of the least used nemesis. */
const SINGLES_FROM = 12;
const SINGLE_EVERY = 3;

const MID_UPDATE = 'power/mid-update';
/** A cut in the middle of an update follows every third sequence. */
const MID_UPDATE_EVERY = 3;

export function nemesesIn(rounds: readonly Round[]): ReadonlySet<string> {
  return new Set(rounds.flatMap(({ steps }) => steps.map(({ fault }) => nemesisIn(fault))));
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
  const first = Math.min(1, blend.length - 1);
  return blend.flatMap((name, i) => (i % MID_UPDATE_EVERY === first ? [name, MID_UPDATE] : name));
}

/**
 * Draws the rounds of a run. The first measures an election, then the sequences follow in order, and then shuffled.
 * `openings` come once, before them. `singles` names nemeses that must appear even if the sequences do not use them.
 */
export function drawRounds(
  request: {
    openings?: readonly string[];
    sequences: readonly string[];
    singles: readonly string[];
    faults: Faults;
    count: number;
  },
  random: Random,
): Round[] {
  const { openings = [], sequences, singles, faults, count } = request;
  const dice = diceOf(faults, random);
  const rounds: Round[] = [];
  const uses = new Map(random.shuffle(singles).map((name) => [name, 0]));
  const add = (sequence: string, steps: readonly Step[]): void => {
    const patience = defined({ patient: SEQUENCES[sequence]?.patient });
    rounds.push({ sequence, steps: [...steps], calm: dice.between(0.1, 0.3), ...patience });
    for (const name of steps.map(({ fault }) => nemesisIn(fault)))
      if (uses.has(name)) uses.set(name, (uses.get(name) ?? 0) + 1);
  };
  // Steering cannot do without the length of an election, and it cuts links anyway.
  const forRaces = sequences.some((name) => faults.includes(`${RACE}/${name}`)) ? CUT : undefined;
  const probe = [CUT, 'kill/one', 'pause/one'].find((fault) => faults.includes(fault)) ?? forRaces;
  if (probe !== undefined)
    add('probe', [
      {
        fault: probe,
        at: 'leader',
        to: replaced(0.3),
        standby: true,
        ...(probe === CUT ? { with: { drop: 'stall' } } : {}),
      },
    ]);
  const single = (name: string): void => {
    const fault = dice.fault(...faults.filter((each) => [each, nemesisIn(each)].includes(name)));
    add('single', [{ fault, at: dice.pick('leader', 'any'), to: { plus: dice.between(1, 2) } }]);
  };
  // The user has named these nodes or loaded a plug-in's nemesis on purpose, so even a short run must reach them.
  for (const name of [...faults.filter(namesNodes), ...singles.filter((each) => !isBuiltInNemesis(each))]) single(name);
  const deck = [...openings, ...sequences];
  while (rounds.length < count) {
    const [rarest] = [...uses].sort((a, b) => a[1] - b[1])[0] ?? [];
    if (rarest !== undefined && rounds.length >= SINGLES_FROM && rounds.length % SINGLE_EVERY === 0) single(rarest);
    if (deck.length === 0) deck.push(...random.shuffle(sequences));
    const sequence = deck.shift() ?? '';
    if (sequence === MID_UPDATE) add('single', [{ fault: MID_UPDATE, at: dice.pick('leader', 'any'), to: {} }]);
    else add(sequence, SEQUENCES[sequence]?.steps(dice) ?? []);
  }
  return rounds;
}

function diceOf(faults: Faults, random: Random): Dice {
  const allowed = (fault: string): string | undefined =>
    STAND_INS.reduce(
      (all, [pattern, other]) => [...all, ...all.map((each) => each.replace(pattern, other))],
      [fault],
    ).find((each) => faults.includes(each));
  return {
    fault: (...choices) => {
      const possible = choices.flatMap((fault) => allowed(fault) ?? []);
      return possible.length === 0 ? '' : random.pick(possible);
    },
    maybe: (step, share = 0.5) => (random.float() < share && step.fault !== '' ? [step] : []),
    between: (min, max) => Math.round((min + random.float() * (max - min)) * 100) / 100,
    pick: (...items) => random.pick(items),
  };
}
