/**
 * Deals the rounds of a schedule to the parts of `--part`.
 *
 * The parts have different seeds and may run on different machines, so they cannot agree on anything while they run.
 * Instead, each draws the same *reference* list with a fixed seed, and deals it in the same way. A round of the run's
 * own list then belongs to the part that got the round with the same name in the reference.
 */
import { groupBy } from '../../../src/history/group-by.js';
import type { Shard } from '../../../src/options/test-options.js';
import { PRIORITY, type StoredFamily } from '../../store/families.js';
import { roundMs } from '../../store/round-length.js';
import { isRace, nemesesIn, PROBE, SINGLE, TOUR, type Round } from '../../store/rounds.js';
import type { Plan } from '../../store/schema.js';
import { GUESSED_ELECTION_MS } from '../../store/timing.js';
import type { DrawnFamilies } from './family.js';

export interface DealSetting {
  readonly part: Shard;
  /** The same list, drawn without repeats and without anything that differs between the parts. */
  readonly reference: DrawnFamilies;
  /** Whether the verdict requires an effect of each nemesis. */
  readonly needsEachNemesis: boolean;
}

/** A round with a name that does not depend on the seed. */
interface Card {
  readonly name: string;
  readonly round: Round;
  readonly family: StoredFamily | undefined;
}

/** The number of the part that owns each card, from 1. */
type Owners = Map<string, number>;

/** Lets a run owe only its own rounds. Those of other parts come last, for a run that has time left. */
export function dealt(drawn: DrawnFamilies, setting: DealSetting): DrawnFamilies & Pick<Plan, 'elsewhere'> {
  const owners = ownersOf(setting);
  const { part } = setting.part;
  const cards = cardsOf(drawn);
  // What the reference lacks, such as a round for this run's workload, no other part is known to have.
  const isOwn = ({ name }: Card): boolean => (owners.get(name) ?? part) === part;
  const own = cards.filter(isOwn).map(({ round }) => round);
  const others = cards.filter((card) => !isOwn(card)).map(({ round }) => round);

  const ownSequences = cards.filter(({ name }) => owners.get(name) === part).map(({ round }) => round.sequence);
  const sequences = new Set(others.map(({ sequence }) => sequence).filter((name) => !ownSequences.includes(name)));
  const ownNemeses = nemesesIn(own.filter(isOwed));
  const nemeses = [...nemesesIn(others.filter(isOwed))].filter((name) => !ownNemeses.has(name));
  return {
    families: drawn.families,
    rounds: [...own, ...others.map(({ owed: _owed, ...round }) => round)],
    elsewhere: { sequences: [...sequences], nemeses },
  };
}

function ownersOf({ part: { of }, reference, needsEachNemesis }: DealSetting): Owners {
  const cards = cardsOf(reference).filter((card) => !isForEveryPart(card, needsEachNemesis));
  const owners: Owners = new Map();

  // The length of these rounds depends on the number of shards, which is not known yet, so they are dealt in turn.
  const inEachPlace = cards.filter(({ family }) => family?.where !== undefined);
  for (const ofFamily of groupBy(inEachPlace, ({ family }) => family).values())
    for (const [position, { name }] of ofFamily.entries()) owners.set(name, 1 + (position % of));

  const rest = cards.filter(({ family }) => family?.where === undefined);
  const owedOnce = rest.filter(({ round }) => round.owed === 'once');
  const tries = rest.filter(({ round }) => round.owed === 'until-effective');
  const firstTries = [...groupBy(tries, ({ name }) => name).values()].map(([first]) => first);
  const userOf = (card: Card): Card | undefined => owedOnce.find(({ round }) => sharesNemesis(round, card.round));
  const extra = rest.filter(({ round }) => !isOwed(round));
  dealByLength([...owedOnce, ...firstTries.filter((card) => userOf(card) === undefined)], of, owners);
  dealByLength(extra, of, owners);

  // A part that uses a nemesis anyway rarely needs a further fault of it.
  for (const card of firstTries) {
    const owner = owners.get(userOf(card)?.name ?? card.name);
    if (owner !== undefined) owners.set(card.name, owner);
  }
  return owners;
}

/** Whether the verdict of every part depends on a round. */
function isForEveryPart({ round, family }: Card, needsEachNemesis: boolean): boolean {
  if (round.sequence === PROBE) return true;
  // A run whose kills miss the tier with the data has tested too little.
  if (round.sequence === TOUR) return round.between === undefined;
  if (round.owed === 'until-effective') return needsEachNemesis;
  if (family?.priority !== PRIORITY.requested) return false;
  return round.sequence === SINGLE || (needsEachNemesis && isRace(round));
}

/** Gives the longest card to the part that has the least so far, and so on. */
function dealByLength(cards: readonly Card[], parts: number, owners: Owners): void {
  const lengthOf = ({ round }: Card): number => roundMs(round, GUESSED_ELECTION_MS);
  const loadsMs = Array.from({ length: parts }, () => 0);
  for (const card of cards.toSorted((a, b) => lengthOf(b) - lengthOf(a))) {
    const leastMs = Math.min(...loadsMs);
    const index = loadsMs.indexOf(leastMs);
    loadsMs[index] = leastMs + lengthOf(card);
    owners.set(card.name, index + 1);
  }
}

/** All tries of a nemesis have the same name. Other rounds are counted within their family and sequence. */
function cardsOf({ rounds, families }: DrawnFamilies): readonly Card[] {
  const counts = new Map<string, number>();
  return rounds.map((round) => {
    const family = families.find(({ name }) => name === round.family);
    if (round.owed === 'until-effective') return { name: [...nemesesIn([round])].join(), round, family };
    const kind = `${round.family} ${round.sequence}`;
    const count = (counts.get(kind) ?? 0) + 1;
    counts.set(kind, count);
    return { name: `${kind} ${count}`, round, family };
  });
}

function sharesNemesis(a: Round, b: Round): boolean {
  const ofFirst = nemesesIn([a]);
  return [...nemesesIn([b])].some((name) => ofFirst.has(name));
}

function isOwed({ owed }: Round): boolean {
  return owed !== undefined;
}
