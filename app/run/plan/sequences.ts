import type { Step, When } from '../../store/rounds.js';

/** The random choices of a sequence. */
export interface Dice {
  /** Picks one of these faults that the run allows. Returns '' if there is none, which rules the sequence out. */
  readonly fault: (...faults: readonly string[]) => string;
  /** Includes a final step in every second round, if the run allows its fault. */
  readonly maybe: (step: Step) => readonly Step[];
  readonly between: (min: number, max: number) => number;
  readonly pick: <T>(...items: readonly T[]) => T;
}

/** A short, ordered story of faults. All lengths are in elections. */
export interface Sequence {
  readonly description: string;
  steps(dice: Dice): readonly Step[];
}

export const CUT = 'partition/one-node';
const CUT_MINORITY = 'partition/majority-minority';

export const replaced = (plus: number): When => ({ after: 'replaced', plus });
const started = (step: number, plus = 0): When => ({ after: 'started', step, plus });
const ending = (step: number, plus = 0): When => ({ after: 'ending', step, plus });
const ended = (step: number, plus = 0): When => ({ after: 'ended', step, plus });
const times = (count: number, step: (i: number) => Step): Step[] => Array.from({ length: count }, (_, i) => step(i));

export const SEQUENCES: Readonly<Record<string, Sequence>> = {
  depose: {
    description: 'Cuts the leader off until another node leads, and often kills that one while the cut heals.',
    steps: ({ fault, maybe, between }) => [
      { fault: fault(CUT), at: 'leader', to: replaced(between(0.2, 1)) },
      ...maybe({ fault: fault('kill/one'), at: 'leader', from: ending(0), to: { plus: between(0.3, 1.2) } }),
    ],
  },
  'leader-after-leader': {
    description: 'Cuts off each new leader as the previous one rejoins, so that each leaves its own log tail.',
    steps: ({ fault, pick, between }) =>
      times(pick(2, 3, 4), (i) => ({
        fault: fault(CUT),
        at: 'leader',
        from: i === 0 ? {} : ended(i - 1),
        to: replaced(between(0, 0.4)),
      })),
  },
  'long-tail': {
    description: 'Lets uncommitted writes pile up in a minority, then kills the next leader while the cut heals.',
    steps: ({ fault, between }) => [
      { fault: fault(CUT_MINORITY), at: 'leader', to: { ...replaced(between(0, 0.5)), most: 8 } },
      { fault: fault('pause/majority'), at: 'others', from: started(0), to: { plus: between(0.5, 1.5) } },
      { fault: fault('kill/one'), at: 'leader', from: ending(0), to: { plus: between(0.7, 1.5) } },
    ],
  },
  freeze: {
    description: 'Pauses the leader until another node leads, then lets it answer the requests that waited.',
    steps: ({ fault, maybe, between }) => [
      { fault: fault('pause/one'), at: 'leader', to: replaced(between(0.2, 0.7)) },
      ...maybe({ fault: fault(CUT), at: 'same', from: { after: 'replaced', step: 0 }, to: ended(0, between(0.3, 1)) }),
    ],
  },
  'half-deaf': {
    description: 'Lets the leader only send or only receive.',
    steps: ({ fault, between }) => [
      { fault: fault('partition/leader-mute', 'partition/leader-deaf'), at: 'leader', to: { plus: between(1.5, 3) } },
    ],
  },
  bridge: {
    description: 'Splits the cluster so that some nodes see both sides.',
    steps: ({ fault, maybe, between }) => [
      { fault: fault('partition/bridge', 'partition/majorities-ring'), at: 'any', to: { plus: between(1.5, 3.5) } },
      ...maybe({ fault: fault('pause/one'), at: 'leader', from: { plus: between(0.4, 1.5) }, to: { plus: 0.8 } }),
    ],
  },
  behind: {
    description: 'Keeps a follower away until the log is compacted, then removes the leader while it catches up.',
    steps: ({ fault, maybe, between }) => [
      { fault: fault(CUT, 'kill/one', 'pause/one'), at: 'follower', to: { after: 'behind' } },
      { fault: fault('kill/one', CUT), at: 'leader', from: ended(0, between(0, 0.4)), to: replaced(between(0, 0.5)) },
      ...maybe({ fault: fault('power/one'), at: 'same', from: ended(0, between(0.4, 1)), to: { plus: 0.2 } }),
    ],
  },
  blackout: {
    description: 'Cuts the power to a majority or to all nodes while writes are being acknowledged.',
    steps: ({ fault, pick, between }) =>
      times(pick(1, 2), (i) => ({
        fault: fault('power/all', 'power/majority'),
        at: 'leader',
        from: i === 0 ? {} : ended(i - 1, between(0.8, 2)),
        to: { plus: between(0, 0.4) },
      })),
  },
  'restart-while-cut': {
    description: 'Restarts many nodes during a partition.',
    steps: ({ fault, pick, between }) => [
      { fault: fault(CUT, CUT_MINORITY), at: pick('leader', 'any'), to: ended(1, between(0, 1.5)) },
      {
        fault: fault('power/all', 'power/majority', 'power/leader', 'kill/all', 'kill/majority'),
        at: 'any',
        from: started(0, between(0.3, 1.4)),
        to: { plus: between(0.05, 0.4) },
      },
    ],
  },
  'ignorant-quorum': {
    description: 'Forms the next quorum from nodes that missed the latest writes and one that has just lost power.',
    steps: ({ fault, between }) => [
      { fault: fault('pause/minority'), at: 'follower', to: started(2) },
      { fault: fault('power/one'), at: 'others', from: started(0, between(0.4, 1.6)), to: started(2, 0.05) },
      { fault: fault(CUT_MINORITY), at: 'rest', from: started(1), to: ended(1, between(1.2, 2.5)) },
    ],
  },
  revote: {
    description: 'Restarts voters during an election.',
    steps: ({ fault, pick, between }) => [
      { fault: fault(CUT), at: 'leader', to: replaced(between(0.3, 1)) },
      ...times(pick(2, 3), (i) => ({
        fault: fault('power/one'),
        at: 'follower',
        from: i === 0 ? started(0, between(0.5, 1)) : ended(i, between(0, 0.15)),
        to: {},
      })),
    ],
  },
  members: {
    description: 'Removes the leader while the membership changes.',
    steps: ({ fault, maybe, between }) => {
      const lead = between(-0.8, 0.8);
      const changes = ['remove-one', 'replace', 'remove-minority', 'remove-leader'].map((kind) => `members/${kind}`);
      return [
        {
          fault: fault(CUT, CUT, 'kill/one', CUT_MINORITY),
          at: 'leader',
          from: { plus: Math.max(0, lead) },
          to: replaced(between(0, 0.8)),
        },
        { fault: fault(...changes), at: 'follower', from: { plus: Math.max(0, -lead) }, to: { plus: between(0.6, 2) } },
        ...maybe({
          fault: fault('pause/one', 'terminate/majority', 'power/one'),
          at: 'leader',
          from: ended(0, between(0, 0.4)),
          to: { plus: between(0.1, 0.8) },
        }),
      ];
    },
  },
  handover: {
    description: 'Transfers leadership while messages to the leader are late, and often cuts the old leader off.',
    steps: ({ fault, maybe, pick, between }) => [
      {
        fault: fault('slow/to-leader-delay'),
        at: 'leader',
        to: { plus: between(1, 2.5) },
        with: { delayMs: pick(50, 200, 500), jitterMs: 0 },
      },
      { fault: fault('transfer/any'), at: 'leader', from: started(0, between(0.2, 0.6)), to: { plus: 0.1 } },
      ...maybe({ fault: fault(CUT), at: 'same', from: ended(1, between(0, 0.3)), to: { plus: between(0.5, 1.5) } }),
    ],
  },
  late: {
    description: "Delays the leader's messages, so that they arrive after another node has taken over.",
    steps: ({ fault, pick, between }) => [
      {
        fault: fault('slow/leader-delay', 'slow/one-way-delay'),
        at: 'leader',
        to: ending(1),
        with: { delayMs: pick(150, 400, 900), jitterMs: 0 },
      },
      { fault: fault('kill/one', 'pause/one'), at: 'leader', from: started(0, between(0.3, 1)), to: replaced(0.3) },
    ],
  },
  damage: {
    description: "Damages one node's files, then removes other nodes.",
    steps: ({ fault, pick, between }) => [
      {
        fault: fault('disk/bit-flip', 'disk/truncate', 'disk/torn-tail', 'disk/lost-directory'),
        at: pick('follower', 'leader'),
        to: { plus: between(0.3, 2) },
      },
      {
        fault: fault('kill/one', CUT),
        at: 'others',
        from: started(0, between(0.2, 1)),
        to: { plus: between(0.3, 1.5) },
      },
    ],
  },
};
