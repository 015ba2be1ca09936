/** The rounds of a single node that promises durability: write briefly, cut the power, restart at once, and read. */
import { POWER_CYCLE, type Round, type Step } from '../../store/rounds.js';
import type { Dice } from './dice.js';
import { MID_UPDATE } from './power.js';

/** `number` counts a run's power cycles from 0. Every second cut comes right after an acknowledgment. */
export function powerCycle(dice: Dice, number: number): Round {
  const step = number % 2 === 0 ? cutAfterAcknowledgment(dice) : cutDuringWrites(dice);
  return { sequence: POWER_CYCLE, steps: [step], calm: 0 };
}

/** No write follows the acknowledged ones, because its syncs could make them durable too. */
function cutAfterAcknowledgment({ fault }: Dice): Step {
  return { fault: fault('power/one'), at: 'any', to: {}, onlyReads: true, with: { abrupt: true } };
}

function cutDuringWrites({ fault, between }: Dice): Step {
  const from = { ms: Math.round(between(0, 200)) };
  // An update has many steps at which to cut, so that kind gets twice the share.
  return { fault: fault(MID_UPDATE, MID_UPDATE, 'power/one'), at: 'any', from, to: {} };
}
