/** Chooses the rounds whose first fault meets a burst of load. `record/rounds/bursts.ts` plays the bursts. */
import { Random } from '../../../src/random/random.js';
import { loadOf } from '../../steps/loads/index.js';
import { crashesAtPoints, isRace, PROBE, withBurst, type Round, type Step } from '../../store/rounds.js';
import { nemesisOfFault } from './names.js';

const SHARE = 1 / 3;
const LOST_REPLY = 'connection/lost-reply';
const CRASHES: readonly string[] = ['kill', 'power'];

/**
 * Gives a burst to about a third of the rounds that can have one. Load matters most to a crash, so the first round of
 * each family that begins with one always gets it. So does a round that must fill the log for a snapshot, and one that
 * loses replies, because other writes must come between a write and its quick retry. The choice does not change the
 * seed's other draws.
 */
export function withBursts(rounds: readonly Round[], seed: number): Round[] {
  const random = Random.fromSeed(seed).fork('bursts');
  const crashes = rounds.filter((round) => canBurst(round) && beginsWithCrash(round));
  const isFirstCrash = (round: Round): boolean => crashes.find(({ family }) => family === round.family) === round;
  const needsLoad = (round: Round): boolean =>
    isFirstCrash(round) || crashesAtPoints(round) || round.goals?.includes('snapshot') === true || losesReplies(round);
  const getsBurst = (round: Round): boolean => canBurst(round) && (needsLoad(round) || random.float() < SHARE);
  return rounds.map((round) => (getsBurst(round) ? withBurst(round) : round));
}

/** The probe measures an election. Races and steps that hold clients back depend on which few writes get through. */
function canBurst(round: Round): boolean {
  return round.sequence !== PROBE && !isRace(round) && !round.steps.some(holdsClients) && round.steps.some(isOpening);
}

function holdsClients(step: Step): boolean {
  return loadOf(step)?.holds !== undefined || step.from?.after === 'wrote';
}

/** Whether a step waits for no event, which might come only after the burst. */
function isOpening({ from }: Step): boolean {
  return from?.after === undefined;
}

function beginsWithCrash({ steps }: Round): boolean {
  return steps.some((step) => isOpening(step) && CRASHES.includes(nemesisOfFault(step.fault)));
}

function losesReplies({ steps }: Round): boolean {
  return steps.some(({ fault }) => fault === LOST_REPLY);
}
