import { expired, type Budget } from '../shared/budget.js';
import type { Blocks } from './blocks.js';
import type { Digraph } from '../shared/digraph.js';
import { Placement } from './placement.js';
import type { Steps } from './steps.js';

/** The result of a search for an order. */
export type Witness =
  /** A legal order of the steps that preserves every session. */
  | { readonly kind: 'valid'; readonly order: readonly number[] }
  /** No order exists. At most `placed` steps could be ordered, and `stuck` holds the next steps at that point. */
  | { readonly kind: 'invalid'; readonly placed: number; readonly stuck: readonly number[] }
  | {
      readonly kind: 'unknown';
      readonly limit: 'time' | 'memory' | 'dead-ends';
      readonly placed: number;
      readonly of: number;
    };

/** The number of choices between checks of the clock. */
const CLOCK_INTERVAL = 256;

/** A branch point of the search. */
interface Choice {
  /** Steps placed before it. */
  readonly size: number;
  /** The rank of the last branch tried. */
  tried: number;
}

/**
 * Searches depth-first for a legal order. Most systems are nearly linearizable, so it first tries the write whose block
 * is earliest in real time. Safe steps are placed immediately (see Placement.settle), which leaves only the starts of
 * blocks as choices. Dead ends are remembered and not revisited. The graph must be acyclic; its constraints prune most
 * dead ends.
 */
export function findWitness(
  graph: Digraph,
  history: Steps,
  blocks: Blocks,
  budget: Budget,
  mostDeadEnds = Infinity,
): Witness {
  const placement = new Placement(graph, history, blocks);
  const deadEnds = new Set<string>();
  /** The digest alone shows that most situations are not known dead ends. */
  const digests = new Set<number>();
  const choices: Choice[] = [];
  let bytes = 0;
  let best = -1;
  let stuck: readonly number[] = [];
  let sinceClock = 0;
  let fresh = true;
  for (;;) {
    if (fresh) {
      placement.settle();
      if (placement.complete) return { kind: 'valid', order: placement.order() };
      if (placement.required > best) {
        best = placement.required;
        stuck = placement.next();
      }
      if (!digests.has(placement.digest) || !deadEnds.has(placement.situation()))
        choices.push({ size: placement.size, tried: -1 });
      else fresh = false;
    }
    const choice = choices.at(-1);
    if (choice === undefined) return { kind: 'invalid', placed: best, stuck };
    if (!fresh) placement.undo(choice.size);
    fresh = placement.choose(choice.tried);
    if (fresh) choice.tried = placement.lastRank;
    else {
      choices.pop();
      const situation = placement.situation();
      deadEnds.add(situation);
      digests.add(placement.digest);
      bytes += 2 * situation.length + 64;
      if (deadEnds.size > mostDeadEnds)
        return { kind: 'unknown', limit: 'dead-ends', placed: best, of: placement.obligations };
      if (bytes > budget.memoryBytes / 2)
        return { kind: 'unknown', limit: 'memory', placed: best, of: placement.obligations };
    }
    sinceClock++;
    if (sinceClock >= CLOCK_INTERVAL) {
      sinceClock = 0;
      if (expired(budget)) return { kind: 'unknown', limit: 'time', placed: best, of: placement.obligations };
    }
  }
}
