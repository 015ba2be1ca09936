/** The rounds of a single node that promises durability: write briefly, cut the power, restart at once, and read. */
import { faultNames } from '../../store/fault-names.js';
import { POWER_CYCLE, type Round, type Step } from '../../store/rounds.js';
import type { Plan } from '../../store/schema.js';
import type { Dice } from './dice.js';
import { MID_UPDATE, SECTOR_TAIL, UNSYNCED_RENAME, ZERO_TAIL } from './power.js';

const ONE = 'power/one';
/** The kinds that can fill the power cycles by themselves. */
const CYCLING = [ONE, MID_UPDATE, UNSYNCED_RENAME, ZERO_TAIL, SECTOR_TAIL];

/** Whether a run has a single node, and as its only fault a kind of power failure that suits power cycles. */
export function cyclesOneKind(plan: Plan): boolean {
  const [fault = '', ...others] = faultNames(plan);
  return plan.nodes === 1 && others.length === 0 && CYCLING.includes(fault);
}

/** `number` counts a run's power cycles from 0. Every second cut comes right after an acknowledgment, if it can. */
export function powerCycle(dice: Dice, number: number, hasPoints: boolean): Round {
  const afterAcknowledgment = number % 2 === 0 ? cutAfterAcknowledgment(dice) : undefined;
  return { sequence: POWER_CYCLE, steps: [afterAcknowledgment ?? cutDuringWrites(dice, hasPoints)], calm: 0 };
}

/**
 * No write follows the acknowledged ones, because its syncs could make them durable too. Undefined if the run has only
 * kinds that need a write in progress.
 */
function cutAfterAcknowledgment({ fault }: Dice): Step | undefined {
  const kind = fault(ONE) || fault(UNSYNCED_RENAME);
  return kind === '' ? undefined : { fault: kind, at: 'any', to: {}, load: 'only-reads', with: { abrupt: true } };
}

function cutDuringWrites({ fault, between }: Dice, hasPoints: boolean): Step {
  const from = { ms: Math.round(between(0, 200)) };
  // An update has many steps at which to cut, so that kind gets twice the share, unless crash points cover them.
  const kinds = hasPoints ? [ONE] : [MID_UPDATE, MID_UPDATE, ONE];
  const kind = fault(...kinds) || fault(UNSYNCED_RENAME, ZERO_TAIL, SECTOR_TAIL);
  return { fault: kind, at: 'any', from, to: {} };
}
