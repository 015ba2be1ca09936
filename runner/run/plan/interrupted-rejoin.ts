/** The sequence that loses one node again and again. It is the only one for a system with `survivesOneLoss`. */
import type { Step, When } from '../../store/rounds.js';
import type { Dice, Sequence } from './dice.js';

export const INTERRUPTED_REJOIN = 'interrupted-rejoin';

/** Lets the next step begin as soon as the program has been started. */
const UNAWAITED = { with: { isWatched: true } } as const;

export const INTERRUPTED_REJOIN_SEQUENCE: Sequence = {
  description: 'Stops a node, and then kills it again and again while it starts, rejoins and takes over its data.',
  goals: [],
  losesOneNode: true,
  suits: ({ system, run }) => system.survivesOneLoss === true && run.nodes !== 1,
  steps: (dice) => {
    const { fault, pick } = dice;
    const first: Step = { fault: fault('kill/one', 'terminate/one'), at: pick('leader', 'follower'), to: away(dice) };
    let steps: readonly Step[] = [first];
    for (let left = pick(2, 3); left > 0; left--) steps = killedAgain(steps, dice);
    return steps;
  },
};

/** The node returns before the others have noticed its loss, or after they have reacted to it. */
function away({ pick, between }: Dice): When {
  return { plus: pick(0, between(1, 2), between(1, 2)) };
}

/** Adds a kill. Most come after the node has begun to answer, and some while it is still starting. */
function killedAgain(steps: readonly Step[], dice: Dice): readonly Step[] {
  const { fault, pick, between } = dice;
  const step = steps.length - 1;
  const isStarting = pick(true, false, false, false);
  const delay = isStarting ? { plus: between(0.1, 2) } : { rejoins: between(0, 1) };
  const earlier = steps.map((each, i) => (isStarting && i === step ? { ...each, ...UNAWAITED } : each));
  const from: When = { after: 'ended', step, ...delay };
  return [...earlier, { fault: fault('kill/one'), at: 'same', from, to: away(dice) }];
}
