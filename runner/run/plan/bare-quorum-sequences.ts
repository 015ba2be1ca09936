/** The sequences that disturb a bare majority, which must then recover while the other nodes stay down. */
import type { Step } from '../../store/rounds.js';
import type { Sequence } from './dice.js';
import type { FaultTable } from './fault-table.js';
import { hasOwnRealNodes } from './hanging-disk.js';

/** By then, the majority has had time to show that it can take writes by itself. */
const SETTLED = { after: 'replaced', step: 0, plus: 0.5 } as const;

export const BARE_QUORUMS: Readonly<Record<string, Sequence>> = {
  'bare-quorum': {
    description: 'Keeps a minority down, and stops one more node for a while. The majority must recover by itself.',
    goals: ['every-fault'],
    suits: promisesProgress,
    steps: ({ fault, pick, between }) => [
      minorityDown(fault('kill/minority'), pick('leader', 'follower')),
      {
        fault: fault('terminate/one', 'pause/one'),
        at: 'others',
        beside: pick('leader', 'follower'),
        from: SETTLED,
        to: { plus: between(0.8, 1.5) },
      },
    ],
  },
  'failed-handover': {
    description: 'Asks the leader to hand over to a node that is down. The majority must go on by itself.',
    // The handover cannot take effect.
    goals: [],
    suits: promisesProgress,
    steps: ({ fault }) => [
      minorityDown(fault('kill/minority'), 'follower'),
      { fault: fault('transfer/to-one'), at: 'same', from: SETTLED, to: {} },
    ],
  },
};

function minorityDown(fault: string, at: Step['at']): Step {
  return { fault, at, to: { after: 'ended', step: 1 }, demandsProgress: true };
}

/** Other systems may need an operator once they have lost their majority. */
function promisesProgress(table: FaultTable): boolean {
  return table.system.oneLeaderPerTerm === true && hasOwnRealNodes(table);
}
